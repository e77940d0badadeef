import Foundation
@_exported import Records
import Tensor

/// An error in a test set: in its definition, its tables, or the files that they name.
package enum TestSetError: Error, Sendable, Equatable {
    case unknownTestSet(id: String, known: [String])
    case needsData(testSet: String)
    case needsDataset(testSet: String, homepage: String)
    case takesNoData(testSet: String, path: String)
    case notADataset(testSet: String)
    case alreadyFrozen(file: String)
    case unknownProtocol(id: String, known: [String])
    case badModelName(String)
    case unwritable(file: String, reason: String)
    case unreadable(file: String, reason: String)
    case definition(file: String, reason: String)
    case syntax(file: String, line: Int, reason: String)
    case missingColumn(file: String, line: Int, expected: String, found: [String])
    case badField(file: String, line: Int, column: String, expected: String, found: String)
    case duplicateID(file: String, id: String, lines: [Int])
    case missingFiles(manifest: String, files: [MissingFile])
    case empty(file: String, expected: String, found: String = "none")
    case unknownSample(testSet: String, id: String)
    case unknownName(file: String, line: Int, kind: String, name: String, nearest: [String])
    case sameName(folder: String, id: String, files: [String])
    case nothingMatches(file: String, what: String, names: [String])
    /// Only the user can say how the files are meant.
    case question(InputQuestion)
    /// Names cannot be matched. The value is the whole message.
    case unmatched(String)
    /// Some samples of a dataset cannot be used. The list has a reason for each.
    case incomplete(testSet: String, data: String, samples: Int, [String])
    case otherTestSet(file: String, expected: String, found: String)
    case tooShort(file: String, expected: Int, found: Int)

    package struct MissingFile: Sendable, Equatable {
        var line: Int
        var column: String
        var path: String
    }
}

extension TestSetError: UserFacingError, ReasonedError {
    package var reason: Reason {
        guard case .tooShort(let file, let expected, let found) = self else { return .other(description) }
        return .about(file, "expected at least \(expected) frames, found \(found); generate a longer video")
    }

    package var exitCode: Int32 {
        switch self {
        case .unknownTestSet, .needsData, .needsDataset, .takesNoData, .notADataset, .alreadyFrozen,
            .unknownProtocol, .badModelName:
            64
        case .question(let question) where question.isAboutMoments: 64
        case .unwritable: 1
        default: 65
        }
    }

