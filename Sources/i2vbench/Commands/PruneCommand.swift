import ArgumentParser
import Downloads
import Files
import Foundation
import I2VBenchKit

/// `i2vbench prune`: lists or deletes the `UnusedFiles` of a results folder.
struct PruneCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "prune", abstract: "List or delete generated videos and shards that are no longer used.",
        discussion: """
            Frees the disk space of generated videos that the folder's last experiment does not use, and of merged \
            shards. All scores are kept, and your own videos are never touched. A video is deleted only if it has been \
            replaced or can be generated again. For cached features, see `i2vbench cache`.
            """)

    static let examples = """
        i2vbench sweep demo --limit 1 --steps 1 --metrics flicker
        i2vbench sweep demo --limit 1 --steps 2 --metrics flicker
        i2vbench prune runs/demo
        i2vbench prune runs/demo --delete
        """

    @Argument(help: .value("folder", "Results folder, or its database."))
    var folder: String

    @Flag(help: "Delete the files. Without this, they are only listed.")
    var delete = false

    @Flag(
        help: "Also delete in videos/ if that is a link. Copies of the results folder lose these videos too.")
    var followLink = false

    @Flag(help: "Print the result as JSON, with every file.")
    var json = false

    /// The path of the database. A folder may hold it under another name, as the demo's does.
    private var storePath: String {
        guard PathKind(at: folder) != .file else { return folder }
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let databases = names.filter { $0.hasSuffix(".sqlite") && !$0.hasSuffix("-before-upgrade.sqlite") }
        return "\(folder)/\(databases.count == 1 ? databases[0] : "store.sqlite")"
    }

    func run() throws {
        // A results folder that was made with `--store` has no database of its own. Its report names the shared database.
        let sharedDatabase = PathKind(at: storePath) == nil ? try StoreLocation(of: folder) : nil
        let folderWithoutDatabase = sharedDatabase?.reportFolder == nil ? nil : folder
        let unused = try UnusedFiles(
            ofStoreAt: folderWithoutDatabase == nil ? storePath : sharedDatabase?.file ?? storePath,
            in: folderWithoutDatabase,
            followsLink: followLink)
        if delete { try unused.remove() }

        let bytes = unused.items.map(\.bytes).reduce(0, +)
        let record: JSONObject = [
            "items": unused.items, "bytes": bytes, "deleted": delete, "notes": unused.notes,
            "experiments": unused.experiments,
        ]
        if json { return print(try jsonText(record)) }

        for note in unused.notes { printToStandardError(.routine(note)) }
        guard !unused.items.isEmpty else { return print("nothing to delete") }
        var table = ConsoleTable(["unused in"], numbers: ["videos", "size"])
        table.rows = unused.items.map { [$0.folder, "\($0.videos)", ByteText.text($0.bytes)] }
        print(table.text)
        if !unused.experiments.isEmpty {
            let names = unused.experiments.map { "@\($0)" }.joined(separator: ", ")
            print("experiments that lose videos: \(names)")
            print(
                "Videos that other results use are kept if those results are in runs/ or beside this folder.")
        }
        print(
            delete
                ? "freed \(ByteText.text(bytes))"
                : "--delete frees \(ByteText.text(bytes)) and keeps all scores")
    }
}
