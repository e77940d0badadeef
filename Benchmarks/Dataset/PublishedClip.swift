import Media

/// Which frames of a public dataset's video a sample uses. The first of them is the generator's input; all of them are the
/// reference for distribution metrics and for paired metrics.
///
/// A clip of `frames` frames at `stride` spans S = (`frames` − 1) · `stride` + 1 frames of the video, 46 for 16 frames at
/// stride 3. In a dataset's video of F ≥ S frames it starts at frame `draw` mod (F − S + 1). Over a shorter video the frames are
/// spread evenly: frame i of the clip is frame ⌊i · (F − 1) / (`frames` − 1)⌋ of the video.
///
/// Source: ConsistI2V cuts its training clips like this (`consisti2v/data/dataset.py`). That its evaluation did so too is
/// inferred from the authors' exchange in https://github.com/Doubiiu/DynamiCrafter/issues/6.
package struct PublishedClip: Sendable, Hashable, Codable {
    package let frames: Int
    package let stride: Int
    /// The seeded random number that decides where the clip starts.
    package var draw: UInt64
    /// The number of frames of the video, if it is known without decoding it.
    package var videoLength: Int?

    package init(frames: Int, stride: Int, draw: UInt64) {
        self.frames = frames
        self.stride = stride
        self.draw = draw
    }

    /// The length of the shortest video that has the clip at its stride.
    package var neededFrames: Int { (frames - 1) * stride + 1 }

    /// Together with the hash of the video, this identifies the frames. It is part of the keys of cached features and
    /// scores. The length is left out because the video's content decides it.
    package var id: String { "\(frames)f-stride\(stride)-draw\(draw)" }

    /// The numbers of the clip's frames, counted from 0. A dataset's video with fewer frames gives each of them once.
    package func frameNumbers(inVideoOf length: Int) -> [Int] {
        guard length >= frames else { return Array(0..<length) }
        let span = min(length, neededFrames)
        let start = Int(draw % UInt64(length - span + 1))
        return (0..<frames).map { start + $0 * (span - 1) / max(1, frames - 1) }
    }

    /// The numbers of the clip's frames in a file. Cost: decodes the whole video unless its length is known.
    package func frameNumbers(in path: String, decoder: MediaDecoder) throws -> [Int] {
        frameNumbers(inVideoOf: try videoLength ?? decoder.video(at: path).countFrames())
    }

    /// Returns a function that gives the clip's frames one at a time, and nil after the last.
    ///
    /// - Parameter video: a reader that is at its first frame.
    package func reading(_ video: VideoReader, decoder: MediaDecoder) throws -> () throws -> RGBImage? {
        var remaining = try frameNumbers(in: video.path, decoder: decoder)[...]
        var current: RGBImage?
        return {
            guard let number = remaining.popFirst() else { return nil }
            while video.frameCount <= number {
                current = try video.next()
                guard current != nil else {
                    throw Reason.about(
                        video.path, .tooShort(for: "its clip", needed: neededFrames, found: video.frameCount))
                }
            }
            return current
        }
    }
}

extension TestSet {
    /// The clip of a sample's reference video; nil if the test set's protocol has no `clip_stride`.
    package func publishedClip(of sample: Sample) -> PublishedClip? {
        (self as? DatasetTestSet)?.clip(of: sample)
    }
}
