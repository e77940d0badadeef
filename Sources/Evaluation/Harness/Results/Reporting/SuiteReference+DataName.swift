import Files
import Foundation

extension RunPlan.SuiteReference {
    /// Records what a custom test set is called: `testset` for a folder, `testset/manifest.csv` for a manifest.
    mutating func nameData(of task: RunConfiguration.Task) {
        guard areUserFiles, case .generate(_, let path?) = task else { return }
        let parts = URL(fileURLWithPath: path).standardizedFileURL.pathComponents.filter { $0 != "/" }
        guard !parts.isEmpty else { return }
        dataName = parts.suffix(PathKind(at: path) == .file ? 2 : 1).joined(separator: "/")
    }
}
