import Files
import Foundation
import Generators
import Hashing
import Media
import Planning
import Store
import StoredWork
import Tensor

/// The folder of one variant's videos. Their paths are `videos/<variant>-<hash>/<sample>-<hash of
/// inputs>-seed<seed>.<extension>`.
struct VideoFolder {
    private let path: String
    private let fileExtension: String

    /// Makes the folder if need be. Throws: `RunnerError.unwritable`.
    init(_ path: String, fileExtension: String) throws {
        self.path = path
        self.fileExtension = fileExtension
        try RunnerError.makeFolder(path)
    }

    func path(of key: GenerationKey) -> String {
        let name =
            "\(path)/\(Self.safe(key.sample))-\(key.inputsDigest.prefix(8))-seed\(UInt64(truncatingIfNeeded: key.seed))"
        return fileExtension.isEmpty ? name : "\(name).\(fileExtension)"
    }

    /// The file for what a generator's program prints.
    static func log(of generator: any VideoGenerator, in logs: String) -> String {
        "\(logs)/\(safe(generator.abilities.title ?? "")).log"
    }

    /// A readable folder name for a model: `ConsistI2V-without-FrameInit-T.Cond`. It need not be unique, because the
    /// generator's hash follows it. Videos in folders with earlier names are found by their recorded paths.
    static func name(of model: String) -> String {
        let words = model.replacing("w/o", with: "without")
            .split { !($0.isASCII && ($0.isLetter || $0.isNumber || "._".contains($0))) }
            .map { $0.trimmingCharacters(in: ["."]) }.filter { !$0.isEmpty }
        return words.isEmpty ? safe(model) : String(words.joined(separator: "-").prefix(80))
    }

    /// A file name for any id: what file systems may not hold is replaced, and a hash keeps such names apart.
    static func safe(_ id: String) -> String {
        let kept = String(
            id.unicodeScalars.prefix(80).map { scalar in
                let isPlain =
                    scalar.isASCII
                    && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
                        || "._-".unicodeScalars.contains(scalar))
                return isPlain ? Character(scalar) : "_"
            })
        return kept == id && !id.hasPrefix(".")
            ? id : "\(kept.drop { $0 == "." })-\(SHA256.hex(of: id.utf8).prefix(8))"
    }
}
