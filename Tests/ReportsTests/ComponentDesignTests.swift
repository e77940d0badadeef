import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite("Designs and ranks follow from declarations")
struct ComponentDesignTests {
    private func variant(_ row: Ablation, of components: [ModelComponent]) -> Variant {
        var variant = Variant(id: row.title(of: "Model"))
        variant.model = "Model"
        variant.settings = components.map { component in
            let level = Ablation.level(isOn: row.has(component))
            var setting = VariantSetting(component.name, level, origin: .commandLine, level: level)
            setting.kind = .component
            return setting
        }
        return variant
    }

    /// Component k adds k + 1, and the first two together add 4 more. That gives each of them 2 more on average, and an
    /// interaction of 2.
    @Test(arguments: 2...5) func aFactorialDesignHasItsKnownEffects(count: Int) throws {
        let components = ["E", "D", "C", "B", "A"].prefix(count).map {
            ModelComponent($0, option: "no-\($0)")
        }
        let rows = Dictionary(
            uniqueKeysWithValues: components.factorialRows.map { ($0.title(of: "Model"), $0) })
        let variants = components.factorialRows.map { variant($0, of: components) }
        let content = VerdictContent.make(variants, samples: 12) { variant, _, sample in
            let present = components.indices.filter { rows[variant.id]?.has(components[$0]) == true }
            let synergy = present.starts(with: [0, 1]) ? 4 : 0
            return Double(present.reduce(0) { $0 + $1 + 1 } + synergy + sample)
        }

        let effects = try Report(content, bootstrap: .init(resamples: 200)).comparisons.effects
        #expect(effects.count == (1 << count) - 1)
        #expect(effects.prefix(count).map(\.components) == components.map { [$0.name] })
        let expected = [["E"]: 3.0, ["D"]: 4, ["C"]: 3, ["B"]: 4, ["A"]: 5, ["E", "D"]: 2]
        for effect in effects {
            #expect(
                abs(effect.assessment.difference - expected[effect.components, default: 0]) < 1e-9,
                "\(effect.components)")
        }
    }

    @Test(arguments: [true, false]) func aFrozenModelLeadsOnlyWhereStaticVideosAreNotRewarded(
        isRewarded: Bool
    ) throws {
        var metric = VerdictContent.metric("first_last_consistency")
        metric.declaredTraits = MetricTraits(family: isRewarded ? .inputImage : .realism, inputs: [])
        let means = ["frozen": 1.0, "good": 0.9, "poor": 0.8]
        var content = VerdictContent.make(
            means.keys.sorted().map { Variant(id: $0) }, metrics: [metric], samples: 16
        ) {
            variant, _, sample in means[variant.id].map { $0 - 0.001 * Double(sample % 3) }
        }
        content.timelines = content.scores.map(\.video).map { video in
            let events = video.variantID == "frozen" ? [VideoEvent(.freeze, frames: 1...15, strength: 2)] : []
            return .init(video: video, frames: 16, framesPerSecond: 8, events: events, series: [:])
        }

        let bold = try WrittenPage(content).tables[0].joined().filter { $0.hasPrefix("**") }
        #expect(bold.map { $0.contains("99.9") } == (isRewarded ? [] : [true]))
    }
}
