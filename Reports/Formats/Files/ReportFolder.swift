import Analysis
import Files
import Foundation
import Hashing

/// The folder of a report, with a record of the files that i2vbench has written there.
///
/// Every file of a report goes through this type. It replaces and removes only recorded files that nobody has edited. A file
/// that is not in the record is called foreign, and belongs to the user. An *excerpt* is a single table or figure; excerpts have
/// a record of their own. The *subject* identifies the results that the report shows. An *export* is a format beyond the standard
/// ones, which is written only on request.
///
/// `update` makes every change in these steps:
/// 1. It locks the folder and reads the record, which has an `Entry` with a hash for each file.
/// 2. The caller writes its files. Each is added to the record first, so that it is still known as ours after a crash. An
///   edited file is renamed instead of being overwritten.
/// 3. `finish` removes the earlier files that were not written again, and saves the record.
package final class ReportFolder {
    /// Files that are replaced together.
    package enum Group: String, Codable, CaseIterable, Sendable {
        /// The files of the `ReportFormat` with the same name.
        case markdown, json, csv, tables, latex, html, vbench, npz, frames
        case markdownTables, charts, contactSheets, animation, paperTables, plan, videoTable
        /// Pictures of single frames. Stored records list them, and the next report removes them.
        case worstFrames
        /// Single tables and figures, which have a record of their own.
        case excerpts
        /// Copies of input images and videos. They outlast the report, because their originals may be gone.
        case copies
        /// The links of version 0.7.0 to the report in a subfolder. Every update removes them.
        case links

        /// Pictures of videos. They have no numbers, and their names follow from their contents.
        package static let pictures: Set<Group> = [.contactSheets, .worstFrames, .animation]

        package static func all(of formats: Set<ReportFormat>) -> Set<Group> {
            var groups = Set(formats.compactMap { Group(rawValue: $0.rawValue) })
            if !formats.isDisjoint(with: [.markdown, .tables]) { groups.insert(.markdownTables) }
            return groups
        }
    }

    struct Entry: Codable, Equatable {
        var path: String
        var group: Group
        /// The hash of the file. It is nil while the file is being written, and for files of versions that kept no record.
        var sha256: String?
        /// The hashes of the old and the new contents while the file is being written. Any other hash means an edit.
        var pending: [String]?
        /// The plan or command that wrote an excerpt. It is nil for the files of a report.
        var origin: Origin?
        /// True for a file that is never removed: an edited one that was set aside, a picture that it shows, or a database.
        var isKept: Bool?
        /// True if `report` has exported it from a trial, so that another trial may replace it.
        var isTrial: Bool?
        /// True if only its name and contents suggest that an earlier version has written it.
        var isUnproven: Bool?
    }

    /// The plan or command that wrote an excerpt. Several can share a folder, and each removes only its own files.
    package struct Origin: Codable, Equatable, Sendable {
        package var name: String
        /// The options that changed the plan.
        package var options: [String]
        /// The plan's file as seen from the folder; nil for a command, and in records of earlier versions.
        package var plan: String?
        /// How many videos the results have, if options changed the plan.
        package var videos: Int?

        package init(_ name: String, plan: String? = nil, options: [String] = []) {
            self.name = name
            self.plan = plan
            self.options = options
        }

        /// The plan's path if it is known, because plans in different folders often have the same name.
        var id: String { plan ?? name }
    }

    /// The first line of the record. Each further line is an entry, and later ones replace earlier ones.
    struct Header: Codable {
        var subject: String?
        var source: String?
        /// The exports that were removed with a superseded report.
        var removedExports: [Group] = []
        /// True once the folder has had a subject. Scans skip it even while its report is being replaced.
        var isResults: Bool?
        /// The subfolders with the reports of a bundle's test sets.
        var subfolders: [String]?
    }

    package static let recordName = ExportRecord.reportName
    /// A report is incomplete without these, so a user's file of such a name is an error.
    package static let mainFiles = mainFiles(of: Set(ReportFormat.allCases))

    package static func mainFiles(of formats: Set<ReportFormat>) -> [String] {
        let names: KeyValuePairs<ReportFormat, [String]> = [
            .markdown: ["report.md", "details.md"], .html: ["report.html"], .json: ["report.json"],
            .latex: ["report.tex"], .csv: ["scores.csv", "aggregates.csv", "scores.xlsx"],
        ]
        return names.filter { formats.contains($0.key) }.flatMap(\.value)
    }

    private static let exportGroups: [Group] = [.tables, .vbench, .npz, .frames]

    package let url: URL
    var header = Header()
    private var journal: ReportJournal?
    var entries: [String: Entry] = [:]
    /// The paths that the update in progress has written or kept.
    var renewed: Set<String> = []
    private var newSource: String?
    private(set) var note: ((Note) -> Void)?

    let origin: Origin?
    private var recordName: String { origin == nil ? Self.recordName : ExportRecord.excerptsName }

    /// Reads the record. Nothing is written.
    ///
    /// - Parameter origin: nil for the files of a report.
    package init(_ url: URL, origin: Origin? = nil) {
        self.url = url
        self.origin = origin
        guard let text = try? String(contentsOf: file(recordName), encoding: .utf8) else {
            // Earlier versions kept no record, so the files of their reports are recognised by names and contents.
            for entry in origin == nil ? UnrecordedReport(folder: url).entries : [] {
                entries[entry.path] = entry
            }
            return
        }

        // Git may have changed the line endings.
        let lines = text.split { $0 == "\n" || $0 == "\r\n" }.map(String.init)
        header = lines.first.flatMap { try? CanonicalJSON.value(Header.self, $0) } ?? Header()
        if header.subject != nil { header.isResults = true }
        for line in lines.dropFirst() {
            // A killed process may leave half a line, and the record of a folder that was sent may name any path.
            guard let entry = try? CanonicalJSON.value(Entry.self, line),
                !entry.path.split(separator: "/").contains("..")
            else { continue }
            entries[entry.path] = entry
        }
    }

    /// Identifies the results that the report shows; nil if that is unknown.
    package var subject: String? { header.subject }

    /// A hash of what the whole report was made from. An update that does not set it removes it.
    package var source: String? {
        get { header.source }
        set { newSource = newValue }
    }

    /// The files of the report or the excerpts, without copies and those that are only kept.
    var current: [Entry] { entries.values.filter { $0.isKept != true && $0.group != .copies } }

    /// Whether every recorded file is as it was written.
    package var isIntact: Bool {
        current.allSatisfy { $0.sha256 != nil && hash(of: $0.path) == $0.sha256 }
    }

    /// Whether a file was written with this text.
    package func has(_ text: String, as path: String) -> Bool {
        entries[path]?.sha256 == SHA256.hex(of: text.utf8)
    }

    package var hasReport: Bool { !current.isEmpty }

    /// The formats beyond the standard ones that were asked for in this folder.
    package var exports: Set<ReportFormat> {
        let groups = Self.exportGroups.filter { header.removedExports.contains($0) || !paths(in: $0).isEmpty }
        return Set(groups.compactMap { ReportFormat(rawValue: $0.rawValue) })
    }

    package func paths(in group: Group) -> [String] {
        current.filter { $0.group == group && exists($0.path) }.map(\.path).sorted()
    }

    /// Whether the entry was written by the same plan or command as this update.
    func isOwn(_ entry: Entry) -> Bool { entry.origin?.id == origin?.id }

    package func file(_ path: String) -> URL { url.appendingPathComponent(path) }

    /// - Throws: `ReportError.unwritable` if a file of the user's has one of these names.
    package func requireFree(_ paths: [String]) throws {
        guard let taken = paths.first(where: isForeign) else { return }
        throw ReportError.unwritable(
            path: file(taken).relativePath, reason: "it exists, and i2vbench did not write it")
    }

    /// Whether a file exists that i2vbench has not recorded.
    func isForeign(_ path: String) -> Bool { entries[path] == nil && exists(path) }

    /// Whether anything exists at a path, including a broken link.
    func exists(_ path: String) -> Bool {
        var status = stat()
        return lstat(file(path).path, &status) == 0
    }

    /// Returns the SHA-256 of a file, or of a link's destination path. Returns nil if the file cannot be read.
    func hash(of path: String) -> String? {
        if let destination = try? FileManager.default.destinationOfSymbolicLink(atPath: file(path).path) {
            return SHA256.hex(of: destination.utf8)
        }
        guard let data = try? Data(contentsOf: file(path), options: .alwaysMapped) else { return nil }
        let hash = SHA256()
        data.withUnsafeBytes(hash.update)
        return hash.hexDigest()
    }
}

