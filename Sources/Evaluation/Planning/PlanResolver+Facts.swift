import Analysis
import Benchmarks
import Files
import Generators
import Hashing
import Media

// What is known about the scores before the first video.
extension PlanResolver {
    func addFacts(to plan: inout RunPlan, _ sources: RunSources, _ clips: PlannedClips) throws {
        let systems = clips.variants.systems
        let altered = try alterations(of: sources.suite, about: sources.samples)
        let caution = (sources.suite as? DatasetSuite)?.caution
        plan.findings.datasetWarnings =
            (altered + ([caution] + systems.map(\.importWarning)).compactMap(\.self)).unlessEmpty
        plan.findings.wrongStarts = systems.indices.filter { systems[$0].importWarning != nil }.unlessEmpty
        plan.findings.pixelStorage = try storage(of: clips.frames).unlessEmpty

        var facts = altered.map { ScoreFact(.alteredDataset, note: $0.withoutFullStop) }
        if let subset = sources.selection.subset { facts.append(ScoreFact(subset, note: subset.text())) }
        for var fact in clips.pairs?.alignment.facts ?? [] {
            fact.metrics = plan.metricIDs(reading: .realClip)
            facts.append(fact)
        }
        plan.findings.facts = facts + Self.misfits(of: clips, in: plan)
    }

    /// Reference clips that are not what the models are asked to make.
    private static func misfits(of clips: PlannedClips, in plan: RunPlan) -> [ScoreFact] {
        let metrics = plan.metrics.filter(\.readsReferences).map(\.id)
        guard !metrics.isEmpty else { return [] }
        var facts: [ScoreFact] = []
        if !clips.otherInputFrames.isEmpty {
            let kind = ScoreFact.Kind.otherInputFrame(samples: clips.otherInputFrames.count)
            let note =
                "\(kind.text()) (\(PlanWarnings.listed(clips.otherInputFrames))); if it is frame N, add "
                + "--reference-offset N --conditioning-frames 1"
            facts.append(ScoreFact(kind, metrics: metrics, note: note))
        }

        guard let prescribed = plan.suite.clipStride else { return facts }
        let models = clips.variants.systems.filter(\.system.competes)
        for alike in models.grouped(by: \.abilities?.frameStride) {
            guard let stride = alike[0].abilities?.frameStride, stride != Double(prescribed) else { continue }
            let kind = ScoreFact.Kind.otherStride(stride)
            let titles = alike.map(\.system.withShownTitle.title)
            let owners = alike.count < models.count ? " of \(PlanWarnings.listed(titles))" : ""
            let note = "the protocol cuts at stride \(prescribed), but \(kind.text(owners: owners))"
            facts.append(ScoreFact(kind, variants: alike.map(\.system.id), metrics: metrics, note: note))
        }
        return facts
    }

    /// By the position of the system. A model writes all its videos alike, so the first readable one tells.
    private func storage(of planner: FramePlanner) throws -> [Int: PixelStorage] {
        var reader = VideoHeader.Reader(planner.makeDecoder)
        var storage: [Int: PixelStorage] = [:]
        for video in planner.videos where storage[video.address.system] == nil {
            guard let path = video.path else { continue }
            storage[video.address.system] =
                try PixelStorage(nameOf: path)
                ?? reader.fact("storage", of: path) {
                    PixelStorage(try MediaDecoder().head(of: path).properties)
                }
        }
        return storage
    }

    /// How the copy of a dataset differs from its release; empty for other suites.
    private func alterations(of suite: any Suite, about samples: [Sample]) throws -> [String] {
        guard let dataset = suite as? DatasetSuite else { return [] }
        let decoder = try guardedDecoder()
        return dataset.alterations(of: samples) { path in
            func read() throws -> MediaProperties { try suite.decoder.head(of: path).properties }
            return try decoder?.decode(path, content: FileHash.of(path), read) ?? read()
        }
    }

}

extension PixelStorage {
    /// nil for a kind of file that can hold several.
    package init?(nameOf path: String) {
        switch path.split(separator: ".").last?.lowercased() {
        case "mp4", "m4v", "webm", "webp": self = .compressed
        case "npy", "npz", "png", "apng": self = .lossless
        case "gif": self = .palette
        default: return nil
        }
    }

    init(_ properties: MediaProperties) {
        let isYUV = properties.pixelFormat.hasPrefix("yuv") || ["mjpeg", "webp"].contains(properties.codec)
        self = isYUV ? .compressed : .lossless
    }
}

extension RunPlan {
    package func metricIDs(reading input: MetricInput) -> [String] {
        metrics.filter { $0.neededInputs.contains(input) }.map(\.id)
    }

    package var encodesLosslessly: Bool { [VideoEncoding.ffv1, .pngFolder].map(\.label).contains(encoding) }

    /// nil unless generated videos are compressed, and compared with finished ones that are not.
    package var storageAdvice: String? {
        let lossless = systems.indices.filter { findings.pixelStorage?[$0] == .lossless }.map {
            systems[$0].title
        }
        guard !lossless.isEmpty, !encodesLosslessly,
            systems.contains(where: { $0.kind == .generated && $0.competes })
        else { return nil }
        return
            "generated frames are compressed before they are scored, unlike the videos of \(PlanWarnings.listed(lossless)); "
            + "--lossless stores them alike"
    }

    /// The facts that the user can still avoid before days of generating.
    var avoidableFacts: [String] {
        let ofClips = (findings.facts ?? []).filter { fact in
            switch fact.kind {
            case .otherInputFrame, .otherStride: true
            default: false
            }
        }
        return (ofClips.map(\.note) + [storageAdvice]).compactMap(\.self)
    }
}

extension String {
    /// Reports add the full stop of a note themselves.
    package var withoutFullStop: String { hasSuffix(".") ? String(dropLast()) : self }
}
