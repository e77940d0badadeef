import Foundation
import Reports
import Statistics
import Testing

/// Reads the headline and the tables of random reports as text, and checks every sentence against the cells. A sentence of
/// an unknown form fails the test, so that new wording has to be checked, too.
@Suite struct HeadlinePropertyTests {
    private static let metrics = [
        VerdictContent.metric("alpha"), VerdictContent.metric("beta", .lower), VerdictContent.metric("gamma"),
    ]

    /// Random scores with effects that are absent, tiny, borderline or large, and sometimes missing videos.
    private struct Simulation {
        var random: SplitMix64

        mutating func uniform() -> Double { Double(random.next() >> 11) / 9_007_199_254_740_992 }

        mutating func pick<Value>(_ values: [Value]) -> Value {
            values[Int(uniform() * Double(values.count))]
        }

        mutating func report(_ systems: [System]) throws -> Report {
            let samples = pick([3, 6, 7, 8, 9, 12, 14])
            let missing = pick([0, 0, 0, 0.02, 0.08])
            let scatter = Dictionary(
                uniqueKeysWithValues: metrics.map { ($0.id, pick([0.002, 0.002, 0.06])) })
            var levels: [[String]: Double] = [:]
            for metric in metrics {
                let size = pick([0, 0.003, 0.03, 0.2])
                for system in systems { levels[[system.id, metric.id]] = 0.6 + size * pick([-1, 0, 0, 1]) }
            }
            var content = VerdictContent.make(systems, metrics: metrics, samples: samples) {
                system, metric, _ in
                let value = (levels[[system.id, metric.id]] ?? 0) + (scatter[metric.id] ?? 0) * uniform()
                return uniform() < missing ? nil : value
            }
            if uniform() < 0.3 { VerdictContent.addDistance(to: &content) { _ in 100 + 50 * uniform() } }
            content.margins = Margins(pick(["1%", "1%", "5%", "0.2", "1%,beta=10"]))
            return try Report(content, bootstrap: ClusterBootstrap(resamples: 200))
        }
    }

    private static let verdicts = ["better", "worse", "equivalent", "not enough data", "not tested"]

    /// The verdict in a cell, in the words of the table of contrasts.
    private func verdict(in cell: String) -> String {
        let text = cell.replacing("helps", with: "worse").replacing("harms", with: "better")
        return Self.verdicts.first { text.contains($0) } ?? "not tested"
    }

    private func sentences(_ paragraph: String) -> [String] {
        paragraph.replacing("Cond. ", with: "Cond.\u{A0}").components(separatedBy: ". ")
            .map { $0.replacing("\u{A0}", with: " ") }
    }

