import Files
import Foundation
import Hashing
import Media
import Reports
import Store

/// Draws the animated picture of a report's first page.
struct SideBySidePicture {
    private struct Source {
        var run: Int
        var path: String
        var file: VideoFile
    }

    /// Each with the folder of its own report, where the picture of videos that are gone may be left.
    let runs: [(report: RunReport, home: URL)]
    let folder: URL

    /// Part of the file name's hash. Raise it when the drawing changes, so that existing pictures are replaced.
    private static let style = 1
    /// Longer videos are shown with fewer frames per second.
    private static let mostFrames = 24

    /// Returns the picture's path below the folder; nil if no video can be read any more.
    ///
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func write(for page: FirstPage) throws -> String? {
        let assets = folder.appendingPathComponent("assets")
        guard let videos = page.sideBySide else { return nil }
        let sources = videos.rows.map { $0.videos.map { $0.flatMap(source) } }
        let content =
            ["\(Self.style)", videos.remark] + videos.columns + videos.rows.map(\.title)
            + sources.joined().map { $0?.file.sha256 ?? "" }
        let wanted =
            "\(SideBySide.filePrefix)\(SHA256.hex(of: content.joined(separator: "\n").utf8).prefix(12)).gif"
        let file = assets.appendingPathComponent(wanted)
        try RunnerError.makeFolder(assets.path)
        let earlier = runs.map { $0.home.appendingPathComponent("assets/\(wanted)") }
        let exists =
            FileManager.default.fileExists(atPath: file.path)
            || earlier.contains { (try? FileManager.default.copyItem(at: $0, to: file)) != nil }
        guard try exists || draw(videos, sources, to: file) else { return nil }
        return "assets/\(wanted)"
    }

    private func source(of video: ReportContent.VideoKey) -> Source? {
        for (index, run) in runs.map(\.report).enumerated() {
            let unit = run.units.first { $0.sample == video.sample && run.key($0) == video }
            if let file = unit?.file {
                return Source(run: index, path: run.store.absolute(file.path), file: file)
            }
        }
        return nil
    }

    /// Returns whether there was a video to draw.
    private func draw(_ videos: SideBySide, _ sources: [[Source?]], to file: URL) throws -> Bool {
        let files = sources.joined().compactMap { $0?.file }
        guard let longest = files.max(by: { $0.seconds < $1.seconds }) else { return false }
        let count = min(Self.mostFrames, longest.frames)
        var grid = VideoGrid(
            columnTitles: videos.columns, aspectRatio: Double(longest.width) / Double(longest.height))
        grid.remark = videos.remark
        let decoders = try runs.map { try GuardedDecoder($0.report.store) }
        grid.rows = zip(videos.rows, sources).map { row, sources in
            let clips = sources.map { source -> [RGBImage] in
                // A file that is gone, has changed or crashes the decoder leaves its tile empty, and the picture says so.
                guard let source, (try? FileHash.of(source.path)) == source.file.sha256 else { return [] }
                let positions = (0..<count).map { step in
                    let seconds = (Double(step) + 0.5) * longest.seconds / Double(count)
                    return min(source.file.frames - 1, Int(seconds * source.file.framesPerSecond))
                }
                let frames = try? decoders[source.run].decode(source.path, content: source.file.sha256) {
                    try grid.tiles(of: source.path, at: positions)
                }
                return frames ?? []
            }
            return VideoGrid.Row(title: row.title, clips: clips)
        }
        guard grid.rows.contains(where: { $0.clips.contains { !$0.isEmpty } }) else { return false }
        try GIFWriter.write(grid.render(), to: file.path, framesPerSecond: Double(count) / longest.seconds)
        return true
    }
}

extension VideoFile {
    fileprivate var seconds: Double { Double(frames) / framesPerSecond }
}
