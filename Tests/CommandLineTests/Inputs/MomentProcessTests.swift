import Foundation
import Media
import SharedCases
import Store
import TestSupport
import Testing

@Suite("Moments of a film, from the table to the scores", .slow)
struct MomentProcessTests {
    private let model: PerfectModel
    private let film = PanningScene("film", width: 32, height: 32, length: 90, rate: 24)
    private let starts = [0, 30, 60]
    private let script = "--model model.py --lossless --metrics psnr --out runs/out"

    /// The script answers the prompt `at 30` with the file `perfect/at 30.mkv`.
    init() throws {
        model = try PerfectModel(scenes: [])
        try model.write((0..<90).map(film.frame), to: "films/film.mkv", rate: 24)
        for start in starts {
            let clip = (start..<start + 16).map(film.frame)
            try model.write(clip, to: "perfect/at \(start).mkv", rate: 24)
            try model.write(clip, to: "made/film\(start == 0 ? "" : "@\(start)").mkv", rate: 24)
        }
        try model.writeScript(declaring: "frame_stride=1")
        try writeTable(starts)
    }

    private func writeTable(_ starts: [Int]) throws {
        let rows = starts.map { "films/film.mkv,at \($0),\($0),\($0 + 19)\n" }
        try model.project.write("video,prompt,start_frame,end_frame\n" + rows.joined(), to: "list.csv")
    }

    private func ids() throws -> [String] {
        let store = try Store(path: model.project.path("runs/out/store.sqlite"), access: .readOnly)
        return try store.samples(run: #require(store.runsByRequest().first)).map(\.id).sorted()
    }

    @Test func onlySamplesThatHadTheWrongImageAreGeneratedAgain() throws {
        _ = try model.results("sweep list.csv \(script) --column start=none --reference-offset 0")
        let numbered = try ids()
        #expect(model.project.takeCalls() == 3)

        #expect(try model.results("sweep list.csv \(script)").summary("psnr", of: "perfect").mean == 100)
        #expect(model.project.takeCalls() == 2)
        #expect(try ids() == numbered)
    }

    @Test func aStartBeyondTheEndFailsAlone() throws {
        _ = try model.results("sweep list.csv \(script)")
        #expect(model.project.takeCalls() == 3)

        try writeTable([500] + starts.reversed())
        let summary = try model.results("sweep list.csv \(script)", status: 2).summary("psnr", of: "perfect")
        #expect(summary.mean == 100)
        #expect(summary.count == 3)
        #expect(model.project.takeCalls() == 0)
        #expect(try ids() == ["film", "film@30", "film@500", "film@60"])
    }

    @Test func adviceOnMomentsInReferenceVideosIsTried() throws {
        let rows = starts.map { "films/film.mkv,at \($0),\($0)\n" }
        try model.project.write("video,prompt,offset\n" + rows.joined(), to: "list.csv")
        let score = "score perfect=made --prompts list.csv --reference films --metrics psnr"
        let errors = try model.project.run(line: score, status: 64).errors
        #expect(errors.contains("--column start_frame=offset"))
        #expect(errors.contains("3 videos, 3 prompts"))
        #expect(
            try model.results(score + " --column start_frame=offset").summary("psnr", of: "perfect").mean
                == 100)
    }

    @Test(arguments: ["--prompts list.csv --reference films", "--reference list.csv"])
    func finishedVideosAreComparedWithTheirMoments(options: String) throws {
        let results = try model.results("score perfect=made \(options) --metrics psnr,fid --weights demo")
        #expect(try results.summary("psnr", of: "perfect").count == 3)
        #expect(try results.summary("psnr", of: "perfect").mean == 100)
        #expect(try results.summary("fid", of: "perfect").mean < 1e-4)
    }
}
