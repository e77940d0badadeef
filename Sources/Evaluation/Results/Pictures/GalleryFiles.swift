import Analysis
import Benchmarks
import Files
import Foundation
import Media
import Planning
import Reports
import Store
import StoredWork

/// The files behind a run's gallery: videos as they lie on disk, input images, and copies of videos that browsers do
/// not play.
///
/// The gallery is the part of `report.html` that plays the videos. It normally links to the original files, or to MP4 copies
/// called previews. In a bundle, which is a report that is sent to somebody else, all files are copied into the report's folder.
struct GalleryFiles {
    let report: StoredRun
    let source: PictureSource
    /// Whether the page gets copies of all videos, so that it can be sent with its folder.
    var bundles = false

    /// The largest number of samples for which input images are copied and previews are made. The others show only existing
    /// files.
    static let sampleLimit = 256
    private static let videos = ExportRecord.videosFolder

    private var folder: URL { source.folder }

    /// Returns the gallery of every sample with its finished videos.
    ///
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func gallery(_ previews: PreviewFiles) throws -> Gallery {
        try report.gallery(input: input) { try path($0, previews) }
    }

    /// Says which videos a bundle lacks because their files are gone or have changed. Returns nil if it has all.
    func missingVideos(beside previews: PreviewFiles) -> String? {
        let missing = report.runVideos.map(report.key).compactMap(source.video).filter { video in
            let copy = folder.appendingPathComponent(Self.copyName(of: video.file))
            return !video.isUnchanged && !previews.has(video) && !exists(copy)
        }.map(\.path).uniqued()
        guard !missing.isEmpty else { return nil }
        let names = missing.prefix(5).joined(separator: ", ") + (missing.count > 5 ? ", …" : "")
        return
            "the bundle lacks \(CountText.text(missing.count, "video")) whose file is missing or has changed: \(names)"
    }

    private static func copyName(of file: VideoFile) -> String {
        "\(videos)/\(file.sha256.prefix(16)).\(file.ending)"
    }

    /// The path of a video's exact copy below the folder of a bundled report; nil if it has none.
    static func copy(of file: VideoFile, in folder: URL) -> String? {
        let name = freeCopyName(of: file, in: folder)
        return PathKind(at: folder.appendingPathComponent(name).path) == .file ? name : nil
    }

    /// Copies the contact sheets of the run's own report beside this report, and returns them.
    ///
    /// They show the video files as they were during the run, so a report that is made from the database alone reuses them.
    ///
    /// - Throws: `RunnerError.unwritable`.
    func earlierPictures(home: URL) throws -> [ReportContent.Picture] {
        guard let written = WrittenReport.read(in: home), report.isShown(by: written.provenance)
        else { return [] }
        return try written.pictures.filter { picture in
            let file = home.appendingPathComponent(picture.path)
            guard exists(file) else { return false }
            _ = try bundled(file, as: picture.path)
            return true
        }
    }

    /// Returns the path by which the page refers to a sample's input image. The image is copied if it is cropped or goes into a
    /// bundle.
    private func input(_ sample: SampleRecord) throws -> String? {
        guard let input = source.input(of: sample) else { return nil }
        guard bundles || input.window != nil else { return reference(URL(fileURLWithPath: input.path)) }
        // The recipient's figures need the whole image, which is named after its hash.
        let whole = "\(PictureSource.inputFolder)/\(input.path.fileName)"
        if bundles { _ = try bundled(URL(fileURLWithPath: input.path), as: whole) }
        let name = "\(PictureSource.inputFolder)/\(input.name)"
        try source.provide(name) { try PNGWriter.write(input.image(), to: $0) }
        return name
    }

    /// Returns the path by which the page refers to a video: its preview, its copy in a bundle, or the original.
    private func path(_ runVideo: RunVideo, _ previews: PreviewFiles) throws -> String {
        guard let video = source.video(report.key(runVideo)), let file = runVideo.file else { return "" }
        // A bundle keeps the scored file beside its preview.
        let copy = try location(of: file)
        if previews.has(video) { return PreviewFiles.name(of: video) }
        let original = URL(fileURLWithPath: report.store.absolute(file.path))
        guard bundles else { return reference(original) }
        if let copy { return copy }
        if file.hasWebEnding || !video.isUnchanged { return Self.copyName(of: file) }
        // Without a preview, as where FFmpeg has no H.264 encoder, the page links to a copy of the folder of frames.
        let name = "\(Self.videos)/\(file.sha256.prefix(16))-\(original.lastPathComponent)"
        _ = try bundled(original, as: name)
        return name
    }

