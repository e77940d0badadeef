import Analysis
import Media
import Planning
import Reports
import Store
import StoredWork

/// Reads the images of the figure `frames`, which shows the input image and some frames of each variant's video of a sample.
final class FramePictures {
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
        let source = try PictureSource(joined.runs, folder: joined.runs[0].home)

        // A report has copied only the input images that it shows.
        let videos = samples.flatMap(\.videos).compactMap(source.video)
        let videosWithoutInputCopy = videos.filter { $0.inputHash != nil && source.input(of: $0) == nil }
        if !videosWithoutInputCopy.isEmpty, let resolved = try joined.resolvePlan?() {
            try source.copyInputs(of: videosWithoutInputCopy.map(\.key.sample), from: resolved)
        }
        return FrameFigure(
            results, samples: try samples.map { try pictures(of: $0, at: positions, source) },
            explanation: choice.explanation(of: samples),
            isPrinted: request.formats.isEmpty || request.formats.contains(.latex))
    }

    /// Returns the sample that a word such as `typical` stands for.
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

    /// Reads the input image and the frames at the given positions, for each variant's video of one sample.
    private func pictures(
        of sample: SampleChoice.Sample, at positions: [FramePosition], _ source: PictureSource
    ) throws
        -> FrameFigure.Sample
    {
        let videos = sample.videos.map(source.video)
        let present = videos.compactMap(\.self)
        if present.count < videos.count { warnings.append("some variants have no video of “\(sample.name)”") }

        // Short videos may have one frame at several positions.
        let positions = positions.uniqued { position in
            present.map { position.number(inVideoOf: $0.file.frames) }
        }
        var titles = positions.map { position in
            let numbers = Set(present.map { position.number(inVideoOf: $0.file.frames) })
            return numbers.count == 1 ? "Frame \(numbers[numbers.startIndex])" : position.title
        }
        var images = try videos.map { video in
            try video.map { try frames(of: $0, at: positions) } ?? positions.map { _ in nil }
        }

        let inputs = try videos.map { try $0.flatMap(source.input)?.image() }
        if inputs.contains(where: { $0 != nil }) {
            titles.insert("Input", at: 0)
            images = zip(inputs, images).map { input, frames in [input.map(Self.image)] + frames }
        }
        if zip(videos, inputs).contains(where: { video, input in video?.inputHash != nil && input == nil }) {
            warnings.append(
                "the input image of “\(sample.name)” is not shown: the results have no copy of it")
        }
        let prompts = present.compactMap(\.prompt).uniqued()
        if prompts.count > 1 {
            warnings.append("the videos of “\(sample.name)” have different prompts; the first is shown")
        }
        return FrameFigure.Sample(sample, prompt: prompts.first, columns: titles, images: images)
    }

    private func frames(of video: ShownVideo, at positions: [FramePosition]) throws -> [FrameFigure.Image?] {
        let numbers = positions.map { $0.number(inVideoOf: video.file.frames) }
        let last = numbers.max() ?? 0
        guard last < video.file.frames else {
            throw RunnerError.option(
                "frames", expected: "numbers from 0 to \(video.file.frames - 1) for \(video.path)",
                found: "\(last)",
                advice: "`last` and percentages such as 50% suit videos of any length.")
        }
        guard video.isUnchanged else {
            throw RunnerError.option(
                "figure", expected: "the video that was scored",
                found: "\(video.path), which is missing or has changed",
                advice: "Run the experiment again, or choose another sample.")
        }
        return try video.frames(at: numbers).map(Self.image)
    }

    private static func image(_ frame: RGBImage) -> FrameFigure.Image {
        FrameFigure.Image(width: frame.width, height: frame.height) { width in
            guard width < frame.width else { return PNGWriter.encode(frame) }
            let height = max(1, (width * frame.height + frame.width / 2) / frame.width)
            return PNGWriter.encode(Resize.pilBicubic(frame, width: width, height: height))
        }
    }
}
