import Statistics

// Earlier names, for the programs that use them.

extension ReportContent.SetGap {
    @available(*, deprecated, renamed: "init(system:metric:isFailure:cause:)")
    public init(system: String, metric: String, isFailure: Bool, reason: String) {
        self.init(system: system, metric: metric, isFailure: isFailure, cause: .other(reason))
    }
}

extension ReportContent.SetValue {
    @available(*, deprecated, message: "give a Statistics.SetValue")
    public init(
        system: String, metric: String, value: Double, videos: Int, vectors: Int,
        referenceVideos: Int? = nil, referenceVectors: Int? = nil, standardError: Double? = nil,
        biasCorrected: Double? = nil, limit: Double? = nil, limitError: Double? = nil, slope: Double? = nil,
        points: [Point] = [], warnings: [String] = [], blocks: [BlockValues] = [], pairing: String? = nil
    ) {
        var result = Statistics.SetValue(value: value, videos: videos, vectors: vectors)
        (result.referenceVideos, result.referenceVectors) = (referenceVideos, referenceVectors)
        (result.standardError, result.biasCorrected) = (standardError, biasCorrected)
        (result.limit, result.limitError, result.slope) = (limit, limitError, slope)
        (result.points, result.warnings, result.blocks) = (points, warnings, blocks.isEmpty ? nil : blocks)
        self.init(system: system, metric: metric, result, pairing: pairing)
    }
}

extension System {
    @available(*, deprecated, message: "compare with id, title and folderName")
    public func isCalled(_ name: String) -> Bool { [id, title, folderName].contains(name) }
}

@available(*, deprecated, message: "the report's comparisons tell who differs from whom")
extension Report {
    /// The best systems, and why some metrics have none.
    public struct Standings: Sendable {
        /// By metric: ids of the best system and of those that do not differ significantly from it.
        public var leaders: [String: Set<String>]
        /// Why some metrics have no best system, in sentences.
        public var undecided: [String]
    }

    public func standings(in metrics: [MetricInfo]) -> Standings {
        let leaders = ranking?.leaders ?? [:]
        return Standings(
            leaders: metrics.reduce(into: [:]) { $0[$1.id] = Set(leaders[$1.id]?.systems ?? []) },
            undecided: metrics.compactMap { metric in
                leaders[metric.id]?.undecided.map { "No best system for \(metric.title): \($0.text)." }
            })
    }
}

extension Timing {
    @available(
        *, deprecated,
        renamed: "init(stage:videos:seconds:peakMemory:flops:profiledFlops:repetitions:operations:)"
    )
    public init(
        name: String, videos: Int, seconds: Double, peakMemory: Int64? = nil, repetitions: Int? = nil,
        operations: Double? = nil
    ) {
        self.init(
            stage: name, videos: videos, seconds: seconds, peakMemory: peakMemory.map { Int($0) },
            repetitions: repetitions, operations: operations)
    }

    @available(*, deprecated, renamed: "stage")
    public var name: String {
        get { stage }
        set { stage = newValue }
    }
}

/// Lets programs read a stage's `peakMemory` as the `Int64` that it was; only a protocol can give one name two types.
public protocol ReportStage {}

extension Timing: ReportStage {}

extension ReportStage where Self == Timing {
    @available(*, deprecated, message: "it is an Int now")
    @_disfavoredOverload
    public var peakMemory: Int64? {
        get { (peakMemory as Int?).map { Int64($0) } }
        set { self[keyPath: \Timing.peakMemory as WritableKeyPath<Timing, Int?>] = newValue.map { Int($0) } }
    }
}
