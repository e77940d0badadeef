/// The outcome of a run: what is finished, failed and missing.
public struct RunOutcome: Sendable, Hashable, Codable {
    /// Id of the run in the store.
    public var run: Int64
    public var planHash: String
    /// Number of videos that the plan needs.
    public var videos = 0
    /// Number of finished videos.
    public var finishedVideos = 0
    /// Number of videos with every value that they can have; nil in outcomes of earlier versions.
    package var scoredVideos: Int?
    /// The number of finished generated videos, and the number of those that this command has made in any of its processes.
    package var videosOfGenerators: Int?
    package var newVideos: Int?
    /// Number of videos that could not be generated or read.
    public var failedVideos = 0
    /// Number of values that the plan needs and this machine can compute.
    public var scores = 0
    public var finishedScores = 0
    public var failedScores = 0
    /// Number of values without a required input, such as a prompt.
    public var skippedScores = 0
    /// Number of set values that could not be computed.
    public var failedSets = 0
    /// Number of reference videos that could not be used.
    public var failedReferences = 0
    /// Files and folders, perhaps with videos, that could not be opened; also among reference videos.
    public var unopenedFiles = 0
    /// Ids of metrics with missing weights.
    public var unavailableMetrics: [String] = []
    /// True if nothing is missing but values of `DefaultMetrics.added`.
    var lacksOnlyAddedMetrics: Bool?
    /// The work that this process did.
    public var work = Work()
    /// Whether the run was interrupted.
    public var isInterrupted = false

    /// The work of one process; zero if everything was finished before.
    public struct Work: Sendable, Hashable, Codable {
        public var generated = 0
        public var decoded = 0
        public var scored = 0
        /// Number of inputs per network: frames, pairs of frames, clips or prompts.
        public var forwards: [String: Int] = [:]
        /// The number of real clips that are included in `generated`.
        package var realClips = 0

        private enum CodingKeys: String, CodingKey { case generated, decoded, scored, forwards }

        package init(
            generated: Int = 0, decoded: Int = 0, scored: Int = 0, forwards: [String: Int] = [:]
        ) {
            self.generated = generated
            self.decoded = decoded
            self.scored = scored
            self.forwards = forwards
        }

        /// Whether everything was there already.
        public var isEmpty: Bool { self == Self() }
    }

    public init(run: Int64, planHash: String) {
        self.run = run
        self.planHash = planHash
    }

    /// Whether everything requested is finished.
    public var isComplete: Bool {
        finishedVideos == videos && failedScores == 0 && failedSets == 0
            && failedReferences == 0 && unopenedFiles == 0 && unavailableMetrics.isEmpty
            && finishedScores + skippedScores == scores
    }

    /// The exit code: 0, 2 (some samples or metrics are missing), 69 (no metric has its weights) or 130 (interrupted).
    public var exitCode: Int32 {
        if isInterrupted { return 130 }
        if isComplete || lacksOnlyAddedMetrics == true { return 0 }
        if !unavailableMetrics.isEmpty, scores == 0 { return 69 }
        return 2
    }
}
