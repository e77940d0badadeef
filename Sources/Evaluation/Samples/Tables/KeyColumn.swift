import Files
import Foundation
import Records

/// The column of a table whose cells name the files of a folder.
///
/// For example, a folder has `clips/fox.mp4` and `clips/owl.mp4`, and a table has the columns `videoid` (`fox`, `owl`) and
/// `caption`. `best` looks up the cells of each plausible column in an index of the files, and returns `videoid`, with the file
/// of each row. A cell may lack the file's folders, its extension, or numbers at the end of its name.
struct KeyColumn {
    let index: Int
    let kind: PromptReading.Kind
    /// The file of each row, or nil for a row without one.
    private(set) var files: [String?] = []
    /// The error to report if a row matches several files, or several names match one file.
    private(set) var ambiguity: TestSetError?

    /// Whether its cells are only the beginnings of file names, so that numbers in other cells of the row must complete them.
    private var needsNumbers = false

    var count: Int { Set(files.compactMap(\.self)).count }
    var repeatsFiles: Bool { count < files.count { $0 != nil } }

    /// Finds the column that names the most files. Returns nil if there is none, or if two columns of ids fit equally well and
    /// disagree.
    static func best(of roles: ManifestRoles, in index: FileIndex) throws -> KeyColumn? {
        let folders = roles.column(of: .category).map {
            CategoryFolders(index.foldersByPath, categories: Set($0.cells.compactMap(\.self)))
        }
        if let position = try roles.statedKey {
            return [KeyColumn(position, .videos, roles, index, folders)].first { $0.count > 0 }
        }
        let fileColumns = ColumnRole.files.compactMap(roles.column).map(\.header)
        let otherColumns = [.category, .prompt, .group, .objects, .scene].compactMap(roles.column).map(
            \.header)

        var found: [KeyColumn] = []
        for (position, column) in roles.table.columns.enumerated()
        where column.cells.contains(where: { $0.map(index.hasName) == true }) {
            let isOfFiles = fileColumns.contains(column.header)
            let kind =
                isOfFiles
                ? .videos : PromptReading.kind(of: column, isAlone: !column.hasHeader && position == 0)
            let hasOtherRole =
                otherColumns.contains(column.header)
                || column.isNamed(withOneOf: ManifestRoles.otherFileWords)
            guard isOfFiles || !hasOtherRole && kind <= .unknown else { continue }
            let key = KeyColumn(position, kind, roles, index, folders)
            let mayBeChance = kind == .unknown && (column.holdsNumbers || key.repeatsFiles)
            if key.count > 0 || key.ambiguity != nil, !mayBeChance { found.append(key) }
        }
        let ofFiles = found.filter { $0.kind == .videos }
        let candidates = ofFiles.isEmpty ? found : ofFiles

        let largestCount = candidates.map(\.count).max()
        var tied = candidates.filter { $0.count == largestCount }.sorted { $0.kind < $1.kind }
        // The file `P01_13.mp4` fits a column with `P01_13`, but also one with `P01` if the row has a 13. Prefer whole names.
        if !tied.allSatisfy(\.needsNumbers) { tied.removeAll(where: \.needsNumbers) }
        guard var best = tied.first else { return nil }
        guard best.kind == .videos else {
            let hasRival = tied.contains { $0.files != best.files && Set($0.files) == Set(best.files) }
            return hasRival ? nil : best
        }
        // Some rows may have an image, and others a video or an id.
        for (row, cell) in roles.table.columns[best.index].cells.enumerated() where cell == nil {
            best.files[row] =
                (ofFiles + found.filter { $0.kind == .ids }).lazy.compactMap { $0.files[row] }.first
        }
        return best
    }

