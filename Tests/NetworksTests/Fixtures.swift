import Foundation

/// Path of a file in this target's fixtures.
func fixturePath(_ name: String) -> String {
    Bundle.module.bundleURL.appendingPathComponent("Fixtures/\(name)").path
}

/// A JSON fixture.
func fixture<Value: Decodable>(_ name: String, as type: Value.Type) throws -> Value {
    try JSONDecoder().decode(type, from: Data(contentsOf: URL(fileURLWithPath: fixturePath(name))))
}

/// Code points, which string comparison would not tell apart when they are canonically equivalent.
func scalars(_ text: String) -> [UInt32] { text.unicodeScalars.map(\.value) }
