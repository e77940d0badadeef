import Media

/// Which frames of a reference video a sample uses. The first of them is the generator's input; all of them are the
/// reference for distribution metrics and for paired metrics.
///
/// A clip of `frames` frames at `stride` spans S = (`frames` − 1) · `stride` + 1 frames of the video, 46 for 16 frames at
/// stride 3. In a dataset's video of F ≥ S frames it starts at frame `draw` mod (F − S + 1). Over a shorter video the frames are
/// spread evenly: frame i of the clip is frame ⌊i · (F − 1) / (`frames` − 1)⌋ of the video. In other test sets, the clip
/// starts at `first`, and a shorter video has no clip.
///
/// Source: ConsistI2V cuts its training clips like this (`consisti2v/data/dataset.py`). That its evaluation did so too is
/// inferred from the authors' exchange in https://github.com/Doubiiu/DynamiCrafter/issues/6.
package struct ReferenceClip: Sendable, Hashable, Codable {
    package let frames: Int
    package let stride: Double
    /// The number of its first frame; nil if `draw` decides. Frame 0 stands in for negative numbers.
    private var first: Int?
    /// The seeded random number that decides where the clip starts.
    package var draw: UInt64
    /// The number of frames of the video, if it is known without decoding it.
    package var videoLength: Int?

    package init(frames: Int, stride: Int, draw: UInt64) {
        self.frames = frames
        self.stride = Double(stride)
        self.draw = draw
    }

    package init(frames: Int, stride: Double, first: Int) {
        self.frames = frames
        self.stride = stride
        self.first = first
        draw = 0
    }

    /// The length of the shortest video that has the clip at its stride.
    package var neededFrames: Int { number(ofFrame: frames - 1) + 1 }

    private func number(ofFrame index: Int) -> Int {
        max(0, (first ?? 0) + Int((Double(index) * stride).rounded()))
    }

    /// Together with the hash of the video, this identifies the frames. It is part of the keys of cached features and
    /// scores. The length is left out because the video's content decides it.
    package var id: String {
        guard let first else { return "\(frames)f-stride\(Int(stride))-draw\(draw)" }
        return "\(frames)f-stride\(stride)-from\(first)"
    }

    /// The numbers of the clip's frames, counted from 0. A dataset's video with fewer frames gives each of them once.
    package func frameNumbers(inVideoOf length: Int) -> [Int] {
        guard first == nil else { return (0..<frames).map(number) }
        guard length >= frames else { return Array(0..<length) }
        let span = min(length, neededFrames)
        let start = Int(draw % UInt64(length - span + 1))
        return (0..<frames).map { start + $0 * (span - 1) / max(1, frames - 1) }
    }

    /// The numbers of the clip's frames in a file. Cost: decodes the whole video unless its length or `first` is known.
    package func frameNumbers(in path: String, decoder: MediaDecoder) throws -> [Int] {
        let known = first == nil ? videoLength : neededFrames
        return frameNumbers(inVideoOf: try known ?? decoder.video(at: path).countFrames())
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

extension Suite {
    /// The clip of a sample's reference video; nil if the suite's protocol has no `clip_stride`.
    package func referenceClip(of sample: Sample) -> ReferenceClip? {
        (self as? DatasetSuite)?.clip(of: sample)
    }
}
