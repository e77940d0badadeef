import Foundation
import Generators
import Networks

/// A type of the library that is encoded or decoded, with the names that it has in JSON.
struct CodedType {
    let name: String
    /// The key of each property or case. It is nil if the type has no keys, because it codes itself by hand.
    private var keys: [String: String]?
    /// The stored properties, or the cases of an enum.
    private var members: [String]

    /// The modules of other packages.
    private static let libraries: Set = ["ArgumentParser", "FlyingFox", "FlyingSocks", "GRDB", "Yams"]

    /// Finds the types in the compiled code, so that a new one needs no registration.
    static func all() throws -> [CodedType] {
        let types = CompiledType.all.filter { type in
            let module = type.path[0]
            return !libraries.contains(module) && !module.contains("Test") && module != "SharedCases"
        }
        let keyLists = types.filter { $0.isEnum && $0.name == "CodingKeys" }
        let keyListsByOwner = Dictionary(grouping: keyLists, by: \.parent)
        return try types.compactMap { try CodedType($0, keyList: keyListsByOwner[$0]?.first) }
    }

    private init?(_ type: CompiledType, keyList: CompiledType?) throws {
        name = type.path.joined(separator: ".")
        // A property wrapper stores `name` as `_name`.
        members = type.isEnum ? type.fields : type.fields.map { String($0.trimmingPrefix("_")) }

        if let config = type.type as? any KeyedConfig.Type {
            keys = Self.keys(of: config.init())
        } else if let settings = type.type as? any (GeneratorSettings & ConfigPart).Type {
            keys = Self.keys(of: settings.init())
        } else if let keyList {
            keys = Self.keys(in: keyList)
        } else if type.isEnum, type.name != "CodingKeys", type.type is any CodingKey.Type {
            // The keys of a case's associated values, or a list that is used by hand.
            keys = Self.keys(in: type)
        } else if let cases = type.cases as? [any Encodable], !cases.isEmpty {
            let texts = try cases.map { String(decoding: try JSONEncoder().encode($0), as: UTF8.self) }
            keys = Dictionary(uniqueKeysWithValues: zip(members, texts.map { $0.replacing("\"", with: "") }))
        } else if !(type.type is any Encodable.Type || type.type is any Decodable.Type) {
            return nil
        }
    }

    private static func keys(in list: CompiledType) -> [String: String] {
        // The list of a generic type has no values, so the names of its cases stand for their keys.
        let texts = (list.cases as? [any CodingKey])?.map(\.stringValue) ?? list.fields
        return Dictionary(uniqueKeysWithValues: zip(list.fields, texts))
    }

    /// The names of the `@ConfigKey`s. A part of the configuration has those of its own properties.
    private static func keys(of config: Any) -> [String: String] {
        var keys: [String: String] = [:]
        for case (let label?, let field as any ConfigField) in Mirror(reflecting: config).children {
            keys[String(label.trimmingPrefix("_"))] =
                field is any ConfigPart
                ? Self.keys(of: field).values.sorted().joined(separator: "+")
                : Mirror(reflecting: field).descendant("name") as? String
        }
        return keys
    }

    /// The properties and cases that have no key, although others have.
    var membersWithoutKey: [String] {
        guard let keys else { return [] }
        return members.filter { keys[$0] == nil }.sorted()
    }

    /// A line such as `Records.Video: sample variantID=system`, in which a key follows a name that differs from it.
    var line: String {
        guard let keys else { return (["\(name), by hand:"] + members.sorted()).joined(separator: " ") }
        let entries = keys.map { member, key in member == key ? key : "\(member)=\(key)" }
        return (["\(name):"] + entries.sorted()).joined(separator: " ")
    }
}
