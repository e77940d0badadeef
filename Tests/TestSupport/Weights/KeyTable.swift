import Checkpoints
import Foundation
import Tensor

/// A state dict of which only names and shapes are known; its tensors cost no memory until they are read.
package struct KeyTable: WeightSource {
    package let identity = WeightIdentity(provenance: .synthetic, name: "key table", sha256: "")
    private let shapes: [String: [Int]]

    package init(_ path: String) throws {
        let object = try JSONSerialization.jsonObject(with: Data(contentsOf: URL(fileURLWithPath: path)))
        shapes = (object as? [String: [Int]]) ?? [:]
    }

    private init(shapes: [String: [Int]]) { self.shapes = shapes }

    /// The table under other names or shapes.
    package func renaming(_ change: (String, [Int]) -> (String, [Int])) -> KeyTable {
        KeyTable(shapes: Dictionary(uniqueKeysWithValues: shapes.map { change($0.key, $0.value) }))
    }

    /// The table without the names that `isLeftOut` picks.
    package func without(_ isLeftOut: (String) -> Bool) -> KeyTable {
        KeyTable(shapes: shapes.filter { !isLeftOut($0.key) })
    }

    package var names: Set<String>? { Set(shapes.keys) }
    package var parameterCount: Int { shapes.values.reduce(0) { $0 + $1.reduce(1, *) } }
    package func shape(of name: String) -> [Int]? { shapes[name] }
    package func tensor(_ name: String, shape: [Int]) throws -> Tensor { Tensor(shape, filledWith: 0) }
}
