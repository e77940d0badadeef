import Benchmarks
import Files
import Hashing
import Media
import Tensor

/// Looks for bars (plain borders, as in a letterboxed video) in the first frames of a few finished videos of each model. This
/// serves a dry run; a real run looks at all videos.
package struct BarSurvey {
    /// The warnings name bars that would be scored. The notes say what `--crop auto` would do.
    package private(set) var warnings: [String] = []
    package private(set) var notes: [String] = []

    /// Limits that keep a dry run short.
    private static let videosInAll = 48
    private static let fewestVideosOfModel = 2
    private static let frames = 16

    private struct Video: Sendable {
        var sample: String
        var path: String
        var crop: FrameCrop?
    }

    /// - Parameter decoder: nil if no crashes are known yet.
    package init(_ resolved: ResolvedPlan, decoder: GuardedDecoder?) {
        let samples = Dictionary(resolved.samples.map { ($0.id, $0) }) { first, _ in first }
        notes = [resolved.plan.hashed.frames?.noteOnInputBars].compactMap(\.self)
        for (position, variant) in resolved.plan.variants.enumerated() where variant.kind == .imported {
            let videos = Self.chosenVideos(of: position, in: resolved).filter { video in
                guard let decoder else { return true }
                // The check throws for a file that has crashed the decoder before.
                return (try? decoder.check(video.path, content: FileHash.of(video.path))) != nil
            }
            let pictures = Parallel.map(videos.count) { try? Self.picture(of: videos[$0]) }
            // Bars that the input image already has belong to the scene, so they are not reported.
            let barred = videos.indices.filter { index in
                pictures[index] != nil
                    && samples[videos[index].sample]?.pictureOfInput(in: resolved.testSet) == nil
            }
            guard let first = barred.first, let picture = pictures[first] else { continue }
            let finding =
                "\(variant.id): bars in \(barred.count) of \(CountText.text(videos.count, "checked video")), such as "
                + "around \(picture) in \(videos[first].path.fileName)"
            if videos[first].crop == .auto {
                notes.append("\(finding); --crop auto will remove them")
            } else {
                let option =
                    resolved.plan.variants.count(where: \.competes) > 1
                    ? FrameReduction.option : "--crop auto"
                warnings.append(
                    "\(finding); they raise flickering and consistency scores, and \(option) removes them")
            }
        }
    }

    /// Returns a few evenly spaced videos of a variant.
    private static func chosenVideos(of position: Int, in resolved: ResolvedPlan) -> [Video] {
        guard case .files(let files) = resolved.sources[position].producer else { return [] }
        let all = files.readable(of: resolved.samples.map(\.id))
        let count = min(all.count, max(fewestVideosOfModel, videosInAll / resolved.sources.count))
        return (0..<count).map { all[$0 * all.count / count] }.map { video in
            let address = PlannedFrames.Address(
                variantIndex: position, sample: video.sample, seed: video.index)
            return Video(
                sample: video.sample, path: video.file,
                crop: resolved.plan.hashed.frames?.selection(of: address).crop)
        }
    }

    /// Returns the area between the bars, or nil if there are no bars worth a note.
    private static func picture(of video: Video) throws -> FrameCrop.Window? {
        let reader = try VideoReader(path: video.path)
        guard !reader.properties.traits.contains(.setOfImages) else { return nil }
        var detector = BarDetector()
        var pixels = 0
        for _ in 0..<frames {
            guard let frame = try reader.next()?.cropped(to: video.crop, of: video.path) else { break }
            detector.add(frame)
            pixels = frame.width * frame.height
        }
        guard let picture = detector.picture else { return nil }
        if video.crop == .auto { return picture }
        let areBarsNotable = picture.percentOfBars(amongPixels: pixels) >= FrameCrop.notableBars
        return areBarsNotable ? picture : nil
    }
}

extension SampleRecord {
    /// The picture between the bars of the input image; nil without an image or bars. An image that cannot be read fails with its
    /// reason when it is needed.
    func pictureOfInput(in testSet: any TestSet, decoder: GuardedDecoder? = nil) -> FrameCrop.Window? {
        guard let imageHash else { return nil }
        let stamp = FileStamp(path: "\(sample.image ?? sample.reference ?? sample.id)?bars", text: imageHash)
        let findings = try? FileDigests.current.fact(stamp) {
            PictureFindings(
                ofImage: try decoder?.firstFrame(of: sample, in: testSet) ?? testSet.firstFrame(of: sample))
        }
        return findings?.insideBars
    }
}
