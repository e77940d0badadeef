import Store
import Testing

@Suite("Weights that were labelled official without being verified")
struct WeightLabelTests {
    private func request(_ provenance: Provenance) -> RunRequest {
        var request = exampleRequest()
        let weights = WeightIdentity(provenance: provenance, name: "unet", sha256: "abc")
        let generator = GeneratorIdentity(id: "fake", version: 1, settings: [:], weights: [weights])
        request.variants = [Variant(id: "full", generator: generator, seeds: [0])]
        request.metrics = [
            MetricInfo(
                id: "subject", version: 1, title: "Subject", direction: .higher, source: "this test",
                weights: provenance, identity: "same")
        ]
        return request
    }

    @Test func aResumedRunKeepsItsVideosAndValuesAndCorrectsTheLabels() throws {
        let scratch = try Scratch()
        let store = try Store(path: scratch.store)
        let run = try store.register(request(.official))
        let videos = try store.videos(run: run).map(\.id)
        let score = ScoreRecord(
            metric: "subject", version: 1, weights: "same", provenance: "official", status: .finished,
            value: 0.5)
        try store.finish(scoring: videos[0], ScoredVideo(scores: [score]))

        #expect(try store.register(request(.unverified)) == run)
        #expect(try store.videos(run: run).map(\.id) == videos)
        func rows(_ query: String) throws -> [String] {
            try store.rows(query).map { $0.replacing("\"", with: "") }
        }
        #expect(try rows("SELECT provenance || ' ' || value FROM score") == ["unverified 0.5"])
        #expect(try rows("SELECT provenance FROM run_metric") == ["unverified"])
        #expect(
            try rows("SELECT provenance FROM generator WHERE identity NOT LIKE '%official%'") == [
                "unverified"
            ])
    }
}
