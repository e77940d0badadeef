import Foundation
import I2VBenchKit
import Store
import TestSupport
import Testing

@Suite("A sweep with --weights small", .slow)
struct SmallModelSweepTests {
    @Test(.withReports) func itNeedsNoDownloadAndIsLabelledAndReused() throws {
        let project = try Project()
        // A test set of this name is no checkpoint.
        try project.put("small/a.png", 1)
        let sweep = ["sweep", "small", "--frames", "3", "--metrics", "subject_consistency", "--out", "out"]
        func runs() throws -> [RunPlan] {
            let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
            return try store.runsByRequest().map { try store.run($0).decodedPlan() }
        }

        try project.run(sweep + ["--weights", "small,demo"])
        let plan = try #require(try runs().first)
        #expect(plan.weights == "demo")
        #expect(plan.variants.map(\.weights) == [.demo])
        #expect(plan.variants.map(\.isSmallModel) == [true])
        #expect(plan.variants[0].generator?.settings["width"] == "128")
        #expect(try project.printed(["show", "out"]).values("subject_consistency").count == 1)
        #expect(try project.text("out/report.md").contains("only moves the camera"))

        try project.run(sweep + ["--weights", "demo", "--generator-weights", "small"])
        #expect(try runs()[0].variants[0].generator == plan.variants[0].generator)
        let videos = try FileManager.default.subpathsOfDirectory(atPath: project.path("out/videos"))
        #expect(videos.count { $0.hasSuffix(".mp4") } == 1)
    }

    @Test func theMetricsGetNoToyNetworks() throws {
        let project = try Project()
        try project.put("clips/a.npy", 1)
        let options = "--weights small --metrics subject_consistency --offline"
        try project.run(line: "score clips \(options) --out scored", status: 69)
        try project.run(line: "sweep clips \(options) --frames 2 --out out", status: 69)
        let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        let plan = try #require(try store.runs().first).decodedPlan()
        #expect(plan.weights == "official")
        #expect(plan.variants.map(\.isSmallModel) == [true])
    }
}
