import Accelerator
import Benchmarks
import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Media
import Reports
import Tensor
import Yams

extension SweepPlanReader {
    func settings(_ fields: PlanFields, _ generators: [NamedGenerator], device: Device) -> RunConfiguration {
        var run = RunConfiguration(.generate(suite: "", files: nil))
        run.generators = generators.map(\.choice)
        run.settings = settings(
            in: fields, weightsField: "generator_weights", origin: .plan, for: run.generators)
        check(run, generators, line: fields.line(of: "options"))
        run.studyOrigin = .plan
        run.study = study(fields, generators)
        run.seeds = seeds(fields)
        run.metrics = metrics(fields)
        run.untilDecided = fields.texts("until_decided")?.map { program($0.value) ?? $0.value } ?? []
        run.weights = fields.text("weights").flatMap { weights($0, "weights") }
        run.weightsOrigin = fields.line(of: "weights") == PlanProblem.commandLine ? .commandLine : .plan
        let values = fields.values(in: [.plan, .generating])
        if values["crf"] != nil, values["lossless"] != nil {
            problems.add(
                "crf cannot be combined with “lossless: true”; remove one", at: fields.line(of: "crf"))
        }
        run.apply(numbersAndFlags: values)
        run.compute = Compute(allowsWinograd: fields.flag("exact") != true, device: device)
        run.match = fields.word("match", of: SampleMatching.Choice.allCases.map(\.rawValue))
            .flatMap(SampleMatching.Choice.init(rawValue:))
        run.fitting.matchesSize = fields.flag("match_size") ?? false
        run.fitting.matchesLength = fields.flag("match_length") ?? false
        run.frames = frameOptions(fields)
        run.reportSettings.margins = margins(fields)
        run.reportSettings.omitsPublished = fields.flag("with_published") == false
        return run
    }

    private func margins(_ fields: PlanFields) -> Margins? {
        guard let entries = fields.texts("margin"), !entries.isEmpty else { return nil }
        for entry in entries where Margins(entry.value) == nil {
            problems.add("margin: expected \(Margins.expected), found “\(entry.value)”", at: entry.line)
        }
        return Margins.reading(entries.map(\.value).joined(separator: ","))
    }

    /// What one suite does differently from the rest of the plan.
    ///
    /// - Parameter common: what holds for all suites.
    func addSettings(
        _ fields: PlanFields, to entry: inout SweepPlan.SuiteEntry, _ generators: [NamedGenerator],
        common: RunConfiguration
    ) {
        entry.metrics = metrics(fields)
        entry.input.include = fields.texts("include")?.map(\.value) ?? []
        entry.input.exclude = fields.texts("exclude")?.map(\.value) ?? []
        entry.input.keyColumn = fields.text("key_column")?.value
        entry.input.promptColumn = fields.text("prompt_column")?.value
        if fields.node("ablations") != nil { entry.study = study(fields, generators) }
        guard let field = fields.node("options") else { return }
        entry.settings = options(field, origin: .suite, for: common.generators)
        var run = common
        run.settings += entry.settings
        check(run, generators, line: field.line)
    }

    /// Every seed once; a seed that stands there twice is a mistake.
    private func seeds(_ fields: PlanFields) -> [UInt64] {
        guard let texts = fields.texts("seeds") else { return [0] }
        var places: [UInt64: Int] = [:]
        var seeds: [UInt64] = []
        for text in texts {
            for part in text.value.split(separator: ",", omittingEmptySubsequences: false) {
                let found: [UInt64]
                do {
                    found = try SeedList.parse(String(part))
                    try Limits.require(
                        seeds.count + found.count, atMost: Limits.seeds, "seeds", of: "seeds", advice: "")
                } catch RunnerError.option {
                    problems.add("seeds: expected at most \(Limits.seeds) seeds, found more", at: text.line)
                    return seeds
                } catch {
                    problems.add(
                        "seeds: expected numbers such as 0, 0..2 or [1, 5, 9], found “\(text.value)”",
                        at: text.line)
                    break
                }
                if let twice = found.first(where: { places[$0] != nil }), let line = places[twice] {
                    problems.addRepeated("seeds: \(twice)", at: text.line, first: line)
                }
                for seed in found where places[seed] == nil {
                    places[seed] = text.line
                    seeds.append(seed)
                }
            }
        }
        return seeds
    }

    /// What every generator is compared with.
    private func study(_ fields: PlanFields, _ generators: [NamedGenerator]) -> Study {
        guard let names = fields.texts("ablations") else { return .single }
        for generator in generators {
            // A custom model is asked when its variants are planned.
            guard let descriptor = generator.choice.bundled?.descriptor, !descriptor.isAblatable,
                !descriptor.isControl
            else { continue }
            problems.add(
                "systems: “\(generator.choice.id)” does not support ablations; remove it or “ablations”",
                at: generator.line)
        }
        if generators.allSatisfy({ $0.choice.bundled?.descriptor.isControl == true }) {
            problems.add(
                "ablations: no model under “systems” supports them", at: fields.line(of: "ablations"))
        }
        var seen: [(study: Study, line: Int)] = []
        for name in names {
            guard let study = try? Study.ablation(name.value) else {
                problems.add(
                    "ablations: expected full, paper, factorial, or frameinit, tcond and scond joined by +, found “\(name.value)”",
                    at: name.line)
                continue
            }
            if let other = seen.first(where: { $0.study == study }) {
                problems.addRepeated("ablations: “\(name.value)”", at: name.line, first: other.line)
            }
            seen.append((study, name.line))
        }
        let rows = names.map(\.value)
        if let study = try? Study.ablation(rows.joined(separator: ",")) { return study }
        if problems.list.isEmpty {
            problems.add(
                "ablations: expected each variant once, found “\(rows.joined(separator: ", "))”",
                at: fields.line(of: "ablations"))
        }
        return .single
    }

    private func metrics(_ fields: PlanFields) -> [String]? {
        var seen: Set<String> = []
        return fields.texts("metrics")?.map { name in
            let isOurs = !MetricRegistry.ids(named: name.value).isEmpty
            let program = isOurs ? nil : program(name.value)
            if !isOurs, program == nil {
                problems.addUnknown("metric", name.value, MetricRegistry.names, at: name.line)
            }
            if !seen.insert(name.value).inserted {
                problems.add("metrics: “\(name.value)” is listed twice", at: name.line)
            }
            return program ?? name.value
        }
    }

    /// A word such as `demo`, or a path.
    func weights(_ text: Placed<String>, _ name: String) -> String? {
        let choice = WeightChoice(text.value, resolvingPaths: path)
        let missing = choice.sources.compactMap { source -> String? in
            guard case .path(let path) = source, PathKind(at: path) == nil else { return nil }
            return path
        }
        guard let path = missing.first else { return choice.description }
        if text.value.contains("/"), text.line != PlanProblem.commandLine {
            problems.add("\(name): \(path) does not exist (paths are relative to the plan)", at: text.line)
        } else if text.line == PlanProblem.commandLine {
            problems.add(
                "\(name): expected official, demo, synthetic or a path, but \(path) does not exist",
                at: text.line)
        } else {
            problems.addUnknown(
                "weights", (path as NSString).lastPathComponent, ["official", "demo", "synthetic"],
                at: text.line)
        }
        return nil
    }

    func devices(_ fields: PlanFields) -> DeviceList {
        guard let name = fields.text("device") else { return .cpu }
        do {
            return try DeviceList(name.value)
        } catch {
            problems.add("device: \(error)", at: name.line)
            return .cpu
        }
    }
}
