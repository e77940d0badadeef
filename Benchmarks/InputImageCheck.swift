import Files
import Foundation
import Hashing
import Media
import Tensor

/// Finds imported videos that were not generated from the input image of their sample.
///
/// Models resize, crop and redraw their input, so a difference alone proves little. A video is reported if its first frame is
/// much closer to another sample's input or to another frame of the sample's source video, or if no view of the input
/// resembles it at all.
package struct InputImageCheck: Sendable {
    package struct Finding: Sendable, Hashable {
        package enum Start: Sendable, Hashable {
            case otherSample(String)
            /// Frames of the source video, counted from 0.
            case otherFrame(Int, expected: Int)
            case unknownImage
            /// A file could not be read.
            case unchecked(String)
        }

        package var video: VideoMatch.Pair
        package var start: Start

        package var reason: String {
            switch start {
            case .otherSample(let id): "starts from the input image of “\(id)”, not of “\(video.sample)”"
            case .otherFrame(let found, let expected):
                "starts from frame \(found) of the source video, but the input image is frame \(expected)"
            case .unknownImage: "its first frame does not resemble the input image of “\(video.sample)”"
            case .unchecked(let reason): "could not be compared with its input image: \(reason)"
            }
        }
    }

    /// An image that a video may have been generated from.
    private struct Candidate {
        var start: Finding.Start
        var distance: Float
    }

    /// A video whose first frame is not simply its input image.
    private struct Doubt {
        var video: VideoMatch.Pair
        var frame: GreyImage
        var input: GreyImage
        /// From the usual views of the input.
        var distance: Float
        var otherSample: Candidate?
    }

    /// Distances of `ImagePattern`s. Resizing and compression stay below this one.
    private static let sameImage: Float = 0.08
    /// A video may have been generated from an image up to this distance, a correlation of 0.9.
    private static let similarImage: Float = 0.45
    /// Beyond this distance, a correlation of 0.6, images have nothing to do with each other.
    private static let unrelatedImage: Float = 0.9
    /// The same for the best of all views of an image, a correlation of 0.75.
    private static let unrelatedView: Float = 0.7

    private let suite: any Suite
    private let samples: [String: Sample]
    private let hasOffset: Bool

    /// - Parameter hasOffset: whether the user has said that the videos start at another frame of their source videos.
    package init(suite: any Suite, hasOffset: Bool = false) {
        self.suite = suite
        self.hasOffset = hasOffset
        samples = Dictionary(suite.samples.map { ($0.id, $0) }) { first, _ in first }
    }

    /// The findings, in the order of the videos.
    ///
    /// Cost: reads each input image and first frame. Only for a video that differs from its input, it also decodes the source
    /// video and compares the frame with all other inputs.
    package func findings(among videos: [VideoMatch.Pair]) -> [Finding] {
        let threads = Compute.current.threads
        let inputs = readInputs(of: videos.map(\.sample).uniqued())
        let compared = Parallel.map(videos.count, lanes: threads) { index in
            Result { try doubt(about: videos[index], input: inputs[videos[index].sample]) }
        }
        var starts: [VideoMatch.Pair: Finding.Start] = [:]
        var doubts: [Doubt] = []
        for (video, result) in zip(videos, compared) {
            switch result {
            case .success(let doubt): if let doubt { doubts.append(doubt) }
            case .failure(let error): starts[video] = .unchecked(error.readableDescription)
            }
        }
        if !doubts.isEmpty {
            let remaining = readInputs(of: suite.samples.map(\.id).filter { inputs[$0] == nil })
            let searched = withOtherSamples(doubts, inputs: inputs.merging(remaining) { first, _ in first })
            let decided = Parallel.map(searched.count, lanes: threads) { start(of: searched[$0]) }
            for (doubt, start) in zip(searched, decided) { starts[doubt.video] = start }
        }
        return videos.compactMap { video in starts[video].map { Finding(video: video, start: $0) } }
    }

    /// The warning about a model's videos of some samples. A plan is resolved by every command, so the answer is cached.
    package func warning(about system: ImportedSystem, among selected: [Sample]) throws -> String? {
        let ids = Set(selected.map(\.id))
        var checked = system
        checked.videos.removeAll { !ids.contains($0.sample) || $0.sha256.isEmpty }
        guard let first = checked.videos.first else { return nil }

        let stamp = FileStamp(
            path: "\(first.file)?starts of \(system.name)",
            text: "of \(try suite.hash) \(checked.contentHash) offset \(hasOffset)")
        return try FileDigests.current.fact(stamp) {
            let pairs = checked.videos.map {
                VideoMatch.Pair(sample: $0.sample, index: $0.index, file: $0.file)
            }
            return [findings(among: pairs).warning(about: checked)].compactMap(\.self)
        }.first
    }

    private typealias Input = Result<GreyImage, any Error>

    private func readInputs(of ids: [String]) -> [String: Input] {
        let images = Parallel.map(ids.count, lanes: Compute.current.threads) { index in
            Input { GreyImage(try suite.firstFrame(of: sample(ids[index]))) }
        }
        return Dictionary(uniqueKeysWithValues: zip(ids, images))
    }

    private func sample(_ id: String) throws -> Sample {
        guard let sample = samples[id] else { throw SuiteError.unknownSample(suite: suite.id, id: id) }
        return sample
    }

    private func doubt(about video: VideoMatch.Pair, input: Input?) throws -> Doubt? {
        guard let input = try input?.get() else { return nil }
        let frame = GreyImage(try MediaDecoder().image(at: video.file))
        let distance = frame.pattern.distance(toNearestOf: input.patterns(fittedTo: frame.aspectRatio))
        return distance <= Self.sameImage
            ? nil : Doubt(video: video, frame: frame, input: input, distance: distance)
    }

    /// Adds the nearest input image of another sample. Videos of one shape share the patterns of the inputs.
    private func withOtherSamples(_ doubts: [Doubt], inputs: [String: Input]) -> [Doubt] {
        let threads = Compute.current.threads
        let readable = suite.samples.compactMap { sample in
            (try? inputs[sample.id]?.get()).map { (sample.id, $0) }
        }
        return doubts.grouped { (100 * $0.frame.aspectRatio).rounded() }.flatMap { group in
            let patterns = Parallel.map(readable.count, lanes: threads) { index in
                readable[index].1.patterns(fittedTo: group[0].frame.aspectRatio)
            }
            return Parallel.map(group.count, lanes: threads) { index in
                var doubt = group[index]
                let frame = doubt.frame.pattern
                for ((id, _), views) in zip(readable, patterns) where id != doubt.video.sample {
                    let distance = frame.distance(toNearestOf: views)
                    if distance < doubt.otherSample?.distance ?? .infinity {
                        doubt.otherSample = Candidate(start: .otherSample(id), distance: distance)
                    }
                }
                return doubt
            }
        }
    }

    /// nil if the video may well start from its own input image.
    private func start(of doubt: Doubt) -> Finding.Start? {
        var otherFrame: Candidate?
        do {
            otherFrame = try nearestFrame(to: doubt.frame, inSourceOf: sample(doubt.video.sample))
        } catch {
            return .unchecked(error.readableDescription)
        }
        var ownDistance = doubt.distance
        if hasOffset, let ownFrame = otherFrame.take() { ownDistance = min(ownDistance, ownFrame.distance) }

        let rival = [doubt.otherSample, otherFrame].compactMap(\.self)
            .filter { $0.distance < min(Self.similarImage, 0.5 * ownDistance) }
            .min { $0.distance < $1.distance }
        if let rival, rival.distance < 0.8 * doubt.input.distanceOfAnyView(from: doubt.frame, refines: false)
        {
            return rival.start
        }
        guard ownDistance > Self.unrelatedImage else { return nil }
        // Among hundreds of views, one fits an unrelated image somewhat by chance. So the best has to fit well.
        let closest = doubt.input.distanceOfAnyView(from: doubt.frame, refines: true)
        return closest > Self.unrelatedView ? .unknownImage : nil
    }

    /// nil for a sample without a video of its own.
    private func nearestFrame(to frame: GreyImage, inSourceOf sample: Sample) throws -> Candidate? {
        let pattern = frame.pattern
        func distance(_ image: RGBImage) -> Float {
            pattern.distance(toNearestOf: GreyImage(image).patterns(fittedTo: frame.aspectRatio))
        }
        var distances: [Float] = []
        if let source = sample.video ?? sample.reference {
            let reader = try suite.decoder.video(at: source)
            while let image = try reader.next() { distances.append(distance(image)) }
        } else {
            distances = try suite.referenceFrames(of: sample)?.map(distance) ?? []
        }
        guard let nearest = distances.indices.min(by: { distances[$0] < distances[$1] }) else { return nil }
        let expected = try suite.start(inClipOf: sample)
        return Candidate(start: .otherFrame(nearest, expected: expected), distance: distances[nearest])
    }
}

extension [InputImageCheck.Finding] {
    /// One sentence for the report of every run that uses these videos; nil if none is known to be wrong.
    func warning(about system: ImportedSystem) -> String? {
        let wrong = filter { if case .unchecked = $0.start { false } else { true } }
        guard let first = wrong.first else { return nil }
        return "\(wrong.count) of \(CountText.text(system.videos.count, "video")) of \(system.name) "
            + "\(wrong.count == 1 ? "does not start from its input image" : "do not start from their input images"), "
            + "so the scores are not comparable (\(first.video.file.fileName): \(first.reason)). Generate from the "
            + "images that `i2vbench suite export` writes, and name each video after its image."
    }
}
