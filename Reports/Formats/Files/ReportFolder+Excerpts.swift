import Analysis
import Files
import Foundation
import Hashing

// Writes excerpts into a folder. An excerpt is a single page, table or figure that is exported from a report.
//
// The folder's record (`entries`) lists each written file with its hash and its origin: the plan or command that wrote it.
// Several origins can share a folder, and each removes only its own files. A file that is not in the record is foreign. It
// belongs to the user, and is never overwritten.
extension ReportFolder {
    /// Returns the plans or commands that wrote the files which writing these excerpts would replace or remove.
    package func origins(ofExcerpts names: [String]) -> [Origin] {
        let recordedPaths = current.filter(isOwn).map(\.path).sorted()
        return (names.flatMap(paths(ofExcerpt:)) + recordedPaths).filter(exists).compactMap {
            entries[$0]?.origin
        }
    }

    private func paths(ofExcerpt name: String) -> [String] {
        current.map(\.path).filter { $0.hasPrefix(name + ".") || $0.hasPrefix(name + "/") }.sorted()
    }

    /// The outcome of writing some excerpts.
    package struct WrittenExcerpts {
        /// The paths of the files that are new or have other contents.
        package var changed: [String] = []
        /// The paths that were not written because the user has a file there.
        package var blocked: [String] = []

        /// `main.tex, frames/`. The images of a figure count as one.
        package static func list(_ paths: [String]) -> String {
            let names = paths.map { path in path.firstIndex(of: "/").map { String(path[...$0]) } ?? path }
            return names.uniqued().joined(separator: ", ")
        }
    }

    /// Writes excerpts, and removes the earlier files of the same origin that are not among them.
    ///
    /// - Parameter spared: the names of excerpts whose earlier files stay.
    package static func write(
        _ excerpts: [ExcerptFiles], to url: URL, origin: Origin, sparing spared: [String] = [],
        note: @escaping (Note) -> Void
    ) throws -> WrittenExcerpts {
        try update(url, replacing: [.excerpts], origin: origin, note: note) { folder in
            folder.adoptEarlierRecord(ofPlanThatWrote: excerpts.map(\.path))
            let texts = excerpts.map { ExcerptFiles.File(path: $0.path, bytes: Array($0.text.utf8)) }
            return try folder.write(texts + excerpts.flatMap(\.images), sparing: spared)
        }
    }

    /// Writes one file that the user has named, with the pictures that it shows.
    ///
    /// - Parameter command: names the export in messages, such as `i2vbench report --table main`.
    /// - Throws: `ReportError.incomparable` if the file is the user's, `ReportError.unwritable`.
    package static func write(
        _ bytes: [UInt8], to output: OutputFile, pictures: [ExcerptFiles.File] = [], by command: String,
        note: @escaping (Note) -> Void
    ) throws -> WrittenExcerpts {
        let name = output.url.lastPathComponent
        let contents = output.format == .markdown ? StandalonePage.marked(bytes) : bytes
        let origin = Origin("`\(command)` for \(name)")
        return try update(output.folder, replacing: [.excerpts], origin: origin, note: note) { folder in
            folder.adoptPage(name, replacedBy: pictures)
            // A foreign file may be replaced only if it is empty, or already has the new contents.
            let replaceableHashes = [[], contents].map { SHA256.hex(of: $0) }
            if folder.isForeign(name) {
                guard replaceableHashes.contains(folder.hash(of: name) ?? "") else {
                    throw ReportError.incomparable(
                        what: output.url.relativePath,
                        expected: "a new file, or one that i2vbench has exported",
                        found: "another file", advice: "Delete it, or choose another name with --out.")
                }
                folder.record(name, in: .excerpts)
            }
            return try folder.write([ExcerptFiles.File(path: name, bytes: contents)] + pictures, sparing: [])
        }
    }

