import Files
import Records

/// The notes, warnings and facts that are collected while the tables of a test set are read.
struct TableRemarks: Sendable {
    var notes: [String] = []
    var warnings: [String] = []
    /// Warnings that say which scores they affect.
    var doubts: [Note] = []
    /// Whether any table with columns was read.
    var hasColumns = false
    /// Whether a list with names and prompts was read. Files without a row are then no samples.
    var definesSamples = false
    /// Whether rows were matched with files by anything but their names, or two tables give one file different prompts.
    var isUncertain = false
    /// Describes a match that was guessed and left rows over.
    var unexplainedGuess: String?
    /// The files that have a row or a caption of their own.
    var describedFiles: Set<String> = []
    /// The names of the files in unused columns, such as masks or last frames.
    private(set) var furtherFiles: Set<String> = []
    /// The headers of each table, keyed by the note that describes its columns.
    private var describedHeaders: [String: [String]] = [:]

    init() {}

    init(
        _ roles: ManifestRoles, key: ColumnTable.Column? = nil, moments: MomentColumns?,
        _ placement: MomentPlacement?
    ) {
        let momentHeaders = placement?.hasMoments == true ? moments?.headers : nil
        if let summary = roles.summary(key: key, moments: momentHeaders ?? []) {
            notes = [summary]
            describedHeaders[summary] = roles.table.columns.map(\.header)
        }
        notes += placement?.notes.texts ?? []
        warnings = roles.warnings
        doubts = placement?.warnings ?? []
        hasColumns = true
        definesSamples = roles.column(of: .prompt) != nil
        let cells = roles.columnsWithoutRole.filter(\.holdsFiles).flatMap(\.cells)
        furtherFiles = Set(cells.compactMap { $0?.fileName })
    }

    /// Merges the remarks of another table. If tables have equal headers, only the first one's columns are described.
    mutating func add(_ other: TableRemarks) {
        for note in other.notes {
            if let headers = other.describedHeaders[note] {
                guard !describedHeaders.values.contains(headers) else { continue }
                describedHeaders[note] = headers
            }
            notes.append(note)
        }
        warnings += other.warnings
        doubts += other.doubts
        hasColumns = hasColumns || other.hasColumns
        definesSamples = definesSamples || other.definesSamples
        isUncertain = isUncertain || other.isUncertain
        unexplainedGuess = unexplainedGuess ?? other.unexplainedGuess
        describedFiles.formUnion(other.describedFiles)
        furtherFiles.formUnion(other.furtherFiles)
    }
}
