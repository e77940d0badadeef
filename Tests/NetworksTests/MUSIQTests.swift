import Checkpoints
import Foundation
import Media
import Networks
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct MUSIQTests {
    static let reduced = #"{"hidden_size": 128, "mlp_dim": 384, "num_heads": 2, "num_layers": 2}"#

    /// A case of the list: the file with its image, and the tolerance of every stage.
    struct Case: Sendable, CustomTestStringConvertible {
        var name: String
        var image: String?
        var config: String?
        var tolerances: [String: Float]

        var testDescription: String { name }
    }

    static let cases = [
        Case(
            name: "square",
            tolerances: [
                "patches": 2e-4, "stem": 7e-4, "stage1": 6e-4, "embedding": 4e-4, "block0": 4e-4,
                "block13": 6e-4, "cls": 4e-5, "score": 7e-6,
            ]),
        Case(
            name: "odd",
            tolerances: [
                "patches": 8e-5, "stem": 4e-4, "stage1": 8e-4, "embedding": 3e-4, "block0": 3e-4,
                "block13": 5e-4, "cls": 6e-5, "score": 7e-6,
            ]),
        Case(
            name: "wide",
            tolerances: [
                "patches": 4e-4, "stem": 9e-4, "stage1": 2e-3, "embedding": 5e-4, "block0": 7e-4,
                "block13": 1e-3, "cls": 6e-5, "score": 2e-5,
            ]),
        Case(
            name: "flat",
            tolerances: [
                "patches": 3e-6, "stem": 5e-5, "stage1": 2e-4, "embedding": 6e-5, "block0": 6e-5,
                "block13": 2e-4, "cls": 3e-5, "score": 7e-6,
            ]),
        Case(
            name: "reduced", image: "odd", config: reduced,
            tolerances: ["embedding": 3e-4, "cls": 4e-5, "score": 4e-6]),
    ]

    @Test(
        .needsThirdPartyFiles,
        arguments: cases)
    func stagesMatchTheirGoldens(_ example: Case) throws {
        let golden = try GoldenFile(shared: "parity/musiq_spaq/\(example.name).safetensors")
        let source = try GoldenFile(
            shared: "parity/musiq_spaq/\(example.image ?? example.name).safetensors")
        let bytes = source.tensor("image")
        let outputs = try NetworkRegistry.network("musiq_spaq").extract(
            configJSON: example.config.map { Data($0.utf8) }, weights: SyntheticWeights(),
            inputs: NamedTensors([
                "image": .integer(shape: bytes.shape, values: bytes.values.map { Int64($0) })
            ]), trace: true)
        let scales = try #require(outputs["scale"]).values.map { Int($0) }
        if example.image == nil {
            #expect(scales == golden.integers("scale"))
            #expect(outputs["position"]?.values.map { Int($0) } == golden.integers("position"))
            let green = golden.tensor("input_green")
            let input = try #require(outputs["input"])[0..<1].reshaped([3, -1, green.width])[1..<2]
            let closeness = Closeness(
                "input_green", input.reshaped([-1, green.width]).corner(green.shape), green, tolerance: 5e-7)
            #expect(closeness.holds, "\(closeness)")
        }
        // Goldens hold the first and the last patch of each scale.
        let chosen = (0..<3).flatMap { [scales.firstIndex(of: $0)!, scales.lastIndex(of: $0)!] }
        for (name, tolerance) in example.tolerances {
            let (expected, stage) = (golden.tensor(name), try #require(outputs[name]))
            let actual: Tensor
            switch name {
            case "patches":
                actual = stage.entries(chosen).sliced([(0, 6, 1), (1, 2, 1), (0, 32, 1), (0, 32, 1)])
                    .reshaped(expected.shape)
            case "stem", "stage1", "embedding":
                actual = stage.entries(chosen).corner(expected.shape)
            case "block0", "block13":
                actual = stage.reshaped([-1, stage.width]).entries([0] + chosen.map { $0 + 1 })
                    .corner(expected.shape)
            default: actual = stage
            }
            let closeness = Closeness("\(example.name) \(name)", actual, expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    /// Sizes and positions of the reference, without a network.
    private struct Goldens: Decodable {
        struct Grid: Decodable {
            let rows, columns: Int
            let index: [Int]
        }

        struct Reduction: Decodable {
            let height, width: Int
            let resized: [Int]
        }

        struct Pyramid: Decodable {
            let height, width: Int
            let scales: [[Int]]
            let patches: [Int]
        }

        let hashed_position: [Grid]
        let imaging_resize: [Reduction]
        let musiq_scales: [Pyramid]
    }

    @Test func sizesAndPositionsAreThoseOfTheReference() throws {
        let logic = try Parity.json("metrics/musiq_sizes.json", as: Goldens.self)
        for grid in logic.hashed_position {
            #expect(MultiscalePatches.positions(rows: grid.rows, columns: grid.columns) == grid.index)
        }
        for golden in logic.imaging_resize {
            let size = Framing.longerSide(atMost: 512, width: golden.width, height: golden.height)
            #expect([size.height, size.width] == golden.resized, "\(golden)")
        }
        for golden in logic.musiq_scales {
            let sizes = MultiscalePatches.sizes(height: golden.height, width: golden.width)
            #expect(sizes.map { [$0.height, $0.width] } == golden.scales, "\(golden)")
            let grids = sizes.map { MultiscalePatches.grid(height: $0.height, width: $0.width) }
            #expect(grids.map { $0.rows * $0.columns } == golden.patches, "\(golden)")
        }
    }

    @Test func scoresDoNotDependOnTheBatch() throws {
        let network = try MUSIQ.load(.demo, from: SyntheticWeights())
        let images = SyntheticWeights.unit("images", shape: [2, 40, 50, 3]).mapped { ($0 + 1) / 2 }
        let scores = try network(images)
        #expect(scores.shape == [2])
        #expect(try network(images[1..<2]).values == [scores.values[1]])
    }

    @Test func anImageThatIsTooNarrowIsRefused() {
        #expect {
            try NetworkRegistry.network("musiq_spaq").extract(
                configJSON: Data(Self.reduced.utf8), weights: SyntheticWeights(),
                inputs: NamedTensors(["image": .real(Tensor([1, 3, 1, 500], filledWith: 0))]))
        } throws: {
            "\($0)".contains("447 times")
        }
    }

    @Test func theStateDictHasThePublishedNamesAndShapes() throws {
        let table = try KeyTable(Parity.path("keys/musiq_spaq.json"))
        #expect(try NetworkRegistry.network("musiq_spaq").parameters == table.parameterCount)
        _ = try MUSIQ.load(MUSIQConfig(), from: table)
    }
}

extension Tensor {
    /// Entries of the first axis.
    fileprivate func entries(_ places: [Int]) -> Tensor { .stacked(places.map { self[$0..<$0 + 1] }) }
}
