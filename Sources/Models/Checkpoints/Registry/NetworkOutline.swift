/// Recognises the networks in a checkpoint by the names and shapes of a few tensors that no other network has.
package struct NetworkOutline: Sendable {
    /// The networks that load these weights.
    package let networks: [String]
    package let title: String
    /// The shapes of the identifying tensors, by name.
    package let tensors: [String: [Int]]

    private init(_ networks: String..., title: String, _ tensors: [String: [Int]]) {
        self.networks = networks
        self.title = title
        self.tensors = tensors
    }

    /// Returns the networks that a checkpoint holds, or none for unknown contents.
    package static func found(in checkpoint: Checkpoint) -> [NetworkOutline] {
        let found = all.filter { outline in
            outline.tensors.allSatisfy { name, shape in checkpoint.description(of: name)?.shape == shape }
        }
        // ConsistI2V's U-Net has the layers of Stable Diffusion's, and more.
        return found.count > 1 ? found.filter { $0.networks != ["sd_unet"] } : found
    }

    /// Whether a checkpoint can have the weights of a network. TorchScript files may use any tensor names.
    static func mayHold(_ network: String, _ checkpoint: Checkpoint) -> Bool {
        let found = found(in: checkpoint)
        if !found.isEmpty { return found.contains { $0.networks.contains(network) } }
        return checkpoint.container == .torchScript || outline(of: network) == nil
    }

    /// The outline of a network; nil for those whose published files have no names to go by.
    package static func outline(of network: String) -> NetworkOutline? {
        all.first { $0.networks.contains(network) }
    }

    /// Describes a checkpoint's contents, as in `CLIP ViT-L/14` or `unknown weights: 150 tensors such as
    /// blocks.0.attn.proj.bias`.
    package static func describe(_ checkpoint: Checkpoint) -> String {
        let titles = found(in: checkpoint).map(\.title)
        if !titles.isEmpty { return titles.joined(separator: " and ") }
        let names = checkpoint.weights.map(\.name)
        guard let first = names.min() else { return "a file without tensors" }
        return "unknown weights: \(CountText.text(names.count, "tensor")) such as \(first)"
    }

    static let all: [NetworkOutline] = [
        NetworkOutline(
            "clip_vit_b32", title: "CLIP ViT-B/32",
            ["visual.conv1.weight": [768, 3, 32, 32], "text_projection": [512, 512]]),
        NetworkOutline(
            "clip_vit_l14", title: "CLIP ViT-L/14",
            ["visual.conv1.weight": [1024, 3, 14, 14], "visual.positional_embedding": [257, 1024]]),
        NetworkOutline(
            "clip_vit_l14_336", title: "CLIP ViT-L/14 at 336 pixels",
            ["visual.conv1.weight": [1024, 3, 14, 14], "visual.positional_embedding": [577, 1024]]),
        NetworkOutline(
            "laion_aesthetic_l14", title: "LAION's aesthetic head", ["weight": [1, 768], "bias": [1]]),
        NetworkOutline(
            "dino_vitb16", title: "DINO ViT-B/16",
            ["patch_embed.proj.weight": [768, 3, 16, 16], "pos_embed": [1, 197, 768]]),
        NetworkOutline(
            "dinov2_vitb14", title: "DINOv2 ViT-B/14",
            ["patch_embed.proj.weight": [768, 3, 14, 14], "pos_embed": [1, 1370, 768]]),
        // The same network with the tensor names of the Transformers library.
        NetworkOutline(
            "dinov2_vitb14", title: "DINOv2 ViT-B/14",
            [
                "embeddings.patch_embeddings.projection.weight": [768, 3, 14, 14],
                "embeddings.position_embeddings": [1, 1370, 768],
            ]),
        NetworkOutline(
            "umt_l16", title: "UMT ViT-L/16",
            ["patch_embed.proj.weight": [1024, 3, 1, 16, 16], "head.weight": [400, 1024]]),
        NetworkOutline(
            "dreamsim", title: "DreamSim's ensemble",
            ["extractor_list.0.model.patch_embed.proj.weight": [768, 3, 16, 16]]),
        NetworkOutline(
            "lpips_alex", title: "AlexNet",
            ["features.0.weight": [64, 3, 11, 11], "features.10.weight": [256, 256, 3, 3]]),
        NetworkOutline(
            "lpips_vgg", title: "VGG-16",
            ["features.0.weight": [64, 3, 3, 3], "features.28.weight": [512, 512, 3, 3]]),
        NetworkOutline(
            "inception_v3_fid", title: "FID's Inception v3",
            ["fc.weight": [1008, 2048], "Mixed_5b.branch1x1.conv.weight": [64, 192, 1, 1]]),
        NetworkOutline(
            "i3d_k400", title: "I3D",
            ["Conv3d_1a_7x7.conv3d.weight": [64, 3, 7, 7, 7], "logits.conv3d.weight": [400, 1024, 1, 1, 1]]),
        NetworkOutline(
            "musiq_spaq", title: "MUSIQ",
            ["conv_root.weight": [64, 3, 7, 7], "transformer_encoder.cls": [1, 1, 384]]),
        NetworkOutline(
            "raft_things", title: "RAFT",
            ["fnet.conv1.weight": [64, 3, 7, 7], "update_block.mask.2.weight": [576, 256, 1, 1]]),
        NetworkOutline("amt_s", title: "AMT-S", ["comb_block.0.weight": [18, 9, 3, 3]]),
        NetworkOutline(
            "cotracker2", title: "CoTracker2",
            ["track_feat_updater.0.weight": [128, 128], "vis_predictor.0.weight": [1, 128]]),
        NetworkOutline(
            "viclip_l14", title: "ViCLIP", ["vision_encoder.conv1.weight": [1024, 3, 1, 14, 14]]),
        NetworkOutline(
            "grit_b", title: "GRiT",
            ["roi_heads.text_decoder.textual.object_feature_projection.0.weight": [768, 256]]),
        NetworkOutline(
            "tag2text_swinb", title: "Tag2Text",
            ["visual_encoder.patch_embed.proj.weight": [128, 3, 4, 4]]),
        NetworkOutline(
            "sd_vae_encoder", "sd_vae_decoder", title: "Stable Diffusion's VAE",
            ["encoder.conv_in.weight": [128, 3, 3, 3], "quant_conv.weight": [8, 8, 1, 1]]),
        NetworkOutline(
            "sd_text_encoder", title: "Stable Diffusion 2's text encoder",
            ["text_model.embeddings.position_embedding.weight": [77, 1024]]),
        NetworkOutline(
            "consisti2v_unet", title: "ConsistI2V's U-Net",
            ["conv_in.weight": [320, 4, 3, 3], "frame_stride_embedding.linear_1.weight": [1280, 320]]),
        NetworkOutline(
            "sd_unet", title: "Stable Diffusion's U-Net",
            ["conv_in.weight": [320, 4, 3, 3], "time_embedding.linear_1.weight": [1280, 320]]),
    ]
}
