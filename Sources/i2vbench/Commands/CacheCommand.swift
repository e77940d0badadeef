import ArgumentParser
import Downloads
import Foundation
import Store

/// `i2vbench cache`: shows or shrinks the cache of features in a database.
struct CacheCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "cache", abstract: "Show or prune the feature cache.",
        subcommands: [Show.self, Prune.self])

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench cache show --store runs/my-videos/store.sqlite
        i2vbench cache prune --store runs/my-videos/store.sqlite --max-size 1M
        """
}

extension CacheCommand {
    struct Show: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print the number and size of cached features.")

        static let examples = """
            i2vbench demo render --count 1 --out my-videos
            i2vbench score my-videos --weights demo --metrics clipsim
            i2vbench cache show --store runs/my-videos/store.sqlite
            i2vbench cache show --store runs/my-videos/store.sqlite --json
            """

        @Option(help: .value("file", "SQLite database (store.sqlite in a results folder)."))
        var store: String

        @Flag(help: "Print the result as JSON.")
        var json = false

        func run() throws {
            let totals = try Store(path: store, access: .readOnly).featureTotals()
            if json { return print(try jsonText(["features": totals.count, "bytes": totals.bytes])) }
            print("\(CountText.text(totals.count, "feature")), \(ByteText.text(totals.bytes))")
        }
    }

    struct Prune: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove the oldest features until the cache is no larger than --max-size.",
            discussion: """
                Scores and reports do not change. A later command recomputes features that it needs from the \
                videos.
                """)

        static let examples = """
            i2vbench demo render --count 1 --out my-videos
            i2vbench score my-videos --weights demo --metrics clipsim
            i2vbench cache prune --store runs/my-videos/store.sqlite --max-size 1M
            i2vbench cache prune --store runs/my-videos/store.sqlite --max-size 0
            """

        @Option(help: .value("file", "SQLite database (store.sqlite in a results folder)."))
        var store: String

        @Option(help: .value("size", "Maximum size of the cache, such as 500M, 2G or 0."))
        var maxSize: ByteSize

        @Flag(help: "Print the result as JSON.")
        var json = false

        func run() throws {
            // The read-only open fails for a missing database, which the next line would create.
            try Store(path: store, access: .readOnly).close()
            let store = try Store(path: store)
            let result = try store.prune(to: maxSize.bytes)
            try store.close()
            if json { return print(try jsonText(result)) }
            print(
                "removed \(CountText.text(result.removed, "feature")) (\(ByteText.text(result.freed))), "
                    + "kept \(result.kept) (\(ByteText.text(result.bytes)))"
                    + (result.unused == 0
                        ? ""
                        : "; \(ByteText.text(result.unused)) of the database file can be reused for "
                            + "new results")
            )
        }
    }
}

/// A size argument such as `500M`: a number with an optional K, M, G or T, in powers of 1024.
struct ByteSize: ExpressibleByArgument, Equatable {
    var bytes: Int

    init?(argument: String) {
        let units = ["": 1.0, "K": 1024, "M": 1_048_576, "G": 1_073_741_824, "T": 1_099_511_627_776]
        let number = argument.prefix { $0.isNumber || $0 == "." }
        let unit = argument.dropFirst(number.count).trimmingCharacters(in: .whitespaces).uppercased()
        // `M`, `MB` and `MiB` mean the same.
        let suffixLength = ["IB", "B"].first(where: unit.hasSuffix)?.count ?? 0
        let name = String(unit.dropLast(suffixLength))
        guard let factor = units[name], let value = Double(number), value * factor < 9e18 else { return nil }
        bytes = Int(value * factor)
    }
}
