import Analysis
import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Tensor

/// The change that `--protocol common` makes to one video.
package struct CommonVideo: Sendable, Hashable, Codable {
    /// The area between the video's bars, in the pixels of the file, or nil without bars. It replaces the video's crop.
    package var picture: FrameCrop.Window?
    package var reduction: FrameReduction
    /// The frame rate that the model's stride gives, if that is not the video's own.
    package var rate: Double?

    /// Whether metrics need the reduction. A video that has the common format already keeps the keys of its scores.
    var changesFrames: Bool { !reduction.changesNothing || rate != nil }
}

/// Plans `--protocol common`: looks at all videos of each sample, and reduces them to their `CommonFormat`.
///
/// A video's format comes from one of three places: the user's finished file, the format that its model declares, or else the
/// video that an earlier run has generated. Without any of these, its model is awaited, and has to generate before planning.
///
/// Bars are the blank borders around a padded picture, and panels are several videos side by side in one file. A video that
/// cannot be read, has a single frame or shows several panels takes no part. It is scored as it is.
struct CommonProtocol {
    /// The change to each video, by `PlannedFrames.Address.key`.
    private(set) var videos: [String: CommonVideo] = [:]
    /// The titles of the models that declare no format and whose videos are not all generated yet.
    private(set) var awaitedModels: [String] = []
    /// The samples for which `SampleTimes.followsReferenceRate` holds.
    private(set) var samplesPairedByTime: [String] = []

    /// A video that takes part.
    private struct Member {
        var address: PlannedFrames.Address
        var picture: FrameCrop.Window?
        var format: FrameReduction.Format
        var rate: Double
        /// Without its bars.
        var firstFrame: FramedPicture
    }

    private let planner: FramePlanner
    private let variants: [PlannedVariant]
    private let sources: RunSources
    private let configuration: RunConfiguration
    private var reader: VideoHeader.Reader
    private var reductionsOfVariants: [Int: [FrameReduction]] = [:]
    /// The videos that take part and have no reduction yet, by sample id.
    private var members: [String: [Member]] = [:]

    /// Plans the reductions. This decodes each video once; later commands find the measurements in the database.
    ///
    /// - Parameter cuts: the samples' own reference videos with each model's stride and offset; nil without such videos.
    /// - Throws: `RunnerError.option` if a frame rate is unknown.
    init(
        _ planner: FramePlanner, _ variants: [PlannedVariant], _ samples: [SampleRecord],
        _ sources: RunSources, cuts: CutRules?,
        _ configuration: RunConfiguration, host: any PlanningHost
    ) throws {
        self.planner = planner
        self.variants = variants
        self.sources = sources
        self.configuration = configuration
        reader = VideoHeader.Reader(planner.makeDecoder)

        try requireRates()
        for (index, planned) in variants.enumerated() {
            if case .files = planned.producer {
                try addFinishedVideos(ofVariant: index)
            } else if let format = declaredFormat(of: planned) {
                addFutureVideos(ofVariant: index, format, samples)
            } else {
                try addStoredVideos(ofVariant: index, samples, host)
            }
        }
        let recordsByID = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0) })
        for id in members.keys.sorted() {
            // Decoded first frames are released with their sample.
            guard let ofSample = members.removeValue(forKey: id) else { continue }
            let timed = ofSample.map {
                SampleTimes.Video(
                    variantIndex: $0.address.variantIndex, frames: $0.format.frames, rate: $0.rate)
            }
            let times = cuts.flatMap { SampleTimes(of: timed, sample: id, $0) }
            if times?.followsReferenceRate == true { samplesPairedByTime.append(id) }
            let input = recordsByID[id].flatMap { planner.inputPicture(of: $0, in: sources.testSet) }
            reduce(ofSample, input: input, times: times)
        }
    }

    /// Plans the reductions of one sample's videos.
    private mutating func reduce(_ members: [Member], input: FramedPicture?, times: SampleTimes?) {
        let frames = members.map(\.firstFrame)
        let scene = FramedPicture.scene(of: frames, input: input)
        let areAlike = Set(frames.map(\.id)).count == 1
        let framings = SceneView.completing(
            frames.map { areAlike ? .whole : $0.framing(in: scene) }, of: frames.map(\.size), in: scene.size)
        let formats = members.enumerated().map { index, member in
            CommonFormat.Video(
                format: member.format, rate: times?.rates[index] ?? member.rate,
                framing: framings[index],
                start: times?.starts[index] ?? 0)
        }
        for (index, reduction) in CommonFormat.reductions(of: formats).enumerated() {
            let member = members[index]
            var video = CommonVideo(picture: member.picture, reduction: reduction)
            video.reduction.reference = times?.referenceFrames(ofVideo: index, reduction)
            if formats[index].rate != member.rate { video.rate = formats[index].rate }
            videos[member.address.key] = video
            reductionsOfVariants[member.address.variantIndex, default: []].append(reduction)
        }
    }

    private mutating func requireRates() throws {
        var unknown: [Variant] = []
        for video in planner.videos where planner.frames.selection(of: video.address).rate == nil {
            if let path = video.path {
                guard let header = try reader.header(of: path), header.rate == nil else { continue }
                unknown.append(video.variant)
            } else if let custom = variants[video.address.variantIndex].custom, !custom.knowsFrameRate {
                unknown.append(video.variant)
            }
        }
        let names = unknown.map { $0.model ?? $0.id }.uniqued()
        guard !names.isEmpty else { return }
        let option = ShellWords(["--fps", names.map { "\($0)=RATE" }.joined(separator: ",")]).text
        throw RunnerError.option(
            FrameReduction.option, expected: "a frame rate for every video",
            found: "none for \(RunWarnings.listed(names))", advice: "Add \(option).")
    }

    /// A variant that is not generated has no seeds; its video has the number 0.
    private func seeds(ofVariant index: Int) -> [Int] {
        variants[index].variant.kind == .generated ? configuration.seeds.map(\.stored) : [0]
    }
}

