import Foundation
import TestSupport
import Testing

/// Reads the string literals of the product and compares the options that they name with what the commands accept.
///
/// An option after `i2vbench COMMAND` has to exist on that command. One that stands alone is advice for the command that prints
/// the message, so it has to exist on every command that can reach the file.
@Suite("Options that messages name", .slow)
struct MessageOptionTests {
    private static let generating = ["ablate", "sweep"]
    private static let evaluating = generating + ["score"]

    /// The commands whose messages a file holds, by the start of its path; the first entry that fits counts. An empty list stands
    /// for any one command: such files declare options, or serve commands that share none.
    private static let readers: KeyValuePairs<String, [String]> = [
        "Sources/i2vbench/Commands/Sweep": ["sweep"],
        "Sources/i2vbench/Commands/Score": ["score"],
        "Sources/i2vbench/Support/RunTables": evaluating,
        "Sources/i2vbench/Support/DryRunText": evaluating,
        "Sources/i2vbench/Support/DryRun": evaluating,
        "Sources/i2vbench/Support/DeviceProcesses": evaluating,
        "Sources/i2vbench/Support/SweepOptions": ["sweep", "merge", "slurm submit"],
        "Sources/i2vbench": [],
        "Sources/Evaluation/Workflows/Sweep/UnusedFiles": ["prune"],
        "Sources/Evaluation/Workflows/Sweep": ["sweep"],
        "Sources/Evaluation/Workflows/PlanFiles": ["sweep"],
        "Sources/Evaluation/Workflows/Shards": ["sweep"],
        "Sources/Evaluation/Workflows": [],
        "Sources/Evaluation/Server": [],
        "Sources/Models/Workers": evaluating,
        "Sources/Models/Generators": generating,
        "Sources/Evaluation/Planning/RunConfiguration": [],
        "Sources/Evaluation/Planning/Variants/AblationRows": [],
        "Sources/Evaluation/Planning/Options/NumericOption": [],
        "Sources/Evaluation/Planning/Inputs/PlanResolver+Pictures": ["score"],
        "Sources/Evaluation/Planning/DatasetOutline": generating,
        "Sources/Evaluation/Planning/Variants": generating,
        // Their messages name the keys of plans as well.
        "Sources/Evaluation/Results/Excerpts": ["report"],
        "Sources/Evaluation/Results/Provenance": [],
        "Sources/Evaluation/Harness/Driver/EvaluationDriver+Inputs": [],
        "Sources/Evaluation/Results/Reporting/JoinedReport": [],
        "Sources/Evaluation/Samples/Folders/ModelVideoFolder": ["score"],
        "Sources/Evaluation/Samples/Folders/TestSetFiles": generating,
        "Sources/Evaluation/Samples/Tables/VideoTable+Samples": ["score"],
        "Sources/Evaluation/Analysis/Compare": ["compare"],
        "Reports/Pages/Compare": ["compare"],
        // Its advice depends on whether the videos were generated.
        "Sources/Evaluation/Analysis/Confounds/Doubt": [],
        "Sources/Evaluation/Results/Experiment/ExperimentResults": ["show"],
        "Benchmarks/Dataset": generating,
        "": evaluating,
    ]

    /// Messages in shared files that only some commands can cause, by their start.
    private static let narrower: KeyValuePairs<String, [String]> = [
        "--seeds: expected": generating,
        "--model small": generating,
        "To try the built-in model": generating,
        "for photographs": generating,
        "--shard: expected": ["sweep"],
        "; skip such files with": ["score"],
        // `compare` advises to score again.
        "computed in … here and … there": evaluating,
        // Other commands print these without the option.
        "add prompts with": ["score"],
        "add images with": ["score"],
        "no input images; add": ["score"],
        "the test set “…” needs its dataset": generating,
        "generated frames are compressed": generating,
        "--generator-option …=": generating,
        // These name the key of plans as well.
        "the result of … is not finite": generating,
        "Generate with --lossless": generating + ["generate"],
        "a program under --model": generating,
        "Options of bundled models": generating,
    ]

