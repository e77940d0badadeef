import Foundation

/// The files in the `Fixtures` folder of a test target, for tests in another target.
package enum Fixture {
    private static let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent()

    package static func path(_ name: String, of target: String) -> String {
        tests.appendingPathComponent("\(target)/Fixtures/\(name)").path
    }

    package static func data(_ name: String, of target: String) throws -> Data {
        try Data(contentsOf: URL(fileURLWithPath: path(name, of: target)))
    }

    /// Unpacks one of the archives of `CommandLineTests`, which hold what earlier versions have stored.
    package static func unpack(_ name: String, into folder: String) throws {
        struct Failure: Error { var reason: String }
        let archive = path(name, of: "CommandLineTests")
        let unpacked = try ChildProcess.run(["/usr/bin/env", "tar", "xzf", archive, "-C", folder])
        guard unpacked.status == 0 else { throw Failure(reason: unpacked.errors) }
    }
}
