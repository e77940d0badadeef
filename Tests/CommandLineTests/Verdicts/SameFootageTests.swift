import Foundation
import Media
import SharedCases
import Statistics
import TestSupport
import Testing

/// One way to save eight square scenes, each with a moving subject in front of a still background.
private struct Copy {
    static let encodings = [
        ("mkv", "-c:v ffv1"), ("png", "-f apng"), ("mp4", "-pix_fmt yuv420p -crf 18"),
        ("mp4", "-pix_fmt yuv420p -b:v 12k"), ("avi", "-c:v mpeg4 -q:v 12"),
        ("webm", "-pix_fmt yuv420p -deadline realtime -crf 50 -b:v 0"), ("gif", "-loop 0"),
    ]

    var encoding: (ending: String, options: String)
    var rate: Int
    /// The rate on whose grid the frames' times lie.
    var grid: Int?
    /// The height is two thirds of it.
    var width: Int
    var squeezes: Bool
    var noise = 0.0

    init(_ random: inout some RandomNumberGenerator) {
        encoding = Self.encodings.randomElement(using: &random)!
        rate = [8, 8, 16, 24].randomElement(using: &random)!
        grid = [nil, 30, 60].randomElement(using: &random)!
        width = [48, 48, 72].randomElement(using: &random)!
        squeezes = Bool.random(using: &random)
    }

    static let names = ["ant", "bee", "cat", "dog", "eel", "fox", "gnu", "hen"]

    private func frame(of scene: Int, number: Int) -> RGBImage {
        let (time, phase, height) = (Double(number) / Double(rate), Double(scene), 2 * width / 3)
        let error = noise * sin(Double(number * number) * 1.7 + Double(number))
        var pixels: [UInt8] = []
        for row in 0..<height {
            let y = ((Double(row) + 0.5) / Double(height) - 0.5) * (squeezes ? 1 : 2.0 / 3)
            for column in 0..<width {
                let x = (Double(column) + 0.5) / Double(width) - 0.5
                let background = 30 * sin(9 * x + 11 * y + phase) + 25 * cos((17 - phase) * y + 2 * phase)
                let subject = 45 * exp(-14 * (x * x + y * y)) * sin(13 * x + 5 * time + phase)
                pixels += [UInt8](repeating: UInt8((128 + background + subject + error).rounded()), count: 3)
            }
        }
        return RGBImage(width: width, height: height, pixels: pixels)
    }

    func write(to folder: String, in project: Project) throws {
        try FileManager.default.createDirectory(
            atPath: project.path(folder), withIntermediateDirectories: true)
        let retiming = grid.flatMap {
            encoding.ending == "mkv" || encoding.ending == "mp4" ? " -r \($0) -vsync vfr" : nil
        }
        for (scene, name) in Self.names.enumerated() {
            let master = project.path("\(folder)-\(name).master")
            try VideoWriter.write(
                (0...rate).map { frame(of: scene, number: $0) }, to: master + ".mkv",
                frameRate: FrameRate(rate),
                encoding: .ffv1)
            try FFmpeg.convert(
                master + ".mkv", "-threads 1 " + encoding.options + (retiming ?? ""),
                to: project.path("\(folder)/\(name).\(encoding.ending)"))
        }
    }
}

@Suite("The same footage is never better than itself", .slow, .needs(.ffmpeg))
struct SameFootageTests {
    private struct Results: Decodable {
        struct Comparison: Decodable {
            var variant: String
            var baseline: String
            var verdict: String
        }

        var comparisons: [Comparison]
    }

    /// The better of the folders `a` and `b`, without and with the advice for other formats.
    private func winners(_ a: Copy, _ b: Copy, _ random: inout some RandomNumberGenerator) throws -> [String?]
    {
        let project = try Project()
        try a.write(to: "a", in: project)
        try b.write(to: "b", in: project)
        let command = ["score"] + ["a", "b"].shuffled(using: &random) + ["--metrics", "flicker"]
        return try [command, command + ["--protocol", "common"]].map { words in
            let results: Results = try project.json(words)
            let comparison = try #require(results.comparisons.first)
            return ["better": comparison.variant, "worse": comparison.baseline][comparison.verdict]
        }
    }

    @Test(arguments: 0..<10 as Range<UInt64>) func noWayOfSavingItWins(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let (a, b) = (Copy(&random), Copy(&random))
        #expect(try winners(a, b, &random) == [nil, nil], "\(a) and \(b)")
    }

    @Test func aScriptThatSqueezesWithoutSayingSoWinsNothing() throws {
        var random = SplitMix64(seed: 0)
        let project = try Project()
        var copy = Copy(&random)
        (copy.encoding, copy.rate, copy.grid, copy.width) = (Copy.encodings[0], 8, nil, 72)
        for (folder, squeezes) in [("made", true), ("rival", false)] {
            copy.squeezes = squeezes
            try copy.write(to: folder, in: project)
        }
        for name in Copy.names {
            try project.write(name, to: "set/\(name).txt")
            try FFmpeg.convert(
                project.path("made/\(name).mkv"), "-frames:v 1 -s 72x72", to: project.path("set/\(name).png"))
        }
        try project.write(
            """
            import shutil
            from i2vbench_worker import serve
            serve(lambda request: shutil.copy(f"made/{request['prompt']}.mkv", request["output"] + ".mkv"), name="ours", fps=8)
            """, to: "model.py")
        let sweep = ["sweep", "set", "--model", "model.py,rival", "--metrics", "flicker", "--lossless"]
        let verdicts = try [sweep, sweep + ["--protocol", "common"]].map { words in
            try (project.json(words) as Results).comparisons.first?.verdict
        }
        #expect(verdicts == ["not_enough_data", "equivalent"])
    }

    @Test(arguments: 100..<106 as Range<UInt64>) func aNoisyCopyLosesAfterOneAdvice(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let clean = Copy(&random)
        var noisy = Copy(&random)
        noisy.encoding = clean.encoding
        noisy.noise = 20
        let winners = try winners(clean, noisy, &random)
        #expect(winners[0] != "b", "\(clean) and \(noisy)")
        #expect(winners[1] == "a", "\(clean) and \(noisy)")
    }
}
