import AnalysisTestSupport
import Foundation
import Reports
import Testing

@Suite("Factors from the names of models")
struct FactorGuessTests {
    private func makeVariants(_ names: String) -> [Variant] {
        names.components(separatedBy: "|").map { Variant(id: $0) }
    }

    private func factors(_ variants: [Variant]) -> String {
        Design(FactorGuess(variants).variants).factors.map {
            "\($0.name) \($0.kind.rawValue) \($0.levels.map(\.name).joined(separator: "/"))"
        }.joined(separator: "; ")
    }

    @Test(arguments: [
        ("full|wo_scond|wo_frameinit", "FrameInit component on/off; S.Cond component on/off"),
        ("no_depth|ours|no-flow", "depth component on/off; flow component on/off"),
        ("Mine|Mine w/o temporal attention", "temporal attention component on/off"),
        ("full-videos|wo_a-videos", "a component on/off"), ("with_saf|wo_saf", "saf component on/off"),
        ("cfg=12-videos|cfg=1.5-videos", "cfg setting 1.5/12"),
        ("w.SAF|w.o.SAF", "SAF component on/off"),
        ("net_full|net_wo_a|net_wo_b|net_wo_a_b", "a component on/off; b component on/off"),
        ("full|wo_a|wo_a_wo_b", "a component on/off; b component on/off"),
        ("full|wo_cross|wo_cross_attn", "cross component on/off; cross_attn component on/off"),
        ("full|wo_a|seine", "model model full/seine; a component on/off"),
        ("cfg=12,ema=True|cfg=1.5,ema=True|cfg=12,ema=False", "cfg setting 1.5/12; ema component True/False"),
        ("lr=1e-4_num_steps=25|lr=2e-4_num_steps=50", "lr setting 1e-4/2e-4; num_steps setting 25/50"),
        ("a_shift=-1|a_shift=2|b_shift=-1|b_shift=2", "model model a/b; shift setting -1/2"),
        ("steps=10|steps=25|steps=50", "steps setting 10/25/50"),
        ("step_2000|step_10k|step_1000", "step checkpoint 1000/2000/10000"),
        ("epoch=3|epoch=1|epoch=2", "epoch checkpoint 1/2/3"),
        ("epoch=0-step=500|epoch=1-step=1000|epoch=2-step=1500", "step checkpoint 500/1000/1500"),
        ("epoch=0-step=50|epoch=0-step=100|epoch=1-step=150", "step checkpoint 50/100/150"),
        ("w=2,h=1,cfg=1|w=4,h=3,cfg=1|w=2,h=1,cfg=7|w=4,h=3,cfg=7", "w setting 2/4; cfg setting 1/7"),
        ("500|1000|1500", "step checkpoint 500/1000/1500"),
        ("steps_1000|steps_2000|steps_3000", "step checkpoint 1000/2000/3000"),
    ])
    func unambiguousNamesAreRead(names: String, expected: String) {
        #expect(factors(makeVariants(names)) == expected)
        #expect(FactorGuess(makeVariants(names)).notes.count == 1)
    }

    @Test(arguments: [
        "0|1|2|3", "steps10|steps25|steps50", "cfg1_step10|cfg1_step25|cfg1_step50|cfg7_step10",
        "step_1000|step_2000", "baseline|wo_a|seine", "wo_a|wo_b", "full|noise|wonder", "a=1|b=2",
        "full|wo_a|no_a",
    ])
    func otherNamesStayModels(names: String) {
        let guess = FactorGuess(makeVariants(names))
        let baselines = guess.variants.count { $0.isGuessedBaseline == true }
        #expect(guess.variants.map(\.model) == makeVariants(names).map(\.model))
        #expect(guess.variants.map(\.settings) == makeVariants(names).map(\.settings))
        #expect(guess.notes.count == baselines)
    }

    @Test func aStatedBaselineIsTheFullModelOnlyIfNoOtherCouldBe() {
        var variants = makeVariants("mine|wo_a")
        variants[0].isBaseline = true
        #expect(factors(variants) == "a component on/off")
        #expect(factors(variants + makeVariants("seine")) == "")
    }

