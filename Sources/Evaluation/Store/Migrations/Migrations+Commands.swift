internal import Foundation

/// A stored command of `run`, `grid` or `ablate`, whose forms the migration replaces with those of `sweep`.
package struct EarlierCommand {
    private static let metricsOfGrid =
        "dynamic_degree,dynamic_degree@flow,subject_consistency,background_consistency,motion_smoothness,"
        + "temporal_flickering,isim"
    /// The id of every test set that consists of the user's own files.
    private static let ownTestSet = "folder"

    private let recorded: RecordedCommand
    private let testSet: String
    private let importedModels: [String]
    private let hasUnlikeModels: Bool

    /// - Parameters:
    ///   - testSet: its id.
    ///   - hasUnlikeModels: whether the models' videos differ in size or length, which a sweep accepts only on request.
    /// - Returns: nil for any other command.
    package init?(
        _ words: [String], testSet: String, importedModels: [String] = [], hasUnlikeModels: Bool = false
    ) {
        guard let recorded = RecordedCommand(words: words),
            ["run", "grid", "ablate"].contains(recorded.name),
            !recorded.operands.isEmpty
        else { return nil }
        self.recorded = recorded
        self.testSet = testSet
        self.importedModels = importedModels
        self.hasUnlikeModels = hasUnlikeModels
    }

    /// The equivalent command in today's syntax, or nil if the recorded one still works.
    package var present: RecordedCommand? {
        var command = recorded
        if command.name != "ablate" { command.name = "sweep" }
        let input = moveInput(from: &command)
        command.operands = [input]
        moveImportedModels(in: &command)
        command.remove("--store")
        if command.has("--ablate") {
            command.remove("--ablate")
            command.set("--rows", to: "paper")
        }
        if recorded.name == "grid" { Self.turnGridIntoFactors(&command) }
        if hasUnlikeModels {
            let allowed = [command.value(of: "--allow"), "size,length"].compactMap(\.self)
            command.set("--allow", to: allowed.joined(separator: ","))
        }

        return command == recorded ? nil : command
    }

    /// Returns the test set as `sweep` names it, and leaves the folder of its files to `--data`.
    private func moveInput(from command: inout RecordedCommand) -> String {
        let operands = recorded.operands.map { $0.hasPrefix("-") ? "./\($0)" : $0 }
        var input = operands[0]
        if operands.count > 1 { command.set("--data", to: operands[1]) }
        guard testSet == Self.ownTestSet else { return input }

        if input.lowercased() == Self.ownTestSet, let files = command.value(of: "--data") {
            command.remove("--data")
            input = files
        }
        // A table that selects among the files of a folder is the test set.
        if let table = command.value(of: "--annotations"), command.value(of: "--data") == nil {
            command.remove("--annotations")
            command.set("--data", to: input)
            input = table
        }
        return input
    }

    /// `--systems` named imported models, whose files `--model` lists today.
    private func moveImportedModels(in command: inout RecordedCommand) {
        guard let variants = command.value(of: "--systems") else { return }
        let folder = (command.value(of: "--out") ?? "runs/\(testSet)") + "/systems"
        let names = Self.list(variants)
        let others = importedModels.filter { model in
            !names.contains { $0 == model || $0.hasSuffix("/\(model).json") }
        }
        let files = names.flatMap { $0 == "all" ? others : [$0] }.map { name in
            name.contains("/") || name.hasSuffix(".json") ? name : "\(folder)/\(name).json"
        }

        let generators = command.value(of: "--model") ?? command.value(of: "--generator") ?? "consisti2v"
        command.remove("--systems", "--generator")
        command.set(
            "--model", to: (Self.list(generators).filter { $0 != "none" } + files).joined(separator: ","))
    }

    private static func turnGridIntoFactors(_ command: inout RecordedCommand) {
        var factors = [
            "tau=" + (command.value(of: "--tau") ?? "1000,850,700"),
            "d0=" + (command.value(of: "--d0") ?? "0.25,0.5"),
        ]
        if command.has("--baseline") { factors.append("no-frameinit=false,true") }
        command.remove("--baseline", "--tau", "--d0")
        command.options = .init("--vary", each: factors) + command.options
        if command.value(of: "--metrics") == nil { command.set("--metrics", to: metricsOfGrid) }
    }

    private static func list(_ text: String) -> [String] {
        text.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
    }
}
