import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Reports
import Store
import Tensor

/// Draws the worst frame of each worst case, with the frame before it or the input image, and their difference.
struct WorstCasePictures {
    /// What a frame is shown with.
    private enum Companion: Sendable {
        case frame(Int)
        /// The report's copy, which is named after its hash.
        case inputImage(URL)

        var title: String {
            switch self {
            case .frame(let number): "frame \(number)"
            case .inputImage: "input image"
            }
        }

        var id: String {
            switch self {
            case .frame(let number): "\(number)"
            case .inputImage(let file): file.lastPathComponent
            }
        }
    }

    private struct Job: Sendable {
        var video: ReportContent.VideoKey
        var path: String
        var sha256: String
        var crop: FrameCrop?
        var companion: Companion
        var frame: Int

        /// Follows from what the picture shows, so one that exists is not drawn again.
        var name: String {
            let content = "\(sha256) \(crop?.description ?? "") \(companion.id) \(frame)"
            return "assets/worst-\(SHA256.hex(of: content.utf8).prefix(12)).png"
        }
    }

    /// Each with the folder of its own report, where pictures of videos that are gone may be left.
    let runs: [(report: StoredRun, home: URL)]
    let folder: URL

    /// Returns the pictures' paths below the folder. A video whose file is gone or has changed gets none.
    ///
    /// - Parameter note: is told why a picture could not be drawn.
    /// - Throws: `RunnerError.unwritable`, `MediaError.unwritable`.
    func write(_ cases: [WorstCase], note: (String) -> Void) throws -> [ReportContent.VideoKey: String] {
        var paths: [ReportContent.VideoKey: String] = [:]
        for (run, home) in runs {
            let jobs = jobs(for: cases.filter { paths[$0.video] == nil }, in: run, home: home)
            guard !jobs.isEmpty else { continue }
            try RunnerError.makeFolder(folder.appendingPathComponent("assets").path)
            let missing = jobs.uniqued(by: \.name).filter { !exists($0) && !copy($0, from: home) }
            let decoder = try GuardedDecoder(run.store)
            // The frames were decoded without a crash when they were scored.
            let readable = missing.filter { job in
                (try? FileHash.of(job.path)) == job.sha256
                    && (try? decoder.check(job.path, content: job.sha256)) != nil
            }
            let folder = folder
            let strips = Parallel.map(readable.count) { place in
                Result { try Self.draw(readable[place], in: folder) }
            }
            for case .failure(let error) in strips {
                guard !error.endsRun else { throw error }
                note("warning: the report lacks the picture of a worst frame: \(error)")
            }
            for job in jobs where exists(job) { paths[job.video] = job.name }
        }
        return paths
    }

    private func jobs(for cases: [WorstCase], in run: StoredRun, home: URL) -> [Job] {
        cases.compactMap { worst in
            guard let frame = worst.frame,
                let unit = run.units.first(where: {
                    $0.sample == worst.video.sample && run.key($0) == worst.video
                }),
                let file = unit.file,
                let companion = worst.earlierFrame.map(Companion.frame)
                    ?? inputImage(of: unit, in: run, home: home)
            else { return nil }
            return Job(
                video: worst.video, path: run.store.absolute(file.path), sha256: file.sha256,
                crop: run.appliedCrop(of: unit), companion: companion, frame: frame)
        }
    }

    /// nil if the report has no copy of the image, as for a model with other images than those of the samples.
    private func inputImage(of unit: RunUnit, in run: StoredRun, home: URL) -> Companion? {
        guard let sample = run.samples.first(where: { $0.id == unit.sample }),
            run.inputs(of: unit).values.image == sample.imageHash, let name = GalleryFiles.name(sample)
        else { return nil }
        let copies = [folder, home].map { $0.appendingPathComponent(name) }
        return copies.first { FileManager.default.fileExists(atPath: $0.path) }.map(Companion.inputImage)
    }

    private func exists(_ job: Job) -> Bool {
        FileManager.default.fileExists(atPath: folder.appendingPathComponent(job.name).path)
    }

    /// Returns whether the other folder had the picture.
    private func copy(_ job: Job, from home: URL) -> Bool {
        let target = folder.appendingPathComponent(job.name)
        return (try? FileManager.default.copyItem(at: home.appendingPathComponent(job.name), to: target))
            != nil
    }

    private static func draw(_ job: Job, in folder: URL) throws {
        let strip = try strip(job)
        let image = strip.render(titles: [job.companion.title, "frame \(job.frame)"])
        try PNGWriter.write(image, to: folder.appendingPathComponent(job.name).path)
    }

    private static func strip(_ job: Job) throws -> FrameStrip {
        let reader = try VideoReader(path: job.path)
        var earlier: RGBImage?
        if case .inputImage(let file) = job.companion { earlier = try VideoReader(path: file.path).next() }
        for number in 0...job.frame {
            guard let image = try reader.next() else { break }
            if case .frame(let wanted) = job.companion, number == wanted {
                earlier = try image.cropped(to: job.crop, of: job.path)
            }
            if number == job.frame, let earlier {
                return FrameStrip(earlier: earlier, later: try image.cropped(to: job.crop, of: job.path))
            }
        }
        throw MediaError.noFrames(
            path: job.path, found: "\(reader.frameCount), of which number \(job.frame) is needed")
    }
}
