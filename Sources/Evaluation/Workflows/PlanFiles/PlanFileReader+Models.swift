import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Tensor
import Yams

// Reads the key `models` of a plan file.
//
// An entry is of one of three kinds. A generator (a bundled model, a checkpoint or a script) makes videos. A folder or manifest
// has finished videos. An imported model is the JSON file that `i2vbench import` has written about finished videos. A “protocol”
// says whether finished videos are scored as they are or in a common format, and all of them must have the same.
extension PlanFileReader {
    typealias Imported = (file: String, model: ImportedModel, line: Int)

    struct NamedGenerator {
        var choice: ChosenGenerator
        var line: Int
        /// The line of its own `options`, or nil if it has none.
        var optionsLine: Int?

        var isProgram: Bool { !GeneratorRegistry.ids.contains(choice.id) }

        /// Its name in tables, as far as the plan determines it.
        var title: String {
            choice.name ?? (try? GeneratorRegistry.generator(choice.id))?.descriptor.title
                ?? URL(fileURLWithPath: choice.id).deletingPathExtension().lastPathComponent
        }
    }

    private static let modelFields = ["model", "name", "options", "weights", "negative_prompt", "protocol"]

    /// The entries under `models`, sorted by kind.
    struct Models {
        var generators: [NamedGenerator] = []
        var imported: [Imported] = []
        /// The folders of finished videos, in the form that `score` takes.
        var folders: [String] = []
        /// The `protocol` of each entry with finished videos, or nil for an entry that names none.
        var protocols: [Placed<String?>] = []
    }

    /// Reads `models`. An entry is a generator's id, a checkpoint, a script, a file from `i2vbench import`, a manifest, a
    /// folder or a pattern. It is written as a single word or as a mapping.
    func readModels(_ fields: PlanFileFields) -> Models {
        guard let nodes = fields.entries("models", of: "model") else {
            return Models(generators: [generator(ConsistI2VGenerator.id, at: fields.line, nil)])
        }
        var generators: [NamedGenerator] = []
        var importedModels: [Imported] = []
        var folders: [String] = []
        var protocols: [Placed<String?>] = []
        var checkpointEntries: [CheckpointEntry] = []
        var emptiedEntries: [EmptiedEntry] = []
        let entryPaths = nodes.compactMap { ($0.value.mapping?["model"] ?? $0.value).scalar?.string }.map(
            path)
        for node in nodes {
            guard node.value.isNamed else {
                problems.add(
                    "models: expected a name, a mapping, or a list of these, found \(node.value.kind)",
                    at: node.line)
                continue
            }
            guard let (id, ownFields) = named(node, in: "models", "NAME", known: Self.modelFields) else {
                continue
            }
            let folderCount = folders.count
            // Once the branches below have classified the entry, check that only finished videos have a `protocol`.
            defer {
                let named = ownFields?.word("protocol", of: RunConfiguration.protocolNames)
                if folders.count > folderCount {
                    protocols.append(Placed(value: named, line: id.line))
                } else if named != nil {
                    problems.add(
                        "models: “\(id.value)” is no folder of videos, so it takes no “protocol”; remove it",
                        at: id.line)
                }
            }
            if VideoArgument.isManifest(path(id.value)) {
                folders += scoreArguments(of: [path(id.value)], id, ownFields)
            } else if id.value.hasSuffix(".json") {
                addImportedModel(id, ownFields, to: &importedModels)
            } else if GeneratorRegistry.ids.contains(id.value) {
                generators.append(generator(id.value, at: id.line, ownFields))
            } else if case let checkpoints = TrainingCheckpoint.all(named: path(id.value)),
                !checkpoints.isEmpty
            {
                if let weights = ownFields?.node("weights") {
                    problems.add(
                        "models: “\(id.value)” is a checkpoint, which takes no “weights”; remove it",
                        at: weights.line)
                }
                checkpointEntries.append(
                    CheckpointEntry(
                        checkpoints: checkpoints,
                        search: TrainingCheckpoint(path(id.value)) == nil ? path(id.value) : nil,
                        generator: generator(ConsistI2VGenerator.id, at: id.line, ownFields),
                        insertionIndex: generators.count))
            } else if let program = program(id.value) {
                generators.append(generator(program, at: id.line, ownFields))
            } else if let known = GeneratorRegistry.ids.spelt(like: id.value) {
                generators.append(generator(known, at: id.line, ownFields))
            } else if let survivor = TrainingCheckpoint.survivor(of: path(id.value), among: entryPaths) {
                emptiedEntries.append(EmptiedEntry(path: path(id.value), survivor: survivor))
            } else if case let paths = VideoArgument.expanding(path(id.value)), !paths.isEmpty {
                folders += scoreArguments(of: paths, id, ownFields)
            } else if Spelling(id.value) == Spelling(ChosenGenerator.smallModel) {
                generators.append(smallModel(at: id.line, ownFields))
            } else {
                let known = GeneratorRegistry.ids + [ChosenGenerator.smallModel] + WorkerProgram.adapterNames
                problems.addUnknown("model", id.value, known, at: id.line)
            }
        }
        addTrainings(of: checkpointEntries, emptied: emptiedEntries, to: &generators)
        nameByDifferences(&generators)
        let choices = generators.map(\.choice)
        for index in generators.indices { generators[index].choice = choices[index].named(beside: choices) }
        checkNames(generators, importedModels)
        return Models(
            generators: generators, imported: importedModels, folders: folders, protocols: protocols)
    }

