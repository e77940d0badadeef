import Analysis
import Benchmarks
import Foundation
import Media
import Reports
import SampleMatching
import Store

extension JoinedReport {
    /// Returns the animated GIF of some videos without writing to a results folder, or nil if none of them can be read any
    /// more.
    package func animation(of videos: SideBySide) throws -> [UInt8]? {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
            "i2vbench-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: folder) }
        var runs = runs
        for index in runs.indices { _ = try runs[index].report.forgetOverwrittenFiles() }
        let path = try SideBySidePicture(source: PictureSource(runs, folder: folder)).write(videos)
        return try path.map { Array(try Data(contentsOf: folder.appendingPathComponent($0))) }
    }
}

/// Draws the animated GIF of a report's first page: a grid in which some videos play side by side, with their input images and
/// prompts. `SideBySide` says which video goes into which cell.
struct SideBySidePicture {
    /// The image and the prompt that the videos of a sample were made from.
    private struct Input {
        var image: ShownInput?
        var prompt: String?
    }

    let source: PictureSource

    /// Part of the file name's hash. Raise it when the drawing changes, so that existing pictures are replaced.
    private static let style = 2
    /// Longer videos are shown with fewer frames per second.
    private static let mostFrames = 24

    /// Returns the picture's path below the folder; nil if no video can be read any more.
    ///
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func write(_ videos: SideBySide) throws -> String? {
        let rows = videos.rows.map { $0.videos.map(source.video) }
        let inputs = inputs(of: videos)
        var content = ["\(Self.style)", videos.remark] + videos.columns + videos.rows.map(\.title)
        content += rows.joined().map { $0?.id ?? "" }
        content += inputs.flatMap { [$0.image?.name ?? "", $0.prompt ?? ""] }
        let name = "assets/\(SideBySide.filePrefix)\(PictureSource.digest(content)).gif"
        try source.provide(name) { try draw(videos, rows, inputs, to: $0) }
        return source.find(name) == nil ? nil : name
    }

    /// Returns the input of each row, or of each column if the samples are in columns.
    private func inputs(of videos: SideBySide) -> [Input] {
        let keys =
            videos.hasSamplesInColumns
            ? videos.rows.flatMap(\.videos) : videos.rows.map { $0.videos.compactMap(\.self).first }
        return keys.map { key in
            let records = source.runs.compactMap { run in run.report.samples.first { $0.id == key?.sample } }
            return Input(
                image: records.compactMap(source.input).first,
                prompt: records.compactMap(\.sample.prompt).first.map { "“\($0)”" })
        }
    }

    /// Puts the input images to the left of their videos or below them, and the prompts below.
    private func add(_ inputs: [Input], of videos: SideBySide, to grid: inout VideoGrid) {
        let hasImages = inputs.contains { $0.image != nil }
        let images = inputs.map { input in (try? input.image?.image()).map { [grid.tile($0)] } ?? [] }
        if videos.hasSamplesInColumns {
            grid.rows[0].captions = inputs.map { $0.prompt ?? "" }
            var row = VideoGrid.Row(title: "input images", clips: images)
            row.imageColumns = images.indices
            if hasImages { grid.rows.append(row) }
            return
        }
        for (index, input) in inputs.enumerated() {
            if let prompt = input.prompt { grid.rows[index].title += ": \(prompt)" }
            guard hasImages else { continue }
            grid.rows[index].clips.insert(images[index], at: 0)
            grid.rows[index].imageColumns = 0..<1
        }
    }

    /// Reads frames of a video at the size of a tile.
    ///
    /// A large video is read from its preview, which is faster to decode and still twice as large as a tile. Small videos are
    /// magnified, which would show their previews' compression.
    private func tiles(of video: ShownVideo, at numbers: [Int], in grid: VideoGrid) throws -> [RGBImage] {
        guard max(video.size.width, video.size.height) > VideoPreview.longestSide,
            let preview = source.find(PreviewFiles.name(of: video))
        else { return try video.frames(at: numbers, resized: grid.tile) }
        let tiles = try video.decode { try VideoReader.frames(of: preview, at: numbers, grid.tile) }
        return numbers.compactMap { tiles[$0] }
    }

    /// Writes the GIF. It writes nothing if no video can be read.
    private func draw(_ videos: SideBySide, _ rows: [[ShownVideo?]], _ inputs: [Input], to path: String)
        throws
    {
        guard let longest = rows.joined().compactMap(\.self).max(by: { $0.seconds < $1.seconds }) else {
            return
        }
        let count = min(Self.mostFrames, longest.file.frames)
        let times = (0..<count).map { (Double($0) + 0.5) * longest.seconds / Double(count) }
        let hasInputColumn = !videos.hasSamplesInColumns && inputs.contains { $0.image != nil }
        var grid = VideoGrid(
            columnTitles: (hasInputColumn ? ["input image"] : []) + videos.columns,
            aspectRatio: Double(longest.size.width) / Double(longest.size.height))
        grid.remark = videos.remark
        for (title, row) in zip(videos.rows.map(\.title), rows) {
            let clips = row.map { video -> [RGBImage] in
                guard let video else { return [] }
                let numbers = times.map { min(video.file.frames - 1, Int($0 * video.file.framesPerSecond)) }
                // A file that is gone, has changed or crashes the decoder leaves its tile empty, and the picture says so.
                return (try? tiles(of: video, at: numbers, in: grid)) ?? []
            }
            grid.rows.append(VideoGrid.Row(title: title, clips: clips))
        }
        guard grid.rows.contains(where: { $0.clips.contains { !$0.isEmpty } }) else { return }
        add(inputs, of: videos, to: &grid)
        try GIFWriter.write(grid.render(), to: path, framesPerSecond: Double(count) / longest.seconds)
    }
}
