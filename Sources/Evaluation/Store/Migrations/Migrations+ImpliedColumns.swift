internal import Foundation
internal import GRDB

/// Reconstructs the carried columns of a run from before the format `11-keys`, which did not store them.
///
/// A *carried column* is a metric that a run's report showed although an earlier run had computed it. If run 1 computed
/// `psnr` and run 2 computed `ssim` for the same videos, the report of run 2 had both columns. A metric was carried if the
/// earlier run, the *source*, had scored more than half of the same files with the same inputs (prompt, image and so on).
struct ImpliedColumns {
    private struct StoredPlan: Decodable {
        struct Reference: Decodable {
            var hash: String
        }

        var metrics: [MetricInfo]
        var reference: Reference?
    }

    private struct Video {
        var id: Int64
        var variant: Int
        var label: String
        var sample: String
        var sha256: String
        var inputs = VideoInputs()
        /// Whether the video's path contains its prompt. Such a prompt may have been guessed from the file name, so it need
        /// not equal the prompt of the source.
        var isNamedAfterPrompt = false
    }

    private struct Run {
        var id: Int64
        var planText: String
        var plan: StoredPlan
        var videos: [Video]

        /// Returns the sorted hashes of a variant's files, which are equal for variants with the same files.
        func contents(of variant: Int) -> [String] {
            videos.filter { $0.variant == variant }.map(\.sha256).sorted()
        }
    }

    private let run: Int64
    private let database: Database

    init(of run: Int64, in database: Database) {
        self.run = run
        self.database = database
    }

    func all() throws -> [CarriedColumn] {
        let earlier = try Int64.fetchAll(
            database, sql: "SELECT id FROM run WHERE id < ? ORDER BY id DESC", arguments: [run])
        guard !earlier.isEmpty, let ownRun = try read(run) else { return [] }

        var columns: [CarriedColumn] = []
        for source in try earlier.compactMap(read) {
            let known = Set(columns.map(\.details.metric.id))
            let newMetrics = source.plan.metrics.filter { $0.unavailable == nil && !known.contains($0.id) }
            columns = try newMetrics.compactMap { try column($0, of: source, for: ownRun) } + columns
        }
        return columns
    }

    /// Reads a run. Returns nil for a damaged plan, which is reported when the run is read for a report.
    private func read(_ id: Int64) throws -> Run? {
        guard
            let text = try String.fetchOne(
                database, sql: "SELECT plan FROM run WHERE id = ?", arguments: [id]),
            let plan = try? CanonicalJSON.value(StoredPlan.self, text)
        else { return nil }
        let rows = try Row.fetchAll(
            database,
            sql: """
                SELECT video.id, run_video.variant, label, name, sha256, sample.prompt, sample.image_sha256,
                    instr(path, sample.prompt) > 0 AS is_named_after_prompt
                FROM run_video JOIN video ON video.id = run_video.video JOIN sample ON sample.id = video.sample
                JOIN variant ON (variant.run, variant.position) = (run_video.run, run_video.variant)
                WHERE run_video.run = ? AND sha256 IS NOT NULL ORDER BY run_video.variant, video.id
                """, arguments: [id])
        let videos = rows.map { row in
            var video = Video(
                id: row["id"], variant: row["variant"], label: row["label"], sample: row["name"],
                sha256: row["sha256"])
            video.inputs.prompt = row["prompt"]
            video.inputs.image = row["image_sha256"]
            video.isNamedAfterPrompt = row["is_named_after_prompt"] ?? false
            return video
        }
        return Run(id: id, planText: text, plan: plan, videos: videos)
    }

    private func column(_ metric: MetricInfo, of source: Run, for run: Run) throws -> CarriedColumn? {
        // The first versions did not record what a metric reads.
        let inputs = metric.inputs ?? MetricInput.allCases
        let readsReference = inputs.contains(.referenceSet) || inputs.contains(.realClip)
        if readsReference, let reference = run.plan.reference, let theirs = source.plan.reference,
            theirs.hash != reference.hash
        {
            return nil
        }

        let links = try Row.fetchAll(
            database,
            sql: "SELECT video, score FROM run_score WHERE run = ? AND metric = ? AND NOT is_carried",
            arguments: [source.id, metric.id])
        let theirScores: [Int64: Int64] = Dictionary(
            uniqueKeysWithValues: links.map { ($0["video"], $0["score"]) })
        let scoredVideosByHash = Dictionary(
            grouping: source.videos.filter { theirScores[$0.id] != nil }, by: \.sha256)

        var details = CarriedColumn.Details(metric: metric, sources: [.init(run: source.id)])
        details.metric.carriedFrom = "run \(source.id)"
        var scores: [Int64: Int64] = [:]
        for video in run.videos {
            var givenInputs = video.inputs
            if video.isNamedAfterPrompt { givenInputs.prompt = nil }
            let givenKinds = inputs.filter(givenInputs.has)
            let matchingVideos = (scoredVideosByHash[video.sha256] ?? []).filter { theirs in
                theirs.inputs.restricted(to: givenKinds) == givenInputs.restricted(to: givenKinds)
            }
            guard
                let theirs = matchingVideos.first(where: { $0.sample == video.sample })
                    ?? matchingVideos.first
            else {
                continue
            }
            scores[video.id] = theirScores[theirs.id]
            let inputsFromSource = theirs.inputs.restricted(to: inputs.filter { !givenKinds.contains($0) })
            if inputsFromSource != VideoInputs() { details.inputs[video.sample] = inputsFromSource }
        }
        let coversMostVideos = 2 * scores.count > min(run.videos.count, source.videos.count)
        guard coversMostVideos else { return nil }
        if metric.describesSets == true, try !copySetScores(of: source, for: run, into: &details) {
            return nil
        }

        var text = try CanonicalJSON.text(details)
        if readsReference {
            let withReference = """
                SELECT json_set(:text, '$.reference', json_extract(:plan, '$.reference'), '$.realClips', json_extract(:plan, '$.realClips'))
                """
            text =
                try String.fetchOne(
                    database, sql: withReference, arguments: ["text": text, "plan": source.planText]) ?? text
        }
        return try CarriedColumn(text, scores: scores)
    }

    /// Copies the source's values and failures of a distribution metric into `details`. Returns false if some variant of
    /// `run` has no variant with exactly the same files in the source.
    private func copySetScores(of source: Run, for run: Run, into details: inout CarriedColumn.Details) throws
        -> Bool
    {
        let metric = details.metric.id
        let sets = try Store.setScores(run: source.id, in: database).filter { $0.metric == metric }
        let failures = try Store.setFailures(run: source.id, in: database).filter { $0.metric == metric }
        let theirVariants = source.videos.uniqued(by: \.variant)
        for video in run.videos.uniqued(by: \.variant) {
            let variantsWithSameFiles = theirVariants.filter {
                source.contents(of: $0.variant) == run.contents(of: video.variant)
            }
            guard
                let theirs = variantsWithSameFiles.first(where: { $0.label == video.label })
                    ?? variantsWithSameFiles.first
            else {
                return false
            }
            for var set in sets where set.variantIndex == theirs.variant {
                set.variantIndex = video.variant
                details.sets.append(set)
            }
            for failure in failures where failure.variantIndex == theirs.variant {
                details.setGaps.append(
                    .init(subject: video.variant, reason: failure.cause.parts, isOmission: failure.isOmission)
                )
            }
        }
        return true
    }
}
