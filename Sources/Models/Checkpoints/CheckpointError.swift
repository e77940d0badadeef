import Files
import Foundation
import Records
import Tensor

package enum CheckpointError: UserFacingError, Sendable, Equatable {
    case mismatch(network: String, source: String, missing: [String], misshapen: [String], unknown: [String])
    /// A file or folder of the user's holds other weights than the network's; `found` names them.
    case otherWeights(network: String, path: String, found: String)
    case unreadable(file: String, reason: String)
    case absent(path: String)
    case unwritable(file: String, reason: String)
    case malformed(file: String, expected: String, found: String, advice: String)
    /// The file contains an instruction that is unsafe or not supported; `what` names the opcode or global.
    case refused(file: String, what: String, reason: String)
    case missingTensor(file: String, name: String, present: [String])
    case unsupportedType(file: String, name: String, expected: String, found: String)
    /// A published file is not on this machine; `name` is its name for `i2vbench weights fetch`.
    case unavailable(network: String, searched: [String], name: String, source: String, licence: String)
    /// A file in the cache cannot be used. `names` are for `i2vbench weights fetch`, and `fault` says what is wrong.
    case unloadable(paths: [String], names: [String], fault: String)
    case unpublished(network: String)
    case unknownNetwork(id: String, known: [String])

    package var endsRun: Bool { true }

    /// Weights that are not there or do not load, so that a run can go on without the network: what is the matter, and what to do.
    /// nil for other errors.
    package var absence: Unavailability? {
        switch self {
        case .otherWeights(let network, let path, let found):
            let title = NetworkOutline.outline(of: network).map { "\($0.title) (\(network))" } ?? network
            return Unavailability(
                .otherWeights, reason: "\(path): looked for the weights of \(title), found \(found).",
                remedy:
                    "Give a file or folder that contains them, or omit --weights to use the official weights."
            )
        case .unavailable(let network, let searched, let name, let source, let licence):
            let data = OfficialFile.vbenchFiles.first { $0.id == name }
            let subject =
                data.map { "VBench's file \($0.location) is" } ?? "the official weights of \(network) are"
            return Unavailability(
                .notDownloaded, reason: "\(subject) not on this machine.",
                remedy: "Looked for " + searched.joined(separator: " and ")
                    + ".\nRun `i2vbench weights fetch \(name)`, or download \(source) (\(licence)) and run "
                    + "`i2vbench weights add FILE`.")
        case .unloadable(let paths, let names, let fault):
            return Unavailability(
                .unloadable, reason: "\(paths.joined(separator: " or ")) does not load: \(fault).",
                remedy:
                    "Download it again with `i2vbench weights fetch --again \(names.joined(separator: " "))`, or give "
                    + "another copy with `--weights FILE,official`. Then repeat the command.")
        default: return nil
        }
    }
}

extension CheckpointError {
    package var exitCode: Int32 {
        switch self {
        case .mismatch, .unreadable, .malformed, .refused, .missingTensor, .unsupportedType: 65
        case .unavailable, .unloadable, .otherWeights, .unpublished, .absent: 69
        case .unwritable: 1
        case .unknownNetwork: 64
        }
    }

    package var description: String {
        switch self {
        case .mismatch(let network, let source, let missing, let misshapen, let unknown):
            return Self.mismatch(network, source, missing: missing, misshapen: misshapen, unknown: unknown)
                + ".\nCheck that the file belongs to this network and that the configuration matches it."
        case .otherWeights, .unavailable, .unloadable:
            let separator = if case .unavailable = self { " " } else { "\n" }
            return absence.map { $0.reason + separator + $0.remedy } ?? ""
        case .unreadable(let file, let reason):
            return "\(file): cannot be read: \(reason)"
        case .absent(let path):
            return
                "\(path): no such checkpoint file or folder. Check the path; weights can also be official, small, demo or synthetic."
        case .unwritable(let file, let reason):
            return "\(file): cannot be written: \(reason)"
        case .malformed(let file, let expected, let found, let advice):
            return "\(file): expected \(expected), found \(found). \(advice)"
        case .refused(let file, let what, let reason):
            return
                "\(file): rejected because of \(what): \(reason). Nothing in the file was executed. Ask "
                + "its author for a safetensors file or a plain state dict."
        case .missingTensor(let file, let name, let present):
            return "\(file): no tensor \"\(name)\"; found "
                + (Self.list("tensors", present) ?? "none") + "."
        case .unsupportedType(let file, let name, let expected, let found):
            return "\(file): tensor \"\(name)\": expected \(expected), found \(found)."
        case .unpublished(let network):
            return
                "no weights of \(network) are published. Give your own with --weights PATH, or use "
                + "--weights demo."
        case .unknownNetwork(let id, let known):
            return "no official weights are known for \"\(id)\"; known: " + known.joined(separator: ", ")
                + "."
        }
    }

    /// What is wrong, without a full stop and without the advice for a file that the user has chosen.
    package var fault: String {
        switch self {
        case .mismatch(let network, let source, let missing, let misshapen, let unknown):
            Self.mismatch(network, source, missing: missing, misshapen: misshapen, unknown: unknown)
        case .malformed(_, let expected, let found, _): "expected \(expected), found \(found)"
        case .refused(_, let what, let reason): "rejected because of \(what): \(reason)"
        case .unreadable(_, let reason): reason.replacing(#/\.$/#, with: "")
        default: description.replacing(#/\.$/#, with: "")
        }
    }

    private static func mismatch(
        _ network: String, _ source: String, missing: [String], misshapen: [String], unknown: [String]
    ) -> String {
        let parts = [
            list("missing", missing), list("with a different shape", misshapen),
            list("not part of the network", unknown),
        ]
        return "\(source) does not fit \(network): " + parts.compactMap(\.self).joined(separator: "; ")
    }

    private static func list(_ label: String, _ names: [String]) -> String? {
        guard !names.isEmpty else { return nil }
        let shown = names.prefix(2).joined(separator: ", ")
        return "\(names.count) \(label) (\(shown)\(names.count > 2 ? ", …" : ""))"
    }
}

extension CheckpointError {
    init(_ failure: PartialFile.Failure) {
        let advice =
            switch failure.number {
            case ENOSPC, EDQUOT: "The disk is full; free some space or choose another disk."
            case ENOENT: "Create it first."
            case EACCES, EPERM, EROFS: "The folder is not writable; choose another one."
            default: "Choose another folder."
            }
        self = .unwritable(file: failure.path, reason: "\(failure.reason). \(advice)")
    }
}

extension CheckpointError {
    /// The file no longer holds the weights that results would be stored under.
    package static func changed(file: String) -> CheckpointError {
        .unreadable(
            file: file,
            reason:
                "it has changed since this command began. Use a copy that nothing writes to, and run the command again."
        )
    }
}
