import Analysis
import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork

/// A video as it was scored: the file with the stored hash, after any crop and reduction.
///
/// Pictures in a report read their frames through this type. A reduction brings the videos of all models to a common size, length
/// and frame rate, so scored frame 3 may be frame 6 of the file.
struct ShownVideo: Sendable {
    let key: ReportContent.VideoKey
    let path: String
    /// The file, with the length and rate of the scored frames.
    let file: VideoFile
    let crop: FrameCrop?
    let reduction: FrameReduction?
    /// Gives the scored frames from those of the file.
    let view: FrameView
    /// The size of the scored frames.
    let size: ReferenceWindow.Size
    let prompt: String?
    let inputHash: String?
    let inputWindow: ShownInput.Window?
    private let decoder: GuardedDecoder
    private let decoded: ShownFrames?

    init?(_ video: RunVideo, of run: StoredRun, _ decoder: GuardedDecoder, _ inputs: ReportWriter.Inputs?) {
        guard let file = run.scoredFile(of: video) else { return nil }
        self.file = file
        self.decoder = decoder
        decoded = inputs?.decoded
        key = run.key(video)
        // A file may have been renamed since it was scored.
        path = (try? inputs?.resolved.path(of: video, in: run.store)) ?? run.store.absolute(file.path)
        crop = run.appliedCrop(of: video)
        var selection = run.frameSelection(of: video)
        if selection.crop == .auto { selection.crop = crop }
        reduction = selection.reduction
        view = FrameView(ofVideo: selection)
        let scored = view.metadata(of: VideoMetadata(file))
        size = .init(width: scored.width, height: scored.height)

        let given = run.inputs(of: video).values
        prompt = given.prompt
        inputHash = given.image
        inputWindow = ShownInput.Window(of: video, in: run, size: size)
    }

    /// Identifies its frames.
    var id: String { crop == nil ? file.sha256 : SHA256.hex(of: "\(file.sha256) \(selectionText)".utf8) }
    /// The crop and the reduction as text. It is empty if the whole file was scored.
    var selectionText: String {
        [crop?.description, reduction?.id].compactMap(\.self).joined(separator: " ")
    }
    var seconds: Double { Double(file.frames) / file.framesPerSecond }
    var isUnchanged: Bool { (try? FileHash.of(path)) == file.sha256 }

    /// Runs a closure that decodes the file, after checking the file's hash.
    ///
    /// - Throws: a `Reason` if the file is no longer the one that was scored, or has crashed the decoder.
    func decode<Result>(_ body: () throws -> Result) throws -> Result {
        let found = try FileHash.of(path)
        guard found == file.sha256 else {
            throw Reason.about(path, .changed(expected: file.sha256, found: found))
        }
        return try decoder.decode(path, content: file.sha256, body)
    }

    /// Returns one image for each of the given numbers, which count the scored frames.
    ///
    /// `resized` is applied to each frame at once, so that large frames do not pile up.
    func frames(at scoredNumbers: [Int], resized: (RGBImage) -> RGBImage = \.self) throws -> [RGBImage] {
        let numbers = scoredNumbers.map { reduction?.sourceFrame(of: $0) ?? $0 }
        func shown(_ frame: RGBImage) throws -> RGBImage { resized(try view.picture(of: frame, in: path)) }
        if let kept = decoded?.frames(numbers, of: file.sha256) { return try kept.map(shown) }
        let images = try decode { try VideoReader.frames(of: path, at: numbers, shown) }
        return try numbers.map { number in
            guard let image = images[number] else {
                throw MediaError.noFrames(path: path, found: "no frame \(number)")
            }
            return image
        }
    }
}

extension ShownVideo {
    /// Whether browsers play the file. Only the header of an MP4 file is read, and one that is gone counts as playable.
    var isPlayable: Bool {
        guard ["mp4", "m4v"].contains(file.ending), let header = movieHeader else { return file.hasWebEnding }
        guard let h264 = header.range(of: Data("avcC".utf8)) else {
            return ["vpcC", "av1C"].contains { header.range(of: Data($0.utf8)) != nil }
        }
        // The profile follows a version byte. Only Baseline, Main and High are always 8-bit 4:2:0.
        return [66, 77, 100].contains(header[h264.upperBound...].dropFirst().first)
    }

    /// The `moov` box, which describes the streams. Each box begins with its size and its name.
    private var movieHeader: Data? {
        guard var remainingBoxes = try? Data(contentsOf: URL(fileURLWithPath: path), options: .alwaysMapped)
        else {
            return nil
        }
        func number(_ bytes: Data) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }
        while true {
            var size = number(remainingBoxes.prefix(4))
            if size == 1 { size = number(remainingBoxes.dropFirst(8).prefix(8)) }
            guard size >= 8, size <= remainingBoxes.count else { return Data() }
            if remainingBoxes.dropFirst(4).starts(with: "moov".utf8) { return remainingBoxes.prefix(size) }
            remainingBoxes = remainingBoxes.dropFirst(size)
        }
    }
}

extension VideoFile {
    var ending: String { (path as NSString).pathExtension.lowercased() }
    var hasWebEnding: Bool { ["mp4", "m4v", "webm", "gif", "webp", "apng", "png"].contains(ending) }
}
