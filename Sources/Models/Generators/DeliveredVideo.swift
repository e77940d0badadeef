import Files
import Foundation
import Workers

/// A video that a custom model has answered with, and that is not stored yet.
///
/// It has a folder of its own, with the model's file and a receipt. The folder appears only when it is complete and stays until
/// it is removed, so another process can store the video if this one ends first.
package struct DeliveredVideo: Sendable {
    struct Receipt: Codable {
        /// Name of the file or folder of frames.
        var name: String
        /// The frame rate that the answer has stated.
        var framesPerSecond: Double?
        var times: GenerationTimes
        /// nil in receipts of earlier versions.
        var usage: WorkerUsage?

        init(of source: String, framesPerSecond: Double?, times: GenerationTimes, usage: WorkerUsage) {
            let ending = (source as NSString).pathExtension
            name = ending.isEmpty ? "video" : "video.\(ending)"
            self.framesPerSecond = framesPerSecond
            self.times = times
            self.usage = usage
        }
    }

    /// The video was taken from a path that another worker may have written to.
    struct Doubt {
        var path: String
        var batch: OutputPaths.Batch
    }

    private let folder: String
    let receipt: Receipt
    private(set) var doubt: Doubt?

    private static let receiptName = "receipt.json"

    var path: String { "\(folder)/\(receipt.name)" }
    package var times: GenerationTimes { receipt.times }

    /// What an earlier process has left in `folder`; nil if there is nothing.
    init?(at folder: String) {
        guard let text = FileManager.default.contents(atPath: "\(folder)/\(Self.receiptName)"),
            let receipt = try? JSONDecoder().decode(Receipt.self, from: text)
        else { return nil }
        self.folder = folder
        self.receipt = receipt
    }

    /// Takes a model's file or folder of frames. Afterwards the model may overwrite or delete it.
    ///
    /// - Parameter scratch: the folder of the request. Files in it are linked. Others are copied, because a script may write
    ///   every video to the same path.
    /// - Throws: `PartialFile.Failure` and the errors of `FileManager`.
    init(taking source: String, scratch: String, into folder: String, _ receipt: Receipt, doubt: Doubt?)
        throws
    {
        let files = FileManager.default
        self.folder = folder
        self.receipt = receipt
        self.doubt = doubt
        let partial = try PartialFile(for: folder, isFolder: true)
        let ownFiles = Self.resolved(scratch) + "/"
        func take(_ file: String, to target: String) throws {
            let original = Self.resolved(file)
            if original.hasPrefix(ownFiles), link(original, target) == 0 { return }
            try files.copyItem(atPath: original, toPath: target)
        }

        let target = "\(partial.path)/\(receipt.name)"
        if PathKind(at: source) == .folder {
            try files.createDirectory(atPath: target, withIntermediateDirectories: false)
            for name in try files.contentsOfDirectory(atPath: source)
            where PathKind(at: "\(source)/\(name)") == .file {
                try take("\(source)/\(name)", to: "\(target)/\(name)")
            }
        } else {
            try take(source, to: target)
        }
        // A later command could not settle the doubt, so it must not find a receipt.
        if doubt == nil {
            try PartialFile.write(JSONEncoder().encode(receipt), to: "\(partial.path)/\(Self.receiptName)")
        }
        // A folder without a readable receipt would be in the way.
        remove()
        try partial.commit()
    }

    package func remove() { try? FileManager.default.removeItem(atPath: folder) }

    static func resolved(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }
}

/// The seconds that a generator has spent on one video. Videos that were made together share them.
package struct GenerationTimes: Sendable, Codable {
    /// For the request, since it had finished the previous one.
    package var waiting: Double
    package var loading: Double
    /// nil if it cannot be told apart from loading, which then includes it.
    package var generating: Double?

    package init(waiting: Double, loading: Double, generating: Double?) {
        self.waiting = waiting
        self.loading = loading
        self.generating = generating
    }
}