    private init(
        _ position: Int, _ kind: PromptReading.Kind, _ roles: ManifestRoles, _ index: FileIndex,
        _ folders: CategoryFolders?
    ) {
        self.index = position
        self.kind = kind
        let table = roles.table
        let cells = table.columns[position].cells
        let categories = roles.column(of: .category)?.cells
        let prefersImages = roles.column(of: .image)?.header == table.columns[position].header
        // Many rows may have the same cell, such as `video.mp4`, which fits many files. Search for it only once.
        var cachedAmbiguousMatches: [[String?]: [FileIndex.Match]] = [:]
        let matches = cells.indices.map { row -> [FileIndex.Match] in
            guard let cell = cells[row] else { return [] }
            let category = categories?[row]
            if let known = cachedAmbiguousMatches[[cell, category]] { return known }
            let found = index.bestMatches(
                of: cell, category: category, among: folders, prefersImages: prefersImages,
                row: table.columns.compactMap { $0.cells[row] })
            if found.count > 1,
                FileKind(path: cell).isMedia || !FileIndex.continues(found[0].path, name: cell)
            {
                cachedAmbiguousMatches[[cell, category]] = found
            }
            return found
        }
        func note(_ problem: String, in row: Int) {
            ambiguity =
                ambiguity
                ?? .syntax(
                    file: table.file, line: table.lines[row],
                    reason: "\(problem); give the folder in which the table's paths begin")
        }

        files = cells.map { _ in nil }
        for rows in cells.indices.filter({ !matches[$0].isEmpty }).grouped(by: { matches[$0][0].path }) {
            // The row of `dog/1.mp4` must not get the file that the row of `cat/1.mp4` names better.
            let rank = rows.map { matches[$0][0].rank }.max()
            let bestRows = rows.filter { matches[$0][0].rank == rank }
            let names = bestRows.compactMap { cells[$0] }.uniqued()
            let paths = matches[bestRows[0]].map(\.path)
            if paths.count > 1 { note("“\(names[0])” may be \(paths[0]) or \(paths[1])", in: bestRows[0]) }
            if names.count > 1 { note("\(paths[0]) may be “\(names[0])” or “\(names[1])”", in: bestRows[0]) }
            for row in bestRows { files[row] = paths[0] }
            if FileIndex.continues(paths[0], name: names[0]) { needsNumbers = true }
        }
    }
}

extension FileIndex {
    /// Whether a file's name has more words than the cell that matched it, as `ID_10_20.mp4` has for `ID`.
    fileprivate static func continues(_ path: String, name: String) -> Bool {
        words(inNameOf: path).count > words(inNameOf: name).count
    }

    private static func words(inNameOf path: String) -> [Substring] {
        var name = path.replacingASCII("\\", with: "/").fileName
        // A converted file may have two extensions.
        for _ in 0..<2 where FileKind(path: name).isMedia { name = name.withoutEnding }
        return name.split { $0.isASCII && !$0.isLetter && !$0.isNumber }
    }

    /// Returns the files that fit a cell best. More than one result means that the cell is ambiguous.
    ///
    /// - Parameter category: the row's category, which may be the folder of a file that is named without one.
    /// - Parameter folders: tells which files belong to other categories.
    /// - Parameter row: the other cells. A clip such as `ID_000010_000020.mp4` belongs to the row of `ID` that has both its
    ///   numbers.
    func bestMatches(
        of cell: String, category: String?, among folders: CategoryFolders?, prefersImages: Bool,
        row: @autoclosure () -> [String] = []
    ) -> [Match] {
        guard hasName(in: cell) else { return [] }
        let named = FileKind(path: cell)
        let wantsImage = named.isMedia ? named == .image : prefersImages
        func isWanted(_ match: Match) -> Bool { (FileKind(path: match.path) == .image) == wantsImage }

        var found = category.map { matches(of: "\($0)/\(cell)") } ?? []
        // A file in the category's folder ranks above all others of that name, so they need not be searched.
        let hasOwnFile = found.contains { isWanted($0) && $0.path.fileName == cell.fileName }
        if !hasOwnFile { found = matches(of: cell) + found }
        found.removeAll { folders?.isForeign($0.path, to: category, cell: cell) == true }
        func prefer(_ isBetter: (Match) -> Bool) {
            if found.contains(where: isBetter) { found = found.filter(isBetter) }
        }
        let length = Self.words(inNameOf: cell).count
        func times(of match: Match) -> [Double?] {
            Self.words(inNameOf: match.path).dropFirst(length).map { Double($0) }
        }
        prefer { times(of: $0).isEmpty }
        if let first = found.first, !times(of: first).isEmpty {
            let numbers = Set<Double?>(named.isMedia ? [] : row().compactMap { Double($0) })
            found.removeAll { !numbers.isSuperset(of: times(of: $0)) }
        }

        prefer(isWanted)
        let rank = found.map(\.rank).max()
        prefer { $0.rank == rank }
        prefer { !FolderKind.isFromVideos($0.path) }
        prefer { FileKind(path: $0.path).isMedia }
        return found.uniqued(by: \.path)
    }
}
