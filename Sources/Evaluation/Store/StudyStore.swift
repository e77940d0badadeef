internal import Foundation
internal import GRDB

/// The answer of one rater to one page of a study.
package struct StudyAnswer: Sendable, Codable, Hashable {
    /// Number of the rater's page, from 0.
    package var task: Int
    /// The indices of the chosen videos, or a rating for each video, by question id.
    package var choices: [String: [Int]]
    package var seconds: Double

    package init(task: Int, choices: [String: [Int]], seconds: Double) {
        self.task = task
        self.choices = choices
        self.seconds = seconds
    }
}

/// A blind study in one SQLite file: its plan, the raters' links, and every answer from the moment it is given.
package final class StudyStore: Sendable {
    package let path: String
    private let database: DatabaseQueue
    private static let busySeconds = 10.0
    /// `I2VS` in ASCII.
    private static let applicationID = 0x4932_5653

    /// Opens a study. Throws: `StoreError.absent`, `.notAStore`.
    package convenience init(path: String) throws {
        guard FileManager.default.fileExists(atPath: path) else { throw StoreError.absent(path: path) }
        try self.init(opening: path)
        try read { database in
            let found = try Int.fetchOne(database, sql: "PRAGMA application_id") ?? 0
            guard found == Self.applicationID else {
                throw StoreError.notAStore(path: path, found: "an SQLite database that is not a study")
            }
        }
    }

    /// Makes a new study.
    ///
    /// - Parameters:
    ///   - plan: as JSON.
    ///   - tokens: a secret for the link of every rater.
    package convenience init(creating path: String, plan: String, tokens: [String]) throws {
        try self.init(opening: path)
        try write { database in
            try database.execute(sql: Self.schema)
            try database.insert(into: "study", ["id": 1, "plan": plan])
            for (number, token) in tokens.enumerated() {
                try database.insert(into: "rater", ["number": number, "token": token])
            }
        }
    }

    private init(opening path: String) throws {
        self.path = path
        try SQLiteLibrary.require(for: path)
        var configuration = Configuration()
        configuration.busyMode = .timeout(Self.busySeconds)
        configuration.label = "study"
        database = try StoreError.translating(path, Self.busySeconds) {
            try DatabaseQueue(path: path, configuration: configuration)
        }
    }

    private static let schema = """
        PRAGMA application_id = \(applicationID);
        CREATE TABLE study (id INTEGER PRIMARY KEY CHECK (id = 1), plan TEXT NOT NULL CHECK (json_valid(plan))) STRICT;
        CREATE TABLE rater (number INTEGER PRIMARY KEY, token TEXT NOT NULL UNIQUE) STRICT;
        -- An answer can be corrected until the study ends; `given` is when it was last.
        CREATE TABLE answer (
            rater INTEGER NOT NULL REFERENCES rater,
            task INTEGER NOT NULL,
            choices TEXT NOT NULL CHECK (json_valid(choices)),
            seconds REAL NOT NULL,
            given TEXT NOT NULL,
            PRIMARY KEY (rater, task)
        ) STRICT, WITHOUT ROWID;
        """

    private func read<Result>(_ body: (Database) throws -> Result) throws -> Result {
        try StoreError.translating(path, Self.busySeconds) { try database.read(body) }
    }

    private func write(_ body: (Database) throws -> Void) throws {
        try StoreError.translating(path, Self.busySeconds) { try database.write(body) }
    }

    package func plan() throws -> String {
        try read { try String.fetchOne($0, sql: "SELECT plan FROM study") ?? "{}" }
    }

    /// The raters' secrets, in their order.
    package func tokens() throws -> [String] {
        try read { try String.fetchAll($0, sql: "SELECT token FROM rater ORDER BY number") }
    }

    /// The answers of one rater, in the order of their pages.
    package func answers(of rater: Int) throws -> [StudyAnswer] {
        try read { database in
            let rows = try Row.fetchAll(
                database, sql: "SELECT * FROM answer WHERE rater = ? ORDER BY task", arguments: [rater])
            return try rows.map { row in
                StudyAnswer(
                    task: row["task"], choices: try CanonicalJSON.value([String: [Int]].self, row["choices"]),
                    seconds: row["seconds"])
            }
        }
    }

    /// Stores answers. A new answer to a page replaces the earlier one.
    package func save(_ answers: [StudyAnswer], of rater: Int) throws {
        try write { database in
            for answer in answers {
                try database.insert(
                    or: .replace, into: "answer",
                    [
                        "rater": rater, "task": answer.task,
                        "choices": try CanonicalJSON.text(answer.choices),
                        "seconds": answer.seconds, "given": Date().formatted(.iso8601),
                    ])
            }
        }
    }
}
