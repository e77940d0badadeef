import CONNXRuntime
import Tensor

/// One launch of a kernel that was written for one node of a graph.
package struct KernelLaunch: Sendable {
    package let source: String
    package let entry: String
    package let blocks: Int
    package let threads: Int
}

/// A recorded graph in which our own kernels take the place of all nodes that they can compute.
///
/// On a GPU, those nodes cost only the time to read and write their tensors. So a value that has an `ElementRule` is stored only if
/// it has to be, and is otherwise computed by each kernel that reads it. A bias, a gate or a rotation then takes no pass of its own.
package struct FusedGraph {
    private enum Step {
        /// An operation of ONNX Runtime.
        case library(Graph.Node)
        case elements(Graph.Node, ElementRule)
        case kernel(Graph.Node, KernelTemplate)

        var inputs: [String] {
            switch self {
            case .library(let node): node.inputs
            case .elements(_, let rule): rule.inputs
            case .kernel(_, let template): template.inputs.map(\.value)
            }
        }
    }

    private(set) var nodes: [Graph.Node] = []
    /// In the order of the attribute `index` of their nodes.
    package private(set) var launches: [KernelLaunch] = []

    private let graph: RecordedValues
    private let templates: KernelTemplates
    /// The rules of the values that are not stored.
    private var rules: [String: ElementRule] = [:]
    /// For each reshaped value that needs no computing, the stored one that has its elements.
    private var aliases: [String: String] = [:]
    /// An input may be a part of a tensor that an earlier graph has left on the GPU.
    private let unalignedValues: Set<String>

    /// A value with several readers is stored if each would otherwise read more than this many elements for one of its own.
    private static let mostRepeatedReads = 1.5

    package init(_ recorded: Graph, isHalf: Bool) {
        graph = RecordedValues(recorded)
        templates = KernelTemplates(graph: graph, elementBytes: isHalf ? 2 : 4)
        unalignedValues = isHalf ? [] : Set(recorded.inputs.map(\.name))

        let steps = neededSteps(for: recorded.outputs.map(\.name))
        let stored = storedValues(among: steps)
        for step in steps {
            switch step {
            case .library(let node): nodes.append(node)
            case .kernel(let node, let template): add(template, as: node.output)
            case .elements(let node, let rule): add(node, rule, isStored: stored.contains(node.output))
            }
        }
    }

    /// A kernel for a compound operation leaves the other nodes of its recording without a reader.
    private func neededSteps(for outputs: [String]) -> [Step] {
        var needed = Set(outputs)
        var steps: [Step] = []
        for node in graph.nodes.reversed() where node.outputs.contains(where: needed.contains) {
            let step: Step =
                if let template = templates.template(for: node) {
                    .kernel(node, template)
                } else if let rule = ElementRule.of(node, in: graph) {
                    .elements(node, rule)
                } else {
                    .library(node)
                }
            needed.formUnion(step.inputs)
            steps.append(step)
        }
        return steps.reversed()
    }

    private func storedValues(among steps: [Step]) -> Set<String> {
        var stored: Set<String> = []
        var readers: [String: Int] = [:]
        for step in steps {
            if case .library = step { stored.formUnion(step.inputs) }
            for input in step.inputs { readers[input, default: 0] += 1 }
        }
        // How many stored elements go into one of a value that is not stored.
        var reads: [String: Double] = [:]
        for case .elements(let node, let rule) in steps where !stored.contains(node.output) {
            let count = Double(graph.count(of: node.output))
            let total = rule.inputs.reduce(0) { total, input in
                total + reads[input, default: 1] * min(1, Double(graph.count(of: input)) / count)
            }
            if readers[node.output, default: 0] > 1, total > Self.mostRepeatedReads {
                stored.insert(node.output)
            } else {
                reads[node.output] = total
            }
        }
        return stored
    }

    private mutating func add(_ node: Graph.Node, _ rule: ElementRule, isStored: Bool) {
        if node.operation == "Reshape", rules[node.inputs[0]] == nil {
            var reshaping = node
            reshaping.inputs[0] = aliases[node.inputs[0]] ?? node.inputs[0]
            aliases[node.output] = reshaping.inputs[0]
            if isStored { nodes.append(reshaping) }
            return
        }
        rules[node.output] = rule
        guard isStored else { return }
        add(templates.pointwise(node.output), as: node.output)
        rules[node.output] = nil
    }

    private mutating func add(_ template: KernelTemplate, as output: String) {
        var functions = ValueFunctions(
            rules: rules, aliases: aliases, unalignedValues: unalignedValues, widest: templates.widest)
        for input in template.inputs { functions.define(input.name, as: input.value) }
        var inputs = functions.operands
        let sizes =
            [("THREADS", template.threads), ("OUTPUT", inputs.count)] + template.sizes.map { ($0, $1) }
        let lines =
            [
                "#define IS_HALF \(templates.elementBytes == 2 ? 1 : 0)",
                "constexpr int OPERANDS = \(inputs.count + template.launches.count);",
                String(decoding: PackageResources.common_cuh, as: UTF8.self),
            ] + sizes.map { "constexpr int \($0) = \($1);" } + template.declarations + functions.lines
        let source = (lines + [String(decoding: template.file, as: UTF8.self)]).joined(separator: "\n")

        for (position, launch) in template.launches.enumerated() {
            let result = position == template.launches.count - 1 ? output : "\(output).\(launch.entry)"
            nodes.append(
                Graph.Node(
                    operation: "Kernel", domain: OX_KERNEL_DOMAIN, inputs: inputs, output: result,
                    attributes: [("index", .integer(launches.count)), ("shape", .integers(launch.shape))]))
            launches.append(
                KernelLaunch(
                    source: source, entry: launch.entry, blocks: launch.blocks, threads: template.threads))
            inputs.append(result)
        }
    }
}

/// The functions through which one kernel reads values. They are numbered, so that equal layers get equal source text.
private struct ValueFunctions {
    let rules: [String: ElementRule]
    let aliases: [String: String]
    let unalignedValues: Set<String>
    let widest: Int

    /// The stored values that the functions read.
    private(set) var operands: [String] = []
    private(set) var lines: [String] = []
    private(set) var names: [String: String] = [:]

    mutating func define(_ name: String, as value: String) {
        let source = function(for: value)
        lines.append("VALUE(\(name), \(widest), \(source)<N>(o, i))")
    }

    private mutating func function(for given: String) -> String {
        let value = aliases[given] ?? given
        if let name = names[value] { return name }
        let expression: String
        let run: Int
        if let rule = rules[value] {
            expression = rule.expression(rule.inputs.map { function(for: $0) })
            run = greatestCommonDivisor(rule.run, widest)
        } else {
            expression = "load<N>(o.at[\(operands.count)], i)"
            run = unalignedValues.contains(value) ? 1 : widest
            operands.append(value)
        }
        let name = "value\(names.count)"
        names[value] = name
        lines.append("VALUE(\(name), \(run), \(expression))")
        return name
    }
}
