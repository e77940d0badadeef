import Analysis
import Benchmarks
import Files
import Foundation
import Planning
import Store
import StoredWork

/// The folder in which the command of a run has to be given today. Its project may have been moved or copied, with or without
/// the results.
struct ProjectFolder: Sendable {
    let path: String
    private let recorded: String

    /// Finds the folder. Returns nil for a run that did not record its working directory.
    init?(of plan: RunPlan, in store: Store) {
        guard let recorded = plan.directory else { return nil }
        self.recorded = recorded

        let results = URL(fileURLWithPath: store.path).standardizedFileURL.path.parentFolder
        let enclosing = sequence(first: results.parentFolder) { $0 == "/" ? nil : $0.parentFolder }
        let moved = store.pathsAfterMove(of: recorded)
        let workingDirectory = FileManager.default.currentDirectoryPath
        let candidates = (moved + [recorded] + enclosing + [workingDirectory]).filter {
            PathKind(at: $0) == .folder
        }

        // Choose the folder that has most of the files that the command names. `reproduce` checks their contents before any
        // work.
        let names = Self.relativeNames(in: plan, below: recorded)
        let counts = candidates.map { folder in names.count { PathKind(at: "\(folder)/\($0)") != nil } }
        if let most = counts.max(), most > 0, let index = counts.firstIndex(of: most) {
            path = candidates[index]
        } else {
            path = ([recorded] + moved).first(where: candidates.contains) ?? workingDirectory
        }
    }

    /// The words of the command and its plan file that may be paths in the project.
    private static func relativeNames(in plan: RunPlan, below folder: String) -> Set<String> {
        let names = possiblePaths(in: plan).map { String($0.trimmingPrefix(folder + "/")) }
        return Set(names.filter { !$0.hasPrefix("/") && $0 != "." })
    }

    private static func possiblePaths(in plan: RunPlan) -> [String] {
        var command = plan.invocation.request
        command?.remove("--out", "--store", "--suite", "--weights")
        let values = command.map { $0.operands + $0.options.flatMap(\.values) } ?? []
        let ofCommand = values.flatMap { $0.split(whereSeparator: ",=".contains) }
        return ofCommand.map(String.init) + (plan.invocation.planValues ?? [])
    }

    /// Returns the plan file as the command names it, or nil if the command was given a test set instead.
    static func planFile(of plan: RunPlan) -> String? {
        guard plan.invocation.planText != nil, let input = plan.invocation.request?.operands.first,
            ["yaml", "yml"].contains(input.fileEnding)
        else { return nil }
        // A table of samples can be YAML too. The plan then lists it.
        return (plan.invocation.planValues ?? []).contains(input) ? nil : input
    }

    /// The files and folders that the command and its plan name, and that exist. The plan itself is recorded, and not among them.
    func namedFiles(of plan: RunPlan) -> [String] {
        func full(_ name: String) -> String { name.hasPrefix("/") ? following(name) : "\(path)/\(name)" }
        let planFile = Self.planFile(of: plan)
        return Self.possiblePaths(in: plan).filter { $0 != planFile && $0 != "." }.compactMap { name in
            // The paths in a plan start in its folder.
            let found = [name, planFile?.resolving(name)].compactMap(\.self).first {
                PathKind(at: full($0)) != nil
            }
            return found.map {
                $0.hasPrefix("/") ? $0 : RelativePath.text(to: full($0).standardizedPath, from: path)
            }
        }
    }

    /// Returns a text in which full paths into the recorded folder are replaced with paths into today's folder.
    func following(_ text: String) -> String {
        path == recorded || recorded == "/" ? text : text.replacing(recorded + "/", with: path + "/")
    }
}
