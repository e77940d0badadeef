import Foundation
import Media
import Statistics
import TestSupport
import Testing

@Suite("Related samples, fresh samples and unlike videos")
struct FairComparisonTests {
    private func words(_ line: String) -> [String] { line.components(separatedBy: " ") }

    @Test func samplesAreGroupedByImageClipNameAndManifest() throws {
        let project = try Project()
        var rows = ["id,video,image,group"]
        for index in 0..<12 {
            try project.put("\(index).npy", index)
            // The first two files have the same contents.
            try project.put("\(index).png", max(1, index))
            let id = [2, 3].contains(index) ? "v_Archery_g01_c0\(index)" : "clip\(index)"
            rows.append("\(id),\(index).npy,\(index).png,\(index > 8 ? "7" : "")")
        }
        try project.write(rows.joined(separator: "\n"), to: "set.csv")
        let score = words("score set.csv --metrics flicker --out out")
        try project.run(score)
        #expect(try project.run(["show", "out"]).output.contains("12 samples form 8 independent groups"))

        try project.write(
            rows.map { $0.hasSuffix(",") ? $0 + "7" : $0 }.joined(separator: "\n"), to: "set.csv")
        try project.run(score)
        #expect(try project.run(["show", "out"]).output.contains("12 samples form 1 independent group"))
    }

    /// Eight prompts for each image. “A” is better for every one of them.
    @Test(.withReports, arguments: [(5, false, "not_enough_data"), (6, false, "worse"), (5, true, "worse")])
    func aVerdictNeedsSixImagesOrDeclaredGroups(images: Int, areDeclared: Bool, verdict: String) throws {
        let project = try Project()
        var rows = ["model,id,video,image,group"]
        for sample in 0..<8 * images {
            try project.put("\(sample / 8).png", sample / 8)
            for (model, step) in [("A", 1), ("B", 9)] {
                let pixels = [sample, sample + step].flatMap {
                    [UInt8](repeating: UInt8(50 + $0), count: 16 * 16 * 3)
                }
                try project.write(
                    Project.arrayHeader(shape: "2, 16, 16, 3") + pixels, to: "\(model)/\(sample).npy")
                rows.append(
                    "\(model),s\(sample),\(model)/\(sample).npy,\(sample / 8).png,\(areDeclared ? "g\(sample)" : "")"
                )
            }
        }
        try project.write(rows.joined(separator: "\n"), to: "set.csv")
        try project.run(words("score set.csv --metrics flicker --out out"))
        let report =
            try JSONSerialization.jsonObject(with: Data(project.text("out/report.json").utf8))
            as? [String: Any]
        let comparison = (report?["comparisons"] as? [[String: Any]])?.first
        #expect(comparison?["verdict"] as? String == verdict)
    }

