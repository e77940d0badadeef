import Foundation
import Store
import Testing

@Suite("Schema")
struct SchemaTests {
    @Test("Every table is strict and the file says whose it is")
    func pragmas() throws {
        let scratch = try Scratch()
        let store = try Store(path: scratch.store)
        #expect(try store.rows("PRAGMA application_id") == ["1228035650"])
        #expect(try store.rows("PRAGMA user_version") == ["25"])
        #expect(try store.rows("PRAGMA journal_mode") == ["\"delete\""])
        #expect(try store.rows("PRAGMA foreign_keys") == ["1"])
        let loose = try store.rows(
            "SELECT name FROM pragma_table_list WHERE type = 'table' AND strict = 0 AND name NOT LIKE 'sqlite_%' "
                + "AND name NOT LIKE 'grdb_%'")
        #expect(loose.isEmpty)
    }

    @Test("Opening twice changes nothing")
    func reopening() throws {
        let scratch = try Scratch()
        let first = try Store(path: scratch.store)
        _ = try first.register(exampleRequest())
        let before = try first.rows("SELECT * FROM video")
        try first.close()
        #expect(try Store(path: scratch.store).rows("SELECT * FROM video") == before)
    }
}
