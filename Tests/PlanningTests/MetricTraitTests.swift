import Analysis
import Metrics
import Testing

@Suite struct MetricTraitTests {
    /// Otherwise a report that is decoded from JSON would be judged unlike the one that was written.
    @Test func theMetricsOfTheFrozenTableDeclareWhatItSays() {
        let all = MetricRegistry.all + MetricRegistry.standIns
        let released = all.map(\.descriptor.info).filter { metric in
            var undeclared = metric
            undeclared.declaredTraits = nil
            return undeclared.traits.margin != .percent(1)
        }
        #expect(released.count > 50)
        for metric in released {
            var undeclared = metric
            undeclared.declaredTraits = nil
            #expect(metric.traits == undeclared.traits, "\(metric.id)")
        }
    }

    @Test(arguments: [MetricFamily.inputImage, .realism])
    func aFrozenModelGetsNoRankInANewMetricOfConsistency(family: MetricFamily) throws {
        let metric = MetricDescriptor(
            id: "first_last_consistency", version: 1, family: family, title: "First-last consistency",
            range: -1...1,
            direction: .higher, features: [.dinoFloat], source: "this project"
        ).info
        #expect(metric.traits.rewards == (family == .inputImage ? [.staticVideos] : []))
    }
}