// Writing and removing files.
extension ReportFolder {
    /// Lets `body` write files, then removes those of `groups` that it has neither written nor kept.
    ///
    /// - Parameter note: is told about the user's files that are in the way. Without it, they are errors.
    package static func update<Result>(
        _ url: URL, replacing groups: Set<Group>, subject: String? = nil, origin: Origin? = nil,
        note: ((Note) -> Void)? = nil,
        _ body: (ReportFolder) throws -> Result
    ) throws -> Result {
        try translating(url) {
            try FileManager.default.createDirectory(at: url, withIntermediateDirectories: true)
        }
        // Processes that share a sweep all write its report. A disk without locks cannot have a shared store either.
        let descriptor = open(url.path, O_RDONLY | O_CLOEXEC)
        flock(descriptor, LOCK_EX)
        defer {
            flock(descriptor, LOCK_UN)
            close(descriptor)
        }

        let folder = ReportFolder(url, origin: origin)
        folder.note = note
        for link in folder.current where link.group == .links { try folder.remove(link.path) }
        let result = try body(folder)
        try folder.finish(replacing: groups, subject: subject)
        return result
    }

    /// Moves a report's copies of images and videos to the folder of the report that takes its place.
    package static func moveMedia(from old: URL, to new: URL) throws {
        for part in [ExportRecord.inputsFolder, ExportRecord.previewsFolder, ExportRecord.videosFolder] {
            let source = old.appendingPathComponent(part)
            let target = new.appendingPathComponent(part)
            guard let names = try? FileManager.default.contentsOfDirectory(atPath: source.path) else {
                continue
            }
            try translating(target) {
                try FileManager.default.createDirectory(at: target, withIntermediateDirectories: true)
            }
            for name in names where ExportRecord.isNameOfCopy(name) {
                let file = "\(source.path)/\(name)"
                let moved = "\(target.path)/\(name)"
                if PathKind(at: moved) == nil
                    || FileManager.default.contentsEqual(atPath: file, andPath: moved)
                {
                    rename(file, moved)
                }
            }
            rmdir(source.path)
        }
        rmdir(old.appendingPathComponent("assets").path)
    }

