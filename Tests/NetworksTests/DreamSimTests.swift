import Checkpoints
import Foundation
import Networks
import Synchronization
import TestSupport
import Tensor
import Testing

@Suite(.slow) struct DreamSimTests {
    static let reduced = """
        {"img_size": 32, "patch_size": 16, "embed_dim": 32, "depth": 2, "num_heads": 2, "proj_dim": 16}
        """

    @Test(.needsThirdPartyFiles) func fullNetworkMatchesItsGolden() throws {
        let golden = try GoldenFile(shared: "parity/dreamsim/ensemble.safetensors")
        let images = golden.tensor("images")
        let outputs = try NetworkRegistry.network("dreamsim").extract(
            weights: SyntheticWeights(),
            inputs: NamedTensors([
                "images": .integer(shape: images.shape, values: images.values.map { Int64($0) })
            ]), trace: true)
        let tolerances: KeyValuePairs<String, Float> = [
            "dino.tokens": 6e-5, "dino.qkv0": 3e-5, "dino.block0": 6e-5, "dino.block11": 7e-5,
            "clip.tokens": 3e-5, "clip.qkv0": 3e-5, "clip.block0": 3e-5, "clip.block11": 8e-5,
            "open_clip.tokens": 3e-5, "open_clip.qkv0": 3e-5, "open_clip.block0": 3e-5,
            "open_clip.block11": 7e-5, "dino.feature": 7e-5, "clip.feature": 4e-5, "open_clip.feature": 6e-5,
            "embedding": 6e-7, "distance": 7e-7, "dino.merged_qkv0": 2e-7,
        ]
        for (name, tolerance) in tolerances {
            let expected = golden.tensor(name)
            let actual = try #require(outputs[name]).corner(expected.shape)
            let closeness = Closeness(name, actual, expected, tolerance: tolerance)
            print(closeness)
            #expect(closeness.holds, "\(closeness)")
        }
    }

    @Test func thePublishedArchiveBringsItsAdapters() throws {
        let archive = try Archive()
        let expected = try archive.embedding(SyntheticWeights())
        #expect(try archive.embedding(archive.write()).values == expected.values)
        // Half of lora_alpha is half of the adapters.
        let others = try archive.write(configuration: #"{"r": 16, "lora_alpha": 4}"#)
        #expect(try archive.embedding(others).values != expected.values)
    }

    @Test(arguments: [
        (#"{"r": 16, "lora_alpha": 8, "use_dora": true}"#, "use_dora"),
        (#"{"r": 16, "lora_alpha": 8, "use_rslora": true}"#, "use_rslora"),
        (#"{"r": 16, "lora_alpha": 8, "alpha_pattern": {"qkv": 4}}"#, "alpha_pattern"),
        (#"{"r": 16, "lora_alpha": 8, "rank_pattern": {"qkv": 4}}"#, "rank_pattern"),
        (#"{"r": 16}"#, "without them"),
    ])
    func otherAdaptersAreRefused(configuration: String, reason: String) throws {
        let archive = try Archive()
        let weights = try archive.write(configuration: configuration)
        #expect { try archive.embedding(weights) } throws: { "\($0)".contains(reason) }
    }

    @Test func theOlderReleaseIsRefused() throws {
        #expect { try Archive().write(folder: "dino_vitb16_lora") } throws: {
            "\($0)".contains("older release")
        }
    }

    @Test func aMissingBackboneIsNamed() throws {
        let archive = try Archive()
        try FileManager.default.removeItem(atPath: archive.path("dino_vitbase16_pretrain.pth"))
        #expect { try archive.write() } throws: { "\($0)".contains("weights fetch dino_vitb16") }
    }

    @Test func theStateDictHasThePublishedNamesAndShapes() throws {
        let table = try KeyTable(Parity.path("keys/dreamsim_ensemble.json"))
        #expect(try NetworkRegistry.network("dreamsim").parameters == table.parameterCount)
        var config = DreamSimConfig()
        config.adapters = LowRankAdapters(rank: 16, alpha: 8)
        _ = try DreamSim.load(config, from: table)
    }

    @Test func codeForAnyNetworkMergesTheAdaptersToo() throws {
        func load<Model: Network>(_ config: Model.Config) throws -> Model {
            try Model.load(config, from: SyntheticWeights())
        }
        let network: DreamSim = try load(.demo)
        #expect(network.config.adapters == LowRankAdapters(rank: 16, alpha: 8))
    }
}

/// A small ensemble in the layout of the published files, with synthetic weights.
private final class Archive {
    private let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    private let config: DreamSimConfig
    private let tensors: [String: [Int]]

    init() throws {
        config = try JSONDecoder().decode(DreamSimConfig.self, from: Data(DreamSimTests.reduced.utf8))
        let recorder = NameRecorder()
        _ = try DreamSim.load(config, from: recorder)
        tensors = recorder.asked.withLock { $0 }
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try Data(checkpoint(below: "extractor_list.0."))
            .write(to: folder.appendingPathComponent("dino_vitbase16_pretrain.pth"))
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    func path(_ name: String) -> String { folder.appendingPathComponent(name).path }

    /// Writes the archive and opens it.
    func write(
        configuration: String = #"{"r": 16, "lora_alpha": 8, "use_dora": false, "rank_pattern": {}}"#,
        folder adapters: String = "ensemble_lora"
    ) throws -> CheckpointWeights {
        let bytes = ZipFixture.archive([
            ("clip_vitb16_pretrain.pth.tar", try checkpoint(below: "extractor_list.1.")),
            ("open_clip_vitb16_pretrain.pth.tar", try checkpoint(below: "extractor_list.2.")),
            ("dino_vitb16_pretrain.pth", Array("not needed".utf8)),
            ("\(adapters)/adapter_config.json", Array(configuration.utf8)),
            ("\(adapters)/adapter_model.safetensors", try checkpoint(below: "base_model.")),
        ])
        let file = path("dreamsim_ensemble_checkpoint.zip")
        try Data(bytes).write(to: URL(fileURLWithPath: file))
        return CheckpointWeights(try Checkpoint.open(file))
    }

    func embedding(_ weights: any WeightSource) throws -> Tensor {
        let images = SyntheticWeights.unit("images", shape: [2, 32, 32, 3]).mapped { ($0 + 1) / 2 }
        return try DreamSim.load(config, from: weights)(images)
    }

    /// The tensors of one file, as safetensors: readers look at the bytes, not at the file's name.
    private func checkpoint(below prefix: String) throws -> [UInt8] {
        let entries = tensors.filter { $0.key.hasPrefix(prefix) }.map { name, shape in
            var short = name
            if prefix.hasPrefix("extractor_list") {
                short = String(name.dropFirst(prefix.count))
                if short.hasPrefix("model.") { short = String(short.dropFirst("model.".count)) }
            }
            return SafetensorsEntry(short, SyntheticWeights().tensor(name, shape: shape))
        }
        let file = path("part.safetensors")
        try SafetensorsWriter.write(entries, to: file)
        return Array(try Data(contentsOf: URL(fileURLWithPath: file)))
    }
}

/// Synthetic weights that remember what they were asked for.
private final class NameRecorder: WeightSource {
    let asked = Mutex<[String: [Int]]>([:])
    let identity = SyntheticWeights().identity
    let names: Set<String>? = nil

    func shape(of name: String) -> [Int]? { nil }

    func tensor(_ name: String, shape: [Int]) -> Tensor {
        asked.withLock { $0[name] = shape }
        return SyntheticWeights().tensor(name, shape: shape)
    }
}
