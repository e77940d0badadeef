import Files
import Foundation

extension RunPlan.SuiteReference {
    /// Records what a custom test set is called: `testset` for a folder, `testset/manifest.csv` for a manifest.
    mutating func nameData(of configuration: RunConfiguration) {
        guard areUserFiles, case .generate(_, let files?) = configuration.task else { return }
        let path = configuration.annotations ?? files
        let parts = URL(fileURLWithPath: path).standardizedFileURL.pathComponents.filter { $0 != "/" }
        guard !parts.isEmpty else { return }
        dataName = parts.suffix(PathKind(at: path) == .file ? 2 : 1).joined(separator: "/")
    }
}
