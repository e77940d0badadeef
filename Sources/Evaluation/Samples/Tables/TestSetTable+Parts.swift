import Files
import Records

// Several tables that together describe a folder, such as one for each category.
extension TestSetTable {
    /// Reads the tables among `files` whose cells name some of the paths.
    ///
    /// - Throws: `TestSetError` if one of several cannot be parsed, because its samples would be missing.
    static func all(in files: [String], naming paths: [String], below root: String, options: InputOptions)
        throws -> [TestSetTable]
    {
        let index = FileIndex(paths, below: root)
        var tables = try files.compactMap {
            try TestSetTable(ifReadable: $0, naming: index, options: options)
        }
        guard files.count > 1 else { return tables }
        let read = Set(tables.map(\.file))
        for file in files where !read.contains(file) {
            _ = try ManifestDocument(file: file, keepsRaggedRows: true)
        }

        // Each category may count its files from 1.
        let labels = labels(of: files)
        if tables.count < files.count || tables.shareFiles,
            let scopes = scopes(of: labels, among: paths, below: root)
        {
            let scoped = try zip(files, scopes).compactMap { file, scope in
                try TestSetTable(ifReadable: file, naming: FileIndex(scope, below: root), options: options)
            }
            if scoped.files.count >= tables.files.count { tables = scoped }
        }

        // Tables that are only numbered are no categories.
        let areOnlyDivision =
            Set(tables.files.map(\.parentFolder)).count == 1 && !tables.shareFiles
            && Set(labels.map(\.letters)).count == files.count
        guard tables.count > 1, areOnlyDivision else { return tables }
        let labelsByFile = Dictionary(zip(files, labels)) { first, _ in first }
        for index in tables.indices {
            tables[index].setDefaultCategory(labelsByFile[tables[index].file] ?? "")
        }
        return tables
    }

    /// The words in which the paths of the tables differ: `lift` for `prompts/lift_prompts.json`.
    private static func labels(of files: [String]) -> [String] {
        let words = files.map { $0.withoutEnding.split { !$0.isLetter && !$0.isNumber } }
        func commonCount(_ lists: [[Substring]]) -> Int {
            let longest = (lists.map(\.count).min() ?? 1) - 1
            return (0..<max(0, longest)).prefix { position in Set(lists.map { $0[position] }).count == 1 }
                .count
        }
        let start = commonCount(words)
        let rests = words.map { Array($0.dropFirst(start)) }
        let end = commonCount(rests.map { $0.reversed() })
        return rests.map { $0.dropLast(end).joined(separator: "_") }
    }

    /// Returns the paths that each table may describe: those in the folders that best match its label, or else those in folders
    /// that match no label. Returns nil if no label matches a folder.
    private static func scopes(of labels: [String], among paths: [String], below root: String) -> [[String]]?
    {
        let folders = paths.grouped(by: \.parentFolder)
        let names = folders.map { paths in
            paths[0].trimmingPrefix(root).split(separator: "/").dropLast().map {
                CategoryFolders.key(String($0))
            }
        }
        let named = labels.map { label -> [Int] in
            let words = "_\(CategoryFolders.key(label))_"
            let lengths = names.map { $0.filter { words.contains("_\($0)_") }.joined().count }
            let longest = lengths.max() ?? 0
            return lengths.indices.filter { longest > 0 && lengths[$0] == longest }
        }
        let claimed = Set(named.joined())
        guard !claimed.isEmpty else { return nil }
        let unclaimed = folders.indices.filter { !claimed.contains($0) }
        return named.map { own in (own.isEmpty ? unclaimed : own).flatMap { folders[$0] } }
    }
}

extension [TestSetTable] {
    fileprivate var files: Set<String> { Set(flatMap { $0.rows.map(\.file) }) }

    fileprivate var shareFiles: Bool { files.count < map { Set($0.rows.map(\.file)).count }.reduce(0, +) }
}

/// The files of a folder that the user's tables of prompts name. A scan takes them whatever their names and neighbours suggest.
struct ListedFiles {
    /// Images, videos and folders of frames in any column.
    private(set) var all: Set<String> = []
    /// The main file of each row, after which its sample is named.
    private(set) var ofSamples: Set<String> = []

    init() {}

    /// Ignores errors in the tables. They are reported later, when the rows are joined with the samples.
    init(in tree: FileTree, options given: InputOptions) {
        // The rows name their files also while it is unclear which column has the prompts.
        var options = given
        options.needsPrompts = false
        guard let path = options.prompts, let files = try? PromptFiles(path, options: options).tables,
            let tables = try? TestSetTable.all(
                in: files, naming: tree.possibleSamples, below: tree.root, options: options)
        else { return }
        let index = FileIndex(tree)
        for var table in tables where table.roles.column(of: .prompt) != nil || table.roles.promptIssue != nil
        {
            guard (try? table.locateFiles(in: index, keepsIDs: false, options)) != nil else { continue }
            for row in table.rows {
                all.formUnion([row.file] + row.files.values)
                ofSamples.insert(row.files[.video] ?? row.files[.reference] ?? row.file)
            }
        }
    }
}
