import Files
import Foundation
import Records

/// A file in a folder, or a set of similar files, that may hold the prompts of the folder's samples.
///
/// For example, `annotations.csv` with the columns `video` and `caption` is a candidate of the kind `table`. The files
/// `texts/fox_long.txt` and `texts/cat_long.txt` are a single candidate, `texts/*_long.txt`, of the kind `other`. `all` lists and
/// ranks the candidates of a folder. `PromptSearch` then uses the best one, or asks the user about it.
struct PromptCandidate {
    /// From the strongest evidence to the weakest.
    enum Kind: Comparable {
        /// Its rows name files of the folder, and a header says which column has the prompts.
        case table
        /// Its rows name files, but only the sentences in a column suggest that they are prompts.
        case guessedTable
        /// Its rows name files, and have no prompts.
        case labels
        case other
    }

    let kind: Kind
    let files: [String]
    /// The value of `--prompts` that would name these files.
    let argument: String

    /// The number of files that are inspected in a set of similar files.
    static let inspectedFiles = 3

    /// - Parameter files: texts and tables in the tree.
    /// - Returns: the strongest first.
    static func all(among files: [String], in tree: FileTree, options: InputOptions) -> [PromptCandidate] {
        let index = FileIndex(tree)
        let names = SampleNames(tree)
        var tables: [Table] = []
        var others: [PromptCandidate] = []
        for similarFiles in files.grouped(by: names.wildcard) {
            func table(_ file: String) -> Table? {
                // The files that the user selects do not change what a table is.
                var unselected = options
                unselected.include = []
                unselected.exclude = []
                return ReadingCache.value(for: [[tree.root, file]: unselected]) {
                    Table(file, naming: index, unselected)
                }
            }
            let first = similarFiles.prefix(inspectedFiles).compactMap(table)
            if first.isEmpty {
                others.append(PromptCandidate(similar: similarFiles, names))
                continue
            }
            let found = first + similarFiles.dropFirst(inspectedFiles).compactMap(table)
            tables += found
            others += Set(similarFiles).subtracting(found.map(\.file)).sorted().map {
                PromptCandidate(kind: .other, files: [$0], argument: $0)
            }
        }

        let sets = tables.grouped(by: \.kind).flatMap { tables in
            haveOwnFolders(tables.map(\.file)) ? [tables] : tables.grouped(by: \.headers)
        }
        let candidates = sets.map { tables in
            let files = tables.map(\.file)
            return PromptCandidate(kind: tables[0].kind, files: files, argument: wildcard(for: files))
        }
        return (candidates + others).sorted { $0.kind < $1.kind }
    }

    /// The files that no reader knows, those with a name for each sample together.
    static func unreadable(among files: [String], in tree: FileTree) -> [PromptCandidate] {
        let names = SampleNames(tree)
        return files.grouped(by: names.wildcard).map { PromptCandidate(similar: $0, names) }
    }

    /// Whether each table lies among files of its own. Their columns may then differ.
    private static func haveOwnFolders(_ files: [String]) -> Bool {
        let folders = files.map { $0.parentFolder + "/" }.sorted()
        return !zip(folders, folders.dropFirst()).contains { outer, inner in inner.hasPrefix(outer) }
    }

    /// Returns a wildcard that matches at least these files, or their common folder if they are at different depths.
    private static func wildcard(for files: [String]) -> String {
        guard files.count > 1 else { return files[0] }
        let paths = files.map { $0.split(separator: "/", omittingEmptySubsequences: false).map(String.init) }
        guard Set(paths.map(\.count)).count == 1 else {
            return String(PromptFiles.commonFolder(of: files).dropLast())
        }
        return paths[0].indices.map { level -> String in
            let names = paths.map { $0[level] }.uniqued()
            guard names.count > 1 else { return PathPattern.escaped(names[0]) }
            // The wildcard stands for whole words.
            let start = String(names.reduce(names[0]) { $0.commonPrefix(with: $1) }.droppingLastWord)
            let reversed = names.map { String($0.dropFirst(start.count).reversed()) }
            let end = String(
                reversed.reduce(reversed[0]) { $0.commonPrefix(with: $1) }.droppingLastWord.reversed())
            return PathPattern.escaped(start) + "*" + PathPattern.escaped(end)
        }.joined(separator: "/")
    }

