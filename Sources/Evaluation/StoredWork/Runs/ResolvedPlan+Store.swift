import Analysis
import Benchmarks
import Generators
import Hashing
import Media
import Metrics
import Planning
import Store
import Tensor
import Workers

// Converts a plan to the records of a database, and looks up its videos there.
extension ResolvedPlan {
    package func request(_ environment: RunEnvironment) throws -> RunRequest {
        var machine = environment.machine
        machine.accelerator = Compute.current.device.runner?.details
        var request = RunRequest(
            planHash: try plan.hash, plan: try CanonicalJSON.text(plan),
            testSet: TestSetRecord(
                name: plan.testSet.id, version: plan.testSet.version, hash: plan.testSet.hash,
                title: plan.testSet.title, frames: plan.testSet.settings.frames,
                width: plan.testSet.settings.width, height: plan.testSet.settings.height,
                framesPerSecond: plan.testSet.settings.framesPerSecond),
            samples: samples, variants: plan.variants, encoding: plan.encoding,
            arithmetic: plan.arithmetic, metrics: plan.metrics,
            codeVersion: environment.codeVersion, machine: try CanonicalJSON.text(machine))
        request.omittedVideos = plan.omittedVideos
        return request
    }

    /// Returns the path of a video's file.
    ///
    /// - Throws: `Reason.noVideo`.
    package func path(of video: RunVideo, in store: Store) throws -> String {
        guard case .files(let videos) = sources[video.variantIndex].producer else {
            return video.file.map { store.absolute($0.path) } ?? ""
        }
        return try videos.path(sample: video.sample, number: video.seed)
    }

    /// Whether a video was generated, and has to be generated again.
    ///
    /// - Parameter spareFolders: other folders of the same results, from which a deleted video is restored.
    package func hasLost(_ video: RunVideo, in store: Store?, spareFolders: [String]) throws -> Bool {
        guard plan.variants[video.variantIndex].kind != .imported, let file = video.file,
            try store?.lacksFile(of: video) == true
        else { return false }
        return !spareFolders.contains { (try? FileHash.of("\($0)/\(file.path)")) == file.sha256 }
    }

    /// Whether the scores of custom metrics in another database were made by the code that this plan runs.
    package func hasSameCustomMetrics(asStoreAt path: String) -> Bool {
        guard !customMetrics.isEmpty else { return true }
        guard let records = try? Store(path: path, access: .readOnly).programs() else { return false }
        return customMetrics.allSatisfy { $0.code.adopt(records) }
    }
}

extension RunPlan {
    package var version: ExperimentRequest.Version {
        get throws {
            // The weights count by their contents, in the generators and columns. Their path changes when the project moves.
            var portable = self
            portable.weights = ""
            let columns = metrics.filter { $0.unavailable == nil }.map(\.column)
            return try ExperimentRequest.Version(
                key: SHA256.hex(of: ([portable.hash] + columns).joined(separator: "\n").utf8), planHash: hash,
                columns: columns, generators: variants.map { try $0.generatorHash(arithmetic: arithmetic) },
                plan: CanonicalJSON.text(self))
        }
    }
}

extension RunRecord {
    /// Reads the stored plan.
    ///
    /// - Throws: `RunnerError.damagedPlan`.
    package func decodedPlan() throws -> RunPlan {
        do {
            return try RunPlan(stored: plan)
        } catch {
            throw RunnerError.damagedPlan(run: id, found: error.readableDescription)
        }
    }
}

extension Store {
    /// Records what a program has loaded. This comes before any of its results.
    package func save(_ code: ProgramCode) throws {
        try code.save { try save($0.record, packages: $0.packages) }
    }

    /// Records which stored results a plan's programs go on with.
    package func saveCode(of resolved: ResolvedPlan) throws {
        let codes = resolved.programs.map(\.code)
        guard let edits = codes.first?.harmlessEdits else { return }
        try together {
            try save(edits)
            for code in codes where code.hasResults { try save(code) }
        }
    }
}

extension PlannedRatings {
    /// Returns a video's score in each metric, which is the mean over its raters.
    package func scores(of video: RunVideo) -> [ScoreRecord] {
        let judged = Dictionary(grouping: entries(of: video)) { CustomMetric.id($0.metric) }
        return infos.map { metric in
            guard let values = judged[metric.id]?.map(\.value) else {
                return ScoreRecord(metric, status: .skipped, reason: "the table has no value for this video")
            }
            let mean = values.reduce(0, +) / Double(values.count)
            return ScoreRecord(metric, status: .finished, value: mean, parts: ["judges": values])
        }
    }
}
