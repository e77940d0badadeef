import Files
import Foundation
import Media
import Records

/// The rows of a table that lists samples, before its columns have roles.
///
/// It brings any table into the form of one row for each sample. For example, `{"image": "a.png", "prompts": ["x", "y"]}` becomes
/// two rows. So does a video with two *moments* (sections with a start and an end). The end of this file builds the `FileIndex`
/// in which the cells are looked up as file names.
struct TableRows {
    let file: String
    private(set) var records: [ManifestRecord]
    private(set) var header: [String]?
    /// The number of rows that were not read, because they name no known file.
    private(set) var skipped = 0
    private var hasTitles = true

    /// The number of rows that are inspected to find out what the columns hold.
    static let inspected = 500

    /// Reads a table. If it has no header, its columns are called 1, 2 and so on.
    ///
    /// - Parameter namesPaths: whether its cells are paths, so that a first row without one is a header.
    init(file: String, namesPaths: Bool) throws {
        try self.init(ManifestDocument(file: file, keepsRaggedRows: true), file: file, namesPaths: namesPaths)
    }

    init(_ document: ManifestDocument, file: String, namesPaths: Bool) throws {
        self.file = file
        records = try document.records(idsMayNameFiles: !namesPaths)
        header = document.header
        guard let first = header, !namesPaths || first.contains(where: { FileKind(path: $0).isMedia }) else {
            return
        }
        var head = ColumnTable(Array(records.prefix(50)), header: first, file: file)
        head.takeHeaderAsRowIfItIsOne()
        guard !head.columns[0].hasHeader else { return }

        hasTitles = false
        header = head.columns.map(\.header)
        let line = head.lines[0]
        let fields = first.map {
            ManifestRecord.Field(name: "", line: line, value: $0.isEmpty ? .null : .text($0))
        }
        records.insert(ManifestRecord(file: file, line: line, fields: fields), at: 0)
    }

    /// Keeps the first `inspected` rows, and later rows only if they name a known file. A dataset's table may have a million
    /// rows, while the user has only a few of its files.
    mutating func keepRows(naming files: FileIndex, _ options: InputOptions) {
        let others = records.dropFirst(Self.inspected)
        let kept = others.filter { $0.namesFile(of: files) }
        skipped = others.count - kept.count

        // Each prompt of a list will count as a row.
        if let prompts = records.first?.field(options.promptHeaders), case .list = prompts.value {
            func furtherPrompts(of row: ManifestRecord) -> Int {
                guard case .list(let list)? = row.field([prompts.column])?.value else { return 0 }
                return max(0, list.count - 1)
            }
            skipped += others.map(furtherPrompts).reduce(0, +) - kept.map(furtherPrompts).reduce(0, +)
        }
        records = records.prefix(Self.inspected) + kept
    }

    /// Makes a row of each nested moment, of each prompt in a list, and of each pair in a stated column of spans. Returns the
    /// columns.
    ///
    /// - Parameter listsResults: a finished video has one prompt, so its list remains an error.
    mutating func columns(_ options: InputOptions, listsResults: Bool = false) -> ColumnTable {
        if let header, !hasTitles {
            for row in records.indices {
                records[row].fields = zip(header, records[row].fields).map {
                    .init(name: $0, line: $1.line, value: $1.value)
                }
            }
        } else if !listsResults {
            let names = options.promptHeaders
            if header == nil {
                records = records.flatMap { $0.oneForEachNestedMoment(prompts: names) }
                records = records.flatMap { $0.withSingleFilesAsText.oneForEachPrompt(in: names) }
            } else if records.first?.hasPrintedPairs == true {
                records = records.flatMap {
                    $0.readingPrintedLists(prompts: names).oneForEachPrompt(in: names)
                }
            }
            for role in ColumnRole.ofMoments where role.momentPart == .span {
                guard let stated = options.columns[role].map(ManifestColumns.normalized) else { continue }
                records = records.flatMap { $0.oneForEachPair(in: stated) }
            }
        }
        return ColumnTable(records, header: header, file: file, hasTitles: hasTitles)
    }
}

