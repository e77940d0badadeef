import Foundation
import TestSupport

/// A custom metric, and the scores that commands print.
extension Project {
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

        /// By variant, sample and seed; by sample alone for one variant.
        func values(_ metric: String, of variantID: String? = nil) -> [String: Double] {
            (content.scores ?? []).filter {
                $0.metric == metric && (variantID ?? $0.video.variant) == $0.video.variant
            }
            .reduce(into: [:]) { values, score in
                let video = score.video
                values[
                    variantID == nil ? "\(video.variant) \(video.sample) \(video.seed ?? 0)" : video.sample] =
                    score.value
            }
        }
    }

    /// What a command prints for its only test set.
    func json<Value: Decodable>(_ words: [String], status: Int32 = 0) throws -> Value {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let output = Data(try run(words + ["--json"], status: status).output.utf8)
        return try words[0] == "sweep"
            ? decoder.decode([Value].self, from: output)[0] : decoder.decode(Value.self, from: output)
    }

    func printed(_ words: [String]) throws -> Printed { try json(words + ["--per-video"]) }

    /// Runs `score` or `sweep` with demo weights.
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
        return try evaluate(words + ["--no-report"], metrics, out: "fresh/\(UUID().uuidString)/out")
    }
}
