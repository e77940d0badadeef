import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Metrics

/// Decides, when a plan is made, which frames of each video and of its reference video are compared.
struct FramePlanner: Sendable {
    /// A video of the plan.
    struct Video: Sendable {
        var address: PlannedFrames.Address
        var place: VideoPlace
        var system: System
        /// nil for a video that is yet to be generated.
        var path: String?
        /// Of a video that is yet to be generated.
        var expected: VideoHeader?
        var modelStride: Double?
        /// Whether a program of the user's generates it. What that has not declared is only a guess in `expected`.
        var isCustom = false
        var declaredFrames: Int?
        var isRateDeclared = false
    }

    private(set) var frames = PlannedFrames()
    private var notes: [Note] = []
    /// Names the frame options for models that this test set does not have.
    private(set) var unusedOptions: [String] = []
    private(set) var videos: [Video]
    private(set) var systems: [System]
    /// The format of generated videos.
    let settings: SuiteProtocol
    /// Opens the record of the files that crash the decoder.
    let makeDecoder: @Sendable () throws -> GuardedDecoder?

    /// - Throws: `RunnerError` for an unknown model, and for options that the suite's protocol overrides.
    init(
        _ sources: RunSources, _ variants: PlannedVariants, _ members: [SampleRecord],
        _ configuration: RunConfiguration,
        makeDecoder: @escaping @Sendable () throws -> GuardedDecoder?
    ) throws {
        let suite = sources.suite
        let systems = variants.systems
        self.systems = systems.map(\.system)
        settings = variants.settings
        self.makeDecoder = makeDecoder
        frames.shared = configuration.frames.selection()
        frames.systems = systems.map(\.system).map {
            $0.kind == .reference ? FrameSelection() : configuration.frameSelection(of: $0)
        }
        let ids = members.map(\.id)
        videos = systems.enumerated().flatMap { Self.videos(of: $1, at: $0, samples: ids, variants.settings) }
        try check(configuration, systems.map(\.system), suite)
        // Where all clips are cut by a stated stride, the rates of a test set would only change the plan's hash.
        let needsRates = zip(systems, frames.systems).contains { planned, selection in
            let hasStride = selection.referenceStride != nil || planned.abilities?.frameStride != nil
            return selection.alignment == .time || planned.system.competes && !hasStride
        }
        let readsOwnRates = sources.references.videos.isEmpty && !sources.testSetVideos.isEmpty && needsRates
        try takeRates(
            ofVideos: sources.finished.all.map(\.found),
            references: readsOwnRates ? sources.samples : sources.references.videos)
        if frames.removesBars { try findBars(inImagesOf: members, suite) }
    }

    mutating func add(_ column: RealClipColumn, samples: [String]) {
        videos += Self.videos(of: column.system, at: frames.systems.count, samples: samples, settings)
        frames.systems.append(column.selection)
        systems.append(column.system.system)
    }

    private mutating func findBars(inImagesOf members: [SampleRecord], _ suite: any Suite) throws {
        guard members.contains(where: { $0.imageHash != nil }) else { return }
        let decoder = try makeDecoder()
        var pictures: [String: FrameCrop.Window] = [:]
        for member in members { pictures[member.id] = member.pictureOfInput(in: suite, decoder: decoder) }
        frames.inputPictures = pictures.isEmpty ? nil : pictures
        if let note = frames.noteOnInputBars { notes.append(.routine(note)) }
    }

    static func videos(
        of planned: PlannedSystem, at position: Int, samples: [String], _ settings: SuiteProtocol
    )
        -> [Video]
    {
        let system = planned.system
        guard case .files(let files) = planned.producer else {
            let header = VideoHeader(
                width: planned.size?.width ?? settings.width, height: planned.size?.height ?? settings.height,
                frames: planned.size?.frames ?? settings.frames,
                rate: planned.framesPerSecond ?? settings.framesPerSecond)
            return samples.map {
                Video(
                    address: .init(system: position, sample: $0), place: VideoPlace(sample: $0),
                    system: system,
                    expected: header, modelStride: planned.abilities?.frameStride,
                    isCustom: planned.custom != nil,
                    declaredFrames: planned.size?.frames ?? planned.custom?.declaredFrames,
                    isRateDeclared: planned.framesPerSecond != nil)
            }
        }
        let name = system.generator?.settings[System.nameSetting] ?? System.unnamed
        return files.readable(of: samples).map {
            Video(
                address: .init(system: position, sample: $0.sample, seed: $0.index),
                place: VideoPlace(sample: $0.sample, system: name, seed: $0.index), system: system,
                path: $0.file)
        }
    }

