import Benchmarks
import Checkpoints
import Generators
import HarnessTestSupport
import I2VBenchKit
import Synchronization
import Testing

@Suite("Progress within a video")
struct StepProgressTests {
    private final class Recorder: NoteObserver {
        let reports = Mutex<[StepProgress]>([])

        func receive(_ progress: StepProgress) { reports.withLock { $0.append(progress) } }
        func receive(_ note: Note) {}
        func receive(_ time: ScoringTime) {}
        func begin(_ stage: RunStage, total: Int, done: Int) {}
        func advance(_ stage: RunStage, done: Int) {}
        func step(_ stage: RunStage, unit: String, step: Int, of steps: Int) {}
        func note(_ text: String) {}
        func end(_ stage: RunStage) {}
    }

    @Test func stepsCountAsPartsOfAllVideosInTheBatch() {
        #expect(StepProgress(label: "", videos: 4, step: 25, steps: 49).finishedVideos == 2)
        // The frames are still to be decoded.
        #expect(StepProgress(label: "", step: 49, steps: 49).finishedVideos == 0.98)
    }

    @Test func theEstimateCountsOnlyUntilAStepIsTimed() {
        var progress = StepProgress(label: "", videos: 2, steps: 50)
        #expect(progress.secondsLeft(estimatePerVideo: nil) == nil)
        #expect(progress.secondsLeft(estimatePerVideo: 300) == 600)

        progress.step = 10
        progress.seconds = 440
        #expect(progress.secondsLeft(estimatePerVideo: 300) == 41.0 * 44)
    }

    @Test func aRunReportsEveryStepFromTheStart() throws {
        let bench = try Bench()
        var configuration = RunConfiguration(.generate(testSet: "demo", files: nil))
        configuration.limit = 2
        configuration.batch = .copies(6)
        configuration.metrics = ["temporal_flickering"]
        configuration.generatorOptions = ["frames": .integer(3), "steps": .integer(2)]
        let resolved = try PlanResolver(suites: TestSetRegistry(), locator: .standard).resolve(configuration)
        let recorder = Recorder()
        _ = try Runner(resolved, store: bench.open(), videoRoot: bench.folder + "/videos", observer: recorder)
            .run()

        let reports = recorder.reports.withLock(\.self)
        #expect(reports.map(\.step) == [0, 1, 2])
        #expect(reports.map(\.videos) == [2, 2, 2])
    }
}
