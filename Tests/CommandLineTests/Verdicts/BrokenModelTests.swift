import Foundation
import Statistics
import TestSupport
import Testing

/// Models that most metrics like, or that were scored in another way, against a baseline of moving patterns.
@Suite("The gate and broken models", .slow)
struct BrokenModelTests {
    private let project: Project

    private static let side = 32
    private static let samples = 0..<12

    /// How a model's videos differ from the baseline's.
    struct Model: Sendable, CustomTestStringConvertible {
        var name: String
        /// What the gate has to say about it.
        var remark = ""
        var frames = 12
        /// Pixels per frame.
        var speed = 1.0
        var contrast = 1.0
        var seed: UInt64 = 1
        /// A sample on which it gives noise.
        var brokenSample: Int?

        var testDescription: String { name }
    }

    init() throws {
        project = try Project()
        try write(Model(name: "old", seed: 0))
        try run("score old --metrics flicker --out runs/old")
    }

    private func write(_ model: Model) throws {
        var random = SplitMix64(seed: model.seed)
        for sample in Self.samples {
            let phase = Double.random(in: 0..<6, using: &random)
            let pixels = (0..<model.frames * Self.side * Self.side * 3).map { index -> UInt8 in
                guard sample != model.brokenSample else { return UInt8.random(in: 0...255, using: &random) }
                let x =
                    Double(index / 3 % Self.side) + model.speed * Double(index / 3 / Self.side / Self.side)
                let y = Double(index / 3 / Self.side % Self.side)
                let wave = sin(x * .pi / 8 + phase) * cos(y / 5 + Double(sample))
                return UInt8(model.contrast * (128 + 100 * wave))
            }
            let header = Project.arrayHeader(shape: "\(model.frames), \(Self.side), \(Self.side), 3")
            try project.write(header + pixels, to: "\(model.name)/s\(sample).npy")
        }
    }

    @discardableResult
    private func run(_ command: String, status: Int32 = 0) throws -> String {
        try project.run(command.components(separatedBy: " "), status: status).output
    }

    private func gate(_ run: String, _ options: String = "", status: Int32) throws -> String {
        try self.run(
            "compare \(run) runs/old --fail-if-worse --margin auto --markdown\(options)", status: status)
    }

    @Test(
        .withReports,
        arguments: [
            Model(name: "black", remark: "blank frames in 12 of 12 videos", contrast: 0),
            Model(name: "still", remark: "frozen", speed: 0),
            Model(name: "slow", remark: "% as much between frames as the baseline", speed: 0.5),
            Model(name: "short", remark: "video length", frames: 5),
        ])
    func aBrokenModelPassesOnlyIfThatIsAllowed(_ model: Model) throws {
        try write(model)
        try run("score \(model.name) --metrics flicker --out runs/new")
        #expect(try gate("runs/new", status: 4).contains(model.remark))
        #expect(try gate("runs/new", " --allow all", status: 0).contains(model.remark))
    }

    @Test func anEquallyGoodModelPassesAndARareFailureDoesNot() throws {
        try write(Model(name: "equal"))
        try run("score equal --metrics flicker --out runs/equal")
        #expect(
            try gate("runs/equal", status: 0).contains(
                "12 samples cannot rule out failures in 22 % of videos"))
        try write(Model(name: "rare", brokenSample: 3))
        try run("score rare --metrics flicker --out runs/rare")
        #expect(try gate("runs/rare", status: 4).contains("reaches beyond the margin"))
    }

    @Test func aCropIsIntendedOnlyWithinOneCommand() throws {
        try write(Model(name: "equal"))
        try run("score equal --metrics flicker --crop left --out runs/new")
        #expect(try gate("runs/new", status: 4).contains("--allow crop"))
        _ = try gate("runs/new", " --allow crop", status: 0)
        try run("score old equal --metrics flicker --crop equal=left --margin auto --out both")
        try run("compare both --system equal --baseline old --fail-if-worse")
    }

    @Test func oneFolderThatWasScoredInTwoWaysIsTwoRows() throws {
        try run("score old --metrics flicker --crop left --out runs/cropped")
        try run("report runs/cropped runs/old --out joined")
        #expect(try project.text("joined/report.md").contains("--allow crop"))
    }

    @Test func otherPromptsAreNamed() throws {
        for (name, prompt) in ["one": "a wave", "other": "a boat"] {
            try project.write(
                "video,prompt\n" + Self.samples.map { "s\($0),\(prompt)\n" }.joined(), to: "\(name).csv")
            try run(
                "score old --metrics clipsim,flicker --weights demo --prompts \(name).csv --out runs/\(name)")
        }
        let text = try run("compare runs/other runs/one --fail-if-worse", status: 4)
        #expect(text.contains("--allow prompts"))
        try run("compare runs/other runs/one --fail-if-worse --metrics flicker")
    }

    @Test func aModelThatIsGoneKeepsTheGateUndecided() throws {
        for name in ["step_1000", "step_2000"] {
            try write(Model(name: name))
            try run("score old \(name) --metrics flicker --out runs/\(name)")
        }
        let text = try run("compare runs/step_2000 runs/step_1000 --fail-if-worse", status: 4)
        #expect(text.contains("only the baseline has “step_1000”") && text.contains("“step_2000”"))
    }

    /// The interval and the uncorrected p value of the first finding or comparison in some JSON.
    private func test(in json: String, _ key: String) throws -> [Double] {
        let record = try JSONSerialization.jsonObject(with: Data(json.utf8)) as? [String: Any]
        let entry = try #require((record?[key] as? [[String: Any]])?.first)
        let interval = try #require(entry["interval"] as? [String: Double])
        return [interval["lower"], interval["upper"], entry["p_value"] as? Double].compactMap(\.self).map(abs)
            .sorted()
    }

    @Test(.withReports) func aPairHasOneTestEverywhere() throws {
        try write(Model(name: "fast", speed: 1.1))
        try write(Model(name: "third"))
        try FileManager.default.removeItem(atPath: project.path("third/s0.npy"))
        try run("score old fast third --metrics flicker --out all", status: 2)
        try run("score fast --metrics flicker --out runs/fast")
        let expected = try test(in: project.text("all/report.json"), "comparisons")
        for command in [
            "all --system fast --baseline old", "all --system old --baseline fast", "runs/fast runs/old",
            "runs/old runs/fast",
        ] {
            #expect(try test(in: run("compare \(command) --json"), "findings") == expected)
        }
    }

}
