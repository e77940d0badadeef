import Foundation
import TestSupport
import Testing

/// Real videos with published weights, against values that PyTorch computed.
@Suite(
    "Published scores", .enabled(if: PublishedWeights.isAvailable, PublishedWeights.reason),
    .needsThirdPartyFiles, .slow)
struct PublishedScoreTests {
    private struct Manifest: Decodable {
        struct Item: Decodable { let video, caption: String }
        let items: [Item]
    }

    private struct Summary: Decodable {
        struct Value: Decodable { let value: Double? }
        let metrics: [String: Value]
    }

    private static func json<Value: Decodable>(_ type: Value.Type, _ path: String) throws -> Value {
        try JSONDecoder().decode(
            type, from: Data(contentsOf: URL(fileURLWithPath: SharedParity.path(path))))
    }

    private static let folder = "data/consisti2v_samples"

    private static func values(of clip: String, but others: Set<String> = []) throws -> [String: Double] {
        try #require(json([String: [String: Double]].self, "parity/real-weights.json")[clip])
            .filter { !others.contains($0.key) }
    }

    /// Of metrics with input images, computed in PyTorch 2.13 with timm, open_clip, torchvision and decord.
    private static let withImages = [
        "02.mp4": [
            "i2v_subject": 0.9766333699, "isim_first": 0.9474518895, "isim_average": 0.9217891358,
            "isim_decay": 0.0020118833,
        ],
        "04.mp4": [
            "i2v_subject": 0.9610028267, "isim_first": 0.9650118947, "isim_average": 0.9220609814,
            "isim_decay": 0.0024865349,
        ],
    ]

    /// The scores of one video. Published weights are in the folder for tests.
    private func scores(_ arguments: String..., out: String) throws -> [String: Double] {
        let result = try Tool.run(
            ["score"] + arguments + ["--precision", "fp32", "--json", "--out", out],
            environment: PublishedWeights.environment ?? [:])
        #expect(result.status == 0, "\(result.errors)")
        return try JSONDecoder().decode(Summary.self, from: Data(result.output.utf8)).metrics
            .compactMapValues(\.value)
    }

    @Test(arguments: ["02.mp4", "04.mp4"]) func aGalleryClip(_ clip: String) throws {
        let expected = try Self.values(of: clip, but: ["aesthetic_quality"])
            .merging(try #require(Self.withImages[clip])) { $1 }
        let item = try #require(
            Self.json(Manifest.self, "\(Self.folder)/manifest.json").items.first { $0.video == clip })
        let workspace = try Workspace()
        try workspace.write(item.caption + "\n", to: "prompts.txt")
        let found = try scores(
            SharedParity.path("\(Self.folder)/\(clip)"), "--prompts", workspace.path("prompts.txt"),
            "--images", SharedParity.path(Self.folder), "--metrics",
            expected.keys.sorted().joined(separator: ","),
            out: workspace.path("out"))
        for (metric, right) in expected {
            let value = try #require(found[metric])
            #expect(abs(value - right) < 1e-5, "\(metric) of \(clip): \(value), PyTorch \(right)")
        }
    }

    @Test(
        .enabled(
            if: PublishedWeights.has("clip_vit_l14") && PublishedWeights.has("laion_aesthetic_l14"),
            "needs CLIP ViT-L/14 and LAION's head"))
    func aestheticQuality() throws {
        let workspace = try Workspace()
        let clip = "02.mp4"
        let found = try scores(
            SharedParity.path("\(Self.folder)/\(clip)"), "--metrics", "aesthetic_quality",
            out: workspace.path("out"))
        let right = try #require(Self.values(of: clip)["aesthetic_quality"])
        #expect(abs(try #require(found["aesthetic_quality"]) - right) < 1e-5)
    }

    @Test func twoClipsCompared() throws {
        let workspace = try Workspace()
        for (folder, clip) in [("ours", "12.mp4"), ("real", "01.mp4")] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
            try FileManager.default.copyItem(
                atPath: SharedParity.path("\(Self.folder)/\(clip)"), toPath: workspace.path("\(folder)/a.mp4")
            )
        }
        let found = try scores(
            workspace.path("ours"), "--reference", workspace.path("real"), "--metrics", "lpips@vgg",
            out: workspace.path("out"))
        #expect(abs(try #require(found["lpips@vgg"]) - 0.883275) < 1e-5)
    }
}
