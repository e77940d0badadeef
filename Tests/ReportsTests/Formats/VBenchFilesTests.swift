import AnalysisTestSupport
import Foundation
import Records
import Reports
import TestSupport
import Testing

@Suite struct VBenchFilesTests {
    /// Two videos of different length: VBench weighs the frames of subject consistency, not its videos.
    @Test func filesAreAsVBenchWritesThem() throws {
        var content = SampleContent.make(categories: ["Pet": 2], metrics: [])
        content.variants = Array(content.variants.prefix(1))
        content.metrics = ["subject_consistency", "dynamic_degree", "scene_consistency@vbench", "clipsim"].map
        {
            SampleContent.metric($0, $0, .higher, weights: nil)
        }
        let videos = (1...2).map {
            ReportContent.VideoKey(sample: "pet-\($0)", category: "Pet", variantID: "full", seed: 0)
        }
        content.scores = [
            .init(video: videos[0], metric: "subject_consistency", value: 0.5, terms: 3),
            .init(video: videos[1], metric: "subject_consistency", value: 1, terms: 1),
            .init(video: videos[0], metric: "dynamic_degree", value: 1, terms: 1),
            .init(video: videos[1], metric: "dynamic_degree", value: 0, terms: 1),
            .init(video: videos[1], metric: "scene_consistency@vbench", value: 0.25, terms: 16),
            .init(video: videos[0], metric: "clipsim", value: 0.25),
        ]
        (content.curves, content.costs, content.published) = ([], [], nil)
        let files = try VBenchFiles(
            try Report(content), videos: [videos[0]: "/v/a cat-0.mp4", videos[1]: "/v/a dog-0.mp4"],
            prompts: ["pet-1": "a cat", "pet-2": "a dog"]
        ).files()
        #expect(
            files.map(\.path) == [
                "vbench/1-consisti2v_eval_results.json", "vbench/1-consisti2v_full_info.json",
            ])
        let results = try #require(
            try JSONSerialization.jsonObject(with: Data(files[0].text.utf8)) as? [String: [Any]])
        #expect(results.keys.sorted() == ["dynamic_degree", "scene", "subject_consistency"])
        #expect(results["subject_consistency"]?[0] as? Double == 0.625)
        let dynamic = try #require(results["dynamic_degree"]?[1] as? [[String: Any]])
        #expect(dynamic.map { $0["video_path"] as? String } == ["/v/a cat-0.mp4", "/v/a dog-0.mp4"])
        #expect(
            files[0].text.contains("\"video_results\" : true")
                && files[0].text.contains("\"video_results\" : false"))
        let information = try #require(
            try JSONSerialization.jsonObject(with: Data(files[1].text.utf8)) as? [[String: Any]])
        #expect(information.map { $0["prompt_en"] as? String } == ["a cat", "a dog"])
        #expect(information[0]["dimension"] as? [String] == ["subject_consistency", "dynamic_degree"])
        #expect(
            information[1]["dimension"] as? [String] == ["subject_consistency", "dynamic_degree", "scene"])
        #expect(information[1]["video_list"] as? [String] == ["/v/a dog-0.mp4"])
    }

    @Test func theMeanIsThatOfTheListedVideos() throws {
        var content = SampleContent.make(categories: ["Pet": 16], metrics: [])
        content.metrics = [SampleContent.metric("temporal_flickering", "Flicker", .higher, weights: nil)]
        content.scores = content.variants.flatMap { variant in
            (variant.id == "full" ? 1...16 : 2...16).map {
                .init(
                    video: .init(sample: "pet-\($0)", category: "Pet", variantID: variant.id, seed: 0),
                    metric: "temporal_flickering", value: $0 == 1 ? 0 : 1)
            }
        }
        (content.curves, content.costs, content.published) = ([], [], nil)
        let report = try Report(content)
        let text = try VBenchFiles(report, videos: [:], prompts: [:]).files()[0].text
        let results = try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: [Any]]
        #expect(report.aggregates.common["temporal_flickering"]?.isPartial == true)
        #expect(results?["temporal_flickering"]?[0] as? Double == 0.9375)
    }

    /// Files of every layout that VBench writes: ours have the same shape, entry by entry.
    @Test(arguments: ["own", "i2v", "standard"])
    func everyEntryHasTheKeysOfVBench(_ name: String) throws {
        func read(_ kind: String) throws -> Any {
            // Python writes numbers that JSON does not have.
            let path = Parity.path("vbench_files/\(name)_\(kind).json")
            let text = try String(contentsOfFile: path, encoding: .utf8)
            return try JSONSerialization.jsonObject(with: Data(text.replacing("NaN", with: "null").utf8))
        }
        let expected = try #require(try read("eval_results") as? [String: [Any]])
        let video = ReportContent.VideoKey(sample: "s", category: "Pet", variantID: "full", seed: 0)
        var content = SampleContent.make(categories: ["Pet": 1], metrics: [])
        content.variants = Array(content.variants.prefix(1))
        (content.curves, content.costs, content.published) = ([], [], nil)
        for (dimension, metric) in VBenchFiles.dimensions where expected[dimension] != nil {
            content.metrics.append(SampleContent.metric(metric, metric, .higher, weights: nil))
            content.scores.append(.init(video: video, metric: metric, value: 0.5, terms: 16))
            if metric == "camera_motion" { content.scores[content.scores.count - 1].movements = [.panLeft] }
        }
        let sample = Sample(
            id: "s", category: "Pet", prompt: "a made-up room, camera pans left", image: "/i/room.jpg",
            objects: ["cup"], scene: "room")
        let files = try VBenchFiles(
            try Report(content), videos: [video: "/v/room.mp4"], samples: ["s": sample]
        )
        .files()
        let found = try #require(
            try JSONSerialization.jsonObject(with: Data(files[0].text.utf8)) as? [String: [Any]])
        #expect(found.keys.sorted() == expected.keys.sorted())
        for (dimension, parts) in expected {
            let own = try #require(found[dimension])
            #expect(own.count == parts.count, "\(dimension)")
            func keys(_ parts: [Any]) -> Set<String> {
                Set((parts.last as? [[String: Any]])?.first?.keys.map(\.self) ?? [])
            }
            #expect(keys(own) == keys(parts), "\(dimension)")
            if parts.count == 3 {
                let movements = try #require(own[1] as? [String: Any])
                #expect(movements.keys.sorted() == (parts[1] as? [String: Any])?.keys.sorted())
                #expect(movements["pan_left"] as? Double == 0.5 && movements["static"] is NSNull)
            }
        }
        let information = try #require(try read("full_info") as? [[String: Any]]).reduce(into: Set<String>())
        {
            $0.formUnion($1.keys)
        }
        let own = try #require(
            try JSONSerialization.jsonObject(with: Data(files[1].text.utf8)) as? [[String: Any]])
        #expect(Set(own[0].keys) == information)
    }
}

extension VBenchFiles {
    /// - Parameter prompts: by sample.
    fileprivate init(_ report: Report, videos: [ReportContent.VideoKey: String], prompts: [String: String]) {
        let samples = prompts.map { ($0.key, Sample(id: $0.key, category: "", prompt: $0.value)) }
        self.init(report, videos: videos, samples: Dictionary(uniqueKeysWithValues: samples))
    }
}
