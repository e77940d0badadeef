import Checkpoints
import Foundation
import Tensor
import Testing

@Suite("Lists of weight sources")
struct WeightListTests {
    private let folder: ScratchFolder
    private let locator: WeightLocator

    /// A cache with CLIP and the VAE, a user's folder with I3D, and demo weights of all three metric networks and C3D.
    init() throws {
        folder = try ScratchFolder()
        locator = WeightLocator(
            environment: ["I2VBENCH_CACHE": folder.path("cache")], home: folder.url,
            demoFolder: folder.url.appendingPathComponent("demo"))
        try write("cache/ViT-B-32.pt", as: "clip_vit_b32")
        try write("cache/ConsistI2V/vae/diffusion_pytorch_model.safetensors")
        try write("trained/any name.safetensors", as: "i3d_k400")
        for network in ["clip_vit_b32", "i3d_k400", "c3d_ucf101", "c3d_mean"] {
            try write("demo/\(network).safetensors")
        }
    }

    /// Writes a checkpoint with the tensors by which `network` is recognised, or with a meaningless one.
    private func write(_ name: String, as network: String? = nil) throws {
        let shapes = network.flatMap(NetworkOutline.outline)?.tensors ?? ["w": [1]]
        try SafetensorsWriter.write(
            shapes.map { SafetensorsEntry($0.key, Tensor($0.value, filledWith: 0)) },
            to: folder.write([], as: name))
    }

    private func choice(_ text: String) -> WeightChoice { WeightChoice(text, resolvingPaths: folder.path) }

    private func sources(_ networks: String..., in list: String) throws -> [String] {
        try locator.sources(of: networks, in: choice(list)).map {
            $0.description.replacing(folder.url.path + "/", with: "")
        }
    }

    @Test(arguments: [
        ("a/,official,demo", WeightChoice.list([.path("a/"), .official, .demo])),
        ("official,synthetic:x,y", .list([.official, .synthetic(salt: "x,y")])),
        ("official,small", .list([.official, .small])),
        ("synthetic:x,demo", .synthetic(salt: "x,demo")),
    ])
    func listsAreSeparatedByCommas(_ text: String, expected: WeightChoice) {
        #expect(WeightChoice(text) == expected)
        #expect(expected.description == text)
    }

    @Test func aCommaInAnExistingPathIsPartOfIt() throws {
        let path = try folder.write([], as: "step 5,official")
        #expect(WeightChoice(path) == .path(path))
        #expect(WeightChoice("official,\(path),demo") == .list([.official, .path(path), .demo]))
        #expect(choice("step 5,official,demo") == .list([.path(path), .demo]))
    }

    @Test(arguments: [
        ("i3d_k400", "trained"), ("clip_vit_b32", "official"), ("c3d_ucf101", "demo"), ("lpips_vgg", "demo"),
    ])
    func eachNetworkComesFromTheFirstSourceThatHasIt(_ network: String, expected: String) throws {
        #expect(try sources(network, in: "trained,official,demo") == [expected])
    }

    @Test func smallHasTheDemoNetworksUnlessAFolderOfThatNameHasWeights() throws {
        #expect(try sources("i3d_k400", in: "small") == ["demo"])
        try write("small/mine.safetensors", as: "i3d_k400")
        #expect(try sources("i3d_k400", in: "small") == ["small"])
    }

    @Test func theOrderDecides() throws {
        #expect(try sources("i3d_k400", in: "demo,trained") == ["demo"])
        try write("cache/vgg16-397923af.pth", as: "lpips_vgg")
        #expect(try sources("lpips_vgg", in: "demo,official") == ["official"])
    }

    @Test func aFileSuppliesOnlyItsOwnNetwork() throws {
        let file = "trained/any name.safetensors"
        #expect(try sources("i3d_k400", in: "\(file),demo") == [file])
        #expect(try sources("c3d_ucf101", in: "\(file),demo") == ["demo"])
    }

    @Test func demoNetworksAreNeverMixedIntoAGroup() throws {
        #expect(try sources("consisti2v_unet", "sd_vae_encoder", in: "official,demo") == ["demo", "demo"])
        #expect(
            try sources("consisti2v_unet", "sd_vae_encoder", in: "official,synthetic") == [
                "synthetic", "official",
            ])
    }

    @Test func aUsersNetworkIsNotDroppedBecauseItsCompanionIsMissing() throws {
        try write("trained/conv3d_deepnetA_ucf.npz")
        #expect(
            try sources("c3d_ucf101", "c3d_mean", in: "trained,official,demo") == ["trained", "official"])
    }

    @Test func aNetworkThatNoSourceHasIsUnavailable() throws {
        let error = #expect(throws: CheckpointError.self) {
            try locator.weights(for: "amt_s", choice("official,trained"))
        }
        #expect(error?.description.contains("i2vbench weights fetch amt_s") == true)
    }

    @Test(arguments: [
        ("official,traind", "traind: no such"), ("official,,demo", "an empty entry"),
        ("synthetic,official", "never be used"), ("official,demo/c3d_mean.safetensors", "a known network"),
    ])
    func uselessSourcesAreRejectedEvenIfNotReached(_ list: String, message: String) throws {
        let error = #expect(throws: CheckpointError.self) { try sources("clip_vit_b32", in: list) }
        #expect(error?.description.contains(message) == true, "\(String(describing: error))")
    }

    @Test(arguments: [
        ("i3d_k400", "trained,official,demo", false), ("amt_s", "trained,official,demo", true),
        ("i3d_k400", "official,trained", true), ("amt_s", "trained,demo", false),
        ("consisti2v_unet_config", "demo,official", false), ("consisti2v_unet_config", "official,demo", true),
    ])
    func onlyFilesThatWouldBeUsedAreWorthADownload(_ id: String, list: String, expected: Bool) throws {
        let file = try #require(OfficialFile.all.first { $0.id == id })
        #expect(locator.wouldUse(file, for: choice(list)) == expected)
    }
}
