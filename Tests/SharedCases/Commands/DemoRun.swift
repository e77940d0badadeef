import Foundation
import Hashing
import Store
import TestSupport
import Testing

/// A small run of the demo model as a process, and what it leaves behind.
package enum DemoRun {
    /// Four samples, two variants of the small model with one step each, real clips, and the metric of pixels.
    package static func arguments(_ out: String) -> [String] {
        [
            "sweep", "demo", "--limit", "4", "--steps", "1", "--frames", "4", "--metrics",
            "temporal_flickering", "--threads",
            "1",
            "--out", out,
        ]
    }

    /// The same number of videos from a script, for tests that are not about generating.
    package static func scriptArguments(_ out: String) throws -> [String] {
        try [
            "sweep", TinyInputs.samples, "--limit", "8", "--generator", TinyInputs.model, "--metrics",
            "temporal_flickering", "--threads", "1", "--out", out,
        ]
    }

    /// Everything in a store apart from row ids, times and measurements.
    package static func contents(_ out: String) throws -> [String] {
        let store = try Store(path: out + "/store.sqlite", access: .readOnly)
        return try store.rows("SELECT plan_hash, state FROM run") + store.contents()
    }

    /// Files of the videos with their bytes' count, without half-written ones.
    package static func files(_ out: String) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: out + "/videos").sorted()
    }

    /// The stamp of each video file, which changes if the video is generated again.
    package static func videoStamps(_ out: String) throws -> [FileStamp] {
        let stamps = try files(out).filter { $0.hasSuffix(".mp4") }.map {
            try #require(FileStamp(path: "\(out)/videos/\($0)"))
        }
        try #require(!stamps.isEmpty)
        return stamps
    }

    /// Finished videos and scores.
    package static func done(_ path: String) -> Int {
        guard FileManager.default.fileExists(atPath: path),
            let store = try? Store(path: path, access: .readOnly),
            let rows = try? store.rows(
                "SELECT (SELECT count(*) FROM video WHERE status = 'finished') + (SELECT count(*) FROM score)"
            )
        else { return 0 }
        return rows.first.flatMap { Int($0) } ?? 0
    }

    /// One undisturbed run that the others are compared with.
    package static let undisturbed = Swift.Result { try finished(arguments) }
    package static let undisturbedScript = Swift.Result { try finished(scriptArguments) }

    private static func finished(_ arguments: (String) throws -> [String]) throws -> (
        Workspace, [String], [String]
    ) {
        let workspace = try Workspace()
        let out = workspace.path("out")
        let result = try ReportsTrait.apply { try Tool.run(arguments(out)) }
        guard result.status == 0 else { throw UnexpectedStatus(result: result) }
        return (workspace, try contents(out), try files(out))
    }

    package struct UnexpectedStatus: Error {
        var result: ChildProcess

        package init(result: ChildProcess) { self.result = result }
    }
}
