import Foundation
import Media
import TestSupport
import Testing

@Suite("A comparison has one verdict", .slow, .withReports)
struct OneVerdictTests {
    private struct Verdicts: Decodable, Equatable {
        struct Difference: Decodable, Equatable { var kind: String }
        var metric: String
        var category: String?
        var verdict: String
        var pageVerdict: String?
        var differences: [Difference]?
    }

    private struct Output: Decodable {
        var findings: [Verdicts]?
        var comparisons: [Verdicts]?
    }

    private let project: Project

    /// Frames alternate by 10 or 12 of 255. That is within 1 % of the flickering score, but beyond its own margin.
    init() throws {
        project = try Project()
        for (model, step) in ["old": 10, "new": 12] {
            for sample in 0..<12 {
                let greys = (0..<4).map { UInt8(40 + 9 * sample + $0 % 2 * (step + sample % 3)) }
                let pixels = greys.flatMap { [UInt8](repeating: $0, count: 16 * 16 * 3) }
                try project.write(
                    Project.arrayHeader(shape: "4, 16, 16, 3") + pixels, to: "\(model)/\(sample).npy")
            }
        }
    }

    @discardableResult
    private func run(_ line: String, status: Int32 = 0) throws -> String {
        try project.run(line.components(separatedBy: " "), status: status).output
    }

    private func verdicts(_ json: String) throws -> [Verdicts] {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let output = try decoder.decode(Output.self, from: Data(json.utf8))
        return (output.findings ?? output.comparisons ?? []).filter { $0.category == nil }
    }

    @Test func compareAndTheGateHaveTheReportsVerdict() throws {
        try run("score old new --baseline old --metrics flicker --out both")
        for model in ["old", "new"] {
            try run("score \(model) --metrics flicker --out runs/\(model) --no-report")
        }

        for pair in ["both --system new --baseline old", "runs/new runs/old"] {
            let found = try verdicts(run("compare \(pair) --json"))
            #expect(found.map(\.verdict) == ["worse"])
            #expect(found.map(\.pageVerdict) == ["worse"])
            #expect(try run("compare \(pair)").contains(#/temporal_flickering.* worse/#))
        }
        #expect(try project.text("both/report.md").contains("▼"))

        try run("compare runs/new runs/old --fail-if-worse", status: 3)
        try run("compare runs/new runs/old --fail-if-worse --margin 1%")
    }

    @Test func theFrameRateIsNoDifferenceForAMetricOfTheFirstFrame() throws {
        for sample in 0..<12 { try project.put("images/\(sample).png", sample) }
        for rate in [8, 24] {
            try FileManager.default.createDirectory(
                atPath: project.path("at\(rate)"), withIntermediateDirectories: true)
            for sample in 0..<12 {
                let frames = (0..<4).map {
                    RGBImage(
                        width: 16, height: 16, pixels: .init(repeating: UInt8(9 * sample + $0), count: 768))
                }
                try VideoWriter.write(
                    frames, to: project.path("at\(rate)/\(sample).mkv"), frameRate: FrameRate(Double(rate)),
                    encoding: .ffv1)
            }
            try run(
                "score at\(rate) --images images --metrics isim_first,flicker --weights demo --out fps\(rate) --no-report"
            )
        }
        let found = try verdicts(run("compare fps24 fps8 --json"))
        #expect(found.first { $0.metric == "isim_first" }?.differences == nil)
        #expect(found.first { $0.metric == "temporal_flickering" }?.differences?.map(\.kind) == ["rate"])
    }
}
