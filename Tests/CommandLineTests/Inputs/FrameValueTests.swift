import Foundation
import GRDB
import I2VBenchKit
import Metrics
import Store
import TestSupport
import Testing

@Suite("Per-frame values as their metrics declare them", .slow)
struct FrameValueTests {
    private struct Printed: Decodable {
        struct Content: Decodable { var curves: [Curve] }

        struct Curve: Decodable {
            var id: String
            var title: String
            var firstFrame: Int
            var values: [Double]
        }

        struct Drift: Decodable {
            var metric: String
            var start: Double
            var end: Double
        }

        var content: Content
        var drift: [Drift]
    }

    private let project: Project

    /// At 8 frames per second, its clips are the frames 0–15, 16–31 and 25–40.
    init() throws {
        project = try Project()
        try project.put("clips/a.npy", 1, frames: 41)
        try project.write("video,style\nclips/a.npy,oil painting\n", to: "set.csv")
    }

    private func database() throws -> DatabaseQueue {
        try DatabaseQueue(path: project.path("out/store.sqlite"))
    }

    private func column<Value: DatabaseValueConvertible>(_ name: String, _ metric: String, _ part: String)
        throws
        -> [Value]
    {
        try database().read {
            try Value.fetchAll(
                $0, sql: "SELECT \(name) FROM current_frames WHERE metric = ? AND part = ? ORDER BY frame",
                arguments: [metric, part])
        }
    }

    private func frames(_ metric: String, _ part: String) throws -> [Int] {
        try column("frame", metric, part)
    }

    private func values(_ metric: String, _ part: String) throws -> [Double] {
        try column("value", metric, part)
    }

    private func viewedRows() throws -> [String] {
        try database().read { database in
            try Row.fetchAll(
                database, sql: "SELECT metric || ' ' || part || ' ' || frame, value FROM current_frames"
            ).map { "\($0[0] as String) " + String(format: "%.6f", $0[1] as Double) }
        }.sorted()
    }

    private func exportedRows() throws -> [String] {
        try project.run(["show", "out", "--per-frame"]).output.split(whereSeparator: \.isNewline).dropFirst()
            .map { line in
                let row = line.components(separatedBy: ",")
                return "\(row[4]) \(row[5]) \(row[6]) " + String(format: "%.6f", Double(row[8]) ?? .nan)
            }.sorted()
    }

    private func report() throws -> Printed {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try decoder.decode(Printed.self, from: Data(project.text("out/report.json").utf8))
    }

    @Test(.withReports) func overlappingClipsGiveEachFrameOnce() throws {
        try project.evaluate(["score", "set.csv"], "appearance_style@long")
        let curves = try report().content.curves
        #expect(curves.map(\.title) == ["Appearance style (long) along the video"])
        #expect(curves.map(\.firstFrame) == [1])
        #expect(try frames("appearance_style@long", "similarity") == Array(0...40))

        // A frame has the same similarity whichever clip it is in.
        try project.evaluate(["score", "set.csv"], "appearance_style,appearance_style@long")
        let whole = try values("appearance_style", "similarity")
        #expect(whole.count == 41)
        #expect(curves.map(\.values) == [whole])
        #expect(try values("appearance_style@long", "similarity") == whole)
        #expect(try exportedRows() == viewedRows())
        let assets = try FileManager.default.contentsOfDirectory(atPath: project.path("out/assets"))
        #expect(assets.contains("drift-appearance_style-long.svg"))
        #expect(!assets.contains { $0.hasPrefix("curve-") })
    }

