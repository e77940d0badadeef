import Foundation

/// A stand-in for a file that was not really downloaded, recognised by its first bytes.
package enum Placeholder: Sendable, Hashable {
    /// `git clone` without Git LFS leaves the file's hash and size.
    case gitLFS
    /// `git annex` leaves the path of the file's contents.
    case gitAnnex
    /// A web page, such as a login page, was saved under the file's name.
    case webPage

    /// Reads the beginning of a file.
    package init?(path: String) {
        guard let handle = FileHandle(forReadingAtPath: path) else { return nil }
        defer { try? handle.close() }
        self.init(head: (try? handle.read(upToCount: 64)) ?? Data())
    }

    /// - Parameter head: the first bytes of the file, 64 if it has them.
    /// - Returns: nil for any other file.
    package init?(head: some Collection<UInt8>) {
        // This compares bytes, because every video is checked and is not valid text.
        func isWhitespace(_ byte: UInt8) -> Bool { byte == 32 || (9...13).contains(byte) }
        func lowercased(_ byte: UInt8) -> UInt8 { (65...90).contains(byte) ? byte + 32 : byte }
        let text = head.prefix(64).drop(while: isWhitespace).map(lowercased)
        let beginnings: [(text: String, placeholder: Placeholder)] = [
            ("version https://git-lfs", .gitLFS), ("/annex/objects/", .gitAnnex),
            ("<!doctype html", .webPage),
            ("<html", .webPage),
        ]
        guard let found = beginnings.first(where: { text.starts(with: $0.text.utf8) }) else { return nil }
        self = found.placeholder
    }
}

extension Placeholder: CustomStringConvertible {
    package var description: String { "\(matter). \(remedy)" }

    package var matter: String {
        switch self {
        case .gitLFS: "this is a Git LFS pointer, not the file itself"
        case .gitAnnex: "this is a git-annex pointer, not the file itself"
        case .webPage: "this is a web page, perhaps one to log in, not the file itself"
        }
    }

    package var remedy: String {
        switch self {
        case .gitLFS: "Run `git lfs pull` in its folder."
        case .gitAnnex: "Run `git annex get` in its folder."
        case .webPage: "Download the file again."
        }
    }
}
