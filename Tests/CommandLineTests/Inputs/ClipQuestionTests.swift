import Foundation
import Media
import SharedCases
import TestSupport
import Testing

@Suite("Reference frames are right, or the metrics wait for the option that is printed", .slow)
struct ClipQuestionTests {
    /// What a perfect model has made of real videos at 24 fps.
    struct Output: Sendable, CustomTestStringConvertible {
        var realFrames = 70
        var stride: Int
        var offset = 0
        /// nil for folders of frames.
        var rate: Double?
        /// The options that the message has to print; empty if nothing may be asked.
        var answer = ""

        var testDescription: String {
            "\(realFrames) frames, stride \(stride), offset \(offset), \(rate ?? 0) fps"
        }
    }

    private static let outputs = [
        Output(realFrames: 48, stride: 3, rate: 8),
        Output(stride: 1, rate: 24),
        Output(stride: 3, rate: 8, answer: "--reference-stride 3"),
        Output(stride: 1, rate: 8, answer: "--reference-stride 1"),
        Output(stride: 2, rate: nil, answer: "--reference-stride 2"),
        Output(stride: 4, rate: 24, answer: "--reference-stride 4"),
        Output(realFrames: 48, stride: 1, rate: 8, answer: "--reference-stride 1"),
        Output(stride: 1, offset: 1, rate: 24, answer: "--reference-offset 1"),
        Output(stride: 1, offset: -2, rate: 24, answer: "--reference-offset -2"),
        Output(stride: 3, offset: 10, rate: 8, answer: "--reference-stride 3 --reference-offset 10"),
    ]

    private let metrics = "--metrics psnr,fvd@i3d-tats --weights demo"

    private static func scenes(ofLength length: Int) -> [PanningScene] {
        ["field", "tower", "waves"].map { PanningScene($0, width: 32, height: 32, length: length, rate: 24) }
    }

    private func model(_ output: Output) throws -> PerfectModel {
        let scenes = Self.scenes(ofLength: output.realFrames)
        let model = try PerfectModel(scenes: scenes)
        for scene in scenes {
            let frames = (0..<16).map { scene.frame(max(0, output.offset + output.stride * $0)) }
            if let rate = output.rate {
                try model.write(frames, to: "made/\(scene.id).mkv", rate: rate)
                continue
            }
            for (number, frame) in frames.enumerated() {
                try model.project.write(Data(PNGWriter.encode(frame)), to: "made/\(scene.id)/\(number).png")
            }
        }
        try model.writeScript(declaring: "", folder: "'made'")
        return model
    }

    private func expectPerfect(_ results: PerfectModel.Results) {
        let means = results.aggregates.filter { $0.category == nil }
        #expect(means.first { $0.metric == "psnr" }?.summary.mean == 100)
        #expect(abs(means.first { $0.metric.hasPrefix("fvd") }?.summary.mean ?? 1) < 0.01)
    }

    private func errors(of command: String, in model: PerfectModel, status: Int32) throws -> String {
        try model.project.run(command.components(separatedBy: " "), status: status).errors
    }

    @Test(arguments: outputs) func finishedVideos(_ output: Output) throws {
        let model = try model(output)
        let score = "score made --reference real \(metrics)"
        if !output.answer.isEmpty {
            #expect(try errors(of: score, in: model, status: 64).contains(output.answer))
        }
        expectPerfect(try model.results("\(score) \(output.answer)"))
    }

    /// Tiles that move by a pixel look equal in two neighbouring frames, on the points at which timings are searched. If the
    /// real video has every frame twice, two offsets fit whole frames too.
    @Test(arguments: [(1, "--reference-offset 3"), (2, "--reference-offset N")])
    func noOffsetIsNamedThatWasATie(copies: Int, advice: String) throws {
        let model = try PerfectModel(scenes: [])
        for sample in 0..<2 {
            let real = (0..<35).map { number -> RGBImage in
                let pixels = (0..<32 * 64 * 3).map { index -> UInt8 in
                    let tile = (index / 3 % 64 + 64 - number / copies) / 8 + 20 * (index / 192 / 8)
                    let cause = 3 * tile + index % 3 + 250 * sample
                    return UInt8(30 + cause * cause % 157)
                }
                return RGBImage(width: 64, height: 32, pixels: pixels)
            }
            try model.write(real, to: "real/\(sample).mkv")
            try model.write(stride(from: 3, to: 35, by: 2).map { real[$0] }, to: "made/\(sample).mkv")
        }
        let score = "score made --reference real --metrics psnr"
        #expect(try errors(of: score, in: model, status: 64).contains(advice))
        let answer = "--reference-stride 2 \(advice.replacing("N", with: "3"))"
        #expect(try model.results("\(score) \(answer)").summary("psnr", of: "videos").mean == 100)
    }

    @Test(arguments: [outputs[0], outputs[2], outputs[5], outputs[7]]) func aScriptWithoutAStride(
        _ output: Output
    ) throws {
        let model = try model(output)
        let sweep = "sweep real --model model.py \(metrics)"
        if !output.answer.isEmpty {
            #expect(try model.results(sweep, status: 2).aggregates.isEmpty)
            #expect(try errors(of: sweep, in: model, status: 2).contains(output.answer))
        }
        expectPerfect(try model.results("\(sweep) \(output.answer)"))
        #expect(model.project.takeCalls() == 3)
    }

