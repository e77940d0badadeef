import Files
import Foundation
import Samples
import Yams

extension PlanSource {
    /// The kind of thing that the argument of `sweep` or `ablate` names.
    package enum Kind: Sendable {
        case file
        case bundled
        /// A folder, a table or a dataset. It stands for the plan that runs the bundled model on it.
        case testSet

        /// Classifies an argument. A file of the user's takes precedence over a built-in plan of the same name.
        package init(_ name: String) {
            let pathKind = FieldPattern(testSet: name) == nil ? PathKind(at: name) : .folder
            if pathKind == .file {
                self = Self.isTable(name) ? .testSet : .file
            } else if PlanSource.bundled.contains(name.lowercased()) {
                self = .bundled
            } else {
                let looksLikeFile = name.contains("/") || Self.planEndings.contains(name.fileEnding)
                self = pathKind == nil && looksLikeFile ? .file : .testSet
            }
        }

        private static let planEndings = ["yaml", "yml", "json"]
        /// Files with more bytes than this count as tables. Parsing a dataset's annotations only to tell them from a plan would
        /// take seconds.
        private static let largestPlan = 1_000_000

        /// Whether a file is a table of samples rather than a plan. Both can be YAML or JSON, so cheap tests of its name, words
        /// and size come first, and it is parsed only if they do not decide.
        private static func isTable(_ file: String) -> Bool {
            if ManifestText.isTable(file), !planEndings.contains(file.fileEnding) { return true }
            guard let text = try? ManifestText.read(file) else { return false }
            let mentionsModels = text.contains("systems") || text.contains("models")
            if !["yaml", "yml"].contains(file.fileEnding), !mentionsModels { return true }
            if text.utf8.count > largestPlan { return true }

            // The plan's reader reports an error of syntax.
            let root = try? YAMLReader.compose(text, file: file)
            guard let fields = root?.mapping else {
                return root?.sequence?.first?.mapping != nil || !planEndings.contains(file.fileEnding)
            }
            if ["suites", "test_sets", "systems"].contains(where: { fields[$0] != nil }) { return false }
            return holdsRows(file)
        }

        /// Whether the reader of test sets finds rows in the file, after the keys of a plan have been removed.
        private static func holdsRows(_ file: String) -> Bool {
            guard var document = try? ManifestDocument(file: file), case .record(var record) = document.root
            else { return false }
            let hasModels = record.field(["models"]) != nil
            record.fields.removeAll { field in
                // `images` and `data` may hold the rows of a table. In a plan, which has `models`, they hold a path.
                let mayHoldRows = !hasModels && ["images", "data"].contains(field.name)
                return PlanFileReader.keys.contains(field.name) && !mayHoldRows
            }
            document.root = .record(record)
            do {
                return try !document.records(idsMayNameFiles: true).isEmpty
            } catch TestSetError.definition {
                // Only a table causes this error: it has a list of files, and another list of a different length.
                return true
            } catch {
                return false
            }
        }
    }
}