    private func metrics(in sentence: String) -> [String] {
        let text = sentence.replacing(#/within ±\S+( %)?( \([A-Z]+: [^)]*\))?/#, with: "")
        return ["ALPHA", "BETA", "GAMMA", "FID"].filter { text.contains($0) }
    }

    private func column(_ metric: String, of table: Table) -> Int? {
        table.columns.firstIndex { $0.title.hasPrefix(metric) }
    }

    // MARK: - Ablations

    @Test(arguments: 0..<80) func ablationsSayWhatTheirTablesShow(_ seed: UInt64) throws {
        var simulation = Simulation(random: SplitMix64(seed: seed))
        let subset = Ablation.factorialRows.filter { _ in simulation.uniform() < 0.6 }
        var rows = simulation.pick([
            Ablation.paperRows, VerdictContent.fiveVariants, Ablation.factorialRows, subset,
        ])
        if rows.count < 2 { rows = Ablation.paperRows }
        if simulation.uniform() < 0.3 { rows.reverse() }
        let report = try simulation.report(VerdictContent.variants(rows))
        guard let contrasts = report.table(titled: "Effect of removing") else {
            #expect(!report.headlineText.contains("Removing"))
            return
        }
        let effects = report.table(titled: "Main effects")
        let values = try #require(report.table(titled: "Ablation"))
        let components = contrasts.cellTexts.map { $0[0] }.uniqued()
        /// The main effect if the metric has one, otherwise all contrasts of the component.
        func cells(_ component: String, _ metric: String) -> [String] {
            let table = effects.flatMap { column(metric, of: $0) == nil ? nil : $0 } ?? contrasts
            guard let index = column(metric, of: table) else { return ["not tested"] }
            return table.cellTexts.filter { $0[0] == component }.map { verdict(in: $0[index]) }
        }
        var described: [String] = []
        for paragraph in report.headlineParagraphs {
            let all = sentences(paragraph)
            guard let component = components.first(where: { isTitle(all[0], of: $0) })
            else {
                for metric in all.filter({ $0.hasPrefix("Not tested") && !isAboutModels(paragraph) }).flatMap(
                    metrics)
                {
                    #expect(
                        components.flatMap { cells($0, metric) }.allSatisfy { $0 == "not tested" },
                        "\(paragraph)")
                }
                continue
            }
            described.append(component)
            let named = all.dropFirst().flatMap(metrics)
            #expect(named == named.uniqued(), "a metric has two verdicts: \(paragraph)")
            if all[0].contains("matters most") {
                #expect(paragraph.contains(" worse.") || paragraph.contains("harms"))
            }
            for sentence in all.dropFirst() {
                for metric in metrics(in: sentence) {
                    #expect(agrees(sentence, with: cells(component, metric)), "\(metric) in “\(sentence)”")
                }
                if effects == nil { checkValues(in: sentence, against: values) }
            }
            for metric in ["ALPHA", "BETA", "GAMMA"] where cells(component, metric).contains("worse") {
                #expect(named.contains(metric), "the loss in \(metric) is missing from “\(paragraph)”")
            }
        }
        let isUntested = report.headlineText.hasPrefix("Not enough data to test any component")
        #expect(described.sorted() == (isUntested ? [] : components.sorted()))
        if isUntested {
            #expect(
                contrasts.cellTexts.allSatisfy { $0.dropFirst(2).allSatisfy { $0.contains("not tested") } })
        }
    }

    private func isTitle(_ sentence: String, of component: String) -> Bool {
        sentence.contains("conditioning (\(component))")
            || component == "FrameInit" && ["FrameInit", "FrameInit matters most"].contains(sentence)
    }

    private func isAboutModels(_ paragraph: String) -> Bool {
        paragraph.contains(#/model|best|next: /#)
    }

    private func agrees(_ sentence: String, with cells: [String]) -> Bool {
        let has = Set(cells)
        if sentence.hasPrefix("Removing it makes") {
            let isLoss = sentence.contains(" worse")
            return has.contains(isLoss ? "worse" : "better") && !has.contains(isLoss ? "better" : "worse")
        }
        if sentence.hasPrefix("Depending on") { return has.isSuperset(of: ["better", "worse"]) }
        if sentence.contains("results are equivalent") { return has == ["equivalent"] }
        if sentence.hasPrefix("Not tested") { return has == ["not tested"] }
        return sentence.hasPrefix("There is not enough data") && has.isDisjoint(with: ["better", "worse"])
            && has != ["equivalent"]
    }

    /// The two values are in the metric's column, and change in the direction that the sentence says.
    private func checkValues(in sentence: String, against table: Table) {
        for match in sentence.matches(of: #/([A-Z]+) \(([0-9.]+) → ([0-9.]+)/#) {
            let printed = column(String(match.1), of: table).map { index in
                table.rows.map { $0[index].spans[0].plain }
            }
            #expect(printed?.contains(String(match.2)) == true, "\(sentence)")
            #expect(printed?.contains(String(match.3)) == true, "\(sentence)")
            let rises = Double(match.3) ?? 0 > Double(match.2) ?? 0
            #expect((rises == (match.1 == "BETA")) == sentence.contains(" worse"), "\(sentence)")
        }
    }

    // MARK: - Models

    @Test(arguments: 0..<80) func comparisonsOfModelsSayWhatTheirTablesShow(_ seed: UInt64) throws {
        var simulation = Simulation(random: SplitMix64(seed: 1000 + seed))
        let names = Array(["A", "B", "C", "D"].prefix(simulation.pick([2, 2, 3, 4])))
        let report = try simulation.report(names.map { System(id: $0) })
        let table = try #require(report.table(titled: "Paired differences"))
        guard report.content.rankedSystems.ranked.count > 1 else { return }
        /// The verdict on one model against another.
        func cell(_ one: String, _ other: String, _ metric: String) -> String {
            guard let row = table.cellTexts.first(where: { $0[0].hasPrefix(metric) }) else {
                return "not tested"
            }
            if let index = column("\(one) − \(other)", of: table) { return verdict(in: row[index]) }
            let back = column("\(other) − \(one)", of: table).map { verdict(in: row[$0]) } ?? "not tested"
            return ["better": "worse", "worse": "better"][back] ?? back
        }
        var named: [String] = []
        for sentence in sentences(report.headlineText)
        where sentence != "Not enough data to compare the models" {
            for metric in metrics(in: sentence) {
                named.append(metric)
                let ranked = report.aggregates.common[metric.lowercased()]?.systems ?? []
                func against(_ one: String) -> [String] {
                    ranked.filter { $0 != one }.map { cell(one, $0, metric) }
                }
                let subject = String(sentence.prefix(1))
                let all = Set(ranked.flatMap(against))
                let holds: Bool
                if sentence.contains(" is significantly best in ") {
                    holds = Set(against(subject)) == ["better"]
                } else if let match = sentence.firstMatch(of: #/ is better than (\d) other/#) {
                    let equivalent = sentence.firstMatch(of: #/equivalent to (.*?) within/#)?.1 ?? ""
                    let open = sentence.firstMatch(of: #/rank it above (.*)/#)?.1 ?? ""
                    holds =
                        against(subject).count { $0 == "better" } == Int(match.1)
                        && ranked.filter { equivalent.contains($0) }.allSatisfy {
                            cell(subject, $0, metric) == "equivalent"
                        }
                        && ranked.filter { open.contains($0) }.allSatisfy {
                            cell(subject, $0, metric).hasPrefix("not ")
                        }
                } else if sentence.contains("models are equivalent") {
                    holds = ranked.contains { Set(against($0)) == ["equivalent"] }
                } else if sentence.contains("not enough data to name a best model") {
                    holds = !ranked.contains { Set(against($0)) == ["better"] }
                } else if sentence.contains("not enough data to tell the models apart") {
                    holds = all.isSubset(of: ["not enough data", "not tested"])
                } else {
                    holds = sentence.hasPrefix("Not tested") && all.isSubset(of: ["not tested"])
                }
                #expect(holds, "\(metric) in “\(sentence)”: \(table.cellTexts)")
            }
        }
        #expect(named == named.uniqued(), "a metric has two verdicts: \(report.headlineText)")
        #expect(Set(named).isSuperset(of: ["ALPHA", "BETA", "GAMMA"]), "\(report.headlineText)")
    }
}
