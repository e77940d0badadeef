import Foundation
import Store
import TestSupport
import Testing

/// A folder with a plan.
package struct SweepFixture: Sendable {
    package let workspace: Workspace
    package let plan: String

    /// Three samples, two seeds and two variants of a script, without any network.
    package static var text: String {
        get throws {
            """
            name: small
            test_sets: [\(try TinyInputs.testSet(limit: 3))]
            models: [{ model: '\(try TinyInputs.model)', options: { level: [low, high] } }]
            seeds: [0, 1]
            metrics: [temporal_flickering, psnr]
            """
        }
    }

    /// For tests of what networks compute: two rows of the demo model, real clips, and a metric of sets with its features.
    package static let textWithNetworks = """
        name: small
        test_sets: [{ test_set: demo, limit: 3 }]
        models: consisti2v
        seeds: [0, 1]
        ablations: [full, frameinit]
        metrics: [temporal_flickering, subject_consistency, kid@inception-2015]
        options: { steps: 1, frames: 4 }
        """

    package init() throws { try self.init(Self.text) }

    package init(_ text: String) throws {
        workspace = try Workspace()
        try workspace.write(text, to: "plan.yaml")
        plan = workspace.path("plan.yaml")
    }

    package func path(_ name: String) -> String { workspace.path(name) }

    package func sweep(_ out: String, _ more: [String] = []) throws -> ChildProcess {
        try Tool.run(["sweep", plan, "--out", path(out), "--threads", "1", "--quiet"] + more)
    }

    package func shard(_ position: Int, of count: Int, _ out: String) throws -> ChildProcess {
        try sweep(out, ["--shard", "\(position)/\(count)"])
    }

    package func merge(_ shards: [String], _ out: String) throws -> ChildProcess {
        try Tool.run(
            ["merge", plan] + shards.map(path) + ["--out", path(out), "--threads", "1", "--quiet"])
    }

    /// Files of a report with their bytes; what is measured or dated is taken out of those that hold it.
    package static func report(_ folder: String) throws -> [String: Data] {
        var files: [String: Data] = [:]
        for name in try FileManager.default.subpathsOfDirectory(atPath: folder) {
            let isOfWork = ["store.sqlite", "videos/", "logs/"].contains(where: name.hasPrefix)
            guard !isOfWork, let bytes = FileManager.default.contents(atPath: "\(folder)/\(name)") else {
                continue
            }
            switch name {
            case "report.json":
                let value = try JSONSerialization.jsonObject(with: bytes)
                files[name] = try JSONSerialization.data(withJSONObject: untimed(value), options: .sortedKeys)
            case "tables/runtime.md", ".i2vbench-files": files[name] = Data()
            case _ where name.hasSuffix(".md"):
                files[name] = Data(untimed(String(decoding: bytes, as: UTF8.self).withoutPadding).utf8)
            case "report.html":
                // Its tables are report.md's; the videos that it plays stand in a script of their own.
                let page = String(decoding: bytes, as: UTF8.self)
                let played = page.range(of: "<script type=\"application/json\"").map {
                    page[$0.lowerBound...]
                }
                files[name] = Data((played ?? page[...]).utf8)
            // These hold times.
            case "report.tex", "tables/costs.tex", "tables/runtime.tex", "tables/runtime-2.tex":
                files[name] = Data()
            default: files[name] = bytes
            }
        }
        return files
    }

    /// One undisturbed sweep that others of the same plan are compared with.
    package struct Undisturbed: Sendable {
        package let fixture: SweepFixture
        package let text: String
        /// The rows of its store.
        package let contents: [String]
        package let report: [String: Data]

        fileprivate init(_ text: String) throws {
            self.text = text
            let fixture = try SweepFixture(text)
            self.fixture = fixture
            let result = try ReportsTrait.apply { try fixture.sweep("out") }
            guard result.status == 0 else { throw DemoRun.UnexpectedStatus(result: result) }
            contents = try DemoRun.contents(fixture.path("out"))
            report = try SweepFixture.report(fixture.path("out"))
        }
    }

    package static let undisturbed = Swift.Result { try Undisturbed(text) }
    package static let undisturbedWithNetworks = Swift.Result {
        try Undisturbed(textWithNetworks)
    }

    /// The text of a report's file without the folders of its plan and its run, which stand in its commands.
    package static func withoutPath(_ bytes: Data) -> String {
        String(decoding: bytes, as: UTF8.self)
            .replacing(#/i2vbench sweep [^`"\n]*plan\.yaml'?/#, with: "i2vbench sweep")
            .replacing(#/\\?\/[^:"'`&<>|\n]*\/out(?=[:@\/\\])/#, with: "out")
    }

    /// Runs a plan in shards, merges them, and expects the rows and the report of its undisturbed sweep.
    package static func expectTheResult(of undisturbed: Undisturbed, fromShards count: Int) throws {
        let report = undisturbed.report
        let fixture = try SweepFixture(undisturbed.text)
        for position in 1...count {
            let result = try fixture.shard(position, of: count, "shard \(position)")
            #expect(result.status == 0, "\(result.errors)")
            #expect(result.output.hasPrefix("shard \(position)/\(count): "))
            #expect(!FileManager.default.fileExists(atPath: fixture.path("shard \(position)/report.json")))
        }
        let result = try fixture.merge((1...count).map { "shard \($0)" }, "out")
        #expect(result.status == 0, "\(result.errors)")
        let out = fixture.path("out")
        #expect(result.output.hasSuffix("/out/report.md\n"))
        #expect(try DemoRun.contents(out) == undisturbed.contents)
        let merged = try SweepFixture.report(out)
        #expect(merged.keys.sorted() == report.keys.sorted())
        for (name, bytes) in merged {
            #expect(withoutPath(bytes) == withoutPath(report[name] ?? Data()), "\(name)")
        }
    }

    private static let measured: Set = ["seconds", "seconds_per_video", "peak_memory", "date"]

    private static func untimed(_ value: Any) -> Any {
        if let fields = value as? [String: Any] {
            return fields.filter { !measured.contains($0.key) }.mapValues(untimed)
        }
        return (value as? [Any])?.map(untimed) ?? value
    }

    /// Without the tables of times, the columns of times and memory in others, and the date.
    private static func untimed(_ markdown: String) -> String {
        var kept: [String] = []
        var isRuntime = false
        var columns: Set<Int> = []
        for line in markdown.components(separatedBy: "\n") {
            if line.hasPrefix("## ") { isRuntime = line == "## Runtime" }
            if isRuntime || line.hasPrefix("- **Date:**") { continue }
            let cells = line.components(separatedBy: " | ")
            if line.isEmpty { columns = [] }
            let timed = cells.indices.filter {
                cells[$0].hasPrefix("Seconds per video") || cells[$0].hasPrefix("Peak memory")
            }
            if !timed.isEmpty { columns = Set(timed) }
            kept.append(
                cells.indices.filter { !columns.contains($0) }.map { cells[$0] }.joined(separator: " | "))
        }
        return kept.joined(separator: "\n")
    }
}
