import Foundation
import Store
import TestSupport
import Testing

/// The rule: after any commands and edits, a number equals that of a fresh store, and nothing with unchanged inputs is computed twice.
/// These are single cases; `RandomHistoryTests` combines edits.
@Suite("Results do not depend on earlier commands", .slow, .withReports)
struct HistoryTests {
    private static let flicker = "temporal_flickering"
    private static let judge = "judge@external"
    private let project: Project
    private let generate = [
        "sweep", "samples.csv", "--generator", "model.py", "--generator-option", "ckpt=last.ckpt",
    ]

    init() throws {
        project = try Project()
        for (index, name) in ["a", "b", "c"].enumerated() {
            try project.put("A/\(name).npy", index)
            try project.put("B/\(name).npy", 10 + index)
            try project.put("real/\(name).npy", 20 + index)
            try project.put("images/\(name).png", 30 + index)
        }
        try project.write(Project.judge, to: "judge.py")
        try project.write(Project.generator, to: "model.py")
        try project.write("1", to: "last.ckpt")
        try project.write(
            "id,image,prompt\na,images/a.png,a ball\nb,images/b.png,a fish\n", to: "samples.csv")
    }

    @Test func variantsAreScoredWithTheirOwnPromptsAndReferenceVideos() throws {
        try project.write(
            "id,video,prompt,reference\na,A/a.npy,a ball,real/a.npy\nb,A/b.npy,a car,real/b.npy\n",
            to: "A.csv")
        try project.write(
            "id,video,prompt,reference\na,B/a.npy,a fish,B/a.npy\nb,B/b.npy,a car,real/c.npy\n", to: "B.csv")
        for order in [["A=A.csv", "B=B.csv"], ["B=B.csv", "A=A.csv"]] {
            let both = try project.evaluate(["score"] + order, "judge.py,psnr,clipsim")
            for variantID in ["A", "B"] {
                let alone = try project.afresh(
                    ["score", "\(variantID)=\(variantID).csv"], "judge.py,psnr,clipsim")
                for metric in both.metrics {
                    #expect(both.values(metric, of: variantID).count == 2)
                    #expect(both.values(metric, of: variantID) == alone.values(metric, of: variantID))
                }
            }
        }
        #expect(try project.text("out/details.md").contains("prompts and reference videos differ"))
    }

    @Test func aFolderMeansTheRunThatWasLastRequested() throws {
        let first = try project.evaluate(["score", "A", "--reference", "real"], "psnr").values("psnr")
        #expect(try project.evaluate(["score", "A", "--reference", "B"], "psnr").values("psnr") != first)
        try project.evaluate(["score", "A", "--reference", "real"], "psnr")
        #expect(try project.printed(["show", "out"]).values("psnr") == first)
    }

    @Test func otherStoredMetricsAreNamedButNotShown() throws {
        try project.evaluate(["score", "A", "--images", "images"], "judge.py,isim_average")
        #expect(project.takeCalls() == 3)
        let words = "score A --weights demo --out out --metrics"
        let hint = try project.run(line: "\(words) flicker").errors
        #expect(try project.printed(["show", "out"]).metrics == [Self.flicker])

        let advised = try #require(hint.firstMatch(of: /`--metrics '?(.+?)'?`.*--images/)).1
        let again = try project.run(
            words.components(separatedBy: " ") + [String(advised), "--images", "images", "--verbose"])
        #expect(try project.printed(["show", "out"]).metrics == [Self.flicker, Self.judge, "isim_average"])
        #expect(project.takeCalls() == 0)
        #expect(again.errors.contains(" 0 decoded"))
    }

    @Test func renamingAJudgeOrAddingAVariantAsksNothingAgain() throws {
        try project.evaluate(["score", "A", "B"], "judge.py", out: nil)
        #expect(project.takeCalls() == 6)
        try project.move("judge.py", to: "renamed.py")
        try project.evaluate(["score", "A", "B"], "renamed.py", out: nil)
        #expect(project.takeCalls() == 0)
        try project.evaluate(["score", "A", "B", "real"], "renamed.py", out: nil)
        #expect(project.takeCalls() == 3)
    }

