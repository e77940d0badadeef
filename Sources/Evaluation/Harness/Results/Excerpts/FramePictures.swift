import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Reports
import Store

/// Reads the input images and the frames of the qualitative figure, at full resolution.
final class FramePictures {
    private struct Video {
        var run: StoredRun
        var home: URL
        var unit: RunUnit
        var file: VideoFile

        var path: String { run.store.absolute(file.path) }
    }

    private let joined: JoinedReport
    private(set) var warnings: [String] = []

    init(_ joined: JoinedReport) { self.joined = joined }

    func figure(for request: ExcerptRequest, _ results: SelectedResults) throws -> FrameFigure {
        let choice = SampleChoice(results, videos: joined.videos.map(\.video))
        let known = choice.names
        let texts = request.samples.isEmpty ? [SampleChoice.Role.typical.rawValue] : request.samples
        let samples = try texts.flatMap { NameCatalog.items(of: $0, where: known.contains) }.map { name in
            try choice.sample(named: name) ?? sample(withRole: name, choice)
        }
        let positions = try (request.frames.isEmpty ? FramePosition.standard : request.frames).map(
            FramePosition.init)
        return FrameFigure(
            results, samples: try samples.map { try pictures(of: $0, at: positions) },
            explanation: choice.explanation(of: samples))
    }

    private func sample(withRole word: String, _ choice: SampleChoice) throws -> SampleChoice.Sample {
        guard let role = SampleChoice.Role(rawValue: word) else {
            throw RunnerError.unknownName(
                kind: "sample", word, SampleChoice.Role.allCases.map(\.rawValue) + choice.names)
        }
        guard let sample = choice.sample(role) else {
            throw RunnerError.option(
                "samples", expected: "a sample that all variants have a video and a score for", found: "none",
                advice:
                    "“\(word)” needs a metric of single videos in which one value is better than another. Or name a sample."
            )
        }
        return sample
    }

    private func pictures(of sample: SampleChoice.Sample, at positions: [FramePosition]) throws
        -> FrameFigure.Sample
    {
        let videos = sample.videos.map { $0.flatMap(video) }
        let present = videos.compactMap(\.self)
        if present.count < videos.count { warnings.append("some variants have no video of “\(sample.name)”") }

        // Short videos may have one frame at several positions.
        let positions = positions.uniqued { position in
            present.map { position.number(inVideoOf: $0.file.frames) }
        }
        var titles = positions.map { position in
            let numbers = Set(present.map { position.number(inVideoOf: $0.file.frames) })
            return numbers.count == 1 ? "Frame \(numbers.reduce(0, +))" : position.title
        }
        var images = try videos.map { video in
            try video.map { try frames(of: $0, at: positions) } ?? positions.map { _ in nil }
        }

        let inputs = videos.map { $0.flatMap(inputImage) }
        if inputs.contains(where: { $0 != nil }) {
            titles.insert("Input", at: 0)
            images = zip(inputs, images).map { [$0] + $1 }
        }
        let prompts = present.compactMap { $0.run.inputs(of: $0.unit).values.prompt }.uniqued()
        if prompts.count > 1 {
            warnings.append("the videos of “\(sample.name)” have different prompts; the first is shown")
        }
        return FrameFigure.Sample(sample, prompt: prompts.first, columns: titles, images: images)
    }

    private func video(_ key: ReportContent.VideoKey) -> Video? {
        for (run, home) in joined.runs {
            guard let unit = run.units.first(where: { $0.sample == key.sample && run.key($0) == key }),
                let file = unit.file
            else {
                continue
            }
            return Video(run: run, home: home, unit: unit, file: file)
        }
        return nil
    }

    /// As they were scored, that is after any crop.
    private func frames(of video: Video, at positions: [FramePosition]) throws -> [FrameFigure.Image?] {
        let numbers = positions.map { $0.number(inVideoOf: video.file.frames) }
        let last = numbers.max() ?? 0
        guard last < video.file.frames else {
            throw RunnerError.option(
                "frames", expected: "numbers from 0 to \(video.file.frames - 1) for \(video.path)",
                found: "\(last)",
                advice: "`last` and percentages such as 50% suit videos of any length.")
        }
        guard (try? FileHash.of(video.path)) == video.file.sha256 else {
            throw RunnerError.option(
                "figure", expected: "the video that was scored",
                found: "\(video.path), which is missing or has changed",
                advice: "Run the experiment again, or choose another sample.")
        }

        return try GuardedDecoder(video.run.store).decode(video.path, content: video.file.sha256) {
            let images = try VideoReader.frames(of: video.path, at: numbers) { frame in
                Self.image(try frame.cropped(to: video.run.appliedCrop(of: video.unit), of: video.path))
            }
            return numbers.map { images[$0] }
        }
    }

    /// The report's copy, or the user's file if it is unchanged. nil for a video without an input image.
    private func inputImage(of video: Video) -> FrameFigure.Image? {
        guard let hash = video.run.inputs(of: video.unit).values.image,
            let record = video.run.samples.first(where: { $0.id == video.unit.sample })
        else { return nil }
        let copy =
            record.imageHash == hash
            ? GalleryFiles.name(record).map { video.home.appendingPathComponent($0).path } : nil
        if let image = copy.flatMap({ try? MediaDecoder().image(at: $0) }) { return Self.image(image) }

        let file = record.sample.image.map(video.run.store.absolute)
        if let file, FileHash.identifying(imageAt: file) == hash,
            let image = try? MediaDecoder().image(at: file)
        {
            return Self.image(image)
        }
        warnings.append(
            "the input image of “\(record.id)” is not shown: the results have no copy of it, and its file was not found"
        )
        return nil
    }

    private static func image(_ frame: RGBImage) -> FrameFigure.Image {
        FrameFigure.Image(png: PNGWriter.encode(frame), width: frame.width, height: frame.height)
    }
}