    /// Long options by command, such as `slurm submit`.
    private func options() throws -> [String: Set<String>] {
        var found: [String: Set<String>] = [:]
        func visit(_ command: [String: Any], _ path: [String]) {
            let names = (command["arguments"] as? [[String: Any]] ?? []).flatMap {
                $0["names"] as? [[String: String]] ?? []
            }
            found[path.joined(separator: " ")] = Set(names.compactMap { $0["name"] }.map { "--" + $0 })
            for child in command["subcommands"] as? [[String: Any]] ?? [] {
                visit(child, path + [child["commandName"] as? String ?? ""])
            }
        }
        let dump = try JSONSerialization.jsonObject(
            with: Data(Tool.run(["--experimental-dump-help"]).output.utf8))
        visit(try #require((dump as? [String: Any])?["command"] as? [String: Any]), [])
        // The parser accepts these without listing them.
        found[""]?.formUnion(["--generate-completion-script", "--help-hidden"])
        found["sweep"]?.insert("--help-hidden")
        return found
    }

    /// The sentences of a source file: its literals, joined where `+` joins them. Single words build commands and are no messages.
    private static func messages(in source: String) -> [String] {
        let code = source.split(separator: "\n").filter { !$0.drop { $0 == " " }.hasPrefix("//") }.joined(
            separator: "\n")
        let flat = code.replacing(#/\\\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/#, with: "…")
            .replacing(#/"\s*\+\s*"/#, with: "")
        return flat.matches(of: #/"((?:[^"\\\n]|\\.)*)"/#).map { String($0.1) }.filter {
            $0.contains("--") && $0.contains(" ")
        }
    }

    /// What is wrong with the options of one message.
    private static func problems(_ message: String, readers: [String], _ options: [String: Set<String>])
        -> [String]
    {
        message.split(separator: "`").flatMap { part -> [String] in
            // Options of other programs, such as pip.
            if part.hasPrefix("pip ") || part.contains("apptainer ") { return [] }
            let start = part.firstRange(of: "i2vbench ")
            let words = start.map { part[$0.upperBound...].split(separator: " ").map(String.init) } ?? []
            let named = [2, 1].map { words.prefix($0).joined(separator: " ") }.first {
                !$0.isEmpty && options[$0] != nil
            }
            return part.matches(of: #/(?:^|[\s(“])(--[a-z][a-z0-9-]*[a-z0-9])/#).flatMap {
                match -> [String] in
                let option = String(match.1)
                let isAfterCommand = start.map { $0.upperBound <= match.range.upperBound } ?? false
                let commands = isAfterCommand ? named.map { [$0] } ?? readers : readers
                guard !commands.isEmpty else {
                    return options.values.contains { $0.contains(option) } ? [] : ["no command has \(option)"]
                }
                return commands.filter { options[$0]?.contains(option) != true }.map {
                    "\($0) has no \(option)"
                }
            }
        }
    }

    @Test func existOnTheirCommands() throws {
        let options = try options()
        let root = URL(fileURLWithPath: #filePath).appendingPathComponent("../../..").standardized.path
        var checked = 0
        for folder in ["Sources", "Metrics", "Reports", "Benchmarks"] {
            let files = try FileManager.default.subpathsOfDirectory(atPath: "\(root)/\(folder)").map {
                "\(folder)/\($0)"
            }
            // Job scripts and the benchmark program have options of their own.
            for file in files.sorted()
            where file.hasSuffix(".swift") && !file.contains("Slurm") && !file.contains("Performance") {
                let source = try String(contentsOfFile: "\(root)/\(file)", encoding: .utf8)
                guard source.contains("--") else { continue }
                for message in Self.messages(in: source) {
                    let readers =
                        Self.narrower.first { message.hasPrefix($0.key) }?.value
                        ?? Self.readers.first { file.hasPrefix($0.key) }?.value ?? []
                    let problems = Self.problems(message, readers: readers, options)
                    #expect(problems.isEmpty, "\(file): \(message)")
                    checked += 1
                }
            }
        }
        #expect(checked > 100)
    }

    @Test func theCheckFindsAWrongOption() throws {
        let source = #"fail("add it with " + "--store FILE, or run `i2vbench report \(run) --shard 1/2`")"#
        let message = try #require(Self.messages(in: source).first)
        #expect(
            try Self.problems(message, readers: ["score", "sweep"], options()) == [
                "sweep has no --store", "report has no --shard",
            ])
    }
}