    @Test func aScriptThatDeclaresItsFormatIsAskedBeforeItsFirstVideo() throws {
        let model = try model(Self.outputs[2])
        try model.writeScript(declaring: "width=32, height=32, frames=16, fps=8", folder: "'made'")
        _ = try errors(of: "sweep real --model model.py \(metrics)", in: model, status: 64)
        #expect(model.project.takeCalls() == 0)
    }

    @Test func eachModelMayListItsOwnReferences() throws {
        let model = try model(Self.outputs[0])
        var rows = ["model,id,video,reference"]
        for scene in Self.scenes(ofLength: 48) {
            try model.write((0..<47).map(scene.frame), to: "other/\(scene.id).mkv", rate: 24)
            rows.append("made,\(scene.id),made/\(scene.id).mkv,real/\(scene.id).mkv")
            rows.append("frozen,\(scene.id),frozen/\(scene.id).mkv,other/\(scene.id).mkv")
        }
        try model.project.write(rows.joined(separator: "\n"), to: "list.csv")
        try model.results("score list.csv \(PerfectModel.options)").expectPerfect("made")
    }

    @Test func aQuestionIsAskedOnce() throws {
        let model = try model(Output(realFrames: 48, stride: 1, rate: 8))
        let score = "score made perfect frozen --reference real --metrics psnr"
        let printed = try model.project.run(score.components(separatedBy: " "), status: 2)
        #expect((printed.errors + printed.output).ranges(of: "--reference-stride made=1").count == 1)
    }

    @Test func otherModelsAndMetricsGoOn() throws {
        let model = try model(Output(realFrames: 48, stride: 1, rate: 8))
        let score = "score made perfect frozen --reference real --metrics psnr,flicker"
        let asked = try model.results(score, status: 2)
        #expect(try asked.summary("psnr", of: "perfect").mean == 100)
        #expect(try asked.summary("temporal_flickering", of: "made").count == 3)
        #expect(!asked.aggregates.contains { $0.variant == "made" && $0.metric == "psnr" })

        let confirmed = try model.results("\(score) --reference-stride made=3")
        #expect(try confirmed.summary("psnr", of: "made").mean < 20)
    }

    @Test func valuesOfAnAnswerAreNotShownWithoutIt() throws {
        let model = try model(Self.outputs[5])
        let sweep = "sweep real --model model.py \(metrics) --out out"
        _ = try model.results("\(sweep) --reference-stride 1")
        #expect(try model.results(sweep, status: 2).aggregates.isEmpty)
    }

    @Test func scoresOfTheFirstVideosAreWithdrawn() throws {
        let model = try model(Self.outputs[5])
        let scenes = Self.scenes(ofLength: 70)
        // Alone, this sample raises no question.
        try model.write(Array(repeating: scenes[0].frame(0), count: 16), to: "made/field.mkv", rate: 24)
        let sweep = "sweep real --model model.py --metrics psnr --out out"
        #expect(try !model.results("\(sweep) --include field").aggregates.isEmpty)
        #expect(try model.results(sweep, status: 2).aggregates.isEmpty)
    }

    @Test func oneLongerReferenceCostsOnlyItsSample() throws {
        let model = try model(Output(realFrames: 48, stride: 3, rate: 8))
        let scene = Self.scenes(ofLength: 70)[0]
        try model.write((0..<70).map(scene.frame), to: "real/\(scene.id).mkv", rate: 24)
        let results = try model.results("score made --reference real \(metrics)", status: 2)
        expectPerfect(results)
        #expect(results.aggregates.allSatisfy { $0.summary.count == 2 })
    }

    @Test(arguments: [
        (4, 0, "--conditioning-frames 4", "--conditioning-frames 1"),
        (1, 2, "--last-conditioning-frames 2", "--last-conditioning-frames 0"),
    ])
    func copiedFrames(first: Int, last: Int, answer: String, confirmation: String) throws {
        let model = try model(Self.outputs[1])
        for scene in Self.scenes(ofLength: 70) {
            let frames = (0..<16).map { number -> RGBImage in
                let frame = scene.frame(number)
                guard (first..<16 - last).contains(number) else { return frame }
                return RGBImage(width: 32, height: 32, pixels: frame.pixels.map { $0 ^ 16 })
            }
            try model.write(frames, to: "made/\(scene.id).mkv", rate: 24)
        }
        let score = "score made --reference real --weights demo --metrics"
        #expect(try errors(of: "\(score) psnr", in: model, status: 64).contains(answer))
        _ = try model.results("\(score) psnr@with-first,fid --out other/out")

        // Every value of a predicted frame is off by 16.
        let predicted = 20 * log10(255.0 / 16)
        #expect(
            try abs(model.results("\(score) psnr \(answer)").aggregates[0].summary.mean - predicted) < 1e-3)
        #expect(try model.results("\(score) psnr \(confirmation)").aggregates[0].summary.mean > predicted + 5)
    }
}
