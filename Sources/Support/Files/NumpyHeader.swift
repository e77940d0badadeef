import Foundation

/// The header of a `.npy` file. It is a Python dictionary such as `{'descr': '<f4', 'fortran_order': False, 'shape': (16,
/// 3)}`, which is parsed and never evaluated.
package struct NumpyHeader: Sendable, Equatable {
    /// numpy's name of the element type, such as `<f4`.
    package let type: String
    package let isFortranOrder: Bool
    package let shape: [Int]

    package static let magic: [UInt8] = [0x93] + Array("NUMPY".utf8)
    /// Longer headers than this are for record types.
    private static let largestLength = 1 << 16

    /// - Parameter read: returns the next bytes of the file, fewer at its end. Afterwards it is at the array's first element.
    /// - Throws: `Damage`, and the errors of `read`.
    package init(_ read: (Int) throws -> [UInt8]) throws {
        let start = try read(8)
        guard start.count == 8, start.starts(with: Self.magic), (1...3).contains(start[6]) else {
            throw Damage("a numpy array of format 1 to 3", "another beginning")
        }
        // Byte 6 is the format's version. The header's length follows, as a little-endian number.
        let lengthBytes = start[6] == 1 ? 2 : 4
        let length = try read(lengthBytes).reversed().reduce(0) { $0 << 8 | Int($1) }
        let text = length <= Self.largestLength ? try read(length) : []
        guard length > 0, text.count == length else {
            throw Damage("a header inside the file", "one of \(length) bytes")
        }
        guard let fields = Self.fields(String(decoding: text, as: UTF8.self)) else {
            throw Damage("a header of literals with descr, fortran_order and shape", "something else")
        }
        (type, isFortranOrder, shape) = fields
    }

    /// A key with its value. Compiled once: thousands of files may be looked at.
    private nonisolated(unsafe) static let entry =
        #/\s*['"](\w+)['"]\s*:\s*(?:['"]([^'"\\]*)['"]|(True|False)|\(([\d\s,L]*)\))\s*,?/#

    private static func fields(_ text: String) -> (type: String, isFortranOrder: Bool, shape: [Int])? {
        let text = text.trimmingCharacters(in: .whitespacesAndNewlines)
        guard text.hasPrefix("{"), text.hasSuffix("}") else { return nil }
        var type: Substring?
        var order: Substring?
        var shape: Substring?
        var rest = text.dropFirst().dropLast()
        while let match = rest.prefixMatch(of: entry) {
            switch match.1 {
            case "descr" where type == nil: type = match.2
            case "fortran_order" where order == nil: order = match.3
            case "shape" where shape == nil: shape = match.4
            default: return nil
            }
            rest = rest[match.range.upperBound...]
        }
        guard let type, let order, let shape, rest.allSatisfy(\.isWhitespace) else { return nil }
        // Python 2 marked long integers.
        let extents = shape.split(separator: ",").map { $0.filter(\.isWholeNumber) }.filter { !$0.isEmpty }
        let numbers = extents.compactMap { Int($0) }
        guard numbers.count == extents.count, numbers.count <= 64 else { return nil }
        return (String(type), order == "True", numbers)
    }
}
