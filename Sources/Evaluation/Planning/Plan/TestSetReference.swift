import Benchmarks
import Files
import Foundation

extension RunPlan {
    /// A test set and its version. The plan's hash takes only `hash` from it.
    package struct TestSetReference: Sendable, Hashable, Codable {
        package var id: String
        package var version: String
        package var title: String
        package var hash: String
        package var settings: TestSetProtocol
        package var reading: String?
        /// Why an ablation's results may differ from the paper's.
        package var ablationNote: String?
        /// Ids of metrics for which the samples of a category are not meant, by category.
        package var omits: [String: [String]]?
        /// The stride of the samples' reference clips; nil if the test set's protocol has none.
        package var clipStride: Int?
        /// The name of a custom test set's folder or manifest, for the titles of reports.
        package var dataName: String?
        /// The categories of `--categories`, for captions. It is nil if all are used.
        package var chosenCategories: [String]?

        /// Whether the samples come from a manifest or folder of the user.
        package var areUserFiles: Bool { TestSetDefinition.idsOfUserFiles.contains(id) }
    }
}

extension RunPlan.TestSetReference {
    package init(_ testSet: any TestSet) throws {
        self.init(
            id: testSet.id, version: testSet.version, title: testSet.title, hash: try testSet.hash,
            settings: testSet.protocolSettings, reading: testSet.definition.reading,
            ablationNote: testSet.definition.ablationNote, clipStride: testSet.definition.clipStride)
    }

    private var isDatasetOfPaper: Bool { TestSetDefinition.datasetsOfPaper.contains(id) }

    /// Whether this is UCF-101 or MSR-VTT before they had reference clips. Stored runs and sample lists keep that protocol.
    package var isSuperseded: Bool { isDatasetOfPaper && clipStride == nil }

    /// Which frames of the samples' videos are the reference, for test sets whose versions differ in that.
    package var referenceClips: String? {
        guard let clipStride else {
            return isSuperseded ? "from frame 0 at stride 1 (superseded protocol)" : nil
        }
        return "from the input frame at stride \(clipStride)"
            + (isDatasetOfPaper ? " (inferred protocol)" : "")
    }

    /// - Parameter metrics: ids of those that are computed.
    init(_ testSet: any TestSet, _ settings: TestSetProtocol, metrics: [String]) throws {
        try self.init(testSet)
        self.settings = settings
        let omitted = testSet.categoryCounts.map { category in
            (category.name, metrics.filter { !testSet.definition.computes($0, on: category.name) })
        }.filter { !$1.isEmpty }
        omits = omitted.isEmpty ? nil : Dictionary(uniqueKeysWithValues: omitted)
    }

    /// Records what a custom test set is called: `testset` for a folder, `testset/manifest.csv` for a manifest.
    mutating func nameData(of configuration: RunConfiguration) {
        guard areUserFiles, case .generate(_, let files?) = configuration.task else { return }
        let path = FieldPattern.root(ofTestSet: configuration.annotations ?? files)
        let parts = URL(fileURLWithPath: path).standardizedFileURL.pathComponents.filter { $0 != "/" }
        guard !parts.isEmpty else { return }
        dataName = parts.suffix(PathKind(at: path) == .file ? 2 : 1).joined(separator: "/")
    }
}
