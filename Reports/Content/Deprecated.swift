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
