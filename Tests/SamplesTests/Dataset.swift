import Files
import Foundation
import Media
import Samples

/// Files in a temporary folder, and the ways of passing a table for those in `set`.
final class Dataset: Sendable {
    enum Route: CaseIterable { case manifest, data, prompts, inFolder, asPrompts, asMetadata }

    let root = NSTemporaryDirectory() + UUID().uuidString

    deinit { try? FileManager.default.removeItem(atPath: root) }

    private func place(_ file: String) throws -> String {
        try FileManager.default.createDirectory(
            atPath: "\(root)/\(file)".parentFolder, withIntermediateDirectories: true)
        return "\(root)/\(file)"
    }

    func write(_ text: String = "x", to files: String...) throws {
        for file in files { try text.write(toFile: place(file), atomically: false, encoding: .utf8) }
    }

    /// At 10 frames a second. The extension chooses between a video, an animation and a folder of frames.
    func writeVideo(_ file: String, frames count: Int) throws {
        let frames = (0..<count).map {
            RGBImage(
                width: 4, height: 4, pixels: Array(repeating: UInt8(truncatingIfNeeded: 37 * $0), count: 48))
        }
        let path = try place(file)
        guard file.fileEnding != "gif" else {
            return try GIFWriter.write(frames, to: path, framesPerSecond: 10)
        }
        try VideoWriter.write(
            frames, to: path, frameRate: FrameRate(10),
            encoding: file.fileEnding == "mkv" ? .ffv1 : .pngFolder)
    }

    func read(
        _ table: String, _ route: Route, ending: String = "csv", columns: [ColumnRole: String] = [:],
        naming: VideoRow.FormerNaming? = nil
    ) throws -> TestSetFiles {
        let names: [Route: String] = [
            .data: "lists/a", .prompts: "lists/a", .asPrompts: "set/prompts", .asMetadata: "set/metadata",
        ]
        let file = "\(names[route] ?? "set/descriptions").\(ending)"
        try write(table, to: file)
        var options = InputOptions()
        options.columns = columns
        options.naming = naming
        options.needsPrompts = true
        if route == .data { options.table = "\(root)/\(file)" }
        if route == .prompts { options.prompts = "\(root)/\(file)" }
        return try TestSetFiles(at: "\(root)/\(route == .manifest ? file : "set")", options: options)
    }

    /// The videos in `set` as `score` reads them.
    func scored(prompts table: String? = nil, ending: String = "csv") throws -> [Sample] {
        if let table { try write(table, to: "lists/scored.\(ending)") }
        let prompts = table == nil ? nil : "\(root)/lists/scored.\(ending)"
        return try VideoSet(models: ["\(root)/set"], prompts: prompts).table.rows.map(\.found)
    }

    /// `image|video|prompt|category|objects`, without what a sample lacks.
    func rows(_ samples: [Sample]) -> [String] {
        samples.map { sample in
            let files = [sample.image, sample.reference ?? sample.video].map {
                $0?.replacing("\(root)/set/", with: "")
            }
            return (files + [sample.prompt, sample.category] + sample.objects).compactMap(\.self).joined(
                separator: "|")
        }.sorted()
    }
}
