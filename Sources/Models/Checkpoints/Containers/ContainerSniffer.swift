import Files
import Foundation

/// Finds out what a file is from its first bytes; its name does not matter.
enum ContainerSniffer {
    /// - Parameter folders: where to look for other files that the checkpoint needs, after its own folder.
    static func read(_ file: MappedFile, folders: [URL] = []) throws -> CheckpointContents {
        let start = file.bytes.prefix(64)
        // Before the rest: the length in front of the header can look like the beginning of anything.
        let hasHeader = start.count > 8 && file.bytes[8] == UInt8(ascii: "{")
        if hasHeader, file.bytes.loadUnaligned(as: UInt64.self).littleEndian < UInt64(file.count) {
            return try SafetensorsReader.read(file)
        }
        if start.starts(with: [0x50, 0x4B, 3, 4]) || start.starts(with: [0x50, 0x4B, 5, 6]) {
            return try archive(MappedArchive(file), folders: folders)
        }
        if start.starts(with: NumpyHeader.magic) { return try NumpyReader.array(file) }
        if start.first == 0x80, start.count > 1, file.bytes[1] <= 5 {
            return try beginsWithLongInteger(start) ? TorchReader.legacy(file) : TorchReader.bare(file)
        }
        if start.first == UInt8(ascii: "{") { return try ShardedReader.read(file) }
        if hasHeader { return try SafetensorsReader.read(file) }
        // Protocols 0 and 1 have no mark of their own; they begin with one of these and end with STOP.
        if let first = start.first, "(]})c".utf8.contains(first), file.bytes.last == UInt8(ascii: ".") {
            return try TorchReader.bare(file)
        }
        throw unrecognised(file)
    }

    /// Whether the first pickle starts with an integer of ten bytes, as the magic number of torch's stream does;
    /// from protocol 4 on a frame stands before it.
    private static func beginsWithLongInteger(_ start: Slice<UnsafeRawBufferPointer>) -> Bool {
        let body = start.dropFirst(2)
        return (body.first == 0x95 ? body.dropFirst(9) : body).starts(with: [0x8A, 0x0A])
    }

    private static func archive(_ archive: MappedArchive, folders: [URL]) throws -> CheckpointContents {
        let roots = archive.entries.compactMap { entry -> String? in
            let parts = entry.name.split(separator: "/", omittingEmptySubsequences: false)
            return parts.last == "data.pkl" && parts.count <= 2 ? String(entry.name.dropLast(8)) : nil
        }
        if let root = roots.first {
            guard roots.count == 1 else {
                throw malformed(archive.file, "one data.pkl", "\(roots.count)", "Download the file again.")
            }
            let isScript =
                archive[root + "constants.pkl"] != nil
                || archive.entries.contains { $0.name.hasPrefix(root + "code/") }
            return try TorchReader.zip(archive, root: root, isScript: isScript)
        }
        if archive.entries.contains(where: { $0.name.hasSuffix(".npy") }) {
            return try NumpyReader.archive(archive)
        }
        if DreamSimReader.recognises(archive) {
            return try DreamSimReader.read(archive, folders: folders)
        }
        let names = archive.entries.prefix(5).map { "\"\($0.name)\"" }.joined(separator: ", ")
        throw malformed(
            archive.file, "a zip archive written by PyTorch or NumPy",
            "one with \(names.isEmpty ? "no members" : names)",
            "If it is an archive of several files, unpack it and give the checkpoint inside.")
    }

    private static func unrecognised(_ file: MappedFile) -> CheckpointError {
        let start = Array(file.bytes.prefix(512))
        if let placeholder = Placeholder(head: start) {
            return .unreadable(file: file.path, reason: "\(placeholder)")
        }
        let (found, advice) =
            if start.starts(with: [0x1F, 0x8B]) {
                ("a gzip file", "Unpack it with gunzip first.")
            } else if start.count > 262, start[257..<262].elementsEqual("ustar".utf8) {
                ("a tar archive", "Unpack it, or save the checkpoint again with torch 1.6 or later.")
            } else {
                (
                    "a file that begins with "
                        + start.prefix(8).map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined(
                            separator: " "),
                    "Check that it is the right file."
                )
            }
        return malformed(file, "a checkpoint (safetensors, torch, TorchScript, npz, npy)", found, advice)
    }

    private static func malformed(_ file: MappedFile, _ expected: String, _ found: String, _ advice: String)
        -> CheckpointError
    {
        .malformed(file: file.path, expected: expected, found: found, advice: advice)
    }
}

/// What a reader found in a file, before wrappers are looked at.
struct CheckpointContents: Sendable {
    var container: CheckpointContainer
    var tensors: [StoredTensor]
    var values: [(path: [String], value: PlainValue)] = []
    var metadata: [String: String] = [:]
    var files: [MappedFile]

    /// What keys are joined with: attributes of modules by dots, keys of dictionaries by slashes.
    var separator: String { container == .torchScript ? "." : "/" }
}

/// Reads checkpoints in several files behind a `*.index.json`.
enum ShardedReader {
    private struct Index: Decodable {
        let weight_map: [String: String]
    }

    static func read(_ file: MappedFile) throws -> CheckpointContents {
        func damaged(_ expected: String, _ found: String) -> CheckpointError {
            CheckpointError.malformed(
                file: file.path, expected: expected, found: found,
                advice: "Give the index file of a sharded checkpoint, in the same folder as its shards.")
        }
        guard file.count <= SafetensorsReader.largestHeader else {
            throw damaged("an index of at most 100 MB", "\(file.count) bytes")
        }
        guard let index = try? JSONDecoder().decode(Index.self, from: Data(file.bytes)) else {
            throw damaged("JSON with a weight_map from names to files", "something else")
        }
        let folder = URL(fileURLWithPath: file.path).deletingLastPathComponent()
        var contents = CheckpointContents(container: .sharded, tensors: [], files: [file])
        for part in Set(index.weight_map.values).sorted() {
            guard !part.isEmpty, part != ".", part != "..", !part.contains("/"), !part.contains("\0") else {
                throw damaged("parts in the same folder", "\"\(part)\"")
            }
            let mapped = try MappedFile(folder.appendingPathComponent(part).path)
            // An index inside an index could lead round in circles.
            guard mapped.bytes.first != UInt8(ascii: "{") else {
                throw damaged("parts that hold tensors", part)
            }
            let inner = try ContainerSniffer.read(mapped)
            let wanted = Set(index.weight_map.filter { $0.value == part }.keys)
            let found = inner.tensors.filter { wanted.contains($0.path.joined(separator: inner.separator)) }
            guard found.count == wanted.count else {
                let present = Set(found.map { $0.path.joined(separator: inner.separator) })
                throw damaged(
                    "\(wanted.count) tensors in \(part)",
                    "\(found.count), without \(wanted.subtracting(present).sorted().first ?? "")")
            }
            contents.tensors += found
            contents.files += inner.files
            contents.metadata.merge(inner.metadata) { first, _ in first }
        }
        return contents
    }
}
