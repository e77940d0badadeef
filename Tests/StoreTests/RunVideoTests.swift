import Foundation
import Store
import Testing

@Suite("Units of work")
struct RunVideoTests {
    let scratch: Scratch
    let store: Store

    init() throws {
        scratch = try Scratch()
        store = try Store(path: scratch.store)
    }

    @Test("A plan becomes a run with one video for every sample and variant")
    func registering() throws {
        let run = try store.register(exampleRequest())
        let videos = try store.videos(run: run)
        #expect(videos.map { "\($0.variantIndex)\($0.sample)\($0.seed)" } == ["0a0", "0b0", "1a0", "1b0"])
        #expect(videos.allSatisfy { $0.status == .planned && $0.file == nil })
    }

    @Test("The same plan continues its run and keeps what is finished")
    func again() throws {
        let run = try store.register(exampleRequest())
        let video = try #require(try store.videos(run: run).first).id
        try store.finish(video: video, file: exampleFile, timings: [])
        try store.finish(run: run, state: .partial)
        #expect(try store.register(exampleRequest()) == run)
        #expect(try store.run(run).state == .running)
        #expect(try store.videos(run: run).map(\.status) == [.finished, .planned, .planned, .planned])
        // One that was finished stays so, whatever becomes of the process that looks at it again.
        try store.finish(run: run, state: .finished)
        let finished = try store.run(run)
        #expect(try store.register(exampleRequest()) == run)
        try store.finish(run: run, state: .interrupted)
        #expect(try store.run(run) == finished)
    }

