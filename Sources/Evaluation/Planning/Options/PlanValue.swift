import Generators

/// The value of a `PlanOption`, from a plan or from the command line.
package struct PlanValue: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package var value: OptionValue
        /// The line in the plan file, or `PlanFileProblem.commandLine`.
        package var line: Int

        package init(_ value: OptionValue, line: Int = PlanFileProblem.commandLine) {
            self.value = value
            self.line = line
        }
    }

    /// There is at least one entry, and only a list has several.
    package private(set) var entries: [Entry]

    /// Returns nil if there are no entries, which means that the option is not given.
    package init?(_ entries: [Entry]) {
        guard !entries.isEmpty else { return nil }
        self.entries = entries
    }

    package init?(texts: [String]) { self.init(texts.map { Entry(.text($0)) }) }

    package init(_ value: OptionValue, line: Int = PlanFileProblem.commandLine) {
        entries = [Entry(value, line: line)]
    }

    package var texts: [String] { entries.map(\.value.text) }
    package var text: String { texts.joined(separator: ",") }
    package var integer: Int? { Int(text) }
    package var number: Double? { Double(text) }
    package var line: Int { entries[0].line }
    package var origin: VariantSetting.Origin { line == PlanFileProblem.commandLine ? .commandLine : .plan }

    package func mapTexts(_ transform: (String) -> String) -> PlanValue {
        var changed = self
        changed.entries = entries.map { Entry(.text(transform($0.value.text)), line: $0.line) }
        return changed
    }
}

/// The values of options, by `PlanOption.name`. A flag is absent unless it is set.
package typealias PlanValues = [String: PlanValue]

extension PlanValues {
    /// The command-line options that give these values.
    package var options: [RecordedCommand.Option] {
        PlanOption.all.flatMap { option in self[option.name].map(option.options(for:)) ?? [] }
    }

    package func of(_ isIncluded: (PlanOption) -> Bool) -> PlanValues {
        let names = PlanOption.all.filter(isIncluded).map(\.name)
        return filter { names.contains($0.key) }
    }

    package func replaced(by stronger: PlanValues...) -> PlanValues {
        stronger.reduce(self) { merged, values in merged.merging(values) { _, new in new } }
    }

    /// The default configuration with these values applied. They must already have been checked.
    package var configuration: RunConfiguration {
        var configuration = RunConfiguration(.generate(testSet: "", files: nil))
        configuration.apply(checked: self)
        return configuration
    }
}

extension RunConfiguration {
    /// Applies the values of options.
    ///
    /// - Parameter values: values for which `PlanOption.problem` returns nil.
    package mutating func apply(checked values: PlanValues) {
        for option in PlanOption.all {
            guard let value = values[option.name] else { continue }
            do {
                try option.apply(value, &self)
            } catch {
                preconditionFailure("\(option.flag) was not checked: \(error)")
            }
        }
    }
}
