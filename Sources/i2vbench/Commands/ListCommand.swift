import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import Metrics
import Networks
import Planning
import Reports

/// `i2vbench list`: prints the built-in networks, metrics, models, adapters or test sets.
///
/// Each entry becomes a `Listed`, which has its JSON, its cells in the table, and further lines for `--verbose`.
struct ListCommand: ExampleCommand {
    enum Kind: String, ExpressibleByArgument, CaseIterable {
        case networks, metrics, models, adapters
        case testSets = "test-sets"

        /// Also accepts `generators` and `suites`, which the manual of version 0.8.0 uses.
        init?(argument: String) {
            self.init(rawValue: ["generators": "models", "suites": "test-sets"][argument] ?? argument)
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List networks, metrics, bundled models, adapters for other models, or test sets.")

    static let examples = """
        i2vbench list metrics
        i2vbench list models --verbose
        """

    @Argument(help: "networks, metrics, models, adapters or test-sets.")
    var kind: Kind

    @OptionGroup var testSetOptions: TestSetOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        switch kind {
        case .networks:
            try messages.show(
                ["id", "network", "parameters", "licence", "expected file"],
                NetworkRegistry.all.map { try Listed($0) })
        case .metrics:
            try messages.show(
                ["id", "metric", "range", "better", "needs", "features"],
                MetricRegistry.all.map { Listed($0.descriptor) })
        case .models:
            try messages.show(
                ["id", "model", "description", "networks", "sizes"],
                GeneratorRegistry.all.map { Listed($0) } + [.smallModel])
        case .adapters:
            try messages.show(
                ["name", "description", "file"], WorkerProgram.adapterNames.map { Listed(adapter: $0) })
        case .testSets:
            try messages.show(
                ["id", "test set", "version", "samples", "needs"],
                testSetOptions.registry().definitions.map { Listed($0) })
        }
    }
}

extension Listed {
    /// Describes an adapter, which is a built-in script that runs another project's model or metric.
    fileprivate init(adapter name: String) {
        let path = "\(WorkerProgram.adapters)/\(name).py"
        let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        let summary = String(text.drop { $0 == "\"" }.prefix { !$0.isNewline })
        json = ["name": name, "summary": summary, "path": path]
        cells = [name, summary, path]
    }

    fileprivate init(_ network: NetworkDescriptor) throws {
        let file = network.file
        let source = file?.source ?? "no published weights"
        let licence = file?.licence ?? ""
        let location = file?.location ?? "none published"
        let citation = file?.citation ?? ""
        let configuration = String(decoding: try network.defaultConfiguration(), as: UTF8.self)
        json = [
            "id": network.id, "title": network.title, "parameters": network.parameters, "source": source,
            "licence": licence, "expected_file": location, "citation": citation, "inputs": network.inputs,
            "outputs": network.outputs, "configuration": configuration,
        ]
        let size = String(format: "%.1f M", Double(network.parameters) / 1e6)
        cells = [network.id, network.title, size, licence, location]
        details =
            ["source: \(source)"] + (citation.isEmpty ? [] : ["citation: \(citation)"])
            + network.inputs.map { "input \($0.name): \($0.layout)" }
            + ["outputs: \(network.outputs.joined(separator: ", "))", "configuration:"]
            + configuration.split(separator: "\n").map { "  \($0)" }
    }

    fileprivate init(_ metric: MetricDescriptor) {
        let range = [metric.range.lowerBound, metric.range.upperBound]
        let inputs = metric.inputs.map(\.rawValue)
        let features = metric.allFeatures.map { "\($0.extractor)/\($0.preprocessing)" }
        json = [
            "id": metric.id, "title": metric.title, "unit": metric.unit, "direction": metric.direction,
            "source": metric.source, "version": metric.version, "range": range, "inputs": inputs,
            "features": features,
        ]
        cells = [
            metric.id, metric.title, range.map { String(format: "%g", $0) }.joined(separator: " … "),
            metric.direction.rawValue, (["video"] + inputs).joined(separator: ", "),
            features.joined(separator: ", "),
        ]
        details = ["version: \(metric.version)", "unit: \(metric.unit)", "source: \(metric.source)"]
    }

    /// How the list describes a model.
    private struct ModelText {
        var id: String
        var title: String
        var summary: String
        var source: String
        var sizes: [String]
    }

    /// The entry of the small model, which has ConsistI2V's code and options with weights of its own.
    fileprivate static var smallModel: Listed {
        let about = ModelText(
            id: ChosenGenerator.smallModel, title: "small model",
            summary: "built in and quick, but only moves the camera", source: "this project", sizes: ["small"]
        )
        return Listed(ConsistI2VGenerator.self, about)
    }

    fileprivate init(_ generator: any BundledGenerator.Type) {
        let descriptor = generator.descriptor
        let about = ModelText(
            id: descriptor.id, title: descriptor.title, summary: descriptor.summary,
            source: descriptor.source,
            sizes: GeneratorSize.allCases.map(\.rawValue))
        self.init(generator, about)
    }

    private init(_ generator: any BundledGenerator.Type, _ about: ModelText) {
        let networks = generator.descriptor.networks
        let options = generator.options.map { option -> JSONObject in
            [
                "name": "--" + option.name, "value": "\(option.kind)", "help": option.help,
                "default": option.defaultValue,
            ]
        }
        json = [
            "id": about.id, "title": about.title, "summary": about.summary, "source": about.source,
            "networks": networks, "sizes": about.sizes, "options": options,
        ]
        cells = [
            about.id, about.title, about.summary, networks.joined(separator: ", "),
            about.sizes.joined(separator: ", "),
        ]
        details =
            ["source: \(about.source)"]
            + generator.options.map { option in
                "--\(option.name): \(option.help) " + (option.defaultValue.map { "[\($0)]" } ?? "")
            }
    }

    fileprivate init(_ definition: TestSetDefinition) {
        let rules = definition.protocolSettings
        let categories = definition.categories
        let dataset = definition.dataset
        // What must be given with `--data`; the user's files decide how many samples there are.
        let (samples, needs): (Int?, String) =
            switch definition.source {
            case .procedural: (categories.compactMap(\.clips).reduce(0, +), "nothing")
            case .manifest: (nil, "nothing")
            case .user: (nil, "your files")
            case .dataset: (dataset?.count ?? dataset?.release, "the data set")
            }
        let main = definition.id == "folder" ? MetricInfo.usualIDs : []
        let metrics = (main + definition.metrics + (definition.imageMetrics ?? [])).uniqued()
        json = [
            "id": definition.id, "title": definition.title, "version": definition.version,
            "summary": definition.summary,
            "samples": ExplicitNull(value: samples), "needs": needs, "frames": rules.frames,
            "size": [rules.width, rules.height], "frames_per_second": rules.framesPerSecond,
            "metrics": metrics, "categories": categories.map(\.id),
            "homepage": ExplicitNull(value: dataset?.homepage),
        ]
        cells = [definition.id, definition.title, definition.version, samples.map(String.init) ?? "–", needs]
        details =
            [
                definition.summary,
                "protocol: \(rules.frames) frames of \(rules.width)×\(rules.height) at \(rules.framesPerSecond) fps",
                "metrics: \(metrics.joined(separator: ", "))",
            ] + (categories.isEmpty ? [] : ["categories: \(categories.map(\.id).joined(separator: ", "))"])
            + (dataset.map { ["dataset: \($0.homepage)"] } ?? [])
    }
}
