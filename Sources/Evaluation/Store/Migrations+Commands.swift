internal import Foundation

/// A stored command of `run`, `grid` or `ablate`, whose forms the migration replaces with those of `sweep`.
package struct EarlierCommand {
    /// The options of these commands that take no value.
    private static let flags: Set = [
        "--ablate", "--dry-run", "--exact", "--factorial", "--free-gpu", "--json", "--keep-videos",
        "--layout-first-frame", "--lossless", "--match-length", "--match-size", "--no-chunk-frameinit",
        "--no-frameinit", "--no-paper", "--no-report", "--no-spatial-conditioning",
        "--no-temporal-conditioning",
        "--offline", "--per-video", "--print-plan", "--quiet", "--real-clips", "--recompute",
        "--retry-crashed",
        "--verbose", "--with-published",
    ]
    private static let metricsOfGrid =
        "dynamic_degree,dynamic_degree@flow,subject_consistency,background_consistency,motion_smoothness,"
        + "temporal_flickering,isim"
    /// The id of every test set that consists of the user's own files.
    private static let ownTestSet = "folder"

    private let recorded: [String]
    private let testSet: String
    private let importedModels: [String]
    private let hasUnlikeModels: Bool
    private var operands: [String] = []
    private var options = ShellWords([])

    private var name: String { recorded[1] }

    /// - Parameters:
    ///   - testSet: its id.
    ///   - hasUnlikeModels: whether the models' videos differ in size or length, which a sweep accepts only on request.
    /// - Returns: nil for another command.
    package init?(
        _ words: [String], testSet: String, importedModels: [String] = [], hasUnlikeModels: Bool = false
    ) {
        guard words.count > 2, ["run", "grid", "ablate"].contains(words[1]) else { return nil }
        recorded = words
        self.testSet = testSet
        self.importedModels = importedModels
        self.hasUnlikeModels = hasUnlikeModels

        var rest = words.dropFirst(2)
        while let word = rest.popFirst() {
            if word == "--" {
                operands += rest.map { $0.hasPrefix("-") ? "./\($0)" : $0 }
                break
            } else if word.hasPrefix("-") {
                let values = rest.prefix(valueCount(of: word, before: rest))
                options.words += [word] + values
                rest = rest.dropFirst(values.count)
            } else {
                operands.append(word)
            }
        }
        guard !operands.isEmpty else { return nil }
    }

    private func valueCount(of option: String, before rest: ArraySlice<String>) -> Int {
        if option.prefix(while: { $0 != "=" }) == "--reference" {
            return rest.prefix { !$0.hasPrefix("-") }.count
        }
        let isFlag =
            Self.flags.contains(option) || !option.hasPrefix("--") || name == "grid" && option == "--baseline"
        return isFlag || option.contains("=") ? 0 : 1
    }

    /// The command that does the same today; nil if the recorded one still does.
    package var presentWords: [String]? {
        var command = options
        let input = moveInput(from: &command)
        moveImportedModels(in: &command)
        command.remove("--store")
        if command.words.contains("--ablate") {
            command.words.removeAll { $0 == "--ablate" }
            command.set("--rows", to: "paper")
        }
        if name == "grid" { Self.turnGridIntoFactors(&command) }
        if hasUnlikeModels {
            let allowed = [command.value(of: "--allow"), "size,length"].compactMap(\.self)
            command.set("--allow", to: allowed.joined(separator: ","))
        }

        if name == "ablate", operands == [input], command == options { return nil }
        return [recorded[0], name == "ablate" ? name : "sweep", input] + command.words
    }

    /// Returns the test set as `sweep` names it, and leaves the folder of its files to `--data`.
    private func moveInput(from command: inout ShellWords) -> String {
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
    private func moveImportedModels(in command: inout ShellWords) {
        guard let systems = command.value(of: "--systems") else { return }
        let folder = (command.value(of: "--out") ?? "runs/\(testSet)") + "/systems"
        let names = Self.list(systems)
        let others = importedModels.filter { model in
            !names.contains { $0 == model || $0.hasSuffix("/\(model).json") }
        }
        let files = names.flatMap { $0 == "all" ? others : [$0] }.map { name in
            name.contains("/") || name.hasSuffix(".json") ? name : "\(folder)/\(name).json"
        }

        let generators = command.value(of: "--model") ?? command.value(of: "--generator") ?? "consisti2v"
        for option in ["--systems", "--generator"] { command.remove(option) }
        command.set(
            "--model", to: (Self.list(generators).filter { $0 != "none" } + files).joined(separator: ","))
    }

    private static func turnGridIntoFactors(_ command: inout ShellWords) {
        var factors = [
            "tau=" + (command.value(of: "--tau") ?? "1000,850,700"),
            "d0=" + (command.value(of: "--d0") ?? "0.25,0.5"),
        ]
        if command.words.contains("--baseline") { factors.append("no-frameinit=false,true") }
        command.words.removeAll { $0 == "--baseline" }
        for option in ["--tau", "--d0"] { command.remove(option) }
        command.words = factors.flatMap { ["--vary", $0] } + command.words
        if command.value(of: "--metrics") == nil { command.set("--metrics", to: metricsOfGrid) }
    }

    private static func list(_ text: String) -> [String] {
        text.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) }
    }
}