    /// Returns the arguments that `score` would take for an entry with finished videos.
    ///
    /// - Parameter paths: the paths that the entry expands to.
    private func scoreArguments(of paths: [String], _ entry: Placed<String>, _ fields: PlanFileFields?)
        -> [String]
    {
        for field in ["options", "weights", "negative_prompt"] {
            guard let forbidden = fields?.node(field) else { continue }
            problems.add(
                "models: “\(entry.value)” has finished videos, which take no “\(field)”; remove it",
                at: forbidden.line)
        }
        return fields?.text("name").map { ["\($0.value)=\(path(entry.value))"] } ?? paths
    }

    /// The full path of a program beside the plan, or the name of an adapter; nil for neither.
    func program(_ name: String) -> String? {
        let isPath = name.contains("/")
        guard let path = WorkerProgram.path(named: isPath ? path(name) : name, in: file.parentFolder) else {
            return nil
        }
        return WorkerProgram.adapterNames.contains(name) && path.hasPrefix(WorkerProgram.adapters)
            ? name : path
    }

    private func generator(_ id: String, at line: Int, _ fields: PlanFileFields?) -> NamedGenerator {
        var generator = NamedGenerator(
            choice: ChosenGenerator(
                id, place: .init(file: file, line: isImplied ? PlanFileProblem.commandLine : line)),
            line: line)
        guard let fields else { return generator }
        generator.optionsLine = fields.node("options")?.line
        generator.choice.settings = settings(
            in: fields, weightsField: "weights", origin: .model, for: [generator.choice])
        if let name = fields.text("name") {
            if name.value.allSatisfy(\.isWhitespace) {
                problems.add("name: expected a display name, found “\(name.value)”", at: name.line)
            }
            generator.choice.name = name.value
        }
        return generator
    }

    private func smallModel(at line: Int, _ fields: PlanFileFields?) -> NamedGenerator {
        if let weights = fields?.node("weights") {
            problems.add(
                "models: “small” has its own weights; remove “weights”, or write “consisti2v”",
                at: weights.line)
        }
        var small = generator(ConsistI2VGenerator.id, at: line, fields)
        small.choice.weights = ChosenGenerator.smallModel
        return small
    }

