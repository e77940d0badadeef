import Files
import Records

// Several tables that together describe a folder, such as one for each category.
//
// For example, `prompts/lift_prompts.json` and `prompts/push_prompts.json` have the *labels* `lift` and `push`. If both name a
// file `1.png`, each table is restricted to the folder of its label, which is its *scope*. If instead they divide the files of
// one folder, the labels become categories.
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
        let tablesAreCategories =
            Set(tables.files.map(\.parentFolder)).count == 1 && !tables.shareFiles
            && Set(labels.map(\.letters)).count == files.count
        guard tables.count > 1, tablesAreCategories else { return tables }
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
        let foldersWithLabel = Set(named.joined())
        guard !foldersWithLabel.isEmpty else { return nil }
        let foldersWithoutLabel = folders.indices.filter { !foldersWithLabel.contains($0) }
        return named.map { labelFolders in
            (labelFolders.isEmpty ? foldersWithoutLabel : labelFolders).flatMap { folders[$0] }
        }
    }
}

extension [TestSetTable] {
    fileprivate var files: Set<String> { Set(flatMap { $0.rows.map(\.file) }) }

    fileprivate var shareFiles: Bool { files.count < map { Set($0.rows.map(\.file)).count }.reduce(0, +) }
}