    /// Writes a file whole or not at all.
    package func write(_ text: String, as path: String, in group: Group) throws {
        try write(Array(text.utf8), as: path, in: group)
    }

    func write(_ bytes: [UInt8], as path: String, in group: Group) throws {
        try make(path, in: group, expecting: SHA256.hex(of: bytes)) { try Report.write(bytes, to: $0) }
    }

    /// Writes a file unless it already has this text, so that an unchanged file keeps its date.
    package func writeIfChanged(_ text: String, as path: String, in group: Group) throws {
        try writeIfChanged(Array(text.utf8), as: path, in: group)
    }

    package func writeIfChanged(_ bytes: [UInt8], as path: String, in group: Group) throws {
        guard hash(of: path) == SHA256.hex(of: bytes) else { return try write(bytes, as: path, in: group) }
        record(path, in: group)
    }

    /// Has `body` create or replace a file.
    ///
    /// - Parameter expected: the hash of the new contents, if it is known.
    package func make(
        _ path: String, in group: Group, expecting expected: String? = nil, _ body: (URL) throws -> Void
    ) throws {
        // A user's file in the way costs only a warning, unless nobody receives warnings or the report is incomplete without it.
        if note != nil, isForeign(path), !Self.mainFiles.contains(path) { return noteForeignFile(path) }
        try requireFree([path])
        try setAsideIfEdited(path)

        let pending = expected.map { [hash(of: path), $0].compactMap(\.self) }
        try openJournal().append(Entry(path: path, group: group, pending: pending, origin: origin))
        try Self.translating(file(path)) {
            try FileManager.default.createDirectory(
                at: file(path).deletingLastPathComponent(), withIntermediateDirectories: true)
        }
        try body(file(path))
        record(path, in: group)
    }

    func noteForeignFile(_ path: String) {
        note?(.warning("\(file(path).relativePath) is not updated, because i2vbench did not write it"))
    }

