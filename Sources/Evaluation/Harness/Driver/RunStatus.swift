import Foundation
import Planning
import Reports
import Results
import Statistics
import Store
import StoredWork

/// A snapshot of a run's progress and results, read from its database by another process.
package struct RunStatus: Sendable {
    /// The progress of one stage of the work, counted in videos.
    package struct Stage: Sendable, Equatable {
        package var name: String
        package var done: Int
        /// The number of videos that could not be made. They are included in `done`.
        package var failed: Int
        package var total: Int
        /// The remaining time for one worker, from the mean time of a video. It is nil if no video has been timed yet.
        package var secondsLeft: Double?
    }

    package struct Video: Sendable {
        package var id: Int64
        package var key: ReportContent.VideoKey
        package var path: String
        /// Titles of metrics with their printed values.
        package var scores: [(metric: String, value: String)]
    }

    package let record: RunRecord
    package let stages: [Stage]
    package let newest: [Video]
    /// The report of the results so far.
    package let report: Report
    package let gallery: Gallery

    private static let newestCount = 8

    /// Reads the current state of a run.
    ///
    /// - Parameters:
    ///   - withPeople: whether the report evaluates the answers of a study, which takes a while.
    ///   - address: where a page finds a video, by its id and path.
    /// - Throws: `StoreError`, `RunnerError.damagedPlan`, `ReportError`.
    package init(
        store: Store, run: Int64, withPeople: Bool = false,
        address: (_ video: Int64, _ path: String) -> String = { $1 }
    ) throws {
        let stored = try StoredRun(store: store, run: run, status: nil)
        let videos = stored.runVideos
        record = stored.record
        report = try Report(try stored.content(withPeople: withPeople))
        let generatedVariants = Set(
            stored.plan.variants.indices.filter { stored.plan.variants[$0].kind == .generated })
        func stage(_ name: String, _ timing: String, _ all: [RunVideo], done: Int) throws -> Stage {
            let times = try store.seconds(ofStage: timing)
            let mean = Summary(all.compactMap { times[$0.id] })?.mean
            let left = all.count - done
            return Stage(
                name: name, done: done, failed: all.count { $0.status == .failed }, total: all.count,
                secondsLeft: left == 0 ? 0 : mean.map { $0 * Double(left) })
        }
        let generatedVideos = videos.filter { generatedVariants.contains($0.variantIndex) }
        let scored = videos.filter { video in
            if stored.scores[video.id]?.isEmpty == false { return true }
            // A video that every metric skips counts as scored too.
            return video.file != nil
                && stored.plan.metrics.allSatisfy { stored.lack(of: $0, on: video) != nil }
        }
        var stages: [Stage] = []
        if !generatedVideos.isEmpty {
            let attempted = generatedVideos.count { $0.status != .planned }
            stages.append(try stage("Generate", "generate", generatedVideos, done: attempted))
        }
        if !stored.plan.metrics.isEmpty {
            let failedWithoutScores = videos.count { $0.status == .failed && stored.scores[$0.id] == nil }
            stages.append(try stage("Score", "score", videos, done: scored.count + failedWithoutScores))
        }
        self.stages = stages

        func path(_ video: RunVideo) -> String { store.absolute(video.file?.path ?? "") }
        // Generated videos are ordered by the dates of their files, and others by the order in which they were scored.
        let candidates =
            generatedVideos.isEmpty
            ? scored.filter { $0.file != nil }.reversed()
            : Self.newest(generatedVideos.filter { $0.file != nil }, path)
        let content = report.content
        let values = Dictionary(grouping: content.scores.filter { $0.value != nil }, by: \.video)
        newest = candidates.prefix(Self.newestCount).map { video in
            let key = stored.key(video)
            let scores = content.metrics.compactMap { metric in
                values[key]?.first { $0.metric == metric.id }
                    .map { (metric.title, NumberFormat.cell($0.value, of: metric)) }
            }
            return Video(id: video.id, key: key, path: path(video), scores: scores)
        }
        gallery = stored.gallery { _ in
            nil
        } path: { video in
            address(video.id, path(video))
        }
    }

    private static func newest(_ videos: [RunVideo], _ path: (RunVideo) -> String) -> [RunVideo] {
        videos.map { video in
            let file = URL(fileURLWithPath: path(video))
            let date = try? file.resourceValues(forKeys: [.contentModificationDateKey])
                .contentModificationDate
            return (video: video, date: date ?? Date.distantPast)
        }.sorted { $0.date > $1.date }.map(\.video)
    }
}
