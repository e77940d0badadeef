import Checkpoints
import Foundation
import Hashing
import Tensor
import TestSupport
import Testing

@Suite("Weights known by their tensors")
struct PublishedValuesTests {
    private let folder: ScratchFolder
    private let tensors = ["b.weight": Tensor([2, 3], [1, 0.5, -2, 4, 0.25, 8]), "a": Tensor([1], [3])]

    init() throws { folder = try ScratchFolder() }

    private func values(
        _ name: String, _ tensors: [String: Tensor], halved: Bool = false, prefix: String = ""
    ) throws -> TensorValues {
        let entries = tensors.map { name, tensor in
            guard halved else { return SafetensorsEntry(name, tensor) }
            let halves = tensor.values.map { Float16($0) }
            return SafetensorsEntry(name, type: .float16, shape: tensor.shape) { write in
                try halves.withUnsafeBytes(write)
            }
        }
        try SafetensorsWriter.write(entries, to: folder.path(name))
        return try TensorValues(of: Checkpoint.open(folder.path(name)), prefix: prefix)
    }

    @Test func theNumbersCountAndNotTheirFormat() throws {
        let whole = try values("whole.safetensors", tensors)
        #expect(whole.count == 2)
        // As in Python: sha256 of "a [1] <hash>\nb.weight [2, 3] <hash>".
        let lines = ["a", "b.weight"].map { name in
            let tensor = tensors[name]!
            return "\(name) \(tensor.shape) "
                + SHA256.hex(of: tensor.withElements { Array(UnsafeRawBufferPointer($0)) })
        }
        #expect(whole.sha256 == SHA256.hex(of: lines.joined(separator: "\n").utf8))
        #expect(try values("half.safetensors", tensors, halved: true) == whole)
        // A scalar such as CLIP's temperature is no weight of the network.
        #expect(try values("more.safetensors", tensors.merging(["t": Tensor([], [7])]) { $1 }) == whole)
        var other = tensors
        other["a"] = Tensor([1], [3.5])
        #expect(try values("other.safetensors", other) != whole)
        #expect(try values("part.safetensors", other, prefix: "b.").count == 1)
    }

    @Test(.slow, .enabled(if: PublishedWeights.isAvailable, PublishedWeights.reason))
    func theVAEIsOfficialAsDiffusersSavesIt() throws {
        let original = try #require(try PublishedWeights.weights(for: "sd_vae_encoder") as? CheckpointWeights)
            .checkpoint
        let newNames = [
            ".query.": ".to_q.", ".key.": ".to_k.", ".value.": ".to_v.", ".proj_attn.": ".to_out.0.",
        ]
        let entries = try original.weights.map { tensor in
            let name = newNames.reduce(tensor.name) { $0.replacing($1.key, with: $1.value) }
            return SafetensorsEntry(name, try original.tensor(tensor.name))
        }
        let path = folder.path("saved.safetensors")
        try SafetensorsWriter.write(entries, to: path)
        #expect(CheckpointWeights(try Checkpoint.open(path)).identity.provenance == .official)
        #expect(try TensorValues(of: original) == OfficialFile.file(for: "sd_vae_encoder").values)
    }

