import Files
import Foundation
import Tensor

/// Reads safetensors: a length, a JSON header, and the elements without gaps.
enum SafetensorsReader {
    static let largestHeader = 100_000_000

    static func read(_ file: MappedFile) throws -> CheckpointContents {
        func damaged(_ expected: String, _ found: String) -> CheckpointError {
            CheckpointError.malformed(
                file: file.path, expected: expected, found: found,
                advice: "The file is damaged or truncated; download it again.")
        }
        var cursor = ByteCursor(file.bytes)
        guard let length = cursor.size(UInt64.self), length <= Self.largestHeader else {
            throw damaged("a header of at most 100 MB", "a longer one or none")
        }
        guard let text = cursor.take(length) else {
            throw damaged("a header inside the file", "\(length) bytes of header in \(file.count)")
        }
        let header: SafetensorsHeader
        do {
            header = try JSONDecoder().decode(SafetensorsHeader.self, from: Data(text))
        } catch let damage as Damage {
            throw damaged(damage.expected, damage.found)
        } catch {
            throw damaged("a JSON object as its header", "other bytes")
        }
        let start = cursor.position
        var end = 0
        for field in header.fields {
            guard field.begin == end, field.end >= end else {
                throw damaged(
                    "tensors one after the other",
                    "\"\(field.name)\" at \(field.begin) ..< \(field.end) after \(end)")
            }
            end = field.end
        }
        guard end == file.count - start else {
            throw damaged("\(end) bytes of elements", "\(file.count - start)")
        }
        let tensors = try header.fields.map { field in
            let (size, shape) = (field.end - field.begin, field.shape)
            guard let type = ElementType(safetensorsName: field.type) else {
                throw CheckpointError.unsupportedType(
                    file: file.path, name: field.name,
                    expected: "floating-point numbers of 16 to 64 bits, or integers",
                    found: "\(field.type), which is not supported; use the weights in 16 or 32 bits")
            }
            guard Checked.product(shape.map { max($0, 1) } + [type.byteCount]) != nil,
                shape.reduce(1, *) * type.byteCount == size
            else { throw damaged("\(size) bytes for \"\(field.name)\"", "\(type.rawValue) \(shape)") }
            return StoredTensor(
                path: [field.name], type: type, shape: shape, strides: StoredTensor.strides(of: shape),
                offset: 0,
                region: MappedRegion(file: file, range: start + field.begin..<start + field.end))
        }
        return CheckpointContents(
            container: .safetensors, tensors: tensors, metadata: header.metadata, files: [file])
    }
}

/// The JSON at the start of a safetensors file. Decoding throws `Damage` for a malformed entry.
private struct SafetensorsHeader: Decodable {
    struct Field {
        let name: String
        let type: String
        let shape: [Int]
        let begin: Int
        let end: Int
    }

    private struct Name: CodingKey {
        let stringValue: String
        var intValue: Int? { nil }

        init(stringValue: String) { self.stringValue = stringValue }
        init?(intValue: Int) { nil }
    }

    private struct Entry: Decodable {
        enum CodingKeys: String, CodingKey {
            case type = "dtype"
            case shape
            case offsets = "data_offsets"
        }

        let type: String
        let shape: [Int]
        let offsets: [Int]

        var isValid: Bool {
            offsets.count == 2 && shape.count <= 64 && (shape + offsets).allSatisfy { $0 >= 0 }
        }
    }

    /// In the order of their elements in the file.
    private(set) var fields: [Field] = []
    private(set) var metadata: [String: String] = [:]

    init(from decoder: any Decoder) throws {
        let entries = try decoder.container(keyedBy: Name.self)
        for key in entries.allKeys {
            let name = key.stringValue
            if name == "__metadata__" {
                guard let texts = try? entries.decode([String: String].self, forKey: key) else {
                    throw Damage("only text in __metadata__", "other values")
                }
                metadata = texts
                continue
            }
            guard let entry = try? entries.decode(Entry.self, forKey: key), entry.isValid else {
                throw Damage(
                    "a dtype, a shape and two data_offsets for \"\(name)\"", "missing or invalid values")
            }
            fields.append(
                Field(
                    name: name, type: entry.type, shape: entry.shape, begin: entry.offsets[0],
                    end: entry.offsets[1]))
        }
        fields.sort { ($0.begin, $0.end, $0.name) < ($1.begin, $1.end, $1.name) }
    }
}

