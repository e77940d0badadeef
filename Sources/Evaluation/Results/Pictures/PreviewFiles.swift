import Analysis
import Benchmarks
import Files
import Foundation
import Media
import Planning
import Store

/// Limits the previews of one run in a report. It counts work rather than time, so that every machine writes the same files.
package struct PreviewBudget {
    package var samples = GalleryFiles.sampleLimit
    /// The limit on the pixels in all frames of the original videos. It allows about 300 videos with 81 frames of 832×480.
    package var pixels = 10_000_000_000

    static let unlimited = PreviewBudget(samples: .max, pixels: .max)
}

/// The MP4 copies of a run's videos that are cropped, or that browsers do not play. Each is made only once.
package struct PreviewFiles {
    static let subfolder = ExportRecord.previewsFolder

    private let source: PictureSource
    /// The videos within the budget, by their ids.
    private var chosen: [String: ShownVideo] = [:]
    /// The number of videos beyond the budget.
    private(set) var omitted = 0

    /// Chooses the videos that get a preview. It takes whole samples, so that their videos can be compared.
    ///
    /// The samples in `preferred` come first, and the others follow in the run's order.
    init(of run: StoredRun, from source: PictureSource, budget: PreviewBudget, preferred: [String]) {
        self.source = source
        // A video that has a preview keeps it. Its original may be gone, so that we cannot tell whether browsers would play it.
        let needed = run.runVideos.map(run.key).compactMap(source.video).filter { video in
            video.crop != nil || source.find(Self.name(of: video)) != nil || !video.isPlayable
        }
        let bySample = Dictionary(grouping: needed, by: \.key.sample)
        var remaining = budget
        for sample in (preferred + run.samples.map(\.id)).uniqued() {
            let videos = bySample[sample, default: []].filter { chosen[$0.id] == nil }.uniqued(by: \.id)
            let pixels = videos.map(\.file).reduce(0) { sum, file in
                sum + file.frames * file.width * file.height
            }
            guard !videos.isEmpty, remaining.samples > 0, pixels <= remaining.pixels else { continue }
            remaining.samples -= 1
            remaining.pixels -= pixels
            for video in videos { chosen[video.id] = video }
        }
        omitted = needed.count { chosen[$0.id] == nil }
    }

    /// The path of a video's preview below the folder of a report.
    static func name(of video: ShownVideo) -> String { name(id: video.id) }
    private static func name(id: String) -> String { "\(subfolder)/\(id.prefix(16)).mp4" }

    /// Removes the previews that were made from the wrong files of overwritten videos.
    package static func remove(of videos: [RunVideo], in folder: URL) {
        for file in videos.compactMap(\.file) {
            unlink(folder.appendingPathComponent(name(id: file.sha256)).path)
        }
    }

    /// Whether the video is within the budget and its preview is there.
    func has(_ video: ShownVideo) -> Bool {
        chosen[video.id] != nil && source.find(Self.name(of: video)) != nil
    }

    /// Writes the missing previews, and returns the errors of videos that could not be read or encoded.
    ///
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func write() throws -> [any Error] {
        try PictureSource.drawAll(chosen.values.sorted { $0.path < $1.path }) { video in
            try source.provide(Self.name(of: video)) { path in
                // The page itself says so where a video is gone.
                guard MediaPath(video.path).exists else { return }
                defer { FileHash.release(video.path) }
                let rate = FrameRate(video.file.framesPerSecond)
                try video.decode {
                    guard video.crop != nil else {
                        return try VideoPreview.write(of: video.path, to: path, frameRate: rate)
                    }
                    try VideoPreview.write(of: video.path, to: path, frameRate: rate) { frame, number in
                        try video.view.frames([frame], from: number, of: video.path).first
                    }
                }
            }
        }
    }
}
