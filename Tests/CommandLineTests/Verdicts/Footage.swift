import Foundation
import Media
import SharedCases
import TestSupport
import Testing

/// Eight scenes that can be stored at any rate and size.
struct Footage {
    /// How a model stores them.
    struct Format {
        var rate = 8.0
        var seconds = 1.0
        /// The time of the first frame, in seconds.
        var start = 0.0
        var side = 32
        /// Black lines above and below the picture.
        var bars = 0
        /// The brightness of each frame is off by up to so many levels.
        var flicker = 0.0
        /// The brightness alternates by so many levels.
        var pulse = 0.0
        /// The brightness rises by so many levels a second, so that later frames are further from the truth.
        var drift = 0.0
        var encoding = VideoEncoding.ffv1
        /// The rate that the files state, if that is not the true one.
        var label: Double?
    }

    let project: Project

    init() throws { project = try Project() }

    private static func frame(of scene: Int, number: Int, _ format: Format) -> RGBImage {
        let time = format.start + Double(number) / format.rate
        let phase = Double(scene)
        let error =
            format.flicker * sin(Double(number * number) * 1.7 + Double(number)) + format.pulse
            * Double(number % 2) + format.drift * time
        let bar = [UInt8](repeating: 0, count: 3 * format.side * format.bars)
        let centres = (0..<format.side).map { (Double($0) + 0.5) / Double(format.side) }
        let across = centres.map { 45 * sin(($0 + time / 8) * (7 + phase) + 2 * phase) }
        let down = centres.map { 35 * cos($0 * (13 - phase) + 3 * phase) }
        var pixels = bar
        for row in down {
            for column in across {
                let level = UInt8((135 + row + column + error).rounded())
                pixels += [level, level, level]
            }
        }
        return RGBImage(width: format.side, height: format.side + 2 * format.bars, pixels: pixels + bar)
    }

    func write(_ folder: String, _ format: Format) throws {
        try FileManager.default.createDirectory(
            atPath: project.path(folder), withIntermediateDirectories: true)
        for scene in 0..<8 {
            let count = Int(format.rate * format.seconds)
            let frames = (0..<count).map { Self.frame(of: scene, number: $0, format) }
            let ending = format.encoding == .ffv1 ? "mkv" : "mp4"
            try VideoWriter.write(
                frames, to: project.path("\(folder)/\(Self.names[scene]).\(ending)"),
                frameRate: FrameRate(format.label ?? format.rate), encoding: format.encoding)
        }
    }

    static let names = ["ant", "bee", "cat", "dog", "eel", "fox", "gnu", "hen"]

    /// The test set `set`, and a script that returns the videos of the folder `made`.
    func writeScript(declaring fields: String) throws {
        for scene in 0..<8 {
            let image = Self.frame(of: scene, number: 0, Format())
            try project.write(Data(PNGWriter.encode(image)), to: "set/\(Self.names[scene]).png")
            try project.write(Self.names[scene], to: "set/\(Self.names[scene]).txt")
        }
        try project.write(
            """
            import shutil
            from i2vbench_worker import serve
            def make(request):
                print("video", file=open("calls.txt", "a"))
                return shutil.copy("made/" + request["prompt"] + ".mkv", request["output"] + ".mkv")
            serve(make, name="ours", \(fields))
            """, to: "model.py")
    }

    struct Results: Decodable {
        struct Comparison: Decodable {
            var variant: String
            var baseline: String
            var metric: String
            var verdict: String
        }

        var comparisons: [Comparison]?
        var aggregates: [PerfectModel.Results.Mean]

        /// The name of the better of two models, or else the verdict.
        func outcome(_ metric: String = "temporal_flickering") -> String? {
            guard let comparison = comparisons?.first(where: { $0.metric.hasPrefix(metric) }) else {
                return nil
            }
            let winners = ["better": comparison.variant, "worse": comparison.baseline]
            return winners[comparison.verdict] ?? comparison.verdict
        }

        func mean(_ metric: String, of variant: String) -> Double? {
            let found = aggregates.first {
                $0.variant == variant && $0.metric.hasPrefix(metric) && $0.category == nil
            }
            return found?.summary.mean
        }
    }

    @discardableResult
    func results(_ line: String) throws -> Results { try project.json(line.components(separatedBy: " ")) }

    func errors(_ line: String, status: Int32) throws -> String {
        try project.run(line.components(separatedBy: " "), status: status).errors
    }
}