    package var description: String {
        switch self {
        case .unknownTestSet(let id, let known):
            "unknown test set “\(id)”; \(Self.suggestion(id, known))known: \(known.joined(separator: ", "))"
        case .needsData(let testSet):
            "the test set “\(testSet)” needs your files: give a manifest (CSV, JSON, JSONL or YAML) or a folder"
        case .needsDataset(let testSet, let homepage):
            "the test set “\(testSet)” needs its dataset (\(homepage)). Pass the dataset's folder with "
                + "--data, or a sample list from `i2vbench suite prepare`"
        case .takesNoData(let testSet, let path):
            "the test set “\(testSet)” has its own samples and cannot use \(path)"
        case .notADataset(let testSet):
            "the test set “\(testSet)” has no public dataset to check or prepare; see `i2vbench list test-sets`"
        case .alreadyFrozen(let file): "\(file): already a sample list; give the dataset's folder instead"
        case .unknownProtocol(let id, let known):
            "unknown protocol “\(id)”; \(Self.suggestion(id, known))known: "
                + (["native"] + known).joined(separator: ", ")
        case .badModelName(let name):
            "“\(name)” cannot be the name of a model. Use a valid file name that has no “/” or “,” "
                + "and does not begin with “.”"
        case .unwritable(let file, let reason):
            "\(file): cannot be written (\(reason)); check permissions and free space"
        case .unreadable(let file, let reason): "\(file): cannot be read: \(reason)"
        case .definition(let file, let reason): "\(file): \(reason)"
        case .syntax(let file, let line, let reason): "\(file):\(line): \(reason)"
        case .missingColumn(let file, let line, let expected, let found):
            "\(file):\(line): expected \(expected), found the columns \(Self.list(found))"
        case .badField(let file, let line, let column, let expected, let found):
            "\(file):\(line): column “\(column)”: expected \(expected), found \(found)"
        case .duplicateID(let file, let id, let lines):
            "\(file): the id “\(id)” occurs \(lines.count) times (lines "
                + lines.prefix(5).map(String.init).joined(separator: ", ") + (lines.count > 5 ? ", …" : "")
                + "); ids must be unique, so delete or rename a row; for finished videos of one sample, add a column “seed” or “model”"
        case .missingFiles(let manifest, let files):
            "\(manifest): \(CountText.text(files.count, "listed file is", "listed files are")) "
                + "missing (paths are relative to the manifest; `i2vbench sweep TABLE --data FOLDER` takes a test set's files from another folder):\n"
                + Self.lines(of: files)
        case .empty(let file, let expected, let found): "\(file): expected \(expected), found \(found)"
        case .unknownSample(let testSet, let id): "the test set “\(testSet)” has no sample “\(id)”"
        case .unknownName(let file, let line, let kind, let name, let nearest):
            "\(file):\(line): unknown \(kind) “\(name)”"
                + (nearest.isEmpty
                    ? "" : "; did you mean \(nearest.map { "“\($0)”" }.joined(separator: " or "))?")
        case .sameName(let folder, let id, let files):
            "\(folder): \(files.joined(separator: " and ")) share the name “\(id)”; rename one"
        case .nothingMatches(let file, let what, let names):
            "\(file): no \(what) matches any of the videos; expected names such as \(Self.list(names))"
        case .question(let question): question.description
        case .unmatched(let text): text
        case .incomplete(let testSet, let data, let samples, let findings):
            "\(data): \(findings.count) of the \(samples) samples of “\(testSet)” are unusable:\n"
                + findings.prefix(20).map { "  \($0)" }.joined(separator: "\n")
                + (findings.count > 20 ? "\n  and \(findings.count - 20) more" : "")
                + "\n`i2vbench suite check \(testSet) --data …` validates the whole dataset"
        case .otherTestSet(let file, let expected, let found):
            "\(file): expected samples of “\(expected)”, found a list of “\(found)”"
        case .tooShort: reason.description
        }
    }

    private static func lines(of files: [MissingFile]) -> String {
        var lines = files.prefix(10).map { "  line \($0.line), \($0.column): \($0.path)" }
        if files.count > lines.count { lines.append("  and \(files.count - lines.count) more") }
        return lines.joined(separator: "\n")
    }

    package static func list(_ names: [String]) -> String {
        names.isEmpty ? "(none)" : names.map { "“\($0)”" }.joined(separator: ", ")
    }

    private static func suggestion(_ name: String, _ known: [String]) -> String {
        let nearest = NearestNames.nearest(to: name, in: known)
        return nearest.isEmpty ? "" : "did you mean \(nearest.joined(separator: " or "))? "
    }

    /// A decoding error with the path of the field in front.
    package static func describe(_ error: any Error) -> String {
        guard let error = error as? DecodingError else { return error.readableDescription }
        func field(_ path: [any CodingKey]) -> String {
            "`" + path.map(\.stringValue).joined(separator: ".") + "`"
        }
        switch error {
        case .keyNotFound(let key, let context):
            return "\(field(context.codingPath + [key])) is missing"
        case .typeMismatch(let type, let context), .valueNotFound(let type, let context):
            return "\(field(context.codingPath)): expected \(type): \(context.debugDescription)"
        case .dataCorrupted(let context):
            let cause = context.underlyingError.map { ": \($0)" } ?? ""
            return "\(field(context.codingPath)): \(context.debugDescription)\(cause)"
        @unknown default:
            return error.readableDescription
        }
    }
}
