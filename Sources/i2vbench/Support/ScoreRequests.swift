import Foundation
import I2VBenchKit
import Tensor

/// `i2vbench score -`: a request on every line of standard input, an answer on every line of standard output, with networks
/// that stay loaded in between. The Python package's `Scorer` uses it.
struct ScoreRequests {
    /// A request such as `{"videos": ["batch.npy"], "prompts": "prompts.json", "images": "images/"}`. The last two keys are
    /// optional.
    private struct Request: Decodable {
        var videos: [String]
        var prompts: String?
        var images: String?

        private enum CodingKeys: String, CodingKey { case videos, prompts, images }
    }

    /// Answers until standard input ends: with what `--json --per-video` prints, and the exit code instead of the path of a report.
    ///
    /// - Throws: errors that concern every request, such as missing weights.
    func answer(with evaluation: Evaluation, _ messages: OutputOptions) throws {
        var evaluation = evaluation
        let scratch = FileManager.default.temporaryDirectory.appendingPathComponent(
            "i2vbench-\(UUID().uuidString)")
        if evaluation.store == nil {
            try FileManager.default.createDirectory(at: scratch, withIntermediateDirectories: true)
            evaluation.store = scratch.appendingPathComponent("store.sqlite").path
        }
        defer { try? FileManager.default.removeItem(at: scratch) }
        let scorer = try BatchScorer(evaluation, observer: ConsoleObserver(messages))
        while let line = readLine() {
            do {
                let request = try JSONDecoder().decode(Request.self, from: Data(line.utf8))
                let found = try scorer.score(
                    request.videos, prompts: request.prompts, images: request.images)
                var result = JSONResult(found.report, folder: nil, perVideo: true)
                result.summary["exit_code"] = found.outcome.exitCode
                try write(result)
            } catch let error as any UserFacingError {
                try write(["error": "\(error)", "exit_code": error.exitCode] as JSONObject)
            } catch let error as DecodingError {
                let problem =
                    "expected {\"videos\": [PATH, …]}, found \(line.prefix(200)) (\(error.readableDescription))"
                try write(["error": problem, "exit_code": ExitStatus.usage.rawValue] as JSONObject)
            }
        }
    }

    private func write(_ answer: some Encodable) throws {
        let encoder = CanonicalJSON.encoder(.readableSnakeCase)
        encoder.outputFormatting.remove(.prettyPrinted)
        FileHandle.standardOutput.write(try encoder.encode(answer) + Data("\n".utf8))
    }
}
