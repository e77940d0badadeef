import Benchmarks
import Checkpoints
import Foundation
import Metrics
import Hashing
import Tensor
import TestSupport
import Testing

/// What a person sees who asks for help.
@Suite(.slow) struct HelpTests {
    private static let commands: [[String]] = [
        ["score"], ["compare"], ["stats"], ["stats", "build"], ["stats", "show"], ["generate"], ["ablate"],
        ["import"], ["import-scores"], ["report"], ["explain"], ["reproduce"], ["runs"], ["show"],
        ["demo"],
        ["demo", "render"], ["demo", "validate"], ["list"], ["sweep"], ["merge"], ["slurm"],
        ["slurm", "submit"],
        ["doctor"], ["cache"], ["cache", "show"], ["cache", "prune"], ["inspect"], ["convert"], ["extract"],
        ["weights", "list"], ["weights", "status"], ["weights", "check"], ["view"], ["study"],
        ["study", "create"],
        ["study", "serve"],
        ["study", "export"], ["study", "import"], ["study", "report"], ["study", "questions"],
        ["suite", "fetch"], ["suite", "export"], ["prune"],
    ]
    private func examples(_ command: [String]) throws -> [String] {
        let help = try Tool.run(command + ["--help"])
        #expect(help.status == 0)
        let parts = help.output.components(separatedBy: "EXAMPLES:\n")
        #expect(parts.count == 2, "\(command) has no examples")
        let lines = (parts.last ?? "").split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) }
        let uses = lines.joined(separator: " ; ").components(
            separatedBy: "i2vbench \(command.joined(separator: " "))")
        #expect(uses.count > 2, "\(command) has fewer than two examples")
        return lines
    }

    private func run(
        _ lines: [String], in folder: String, environment: [String: String] = ["HF_HUB_OFFLINE": "1"]
    ) throws -> ChildProcess {
        let program = URL(fileURLWithPath: Tool.path).deletingLastPathComponent().path
        let script = "set -e; cd '\(folder)'; PATH='\(program)':\"$PATH\"\n" + lines.joined(separator: "\n")
        return try ChildProcess.run(["/bin/sh", "-c", script], environment: environment)
    }

    @Test(arguments: commands) func examplesWorkInAnEmptyFolder(command: [String]) throws {
        let workspace = try Workspace()
        var lines = try examples(command)
        if let index = lines.firstIndex(of: Self.rendering) {
            lines[index] = "cp -R '\(try Self.rendered.get().folder)'/. ."
        } else if lines.starts(with: Self.studyPreparation) {
            lines[Self.studyPreparation.indices] = ["cp -R '\(try Self.preparedStudy.get().folder)'/. ."]
        }
        let serves = lines.contains { $0.contains("i2vbench view") || $0.contains("i2vbench study serve") }
        if serves { Self.defaultPort.lock() }
        defer { if serves { Self.defaultPort.unlock() } }
        let run = try run(lines, in: workspace.folder)
        #expect(run.status == 0, "\(run.output.suffix(500)) \(run.errors.suffix(1000))")
    }

    /// Many examples have the same lines, so these are run once and their files are copied.
    private static let rendering = "i2vbench demo render --count 1 --out my-videos"
    private static let studyPreparation = [
        "i2vbench demo render --count 1 --out ours",
        "i2vbench demo render --count 1 --frames 8 --out theirs",
        "i2vbench score ours theirs --weights demo --metrics temporal_flickering --out runs/two",
    ]
    private static let rendered = Result { try workspace(after: [rendering]) }
    private static let preparedStudy = Result { try workspace(after: studyPreparation) }

    private static func workspace(after lines: [String]) throws -> Workspace {
        let workspace = try Workspace()
        let result = try HelpTests().run(lines, in: workspace.folder)
        guard result.status == 0 else { throw DemoRun.UnexpectedStatus(result: result) }
        return workspace
    }

    /// Examples that start a server all use the same port.
    private static let defaultPort = NSLock()

    /// A hub of the test's own has the generator; metrics' files are there already.
    @Test func examplesOfWeightsWork() throws {
        let workspace = try Workspace()
        try SafetensorsWriter.write([SafetensorsEntry("w", Tensor([1], [1]))], to: workspace.path("w"))
        let tensors = [UInt8](try #require(FileManager.default.contents(atPath: workspace.path("w"))))
        let hub = try LoopbackServer { request in
            let path = request.target.components(separatedBy: "/").dropFirst(5).joined(separator: "/")
            let file = OfficialFile.all.first { $0.location == "ConsistI2V/\(path)" }
            let text = Array("{}".utf8) + [UInt8](repeating: 32, count: (file?.size ?? 2) - 2)
            let bytes = path.hasSuffix("safetensors") ? tensors : text
            var answer = LoopbackServer.Response.file(bytes, for: request, etag: SHA256.hex(of: bytes))
            answer.headers.append(("X-Repo-Commit", String(repeating: "0", count: 40)))
            return answer
        }
        func environment(_ name: String) -> [String: String] {
            [
                "HF_HOME": workspace.path("\(name)/hf"), "I2VBENCH_CACHE": workspace.path("\(name)/weights"),
                "HF_ENDPOINT": hub.address, "HF_HUB_OFFLINE": "",
            ]
        }
        let cache = workspace.path("first/weights")
        try FileManager.default.createDirectory(atPath: cache, withIntermediateDirectories: true)
        for file in OfficialFile.all where !file.isComponent {
            try workspace.write("weights", to: "first/weights/\(file.location)")
        }
        for command in [["weights"], ["weights", "fetch"]] {
            let run = try run(
                try examples(command), in: workspace.folder, environment: environment("first"))
            #expect(run.status == 0, "\(run.errors)")
        }
        try FileManager.default.removeItem(atPath: cache)
        for (command, place) in [("verify", "first"), ("export", "first"), ("import", "second")] {
            let run = try run(
                try examples(["weights", command]), in: workspace.folder, environment: environment(place))
            #expect(run.status == 0, "\(run.errors)")
        }
    }

    /// Data sets that look like the released ones; all of their clips are one.
    @Test func examplesOfDataSetsWork() throws {
        let workspace = try Workspace()
        let clip = try workspace.clip("clip.mkv", frames: 16, width: 16, height: 16)
        func add(_ path: String) throws {
            let target = workspace.path(path)
            try FileManager.default.createDirectory(
                atPath: (target as NSString).deletingLastPathComponent, withIntermediateDirectories: true)
            try FileManager.default.linkItem(atPath: clip, toPath: target)
        }
        let classes = try TestSetRegistry().definition("ucf-101").categories
        var clips: [String] = []
        for category in classes {
            clips += (0..<(category.clips ?? 0)).map { "\(category.id)/v_\(category.id)_g\($0)_c01.avi" }
        }
        for clip in clips { try add("ucf101/UCF-101/\(clip)") }
        let lists = "ucf101/ucfTrainTestlist"
        try FileManager.default.createDirectory(
            atPath: workspace.path(lists), withIntermediateDirectories: true)
        try workspace.write(
            classes.enumerated().map { "\($0 + 1) \($1.id)\n" }.joined(), to: lists + "/classInd.txt")
        try workspace.write(clips[0] + " 1\n", to: lists + "/trainlist01.txt")
        try workspace.write(clips.dropFirst().joined(separator: "\n"), to: lists + "/testlist01.txt")

        let videos = (0..<2990).map { "video\($0)" }
        for video in videos { try add("msr-vtt/videos/\(video).mp4") }
        let annotations = [
            "videos": videos.map { ["video_id": $0, "category": 1, "split": "test"] },
            "sentences": videos.enumerated().map { ["video_id": $1, "caption": "a cat", "sen_id": $0] },
        ]
        try JSONSerialization.data(withJSONObject: annotations).write(
            to: URL(fileURLWithPath: workspace.path("msr-vtt/test_videodatainfo.json")))
        for command in [["suite"], ["suite", "check"], ["suite", "prepare"]] {
            let run = try run(try examples(command), in: workspace.folder)
            #expect(run.status == 0, "\(run.output.suffix(1000)) \(run.errors.suffix(1000))")
        }
    }

    /// The cluster is a script that takes jobs and forgets them.
    @Test func examplesOfJobsWork() throws {
        let workspace = try Workspace()
        let commands = ["sbatch": "echo 7", "squeue": "exit 0", "scontrol": "exit 1"]
        for (name, script) in commands {
            try workspace.write("#!/bin/sh\n\(script)\n", to: name)
            try makeExecutable(workspace.path(name))
        }
        let environment = ["PATH": "\(workspace.folder):/usr/bin:/bin", "HF_HUB_OFFLINE": "1"]
        let submission = try examples(["slurm", "submit"]).prefix(2).map {
            $0.replacing(" --dry-run", with: "")
        }
        let submitted = try run(submission, in: workspace.folder, environment: environment)
        #expect(submitted.status == 0, "\(submitted.errors)")
        for line in try examples(["slurm", "status"]) {
            let status = try run([line], in: workspace.folder, environment: environment)
            // The reports are not complete.
            #expect(status.status == 2 && status.output.contains("UNKNOWN"), "\(status.errors)")
        }
    }

    @Test func scoreNamesItsDefaultMetrics() throws {
        let folder = try #require(try TestSetRegistry().definitions.first { $0.id == "folder" })
        let help = try Tool.run(["score", "--help"]).output.split(whereSeparator: \.isWhitespace)
            .joined(separator: " ")
        let list = try #require(help.firstMatch(of: #/Default metrics, [^:]*: (.*?)\. Default/#)).1
        let named = list.replacing(" and ", with: ", ").components(separatedBy: ", ").flatMap(
            MetricRegistry.ids)
        #expect(Set(named) == Set((MetricInfo.usualIDs + folder.metrics).flatMap(MetricRegistry.ids)))
        #expect(help.contains("Default weights: \(folder.weights.rawValue)."))
    }

    @Test func theMainJobComesFirst() throws {
        let help = try Tool.run(["--help"]).output
        let commands = help.matches(of: #/\n  ([a-z][a-z-]+)  /#).map { String($0.1) }
        #expect(commands.prefix(5) == ["sweep", "ablate", "score", "report", "compare"])
        #expect(Set(commands).isDisjoint(with: ["demo", "inspect", "convert", "extract"]))
    }
}
