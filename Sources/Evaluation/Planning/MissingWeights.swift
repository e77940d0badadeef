import Analysis
import Downloads
import Foundation

extension Note {
    /// The one line about metrics whose weights are not on this machine; nil if there are none.
    package init?(missingWeightsOf metrics: [MetricInfo]) {
        let ids = metrics.filter { $0.unavailable?.needsAnotherFile == false }.map(\.id)
        guard !ids.isEmpty else { return nil }
        let offline = DownloadSettings.offlineVariable(in: ProcessInfo.processInfo.environment)
        let verb = offline.map { "Unset \($0) and download" } ?? "Download"
        // The command names them all.
        let names = ids.count > 3 ? "\(ids.count) metrics" : ids.joined(separator: ", ")
        self.init(
            "not computed, weights missing: \(names). \(verb) them with `i2vbench weights fetch --metrics \(ids.joined(separator: ","))`."
        )
    }
}