    private func addImportedModel(
        _ name: Placed<String>, _ fields: PlanFileFields?, to importedModels: inout [Imported]
    ) {
        for field in Self.modelFields.dropFirst().dropLast() {
            guard let forbidden = fields?.node(field) else { continue }
            problems.add(
                "models: “\(name.value)” is an imported model, which takes no “\(field)”; remove it",
                at: forbidden.line)
        }
        let file = path(name.value)
        if let other = importedModels.first(where: { $0.file == file }) {
            return problems.add(
                "models: “\(name.value)” is also on line \(other.line); remove one", at: name.line)
        }
        do {
            importedModels.append((file, try ImportedModel(file: file), name.line))
        } catch {
            problems.add("models: \(error)", at: name.line)
        }
    }

    private func checkNames(_ generators: [NamedGenerator], _ importedModels: [Imported]) {
        func refuse(_ name: String, _ line: Int, like other: Int) {
            problems.add(
                "models: the name “\(name)” is also on line \(other); give one of them another “name”",
                at: line)
        }
        // Some final names are not known yet: a script reports its own later, and a factor adds its level. Skip those.
        let known = generators.filter {
            (!$0.isProgram || $0.choice.name != nil) && !$0.choice.settings.contains(where: \.isFactor)
        }
        for (index, one) in known.enumerated() {
            guard let other = known[..<index].first(where: { $0.title == one.title }) else { continue }
            if one.choice.name == nil, other.choice.name == nil {
                problems.add(
                    "models: “\(one.choice.id)” is also on line \(other.line); remove one", at: one.line)
            } else {
                refuse(one.title, one.line, like: other.line)
            }
        }
        for importedModel in importedModels {
            guard let other = known.first(where: { $0.title == importedModel.model.name }) else { continue }
            refuse(other.title, other.line, like: importedModel.line)
        }
    }

    /// Returns the protocol of all finished videos. Different protocols are a problem, because such videos cannot be compared.
    ///
    /// - Parameter common: what the plan or the command line says.
    func sharedProtocol(of models: Models, _ common: String?) -> String? {
        guard let shared = common ?? models.protocols.compactMap(\.value).first else { return nil }
        for given in models.protocols where given.value ?? common ?? Variant.nativeProtocol != shared {
            problems.add(
                "contradictory protocols: other videos have \(shared), and these \(given.value ?? Variant.nativeProtocol); "
                    + "give all folders the same “protocol”", at: given.line)
        }
        return shared
    }

    /// Adds each imported model to the test sets that it was imported for, and checks that all were imported with the same
    /// protocol.
    func assign(
        _ importedModels: [Imported], to entries: inout [Plan.PlannedTestSet], comparison: String?
    ) {
        for (file, importedModel, line) in importedModels {
            let indices = entries.indices.filter { entries[$0].id == importedModel.testSet }
            if indices.isEmpty {
                problems.add(
                    "models: “\(importedModel.name)” was imported for the test set “\(importedModel.testSet)”, which is not "
                        + "in the plan", at: line)
            }
            for index in indices { entries[index].importedModels.append(file) }
        }
        let rules = importedModels.map { $0.model.comparison ?? Variant.nativeProtocol }
        for (named, rule) in zip(importedModels, rules) where rule != comparison ?? rules[0] {
            let name = named.model.name
            guard let comparison else {
                return problems.add(
                    "contradictory protocols: “\(importedModels[0].model.name)” was imported with \(rules[0]), "
                        + "“\(name)” with \(rule); import one of them again", at: named.line)
            }
            problems.add(
                "contradictory protocols: the plan asks for \(comparison), “\(name)” was imported with "
                    + "\(rule); import it again with `i2vbench import --protocol \(comparison)`",
                at: named.line)
        }
    }
}

extension Node {
    fileprivate var isNamed: Bool {
        switch self {
        case .scalar(let scalar): !scalar.isNull
        case .mapping: true
        default: false
        }
    }
}
