import Foundation
import TestSupport
import Testing

/// VBench's labels, prompts and long protocol, as a user runs them.
@Suite(.slow) struct LeaderboardProcessTests {
    private let workspace: Workspace

    /// One clip of a pink ball that lasts just over five seconds.
    private static let rendered = Result {
        let workspace = try Workspace()
        let render = ["demo", "render", "--count", "1", "--category", "balls", "--frames", "41"]
        try #require(try Tool.run(render + ["--out", workspace.path("clips")]).status == 0)
        return workspace
    }

    init() throws {
        workspace = try Workspace()
        try FileManager.default.copyItem(
            atPath: Self.rendered.get().path("clips"), toPath: workspace.path("clips"))
    }

    private var clip: String { workspace.path("clips/balls/balls-0000.mp4") }

    private func score(_ arguments: String..., weights: String = "demo") throws -> ChildProcess {
        try Tool.run(
            ["score"] + arguments + ["--weights", weights, "--out", workspace.path("out")],
            environment: ["I2VBENCH_CACHE": workspace.path("cache")])
    }

    private func value(_ metric: String, in result: ChildProcess) throws -> [String: Any] {
        let summary = try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any]
        return try #require((summary?["metrics"] as? [String: [String: Any]])?[metric], "\(result.errors)")
    }

    @Test func anotherLabelGivesAnotherScore() throws {
        func color(_ label: String) throws -> Double? {
            try workspace.write("video,objects,color\n\(clip),ball,\(label)\n", to: "list.csv")
            return try value("color", in: score(workspace.path("list.csv"), "--metrics", "color", "--json"))[
                "value"]
                as? Double
        }
        #expect(try #require(try color("pink")) > 0.5)
        #expect(try color("green") == 0)
    }

    @Test func aListOfPromptsGivesEachDimensionItsOwnVideos() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("videos"), withIntermediateDirectories: true)
        for name in ["a ball-0", "A ball-0", "stray-0"] {
            try FileManager.default.copyItem(atPath: clip, toPath: workspace.path("videos/\(name).mp4"))
        }
        try workspace.write(
            """
            [{"prompt_en": "a ball", "dimension": ["temporal_flickering"]},
             {"prompt_en": "A ball", "dimension": ["appearance_style"],
              "auxiliary_info": {"appearance_style": {"appearance_style": "pixel art"}}}]
            """, to: "list.json")
        let result = try score(
            workspace.path("videos"), "--prompts", workspace.path("list.json"), "--json", "--metrics",
            "temporal_flickering@long,appearance_style@long")
        #expect(try value("temporal_flickering@long", in: result)["n"] as? Int == 1)
        #expect(try value("appearance_style@long", in: result)["n"] as? Int == 1)
        #expect(result.output.contains("1 of 3 videos have none of VBench's prompts"))
    }

    @Test func vbenchsLeftoversAreSkippedAndVideosCounted() throws {
        let project = try Project()
        let folders = [
            "", "split_clip/a cat-0/", "temporal_filtered_cilps/",
            "subject_consistency_cat_firstframes_videos/",
        ]
        for (number, folder) in folders.enumerated() {
            try project.put("videos/\(folder)a cat-0.npy", number)
        }
        try project.write(#"[{"prompt_en": "a cat", "dimension": ["temporal_flickering"]}]"#, to: "list.json")
        let result = try project.run([
            "score", "videos", "--prompts", "list.json", "--metrics", "temporal_flickering",
        ])
        let text = result.output + result.errors
        #expect(text.contains("skipped 3 videos in folders that VBench leaves behind"), "\(text)")
        #expect(text.contains("found/expected: temporal_flickering 1/375"), "\(text)")
    }

    @Test func theOfficialListIsNamedWhenItIsMissing() throws {
        let result = try score(clip, "--prompts", "vbench")
        #expect(result.status == 69)
        #expect(result.errors.contains("i2vbench weights fetch vbench_prompts"))
    }

    @Test func longVideosGetANote() throws {
        let result = try score(clip, "--metrics", "temporal_flickering", "--verbose")
        #expect(result.output.contains("temporal_flickering@long"))
    }

    @Test func aTableOfTheUsersIsReadAndLabelled() throws {
        func mapped(to output: Double) throws -> Double {
            try workspace.write("0.0: \(output)\n1.0: \(output)\n", to: "subject_mapping_table.yaml")
            let result = try score(
                clip, "--metrics", "subject_consistency@long", "--json",
                weights: workspace.path("subject_mapping_table.yaml") + ",demo")
            #expect(result.output.contains("subject_mapping_table.yaml differs from the official file"))
            return try #require(try value("subject_consistency@long", in: result)["value"] as? Double)
        }
        #expect(try abs(mapped(to: 0.75) - mapped(to: 0.25) - 0.25) < 1e-12)
    }

    /// Computed in PyTorch by `Tests/Parity/make_vbench_long.py`.
    @Test(
        .enabled(if: PublishedWeights.has("dinov2_vitb14"), "needs published weights of DINOv2"),
        .needsThirdPartyFiles)
    func aRealClipWithTrainedWeights() throws {
        let result = try Tool.run(
            [
                "score", SharedParity.path("data/clips/SchoolRulesHowTheyHelpUs_wave_f_nm_np1_ba_med_0.avi"),
                "--metrics", "subject_consistency@long", "--precision", "fp32", "--json", "--weights",
                SharedParity.path("parity/vbench-rest") + ",official", "--out", workspace.path("out"),
            ], environment: PublishedWeights.environment ?? [:])
        let found = try #require(try value("subject_consistency@long", in: result)["value"] as? Double)
        #expect(abs(found - 0.973_659_560) < 1e-5)
    }
}
