import Generators

/// An option of the commands that evaluate, and the key of the same name in a plan: `--free-gpu` and `free_gpu`.
///
/// An entry of `all` is its only declaration. Parsing, help, checks, plans and recorded commands follow from it.
package struct PlanOption: Sendable {
    package enum Kind: Sendable, Equatable {
        case integer(ClosedRange<Int>)
        case number(ClosedRange<Double>)
        case flag
        case text
        case choice([String])
        /// A plan has one text or a list of them.
        case list(ListForm)
    }

    /// The ways to write a list on the command line.
    package enum ListForm: Sendable {
        /// `--categories a,b`
        case commas
        /// `--seeds 0..2,7`: one text, whose commas the option reads itself.
        case whole
        /// `--include a --include b`
        case repeated
        /// `--reference a b`
        case words
    }

    /// Commands take and list options by these groups.
    package enum Group: Sendable {
        case common, generating, references, frames, rate, margin, stopping, baseline
        case files, prompts, images, device, arithmetic
    }

    /// The rule for which values of an option are paths. Paths in a plan are relative to its file.
    package enum Paths: Sendable {
        case all
        /// All but these words. A path without fields or wildcards has to exist.
        case besides([String])
        case weights
    }

    /// The error that an `Effect` throws for a value that it cannot read.
    package struct InvalidValue: Error {
        package let problem: String
    }

    package typealias Effect = @Sendable (PlanValue, inout RunConfiguration) throws -> Void

    package let name: String
    package let kind: Kind
    package let group: Group
    /// Whether each test set of a plan may have its own value.
    package let isOfTestSet: Bool
    package let paths: Paths?
    /// Whether the option can change results. It is false for options such as `workers`, which only affect how the work is
    /// done.
    package let affectsResults: Bool
    package let valueName: String?
    package let help: String
    package let apply: Effect

    package var key: String { name.replacing("-", with: "_") }
    package var flag: String { "--" + name }

    init(
        _ name: String, _ kind: Kind, _ group: Group, isOfTestSet: Bool = false, paths: Paths? = nil,
        affectsResults: Bool = true, value: String? = nil, help: String, apply: @escaping Effect
    ) {
        self.name = name
        self.kind = kind
        self.group = group
        self.isOfTestSet = isOfTestSet
        self.paths = paths
        self.affectsResults = affectsResults
        self.help = help
        self.apply = apply
        valueName = value
    }

    /// Returns the problem with a value of the right type, or nil if the value is valid.
    package func problem(with value: PlanValue) -> String? {
        if case .choice(let words) = kind, !words.contains(value.text) {
            return "expected one of \(words.joined(separator: ", ")), found “\(value.text)”"
        }
        var trial = RunConfiguration(.score(videos: [], prompts: nil, images: nil))
        do {
            try apply(value, &trial)
            return nil
        } catch let invalid as InvalidValue {
            return invalid.problem
        } catch let invalid as FrameOptions.InvalidValue {
            return invalid.problem
        } catch {
            return "\(error)"
        }
    }

    /// Returns the command-line options that give this option the value.
    package func options(for value: PlanValue) -> [RecordedCommand.Option] {
        switch kind {
        case .flag: [.init(flag)]
        case .list(.words): [.init(flag, value.texts)]
        case .list(.repeated): .init(flag, each: value.texts)
        default: [.init(flag, [value.text])]
        }
    }
}

extension FrameOptions.Option {
    /// The name of the corresponding `PlanOption`.
    package var name: String { rawValue.replacing("_", with: "-") }
}