    @Test(.withReports) func longMetricsHaveFramesAndDrift() throws {
        let flicker = "temporal_flickering@long"
        let subject = "subject_consistency@long"
        try project.evaluate(["score", "clips"], "temporal_flickering,\(flicker),\(subject)")
        // No clip has the pair of frames 15 and 16. The last clip has that of 31 and 32.
        let pairs = Array(1...15) + Array(17...40)
        let whole = try values("temporal_flickering", "pair_mae")
        #expect(try frames(flicker, "pair_mae") == pairs)
        #expect(try values(flicker, "pair_mae") == pairs.map { whole[$0 - 1] })
        #expect(try frames(flicker, "clips") == [7, 23, 32])
        #expect(try frames(subject, "within") == [7, 23, 32])
        #expect(try frames(subject, "clip_starts").isEmpty)
        #expect(try exportedRows() == viewedRows())

        let drift = try report().drift
        #expect(drift.map(\.metric) == ["temporal_flickering", flicker, subject, "motion"])
        // The first 15 % are the frames 0 to 5, which have five pairs.
        #expect(abs(drift[1].start - (255 - whole[..<5].reduce(0, +) / 5) / 255) < 1e-12)
        let clips = try values(subject, "clips")
        #expect(abs(drift[2].start - clips[0]) < 1e-12)
        #expect(abs(drift[2].end - clips[2]) < 1e-12)

        let explained = try project.run(["explain", "out:videos:1/\(flicker)/a"]).output
        let listed = explained.matches(of: #/\n *(\d+) +\d\.\d{3} /#).compactMap { Int($0.1) }
        #expect(listed == pairs)
    }

    @Test(.withReports) func theNamesOfACustomMetricsPartsMeanNothingElse() throws {
        try project.write(
            """
            from i2vbench_worker import serve
            parts = {"top5": [1] * 5, "per_frame": [2] * 41, "similarity": [3] * 41, "slope": [4] * 40, "displacements": [5]}
            serve(lambda request: {"value": 2, "parts": parts}, name="Judge")
            """, to: "judge.py")
        try project.evaluate(["score", "clips"], "judge.py")
        #expect(try frames("judge@external", "top5").isEmpty)
        #expect(try frames("judge@external", "similarity") == Array(0...40))
        #expect(try frames("judge@external", "slope") == Array(1...40))
        #expect(try exportedRows() == viewedRows())
        let report = try report()
        #expect(report.drift.first?.metric == "judge@external")
        #expect(report.drift.first?.start == 2)
        #expect(report.content.curves.isEmpty)
    }

    @Test(.withReports) func theCamerasMovementsComeFromAPartThatHasNoFrames() throws {
        try project.put("pans/camera pans left.npy", 1, frames: 8)
        try project.run([
            "score", "pans", "--metrics", "camera_motion", "--weights", "demo", "--out", "out",
        ])
        #expect(try project.text("out/report.json").contains("\"movements\""))
        #expect(try frames("camera_motion", "displacements").isEmpty)
    }

    @Test func aStoreWithoutDeclarationsGivesTheSameValues() throws {
        let score = ["score", "set.csv"]
        try project.evaluate(score, "temporal_flickering@long,appearance_style@long-10s")
        let declared = try viewedRows()
        #expect(declared.count == 39 + 3 + 41 + 1 + 40)
        try database().write {
            try $0.execute(
                sql: """
                    UPDATE run SET plan = json_remove(plan, '$.metrics[0].frameLayout', '$.metrics[1].frameLayout');
                    \(FormerFormat.origins)
                    """)
        }
        #expect(try exportedRows() == declared)
        try Store(path: project.path("out/store.sqlite")).close()
        #expect(try viewedRows() == declared)
    }

    @Test func whatIsAssumedForEarlierRunsIsWhatMetricsDeclare() {
        for descriptor in MetricRegistry.perVideo.map(\.descriptor) {
            let id = descriptor.info.id
            // A metric that was added later is in no such run.
            guard let assumed = EarlierFrameLayouts.layout(of: id) else { continue }
            #expect(assumed == descriptor.info.frameLayout, "\(id)")
        }
    }

    @Test func everyLongMetricHasACurve() {
        for descriptor in MetricRegistry.perVideo.map(\.descriptor)
        where LongVariant.isLong(descriptor.info.id) {
            #expect(descriptor.curve != nil, "\(descriptor.info.id)")
        }
    }
}
