import Foundation

/// The golden values in `Tests/Parity`. Its README says how they were obtained.
package enum Parity {
    /// They are read in place: as resources, they would be copied into the bundle of each test target.
    private static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().appendingPathComponent("Parity")

    package static func path(_ relative: String) -> String { root.appendingPathComponent(relative).path }

    package static func data(_ relative: String) throws -> Data {
        try Data(contentsOf: root.appendingPathComponent(relative))
    }

    package static func json<Value: Decodable>(_ relative: String, as type: Value.Type) throws -> Value {
        try JSONDecoder().decode(type, from: data(relative))
    }
}