    @Test func aSecondGuessChangesNothingAndExtendsASeries() {
        let recorded = FactorGuess(makeVariants("step_1|step_2|step_3|full|wo_a|x=1|x=2")).variants
        #expect(FactorGuess(recorded).variants == recorded)
        #expect(factors(Array(recorded.prefix(3)) + makeVariants("step_4")) == "step checkpoint 1/2/3/4")
    }

    @Test(arguments: [
        ("ours|my_baseline", ["my_baseline"]), ("ours|base", ["base"]), ("ours|seine", []), ("baseline", []),
        ("full|wo_cfg|wo_baseline_loss", []),
    ])
    func aBaselineIsGuessedFromItsName(names: String, expected: [String]) {
        let guess = FactorGuess(makeVariants(names))
        #expect(guess.variants.filter { $0.isGuessedBaseline == true }.map(\.id) == expected)
        #expect(guess.notes.count { $0.contains("--baseline") } == expected.count)
    }

    @Test func recordedFactorsAreNotGuessedAgain() throws {
        var content = VerdictContent.make(makeVariants("full|wo_a"), samples: 2) { _, _, _ in 0.5 }
        #expect(try Report(content).design.factors.count == 1)
        content.hasRecordedFactors = true
        #expect(try Report(content).design.factors.isEmpty)
    }

    /// The score of a variant falls by 0.02 without the first component and by 0.06 without the third.
    private func report(_ variants: [Variant], rows: [Ablation]) throws -> Report {
        let toggles = Dictionary(uniqueKeysWithValues: zip(variants.map(\.id), rows))
        return try Report(
            VerdictContent.make(variants, samples: 16) { variant, _, sample in
                let row = toggles[variant.id] ?? Ablation()
                let position = Double(Ablation.factorialRows.firstIndex(of: row) ?? 0)
                let loss = (row.frameInit ? 0 : 0.02) + (row.spatialConditioning ? 0 : 0.06)
                return 0.9 - loss + 0.002 * sin(Double(sample) * (1 + position))
            })
    }

    @Test(arguments: [Ablation.paperRows, Ablation.factorialRows])
    func foldersGiveThePageOfAGeneratedAblation(rows: [Ablation]) throws {
        let generated = try report(VerdictContent.variants(rows), rows: rows)
        let names = rows.map { row in
            let absent = zip(["frameinit", "tcond", "scond"], Ablation.Component.allCases).filter { !row[$1] }
            return absent.isEmpty ? "full" : "wo_" + absent.map(\.0).joined(separator: "_")
        }
        let folders = try report(names.reversed().map { Variant(id: $0) }, rows: rows.reversed())

        #expect(folders.content.variants.map(\.id) == names)
        #expect(FirstPage(folders).marks() == FirstPage(generated).marks())
        #expect(folders.allFindings == generated.allFindings)
        #expect(folders.allFindings.dropFirst(2).first?.hasPrefix("S.Cond helps") == true)
        #expect(FirstPage(folders).claims.map(\.test) == FirstPage(generated).claims.map(\.test))
        #expect(
            folders.comparisons.effects.map(\.assessment) == generated.comparisons.effects.map(\.assessment))
        #expect(folders.comparisons.effects.count == (rows.count == 8 ? 7 : 0))
    }

    @Test func marksAndStoppingFollowAStatedBaseline() throws {
        var models = makeVariants("a|b|c")
        models[1].isBaseline = true
        let means = ["a": 0.8, "b": 0.85, "c": 0.9]
        let report = try Report(
            VerdictContent.make(models, samples: 16) { variant, _, sample in
                means[variant.id, default: 0] + 0.002 * sin(Double(sample) * means[variant.id, default: 0])
            })
        let table = MainTable(whole: report)
        #expect(table.variants.map(\.id) == ["b", "a", "c"])
        #expect(table.variants.map { table.mark(table.measures[0], $0) } == [nil, .worse, .better])

        let rule = StoppingRule(metrics: ["quality"], variants: models, seed: 0, order: [])
        #expect(rule.pairs.map { $0.variant + $0.baseline } == ["ab", "cb"])
    }
}
