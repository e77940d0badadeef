import Media
import Metrics
import Networks
import SharedCases
import Tensor
import TestSupport
import Testing

/// The long variants of metrics, against the short metrics of clips that are really cut out.
@Suite(.slow) struct LongVideoTests {
    @Test(arguments: [
        "subject_consistency@long", "background_consistency@long", "temporal_flickering@long",
        "motion_smoothness@long", "dynamic_degree@long", "appearance_style@long",
        "overall_consistency@long-2s",
    ])
    func everyClipIsScoredLikeAVideo(_ id: String) throws {
        let extractors = LongVideoCase.extractors()
        let long = try LongVideoCase.scores([id], of: LongVideoCase.frames, extractors)[0]
        let expected = try [0..<6, 6..<12, 7..<13].map {
            try LongVideoCase.scores(
                [String(id.prefix { $0 != "@" })], of: Array(LongVideoCase.frames[$0]), rate: 3, extractors)[
                    0
                ].value
        }
        #expect(long.parts["within"] ?? long.parts["clips"] == expected)
        #expect(long.parts["clip_starts"] == [0, 6, 7])
    }

    /// With demo weights, the mapping table is the identity.
    @Test func theSubjectIsAlsoComparedAcrossClips() throws {
        let extractors = LongVideoCase.extractors()
        let both = try LongVideoCase.scores(
            ["subject_consistency@long", "subject_consistency"], of: LongVideoCase.frames, extractors)
        #expect(extractors.forwardCounts == ["dino_vitb16": 13, "dinov2_vitb14": 3])
        let starts = try [0, 6, 7].map { try extractors.feature(.dinov2Frame, of: LongVideoCase.frames[$0]) }
        func cosine(_ one: Int, _ other: Int) -> Double {
            max(0, Cosine.of(starts[one], 0, starts[other], 0))
        }
        let across = (2 * cosine(1, 0) + cosine(2, 1) + cosine(2, 0)) / 4
        let within = try #require(both[0].parts["within"]).reduce(0, +) / 3
        #expect(abs(both[0].value - (within + across) / 2) < 1e-12)
    }
}
