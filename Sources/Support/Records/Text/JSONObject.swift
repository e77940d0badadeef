/// A JSON object that is written as a dictionary literal. Keys whose value is nil are omitted.
package struct JSONObject: Encodable, ExpressibleByDictionaryLiteral {
    private var fields: [String: any Encodable]

    package init(dictionaryLiteral fields: (String, (any Encodable)?)...) {
        self.fields = Dictionary(uniqueKeysWithValues: fields).compactMapValues(\.self)
    }

    package var isEmpty: Bool { fields.isEmpty }

    package subscript(name: String) -> (any Encodable)? {
        get { fields[name] }
        set { fields[name] = newValue }
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: FieldName.self)
        for (name, value) in fields { try container.encode(value, forKey: FieldName(stringValue: name)) }
    }
}

/// A key that is known only when the program runs.
package struct FieldName: CodingKey {
    package let stringValue: String
    package var intValue: Int? { nil }

    package init(stringValue: String) { self.stringValue = stringValue }
    package init?(intValue: Int) { nil }
}

/// A JSON list of values of several kinds.
package struct JSONList: Encodable, ExpressibleByArrayLiteral {
    private let values: [any Encodable]

    package init(arrayLiteral values: any Encodable...) { self.values = values }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.unkeyedContainer()
        for value in values { try container.encode(value) }
    }
}