    @Test("Another plan shares the videos of equal samples and generators")
    func sharing() throws {
        let first = try store.register(exampleRequest())
        let second = try store.register(exampleRequest(planHash: "other"))
        #expect(first != second)
        #expect(try store.videos(run: first).map(\.id) == store.videos(run: second).map(\.id))
        // A plan that was never run finds them, too.
        let unknown = try store.videos(of: exampleRequest(planHash: "unknown"))
        #expect(Set(unknown) == Set(try store.videos(run: first)))
        #expect(try store.videos(of: exampleRequest(prompt: "a cat")).isEmpty)
        let changed = try store.register(exampleRequest(planHash: "third", prompt: "a cat"))
        #expect(
            Set(try store.videos(run: changed).map(\.id)).isDisjoint(
                with: try store.videos(run: first).map(\.id)))
    }

    @Test("A failure is recorded with its reason and can be followed by success")
    func failing() throws {
        let run = try store.register(exampleRequest())
        let video = try #require(try store.videos(run: run).first).id
        try store.fail(video: video, cause: "it's \"broken\"\n🎬")
        let failed = try store.outcome(video: video)
        #expect(failed.status == .failed && failed.cause == "it's \"broken\"\n🎬" && failed.file == nil)
        #expect(try store.rows("SELECT count(*) FROM failures") == ["1"])
        try store.finish(video: video, file: exampleFile, timings: [])
        let finished = try store.outcome(video: video)
        #expect(finished.status == .finished && finished.cause == nil && finished.file == exampleFile)
        #expect(try store.rows("SELECT count(*) FROM failures") == ["0"])
    }

    @Test(
        "A failure comes back as the value that it was",
        arguments: [
            Reason.about("a: b.mp4", .tooShort(for: "I3D", needed: 16, found: 3)),
            .noVideo(variantID: "A", number: 2),
            .about("c", "words: more words"), .otherSamples(testSet: "S"), .severalClips("a", "b"),
            .crashed(signal: "Aborted"), .changed(expected: "0a", found: "0b"),
            .leftOut(metric: "m", .plain(.notStatic)),
        ])
    func reasons(reason: Reason) throws {
        let run = try store.register(exampleRequest())
        try store.fail(video: try #require(try store.videos(run: run).first).id, cause: reason)
        let video = try #require(try store.videos(run: run).first)
        #expect(video.cause == reason && video.isAbsent == (reason == .noVideo(variantID: "A", number: 2)))
    }

    @Test("Another file is another answer: a run that has ended keeps its own, and no score is copied")
    func answers() throws {
        let score = ScoreRecord(
            metric: "flicker", version: 1, weights: "", provenance: "", status: .finished, value: 0.5)
        let first = try store.register(exampleRequest())
        let video = try store.videos(run: first)[0].id
        try store.finish(video: video, file: exampleFile, timings: [], origin: Origin(run: first))
        try store.finish(scoring: video, ScoredVideo(scores: [score]), origin: Origin(run: first))
        try store.finish(run: first, state: .finished)
        let second = try store.register(exampleRequest(planHash: "other"))
        #expect(try store.videos(run: second)[0].id == video)
        var other = exampleFile
        other.sha256 = "other"
        try store.finish(video: video, file: other, timings: [], origin: Origin(run: second))
        #expect(try store.videos(run: first)[0].file == exampleFile)
        #expect(try store.scores(run: first)[video] == [score])
        let renewed = try store.videos(run: second)[0]
        #expect(renewed.file == other && renewed.id != video)
        #expect(try store.rows("SELECT count(*) FROM score") == ["1"])
        // A later run has the newest answer.
        #expect(try store.videos(run: store.register(exampleRequest(planHash: "third")))[0] == renewed)
    }

    @Test("A finished plan with other weights is another run, whose work the next time finds again")
    func otherWeights() throws {
        let first = try store.register(exampleRequest())
        try store.finish(run: first, state: .finished)
        var request = exampleRequest()
        request.metrics[0].identity = "other"
        #expect(try !store.hasFinished(request))
        let second = try store.register(request)
        #expect(second != first)
        #expect(try Set(store.runs().map(\.planHash)) == ["plan"])
        try store.finish(run: second, state: .finished)
        #expect(try store.register(request) == second)
        #expect(try store.run(of: exampleRequest()) == first)
        #expect(try store.run(store.register(exampleRequest())).state == .finished)
        // Both are kept apart when stores are joined.
        let target = try Scratch()
        let joined = try Store(path: target.store)
        for _ in 0..<2 { try joined.copy(.shard, from: scratch.store) }
        #expect(
            try joined.rows("SELECT run, weights FROM run_metric WHERE position = 0") == [
                "1 | \"\"", "2 | \"other\"",
            ])
    }

    @Test("A claim excludes other openings of the store, and ends with them")
    func claiming() throws {
        let run = try store.register(exampleRequest())
        let videos = try store.videos(run: run).map(\.id)
        var other: Store? = try Store(path: scratch.store)
        #expect(store.claim(video: videos[0]) == .granted)
        #expect(store.claim(video: videos[0]) == .granted)
        guard case .held(let holder)? = other?.claim(video: videos[0]) else {
            Issue.record("another has claimed it")
            return
        }
        #expect(holder?.description == "process \(getpid()) on this machine")
        other?.release(video: videos[0])
        #expect(other?.claim(video: videos[0]) != .granted)
        #expect(other?.claim(video: videos[1]) == .granted)
        #expect(store.claim(video: videos[1]) != .granted)
        store.release(video: videos[0])
        #expect(other?.claim(video: videos[0]) == .granted)
        other = nil
        #expect(videos.allSatisfy { store.claim(video: $0) == .granted })
        try store.close()
        #expect(try FileManager.default.contentsOfDirectory(atPath: scratch.folder) == ["store.sqlite"])
    }

    @Test("Features come back bit for bit")
    func features() throws {
        let address = FeatureRecord.Address(extractor: "e", preprocessing: "p", kind: .prompt, content: "c")
        let elements: [Float] = [0, -0.0, Float(bitPattern: 3), .infinity, .greatestFiniteMagnitude, 0.1]
        let run = try store.register(exampleRequest())
        let video = try #require(try store.videos(run: run).first).id
        let extractor = ExtractorRecord(
            hash: "e", name: "clip", version: 1, weightsName: "w", weightsHash: "w", provenance: "synthetic",
            arithmetic: "fp32")
        #expect(try store.feature(address) == nil)
        try store.finish(
            scoring: video,
            ScoredVideo(
                extractors: [extractor],
                features: [FeatureRecord(address: address, elements: elements, rows: 2, columns: 3)]))
        let found = try #require(try store.feature(address))
        #expect(found.elements.map(\.bitPattern) == elements.map(\.bitPattern))
        #expect(found.rows == 2 && found.columns == 3)
        var other = address
        other.kind = .firstFrame
        #expect(try store.present([address, other]) == [address])
    }
}
