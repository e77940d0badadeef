import Benchmarks
import Foundation
import Generators
import Hashing
import I2VBenchKit
import Media
import Metrics
import Store
import TestSupport

/// A suite whose input images follow from the samples' places.
package struct PatternTestSet: Benchmarks.TestSet {
    package var definition: TestSetDefinition
    package var samples: [Sample]
    package var unreadable: Set<String> = []

    package init(_ samples: [Sample], definition: TestSetDefinition) {
        self.samples = samples
        self.definition = definition
    }

    package var hash: String {
        samples.map { "\($0.id) \($0.prompt ?? "")" }.joined(separator: ",")
            + " at \(definition.protocolSettings.framesPerSecond) fps"
    }

    package func firstFrame(of sample: Sample) throws -> RGBImage {
        if unreadable.contains(sample.id) { throw MediaError.missing(path: sample.id + ".png") }
        let start = UInt8(truncatingIfNeeded: sample.id.utf8.reduce(7) { $0 &* 31 &+ Int($1) })
        return RGBImage(
            width: 16, height: 16,
            pixels: (0..<768).map { start &+ UInt8(truncatingIfNeeded: $0 * 3) })
    }
}

/// A folder with a store and a plan for it, both small.
package final class Bench {
    package let folder: String
    package let definition: TestSetDefinition
    package var samples: [Sample]
    package var generators: [PatternGenerator]
    /// Generates in the place of each of `generators`.
    package var replacement: (any VideoGenerator)?
    package var features = MeanFeatures()
    package var metrics: [MeanMetric.Kind] = [.brightness, .spread]
    package var unavailable: [MeanMetric.Kind] = []
    package var seeds: [UInt64] = [0, 1]
    package var unreadable: Set<String> = []
    package let decodes = Counter()
    package var imports = false
    /// Whether the plan says that its metrics need a network.
    package var hasNetworks = true
    package var sets: [MeanOfSet] = []
    /// Videos that generators make together.
    package var batch = 1
    package var reference = ReferenceSource.none
    package var plannedReference: PlannedReference?
    package var cost: GenerationCost?
    package var part = RunPart.whole
    /// Videos that are scored at once.
    package var jobs: Int?
    package var codeVersion = I2VBenchVersion.text
    /// What the suite prescribes.
    package var frames = 8
    package var framesPerSecond = 8.0

    package init(samples count: Int = 4) throws {
        folder = NSTemporaryDirectory() + "/i2vbench runner " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let file = folder + "/suite.yaml"
        let text = """
            {id: pattern, version: "1", title: Patterns, summary: for tests, source: user, metrics: [],
             protocol: {frames: 8, size: [16, 16], fps: 8}}
            """
        try text.write(toFile: file, atomically: true, encoding: .utf8)
        definition = try TestSetDefinition(file: file)
        samples = (0..<count).map {
            Sample(id: "sample \($0)", category: $0 % 2 == 0 ? "even" : "odd", prompt: "prompt \($0)")
        }
        generators = [PatternGenerator(name: "full"), PatternGenerator(name: "bare")]
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    package var storePath: String { folder + "/store.sqlite" }

    package func open() throws -> Store { try Store(path: storePath, busySeconds: 10) }

    package func plan() throws -> ResolvedPlan {
        var testSet = PatternTestSet(samples, definition: definition)
        testSet.definition.protocolSettings.frames = frames
        testSet.definition.protocolSettings.framesPerSecond = framesPerSecond
        testSet.unreadable = unreadable
        let variants =
            imports
            ? [Variant.imported("videos")]
            : generators.map { Variant(id: $0.name, generator: $0.identity) }
        let files = samples.compactMap { sample in
            sample.video.map {
                ImportedModel.Video(
                    sample: sample.id, index: 0, file: $0, sha256: (try? FileHash.of($0)) ?? "")
            }
        }
        let producers: [PlannedVariant.Producer] =
            imports
            ? [.files(VariantVideos(Variant.unnamed, files))]
            : generators.map { [batch, replacement] generator in
                if let replacement { return .generator { replacement } }
                let together = BatchPatternGenerator(single: generator, videosAtOnce: batch)
                return .generator { batch > 1 ? together as any VideoGenerator : generator }
            }
        func column(_ metric: any Metric) -> MetricInfo {
            var column = metric.descriptor.info
            column.components = hasNetworks ? metric.descriptor.features.map { _ in features.component } : []
            column.describesSets = metric is any SetMetric
            column.inputs = metric.descriptor.inputs
            return column
        }
        let columns = (metrics + unavailable).map { kind in
            var column = column(MeanMetric(kind: kind))
            if unavailable.contains(kind) {
                column.components = nil
                column.unavailable = Unavailability(reason: "no weights.", remedy: "Download them.")
            }
            return column
        }
        let setColumns = sets.map(column)
        let plan = RunPlan(
            testSet: try RunPlan.TestSetReference(testSet), selection: samples.map(\.id), variants: variants,
            seeds: imports ? [0] : seeds, metrics: columns + setColumns, weights: "synthetic",
            encoding: "ffv1",
            arithmetic: "fp32", command: RecordedCommand("sweep", ["pattern"]), reference: plannedReference)
        return ResolvedPlan(
            plan: plan, testSet: testSet,
            samples: try samples.enumerated().map {
                try SampleRecord($1, position: $0, testSet: testSet, fromImage: !imports)
            },
            sources: zip(variants, producers).map {
                PlannedVariant($0, $1, cost: $0.kind == .generated ? cost : nil)
            }, metrics: metrics.map { MeanMetric(kind: $0) } + sets,
            features: features.extractors,
            encoding: .ffv1, reference: reference)
    }

    @discardableResult
    package func run(interruption: Interruption = Interruption(), store: Store? = nil) throws -> RunOutcome {
        let decodes = decodes
        // The clock is slow, so that a busy machine changes neither the rounds nor how often sets are evaluated.
        let environment = RunEnvironment(
            decoder: MediaDecoder { _ in decodes.add() },
            uptime: { ProcessInfo.processInfo.systemUptime / 1000 }, codeVersion: codeVersion)
        return try Runner(
            try plan(), store: try store ?? open(), videoRoot: folder + "/videos", part: part,
            jobs: jobs, interruption: interruption, environment: environment
        ).run()
    }

    /// Everything in the store that another way to the same results has to leave, too.
    package func contents(timings: Bool = true) throws -> [String] {
        try open().contents(timings: timings)
    }
}

extension AblationRows {
    package var ofConsistI2V: [Ablation] {
        get throws { try variants(of: ConsistI2VGenerator.descriptor.components) }
    }
}
