import Accelerator
import Checkpoints
import Foundation
import Generators
import Harness
import KernelCases
import Metrics
import Reports
import Store
import Synchronization
import Tensor
import TestSupport
import Testing

@Suite(
    "Devices are compared with the CPU", .slow,
    .enabled(
        if: ProcessInfo.processInfo.environment[ONNXRuntime.variable]?.isEmpty == false,
        "needs ONNX Runtime; set I2VBENCH_ONNXRUNTIME to what scripts/onnxruntime.sh prints"))
final class DeviceCheckerTests {
    private let folder = NSTemporaryDirectory() + "device-checks-\(UUID().uuidString)"
    private let provider: any GraphRunner

    init() throws {
        provider = try #require(try Device(named: "onnx-cpu").runner)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    @discardableResult
    private func run(
        _ runner: any GraphRunner, out: String = "out", rows: String? = nil, precision: Precision = .float32,
        metrics: [String] = ["subject_consistency"]
    ) throws -> [DeviceComparison] {
        var configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
        configuration.limit = 1
        configuration.metrics = metrics
        configuration.generatorOptions = ["frames": .integer(3)]
        if let rows {
            configuration.ablations = AblationRows(rows)
            configuration.generatorOptions["steps"] = .integer(1)
        } else {
            configuration.generators = [ChosenGenerator("still")]
        }
        configuration.compute = Compute(
            threads: 1, precision: precision, device: Device(name: "wrapped", runner: runner))
        let locator = WeightLocator(
            environment: [:], home: URL(fileURLWithPath: folder), demoFolder: DemoWeights.folder)
        var evaluation = try Evaluation(
            configuration, folder: ResultFolder("\(folder)/\(out)"), locator: locator)
        evaluation.context.writesReports = false
        return try evaluation.run().report.content.provenance.deviceChecks ?? []
    }

    private func count(_ rows: String) throws -> [String] {
        try Store(path: folder + "/out/store.sqlite", access: .readOnly).rows(
            "SELECT count(*) FROM \(rows)")
    }

    @Test(arguments: [(0, "VAE", 0), (1, "text encoder", 0), (2, "U-Net", 0), (3, "VAE", 0), (4, "U-Net", 1)])
    func noWrongVideoIsStored(output: Int, network: String, soundVideos: Int) throws {
        let error = #expect(throws: (any Error).self) {
            try self.run(
                CorruptingRunner(self.provider, output: output), rows: "full,tcond", precision: .float16,
                metrics: ["flicker"])
        }
        #expect("\(try #require(error))".contains("\(network) wrongly in fp16"))
        #expect(try count("video WHERE status <> 'planned'") == ["\(soundVideos)"])
    }