    /// Creates a symbolic link. It is relative, so that it survives a move of the project.
    package func link(_ path: String, to target: String, in group: Group) throws {
        if isForeign(path), FileManager.default.contentsEqual(atPath: file(path).path, andPath: target) {
            return
        }
        try make(path, in: group) { link in
            let folder = link.deletingLastPathComponent().resolvingSymlinksInPath().path
            let video = URL(fileURLWithPath: target).resolvingSymlinksInPath().path
            unlink(link.path)
            try Self.translating(link) {
                try FileManager.default.createSymbolicLink(
                    atPath: link.path, withDestinationPath: RelativePath.text(to: video, from: folder))
            }
        }
    }

    /// Records a picture that was drawn only if it was missing. If the user has edited it, it stays known as edited.
    package func keep(_ path: String, in group: Group) {
        guard entries[path]?.sha256 != nil else { return record(path, in: group) }
        renewed.insert(path)
    }

    /// Records a file as it is now.
    func record(_ path: String, in group: Group) {
        entries[path] = Entry(
            path: path, group: group, sha256: hash(of: path), origin: origin, isKept: entries[path]?.isKept)
        renewed.insert(path)
    }

    /// Ends an update: removes the files of `groups` that it has not renewed, and saves the record.
    private func finish(replacing groups: Set<Group>, subject: String?) throws {
        // Remember the exports that were once requested, but whose files this update or an earlier one has removed without
        // writing new ones. `exports` then still lists them.
        let written = Set(renewed.compactMap { entries[$0]?.group })
        let asked = Group.all(of: exports)
        header.removedExports = Self.exportGroups.filter { group in
            let isGone = groups.contains(group) || header.removedExports.contains(group)
            return asked.contains(group) && isGone && !written.contains(group)
        }

        let outdated = current.filter { groups.contains($0.group) && !renewed.contains($0.path) && isOwn($0) }
        // A page that the user has edited is set aside, together with the pictures that it shows. That must precede their
        // removal.
        for path in outdated.map(\.path) where !Self.isPicture(path) && isInside(path) {
            try setAsideIfEdited(path)
        }
        for entry in outdated where entries[entry.path]?.isKept != true { try remove(entry.path) }
        entries = entries.filter { path, entry in entry.isKept != true || exists(path) }
        header.subject = subject
        if subject != nil { header.isResults = true }
        recordCopies(announced: journal?.copies ?? [])
        // An update that replaces no group only adds files, such as the papers' tables, so the report's `source` stays valid.
        if !groups.isEmpty { header.source = newSource }
        guard entries.isEmpty else { return try save() }
        unlink(file(recordName).path)
    }

    func remove(_ path: String) throws {
        defer { entries[path] = nil }
        guard isInside(path) else { return }
        try setAsideIfEdited(path)
        guard unlink(file(path).path) == 0 || errno == ENOENT else {
            throw ReportError.unwritable(path: file(path).path, reason: String(cString: strerror(errno)))
        }
        // Remove the folders that have become empty. `rmdir` fails for any other.
        var folder = path.parentFolder
        while !folder.isEmpty, rmdir(file(folder).path) == 0 { folder = folder.parentFolder }
    }

    /// Whether a path really lies in this folder. A symbolic link to another folder must not let a removal escape the report.
    func isInside(_ path: String) -> Bool {
        let parent = file(path).deletingLastPathComponent().resolvingSymlinksInPath().path + "/"
        return parent.hasPrefix(url.resolvingSymlinksInPath().path + "/")
    }

    /// Starts an update, so that files can be recorded before they are written.
    package func openJournal() throws -> ReportJournal {
        if header.subject != nil || !exists(recordName) {
            // Until the update has ended, the folder shows neither the old results nor the new ones.
            header.subject = nil
            try save()
        }
        let opened = journal ?? ReportJournal(record: file(recordName))
        journal = opened
        return opened
    }

    private func save() throws {
        let lines = try entries.keys.sorted().map { try CanonicalJSON.text(entries[$0]) }
        let text = try ([CanonicalJSON.text(header)] + lines).joined(separator: "\n")
        let record = file(recordName)
        if (try? String(contentsOf: record, encoding: .utf8)) != text { try Report.write(text, to: record) }
    }

    /// Runs `body`, and turns any error into `ReportError.unwritable` for this file.
    static func translating(_ file: URL, _ body: () throws -> Void) throws {
        do {
            try body()
        } catch {
            throw ReportError.unwritable(path: file.path, reason: error.systemReason)
        }
    }
}
