/// A property of a configuration under its key in the checkpoint's own JSON, or in the reference's constructor:
/// `@ConfigKey("embed_dim") var width = 768`. Where a file leaves the key out, the value stays.
@propertyWrapper
package struct ConfigKey<Value: Codable & Hashable & Sendable>: Hashable, Sendable {
    package typealias Reading = @Sendable (ConfigReader, ConfigName) throws -> Value?

    /// Copies of a configuration share it. It changes only while a file is read into a new one.
    private final class Box: @unchecked Sendable {
        var value: Value
        init(_ value: Value) { self.value = value }
    }

    package let name: String
    private var box: Box
    private let reading: Reading

    package init(wrappedValue: Value, _ name: String) {
        self.init(wrappedValue: wrappedValue, name) { try $0.decodeIfPresent(Value.self, forKey: $1) }
    }

    /// - Parameter reading: for keys that files write in several ways.
    package init(wrappedValue: Value, _ name: String, reading: @escaping Reading) {
        (self.name, box, self.reading) = (name, Box(wrappedValue), reading)
    }

    package var wrappedValue: Value {
        get { box.value }
        set { box = Box(newValue) }
    }

    package var projectedValue: Self { self }

    package static func == (left: Self, right: Self) -> Bool { left.box.value == right.box.value }

    package func hash(into hasher: inout Hasher) { hasher.combine(box.value) }
}

package typealias ConfigReader = KeyedDecodingContainer<ConfigName>
package typealias ConfigWriter = KeyedEncodingContainer<ConfigName>

package struct ConfigName: CodingKey, ExpressibleByStringLiteral {
    package let stringValue: String
    package var intValue: Int? { nil }
    package init(stringValue: String) { self.stringValue = stringValue }
    package init(stringLiteral text: String) { stringValue = text }
    package init?(intValue: Int) { nil }
}

/// What a configuration consists of: properties with keys, and parts whose keys stand beside its own.
package protocol ConfigField {
    func read(_ file: ConfigReader) throws
    func write(to file: inout ConfigWriter) throws
    /// Values as text, by key.
    var texts: [String: String] { get }
}

extension ConfigKey: ConfigField {
    private var key: ConfigName { ConfigName(stringValue: name) }

    package func read(_ file: ConfigReader) throws {
        if let value = try reading(file, key) { box.value = value }
    }

    /// What is nil is left out.
    package func write(to file: inout ConfigWriter) throws {
        if (box.value as? any Absence)?.isAbsent != true { try file.encode(box.value, forKey: key) }
    }

    package var texts: [String: String] {
        guard (box.value as? any Absence)?.isAbsent != true else { return [:] }
        return [name: "\((box.value as? any RawRepresentable)?.rawValue ?? box.value)"]
    }
}

private protocol Absence { var isAbsent: Bool { get } }

extension Optional: Absence {
    fileprivate var isAbsent: Bool { self == nil }
}

/// A type whose JSON has the keys of its properties.
package protocol ConfigPart: ConfigField, Encodable {}

extension ConfigPart {
    private var fields: [any ConfigField] {
        Mirror(reflecting: self).children.compactMap { $0.value as? any ConfigField }
    }

    package func encode(to encoder: any Encoder) throws {
        var file = encoder.container(keyedBy: ConfigName.self)
        try write(to: &file)
    }

    package func read(_ file: ConfigReader) throws {
        for field in fields { try field.read(file) }
    }

    package func write(to file: inout ConfigWriter) throws {
        for field in fields { try field.write(to: &file) }
    }

    package var texts: [String: String] {
        fields.reduce(into: [:]) { $0.merge($1.texts) { _, last in last } }
    }
}

/// A configuration that files hold.
package protocol KeyedConfig: ConfigPart, Decodable {
    init()
}

extension KeyedConfig {
    package init(from decoder: any Decoder) throws {
        self.init()
        try read(decoder.container(keyedBy: ConfigName.self))
    }
}

/// The configuration of a network; its properties begin with the published model's values.
package protocol NetworkConfig: KeyedConfig, Hashable, Sendable {
    /// Id of the network, for error texts.
    var network: String { get }
}

extension NetworkConfig {
    /// - Throws: `NetworkError.configuration` naming the key of a value that does not fit.
    func require<Value>(_ key: ConfigKey<Value>, _ expected: String, _ fits: (Value) -> Bool) throws {
        let value = key.wrappedValue
        guard !fits(value) else { return }
        throw NetworkError.configuration(
            network: network, key: key.name, expected: expected, found: "\(value)")
    }

    func requirePositive(_ keys: ConfigKey<Int>...) throws {
        for key in keys { try require(key, "at least 1") { $0 > 0 } }
    }
}

/// A configuration that can be checked before any weights are read.
package protocol CheckedConfig: NetworkConfig {
    /// - Throws: `NetworkError.configuration` naming the key of a value that is not supported.
    func validate() throws
    /// The same without the features that only our implementation lacks.
    func validateSizes() throws
}

extension CheckedConfig {
    package func validateSizes() throws { try validate() }
}