    /// The first model is the one whose frames the others are checked against.
    @Test(.withReports) func aRivalOfAMisnamedFirstModelIsNeitherAccusedNorTheWinner() throws {
        let project = try Project()
        for (folder, shift, bias) in [("real", 0, 0.0), ("misnamed", 1, 3), ("rival", 0, 6)] {
            for sample in 0..<8 {
                let scene = Double((sample + shift) % 8)
                let pixels = (0..<4 * 32 * 32 * 3).map { index in
                    let x = Double(index / 3 % 32 + index / 3 / 32 / 32)
                    let y = Double(index / 3 / 32 % 32)
                    return UInt8(120 + bias + 90 * sin(x / 6 + scene) * cos(y * (scene + 1) / 16))
                }
                try project.write(
                    Project.arrayHeader(shape: "4, 32, 32, 3") + pixels, to: "\(folder)/clip\(sample).npy")
            }
        }
        let scored = try project.run(words("score misnamed rival --reference real --metrics psnr --out out"))
        #expect(
            scored.errors.contains("videos of misnamed show")
                && !scored.errors.contains("videos of rival show"))
        let report =
            try JSONSerialization.jsonObject(with: Data(project.text("out/report.json").utf8))
            as? [String: Any]
        #expect(
            (report?["comparisons"] as? [[String: Any]])?.first?["verdict"] as? String == "not_enough_data")
    }

    @Test func aSmallerCopyPassesOnlyIfThatIsAllowed() throws {
        let project = try Project()
        for (model, side) in [("large", 32), ("small", 16)] {
            for sample in 0..<8 {
                let pixels = (0..<4).flatMap { frame in
                    (0..<side * side * 3).map { index in
                        // Each sample has its own number of stripes.
                        UInt8(40 + index / 3 % side * 128 / side * (sample + 1) % 128 + 4 * frame)
                    }
                }
                try project.write(
                    Project.arrayHeader(shape: "4, \(side), \(side), 3") + pixels,
                    to: "\(model)/clip\(sample).npy")
            }
        }
        let scored = try project.run(words("score large small --metrics flicker --out out"))
        #expect(scored.output.replacing(#/\s+/#, with: " ").contains("--protocol common"))
        let gate = words("compare out --system small --baseline large --fail-if-worse")
        #expect(try project.run(gate, status: 4).output.contains("--protocol"))
        try project.run(gate + ["--allow", "size"])

        func verdict(_ options: String) throws -> String? {
            try project.run(words("report out --out page.json" + options))
            let report =
                try JSONSerialization.jsonObject(with: Data(project.text("page.json").utf8)) as? [String: Any]
            return (report?["comparisons"] as? [[String: Any]])?.first?["verdict"] as? String
        }
        #expect(try verdict("") == "not_enough_data")
        #expect(try verdict(" --allow size") == "equivalent")
        try project.run(words("score large small --metrics flicker --out out --allow size"))
        try project.run(gate)
    }

    @Test(arguments: [(18.0, false), (35, true)]) func muchStrongerCompressionCostsTheVerdict(
        quality: Double, isWithheld: Bool
    ) throws {
        let project = try Project()
        var random = SplitMix64(seed: 0)
        for sample in 0..<8 {
            let frames = (0..<4).map { _ in
                let pixels = (0..<32 * 32 * 3).map {
                    UInt8(40 + $0 / 3 % 32 * 4 * (sample + 1) % 128 + random.index(below: 16))
                }
                return RGBImage(width: 32, height: 32, pixels: pixels)
            }
            for (model, quality) in [("fine", 10), ("coarse", quality)] {
                try FileManager.default.createDirectory(
                    atPath: project.path(model), withIntermediateDirectories: true)
                try VideoWriter.write(
                    frames, to: project.path("\(model)/clip\(sample).mp4"), frameRate: FrameRate(8),
                    encoding: .h264(quality: quality))
            }
        }
        let scored = try project.run(words("score fine coarse --metrics flicker --out out --json"))
        #expect(scored.output.contains("\"confounded\"") == isWithheld)
    }

    @Test func skipSelectsWhatLimitLeftOut() throws {
        let project = try Project()
        for (index, name) in ["cats/a", "cats/b", "cats/c", "dogs/d", "dogs/e"].enumerated() {
            try project.put("videos/\(name).npy", index)
        }
        func samples(_ options: String) throws -> String {
            let scores =
                try project.evaluate(words("score videos \(options)"), "flicker").content.scores ?? []
            return String(scores.compactMap(\.video.sample.last).sorted())
        }
        let (first, rest) = try (samples("--limit 2"), samples("--skip 2"))
        #expect(first.count == 2)
        #expect(String((first + rest).sorted()) == "abcde")
        #expect(try String((first + samples("--skip 2 --limit 2")).sorted()) == samples("--limit 4"))
        let rejected = try project.run(words("score videos --metrics flicker --skip 5"), status: 64)
        #expect(rejected.errors.contains("fewer than the 5 samples"))
    }

    @Test(.withReports) func aSweepRecordsSkipAndShowsTheInputsOfItsVideos() throws {
        let testSets = try TwoTestSets()
        try testSets.plan(testSets: ["A"], withControl: true)
        try testSets.run("sweep plan.yaml --skip 1")
        #expect(try testSets.column("SELECT DISTINCT prompt FROM current_scores") == ["scene 1 of A"])
        #expect(try testSets.column("SELECT plan FROM experiments").first?.contains("skip: 1") == true)

        let page = try testSets.project.text("runs/plan/report.html")
        #expect(page.contains("<span>“scene 1 of A”</span>"))
        #expect(page.contains("<span>input image</span><img src=\"assets/inputs/"))
        let assets = testSets.project.path("runs/plan/assets/")
        let names = try FileManager.default.contentsOfDirectory(atPath: assets)
        let name = try #require(names.first { $0.hasSuffix(".gif") })
        // The input image and two models, in tiles of 192 pixels with gaps of 8.
        #expect(try VideoReader(path: assets + "/" + name).next()?.width == 608)
    }

    @Test(
        arguments: [
            ("--vary text-guidance=0,1,4", "the levels 0, 1 of text-guidance give identical videos"),
            (
                "--text-guidance 1 --vary negative-prompt=dark,blurry",
                "of negative-prompt give identical videos"
            ),
            ("--image-guidance 2 --vary text-guidance=0,1", nil),
        ] as [(String, String?)])
    func levelsWithoutEffectAreNamedBeforeTheFirstVideo(options: String, warning: String?) throws {
        let result = try Project().run(words("sweep demo --limit 1 --metrics flicker --dry-run \(options)"))
        #expect((result.output + result.errors).contains(warning ?? "identical videos") == (warning != nil))
    }
}