// Measures the videos that already exist.
extension CommonProtocol {
    /// The measurements from decoding a whole video.
    private struct Inspection: Codable {
        /// The area that the user's crop keeps.
        var area: FrameCrop.Window
        var frames: Int
        var findings: PictureFindings
    }

    private mutating func addFinishedVideos(ofVariant index: Int) throws {
        let finished = planner.videos.filter { $0.address.variantIndex == index }
        _ = try PlanningProgress.map(finished, "measuring video") { video in
            guard let path = video.path else { return }
            try add(path, at: video.address, fileRate: reader.header(of: path)?.rate)
        }
    }

    private mutating func addStoredVideos(
        ofVariant index: Int, _ samples: [SampleRecord], _ host: any PlanningHost
    ) throws {
        let planned = variants[index]
        let arithmetic = configuration.compute.generating(isFullSize: planned.isFullSize).arithmeticLabel
        let generator = try planned.variant.generatorHash(arithmetic: arithmetic)
        let stored = try host.storedVideos(generatedBy: generator)
        var isComplete = true
        _ = try PlanningProgress.map(samples, "measuring video") { sample in
            for seed in seeds(ofVariant: index) {
                let key = GenerationKey(
                    generator: generator, sample: sample, seed: seed, encoding: configuration.encoding.label)
                guard let file = stored[key]?.first(where: { (try? FileHash.of($0.path)) == $0.sha256 })
                else {
                    isComplete = false
                    continue
                }
                let address = PlannedFrames.Address(variantIndex: index, sample: sample.id, seed: seed)
                try add(file.path, at: address, fileRate: file.framesPerSecond)
            }
        }
        if !isComplete { awaitedModels.append(planned.variant.withShownTitle.title) }
    }

    /// Measures an existing video and makes it a member, if it can take part.
    private mutating func add(_ path: String, at address: PlannedFrames.Address, fileRate: Double?) throws {
        let selection = planner.frames.selection(of: address)
        let crop = selection.crop
        guard let rate = selection.rate ?? fileRate else { return }
        let inspection = try reader.fact(
            "frames and first picture within \(crop?.description ?? "all")", of: path
        ) {
            try Self.inspect(path, within: crop)
        }
        // A central crop would cut through the panels, so that nobody would notice them any more.
        guard let inspection, inspection.frames > 1, inspection.findings.panel == nil else { return }

        let area = inspection.findings.insideBars ?? inspection.area
        let format = FrameReduction.Format(width: area.width, height: area.height, frames: inspection.frames)
        guard let firstFrame = planner.firstFrame(of: path, within: area) else { return }
        members[address.sample, default: []].append(
            Member(
                address: address, picture: inspection.findings.insideBars, format: format, rate: rate,
                firstFrame: firstFrame))
    }

