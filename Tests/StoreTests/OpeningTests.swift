import Dispatch
import Foundation
import GRDB
import Store
import Synchronization
import TestSupport
import Testing

@Suite("Opening a store")
struct OpeningTests {
    let scratch: Scratch

    init() throws { scratch = try Scratch() }

    @Test(
        "A store of a later version, or from before the first, is refused and left alone", arguments: [99, 4])
    func version(number: Int) throws {
        let store = try Store(path: scratch.store)
        _ = try store.register(exampleRequest())
        try store.close()
        try DatabaseQueue(path: scratch.store).write {
            try $0.execute(sql: "PRAGMA user_version = \(number)")
        }
        let before = try Data(contentsOf: URL(fileURLWithPath: scratch.store))
        let error: StoreError =
            number > 17
            ? .newerVersion(path: scratch.store, supported: 25, found: number)
            : .notAStore(path: scratch.store, found: "a database from before version 0.1.0")
        #expect(throws: error) { _ = try Store(path: scratch.store) }
        #expect(try Data(contentsOf: URL(fileURLWithPath: scratch.store)) == before)
    }

    @Test(
        "Only our own, unchanged copy of an upgraded store is deleted",
        arguments: ["ours", "theirs", "changed"])
    func copyBeforeUpgrade(owner: String) throws {
        let copy = scratch.folder + "/store-before-upgrade.sqlite"
        try Store(path: scratch.store).close()
        try DatabaseQueue(path: scratch.store).write { try $0.execute(sql: FormerFormat.runs) }
        if owner == "theirs" { try FileManager.default.copyItem(atPath: scratch.store, toPath: copy) }

        let store = try Store(path: scratch.store)
        if owner == "changed" {
            try DatabaseQueue(path: copy).write { try $0.execute(sql: "CREATE TABLE mine (a)") }
        }
        #expect(FileManager.default.fileExists(atPath: copy))
        store.discardCopyBeforeUpgrade()
        #expect(FileManager.default.fileExists(atPath: copy) == (owner != "ours"))
    }

    @Test("The run of a process that is gone is interrupted")
    func abandonedRun() throws {
        let store = try Store(path: scratch.store)
        let run = try store.register(exampleRequest())
        #expect(try Store(path: scratch.store, access: .readOnly).run(run).state == .running)
        try store.close()
        let left = try Store(path: scratch.store, access: .readOnly)
        #expect(try left.run(run).state == .interrupted && left.runs().map(\.state) == [.interrupted])
    }

    @Test("A crash is blamed on a file only if it was the only one in hand", arguments: [["a"], ["a", "b"]])
    func crash(contents: [String]) throws {
        let names = contents.map { "\"\($0)\"" }.joined(separator: ",")
        let record = """
            11{"process": {"host": "", "boot": "", "space": "", "number": 1}, "videos": [], "reading": [\(names)], \
            "code": "1"}

            """
        try record.write(toFile: scratch.store + "-claims", atomically: true, encoding: .utf8)
        let crashes = try Store(path: scratch.store).crashes()
        #expect(crashes.keys.sorted() == contents)
        #expect(crashes.values.allSatisfy { $0.signal == (contents.count == 1 ? 11 : nil) })
    }

    @Test("Planning learns of a crash without creating the database, which records it later")
    func crashBeforeTheDatabase() throws {
        let record = """
            11{"process": {"host": "", "boot": "", "space": "", "number": 1}, "videos": [], "reading": ["a"], "code": "1"}

            """
        try record.write(toFile: scratch.store + "-claims", atomically: true, encoding: .utf8)
        for _ in 0..<2 {
            let log = try DecodingLog(storePath: scratch.store)
            #expect(log.noting(content: "b", code: "1") { log.crashes.mapValues(\.signal) } == ["a": 11])
        }
        #expect(!FileManager.default.fileExists(atPath: scratch.store))

        let store = try Store(path: scratch.store)
        #expect(try store.crashes().mapValues(\.signal) == ["a": 11])
        try store.close()
        #expect(!FileManager.default.fileExists(atPath: scratch.store + "-claims"))
    }