extension ManifestRecord {
    /// The record with each list of a single file replaced by that file. Test sets for several input images use a list even for
    /// one.
    fileprivate var withSingleFilesAsText: ManifestRecord {
        var record = self
        var index = 0
        while index < fields.count {
            if case .list = fields[index].value, let path = fields[index].value.singleFile {
                record.fields[index].value = .text(path)
            }
            index += 1
        }
        return record
    }

    /// Whether a cell is a list of moments as Python prints it, such as `[['0:00:14.5', '0:00:27.0']]`.
    fileprivate var hasPrintedPairs: Bool { fields.contains { !$0.printedPairs.isEmpty } }

    /// Parses a printed list of moments, and the printed list of prompts that belongs to it, into list values.
    fileprivate func readingPrintedLists(prompts names: [String]) -> ManifestRecord {
        guard let moments = fields.firstIndex(where: { !$0.printedPairs.isEmpty }), let listed = field(names),
            let prompts = fields.firstIndex(of: listed), let text = listed.value.singleText,
            text.hasPrefix("[")
        else { return self }
        let pairs = fields[moments].printedPairs
        let texts = Self.items(in: text)
        guard texts.count == pairs.count else { return self }

        var record = self
        record.fields[moments].value = .list(pairs.map(ManifestValue.init(pair:)))
        record.fields[prompts].value = .list(texts.map(ManifestValue.text))
        return record
    }

    fileprivate func oneForEachPair(in column: String) -> [ManifestRecord] {
        guard let index = fields.firstIndex(where: { $0.column == column }),
            case let pairs = fields[index].value.pairs(areSpans: true), pairs.count > 1
        else { return [self] }
        return pairs.uniqued().map { pair in
            var record = self
            record.fields[index].value = ManifestValue(pair: pair)
            return record
        }
    }

    fileprivate func namesFile(of files: FileIndex) -> Bool {
        // In the quick build, `contains` would take longer than parsing.
        var index = 0
        while index < fields.count {
            switch fields[index].value {
            case .text(let cell), .literal(let cell): if files.hasName(in: cell) { return true }
            case .list: if fields[index].value.singleFile.map(files.hasName) == true { return true }
            case .null, .record: break
            }
            index += 1
        }
        return false
    }
}

extension ManifestRecord.Field {
    fileprivate var printedPairs: [[String]] {
        guard case .text(let text) = value, text.hasPrefix("[[") else { return [] }
        return value.pairs()
    }
}

extension FileIndex {
    init(_ paths: [String], below root: String) {
        self = ReadingCache.value(for: [root] + paths) { FileIndex(indexing: paths, below: root) }
    }

    private init(indexing paths: [String], below root: String) {
        self.init(endings: MediaContents.imageExtensions.union(FileName.videoEndings))
        let top = (root.isEmpty ? "." : root).standardizedPath
        var clips: [String: [String]] = [:]
        for path in paths {
            let isBelow = !root.isEmpty && path.hasPrefix(root + "/")
            let absolute = isBelow ? top + path.dropFirst(root.count) : path.standardizedPath
            add(path, absolute: absolute, root: top)

            // A clip may be named after its source video, its start and its end.
            var source = absolute.withoutEnding
            for _ in 0..<2 {
                guard let mark = source.lastIndex(of: "_"), Int(source[mark...].dropFirst()) != nil else {
                    break
                }
                source = String(source[..<mark])
                clips[source, default: []].append(path)
            }
        }
        // If more files share a name, their numbers are a counter and not times.
        let mostClipsOfVideo = 50
        for (source, paths) in clips.sorted(by: { $0.key < $1.key })
        where paths.count <= mostClipsOfVideo && !source.hasSuffix("/") {
            for path in paths { add(path, absolute: source, root: top) }
        }
    }

    init(_ tree: FileTree) { self.init(tree.possibleSamples, below: tree.root) }
}

extension FileTree {
    /// Its images and videos, and its subfolders that may hold the frames of one video.
    var possibleSamples: [String] {
        let frames = folders.dropFirst().filter {
            $0.files.lazy.filter { FileKind(path: $0) == .image }.prefix(2).count == 2
        }
        let paths = files.filter { FileKind(path: $0).isMedia } + frames.map { String($0.path.dropLast()) }
        return paths.map(absolute)
    }
}
