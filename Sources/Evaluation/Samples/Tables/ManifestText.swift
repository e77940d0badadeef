import Files
import Foundation
import Hashing

/// Reads text files, tolerating the encodings and spaces that editors and spreadsheets write.
package enum ManifestText {
    package static let extensions = ["csv", "tsv", "json", "jsonl", "ndjson", "yaml", "yml"]
    static let parquet = "parquet"
    /// The extensions of files that the user must convert or unpack first.
    static let foreign = [parquet, "xlsx", "xls", "ods", "numbers"] + archives
    static let archives = ["tar", "tgz", "gz", "zip", "7z", "rar"]

    package static func isTable(_ path: String) -> Bool { (extensions + foreign).contains(path.fileEnding) }

    /// Returns an error that says how to convert or unpack an unsupported file.
    static func refusal(of file: String) -> TestSetError {
        guard !archives.contains(file.fileEnding) else {
            return .definition(
                file: file, reason: "archives are not supported; unpack it and give the folder")
        }
        return .definition(
            file: file,
            reason: file.fileEnding == parquet
                ? ParquetConversion.advice(for: file)
                : "spreadsheets are not supported; save the table as CSV in UTF-8 and give that file")
    }

    /// Rejects a file of prompts that is larger than `limit` bytes, without reading it.
    static func requireSize(of file: String, atMost limit: Int) throws {
        guard let size = FileStamp(path: file)?.size, size > limit else { return }
        throw TestSetError.definition(
            file: file,
            reason:
                "expected at most \(limit) bytes of prompts, found \(size); check that this is the right file"
        )
    }

    /// Reads a file like `text(of:)`, and records it as an input of the experiment.
    package static func read(_ file: String) throws -> String {
        // The folder is recorded too, because files may be added to it later.
        for path in [file, file.parentFolder] { FileDigests.current.see(path) }
        if file.fileEnding == "txt" { try requireSize(of: file, atMost: Limits.promptFileBytes) }
        return try text(of: file)
    }

    /// Reads UTF-8, or UTF-16 with a byte-order mark. The mark is dropped; line ends are left as they are.
    ///
    /// Throws: `TestSetError.unreadable`; `TestSetError.definition` for other encodings.
    package static func text(of file: String) throws -> String {
        let otherEncoding = TestSetError.definition(
            file: file, reason: "expected UTF-8 text, found other bytes; save the file as UTF-8")
        let text: String
        do {
            var encoding = String.Encoding.utf8
            text = try String(contentsOf: URL(fileURLWithPath: file), usedEncoding: &encoding)
        } catch CocoaError.fileReadCorruptFile, CocoaError.fileReadUnknownStringEncoding {
            throw otherEncoding
        } catch {
            throw TestSetError.unreadable(
                file: file, reason: PathKind(at: file) == nil ? "no such file" : error.systemReason)
        }
        // UTF-16 without a mark can be valid UTF-8, with a zero in every other byte.
        guard !text.containsASCII(anyOf: "\0") else { throw otherEncoding }
        return text
    }

    /// Splits a text into lines. No-break spaces, which word processors put after colons, become spaces, and so do line
    /// separators other than CR and LF.
    package static func lines(_ text: String) -> [String] {
        text.replacing("\u{a0}", with: " ")
            .split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" || $0 == "\r" }
            .map { line in String(line.map { $0.isNewline ? " " : $0 }) }
    }
}

extension StringProtocol {
    var trimmed: String {
        guard let start = firstIndex(where: { !$0.isWhitespace }),
            let end = lastIndex(where: { !$0.isWhitespace })
        else { return "" }
        return String(self[start...end])
    }
}
