import Foundation
import GRDB
import Media
import TestSupport
import Testing

@Suite("Events and per-frame values through the commands", .slow, .withReports)
struct EventProcessTests {
    private let project: Project
    private static let score = [
        "score", "mine", "baseline", "--metrics", "temporal_flickering", "--out", "out",
    ]
    private static let events = ["mine,a,,cut,11,11,1.375", "mine,b,,freeze,9,15,1.125"]

    init() throws {
        project = try Project()
        for (seed, name) in ["a", "b", "c"].enumerated() { try put("baseline/\(name).mkv", Self.pan(seed)) }
        try put("mine/a.mkv", Self.pan(0)[..<11] + Self.pan(5)[11...])
        try put("mine/b.mkv", Self.pan(1)[..<9] + Array(repeating: Self.pan(1)[8], count: 7))
        try put("mine/c.mkv", Self.pan(2))
    }

    private static func pan(_ seed: Int, frames: Int = 16) -> [RGBImage] {
        (0..<frames).map { frame in
            let pixels = (0..<32 * 32).flatMap { index -> [UInt8] in
                let x = Double(index % 32) + Double(frame) / 2
                let y = Double(index / 32)
                let phase = Double(seed + 1)
                let waves =
                    sin(0.6 * x + 7 * phase + 3 * sin(0.15 * y * phase))
                    + sin(0.7 * y + 2 * sin(0.1 * x * phase))
                return Array(repeating: UInt8(120 + 45 * waves), count: 3)
            }
            return RGBImage(width: 32, height: 32, pixels: pixels)
        }
    }

    private func put(_ file: String, _ frames: some Sequence<RGBImage>, rate: Int = 8) throws {
        try project.write("", to: file)
        try VideoWriter.write(
            Array(frames), to: project.path(file), frameRate: FrameRate(rate), encoding: .ffv1)
    }

    private func texts(_ sql: String) throws -> [String] {
        try DatabaseQueue(path: project.path("out/store.sqlite")).read { try String.fetchAll($0, sql: sql) }
    }

    private func rows(_ text: String) -> [[String]] {
        text.split(whereSeparator: \.isNewline).dropFirst().map { $0.components(separatedBy: ",") }
    }

    /// Without their strengths and test set.
    private func events(in folder: String) throws -> [String] {
        try rows(project.text("\(folder)/events.csv")).map { $0.dropLast(2).joined(separator: ",") }
    }

