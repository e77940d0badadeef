import I2VBenchKit
import Store
import Testing
import Workers

/// Workers are simulated: a video takes one second.
@Suite("The order in which workers get their videos")
struct WorkerScheduleTests {
    private struct Simulation {
        var videos: [RunVideo] = []
        var loads = 0
        var loadingFraction = 0.0
    }

    private struct SimulatedWorker {
        var model: Int?
        var usage = WorkerPool.Usage()
        var clock = 0.0
        var isDone = false
    }

    private static func order(variants: Int, samples: Int) -> [[RunVideo]] {
        (0..<samples).map { sample in
            (0..<variants).map {
                RunVideo(expected: "\(sample)", variantIndex: $0, seed: 0, id: Int64(sample * variants + $0))
            }
        }
    }

    /// - Parameters:
    ///   - announces: whether a worker says when it has loaded its model.
    ///   - turn: the number of samples after which the workers are to be ended; nil for no such turn.
    private func simulate(
        variants: Int, samples: Int, workers count: Int = 1, loading: Double = 20, announces: Bool = true,
        turn: Int? = nil, model: (Int) -> Int
    ) -> Simulation {
        let order = Self.order(variants: variants, samples: samples)
        var schedule = WorkerSchedule(order) { (model($0), 1) }
        schedule.beginTurn(
            through: Array(order.prefix(turn ?? samples).joined()), endsWorkers: turn != nil, loaded: [])
        var workers = Array(repeating: SimulatedWorker(), count: count)
        var result = Simulation()
        while let index = workers.indices.filter({ !workers[$0].isDone })
            .min(by: { workers[$0].clock < workers[$1].clock })
        {
            guard let video = schedule.next(for: index, usage: workers[index].usage)?.first else {
                workers[index].isDone = true
                continue
            }
            let loads = workers[index].model != model(video.variantIndex)
            if loads {
                workers[index].model = model(video.variantIndex)
                workers[index].usage = WorkerPool.Usage()
                result.loads += 1
            }
            let seconds = loads ? loading : 0
            workers[index].usage.add(
                videos: 1, loading: announces ? seconds : 0, working: announces ? 1 : 1 + seconds,
                includesLoading: loads && !announces)
            workers[index].clock += seconds + 1
            result.videos.append(video)
        }
        result.loadingFraction = Double(result.loads) * loading / workers.map(\.clock).reduce(0, +)
        return result
    }

    @Test(arguments: [1, 8]) func variantsOfOneModelAdvanceTogether(workers: Int) {
        let result = simulate(variants: 12, samples: 10, workers: workers) { _ in 0 }
        #expect(result.loads == workers)
        #expect(result.videos.map(\.id) == Array(0..<120))
    }

    @Test func aSmallSweepLoadsEachCheckpointOnce() {
        let result = simulate(variants: 12, samples: 100) { $0 }
        #expect(result.loads == 12)
        #expect(result.videos.count == 1200)
    }

    @Test(arguments: [1, 3], [true, false])
    func aLargeSweepSwitchesCheckpointsWhileLoadingStaysBelowFivePercent(workers: Int, announces: Bool) {
        let result = simulate(variants: 6, samples: 300, workers: workers, loading: 2, announces: announces) {
            $0
        }
        #expect(result.loadingFraction <= 0.05)
        #expect(result.videos.map(\.id).sorted() == Array(0..<1800))
        #expect(Set(result.videos.prefix(400).map(\.variantIndex)).count == 6)
    }

    @Test func workersTakeDifferentCheckpoints() {
        #expect(simulate(variants: 8, samples: 50, workers: 8) { $0 }.loads == 8)
    }

    @Test func spareWorkersShareACheckpoint() {
        #expect(simulate(variants: 2, samples: 50, workers: 8) { $0 }.loads == 8)
    }

    @Test func aWorkerThatIsEndedAfterItsTurnGoesOnUntilLoadingHasPaidOff() {
        let result = simulate(variants: 2, samples: 200, loading: 2, turn: 1) { _ in 0 }
        #expect(result.videos.count == 48)
    }
}