    /// Writes the files that have changed, and reports what the update replaces or removes.
    ///
    /// - Parameter files: the files, with pictures last, because an edited page keeps the pictures that it has shown.
    private func write(_ files: [ExcerptFiles.File], sparing spared: [String]) throws -> WrittenExcerpts {
        let earlier = current.filter { exists($0.path) }.sorted { $0.path < $1.path }
        var written = WrittenExcerpts()
        for file in files.uniqued(by: \.path) {
            if hash(of: file.path) != SHA256.hex(of: file.bytes) {
                if isForeign(file.path) {
                    written.blocked.append(file.path)
                } else {
                    written.changed.append(file.path)
                }
            }
            try writeIfChanged(file.bytes, as: file.path, in: .excerpts)
        }
        renewed.formUnion(spared.flatMap(paths(ofExcerpt:)))
        keepPicturesOfCopies()
        noteLosses(among: earlier, changed: written.changed)
        return written
    }

    /// Adds an exported Markdown page and its pictures to the record, using the hashes in the page's last line and in the
    /// pictures' names. This detects edits in a clone without the record, and after Git has brought a newer page or changed the
    /// line endings.
    private func adoptPage(_ name: String, replacedBy newPictures: [ExcerptFiles.File]) {
        guard name.lowercased().hasSuffix(".md"), let page = StandalonePage.Written(at: file(name)) else {
            return
        }
        let owner = entries[name]?.origin ?? origin
        func adopt(_ path: String, isEdited: Bool) {
            entries[path] = Entry(
                path: path, group: .excerpts, sha256: isEdited ? "" : hash(of: path), origin: owner)
        }
        adopt(name, isEdited: page.isEdited)

        let newHashes = newPictures.map { SHA256.hex(of: $0.bytes) }
        for picture in page.pictures where entries[picture] == nil {
            guard let currentHash = hash(of: picture) else { continue }
            let versions = [currentHash] + hashesWithOtherLineEndings(of: picture)
            if versions.contains(where: {
                StandalonePage.isName(picture, ofContents: $0) || newHashes.contains($0)
            }) {
                adopt(picture, isEdited: false)
            } else if newPictures.map(\.path).contains(picture) {
                adopt(picture, isEdited: true)
            } else {
                recordAsKept(picture)
                note?(.routine("\(file(picture).relativePath) is kept, because it may have been edited"))
            }
        }
    }

    /// Assigns to this plan the entries that have only its name, as earlier versions recorded them, if one of them is among
    /// `paths`.
    private func adoptEarlierRecord(ofPlanThatWrote paths: [String]) {
        guard let origin, paths.contains(where: { entries[$0]?.origin?.id == origin.name }) else { return }
        for entry in entries.values where entry.origin?.id == origin.name {
            entries[entry.path]?.origin?.plan = origin.plan
        }
    }

    private func planFile(of origin: Origin) -> String? {
        origin.plan.map {
            URL(fileURLWithPath: $0, relativeTo: url.absoluteURL).absoluteURL.standardized.path
        }
    }

    /// Names the files that this update removes, and those of other origins that it has replaced.
    private func noteLosses(among earlier: [Entry], changed: [String]) {
        for group in earlier.grouped(by: \.origin?.id) {
            let paths = group.map(\.path)
            let notRewritten = paths.filter { !renewed.contains($0) }
            guard let other = group[0].origin, !isOwn(group[0]) else {
                // Images in a subfolder are not mentioned, because a figure that stays may just lose single images.
                let removed = notRewritten.filter { !$0.contains("/") }
                if !removed.isEmpty {
                    note?(
                        .routine(
                            "\(url.relativePath): removed \(WrittenExcerpts.list(removed)), which the plan no longer lists"
                        ))
                }
                continue
            }

            let replaced = paths.filter(changed.contains)
            let sharesExcerpt = paths.contains { renewed.contains($0) && !$0.contains("/") }
            guard sharesExcerpt || !replaced.isEmpty else { continue }
            let plan = planFile(of: other).map {
                RelativePath.text(to: $0, from: FileManager.default.currentDirectoryPath)
            }
            let source = plan ?? other.name
            if !replaced.isEmpty {
                note?(
                    .warning(
                        "\(url.relativePath): replaced \(WrittenExcerpts.list(replaced)), which came from \(source); "
                            + "to keep both, give one of them another name"))
            }
            if !notRewritten.isEmpty {
                note?(
                    .warning(
                        "\(url.relativePath): \(WrittenExcerpts.list(notRewritten)) came from \(source), and may be outdated"
                    ))
            }
        }
    }
}
