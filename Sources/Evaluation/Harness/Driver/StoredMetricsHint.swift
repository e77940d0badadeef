import Files
import Planning
import Store
import StoredWork

/// Names the metrics that earlier commands have computed for all videos of a run, and that its report does not show.
struct StoredMetricsHint {
    /// A stored score is reused only if these options have the same values.
    private static let inputOptions = [
        "--prompts", "--images", "--reference", "--weights", "--fps", "--crop", "--conditioning-frames",
        "--precision", "--metric-precision", "--device",
    ]

    private let shown: [MetricInfo]
    private var stored: [MetricInfo] = []
    private var differingOptions: [String] = []

    init(for plan: RunPlan, run: Int64, in store: Store) throws {
        shown = plan.metrics
        for (other, ids) in try store.otherMetrics(ofVideosOf: run) {
            let earlier = try store.run(other).decodedPlan()
            guard earlier.invocation.reportFolder == plan.invocation.reportFolder else { continue }
            let known = Set(stored.map(\.id))
            let further = earlier.metrics.filter {
                ids.contains($0.id) && !known.contains($0.id) && $0.canBeNamed
            }
            guard !further.isEmpty else { continue }

            stored += further
            differingOptions += Self.inputOptions.filter {
                earlier.invocation.request?.values(of: $0) != plan.invocation.request?.values(of: $0)
            }
        }
    }

    /// The hint for the user. It is nil if no further metrics are stored.
    var note: Note? {
        guard !stored.isEmpty else { return nil }
        let names = (shown + stored).map { $0.program ?? $0.id }.joined(separator: ",")
        let options = differingOptions.uniqued().joined(separator: " and ")
        let condition = options.isEmpty ? "" : ", given the \(options) of the earlier command"
        return .routine(
            "these videos also have scores of \(stored.map(\.id).joined(separator: ", ")); "
                + "`--metrics \(ShellText.quoted(names))` adds them without computing\(condition)")
    }
}

extension MetricInfo {
    /// Whether `--metrics` can request this metric. It cannot request imported scores, or a column that was carried over from
    /// an earlier run.
    fileprivate var canBeNamed: Bool { carriedFrom == nil && (program != nil || !isExternal) }
}