    @Test("Another program's database is refused and left alone")
    func foreign() throws {
        let queue = try DatabaseQueue(path: scratch.store)
        try queue.write { try $0.execute(sql: "CREATE TABLE bookmark (url TEXT)") }
        try queue.close()
        #expect(
            throws: StoreError.notAStore(
                path: scratch.store,
                found: "an SQLite database of another program (application_id 0, 1 tables)")
        ) { _ = try Store(path: scratch.store) }
        let tables = try DatabaseQueue(path: scratch.store).read {
            try String.fetchAll($0, sql: "SELECT name FROM sqlite_schema")
        }
        #expect(tables == ["bookmark"])
    }

    @Test("A text file is refused")
    func text() throws {
        try String(repeating: "not a database\n", count: 100)
            .write(toFile: scratch.store, atomically: true, encoding: .utf8)
        #expect(
            throws: StoreError.notAStore(path: scratch.store, found: "a file that is no SQLite database")
        ) { _ = try Store(path: scratch.store) }
    }

    @Test("Reading needs an existing store")
    func absent() {
        #expect(throws: StoreError.absent(path: scratch.store)) {
            _ = try Store(path: scratch.store, access: .readOnly)
        }
        #expect(!FileManager.default.fileExists(atPath: scratch.store))
    }

    @Test("A folder that cannot be written is named")
    func unwritable() {
        let path = "/proc/nowhere/store.sqlite"
        do {
            _ = try Store(path: path)
            Issue.record("a store cannot be made in /proc")
        } catch let error as StoreError {
            guard case .notWritable(path, _) = error else {
                Issue.record("\(error)")
                return
            }
        } catch { Issue.record("\(error)") }
    }

    @Test("A read-only store refuses to write")
    func readOnly() throws {
        try Store(path: scratch.store).close()
        let store = try Store(path: scratch.store, access: .readOnly)
        #expect(try store.runs().isEmpty)
        #expect { _ = try store.register(exampleRequest()) } throws: { error in
            guard case StoreError.notWritable = error else { return false }
            return true
        }
    }

    @Test("A store that another connection keeps locked is named after the wait")
    func locked() throws {
        let store = try Store(path: scratch.store, busySeconds: 0.2)
        var configuration = Configuration()
        configuration.allowsUnsafeTransactions = true
        let other = try DatabaseQueue(path: scratch.store, configuration: configuration)
        try other.inDatabase { try $0.execute(sql: "BEGIN IMMEDIATE") }
        #expect(throws: StoreError.locked(path: scratch.store, seconds: 0.2)) {
            _ = try store.register(exampleRequest())
        }
        try other.inDatabase { try $0.execute(sql: "ROLLBACK") }
        #expect(try store.register(exampleRequest()) == 1)
    }

    @Test("A full disk loses nothing that was committed")
    func full() throws {
        try Store(path: scratch.store).close()
        let pages = try DatabaseQueue(path: scratch.store).read {
            try Int.fetchOne($0, sql: "PRAGMA page_count") ?? 0
        }
        let store = try Store(path: scratch.store, maximumPages: pages + 8)
        let run = try store.register(exampleRequest())
        let video = try #require(try store.videos(run: run).first).id
        try store.finish(video: video, file: exampleFile, timings: [])
        let feature = FeatureRecord(
            address: .init(extractor: "e", preprocessing: "p", kind: .frames, content: "f00d"),
            elements: [Float](repeating: 1, count: 100_000), rows: 1, columns: 100_000)
        let extractor = ExtractorRecord(
            hash: "e", name: "e", version: 1, weightsName: "w", weightsHash: "w", provenance: "synthetic",
            arithmetic: "fp32")
        let score = ScoreRecord(
            metric: "flicker", version: 1, weights: "", provenance: "", status: .finished, value: 1)
        #expect(throws: StoreError.full(path: scratch.store)) {
            try store.finish(
                scoring: video, ScoredVideo(extractors: [extractor], features: [feature], scores: [score]))
        }
        #expect(try store.settledMetrics(videos: [video]).isEmpty)
        #expect(try store.rows("SELECT * FROM extractor").isEmpty)
        #expect(try store.videos(run: run).first?.file == exampleFile)
        #expect(try store.problems() == ["the video videos/a.mp4 is recorded as finished and is not there"])
    }

    @Test("A damaged file is reported as such")
    func damaged() throws {
        let store = try Store(path: scratch.store)
        _ = try store.register(exampleRequest())
        try store.close()
        let handle = try FileHandle(forUpdating: URL(fileURLWithPath: scratch.store))
        for page in 2..<40 {
            try handle.seek(toOffset: UInt64(page * 4096))
            try handle.write(contentsOf: Data(repeating: 0xAB, count: 200))
        }
        try handle.close()
        #expect(throws: (any Error).self) {
            let damaged = try Store(path: scratch.store)
            let problems = try damaged.problems()
            if !problems.isEmpty { throw StoreError.damaged(path: scratch.store, found: problems[0]) }
        }
    }

    @Test("Many processes may make one store at the same moment", arguments: 0..<4)
    func simultaneously(round: Int) async throws {
        let path = scratch.store
        let versions = try await withThrowingTaskGroup(of: [String].self) { group in
            for _ in 0..<6 { group.addTask { try Store(path: path).rows("PRAGMA user_version") } }
            return try await group.reduce(into: [[String]]()) { $0.append($1) }
        }
        #expect(versions == Array(repeating: ["25"], count: 6))
    }

    @Test("Many who make one store at once get the same one")
    func simultaneous() throws {
        for _ in 0..<20 {
            let scratch = try Scratch()
            let path = scratch.store
            let failures = Mutex<[String]>([])
            DispatchQueue.concurrentPerform(iterations: 4) { _ in
                do { try Store(path: path).close() } catch { failures.withLock { $0.append("\(error)") } }
            }
            withExtendedLifetime(scratch) { #expect(failures.withLock { $0 } == []) }
        }
    }

    /// Everything in a folder that nothing may be written to.
    private func readingOnly(_ body: () throws -> Void) throws {
        chmod(scratch.folder, 0o555)
        defer { chmod(scratch.folder, 0o755) }
        try body()
    }

    @Test("The one file has everything while it is in use")
    func oneFile() throws {
        let store = try Store(path: scratch.store)
        let run = try store.register(exampleRequest())
        let copy = scratch.folder + "/copy.sqlite"
        try FileManager.default.copyItem(atPath: scratch.store, toPath: copy)
        #expect(try Store(path: copy, access: .readOnly).videos(run: run).count == 4)
        withExtendedLifetime(store) {}
    }

    @Test(
        "A store with a write-ahead log, as older versions left it, is read and left alone, or brought up to date"
    )
    func writeAheadLog() throws {
        let store = try Store(path: scratch.store)
        let run = try store.register(exampleRequest())
        try store.close()
        let old = try DatabasePool(path: scratch.store)
        try old.write { try $0.execute(sql: "UPDATE run SET code_version = 'in the log'") }
        for ending in ["", "-wal"] {
            try FileManager.default.copyItem(
                atPath: scratch.store + ending, toPath: scratch.folder + "/old.sqlite" + ending)
        }
        try old.close()
        let path = scratch.folder + "/old.sqlite"
        let names = try FileManager.default.contentsOfDirectory(atPath: scratch.folder).sorted()
        try readingOnly {
            let version = try Store(path: path, access: .readOnly).run(run).codeVersion
            #expect(version == "in the log")
        }
        let left = try FileManager.default.contentsOfDirectory(atPath: scratch.folder).sorted()
        #expect(left.filter { !$0.hasSuffix("-shm") } == names.filter { !$0.hasSuffix("-shm") })
        let current = try Store(path: path)
        #expect(try current.run(run).codeVersion == "in the log")
        #expect(try current.rows("PRAGMA journal_mode") == ["\"delete\""])
    }

    @Test("A path that SQLite does not take is named as that")
    func longPath() {
        let path = "/" + Array(repeating: String(repeating: "x", count: 99), count: 6).joined(separator: "/")
        #expect(throws: StoreError.longPath(path: path, limit: 500)) { _ = try Store(path: path) }
    }
}
