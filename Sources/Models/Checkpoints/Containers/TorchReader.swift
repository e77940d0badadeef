import Files

/// Reads the containers whose structure is a pickle.
enum TorchReader {
    /// A zip archive by `torch.save` or `torch.jit.save`.
    static func zip(_ archive: MappedArchive, root: String, isScript: Bool) throws -> CheckpointContents {
        let file = archive.file
        if let entry = archive[root + "byteorder"] {
            let order = try record(archive, entry).withBytes {
                String(decoding: $0.prefix(16), as: UTF8.self)
            }
            guard order == "little" else {
                throw CheckpointError.malformed(
                    file: file.path, expected: "little-endian elements", found: "byte order \"\(order)\"",
                    advice: "Save it again on a little-endian machine, or as safetensors.")
            }
        }
        guard let entry = archive[root + "data.pkl"] else { throw damaged(file, "a member data.pkl", "none") }
        let leaves = try record(archive, entry).withBytes { bytes in
            var machine = PickleMachine(
                bytes, file: file.path, permissions: .init(storages: true, scriptClasses: isScript))
            let value = try machine.run()
            return try PickleLeaves(machine, value)
        }
        return try contents(leaves, isScript ? .torchScript : .torchZip, file) { key in
            guard let entry = archive[root + "data/" + key] else {
                throw damaged(file, "a member data/\(key)", "none")
            }
            return try record(archive, entry)
        }
    }

    static func legacy(_ file: MappedFile) throws -> CheckpointContents {
        let stream = try LegacyStream(file.bytes, file: file.path)
        return try contents(PickleLeaves(stream.machine, stream.root), .torchLegacy, file) { key in
            // The stream throws unless every record has its place.
            MappedRegion(file: file, range: stream.ranges[key] ?? 0..<0)
        }
    }

    static func bare(_ file: MappedFile) throws -> CheckpointContents {
        var machine = PickleMachine(file.bytes, file: file.path)
        let value = try machine.run()
        return try contents(PickleLeaves(machine, value), .pickle, file) { _ in MemoryRegion(bytes: []) }
    }

    /// - Parameter record: finds the elements of a storage by its key.
    private static func contents(
        _ leaves: PickleLeaves, _ container: CheckpointContainer, _ file: MappedFile,
        record: (String) throws -> any ByteRegion
    ) throws -> CheckpointContents {
        // Tensors that share a record share the check of its bytes.
        var records: [String: any ByteRegion] = [:]
        let tensors = try leaves.tensors.map { path, tensor in
            let storage = tensor.storage
            let region: any ByteRegion
            switch storage.place {
            case .embedded(let bytes): region = MemoryRegion(bytes: bytes)
            case .record(let key):
                region = try records[key] ?? record(key)
                records[key] = region
            }
            guard storage.count * storage.unit <= region.count else {
                throw damaged(file, "\(storage.count) elements of a storage", "\(region.count) bytes")
            }
            return StoredTensor(
                path: path, type: tensor.type, shape: tensor.shape, strides: tensor.strides,
                offset: tensor.offset, region: region, isByteSwapped: tensor.isByteSwapped)
        }
        return CheckpointContents(
            container: container, tensors: tensors, values: leaves.values, files: [file])
    }

    /// A member that torch stores as it is; compression there means that torch did not write it.
    private static func record(_ archive: MappedArchive, _ entry: ArchiveReader.Entry) throws -> ZipRegion {
        guard entry.isStored else {
            throw CheckpointError.malformed(
                file: archive.file.path, expected: "members stored as they are",
                found: "\"\(entry.name)\" compressed",
                advice: "If it was packed again, unpack it and pack it without compression (`zip -0 -r`).")
        }
        return try archive.region(entry)
    }

    private static func damaged(_ file: MappedFile, _ expected: String, _ found: String) -> CheckpointError {
        CheckpointError.malformed(
            file: file.path, expected: expected, found: found,
            advice: "The file is damaged; download it again.")
    }
}

/// The stream of pickles and raw elements that `torch.save` wrote before PyTorch 1.6.
///
/// Five pickles follow one another: a magic number, the protocol version, facts about the machine, the object,
/// and the list of storage keys; then for every key an element count and the elements.
struct LegacyStream {
    let machine: PickleMachine
    let root: PickleValue
    /// Where the elements of a storage lie in the stream.
    let ranges: [String: Range<Int>]

    static let magic = "119547037146038801333356"

    init(_ bytes: UnsafeRawBufferPointer, file: String, nestedFiles: Bool = true) throws {
        var machine = PickleMachine(
            bytes, file: file, permissions: .init(storages: true, nestedFiles: nestedFiles))
        guard case .plain(.largeInteger(Self.magic)) = try machine.run() else {
            throw machine.damaged("the magic number of a torch file", "another one")
        }
        guard try machine.run().integer == 1001 else {
            throw machine.damaged("protocol version 1001", "another one")
        }
        guard case .node(let number) = try machine.run(), machine.nodes[number].kind == .dictionary else {
            throw machine.damaged("facts about the machine", "another value")
        }
        let facts = machine.nodes[number]
        for case (.plain(.text("little_endian")), .plain(.boolean(false))) in zip(facts.keys, facts.items) {
            throw machine.damaged("little-endian elements", "big-endian ones")
        }
        root = try machine.run()
        let list = try machine.run()
        guard let keys = machine.sequence(list) else {
            throw machine.damaged("a list of storage keys", "another value")
        }
        ranges = try Self.ranges(of: keys, machine)
        self.machine = machine
    }

    private static func ranges(of keys: [PickleValue], _ machine: PickleMachine) throws -> [String: Range<
        Int
    >] {
        var sizes: [String: (unit: Int, count: Int)] = [:]
        for storage in machine.storages {
            guard case .record(let key) = storage.place else { continue }
            let size = (storage.unit, storage.count)
            guard size == sizes[key, default: size] else {
                throw machine.damaged("one type and size for storage \(key)", "several")
            }
            sizes[key] = size
        }
        var ranges: [String: Range<Int>] = [:]
        var cursor = machine.cursor
        for key in keys {
            guard let key = key.text, let (unit, count) = sizes[key] else {
                throw machine.damaged("keys of known storages", "another")
            }
            guard cursor.size(UInt64.self) == count, case let start = cursor.position,
                cursor.take(count * unit) != nil
            else {
                throw machine.damaged(
                    "\(count) elements of storage \(key)", "another count or the end of the file")
            }
            guard ranges.updateValue(start..<cursor.position, forKey: key) == nil else {
                throw machine.damaged("storage keys that occur once", "\(key) twice")
            }
        }
        for key in sizes.keys where ranges[key] == nil {
            throw machine.damaged("data for storage \(key)", "none")
        }
        return ranges
    }
}
