import ArgumentParser
import Generators
import I2VBenchKit

/// Parses options that are declared as data instead of as `@Option` properties: those of the bundled generators, such as
/// `--steps`, and the `PlanOption`s, such as `--seeds`, which are also keys of plan files.
///
/// ArgumentParser finds options by reflection, and fills them by decoding. This type has a custom mirror that pretends to have
/// one property for each entry of `Selection.options`. A new entry is therefore parsed, described and completed without a change
/// here.
struct DeclaredOptions<Selection: OptionSelection>: ParsableArguments, CustomReflectable {
    private let fields: [Field]

    init() { fields = Selection.options.map(Field.init) }

    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: FieldName.self)
        fields = try Selection.options.map { try Field($0, in: values) }
    }

    var customMirror: Mirror {
        Mirror(
            self, children: fields.map { (label: $0.name as String?, value: $0.wrapper) },
            displayStyle: .struct)
    }

    var given: PlanValues {
        fields.reduce(into: [:]) { $0[$1.name] = PlanValue($1.entries.map { .init($0) }) }
    }

    var values: GeneratorOptionValues { given.mapValues { $0.entries[0].value } }

    /// Whether an option was given with nothing but commas.
    var hasEmptyList: Bool { fields.contains(where: \.isEmptyList) }

    /// The problem with the first invalid value of a `PlanOption`, or nil if all are valid.
    var problem: String? {
        let given = given
        for option in Selection.options.compactMap(\.shared) {
            if let problem = given[option.name].flatMap(option.problem) {
                return "\(option.flag): \(problem)."
            }
        }
        return nil
    }

    func validate() throws {
        if Selection.isCheckedByParser, let problem { throw ValidationError(problem) }
    }
}

/// An option of a generator or a `PlanOption`, in the form that `DeclaredOptions` passes to the parser.
struct OptionDeclaration {
    var option: GeneratorOption
    var help: ArgumentHelp
    /// The `PlanOption`, or nil for an option of generators.
    var shared: PlanOption?

    fileprivate var list: PlanOption.ListForm? {
        if case .list(let form) = shared?.kind { form } else { nil }
    }

    /// How the parser reads several arguments, or nil if the option takes only one.
    fileprivate var repetition: ArrayParsingStrategy? {
        switch list {
        case .words: .upToNextOption
        // An offset may be negative.
        case .repeated: shared?.group == .frames ? .unconditionalSingleValue : .singleValue
        case .commas, .whole, nil: nil
        }
    }
}

extension OptionDeclaration {
    fileprivate init(_ option: GeneratorOption, of generators: [String]) {
        let isShared = GeneratorRegistry.all.allSatisfy {
            $0.descriptor.isControl || generators.contains($0.id)
        }
        let note = isShared ? "" : " (\(generators.joined(separator: ", ")))"
        self.init(option: option, help: ArgumentHelp(option.help + note))
    }

    init(_ shared: PlanOption) {
        let kind: GeneratorOption.Kind =
            switch shared.kind {
            case .integer: .integer
            case .number: .number
            case .flag: .flag
            case .text, .list: .text
            case .choice(let words): .choice(words)
            }
        var help = shared.help
        if case .choice(let words) = shared.kind { help += " (values: \(words.joined(separator: ", ")))" }
        self.init(
            option: GeneratorOption(shared.name, kind, help: shared.help),
            help: ArgumentHelp(help, valueName: shared.valueName), shared: shared)
    }
}

/// The list of options that one `DeclaredOptions` type parses.
protocol OptionSelection {
    static var options: [OptionDeclaration] { get }
    /// Whether the parser rejects bad values. If not, they count as problems of the plan, which have another exit code.
    static var isCheckedByParser: Bool { get }
}

extension OptionSelection {
    static var isCheckedByParser: Bool { true }
}

enum EveryOption: OptionSelection {
    static var options: [OptionDeclaration] {
        // `d0` sets two options of the generator at once, and so is not among them.
        let stopFrequency = ConsistI2VGenerator.settings.filter { $0.name == VariantSetting.stopFrequency }
        return GeneratorRegistry.options.map { OptionDeclaration($0.option, of: $0.generators) }
            + stopFrequency.map { OptionDeclaration($0, of: [ConsistI2VGenerator.id]) }
    }
}

/// The options of generators without `--fps`. In a plan that is a `PlanOption`, because it also applies to folders.
enum OptionsBesideRate: OptionSelection {
    static var options: [OptionDeclaration] { EveryOption.options.filter { $0.option.name != "fps" } }
}

typealias SamplingOptions = DeclaredOptions<EveryOption>

/// One option: its declaration for the parser, and after parsing its value.
private struct Field {
    let name: String
    let wrapper: Any
    private(set) var entries: [OptionValue] = []
    private(set) var isEmptyList = false

    init(_ declaration: OptionDeclaration) {
        let option = declaration.option
        let help = declaration.help
        let long = NameSpecification.customLong(option.name)
        name = option.name
        if let repetition = declaration.repetition {
            wrapper = Option<[String]>(wrappedValue: [], name: long, parsing: repetition, help: help)
            return
        }
        wrapper =
            switch option.kind {
            case .integer: Option<Int?>(name: long, help: help)
            case .number: Option<Double?>(name: long, help: help)
            case .text: Option<String?>(name: long, help: help)
            case .path: Option<String?>(name: long, help: help, completion: .file())
            case .choice(let values): Option<String?>(name: long, help: help, completion: .list(values))
            case .flag: Flag<Bool>(wrappedValue: false, name: long, help: help)
            }
    }

    init(_ declaration: OptionDeclaration, in values: KeyedDecodingContainer<FieldName>) throws {
        let option = declaration.option
        name = option.name
        let key = FieldName(stringValue: option.name)
        if declaration.repetition != nil {
            let parsed = try values.decode(Option<[String]>.self, forKey: key)
            wrapper = parsed
            entries = parsed.wrappedValue.map(OptionValue.text)
            return
        }

        let value: OptionValue?
        switch option.kind {
        case .integer:
            let parsed = try values.decode(Option<Int?>.self, forKey: key)
            wrapper = parsed
            value = parsed.wrappedValue.map { .integer($0) }
        case .number:
            let parsed = try values.decode(Option<Double?>.self, forKey: key)
            wrapper = parsed
            value = parsed.wrappedValue.map { .number($0) }
        case .text, .path, .choice:
            let parsed = try values.decode(Option<String?>.self, forKey: key)
            wrapper = parsed
            value = parsed.wrappedValue.map { .text($0) }
        case .flag:
            let parsed = try values.decode(Flag<Bool>.self, forKey: key)
            wrapper = parsed
            value = parsed.wrappedValue ? .flag(true) : nil
        }
        guard let value else { return }
        entries =
            declaration.list == .commas ? ScoreOptions.list(value.text).map(OptionValue.text) : [value]
        isEmptyList = entries.isEmpty
    }
}