    /// The options under which the reader takes exactly these files.
    func stated(in options: InputOptions) -> InputOptions {
        var options = options
        options.prompts = argument
        options.foundTables = files
        return options
    }
}

// MARK: - Tables that name the files

extension PromptCandidate {
    private init(similar files: [String], _ names: SampleNames) {
        self.init(
            kind: .other, files: files, argument: files.count == 1 ? files[0] : names.wildcard(for: files[0]))
    }

    private struct Table {
        var file: String
        var kind: Kind
        /// The headers of the key column and the prompt column. Similar tables have the same ones.
        var headers: [String] = []

        /// Returns nil unless a column names files of the index.
        init?(_ file: String, naming index: FileIndex, _ options: InputOptions) {
            self.file = file
            guard var rows = try? TableRows(file: file, namesPaths: false) else {
                guard let mapping = Caption.record(in: file)?.fields,
                    mapping.contains(where: { index.hasName(in: $0.name) && $0.value.isSentence }),
                    !PromptCandidate.isNamedLikeOtherText(file.fileName)
                else { return nil }
                kind = .guessedTable
                return
            }
            rows.keepRows(naming: index, options)
            let table = rows.columns(options)
            // A stated column that the table lacks is reported when the table is read.
            let stated = try? ManifestRoles(table, options: options)
            guard let roles = stated ?? (try? ManifestRoles(table, options: InputOptions())),
                let key = try? KeyColumn.best(of: roles, in: index)
            else { return nil }

            let prompts = (try? table.promptColumns(options, key: key.index))?.map { table.columns[$0] }
            headers = [table.columns[key.index].name, prompts?.first?.name ?? ""]
            if let column = prompts?.first {
                let isNamed = options.promptColumn != nil || column.hasHeader && column.warningAsPrompt == nil
                kind = isNamed ? .table : .guessedTable
            } else if prompts == nil {
                let hasNamedColumn = table.columns.contains { ColumnTable.isPromptHeader($0.header) }
                kind = stated != nil && hasNamedColumn ? .table : .guessedTable
            } else {
                kind = .labels
            }
        }
    }

    /// The names of a tree's images and videos, and of their folders.
    private struct SampleNames {
        private let tree: FileTree
        private var names: Set<Substring> = []

        init(_ tree: FileTree) {
            self.tree = tree
            for path in tree.files where FileKind(path: path).isMedia {
                names.formUnion(path.withoutEnding.split(separator: "/"))
            }
        }

        /// The path with `*` for these names. It is equal for the files that several samples have, such as `texts/*_long.txt`.
        func wildcard(for file: String) -> String {
            let parts = tree.relative(file).split(separator: "/").map { part -> String in
                let ends = part.indices.dropFirst().filter { "_-. ".contains(part[$0]) } + [part.endIndex]
                guard let end = ends.last(where: { names.contains(part[..<$0]) }) else {
                    return PathPattern.escaped(String(part))
                }
                return "*" + PathPattern.escaped(String(part[end...]))
            }
            return ([PathPattern.escaped(tree.root)] + parts).joined(separator: "/")
        }
    }
}

// MARK: - What the files hold

extension PromptCandidate {
    static func isNamedLikePrompts(_ file: String) -> Bool {
        let name = file.fileName.withoutEnding.lowercased()
        return ["prompt", "caption"].contains(where: name.contains) && !ColumnTable.isNegative(name)
    }

    /// Whether a path has a word such as `license` or `notes`.
    static func isNamedLikeOtherText(_ path: String) -> Bool {
        let otherWords = ColumnTable.otherTextWords.union([
            "readme", "requirements", "copying", "notice", "changelog", "citation", "sources", "authors",
        ])
        let words = path.withoutEnding.lowercased().split { !$0.isLetter }.map(String.init)
        return !isNamedLikePrompts(path) && words.contains { $0.count > 1 && otherWords.contains($0) }
    }

    /// Whether its form is unknown, because it has to be converted or corrected first.
    var isUnreadable: Bool {
        files.prefix(Self.inspectedFiles).contains { file in
            ManifestText.isTable(file) && (try? ManifestDocument(file: file, keepsRaggedRows: true)) == nil
        }
    }

