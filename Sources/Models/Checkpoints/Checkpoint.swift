import Files
import Foundation
import Tensor

/// An open checkpoint file of any supported container.
///
/// Opening a file reads names, types and shapes, and checks that every tensor lies inside the file. Elements are read
/// on demand. Code in the file is never executed.
package final class Checkpoint: Sendable {
    /// The file that was opened; for a folder, the one found inside.
    package let path: String
    package let container: CheckpointContainer
    /// Wrapper keys and prefixes removed from tensor names, outermost first: `state_dict`, `model`, `module.`.
    package let wrapper: [String]
    /// Every tensor, in file order.
    package let tensors: [TensorDescription]
    /// Values that are not tensors, with the keys that lead to them.
    package let values: [(path: [String], value: PlainValue)]
    /// Text metadata of a safetensors header; the configuration of adapters in an archive that has them.
    package let metadata: [String: String]

    private let stored: [StoredTensor]
    private let positions: [String: Int]
    let files: [MappedFile]
    /// Several for a checkpoint in shards.
    package var filePaths: [String] { files.map(\.path) }

    /// Opens a checkpoint file, the index of a sharded one, or a folder of a diffusers or transformers component.
    ///
    /// Cost: independent of the size of the tensors, except for checkpoints inside a zip archive.
    /// - Parameter folders: where to look for other files that the checkpoint needs, after its own folder.
    /// - Throws: `CheckpointError` naming the file, what was expected and what was found.
    package static func open(_ path: String, folders: [URL] = []) throws -> Checkpoint {
        let file = try resolve(path)
        return try Checkpoint(path: file, contents: ContainerSniffer.read(MappedFile(file), folders: folders))
    }

    /// Names of the weight file in a component folder, in order of preference.
    package static let componentFileNames = [
        "diffusion_pytorch_model.safetensors", "model.safetensors",
        "diffusion_pytorch_model.safetensors.index.json", "model.safetensors.index.json",
        "diffusion_pytorch_model.bin", "pytorch_model.bin", "diffusion_pytorch_model.bin.index.json",
        "pytorch_model.bin.index.json", "diffusion_pytorch_model.fp16.safetensors",
        "model.fp16.safetensors",
    ]

    private static func resolve(_ path: String) throws -> String {
        guard let kind = PathKind(at: path) else {
            throw CheckpointError.unreadable(file: path, reason: "no such file.")
        }
        if kind == .file { return path }
        let candidates = componentFileNames.map { URL(fileURLWithPath: path).appendingPathComponent($0).path }
        guard let file = candidates.first(where: FileManager.default.fileExists(atPath:)) else {
            throw CheckpointError.unreadable(
                file: path,
                reason: "expected one of " + componentFileNames.prefix(6).joined(separator: ", ")
                    + " in this folder, found none.")
        }
        return file
    }

    init(path: String, contents: CheckpointContents) throws {
        self.path = path
        container = contents.container
        values = contents.values
        metadata = contents.metadata
        files = contents.files
        stored = contents.tensors
        let unwrapped = StateDictNames(contents)
        wrapper = unwrapped.wrapper
        tensors = zip(contents.tensors, unwrapped.names).map { tensor, name in
            let place = tensor.path.joined(separator: contents.separator)
            return TensorDescription(
                name: name ?? place, path: place, type: tensor.type, shape: tensor.shape,
                isWeight: name != nil)
        }
        positions = try Self.index(tensors, file: path)
    }

    /// Numbers of the tensors by name. Weights come first: what lies outside the wrapper gives way.
    private static func index(_ tensors: [TensorDescription], file: String) throws -> [String: Int] {
        var positions: [String: Int] = [:]
        for (number, tensor) in tensors.enumerated() where tensor.isWeight {
            guard positions.updateValue(number, forKey: tensor.name) == nil else {
                throw CheckpointError.malformed(
                    file: file, expected: "tensor names that occur once", found: "\"\(tensor.name)\" twice",
                    advice: "Check that it is the right file.")
            }
        }
        for (number, tensor) in tensors.enumerated() where !tensor.isWeight && positions[tensor.path] == nil {
            positions[tensor.path] = number
        }
        return positions
    }

    /// The tensors of the state dict, without optimizer states and the like.
    package var weights: [TensorDescription] { tensors.filter(\.isWeight) }

    package var fileByteCount: Int { files.reduce(0) { $0 + $1.count } }

    /// The description of a tensor; nil if no tensor has this name.
    package func description(of name: String) -> TensorDescription? { positions[name].map { tensors[$0] } }

    /// Calls `body` with the elements of a tensor, row-major and little-endian, in their stored type.
    ///
    /// Contiguous tensors in uncompressed containers are not copied.
    package func withBytes<Result>(of name: String, _ body: (UnsafeRawBufferPointer) throws -> Result) throws
        -> Result
    {
        try tensor(named: name).withContiguousBytes(body)
    }

    /// A tensor in its stored type.
    package func raw(_ name: String) throws -> RawTensor {
        let tensor = try tensor(named: name)
        return try RawTensor(
            type: tensor.type, shape: tensor.shape, bytes: tensor.withContiguousBytes { Array($0) })
    }

    /// A tensor converted to Float32. Doubles and large integers are rounded, other values stay exact.
    package func tensor(_ name: String) throws -> Tensor {
        try tensor(named: name).floats(file: path, name: name)
    }

    /// The elements of an integer tensor.
    ///
    /// - Throws: `CheckpointError.unsupportedType` for other types and for values beyond `Int64.max`.
    package func integers(_ name: String) throws -> [Int64] {
        let tensor = try tensor(named: name)
        let values = try tensor.withContiguousBytes { ElementConversion.integers($0, tensor.type) }
        guard let values else {
            throw CheckpointError.unsupportedType(
                file: path, name: name, expected: "integers below 2^63", found: tensor.type.rawValue)
        }
        return values
    }

    /// Reads every tensor once and compares it with the container's checksum, if there is one.
    ///
    /// Cost: one pass over the file; memory use does not grow.
    package func verify() throws {
        for tensor in stored {
            try tensor.region.withBytes { _ in }
            tensor.region.release()
        }
    }

    /// Tells that a tensor is not needed for now; its pages may leave memory.
    func release(_ name: String) { positions[name].map { stored[$0].region.release() } }

    private func tensor(named name: String) throws -> StoredTensor {
        guard let position = positions[name] else {
            throw CheckpointError.missingTensor(
                file: path, name: name, present: weights.map(\.name).sorted())
        }
        return stored[position]
    }
}

