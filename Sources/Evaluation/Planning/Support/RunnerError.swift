import Analysis
import Benchmarks
import Files
import Foundation
import Tensor

/// Why a run cannot start or continue. A sample that fails is recorded in the store instead.
package enum RunnerError: Error, Sendable, Equatable {
    /// An unknown name.
    case unknown(kind: String, id: String, nearest: [String], known: [String])
    case noSeeds(found: String)
    /// An invalid value of an option.
    case option(_ name: String, expected: String, found: String, advice: String)
    case noSamples(testSet: String, found: String, categories: [String])
    /// The generator does not support ablations.
    case notAblatable(generator: String)
    case unwritable(path: String, found: String)
    /// The generator's settings do not support a sample's first frame.
    case firstFrame(sample: String, reason: String)
    case damagedPlan(run: Int64, found: String)
    /// Videos of an imported model were changed or deleted.
    case changedModel(name: String, videos: [DatasetFinding])
    /// A variant was imported for a different version of the test set.
    case otherSamples(variantID: String, testSet: String, expected: String, found: String)
    /// There is neither a generator nor an imported model.
    case noModels(testSet: String)
    /// Two variants have the same name.
    case sameLabel(String)
    /// An invalid plan file, with all its problems.
    case plan(file: String, problems: [PlanFileProblem])
    /// An invalid shard, such as 5/4.
    case badShard(found: String)
    /// The folder belongs to another shard.
    case otherShard(folder: String, expected: String, found: String)
    /// Results of different plans, weights, protocols or versions.
    case unlike(String, String, what: String, first: String, second: String)
    /// Missing, duplicate or unfinished shards.
    case shards(String, advice: String)
    /// A Slurm command is missing or failed.
    case slurm(command: String, found: String, advice: String)
}

extension RunnerError: UserFacingError {
    package var endsRun: Bool { true }

    package var exitCode: Int32 {
        switch self {
        case .unknown, .noSeeds, .option, .notAblatable, .firstFrame, .noModels, .sameLabel,
            .badShard:
            64
        case .noSamples, .damagedPlan, .changedModel, .otherSamples, .plan, .otherShard,
            .unlike, .shards:
            65
        case .unwritable, .slurm: 1
        }
    }

    package var description: String {
        switch self {
        case .unknown(let kind, let id, let nearest, let known):
            let hint = nearest.isEmpty ? "" : "Did you mean \(nearest.joined(separator: " or "))? "
            let listing = [
                "command": "--help", "metric": "list metrics", "generator": "list models",
                "weight file": "weights list",
            ][kind]
            let noun = kind == "generator" ? "model" : kind
            let start = "unknown \(noun) “\(id)”. \(hint)"
            let isLong = known.count > NearestNames.longestList
            if let listing, isLong { return start + "`i2vbench \(listing)` shows all names." }
            if known.isEmpty || isLong && !hint.isEmpty { return start.trimmingCharacters(in: .whitespaces) }
            // Nothing else lists the user's categories or the tables of a report.
            let names = known.prefix(50).joined(separator: ", ") + (known.count > 50 ? ", …" : "")
            return start + "Known: \(names)."
        case .noSeeds(let found):
            return "--seeds: expected numbers such as 0, 0..2 or 1,5,9, found “\(found)”."
        case .noSamples(let testSet, let found, let categories):
            return
                "no sample of the test set “\(testSet)” matches --limit and --categories (\(found)). Its "
                + "categories: \(categories.joined(separator: ", "))."
        case .option(let name, let expected, let found, let advice):
            return "\(name): expected \(expected), found “\(found)”. \(advice)"
        case .notAblatable(let generator):
            return
                "the model “\(generator)” does not support ablations. A custom model declares its components with their "
                + "flags, as in serve(…, components={\"Memory\": \"use_memory\"})."
        case .unwritable(let path, let found):
            return
                "\(path): cannot be written (\(found)). Check permissions and free space, or choose "
                + "another folder with --out."
        case .firstFrame(let sample, let reason): return "sample “\(sample)”: \(reason)"
        case .damagedPlan(let run, let found):
            return
                "run \(run): unreadable plan (\(found)), written by a different version of i2vbench. Run "
                + "the plan again."
        case .changedModel(let name, let videos):
            let list = videos.prefix(20).map { "  \($0.kind.rawValue): \($0.path)" }.joined(separator: "\n")
            return
                "\(videos.count) of the videos of the model “\(name)” changed or disappeared after the "
                + "import; import it again:\n"
                + list
        case .otherSamples(let variantID, let testSet, let expected, let found):
            return
                "the model “\(variantID)” was imported for different samples of “\(testSet)” (test set hash "
                + "\(found.prefix(12))…, here \(expected.prefix(12))…); import it again."
        case .noModels(let testSet):
            return
                "nothing to score on “\(testSet)”: there is no model."
        case .sameLabel(let label):
            return
                "two models are named “\(label)”; give one of them another “name” in a plan, or import it under another name."
        case .plan, .badShard, .otherShard, .unlike, .shards, .slurm: return sweepDescription
        }
    }
}

extension RunnerError {
    /// An unknown name, with the nearest valid ones.
    package static func unknownName(kind: String, _ id: String, _ known: [String]) -> RunnerError {
        .unknown(kind: kind, id: id, nearest: NearestNames.nearest(to: id, in: known), known: known)
    }
}

extension RunnerError {
    /// The texts of errors about plan files, shards and joining them.
    var sweepDescription: String {
        switch self {
        case .plan(let file, let problems):
            problems.map {
                $0.line == PlanFileProblem.commandLine ? $0.text : "\(file):\($0.line): \($0.text)"
            }
            .joined(separator: "\n")
        case .badShard(let found):
            "--shard: expected i/n with 1 ≤ i ≤ n, such as 2/4, found “\(found)”."
        case .otherShard(let folder, let expected, let found):
            "\(folder): this folder holds the results of \(found), not of \(expected). Choose "
                + "another folder with --out."
        case .unlike(let first, let second, let what, let one, let other):
            "\(first) and \(second) cannot be merged: they differ in \(what).\n  \(first): \(one)\n  "
                + "\(second): \(other)\nRun both from the same plan with the same version, data and weights."
        case .shards(let text, let advice): "\(text). \(advice)"
        case .slurm(let command, let found, let advice): "\(command): \(found). \(advice)"
        default: preconditionFailure("not an error of a sweep")
        }
    }
}

extension ReportError: UserFacingError {
    package var exitCode: Int32 {
        switch self {
        case .unwritable: 1
        case .duplicate, .unknown, .inconsistent, .incomparable: 65
        }
    }
}

/// An error in a plan file, with its position.
package struct PlanFileProblem: Sendable, Hashable {
    /// Line number, starting at 1.
    package var line: Int
    package var text: String

    /// The line of a value that an option has set, not the file.
    package static let commandLine = 0

    package init(line: Int, _ text: String) {
        self.line = line
        self.text = text
    }
}

extension RunnerError {
    /// Creates a folder for results with those above it. Throws: `RunnerError.unwritable`.
    package static func makeFolder(_ path: String) throws {
        do {
            try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
        } catch {
            throw RunnerError.unwritable(path: path, found: error.systemReason)
        }
    }
}

extension RunnerError {
    /// The `kind` of the error for an unknown category. A sweep adds the line of its plan to that error.
    package static let category = "category"
}