    @Test(arguments: FaultyUNetRunner.Fault.allCases) func aFaultInsideTheUNetStopsTheRun(
        _ fault: FaultyUNetRunner.Fault
    ) throws {
        let error = #expect(throws: (any Error).self) {
            try self.run(
                FaultyUNetRunner(device: self.provider, fault: fault), rows: "full", precision: .float16,
                metrics: ["flicker"])
        }
        #expect("\(try #require(error))".contains(#/U-Net wrongly in fp16.*--precision fp32/#))
        #expect(try count("video WHERE status <> 'planned'") == ["0"])
    }

    @Test func roundingInTheUNetIsFarBelowItsLimit() throws {
        let checks = try run(
            FaultyUNetRunner(device: provider, fault: nil), rows: "full", precision: .float16,
            metrics: ["flicker"])
        let unet = try #require(checks.first { $0.network.contains("U-Net") }?.difference)
        #expect(unet < 0.004)
    }

    @Test(arguments: ["subject_consistency", "dynamic_degree", "fid"], [Float(2), .nan])
    func noWrongScoreIsStored(metric: String, factor: Float) throws {
        let error = #expect(throws: (any Error).self) {
            try self.run(CorruptingRunner(self.provider, output: 0) { factor * $0 }, metrics: [metric])
        }
        #expect("\(try #require(error))".contains("wrongly in fp32"))
        #expect(try count("score") == ["0"])
        #expect(
            try count(
                "feature JOIN extractor ON extractor.id = feature.extractor WHERE arithmetic LIKE '%wrapped'")
                == ["0"])
    }

    @Test func aSmallDifferenceIsReportedAlsoWhereItsScoresAreReused() throws {
        let checks = try run(CorruptingRunner(provider, output: 0) { 1.012 * $0 })
        #expect(
            checks.summary
                == "the largest difference from the CPU is 1.2 % (dino_vitb16, fp32); more than the usual rounding for dino_vitb16"
        )

        let idle = CorruptingRunner(provider, output: nil)
        #expect(try run(idle, metrics: ["subject_consistency", "flicker"]) == checks)
        #expect(idle.outputCount == 0)
    }

    @Test func aPassIsRememberedForItsCard() throws {
        let first = try run(CorruptingRunner(provider, output: nil))
        #expect(first.map(\.exceedsRounding) == [false])
        #expect(try run(CorruptingRunner(provider, output: 0), out: "second") == first)
        #expect(throws: (any Error).self) {
            try self.run(CorruptingRunner(self.provider, output: 0, details: "other card"), out: "third")
        }
    }

    /// A device whose attention is a little too sharp in one precision. The networks' results hardly show it.
    private final class SharpAttention: GraphRunner {
        let device: any GraphRunner
        let faultyPrecision: Precision?
        let graphs = Mutex(0)

        init(_ device: any GraphRunner, in precision: Precision?) {
            self.device = device
            faultyPrecision = precision
        }

        var details: String? { "sharp" }
        var isFused: Bool { device.isFused }
        var freeMemory: Int? { nil }

        func open() throws { try device.open() }

        func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
            graphs.withLock { $0 += 1 }
            for (index, node) in graph.nodes.enumerated()
            where node.operation == "MultiHeadAttention" && precision == faultyPrecision {
                let attributes = node.attributes.map { attribute in
                    guard attribute.name == "scale", case .real(let scale) = attribute.value else {
                        return attribute
                    }
                    return (attribute.name, .real(1.05 * scale))
                }
                graph.nodes[index] = Graph.Node(
                    operation: node.operation, domain: node.domain, inputs: node.inputs, output: node.output,
                    attributes: attributes)
            }
            return try device.prepare(graph, precision: precision)
        }
    }

    @Test func aSubtlyWrongOperationStopsOnlyRunsInItsPrecision() throws {
        let device = SharpAttention(provider, in: .float16)
        let error = #expect(throws: (any Error).self) {
            try self.run(device, rows: "full", precision: .float16, metrics: ["flicker"])
        }
        #expect("\(try #require(error))".contains(#/the operation “.*attention” wrongly in fp16/#))
        #expect(try count("video WHERE status <> 'planned'") == ["0"])

        // The networks of metrics compute in fp32.
        #expect(try run(device, out: "scores", precision: .float16).map(\.arithmetic) == ["fp32"])
    }

    /// A device that warps an image of one row to NaN. No network has such an image, so only the table of operations shows it.
    private struct RowlessWarp: GraphRunner {
        struct Spoiled: PreparedGraph {
            let graph: any PreparedGraph

            func callAsFunction(_ inputs: [Tensor]) throws -> [Tensor] { try graph(inputs).map { $0 * .nan } }
        }

        let device: any GraphRunner
        let details: String? = "rowless"
        let isFused = false
        let freeMemory: Int? = nil

        func open() throws { try device.open() }

        func prepare(_ graph: Graph, precision: Precision) throws -> any PreparedGraph {
            let prepared = try device.prepare(graph, precision: precision)
            let samples = graph.nodes.contains { $0.operation == "GridSample" }
            return samples && graph.inputs[0].shape == [1, 1, 7, 2] ? Spoiled(graph: prepared) : prepared
        }
    }

    /// RAFT samples between pixels too, but does not warp.
    @Test(arguments: ["subject_consistency", "dynamic_degree"])
    func aWrongOperationDoesNotStopANetworkWithoutIt(metric: String) throws {
        try run(RowlessWarp(device: provider), metrics: [metric])
        // The generated video and the real clip each have a score.
        #expect(try count("score WHERE status = 'finished'") == ["2"])
    }

    @Test func aWrongOperationStopsANetworkWithItAndFailsTheTable() throws {
        let device = RowlessWarp(device: provider)
        try run(device, out: "earlier")
        let error = #expect(throws: (any Error).self) { try self.run(device, metrics: ["motion_smoothness"]) }
        #expect("\(try #require(error))".contains("“warp”"))
        #expect(try count("score") == ["0"])

        let failed = OperationCheck(device, precision: .float32).run().filter { !$0.isPassed }
        #expect(failed.map(\.operation) == ["warp"])
    }

    @Test func operationsAreCheckedOnceForADevice() throws {
        let graphs = try ["first", "second"].map { out in
            let device = SharpAttention(provider, in: nil)
            try run(device, out: out)
            return device.graphs.withLock(\.self)
        }
        #expect(graphs[0] > 100)
        #expect(graphs[1] < 20)
    }
}
