import Analysis
import Metrics
import Testing

@Suite struct MetricTraitTests {
    @Test(arguments: [
        ("subject_consistency", "subject_consistency"), ("fvd", "fvd@i3d-tats"), ("psnr", "psnr"),
    ])
    func anImportedMetricIsJudgedLikeItsNamesake(name: String, builtIn: String) throws {
        let imported = MetricInfo(
            id: "\(name)@external", version: 1, title: name, direction: .higher, source: "a table")
        let traits = imported.withRegisteredTraits.traits
        let expected = try MetricRegistry.metric(builtIn).descriptor.traits
        #expect(traits.margin == expected.margin)
        #expect(traits.margin != imported.traits.margin)
        #expect(traits.rewards == expected.rewards)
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