package enum CheckpointContainer: String, Sendable, Codable, CaseIterable {
    case safetensors
    /// Several files and a `*.index.json` that maps tensors to files.
    case sharded
    /// A zip archive written by `torch.save` of PyTorch 1.6 or later.
    case torchZip = "torch_zip"
    /// A stream of pickles written by `torch.save` before PyTorch 1.6.
    case torchLegacy = "torch_legacy"
    case torchScript = "torchscript"
    /// A pickle of tensors or numpy arrays that PyTorch did not write.
    case pickle
    case npz
    case npy
    /// DreamSim's zip archive of several checkpoints.
    case dreamSim = "dreamsim"
}

/// Name, type and shape of a stored tensor.
package struct TensorDescription: Sendable, Hashable {
    /// State-dict name, without wrapper keys and the `module.` prefix.
    package let name: String
    /// Path inside the file: keys joined by slashes, or the dotted attribute path in TorchScript.
    package let path: String
    package let type: ElementType
    package let shape: [Int]
    /// Whether the tensor belongs to the state dict. Optimizer states do not.
    package let isWeight: Bool

    package var count: Int { shape.reduce(1, *) }

    package var byteCount: Int { count * type.byteCount }
}

/// A value in a checkpoint that is not a tensor, such as an epoch or a learning rate.
package enum PlainValue: Sendable, Hashable {
    case none
    case boolean(Bool)
    case integer(Int64)
    /// An integer beyond 64 bits, in decimal or as written in the file.
    case largeInteger(String)
    case real(Double)
    case text(String)
    case bytes([UInt8])
    /// A list, tuple, set or dictionary without entries.
    case empty
    /// An object of an unknown class. Only the name of the class is kept.
    case opaque(String)
}