    private mutating func check(_ configuration: RunConfiguration, _ systems: [System], _ suite: any Suite)
        throws
    {
        let names = systems.flatMap(\.optionNames).uniqued()
        for model in configuration.frames.models
        where !names.contains(model) && configuration.onlySystems.isEmpty {
            // The suites of a sweep share their options, but not all of their models.
            guard configuration.reportFolder != nil else {
                throw RunnerError.unknownName(kind: "model", model, names)
            }
            unusedOptions.append(
                "the frame options for “\(model)” have no effect: this test set has no model of that name")
        }
        guard configuration.reference.isEmpty, suite.definition.prescribesClips
        else { return }
        for option in [FrameOptions.Option.referenceFPS, .referenceCrop, .referenceStride] {
            guard let text = configuration.frames.text(of: option) else { continue }
            throw RunnerError.option(
                option.flag,
                expected: "no value, because the test set “\(suite.id)” prepares its own reference videos",
                found: text, advice: "Use it together with --reference.")
        }
    }

    /// Takes the rates of a manifest's column `fps`. One that repeats what the file states changes nothing, not even a key.
    private mutating func takeRates(ofVideos found: [Sample], references: [Sample]) throws {
        var reader = VideoHeader.Reader(makeDecoder)
        var replaced = 0
        func rates(of samples: [Sample]) throws -> [String: Double] {
            var rates: [String: Double] = [:]
            for sample in samples {
                guard let path = sample.video, let rate = sample.framesPerSecond else { continue }
                if MediaPath(path).canStateFrameRate {
                    guard let stated = try reader.header(of: path)?.rate,
                        FrameSelection.areDifferent(stated, rate)
                    else { continue }
                    replaced += 1
                }
                rates[path] = rate
            }
            return rates
        }
        let needed = videos.filter { frames.systems[$0.address.system].rate == nil }
        let paths = Set(needed.compactMap(\.path))
        let own = try rates(of: found.filter { $0.video.map(paths.contains) ?? false })
        for video in needed { frames.rates[video.address.key] = video.path.flatMap { own[$0] } }
        for (path, rate) in try rates(of: frames.shared.referenceRate == nil ? references : []).sorted(by: <)
        {
            if let content = try? FileHash.of(path) { frames.referenceRates[content] = rate }
        }
        guard replaced > 0 else { return }
        let files = CountText.text(replaced, "file states", "files state")
        notes.append(.routine("the manifest's column “fps” replaces the frame rate that \(files)"))
    }

    /// Adds the selections to a plan, and to the reference videos of its distribution metrics.
    func complete(_ plan: inout RunPlan, reference: inout ReferenceSource) {
        plan.hashed.frames = frames.isDefault ? nil : frames
        plan.findings.notes += (notes + unusedOptions.map(Note.routine)).map { $0.at(.detail) }
        guard plan.hashed.cuts == nil, case .videos(var videos) = reference else { return }
        let readsSet = plan.metrics.contains { $0.neededInputs.contains(.referenceSet) }
        for index in videos.indices where videos[index].clip == nil {
            let path = videos[index].path
            var selection = frames.selection(ofReference: try? FileHash.of(path))
            selection.referenceStride = selection.referenceStride ?? videos[index].stride
            videos[index].view = FrameView(ofReference: selection)
            if readsSet, selection.referenceRate == nil, !MediaPath(path).canStateFrameRate {
                plan.findings.isReferenceRateUnknown = true
            }
        }
        reference = .videos(videos)
    }
}