    @Test func eventsAreInTheTerminalTheReportAndTheDatabase() throws {
        #expect(
            try project.run(Self.score).output.contains(#/Videos with a scene cut.* 2 of 3/#))
        let output = try project.run(["show", "out"]).output
        let notice = "a (cut at frame 11), b (freeze in frames 9–15)."
        #expect(output.contains("Events in 2 of 3 videos of mine: " + notice), "\(output)")
        #expect(
            try project.text("out/events.csv").hasPrefix(
                "variant,sample,seed,kind,frame,last_frame,seconds,strength"))
        #expect(try events(in: "out") == Self.events)
        #expect(
            try texts("SELECT sample || kind || frame FROM current_events ORDER BY sample") == [
                "acut11", "bfreeze9",
            ])
        #expect(
            try project.run(["explain", "out:videos:mine/temporal_flickering/a"]).output.contains(
                "cut at frame 11"))

        // From the database alone.
        try project.move("mine", to: "gone")
        try project.run(["report", "out", "--out", "again"])
        #expect(try events(in: "again") == Self.events)
        let report = try project.text("again/details.md")
        #expect(report.contains(notice))
    }

    @Test func aRateAndACropHaveTheirOwnEvents() throws {
        try project.run(Self.score)
        try project.run(Self.score + ["--fps", "16", "--crop", "top"])
        #expect(try events(in: "out") == ["mine,a,,cut,11,11,0.6875", "mine,b,,freeze,9,15,0.5625"])
        #expect(
            try texts("SELECT seconds FROM video_events WHERE kind = 'cut' ORDER BY run") == [
                "1.375", "0.6875",
            ])
    }

    @Test func theSameVideoHasItsOwnEventsWithEachInputImage() throws {
        let grey = Self.pan(0)[0]
        var red = grey
        for index in stride(from: 0, to: red.pixels.count, by: 3) { red.pixels[index] += 40 }
        try put("one/a.mkv", Self.pan(0))
        for (folder, image) in ["grey": grey, "red": red] {
            try project.write("", to: "\(folder)/a.png")
            try PNGWriter.write(image, to: project.path("\(folder)/a.png"))
        }
        let score = ["score", "one", "--metrics", "temporal_flickering", "--out", "out"]
        let drift = ["videos,a,,colour_drift,0,15,0.0"]
        for images in ["grey", "red", nil, "red", "grey"] {
            try project.run(score + (images.map { ["--images", $0] } ?? []))
            #expect(try events(in: "out") == (images == "red" ? drift : []))
            #expect(try texts("SELECT kind FROM current_events") == (images == "red" ? ["colour_drift"] : []))
            #expect(try texts("SELECT frame FROM current_frames WHERE metric = 'motion'").count == 15)
        }
    }

    @Test func aStoreInTheFormatBeforeGetsEventsWhenItsCommandIsRepeated() throws {
        try project.run(Self.score)
        let scores = try project.text("out/scores.csv")
        try DatabaseQueue(path: project.path("out/store.sqlite")).write {
            try $0.execute(
                sql: """
                    \(FormerFormat.origins)
                    DROP VIEW failures; ALTER TABLE run_video RENAME COLUMN source TO unused;
                    DROP VIEW current_frames; DROP VIEW current_events; DROP VIEW frame_values; DROP VIEW video_events;
                    DROP VIEW event_counts; DROP TABLE inspection; DROP TABLE run_frames;
                    DROP VIEW experiments; DROP VIEW experiment_suites; DROP TABLE recorded_suite; DROP TABLE recorded_experiment;
                    DROP VIEW source_files; DROP VIEW package_versions; DROP TABLE derived_seed; DROP TABLE harmless_edit;
                    DROP TABLE program_file; DROP TABLE program_package; DROP TABLE program; DROP TABLE set_subset;
                    UPDATE grdb_migrations SET identifier = '12-views'; PRAGMA user_version = 13
                    """)
        }
        try project.run(["report", "out", "--out", "before"])
        #expect(
            try project.text("before/details.md").contains("Events were not looked for in 6 of 6 videos."))
        #expect(!FileManager.default.fileExists(atPath: project.path("before/events.csv")))
        #expect(try rows(project.text("before/frames.csv")).count == 6 * 15)

        let again = try project.run(Self.score)
        #expect(again.errors.contains("looking for events in 5 videos"), "\(again.errors)")
        #expect(try events(in: "out") == Self.events)
        #expect(try project.text("out/scores.csv") == scores)
        #expect(try !project.run(Self.score).errors.contains("looking for events"))
    }

    @Test func everyValueBelongsToItsFrameInTheViewAndInTheExport() throws {
        let frames = Self.pan(0, frames: 9).map { $0.magnified(by: 2) }
        try put("fast/a.mkv", frames, rate: 16)
        try put("real/a.mkv", Self.pan(1, frames: 5).map { $0.magnified(by: 2) })
        try project.evaluate(
            ["score", "fast", "--reference", "real"],
            "subject_consistency,motion_smoothness,dynamic_degree@flow,psnr")
        let placed = try texts(
            """
            SELECT metric || ' ' || part || ' ' || group_concat(frame)
            FROM (SELECT * FROM current_frames ORDER BY frame) GROUP BY metric, part ORDER BY metric, part
            """)
        #expect(
            placed == [
                "dynamic_degree@flow mean_magnitude 2,4,6,8", "dynamic_degree@flow top5 2,4,6,8",
                "motion pixel_change 1,2,3,4,5,6,7,8", "motion_smoothness pair_mae 1,3,5,7",
                "psnr per_frame 0,2,4,6,8",
                "subject_consistency cos_first 1,2,3,4,5,6,7,8",
                "subject_consistency cos_previous 1,2,3,4,5,6,7,8",
            ])
        let exported = rows(try project.run(["show", "out", "--per-frame"]).output).map { row in
            ([row[4], row[5], row[6]] + row[7...].map { String(format: "%.6f", Double($0) ?? .nan) }).joined(
                separator: " ")
        }
        let viewed = try texts(
            "SELECT printf('%s %s %d %.6f %.6f', metric, part, frame, seconds, value) FROM current_frames")
        #expect(exported.sorted() == viewed.sorted())
    }

    @Test func mergedShardsHaveTheEventsOfAWholeSweep() throws {
        try project.write(
            """
            test_sets: [{ test_set: demo, limit: 2 }]
            models: [still]
            metrics: [temporal_flickering]
            """, to: "plan.yaml")
        try project.run(["sweep", "plan.yaml", "--out", "whole"])
        for shard in 1...2 {
            try project.run(["sweep", "plan.yaml", "--shard", "\(shard)/2", "--out", "s\(shard)"])
        }
        try project.run(["merge", "plan.yaml", "s1", "s2", "--out", "out"])
        #expect(try texts("SELECT count(*) || ' ' || count(events) FROM event_counts") == ["4 4"])
        #expect(try project.text("out/events.csv") == project.text("whole/events.csv"))
        #expect(
            try project.run(["show", "out", "--per-frame"]).output
                == project.run(["show", "whole", "--per-frame"]).output)
    }
}
