import Files
import Foundation
import Hashing
import Media

/// The JSON file that `i2vbench import` writes. It lists the videos of another model, each with its hash and with the sample of
/// the test set that it belongs to.
package struct ImportedModel: Sendable, Hashable, Codable {
    /// A video of a sample.
    package struct Video: Sendable, Hashable, Codable {
        package var sample: String
        /// Number of the video among those of its sample, starting at 0. It replaces the seed.
        package var index: Int
        /// Path, absolute or relative to the model's file.
        package var file: String
        package var sha256: String
        /// Path of the imported file, if it was converted.
        package var original: String?
        package var originalSHA256: String?
        /// nil also if an earlier version has imported it.
        package var originalFormat: OriginalFormat?
        /// The rate that its manifest states.
        package var framesPerSecond: Double?

        enum CodingKeys: String, CodingKey {
            case sample, index, file, sha256, original
            case originalSHA256 = "original_sha256"
            case originalFormat = "original_format"
            case framesPerSecond = "fps"
        }

        package init(
            sample: String, index: Int, file: String, sha256: String, original: String? = nil,
            originalSHA256: String? = nil
        ) {
            self.sample = sample
            self.index = index
            self.file = file
            self.sha256 = sha256
            self.original = original
            self.originalSHA256 = originalSHA256
        }
    }

    package static let format = "i2vbench-system/1"

    package var format = Self.format
    /// Name in the tables.
    package var name: String
    package var testSet: String
    package var testSetHash: String
    /// Id of the `ComparisonProtocol` that the videos were converted to; nil for videos in their original format.
    package var comparison: String?
    /// Sorted by sample, in the test set's order, then by index.
    package var videos: [Video]
    /// A problem that was found when the videos were imported. A run checks them again, with its own frame options.
    package var warning: String?
    /// The folder that the file was written to, if it names videos outside that folder. It helps to find them after a project
    /// has moved.
    private var writtenIn: String?

    enum CodingKeys: String, CodingKey {
        case format, name, testSet = "suite", videos, warning
        case writtenIn = "written_in"
        case testSetHash = "suite_hash"
        case comparison = "protocol"
    }

    package init(
        name: String, testSet: String, testSetHash: String, comparison: String? = nil, videos: [Video]
    ) {
        self.name = name
        self.testSet = testSet
        self.testSetHash = testSetHash
        self.comparison = comparison
        self.videos = videos
    }

    /// Whether `import` has written this file, in any version of its format.
    static func isStored(in file: String) -> Bool {
        struct Header: Decodable {
            var format: String

            private enum CodingKeys: String, CodingKey { case format }
        }
        let header = try? JSONDecoder().decode(
            Header.self, from: Data(contentsOf: URL(fileURLWithPath: file)))
        return header?.format.hasPrefix(format.prefix { $0 != "/" }) == true
    }

    /// Throws: `TestSetError` naming the file and the field.
    package init(file: String) throws {
        self = try StoredJSON.read(file, "a model imported with `i2vbench import`", Self.format)
        for position in videos.indices where !videos[position].file.hasPrefix("/") {
            videos[position].file = file.resolving(videos[position].file).standardizedPath
        }
        guard let formerFolder = writtenIn else { return }
        writtenIn = nil
        let folder = file.standardizedPath.parentFolder
        for position in videos.indices
        where formerFolder != folder && !MediaPath(videos[position].file).exists {
            if let moved = RelativePath.moved(videos[position].file, with: formerFolder, to: folder),
                MediaPath(moved).exists
            {
                videos[position].file = moved
            }
        }
    }

    package var contentHash: String {
        SHA256.hex(of: videos.map { "\($0.sample) \($0.index) \($0.sha256)" }.joined(separator: "\n").utf8)
    }

    package var indices: [Int] { Set(videos.map(\.index)).sorted() }

    /// Writes the model to a file. Paths are relative where possible.
    ///
    /// Throws: `TestSetError.unwritable`.
    package func write(to file: String) throws {
        var portable = self
        let folder = file.standardizedPath.parentFolder
        for position in videos.indices where videos[position].file.hasPrefix(folder + "/") {
            portable.videos[position].file = String(videos[position].file.dropFirst(folder.count + 1))
        }
        if portable.videos.contains(where: { $0.file.hasPrefix("/") }) { portable.writtenIn = folder }
        // If the folder cannot be created, writing the file reports the error.
        try? FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try StoredJSON.write(portable, to: file)
    }
}

/// Reads and writes i2vbench's own JSON files, which have a `format` field.
package enum StoredJSON {
    private struct Format: Decodable {
        var format: String

        private enum CodingKeys: String, CodingKey { case format }
    }

    /// - Parameter kind: what the file should be, and which command wrote it.
    /// - Parameter format: what its field `format` must say.
    ///
    /// Throws: `TestSetError` naming the file and the field.
    package static func read<Value: Decodable>(_ file: String, _ kind: String, _ format: String) throws
        -> Value
    {
        let text = try ManifestText.read(file)
        // Read twice, since only our own reader says in which line JSON breaks.
        _ = try JSONReader.parse(text, file: file)
        do {
            let value = try JSONDecoder().decode(Value.self, from: Data(text.utf8))
            let found = try JSONDecoder().decode(Format.self, from: Data(text.utf8)).format
            guard found == format else {
                throw TestSetError.definition(
                    file: file, reason: "`format`: expected \(format), found \(found)")
            }
            return value
        } catch let error as DecodingError {
            throw TestSetError.definition(
                file: file, reason: "expected \(kind); \(TestSetError.describe(error))")
        }
    }

    package static func write(_ value: some Encodable, to file: String) throws {
        do {
            try CanonicalJSON.encoder(.readable).encode(value).write(
                to: URL(fileURLWithPath: file), options: .atomic)
        } catch {
            throw TestSetError.unwritable(file: file, reason: error.systemReason)
        }
    }
}
