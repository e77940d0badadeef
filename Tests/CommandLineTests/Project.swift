import Foundation
import Media
import Statistics
import Store
import TestSupport
import Testing

/// A user's folder with tiny videos, in which commands are run.
final class Project {
    private let scratch: ScratchFolder
    private var name = "project"

    /// A custom metric that depends on the video and the prompt, and writes a line to `calls.txt` for each request.
    static let judge = """
        import hashlib
        from i2vbench_worker import serve
        def judge(request):
            print("judge", file=open("calls.txt", "a"))
            data = open(request["video"], "rb").read() + request.get("prompt", "").encode()
            return hashlib.sha256(data).digest()[0] + OFFSET
        OFFSET = 0
        serve(judge, name="Judge")
        """

    /// A custom generator whose videos depend on the file that its option names.
    static let generator = """
        import random
        from i2vbench_worker import serve
        def make(request):
            print("generator", file=open("calls.txt", "a"))
            draw = random.Random(f"{request['seed']} {open(request['options']['ckpt']).read()}")
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\\n"
            with open(request["output"] + ".npy", "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + draw.randbytes(4 * 16 * 16 * 3))
            return request["output"] + ".npy"
        serve(make, name="Model", fps=8, options={"ckpt": {}})
        """

    init() throws {
        scratch = try ScratchFolder()
        try FileManager.default.createDirectory(atPath: path(""), withIntermediateDirectories: true)
    }

    func path(_ file: String) -> String { scratch.path("\(name)/\(file)") }

    func write(_ data: Data, to file: String) throws {
        let url = URL(fileURLWithPath: path(file))
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try data.write(to: url)
    }

    func write(_ text: String, to file: String) throws { try write(Data(text.utf8), to: file) }

    func text(_ file: String) throws -> String { try String(contentsOfFile: path(file), encoding: .utf8) }

    /// Writes frames of noise as a NumPy array, or one as a PNG file.
    func put(_ file: String, _ seed: Int, frames: Int = 4) throws {
        var random = SplitMix64(seed: UInt64(seed))
        let top = UInt8.random(in: 40...255, using: &random)
        let pixels = (0..<frames * 16 * 16 * 3).map { _ in UInt8.random(in: 0...top, using: &random) }
        try write(Self.arrayHeader(shape: "\(frames), 16, 16, 3") + pixels, to: file)
        guard file.hasSuffix(".png") else { return }
        try PNGWriter.write(
            RGBImage(width: 16, height: 16, pixels: Array(pixels.prefix(16 * 16 * 3))), to: path(file))
    }

    static func arrayHeader(shape: String) -> Data {
        let text = "{'descr': '|u1', 'fortran_order': False, 'shape': (\(shape)), }"
        return Data(
            [0x93] + "NUMPY".utf8 + [1, 0, 118, 0]
                + (text.padding(toLength: 117, withPad: " ", startingAt: 0) + "\n").utf8)
    }

    func move(_ file: String, to other: String) throws {
        try FileManager.default.moveItem(atPath: path(file), toPath: path(other))
    }

    /// Renames the folder of the whole project.
    func relocate() throws {
        let before = path("")
        name += "-moved"
        try FileManager.default.moveItem(atPath: before, toPath: path(""))
    }

    /// The number of requests that custom programs have answered since the last call.
    func takeCalls() -> Int {
        defer { try? FileManager.default.removeItem(atPath: path("calls.txt")) }
        return ((try? text("calls.txt")) ?? "").split(separator: "\n").count
    }

    @discardableResult
    func run(_ words: [String], status: Int32 = 0) throws -> ChildProcess {
        let result = try Tool.run(words, in: path(""))
        try #require(result.status == status, "\(words): \(result.output)\(result.errors)")
        return result
    }

    /// What `--json --per-video` prints.
    struct Printed: Decodable {
        struct Content: Decodable {
            var metrics: [Metric]
            var scores: [Score]?
            var setValues: [SetValue]?
        }

        struct SetValue: Decodable {
            var variant: String
            var metric: String
            var value: Double?
        }

        struct Metric: Decodable {
            var id: String
            var carriedFrom: String?
        }

        struct Score: Decodable {
            var video: Video
            var metric: String
            var value: Double?
        }

        struct Video: Decodable {
            var variant: String
            var sample: String
            var seed: Int?
        }

        var content: Content

        var metrics: [String] { content.metrics.map(\.id) }

        /// By system, sample and seed; by sample alone for one system.
        func values(_ metric: String, of system: String? = nil) -> [String: Double] {
            (content.scores ?? []).filter {
                $0.metric == metric && (system ?? $0.video.variant) == $0.video.variant
            }
            .reduce(into: [:]) { values, score in
                let video = score.video
                values[system == nil ? "\(video.variant) \(video.sample) \(video.seed ?? 0)" : video.sample] =
                    score.value
            }
        }
    }

    func printed(_ words: [String]) throws -> Printed {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(
            Printed.self, from: Data(try run(words + ["--json", "--per-video"]).output.utf8))
    }

    /// Runs `score` or `run` with demo weights.
    @discardableResult
    func evaluate(_ words: [String], _ metrics: String, out: String? = "out") throws -> Printed {
        try printed(
            words + ["--metrics", metrics, "--weights", "demo", "--threads", "1"]
                + (out.map { ["--out", $0] } ?? []))
    }

    /// The same in an empty store. Its requests to custom programs are not counted.
    func afresh(_ words: [String], _ metrics: String) throws -> Printed {
        let calls = try? text("calls.txt")
        defer { try? write(calls ?? "", to: "calls.txt") }
        return try evaluate(words, metrics, out: "fresh/\(UUID().uuidString)/out")
    }
}
