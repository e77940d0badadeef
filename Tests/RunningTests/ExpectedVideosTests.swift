import Records
import StoredWork
import Testing

@Suite struct ExpectedVideosTests {
    /// Each letter is a sample that the model has.
    @Test(arguments: [
        (["ab", "ab", "xy"], 0), (["ab", "ab", "xy", "xy"], 0), (["ab", "xy"], 0), (["ab", "a", "xy"], 1),
        (["ab", "ab", "ax"], 3), (["ab", ""], 2),
    ])
    func aModelLacksOnlyTheSamplesOfItsPartners(models: [String], missing: Int) {
        let samples = Set(models.joined()).sorted()
        var videos: [RunVideo] = []
        for (variantIndex, own) in models.enumerated() {
            for sample in samples {
                let isPresent = own.contains(sample)
                videos.append(
                    RunVideo(
                        id: Int64(videos.count), variantIndex: variantIndex, sample: String(sample), seed: 0,
                        status: isPresent ? .finished : .failed, isAbsent: !isPresent))
            }
        }
        #expect(videos.expected.count(where: \.isAbsent) == missing)
    }
}
