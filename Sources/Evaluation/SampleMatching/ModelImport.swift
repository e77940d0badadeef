import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Synchronization
import Tensor

/// Imports another model's videos as a model of a test set.
///
/// This is `i2vbench import`. For example, `other/fox-0.mp4` becomes video 0 of the sample `fox` in `<name>.json`, which a plan
/// can then list as a model. An optional `ComparisonProtocol` converts all videos to one size, length and frame rate.
package struct ModelImport: Sendable {
    package struct Outcome: Sendable {
        package var importedModel: ImportedModel
        package var file: String
        package var match: VideoMatch
        package var unusable: [VideoMatch.Stray]
        /// Videos that do not start from their input image. They are imported anyway.
        package var wrongStarts: [InputImageCheck.Finding]
        /// Advice on adding the videos that match a sample only by their first frames.
        package var advice: String?

        /// Whether every sample has a video and every matched video is usable.
        package var isComplete: Bool { match.samplesWithout.isEmpty && unusable.isEmpty }
    }

    private let testSet: any TestSet
    private let comparison: ComparisonProtocol?

    /// - Parameter comparison: brings every video to this size, length and rate; nil leaves videos as they were made.
    package init(testSet: any TestSet, comparison: ComparisonProtocol? = nil) {
        self.testSet = testSet
        self.comparison = comparison
    }

    /// Matches the videos, checks their first frames, converts them if a protocol requires it, and writes `<folder>/<name>.json`.
    ///
    /// Videos under a protocol are stored without loss in `<folder>/<name>/`, named after sample and index.
    ///
    /// Throws: `TestSetError` when nothing can be matched or written, or the name is no file name.
    package func run(
        name: String, videos: String, rule: VideoMatch.Rule = .automatic,
        input: InputOptions = InputOptions(), folder: String,
        progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in }
    ) throws -> Outcome {
        guard !name.isEmpty, !name.hasPrefix("."), !name.contains("/"), !name.contains(",") else {
            throw TestSetError.badModelName(name)
        }
        let file = "\(folder)/\(name).json"
        if PathKind(at: file) != nil, (try? ImportedModel(file: file))?.testSet != testSet.id {
            throw TestSetError.definition(
                file: file,
                reason:
                    "the file exists and is not a model imported for “\(testSet.id)”, so it is not "
                    + "replaced; move it, or choose another name or output folder")
        }
        var match = try VideoMatch(
            importing: videos, as: name, of: testSet.samples, by: rule,
            patterns: testSet.patternsForVideos(of: input))
        let imageCheck = try InputImageCheck(match.table.rows, of: testSet, isByOrder: rule == .order)
        let advice = try imageCheck.require(match, saving: { try $0.writeCorrection(into: folder) }) {
            "Import it in place of the videos: \($0)"
        }
        match.table = imageCheck.check.table

        let rows = match.matched
        let done = Atomic<Int>(0)
        let results = Parallel.map(rows.count, lanes: Compute.current.threads) {
            index -> Result<ImportedModel.Video, VideoMatch.Stray> in
            defer { progress(done.add(1, ordering: .relaxed).newValue, rows.count) }
            return Result { try importVideo(rows[index], below: "\(folder)/\(name)") }
                .mapError { VideoMatch.Stray(file: rows[index].video, reason: "\($0)") }
        }
        let unusable = results.compactMap { if case .failure(let stray) = $0 { stray } else { nil } }
        guard unusable.count < results.count else {
            throw TestSetError.definition(file: videos, reason: unusable[0].reason)
        }
        var importedModel = ImportedModel(
            name: name, testSet: testSet.id, testSetHash: try testSet.hash, comparison: comparison?.id,
            videos: results.compactMap { try? $0.get() })
        let failed = Set(unusable.map(\.file))
        let wrongStarts = imageCheck.findings[name, default: []].filter { !failed.contains($0.row.video) }
        importedModel.warning = imageCheck.wrongStarts(of: name)?.warning
        try importedModel.write(to: file)
        return Outcome(
            importedModel: importedModel, file: file, match: match, unusable: unusable,
            wrongStarts: wrongStarts,
            advice: advice)
    }

    private func importVideo(_ row: VideoTable.Row, below folder: String) throws -> ImportedModel.Video {
        let original = row.video.standardizedPath
        let hash = try FileHash.of(original)
        guard let comparison else {
            // A file that cannot be opened is no video of a sample.
            _ = try MediaDecoder().image(at: original)
            var video = ImportedModel.Video(
                sample: row.sample.id, index: row.seed, file: original, sha256: hash)
            video.framesPerSecond = row.found.framesPerSecond
            return video
        }
        let frames = try comparison.frames(of: original)
        do {
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        } catch {
            throw TestSetError.unwritable(file: folder, reason: error.systemReason)
        }
        // Ids may contain slashes and other special characters. A hash tells apart ids that are equal without them.
        let plain = row.sample.id.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") ? $0 : "_" }
        let stem =
            folder.standardizedPath
            + "/\(String(plain.prefix(60)))-\(SHA256.hex(of: row.sample.id.utf8).prefix(8))-\(row.seed)"
        let file = try Self.write(frames, stem: stem, rate: FrameRate(comparison.framesPerSecond))
        var video = ImportedModel.Video(
            sample: row.sample.id, index: row.seed, file: file, sha256: try SHA256.hex(ofFile: file),
            original: original, originalSHA256: hash)
        var format = try OriginalFormat(of: original)
        format.rate = row.found.framesPerSecond ?? format.rate
        video.originalFormat = format
        return video
    }

    /// Writes a converted video and returns its path. A different video of an earlier import is kept: stored runs refer to it,
    /// and its original may be gone.
    private static func write(_ frames: [RGBImage], stem: String, rate: FrameRate) throws -> String {
        var version = 1
        while true {
            let file = version == 1 ? "\(stem).mkv" : "\(stem)-v\(version).mkv"
            do {
                try VideoWriter.write(frames, to: file, frameRate: rate, encoding: .ffv1, keepsOther: true)
                return file
            } catch MediaError.occupied {
                version += 1
            }
        }
    }
}