    private static func inspect(_ path: String, within crop: FrameCrop?) throws -> Inspection {
        let video = try VideoReader(path: path)
        // The rate matters only to events, which are not read here.
        var inspector = PictureInspector(framesPerSecond: 8)
        var area: FrameCrop.Window?
        var firstPicture: FrameCrop.Window?
        while !video.properties.traits.contains(.setOfImages), let frame = try video.next() {
            let cropped = try frame.cropped(to: crop, of: path)
            inspector.add(cropped)
            if area == nil { firstPicture = BarDetector.picture(in: cropped) }
            area = (crop ?? .auto).window(width: frame.width, height: frame.height)
        }
        guard let area else { throw MediaError.noFrames(path: path, found: "none") }
        var findings = inspector.findings(crop: area)
        if var first = firstPicture {
            first.x += area.x
            first.y += area.y
            findings.insideBars = findings.insideBars.map { narrowed($0, to: first, in: area) }
        }
        return Inspection(area: area, frames: video.frameCount, findings: findings)
    }

    /// A model may paint over the padding of its input, so that only its first frames show all of the bars. Those count if
    /// they widen a pair of bars equally.
    private static func narrowed(
        _ picture: FrameCrop.Window, to first: FrameCrop.Window, in area: FrameCrop.Window
    ) -> FrameCrop.Window {
        let edgeError = 2
        typealias Measure = WritableKeyPath<FrameCrop.Window, Int>
        let axes: [(start: Measure, side: Measure)] = [(\.x, \.width), (\.y, \.height)]
        var result = picture
        for (start, side) in axes where picture[keyPath: side] < area[keyPath: side] {
            let before = first[keyPath: start] - picture[keyPath: start]
            let after = picture[keyPath: side] - first[keyPath: side] - before
            guard min(before, after) > edgeError, abs(before - after) <= edgeError else { continue }
            result[keyPath: start] = first[keyPath: start]
            result[keyPath: side] = first[keyPath: side]
        }
        return result
    }
}

// Adds the videos whose format is known before they are generated.
extension CommonProtocol {
    /// Returns nil if the model does not declare its size, its length and how it fits the input image.
    private func declaredFormat(of planned: PlannedVariant) -> TestSetProtocol? {
        if planned.variant.kind == .reference { return sources.testSet.protocolSettings }
        guard let size = planned.size, planned.custom == nil || planned.imageFit != nil else { return nil }
        return TestSetProtocol(
            frames: size.frames, width: size.width, height: size.height,
            framesPerSecond: planned.videoFormat?.framesPerSecond ?? planner.settings.framesPerSecond)
    }

    private mutating func addFutureVideos(
        ofVariant index: Int, _ format: TestSetProtocol, _ samples: [SampleRecord]
    ) {
        let selection = planner.frames.variants[index]
        let fit = variants[index].imageFit ?? .crop
        let size = ReferenceWindow.Size(width: format.width, height: format.height)
        guard format.frames > 1, let read = sources.readInput,
            let whole = (selection.crop ?? .auto).window(width: size.width, height: size.height)
        else { return }

        for record in samples {
            let sample = record.sample
            var picture: FrameCrop.Window?
            if selection.crop == nil,
                let image = InputImage(of: sample, in: sources.testSet, read: read).pixels
            {
                picture = Self.picture(
                    of: .init(width: image.width, height: image.height), in: size, fit: fit)
            }
            let area = picture ?? whole
            // The fitted input image stands in for the first frame.
            let firstFrame = FramedPicture(
                id: "\(record.imageHash ?? sample.id) \(fit.rawValue) to \(size), \(area)",
                size: .init(width: area.width, height: area.height)
            ) { try fit.frame(read(sample), size: size).cropped(to: .window(area), of: sample.id) }
            for seed in seeds(ofVariant: index) {
                let address = PlannedFrames.Address(variantIndex: index, sample: sample.id, seed: seed)
                members[sample.id, default: []].append(
                    Member(
                        address: address, picture: picture,
                        format: .init(width: area.width, height: area.height, frames: format.frames),
                        rate: selection.rate ?? format.framesPerSecond, firstFrame: firstFrame))
            }
        }
    }

