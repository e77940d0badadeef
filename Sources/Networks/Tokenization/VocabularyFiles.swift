import CZlib
import Foundation
import Tensor

enum NetworkResources {
    /// The folder is named from the bundle itself: Foundation takes a `Resources` folder for the bundle's own layout and
    /// answers `resourceURL` differently when there is one.
    static func path(_ name: String) -> String {
        Bundle.module.bundleURL.appendingPathComponent("Resources/\(name)").path
    }
}

/// Reads text files of one entry a line, gzipped or not.
enum TextLines {
    /// The lines, without the empty one after the last line end.
    /// - Parameters:
    ///   - entry: what a line holds, for error texts.
    ///   - count: only the first so many that are not empty; nil for all, empty ones too.
    /// - Throws: `TokenizerError.vocabulary` naming the file.
    static func read(_ path: String, each entry: String, first count: Int? = nil) throws -> [String] {
        guard let text = String(validating: try Gunzip.bytes(ofFile: path), as: UTF8.self) else {
            throw TokenizerError.vocabulary(file: path, expected: "UTF-8 text", found: "other bytes")
        }
        var lines = text.pieces(separatedBy: "\n", limit: count ?? .max) {
            count == nil || $0 != "" && $0 != "\r"
        }
        .map { $0.utf8.last == UInt8(ascii: "\r") ? String($0.dropLast()) : $0 }
        if lines.last?.isEmpty == true { lines.removeLast() }
        guard !lines.isEmpty else {
            throw TokenizerError.vocabulary(file: path, expected: "one \(entry) a line", found: "none")
        }
        return lines
    }
}

extension String {
    /// The first pieces between an ASCII character, empty ones included. `split` compares characters, for which "\r\n" is one,
    /// and takes a third of a second for a vocabulary.
    func pieces(
        separatedBy separator: Unicode.Scalar, limit: Int, where counts: (String) -> Bool = { _ in true }
    ) -> [String] {
        var text = self
        return text.withUTF8 { bytes in
            guard var start = bytes.baseAddress else { return [""] }
            let end = start + bytes.count
            var pieces: [String] = []
            while pieces.count < limit {
                let found = memchr(start, Int32(separator.value), end - start)
                let stop = found.map { UnsafePointer($0.assumingMemoryBound(to: UInt8.self)) } ?? end
                let piece = String(
                    decoding: UnsafeBufferPointer(start: start, count: stop - start), as: UTF8.self)
                if counts(piece) { pieces.append(piece) }
                guard found != nil else { break }
                start = stop + 1
            }
            return pieces
        }
    }
}

/// Reads gzip files (and plain ones, which zlib passes through).
enum Gunzip {
    /// The decompressed bytes of a file.
    /// - Parameter limit: most bytes that are accepted.
    /// - Throws: `TokenizerError.vocabulary` when the file cannot be read, is damaged or exceeds the limit.
    static func bytes(ofFile path: String, limit: Int = 64 << 20) throws -> [UInt8] {
        func failure(_ found: String) -> TokenizerError {
            .vocabulary(
                file: path, expected: "a gzip file of at most \(limit) bytes when unpacked", found: found)
        }
        guard let file = gzopen(path, "rb") else { throw failure("no readable file") }
        defer { gzclose(file) }
        var result: [UInt8] = []
        var block = [UInt8](repeating: 0, count: 1 << 18)
        while true {
            let count = gzread(file, &block, UInt32(block.count))
            guard count >= 0 else { throw failure("damaged compression") }
            guard count > 0 else { break }
            result += block[0..<Int(count)]
            guard result.count <= limit else { throw failure("more") }
        }
        return result
    }
}

package enum TokenizerError: Error, Sendable, Equatable {
    case vocabulary(file: String, expected: String, found: String)
}

extension TokenizerError: UserFacingError {
    package var exitCode: Int32 { 65 }

    package var description: String {
        switch self {
        case .vocabulary(let file, let expected, let found):
            "\(file): expected \(expected), found \(found). Take the tokenizer files of the published checkpoint."
        }
    }
}