    @Test(arguments: [
        ("clip_vit_b32", "e6d1bd7789aa45192b3bf90570a789b478bae1b74ebcce7eddd908e83a2b7c31"),
        ("dino_vitb16", "93181583427d6de3e18ab0e6ee4df35736cfc51a3c1bf9ae0e9b53b1316598dc"),
    ])
    func resultsOfAnEditionCountAsThePublishers(_ network: String, edition: String) throws {
        let stored = WeightIdentity(provenance: .custom, name: "model.safetensors", sha256: edition)
        let file = try OfficialFile.file(for: network)
        let expected = WeightIdentity(
            provenance: .official, name: file.fileNames[0], sha256: try #require(file.sha256))
        #expect(stored.current == expected && expected.current == expected)
        #expect(file.matches(sha256: edition) == true)
    }

    @Test(
        .enabled(if: PublishedWeights.isAvailable, PublishedWeights.reason),
        arguments: ["clip_vit_b32", "dino_vitb16", "lpips_vgg"])
    func aConvertedFileIsStillOfficial(_ network: String) throws {
        let source = try #require(try PublishedWeights.weights(for: network) as? CheckpointWeights)
        let copy = folder.path("copy.safetensors")
        try source.checkpoint.convert(to: copy)
        let identity = CheckpointWeights(try Checkpoint.open(copy)).identity
        #expect(identity == source.identity && identity.provenance == .official)
        #expect(try identity.sha256 == OfficialFile.file(for: network).sha256)
    }
}

@Suite("Weights of any name")
struct WeightFolderTests {
    private let folder: ScratchFolder
    private let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: "/home/someone"))

    init() throws { folder = try ScratchFolder() }

    /// A file with the tensors by which LAION's head is known.
    private func head(_ name: String, _ value: Float) throws {
        try FileManager.default.createDirectory(
            atPath: (folder.path(name) as NSString).deletingLastPathComponent,
            withIntermediateDirectories: true)
        try SafetensorsWriter.write(
            [
                SafetensorsEntry("weight", Tensor([1, 768], filledWith: value)),
                SafetensorsEntry("bias", Tensor([1], [value])),
            ], to: folder.path(name))
    }

    private func weights(_ network: String, _ path: String) throws -> any WeightSource {
        try locator.weights(for: network, .path(path), isPublishedSize: true)
    }

    @Test func contentsDecideWhereNamesDoNot() throws {
        let blob = "hub/models--a--b/blobs/\(String(repeating: "ab", count: 32))"
        try head(blob, 1)
        let snapshot = folder.path("hub/models--a--b/snapshots/main")
        try FileManager.default.createDirectory(atPath: snapshot, withIntermediateDirectories: true)
        try FileManager.default.createSymbolicLink(
            atPath: snapshot + "/anything", withDestinationPath: folder.path(blob))
        try folder.write(Array("# A model".utf8), as: "hub/README.md")
        let found = try weights("laion_aesthetic_l14", folder.url.path)
        #expect(found.identity.name == "anything" && found.identity.provenance == .custom)
        // The same file serves the networks that it holds, and no others.
        let error = #expect(throws: CheckpointError.self) { try weights("dino_vitb16", folder.url.path) }
        #expect(error?.absence?.cause == .otherWeights && error?.exitCode == 69)
        for part in ["DINO ViT-B/16", "LAION's aesthetic head (anything)"] {
            #expect(error?.description.contains(part) == true)
        }
        #expect(error?.description.split(separator: "\n").count == 2)
    }

    @Test func aCacheThatWasCopiedWithoutItsLinksHasEveryFileOnce() throws {
        for file in ["a--b/snapshots/main/x", "a--b/blobs/01", "c--d/blobs/02"] {
            try head("models--" + file, 1)
        }
        let files = WeightFolder(folder.url.path).files
        #expect(files.map { ($0 as NSString).lastPathComponent } == ["x", "02"])

        let elsewhere = try ScratchFolder()
        try FileManager.default.createSymbolicLink(
            atPath: elsewhere.path("link"), withDestinationPath: folder.url.path)
        #expect(WeightFolder(elsewhere.path("link")).files.count == 2)
    }

    @Test func differentFilesForOneNetworkAreNotGuessedAt() throws {
        try head("a.safetensors", 1)
        try head("b.bin", 1)
        // The same values twice are no question.
        #expect(try weights("laion_aesthetic_l14", folder.url.path).identity.name == "a.safetensors")
        try head("c.safetensors", 2)
        let error = #expect(throws: CheckpointError.self) {
            try weights("laion_aesthetic_l14", folder.url.path)
        }
        #expect(error?.description.contains("a.safetensors, c.safetensors, b.bin") == true)
    }

    @Test func pointersOfGitLFSAreNamed() throws {
        try folder.write("version https://git-lfs.github.com/spec/v1\n".utf8, as: "model.safetensors")
        let error = #expect(throws: CheckpointError.self) { try weights("clip_vit_b32", folder.url.path) }
        #expect(error?.description.contains("model.safetensors: this is a Git LFS pointer") == true)
        #expect(error?.description.contains("git lfs pull") == true)
    }

    @Test func aFileOfAnotherNetworkIsNamed() throws {
        try head("mine.pth", 1)
        let error = #expect(throws: CheckpointError.self) {
            try weights("clip_vit_b32", folder.path("mine.pth"))
        }
        #expect(
            error?.description.hasPrefix(
                "\(folder.path("mine.pth")): looked for the weights of CLIP ViT-B/32 (clip_vit_b32), found "
                    + "LAION's aesthetic head.\n") == true)
    }
}