/// Writes safetensors files.
///
/// Tensors are written one by one, so memory use is limited to the largest tensor. The file appears under its name only
/// when it is complete.
package enum SafetensorsWriter {
    /// - Parameter metadata: text for the header.
    /// - Throws: `CheckpointError.unwritable` if the disk is full or the path is not writable, `.unsupportedType` for
    ///   element types that the format lacks, and errors of the entries.
    package static func write(
        _ entries: [SafetensorsEntry], to path: String, metadata: [String: String] = [:]
    ) throws {
        // Wider elements first, so that every tensor starts at a multiple of its element size.
        let sorted = entries.sorted { ($1.type.byteCount, $0.name) < ($0.type.byteCount, $1.name) }
        let header = try header(sorted, metadata: metadata, path: path)
        try PartialFile.translating(CheckpointError.init) {
            let file = try PartialFile(for: path)
            try header.withUnsafeBytes(file.write)
            for entry in sorted {
                let start = file.count
                try entry.writeElements(file.write)
                precondition(
                    file.count - start == entry.byteCount,
                    "\(entry.name): \(file.count - start) bytes written for \(entry.type) \(entry.shape)")
            }
            try file.commit(isDurable: true)
        }
    }

    private static func header(_ entries: [SafetensorsEntry], metadata: [String: String], path: String) throws
        -> [UInt8]
    {
        var members: [String] = []
        if !metadata.isEmpty {
            let pairs = metadata.sorted { $0.key < $1.key }.map { "\(quoted($0.key)):\(quoted($0.value))" }
            members.append("\"__metadata__\":{\(pairs.joined(separator: ","))}")
        }
        var begin = 0
        var names: Set<String> = ["__metadata__"]
        for entry in entries {
            precondition(names.insert(entry.name).inserted, "two tensors named \(entry.name)")
            guard let type = entry.type.safetensorsName else {
                throw CheckpointError.unsupportedType(
                    file: path, name: entry.name, expected: "of a type that safetensors knows",
                    found: entry.type.rawValue)
            }
            let end = begin + entry.byteCount
            members.append(
                "\(quoted(entry.name)):{\"dtype\":\"\(type)\",\"shape\":\(entry.shape.description.filter { $0 != " " }),"
                    + "\"data_offsets\":[\(begin),\(end)]}")
            begin = end
        }
        var text = Array("{\(members.joined(separator: ","))}".utf8)
        while !text.count.isMultiple(of: 8) { text.append(UInt8(ascii: " ")) }
        return withUnsafeBytes(of: UInt64(text.count).littleEndian) { Array($0) } + text
    }

    private static func quoted(_ text: String) -> String {
        var result = "\""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "\"", "\\": result += "\\\(scalar)"
            case _ where scalar.value < 0x20:
                let digits = String(scalar.value, radix: 16)
                result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + "\""
    }
}

/// A tensor for a safetensors file. Its elements are read when they are written.
package struct SafetensorsEntry: Sendable {
    package let name: String
    package let type: ElementType
    package let shape: [Int]
    let writeElements: @Sendable ((UnsafeRawBufferPointer) throws -> Void) throws -> Void

    var byteCount: Int { shape.reduce(1, *) * type.byteCount }

    /// - Parameter elements: passes the little-endian, row-major elements to its argument, in one or more pieces.
    package init(
        _ name: String, type: ElementType, shape: [Int],
        elements: @escaping @Sendable ((UnsafeRawBufferPointer) throws -> Void) throws -> Void
    ) {
        (self.name, self.type, self.shape, writeElements) = (name, type, shape, elements)
    }

    package init(_ name: String, _ tensor: Tensor) {
        self.init(name, type: .float32, shape: tensor.shape) { write in
            try tensor.withElements { try write(UnsafeRawBufferPointer($0)) }
        }
    }
}

extension Checkpoint {
    /// Writes the state dict to a safetensors file, with unwrapped names and unchanged types.
    ///
    /// Cost: memory of the largest non-contiguous tensor. Contiguous tensors are written directly from the mapped file.
    package func convert(to path: String) throws {
        // Only the weights are written, so converting in place would destroy optimizer states and other values.
        let target = URL(fileURLWithPath: path).resolvingSymlinksInPath()
        let inputs = ([self.path] + files.map(\.path)).map {
            URL(fileURLWithPath: $0).resolvingSymlinksInPath()
        }
        let isLossless = container == .safetensors && weights.count == tensors.count
        if inputs.contains(target), !isLossless {
            throw CheckpointError.unwritable(
                file: path, reason: "it is the checkpoint that is being converted. Choose another name.")
        }
        let entries = weights.map { tensor in
            SafetensorsEntry(tensor.name, type: tensor.type, shape: tensor.shape) { write in
                try self.withBytes(of: tensor.name, write)
                self.release(tensor.name)
            }
        }
        try SafetensorsWriter.write(entries, to: path, metadata: metadata)
    }
}