    /// Whether names or headers say that it has prompts, whichever samples they are for. A spreadsheet may have any headers.
    var claimsPrompts: Bool {
        let inspected = files.prefix(Self.inspectedFiles)
        if kind == .table || inspected.contains(where: { ManifestText.foreign.contains($0.fileEnding) }) {
            return true
        }
        let promptCounts = inspected.map { file -> Int in
            let text = (try? ManifestText.read(file)) ?? ""
            if Self.isNamedLikePrompts(file) { return text.trimmed.isEmpty ? 0 : .max }
            guard ManifestText.isTable(file) else { return 0 }
            guard let root = try? ManifestDocument(file: file, keepsRaggedRows: true).root else {
                return text.ranges(of: #/(?i)prompt|caption/#).isEmpty ? 0 : .max
            }
            return max(root.sentencesUnderPromptHeaders, Self.describedRows(in: file))
        }
        // A configuration may have a single prompt.
        return promptCounts.contains { $0 > 1 } || promptCounts.count { $0 == 1 } > 1
    }

    /// Counts the rows of a table with a description column. Only a column counts, because configurations have a `description`
    /// at any depth.
    private static func describedRows(in file: String) -> Int {
        guard var rows = try? TableRows(file: file, namesPaths: false) else { return 0 }
        let hasDescriptions = rows.columns(InputOptions()).columns.contains(where: \.isDescription)
        return hasDescriptions ? rows.records.count : 0
    }

    var hasSentences: Bool {
        files.prefix(Self.inspectedFiles).contains { file in
            let texts = Self.texts(in: file)
            let sentences = texts.count(where: ColumnTable.isSentence)
            return ManifestText.isTable(file) ? sentences > 0 : 2 * sentences > texts.count
        }
    }

    /// Whether it has all of these prompts, or no others. It is then another form of the list that was read.
    func repeats(_ prompts: Set<String>) -> Bool {
        let texts = Set(files.flatMap(Self.texts))
        let sentences = texts.filter(ColumnTable.isSentence)
        return !prompts.isEmpty && prompts.isSubset(of: texts)
            || !sentences.isEmpty && sentences.isSubset(of: prompts)
    }

    /// The fields that hold sentences, if each of the candidate's files is the record of one sample.
    var fieldsWithSentences: [String] {
        guard files.count > 1, let record = Caption.record(in: files[0])?.flattened else { return [] }
        return record.fields.filter(\.value.isSentence).map(\.name).filter { !Self.isNamedLikeOtherText($0) }
    }

    private static func texts(in file: String) -> [String] {
        if let document = try? ManifestDocument(file: file, keepsRaggedRows: true) {
            return document.root.texts
        }
        if let named = try? PromptTable(file: file) { return named.readings[0].entries.map(\.prompt) }
        let lines = ManifestText.lines((try? ManifestText.read(file)) ?? "")
        return lines.filter { !PromptLine.isComment($0) }.map { PromptLine($0).prompt }.filter { !$0.isEmpty }
    }
}

extension ManifestValue {
    fileprivate var isSentence: Bool {
        if case .text(let text) = self { ColumnTable.isSentence(text) } else { false }
    }

    /// All texts in the value, at any depth.
    fileprivate var texts: [String] {
        switch self {
        case .text(let text): [text.trimmed]
        case .list(let values): values.flatMap(\.texts)
        case .record(let record): record.fields.flatMap(\.value.texts)
        case .null, .literal: []
        }
    }

    fileprivate var sentencesUnderPromptHeaders: Int {
        switch self {
        case .list(let values): return values.reduce(0) { $0 + $1.sentencesUnderPromptHeaders }
        case .record(let record):
            return record.fields.reduce(0) { count, field in
                guard ColumnTable.isPromptHeader(field.name) else {
                    return count + field.value.sentencesUnderPromptHeaders
                }
                return count + field.value.texts.count(where: ColumnTable.isSentence)
            }
        case .null, .text, .literal: return 0
        }
    }
}

extension String {
    /// The string without the letters and digits at its end.
    fileprivate var droppingLastWord: Substring {
        dropLast(reversed().prefix { $0.isLetter || $0.isNumber }.count)
    }
}
