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
}