/// A tensor in its stored type, fully read.
package struct RawTensor: Sendable, Hashable {
    package let type: ElementType
    package let shape: [Int]
    /// Little-endian elements, row-major.
    package let bytes: [UInt8]

    /// - Precondition: `bytes` holds exactly the elements of `shape`.
    package init(type: ElementType, shape: [Int], bytes: [UInt8]) {
        precondition(bytes.count == shape.reduce(1, *) * type.byteCount, "\(bytes.count) bytes for \(shape)")
        (self.type, self.shape, self.bytes) = (type, shape, bytes)
    }

    package init(_ tensor: Tensor) {
        self.init(
            type: .float32, shape: tensor.shape,
            bytes: tensor.withElements { Array(UnsafeRawBufferPointer($0)) })
    }

    package init(_ integers: [Int64], shape: [Int]) {
        self.init(type: .int64, shape: shape, bytes: integers.withUnsafeBytes { Array($0) })
    }

    package var count: Int { shape.reduce(1, *) }

    /// The elements as Float32, or nil for complex types.
    package var floats: Tensor? {
        guard !type.isComplex else { return nil }
        let result = Tensor(shape)
        bytes.withUnsafeBytes { ElementConversion.widen($0, type, into: result.pointer) }
        return result
    }

    /// The elements as Double, or nil for complex types.
    package var doubles: [Double]? { bytes.withUnsafeBytes { ElementConversion.doubles($0, type) } }

    /// The elements of an integer tensor, or nil for other types and for values beyond `Int64.max`.
    package var integers: [Int64]? { bytes.withUnsafeBytes { ElementConversion.integers($0, type) } }
}

/// The state-dict names of the tensors in a file: what networks ask for.
///
/// Training code wraps a state dict in a dictionary under `state_dict` or another key, beside an optimizer and an epoch,
/// and data-parallel training, `torch.compile` and Lightning put a word before every name. Both are taken off.
struct StateDictNames {
    /// One for every tensor; nil for tensors outside the wrapper.
    private(set) var names: [String?]
    private(set) var wrapper: [String] = []

    private static let keys = ["state_dict", "model_state_dict", "model", "module"]
    private static let prefixes = ["module.", "_orig_mod.", "model."]

    init(_ contents: CheckpointContents) {
        let isDictionary = contents.container != .npz && contents.container != .npy
        var rests = contents.tensors.map { Optional($0.path[...]) }
        if isDictionary, contents.container != .torchScript {
            while let key = Self.key(of: rests.compactMap(\.self)) {
                wrapper.append(key)
                rests = rests.map { $0.flatMap { $0.count > 1 && $0.first == key ? $0.dropFirst() : nil } }
            }
        }
        names = rests.map { $0?.joined(separator: contents.separator) }
        let present = names.compactMap(\.self)
        guard isDictionary, !present.isEmpty else { return }
        var common = ""
        while let next = Self.prefixes.first(where: { prefix in
            present.allSatisfy { $0.hasPrefix(common + prefix) && $0.count > (common + prefix).count }
        }) {
            wrapper.append(next)
            common += next
        }
        names = names.map { $0.map { String($0.dropFirst(common.count)) } }
    }

    /// The key of the dictionary that wraps the state dict: a usual one, or the only one with names of modules below it.
    private static func key(of paths: [ArraySlice<String>]) -> String? {
        if let usual = keys.first(where: { key in paths.contains { $0.count > 1 && $0.first == key } }) {
            return usual
        }
        let isSole = paths.allSatisfy {
            $0.count == 2 && $0.first == paths[0].first && $0.last?.contains(".") == true
        }
        return isSole ? paths.first?.first : nil
    }
}
