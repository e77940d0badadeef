import Files
import Records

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
