import Checkpoints
import Foundation
import Tensor

/// The golden tensors of one file of `Tests/Parity/consisti2v`, with the tolerances of `cases.json`.
package struct ConsistI2VGoldens {
    private let file: GoldenFile
    private let tolerances: [String: Float]
    private let fileName: String

    package init(_ fileName: String) throws {
        self.fileName = fileName
        file = try GoldenFile(parity: "consisti2v/\(fileName)")
        let cases = try JSONSerialization.jsonObject(with: Self.json("cases.json"))
        let entries = ((cases as? [String: Any])?[fileName] as? [String: [String: Any]]) ?? [:]
        tolerances = entries.compactMapValues { ($0["tol_abs"] as? NSNumber)?.floatValue }
    }

    package func tensor(_ name: String) -> Tensor { file.tensor(name) }

    package func integers(_ name: String) -> [Int] { file.integers(name) }

    /// Compares `actual`, in the golden's layout, with the golden `name`.
    package func compare(_ name: String, _ actual: Tensor) -> Closeness {
        Closeness("\(fileName)/\(name)", actual, tensor(name), tolerance: tolerances[name] ?? 0)
    }

    /// The configuration JSON `name` of the folder.
    package static func json(_ name: String) throws -> Data {
        try Parity.data("consisti2v/\(name)")
    }

    /// `√3 · v`: a synthetic input of variance one.
    package static func draw(_ name: String, _ shape: [Int]) -> Tensor { unit(name, shape) * 1.7320508 }

    /// `v` in [-1, 1).
    package static func unit(_ name: String, _ shape: [Int]) -> Tensor {
        SyntheticWeights.unit("input:" + name, shape: shape)
    }
}

extension Tensor {
    /// B,C,F,H,W to B,F,H,W,C.
    package var channelsLast: Tensor { transposed(rank == 5 ? [0, 2, 3, 4, 1] : [0, 2, 3, 1]) }

    /// The inverse of `channelsLast`.
    package var channelsFirst: Tensor { transposed(rank == 5 ? [0, 4, 1, 2, 3] : [0, 3, 1, 2]) }
}
