import Files

/// Reads `.npy` files and `.npz` archives of them.
enum NumpyReader {
    /// Longest text that is read: names and settings, not novels.
    private static let longestText = 1 << 16

    static func array(_ file: MappedFile) throws -> CheckpointContents {
        var cursor = ByteCursor(file.bytes)
        let header = try header(file.path, size: file.count) { cursor.take($0).map { Array($0) } ?? [] }
        guard let type = header.type else {
            throw malformed(file.path, "an array of numbers", "an array of text")
        }
        let region = MappedRegion(file: file, range: header.length..<file.count)
        return CheckpointContents(
            container: .npy, tensors: [tensor([], type, header.fields, region)], files: [file])
    }

    /// Members keep their names without `.npy`, slashes included. Single elements of text stand beside the tensors.
    static func archive(_ archive: MappedArchive) throws -> CheckpointContents {
        var contents = CheckpointContents(container: .npz, tensors: [], files: [archive.file])
        for entry in archive.entries where !entry.name.hasSuffix("/") {
            guard entry.name.hasSuffix(".npy") else {
                throw malformed(archive.file.path, "an archive of .npy members", "\"\(entry.name)\"")
            }
            let name = "\(archive.file.path), member \"\(entry.name)\""
            let path = [String(entry.name.dropLast(4))]
            _ = try archive.region(entry)
            let header = try archive.withStream(of: entry) { stream in
                try Self.header(name, size: entry.size) { count in
                    try [UInt8](unsafeUninitializedCapacity: count) { target, initialised in
                        initialised = try stream.read(into: UnsafeMutableRawBufferPointer(target))
                    }
                }
            }
            let region = try archive.region(entry, skipping: header.length)
            if let type = header.type {
                contents.tensors.append(tensor(path, type, header.fields, region))
                continue
            }
            guard header.fields.shape.reduce(1, *) == 1,
                let text = try region.withBytes({ decoded($0, type: header.fields.type) })
            else {
                throw malformed(name, "one piece of text", "\(header.fields.shape) of them, or other bytes")
            }
            contents.values.append((path, .text(text)))
        }
        return contents
    }

    /// The header of an array of `size` bytes, the type of its elements (nil for text), and its own length.
    private static func header(_ file: String, size: Int, read: (Int) throws -> [UInt8]) throws
        -> (fields: NumpyHeader, type: ElementType?, length: Int)
    {
        var length = 0
        let header: NumpyHeader
        do {
            header = try NumpyHeader { count in
                let bytes = try read(count)
                length += bytes.count
                return bytes
            }
        } catch let damage as Damage {
            throw malformed(file, damage.expected, damage.found)
        }
        let code = String(header.type.drop { "<>|=".contains($0) })
        let type = ElementType(numpyCode: code)
        guard let unit = type?.byteCount ?? textSize(code) else {
            throw malformed(file, "an array of numbers or text", "elements of type \(header.type)")
        }
        guard Checked.product(header.shape.map { max($0, 1) } + [unit]) != nil,
            header.shape.reduce(1, *) * unit == size - length
        else {
            throw malformed(
                file, "\(header.shape) elements of \(type?.rawValue ?? "text")", "\(size - length) bytes")
        }
        return (header, type, length)
    }

    /// Bytes of an element of text: `U12` are 12 scalars of four bytes, `S12` 12 bytes.
    private static func textSize(_ code: String) -> Int? {
        guard let length = Int(code.dropFirst()), (0...longestText).contains(length) else { return nil }
        if code.hasPrefix("U") { return 4 * length }
        return code.hasPrefix("S") ? length : nil
    }

    /// An element of text, which zeros fill up; nil when it is none.
    private static func decoded(_ bytes: UnsafeRawBufferPointer, type: String) -> String? {
        guard type.contains("U") else {
            return String(validating: bytes.reversed().drop { $0 == 0 }.reversed(), as: UTF8.self)
        }
        let codes = stride(from: 0, to: bytes.count, by: 4).map { start in
            let stored = bytes.loadUnaligned(fromByteOffset: start, as: UInt32.self)
            return type.hasPrefix(">") ? UInt32(bigEndian: stored) : stored.littleEndian
        }
        let scalars = codes.reversed().drop { $0 == 0 }.reversed().map { Unicode.Scalar($0) }
        guard !scalars.contains(nil) else { return nil }
        return String(String.UnicodeScalarView(scalars.compactMap(\.self)))
    }

    private static func tensor(
        _ path: [String], _ type: ElementType, _ header: NumpyHeader, _ region: any ByteRegion
    ) -> StoredTensor {
        StoredTensor(
            path: path, type: type, shape: header.shape,
            strides: StoredTensor.strides(of: header.shape, isFortran: header.isFortranOrder), offset: 0,
            region: region, isByteSwapped: header.type.hasPrefix(">") && type.byteCount > 1)
    }

    private static func malformed(_ file: String, _ expected: String, _ found: String) -> CheckpointError {
        CheckpointError.malformed(
            file: file, expected: expected, found: found,
            advice: "Save the arrays again with numpy, without pickled objects.")
    }
}