    /// Returns the area of the video that the input image fills, or nil if the model does not pad the image.
    private static func picture(
        of image: ReferenceWindow.Size, in video: ReferenceWindow.Size, fit: ReferenceWindow.Fit
    ) -> FrameCrop.Window? {
        let padded = fit.windowSize(in: image, for: video)
        let width = max(1, min(video.width, video.width * image.width / padded.width))
        let height = max(1, min(video.height, video.height * image.height / padded.height))
        guard width < video.width || height < video.height else { return nil }
        return FrameCrop.Window(
            x: (video.width - width) / 2, y: (video.height - height) / 2, width: width, height: height)
    }
}

// Describes the reductions for the report.
extension CommonProtocol {
    /// The note on what was dropped. It is nil if the videos already had one format.
    var note: Note? {
        let all = Array(videos.values)
        guard all.contains(where: { $0.picture != nil || $0.changesFrames }) else { return nil }
        let results = all.map(\.reduction.result)
        let lengths = Self.range(results.map(\.frames).sorted().map { "\($0)" })
        let ordered = results.sorted { ($0.width * $0.height, $0.width) < ($1.width * $1.height, $1.width) }
        let sizes = Self.range(ordered.map { "\($0.width)×\($0.height)" })
        let softening = all.contains(where: \.reduction.isSoftened) ? ", slightly blurred" : ""
        let kept =
            "\(lengths) frames of \(sizes) at \(FrameNoteText.rates(all.map(\.reduction.rate)))\(softening)"

        let losses = variants.indices.compactMap(loss(ofVariant:))
        let largestLoss = Self.text(
            percentOfFrames: losses.map(\.percentOfFrames).reduce(0, max),
            percentOfPixels: losses.map(\.percentOfPixels).reduce(0, max))
        let summary = "the common protocol kept \(kept)"
        guard let largestLoss else { return .changingAll(summary, brief: summary) }

        let brief =
            "\(summary); of all videos of a model, it dropped up to \(largestLoss)"
        let details = losses.compactMap { loss in
            Self.text(percentOfFrames: loss.percentOfFrames, percentOfPixels: loss.percentOfPixels).map {
                "\(loss.model): \($0)"
            }
        }
        return .changingAll("\(brief) (\(details.joined(separator: "; ")))", brief: brief)
    }

    /// Returns a text such as `67 % of the frames and 44 % of the pixels`, or nil if nothing was dropped.
    private static func text(percentOfFrames: Int, percentOfPixels: Int) -> String? {
        let parts = zip([percentOfFrames, percentOfPixels], ["frames", "pixels"]).compactMap {
            percent, noun in
            percent > 0 ? "\(percent) % of the \(noun)" : nil
        }
        return parts.isEmpty ? nil : parts.joined(separator: " and ")
    }

    private struct Loss {
        var model: String
        var percentOfFrames: Int
        var percentOfPixels: Int
    }

    /// Returns the percentages of a variant's frames and pixels that are dropped. Bars do not count as its pixels.
    private func loss(ofVariant index: Int) -> Loss? {
        let reductions = reductionsOfVariants[index] ?? []
        guard variants[index].variant.kind != .reference, !reductions.isEmpty else { return nil }
        func percent(of amount: (FrameReduction.Format) -> Int) -> Int {
            let before = reductions.map { amount($0.source) }.reduce(0, +)
            let after = reductions.map { amount($0.result) }.reduce(0, +)
            return Int((100 * Double(before - after) / Double(before)).rounded())
        }
        return Loss(
            model: variants[index].variant.withShownTitle.title, percentOfFrames: percent { $0.frames },
            percentOfPixels: percent { $0.width * $0.height })
    }

    private static func range(_ ordered: [String]) -> String {
        [ordered.first, ordered.last].compactMap(\.self).uniqued().joined(separator: " to ")
    }
}

extension RunConfiguration {
    /// The values that the option `protocol` accepts.
    package static let protocolNames = ComparisonProtocol.names + [FrameReduction.protocolName]

    package var usesCommonProtocol: Bool { comparison == FrameReduction.protocolName }
}
