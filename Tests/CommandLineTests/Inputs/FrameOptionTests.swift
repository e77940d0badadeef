import Foundation
import TestSupport
import Testing

/// `Tests/Cases` has the expected values of these options. Here they meet earlier results, and plans.
@Suite("Frame options and file selection", .slow)
struct FrameOptionTests {
    private let project: Project

    init() throws {
        project = try Project()
        for (index, name) in ["a", "b", "c"].enumerated() {
            try project.put("mine/\(name).npy", index, frames: 8)
            try project.put("real/\(name).npy", 10 + index, frames: 20)
        }
    }

    @Test(arguments: [
        ["--conditioning-frames", "3"], ["--last-conditioning-frames", "2"], ["--reference-offset", "1"],
        ["--reference-stride", "2"], ["--fps", "8", "--reference-fps", "16", "--align", "time"],
        ["--crop", "left", "--reference-crop", "right"],
    ])
    func anOptionIsPartOfTheKey(_ option: [String]) throws {
        let score = ["score", "mine", "--reference", "real"]
        let consecutive = score + ["--reference-stride", "1"]
        let other =
            (option.contains("--reference-stride") || option.contains("--align") ? score : consecutive)
            + option
        let plain = try project.evaluate(consecutive, "psnr").values("psnr")
        let changed = try project.evaluate(other, "psnr").values("psnr")
        #expect(plain.count == 3)
        #expect(changed != plain)
        #expect(try changed == project.afresh(other, "psnr").values("psnr"))
        #expect(try project.evaluate(consecutive, "psnr").values("psnr") == plain)
    }

    @Test func aNewCheckpointIsTheOnlyOneDecoded() throws {
        let options = ["--reference", "real", "--metrics", "psnr,flicker", "--verbose"]
        var models: [String] = []
        for step in 1...3 {
            models.append("step_\(step)")
            for (index, name) in ["a", "b", "c"].enumerated() {
                try project.put("step_\(step)/\(name).npy", 100 * step + index, frames: 20)
            }
            #expect(try project.run(["score"] + models + options).errors.contains(" 3 decoded"))
        }
        let folders = try FileManager.default.contentsOfDirectory(atPath: project.path("runs"))
        #expect(folders.sorted() == ["step_1", "step_1-step_2", "step_1-step_2-step_3"])
    }

    @Test(.withReports) func aPlanSelectsFilesAndFrames() throws {
        try project.write(Project.generator, to: "model.py")
        for name in ["first", "second"] { try project.write(name, to: "\(name).ckpt") }
        try project.write(
            """
            test_sets: [{test_set: real, exclude: [c]}]
            models: [{model: model.py, options: {ckpt: [first.ckpt, second.ckpt]}}]
            metrics: [flicker]
            crop: left
            """, to: "plan.yaml")
        try project.run(["sweep", "plan.yaml", "--out", "out"])
        let report = try project.text("out/details.md")
        #expect(report.contains("1 excluded file (c.npy)"))
        #expect(report.contains("N = 2 videos per variant"))
        #expect(report.contains("frames were selected with --crop left"))
    }
}