    /// The full path of a video, or that of its copy below a bundle; nil if the bundle has no exact copy.
    func location(of file: VideoFile) throws -> String? {
        let original = report.store.absolute(file.path)
        guard bundles else { return original }
        guard PathKind(at: original) == .file || file.hasWebEnding else { return nil }
        guard (try? FileHash.of(original)) == file.sha256 else { return Self.copy(of: file, in: folder) }
        let name = Self.freeCopyName(of: file, in: folder)
        return exists(try bundled(URL(fileURLWithPath: original), as: name)) ? name : nil
    }

    /// Makes the content name the bundle's copies of the videos, instead of files that its recipient lacks.
    func nameCopies(in content: inout ReportContent) throws {
        var copies: [String: String] = [:]
        for file in report.runVideos.compactMap(\.file) {
            copies[report.inProject(file.path)] = try location(of: file)
        }

        for variantID in report.plan.variants.map(\.id) {
            for (index, video) in content.storedVideos[variantID, default: []].enumerated() {
                guard let copy = video.path.flatMap({ copies[$0] }) else { continue }
                content.storedVideos[variantID]?[index].path = copy
            }
        }
    }

    /// Returns the name for a video's copy, which normally has the first 16 digits of its hash. If a file with other contents has
    /// that name already, as after a bundle of damaged results, the name gets the full hash instead.
    private static func freeCopyName(of file: VideoFile, in folder: URL) -> String {
        let name = copyName(of: file)
        guard let found = try? FileHash.of(folder.appendingPathComponent(name).path), found != file.sha256
        else { return name }
        return name.replacing(file.sha256.prefix(16), with: file.sha256)
    }

    /// Copies a file beside the page and returns the copy. Returns the original's path if the file is gone and has no copy.
    private func bundled(_ original: URL, as name: String) throws -> URL {
        let copy = folder.appendingPathComponent(name)
        let isLink = (try? FileManager.default.destinationOfSymbolicLink(atPath: copy.path)) != nil
        let needsCopy = !exists(copy) || isLink
        guard needsCopy, exists(original), copy != original else {
            return exists(copy) ? copy : original
        }
        for file in try Self.files(of: original) { try source.journal?.announce(name + file) }
        try RunnerError.makeFolder(copy.path.parentFolder)
        do {
            // A link that an earlier bundle has left may lead nowhere.
            unlink(copy.path)
            try FileManager.default.copyItem(at: original.resolvingSymlinksInPath(), to: copy)
        } catch {
            throw RunnerError.unwritable(path: copy.path, found: error.systemReason)
        }
        return copy
    }

    /// Returns the suffixes that lead from a video's path to its files: an empty one for a single file, or names such as
    /// `/001.png` for a folder of frames.
    private static func files(of video: URL) throws -> [String] {
        guard PathKind(at: video.path) == .folder else { return [""] }
        let names = try FileManager.default.subpathsOfDirectory(atPath: video.resolvingSymlinksInPath().path)
        return names.map { "/" + $0 }.filter { PathKind(at: video.path + $0) == .file }
    }

    private func exists(_ file: URL) -> Bool { FileManager.default.fileExists(atPath: file.path) }

    /// Returns a file's path relative to the page, so that both can move together.
    private func reference(_ file: URL) -> String {
        RelativePath.text(to: file.standardizedFileURL.path, from: folder.standardizedFileURL.path)
    }
}

extension StoredRun {
    /// Every sample with its finished videos.
    ///
    /// - Parameters:
    ///   - input: where a page finds the input image of a sample.
    ///   - path: where it finds a video.
    package func gallery(
        input: (SampleRecord) throws -> String?, path: (RunVideo) throws -> String
    ) rethrows -> Gallery {
        let videos = Dictionary(grouping: runVideos.filter { $0.file != nil }, by: \.sample)
        return Gallery(
            items: try samples.map { sample in
                Gallery.Item(
                    sample: sample.id, category: sample.category, prompt: sample.prompt,
                    input: try input(sample),
                    clips: try (videos[sample.id] ?? []).map {
                        let key = key($0)
                        return .init(variantID: key.variantID, seed: key.seed, path: try path($0))
                    })
            })
    }
}
