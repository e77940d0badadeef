import Checkpoints
import Networks
import TestSupport
import Testing

@Suite("Networks are recognised by tensors that they have", .slow)
struct NetworkOutlineTests {
    private func expect<Net: Network>(_ network: Net.Type, _ config: Net.Config) throws {
        let outline = try #require(NetworkOutline.outline(of: Net.name))
        let layers = try LayerOutline.layers { _ = try Net(config, weights: $0) }
        let shapes = Dictionary(layers.map { ($0.name, $0.shape) }) { first, _ in first }
        for (name, shape) in outline.tensors where shape.count > 1 {
            #expect(shapes[name] == shape, "\(Net.name): \(name)")
        }
    }

    @Test func motion() throws {
        try expect(RAFT.self, RAFTConfig())
        try expect(AMT.self, AMTConfig())
        try expect(CoTracker.self, CoTrackerConfig())
    }

    @Test func images() throws {
        try expect(CLIP.self, CLIPConfig())
        try expect(CLIPLarge.self, .large(resolution: 224))
        try expect(AestheticHead.self, .large(resolution: 224))
        try expect(DINO.self, DINOConfig())
        try expect(DINOv2.self, .version2)
        try expect(InceptionV3.self, InceptionV3Config())
        try expect(MUSIQ.self, MUSIQConfig())
        try expect(LPIPSAlex.self, LPIPSConfig(.alex))
        try expect(LPIPSVGG.self, LPIPSConfig(.vgg))
    }

    @Test func videosAndWords() throws {
        try expect(I3D.self, I3DConfig())
        try expect(ViCLIP.self, ViCLIPConfig())
        try expect(GRiT.self, GRiTConfig())
        try expect(Tag2Text.self, Tag2TextConfig())
        try expect(AutoencoderEncoder.self, AutoencoderConfig())
    }
}
