import ArgumentParser
import Generators
import I2VBenchKit

/// Options that are declared in a list: those of the bundled generators, and the `PlanOption`s.
///
/// The parser finds options by reflection; this type reflects as if it had one property for every option, so a new
/// entry of the list is parsed, described and completed without a word here.
struct DeclaredOptions<Selection: OptionSelection>: ParsableArguments, CustomReflectable {
    private let fields: [Field]

    init() { fields = Selection.options.map(Field.init) }

    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: FieldName.self)
        fields = try Selection.options.map { try Field($0.option, in: values) }
    }

    var customMirror: Mirror {
        Mirror(
            self, children: fields.map { (label: $0.name as String?, value: $0.wrapper) },
            displayStyle: .struct)
    }

    /// By the names of the options.
    var given: [String: OptionValue] { fields.reduce(into: [:]) { $0[$1.name] = $1.value } }

    var values: GeneratorOptionValues {
        fields.reduce(into: GeneratorOptionValues()) { $0[$1.name] = $1.value }
    }
}

struct OptionDeclaration {
    var option: GeneratorOption
    var help: ArgumentHelp
}

extension OptionDeclaration {
    fileprivate init(_ option: GeneratorOption, of generators: [String]) {
        let isShared = GeneratorRegistry.all.allSatisfy {
            $0.descriptor.isControl || generators.contains($0.id)
        }
        let note = isShared ? "" : " (\(generators.joined(separator: ", ")))"
        self.init(option: option, help: ArgumentHelp(option.help + note))
    }

    fileprivate init(_ shared: PlanOption) {
        let kind: GeneratorOption.Kind =
            switch shared.kind {
            case .integer: .integer
            case .number: .number
            case .flag: .flag
            case .text: .text
            }
        self.init(
            option: GeneratorOption(shared.name, kind, help: shared.help),
            help: ArgumentHelp(shared.help, valueName: shared.valueName))
    }
}

protocol OptionSelection {
    static var options: [OptionDeclaration] { get }
}

enum EveryOption: OptionSelection {
    static var options: [OptionDeclaration] {
        GeneratorRegistry.options.map { OptionDeclaration($0.option, of: $0.generators) }
    }
}

enum OptionsBesideGrid: OptionSelection {
    static var options: [OptionDeclaration] {
        EveryOption.options.filter { !["no-frameinit", "tau", "ds", "dt"].contains($0.option.name) }
    }
}

enum CommonPlanOptions: OptionSelection {
    static var options: [OptionDeclaration] {
        PlanOption.all.filter { $0.scope != .generating }.map(OptionDeclaration.init)
    }
}

enum GeneratingPlanOptions: OptionSelection {
    static var options: [OptionDeclaration] {
        PlanOption.all.filter { $0.scope == .generating }.map(OptionDeclaration.init)
    }
}

typealias SamplingOptions = DeclaredOptions<EveryOption>

/// One option: its declaration for the parser, and after parsing its value.
private struct Field {
    let name: String
    let wrapper: Any
    let value: OptionValue?

    init(_ declaration: OptionDeclaration) {
        let option = declaration.option
        let help = declaration.help
        let long = NameSpecification.customLong(option.name)
        name = option.name
        value = nil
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

    init(_ option: GeneratorOption, in values: KeyedDecodingContainer<FieldName>) throws {
        name = option.name
        let key = FieldName(stringValue: option.name)
        switch option.kind {
        case .integer:
            let parsed = try values.decode(Option<Int?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .integer($0) })
        case .number:
            let parsed = try values.decode(Option<Double?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .number($0) })
        case .text, .path, .choice:
            let parsed = try values.decode(Option<String?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .text($0) })
        case .flag:
            let parsed = try values.decode(Flag<Bool>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue ? .flag(true) : nil)
        }
    }
}
