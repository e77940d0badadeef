import Analysis
import Testing

/// Failures with one reason are one line.
@Suite struct FailureGroupTests {
    private func failure(_ sample: String, _ cause: Reason, in stage: String = "clipsim")
        -> ReportContent.Failure
    {
        .init(video: .init(sample: sample, category: "all", variantID: "videos"), stage: stage, cause: cause)
    }

    private func reasons(_ failures: ReportContent.Failure...) -> [String] {
        FailureGroup.all(of: failures).map(\.reason)
    }

    /// Whatever files are called.
    @Test func filesAreNamedOnce() {
        let found = reasons(
            failure("a", .about("v/frames", .tooShort(for: nil, needed: 8, found: 3))),
            failure("b", .about("v/take 2: rain.mp4", .tooShort(for: nil, needed: 8, found: 5))))
        #expect(found == ["video too short: needs at least 8 frames, found 3–5."])
    }

    /// What looks like a file in the words of another program is none of ours.
    @Test func wordsAreNotCut() {
        let found = reasons(
            failure("a", "torch.cuda.Error: out of memory"), failure("b", "os.error: out of memory"))
        #expect(found == ["torch.cuda.Error: out of memory", "os.error: out of memory"])
    }

    @Test func aReasonThatAllShareIsToldAsItIs() {
        let reason = Reason.about("videos/prompts.json", "expected a prompt, found a number")
        #expect(reasons(failure("p", reason), failure("sun", reason)) == [reason.description])
    }

    @Test func errorCodesAreNoRanges() {
        let found = reasons(
            failure("a", .about("a", "decoder returned 137")), failure("b", "decoder returned 1"),
            failure("c", .about("c", "decoder returned 137")))
        #expect(found == ["decoder returned 137", "decoder returned 1"])
    }

    @Test func metricsThatFailAlikeShareALine() {
        let failures = ["a", "b"].flatMap { sample in
            ["flicker", "isim"].map {
                failure(sample, .about(sample, .tooShort(for: $0, needed: 2, found: 1)), in: $0)
            }
                + [failure(sample, .tooShort(for: "I3D", needed: 16, found: 1), in: "fvd")]
        }
        let groups = FailureGroup.all(of: failures)
        #expect(groups.map(\.stages) == [["flicker", "isim"], ["fvd"]])
        #expect(groups.allSatisfy { $0.videos.map(\.sample) == ["a", "b"] })
        #expect(groups[0].reason == Reason.tooShort(for: nil, needed: 2, found: 1).description)
        #expect(reasons(failures[0]) == [failures[0].reason])
    }
}
