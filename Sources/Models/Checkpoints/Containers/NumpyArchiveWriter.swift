import Files
import Foundation

/// Writes `.npz` archives like `numpy.savez_compressed` and `numpy.savez`.
///
/// An archive is a zip file of `.npy` members. The same entries give the same bytes. The file appears under its name
/// only when it is complete.
package enum NumpyArchiveWriter {
    /// - Parameter compressed: whether to compress members. Uncompressed ones can be memory-mapped.
    /// - Throws: `CheckpointError.unwritable` if the disk is full or the path is not writable; `.unsupportedType` for
    ///   element types that numpy lacks.
    /// - Precondition: names are unique.
    package static func write(_ entries: [NumpyArchiveEntry], to path: String, compressed: Bool = true) throws
    {
        precondition(Set(entries.map(\.name)).count == entries.count, "two members of one name")
        try PartialFile.translating(CheckpointError.init) {
            let file = try PartialFile(for: path)
            let archive = try ArchiveWriter(.zip(isCompressed: compressed), to: file.write)
            for entry in entries { try archive.add(entry.name + ".npy", entry.bytes(file: path)) }
            try archive.finish()
            try file.commit(isDurable: true)
        }
    }
}

package struct NumpyArchiveEntry: Sendable {
    /// Name of the member, without `.npy`.
    package let name: String
    /// numpy's name of the element type; nil for bfloat16, which numpy lacks.
    private let type: String?
    private let shape: [Int]
    private let elements: [UInt8]

    /// An array of numbers, or a single number if the shape is empty.
    package init(_ name: String, _ array: RawTensor) {
        (self.name, type) = (name, array.type.numpyDescription)
        (shape, elements) = (array.shape, array.bytes)
    }

    package init(_ name: String, _ numbers: [Double], shape: [Int]) {
        self.init(
            name,
            RawTensor(type: .float64, shape: shape, bytes: numbers.withUnsafeBytes { Array($0) }))
    }

    package init(_ name: String, _ number: Int) {
        self.init(name, RawTensor([Int64(number)], shape: []))
    }

    /// A string, which numpy reads with `str(archive[name])`.
    package init(_ name: String, _ text: String) {
        // numpy has no text of length 0.
        let scalars = text.isEmpty ? [0] : text.unicodeScalars.map(\.value.littleEndian)
        (self.name, type, shape) = (name, "<U\(scalars.count)", [])
        elements = scalars.withUnsafeBytes { Array($0) }
    }

    /// The member's bytes in numpy's own format, version 1. The header is filled up with spaces so that the elements
    /// start at a multiple of 64.
    ///
    /// - Throws: `CheckpointError.unsupportedType` for bfloat16.
    func bytes(file: String) throws -> [UInt8] {
        guard let type else {
            throw CheckpointError.unsupportedType(
                file: file, name: name, expected: "of a type that numpy knows", found: "bfloat16")
        }
        let axes = shape.map(String.init).joined(separator: ", ") + (shape.count == 1 ? "," : "")
        let fields = "{'descr': '\(type)', 'fortran_order': False, 'shape': (\(axes)), }"
        let start = NumpyHeader.magic.count + 4
        let length = (start + fields.utf8.count + 1 + 63) / 64 * 64 - start
        let padding = String(repeating: " ", count: length - fields.utf8.count - 1)
        return NumpyHeader.magic + [1, 0, UInt8(length & 255), UInt8(length >> 8)]
            + Array((fields + padding + "\n").utf8) + elements
    }
}
