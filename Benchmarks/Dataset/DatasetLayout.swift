import Files

/// The file layout of a public dataset. A layout reads the annotations and finds the files that they name.
protocol DatasetLayout: Sendable {
    /// The value of `dataset.layout` in a `suite.yaml` that selects this layout.
    static var id: String { get }
    /// The roles that the user may give to the columns of its table.
    var roles: Set<ColumnRole> { get }

    /// Returns an entry for each video or image that the annotations name.
    ///
    /// Throws: `TestSetError` naming file, line, and the nearest known names.
    func entries(in data: DatasetFiles) throws -> [DatasetEntry]
}

extension DatasetLayout {
    var roles: Set<ColumnRole> { [] }
}

/// The known dataset layouts.
enum DatasetLayoutRegistry {
    static let all: [any DatasetLayout] = [
        UCF101Layout(),
        MSRVTTLayout(),
        I2VBenchLayout(),
        VBenchI2VLayout(),
    ]
}

/// One annotated video or image of a dataset, before samples are drawn.
struct DatasetEntry: Sendable, Hashable {
    /// An id that is unique within the dataset, and the same on every machine.
    var id: String
    var category: String
    var file: String
    var match: DatasetFiles.Match
    /// Prompts to choose from, in an order that does not depend on the file's.
    var prompts: [String] = []
    var objects: [String] = []
    var scene: String?
    var line: Int
    /// A note on the roles of the table's columns. Only the first row of a table has one.
    var noteOnColumns: String?

    var isImage: Bool { FileKind(path: file) == .image }
}

extension [DatasetEntry] {
    func requireUnique(file: String) throws {
        guard let repeated = twins(by: \.id).min(by: { $0[0].line < $1[0].line }) else { return }
        throw TestSetError.duplicateID(file: file, id: repeated[0].id, lines: repeated.map(\.line))
    }
}
