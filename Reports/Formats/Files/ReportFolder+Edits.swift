import Analysis
import Files
import Foundation
import Hashing

// Protects the files that a user has edited: they are renamed or moved aside instead of being replaced.
//
// The folder's record (`entries`) has the hash with which each file was written. If `report.md` has another hash now, it
// becomes `report.md.edited`, and the pictures that it shows are preserved with it.
extension ReportFolder {
    static func isPicture(_ path: String) -> Bool {
        [".svg", ".png", ".gif"].contains(where: path.hasSuffix)
    }

    /// Renames an edited file to `NAME.edited`. A page or a figure keeps the pictures that it shows.
    func setAsideIfEdited(_ path: String) throws {
        if entries[path]?.isUnproven == true, exists(path) { return try setAsideUnproven(path) }
        guard isEdited(path) else { return }

        let copy = freeName { "\(path).\($0)" }
        try Self.translating(file(copy)) { try FileManager.default.moveItem(at: file(path), to: file(copy)) }
        if [".md", ".tex", ".html"].contains(where: path.hasSuffix) { try keepPictures(shownBy: copy) }
        recordAsKept(copy)
        note?(.routine("\(file(path).relativePath) was edited; that version is kept as \(copy)"))
    }

    /// Whether a recorded file has other contents than i2vbench has written, apart from its line endings.
    private func isEdited(_ path: String) -> Bool {
        guard let entry = entries[path] else { return false }
        // If a process was killed while it replaced the file, both the old and the new contents are ours.
        let writtenHashes = entry.sha256.map { [$0] } ?? entry.pending
        guard let writtenHashes, exists(path) else { return false }

        if writtenHashes.contains(hash(of: path) ?? "") { return false }
        return !writtenHashes.contains(where: hashesWithOtherLineEndings(of: path).contains)
    }

    /// Moves a file without a recorded hash into `replaced/`, because the user may have edited or even written it.
    private func setAsideUnproven(_ path: String) throws {
        let folder = "replaced"
        if !exists(folder) {
            note?(
                .routine(
                    "\(url.relativePath) has no record of its earlier report, so that is kept in \(folder)/"))
        }
        let plain = "\(folder)/\(path)"
        let copy = exists(plain) ? freeName { "\(plain).\($0)" } : plain
        try Self.translating(file(copy)) {
            try FileManager.default.createDirectory(
                at: file(copy).deletingLastPathComponent(), withIntermediateDirectories: true)
            try FileManager.default.moveItem(at: file(path), to: file(copy))
        }
        recordAsKept(copy)
    }

    /// Returns the hashes of a text file with Unix and with Windows line endings. Git can change these, which is no edit.
    func hashesWithOtherLineEndings(of path: String) -> [String] {
        guard let text = try? String(contentsOf: file(path), encoding: .utf8) else { return [] }
        let unix = text.replacing("\r\n", with: "\n")
        return [unix, unix.replacing("\n", with: "\r\n")].map { SHA256.hex(of: $0.utf8) }
    }

    /// Keeps the outdated pictures that another Markdown file of the folder shows, such as a copy of a page.
    func keepPicturesOfCopies() {
        let outdated = current.filter { isOwn($0) && Self.isPicture($0.path) && !renewed.contains($0.path) }
        guard !outdated.isEmpty else { return }
        let names = (try? FileManager.default.contentsOfDirectory(atPath: url.path)) ?? []
        for name in names where name.lowercased().hasSuffix(".md") && isForeign(name) {
            guard PathKind(at: file(name).path) == .file,
                let text = try? String(contentsOf: file(name), encoding: .utf8)
            else { continue }
            for picture in outdated where Self.references(to: picture.path).contains(where: text.contains) {
                entries[picture.path]?.isKept = true
            }
        }
    }

    /// Preserves the pictures of an edited page. A picture that is named after its hash is simply kept. Any other may be
    /// replaced, so the page gets a copy of it.
    private func keepPictures(shownBy page: String) throws {
        let isLink = (try? FileManager.default.destinationOfSymbolicLink(atPath: file(page).path)) != nil
        guard !isLink, let original = try? String(contentsOf: file(page), encoding: .utf8) else { return }

        var text = original
        for picture in entries.keys.sorted() + picturesOfSubfolders(in: original)
        where (Self.isPicture(picture) || entries[picture]?.group == .copies) && exists(picture) {
            guard isInside(picture), Self.references(to: picture).contains(where: text.contains) else {
                continue
            }
            let isCopy = entries[picture]?.group == .copies
            if isCopy || hash(of: picture).map({ StandalonePage.isName(picture, ofContents: $0) }) == true {
                entries[picture]?.isKept = true
                continue
            }

            let copy = freeName { "\(picture.withoutEnding).\($0)\(picture.suffix(4))" }
            try Self.translating(file(copy)) {
                try FileManager.default.copyItem(at: file(picture), to: file(copy))
            }
            recordAsKept(copy)
            for (old, new) in zip(Self.references(to: picture), Self.references(to: copy)) {
                text.replace(old, with: new)
            }
        }
        if text != original { try Report.write(text, to: file(page)) }
    }

    /// Returns the pictures that the page of a sweep shows from the reports of its test sets.
    private func picturesOfSubfolders(in page: String) -> [String] {
        let paths = page.matches(of: #/\]\(([^()\s]+/assets/[^()\s/]+)\)/#).compactMap {
            $0.1.removingPercentEncoding
        }
        return paths.uniqued().filter { path in
            let report = ReportFolder(file(path.parentFolder.parentFolder))
            return entries[path] == nil && report.entries["assets/" + path.fileName] != nil
        }
    }

    /// How Markdown, HTML and our LaTeX figures name a picture.
    private static func references(to picture: String) -> [String] {
        ["(\(MarkdownText.destination(picture))", "\"\(picture)\"", "{\(picture)}", " \(picture)}"]
    }

    /// - Parameter name: puts `edited`, `edited-2` and so on into a path.
    private func freeName(_ name: (String) -> String) -> String {
        var number = 1
        while true {
            let path = name(number == 1 ? "edited" : "edited-\(number)")
            if !exists(path) { return path }
            number += 1
        }
    }

    /// Records a file that is never removed, so that scans do not take it for a sample. It has no hash, because it is the
    /// user's.
    func recordAsKept(_ path: String) { entries[path] = Entry(path: path, group: .excerpts, isKept: true) }
}
