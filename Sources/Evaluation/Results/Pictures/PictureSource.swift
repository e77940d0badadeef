import Analysis
import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Planning
import Reports
import Store
import StoredWork
import Tensor

/// Finds the videos and input images of a report. Every picture and preview takes them from here, so all show what was scored.
struct PictureSource {
    /// The runs, each with the folder of its own report. That folder has the input images, and pictures of videos that may be
    /// gone.
    let runs: [(report: StoredRun, home: URL)]
    /// The folder of the report.
    let folder: URL
    /// Records each picture before it is written; nil while the folder's report is not being updated.
    var journal: ReportJournal?
    private var videos: [ReportContent.VideoKey: ShownVideo] = [:]
    private let videosBySample: [String: [ShownVideo]]

    init(_ runs: [(report: StoredRun, home: URL)], folder: URL, inputs: ReportWriter.Inputs? = nil) throws {
        self.runs = runs
        self.folder = folder
        for run in runs.map(\.report) {
            let decoder = try GuardedDecoder(run.store)
            for video in run.runVideos where videos[run.key(video)] == nil {
                videos[run.key(video)] = ShownVideo(video, of: run, decoder, inputs)
            }
        }
        videosBySample = Dictionary(grouping: videos.values, by: \.key.sample)
    }

    /// Returns the video of exactly this sample, variant and seed, or nil if it has no file.
    func video(_ key: ReportContent.VideoKey?) -> ShownVideo? { key.flatMap { videos[$0] } }

    /// The full path of a file in this report, or else in that of one of its runs.
    func find(_ name: String) -> String? {
        let inReports = ([folder] + runs.map(\.home)).map { $0.appendingPathComponent(name).path }
        // A test set that was once the only one has left its images in the results folder.
        return (inReports + runs.map { $0.report.store.absolute(name) }).first { PathKind(at: $0) == .file }
    }

    /// Puts a picture into the report. It is drawn only if neither this report nor those of its runs have it.
    ///
    /// `name` is its path below the folder, and must be derived from what the picture shows.
    func provide(_ name: String, draw: (_ path: String) throws -> Void) throws {
        let path = folder.appendingPathComponent(name).path
        guard PathKind(at: path) != .file else { return }
        try journal?.announce(name)
        try RunnerError.makeFolder(path.parentFolder)
        guard let earlier = find(name).flatMap(FileManager.default.contents) else { return try draw(path) }
        try PartialFile.translating(MediaError.init) { try PartialFile.write(earlier, to: path) }
    }

    static let digestLength = 12

    /// Returns a short hash of the texts that describe what a picture shows. It becomes part of the picture's file name.
    static func digest(_ contents: [String]) -> Substring {
        SHA256.hex(of: contents.joined(separator: "\n").utf8).prefix(digestLength)
    }

    /// Draws in parallel. Returns the error of each picture whose video cannot be read, and throws any other.
    static func drawAll<Picture: Sendable>(_ pictures: [Picture], _ draw: @Sendable (Picture) throws -> Void)
        throws -> [any Error]
    {
        let digests = FileDigests.current
        return try Parallel.map(pictures.count) { index -> (any Error)? in
            do {
                try FileDigests.$current.withValue(digests) { try draw(pictures[index]) }
                return nil
            } catch  where !error.endsRun {
                return error
            }
        }.compactMap(\.self)
    }
}

// Finds and copies input images. The database has only their hashes, so a report keeps copies.
extension PictureSource {
    static let inputFolder = ExportRecord.inputsFolder

    private static func name(ofInput hash: String) -> String { "\(inputFolder)/\(hash.prefix(16)).png" }

    /// Returns a video's input image, or nil if it has none or no report has a copy.
    func input(of video: ShownVideo) -> ShownInput? {
        video.inputHash.map(Self.name).flatMap(find).map { ShownInput(path: $0, window: video.inputWindow) }
    }

    /// One image for all videos of a sample. It is whole if the variants were shown different windows.
    func input(of sample: SampleRecord) -> ShownInput? {
        guard let path = sample.imageHash.map(Self.name).flatMap(find) else { return nil }
        let windows = Set(videosBySample[sample.id, default: []].compactMap(\.inputWindow))
        return ShownInput(path: path, window: windows.count == 1 ? windows.first : nil)
    }

    /// The first 12 characters of every file name that a copy of one of the report's images or videos can have. A bundle removes
    /// the copies that begin otherwise.
    var mediaNames: Set<Substring> {
        var names: [String?] = []
        for video in videos.values {
            names += [video.file.sha256, video.id, video.inputHash, input(of: video)?.name]
        }
        for sample in runs.flatMap(\.report.samples) { names += [sample.imageHash, input(of: sample)?.name] }
        return Set(names.compactMap { $0?.prefix(Self.digestLength) })
    }

    /// Copies the input images of some samples, as the run took them.
    func copyInputs(of samples: [String], from resolved: ResolvedPlan) throws {
        let decoder = try GuardedDecoder(runs[0].report.store)
        let wanted = Set(samples)
        var missing = resolved.samples.filter { wanted.contains($0.id) }.compactMap { sample in
            sample.imageHash.map { (sample: sample.sample, name: Self.name(ofInput: $0)) }
        }.uniqued(by: \.name).filter { find($0.name) == nil }[...]
        while !missing.isEmpty {
            // The images are decoded one by one, so that a crash identifies its file. They are compressed in parallel.
            let images = missing.prefix(Compute.current.threads).compactMap { sample, name in
                (try? decoder.firstFrame(of: sample, in: resolved.testSet)).map { (image: $0, name: name) }
            }
            missing = missing.dropFirst(Compute.current.threads)
            _ = try Self.drawAll(images) { image, name in
                try provide(name) { try PNGWriter.write(image, to: $0) }
            }
        }
    }
}
