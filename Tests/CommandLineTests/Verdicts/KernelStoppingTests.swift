import Foundation
import Statistics
import TestSupport
import Testing

@Suite("--until-decided with a distribution metric", .slow)
struct KernelStoppingTests {
    private struct Printed: Decodable {
        struct Stopping: Decodable {
            struct Decision: Decodable {
                var metric: String
                var verdict: String
                var samples: Int
            }

            var usedVideos: Int
            var decisions: [Decision]
        }

        var earlyStopping: Stopping
    }

    private static let options = " --metrics fid,IS --until-decided fid --weights demo"

    private let project: Project

    /// Noise as bright as the real videos, or darker.
    init() throws {
        project = try Project()
        var random = SplitMix64(seed: 1)
        for model in ["real", "good", "dark"] {
            for sample in 0..<70 {
                let pixels = (0..<2 * 8 * 8 * 3).map { _ in
                    UInt8.random(in: 0...(model == "dark" ? 60 : 255), using: &random)
                }
                try project.write(
                    Project.arrayHeader(shape: "2, 8, 8, 3") + pixels, to: "\(model)/v\(sample).npy")
            }
        }
    }

    @Test(.withReports) func theKernelDistanceDecidesAlsoWithAFailedVideo() throws {
        try project.write("damaged", to: "dark/v3.npy")
        let result = try project.run(
            line: "score good dark --reference real --out out --json" + Self.options, status: 2)
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let stopping = try decoder.decode(Printed.self, from: Data(result.output.utf8)).earlyStopping
        #expect(stopping.decisions.map(\.metric) == ["fid@inception-2015-kernel"])
        #expect(stopping.decisions.map(\.verdict) == ["worse"])
        #expect(stopping.decisions.map(\.samples) == [64])
        #expect(stopping.usedVideos <= 128)
        #expect(try project.text("out/report.md").contains("FID kernel distance"))
        try project.run(line: "compare out out --system dark --baseline good --fail-if-worse", status: 3)
    }

    @Test func referenceVideosAreRequired() throws {
        let result = try project.run(line: "score good dark" + Self.options, status: 64)
        #expect(result.errors.contains("Add --reference FOLDER"))
    }
}
