/// A command that fills a plan, as a value. Runs record it, and `reproduce` and advice print their commands from it.
package struct RecordedCommand: Sendable, Hashable, Codable {
    /// An option with its values. A flag has none, and only `--reference` has several.
    package struct Option: Sendable, Hashable, Codable {
        package var flag: String
        package var values: [String]

        package init(_ flag: String, _ values: [String] = []) {
            self.flag = flag
            self.values = values
        }

        package var words: [String] {
            // A value that begins with a hyphen would pass for an option.
            guard values.count == 1, values[0].hasPrefix("-") else { return [flag] + values }
            return ["\(flag)=\(values[0])"]
        }
    }

    /// The subcommand, such as `sweep`.
    package var name: String
    package var operands: [String]
    package var options: [Option]

    package init(_ name: String, _ operands: [String], options: [Option] = []) {
        self.name = name
        self.operands = operands
        self.options = options
    }

    /// The words that follow the program's name.
    package var arguments: [String] {
        guard operands.contains(where: { $0.hasPrefix("-") }) else {
            return [name] + operands + options.words
        }
        return [name] + options.words + ["--"] + operands
    }

    package var text: String { ShellWords(["i2vbench"] + arguments).text }

    package func has(_ flag: String) -> Bool { options.contains { $0.flag == flag } }

    /// The values of an option, however often it is given.
    package func values(of flag: String) -> [String] { options.filter { $0.flag == flag }.flatMap(\.values) }

    package func value(of flag: String) -> String? { values(of: flag).last }

    package mutating func remove(_ flags: String...) { options.removeAll { flags.contains($0.flag) } }

    /// Gives an option one value, at the end.
    package mutating func set(_ flag: String, to value: String) {
        remove(flag)
        options.append(Option(flag, [value]))
    }

    package func mapValues(_ transform: (String) -> String) -> RecordedCommand {
        let changed = options.map { Option($0.flag, $0.values.map(transform)) }
        return RecordedCommand(name, operands.map(transform), options: changed)
    }
}

extension [RecordedCommand.Option] {
    /// Creates the option once for each value that is not nil.
    package init(_ flag: String, each values: [String?]) {
        self = values.compactMap(\.self).map { RecordedCommand.Option(flag, [$0]) }
    }

    package var words: [String] { flatMap(\.words) }
}