    @Test func theCameraMovementInAPathIsPartOfTheKey() throws {
        let metric = "camera_motion"
        var folder = "camera static"
        try project.put("\(folder)/a.npy", 1, frames: 8)
        let alone = try project.evaluate(["score", folder], metric).values(metric, of: "videos")
        let named = try project.evaluate(["score", "X=\(folder)"], metric).values(metric, of: "X")
        #expect(alone.count == 1)
        #expect(named == alone)
        // The video shows one movement, so the requests cannot all get the same score.
        var scores = Set(alone.values)
        for request in ["tilts down", "tilts up", "pans left", "pans right", "zooms in", "zooms out"] {
            try project.move(folder, to: "camera \(request)")
            folder = "camera \(request)"
            scores.formUnion(try project.evaluate(["score", folder], metric).values(metric).values)
        }
        #expect(scores == [0, 1])
    }

    @Test func aCheckpointCountsByItsContents() throws {
        let first = try project.evaluate(generate, Self.flicker).values(Self.flicker)
        try project.write("2", to: "last.ckpt")
        let seeds = generate + ["--seeds", "0,1"]
        #expect(
            try project.evaluate(seeds, Self.flicker).values(Self.flicker)
                == project.afresh(seeds, Self.flicker).values(Self.flicker))
        #expect(project.takeCalls() == 2 + 4)
        try project.write("1", to: "copy.ckpt")
        #expect(
            try project.evaluate(generate.dropLast() + ["ckpt=copy.ckpt"], Self.flicker).values(Self.flicker)
                == first)
        #expect(project.takeCalls() == 0)
    }

    @Test func categoriesArithmeticAndPathsGenerateNothingAgain() throws {
        let first = try project.evaluate(generate, Self.flicker).values(Self.flicker)
        #expect(project.takeCalls() == 2)
        try project.write(
            "id,image,prompt,category,reference\na,images/a.png,a ball,toys,real/a.npy\nb,images/b.png,a fish,pets,real/b.npy\n",
            to: "samples.csv")
        try project.relocate()
        let moved = generate.dropLast() + ["ckpt=\(project.path("last.ckpt"))", "--exact"]
        #expect(try project.evaluate(Array(moved), Self.flicker).values(Self.flicker) == first)
        #expect(project.takeCalls() == 0)
    }

    @Test func videosAreFoundAfterAProjectHasMoved() throws {
        try project.evaluate(["score", "A"], Self.flicker)
        try project.run(["import", "X", "B", "--suite", "folder", "--data", "samples.csv"])
        try project.relocate()
        try project.run(["explain", "out:1:summary:videos/\(Self.flicker)", "--check"])
        try project.evaluate(
            ["sweep", "samples.csv", "--model", "runs/folder/systems/X.json"], Self.flicker, out: nil)
        try project.move("A", to: "renamed")
        try project.evaluate(["score", "renamed"], Self.flicker)
        let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        #expect(
            try store.videos(run: 1).map(\.file?.path)
                == ["a", "b", "c"].map { project.path("renamed/\($0).npy") })
    }

    @Test func aBundleHasRealFilesAndNamesMissingOnes() throws {
        try project.run([
            "sweep", TinyInputs.samples, "--limit", "2", "--generator", TinyInputs.model, "--metrics",
            Self.flicker, "--out", "made",
        ])
        let made = try FileManager.default.subpathsOfDirectory(atPath: project.path("made/videos")).filter {
            $0.hasSuffix(".mp4")
        }
        try FileManager.default.createDirectory(
            atPath: project.path("links"), withIntermediateDirectories: true)
        for (index, file) in made.prefix(2).enumerated() {
            try FileManager.default.createSymbolicLink(
                atPath: project.path("links/\(index).mp4"), withDestinationPath: "../made/videos/\(file)")
        }
        try project.evaluate(["score", "links"], Self.flicker)
        try FileManager.default.removeItem(atPath: project.path("links/1.mp4"))
        for _ in 0..<2 {
            let result = try project.run(["report", "out", "--bundle", "--out", "bundle"])
            #expect(result.errors.contains("the bundle lacks 1 video"))
        }
        let copies = try FileManager.default.contentsOfDirectory(atPath: project.path("bundle/assets/videos"))
        let kinds = try copies.map {
            try FileManager.default.attributesOfItem(atPath: project.path("bundle/assets/videos/\($0)"))[
                .type] as? FileAttributeType
        }
        #expect(kinds == [.typeRegular])
    }

    @Test func anExportFollowsTheReportBesideIt() throws {
        try project.evaluate(["score", "A", "B"], Self.flicker)
        try project.run(["report", "out"])
        try project.evaluate(["score", "B=B"], Self.flicker)
        let names = try FileManager.default.contentsOfDirectory(atPath: project.path("out/vbench"))
        #expect(names.sorted() == ["1-b", "1-b_eval_results.json", "1-b_full_info.json"])
    }
}
