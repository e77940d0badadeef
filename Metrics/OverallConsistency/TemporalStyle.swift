/// `overall_consistency` under another name: VBench computes it on prompts that ask for a camera movement or a speed.
///
/// Range: -1…1, higher is better.
/// Source: VBench, temporal_style.
package struct TemporalStyle: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "temporal_style", version: 1, family: .text, title: "Temporal style", range: -1...1,
        direction: .higher, inputs: [.prompt], features: [.viclipVideo8, .viclipText32],
        source: "VBench temporal_style"
    ).withTraits(margin: .points(1))

    package func score(_ clip: ClipFeatures) throws -> VideoScore { try OverallConsistency().score(clip) }
}
