import Benchmarks
import DemoClips
import Files
import Foundation
import Harness
import Media
import Statistics
import Store
import Studies

/// Creates a user study from the videos of some runs: it draws the samples, writes anonymous clips and assigns them to raters.
package struct StudyMaker {
    package var form = BlindStudy.Form.best
    package var words: StudyWords
    /// Names of the models to compare; empty for all that are not real videos.
    package var variantNames: [String] = []
    package var samples = 60
    package var raters = 10
    package var ratings = 3
    package var checks = 4
    package var seed: UInt64 = 0
    /// The folder of real clips for attention checks. If it is nil, the runs' real clips are used, or else videos of the study.
    package var real: String?

    private static let mostChecks = 12

    package init(words: StudyWords) { self.words = words }

    package enum File {
        package static let study = BlindStudy.fileName
        package static let media = "media"
    }

    /// Writes the study's folder.
    ///
    /// - Returns: the study, and notes on what raters could tell models apart by.
    package func make(_ runs: [(report: StoredRun, home: URL)], in folder: URL) throws -> (
        study: BlindStudy, notes: [String]
    ) {
        let store = folder.appendingPathComponent(File.study)
        guard !FileManager.default.fileExists(atPath: store.path) else {
            throw RunnerError.option(
                "--out", expected: "a folder without a study", found: folder.relativePath,
                advice: "Its answers would be lost. Name another folder, or delete this one.")
        }
        guard let joined = try JoinedReport(runs, withPeople: false) else {
            throw RunnerError.option(
                "runs", expected: "experiments over the same samples", found: "others",
                advice: "Score the folders together: `i2vbench score A B` matches their videos.")
        }
        let chosen = try chosenVariants(joined.content)
        let drawn = try drawnSamples(joined, chosen)
        var clips = ClipWriter(folder: folder.appendingPathComponent(File.media))
        try RunnerError.makeFolder(clips.folder.path)
        let items = try drawn.flatMap { sample in
            let numbers = try clips.write(sample)
            return form == .pairs
                ? numbers.indices.flatMap { one in (0..<one).map { [numbers[$0], numbers[one]] } } : [numbers]
        }
        let good = try goodClips(joined, drawn)
        let checked = try good.prefix(checks == 0 ? 0 : max(3, min(Self.mostChecks, raters))).enumerated().map
        {
            try clips.writeCheck($1, others: form == .pairs ? 1 : max(1, chosen.count - 1), number: $0)
        }
        try clips.level()
        let design = StudyDesign(
            items: items, checks: checked, raters: raters, perItem: ratings, checksPerRater: checks,
            seed: seed)
        // Few samples keep only some raters busy.
        let study = BlindStudy(
            form: form, words: words, sources: runs.map { $0.report.source(home: $0.home, from: folder) },
            variantIDs: chosen, clips: clips.clips, raters: design.tasks().filter { !$0.isEmpty })
        let tokens = study.raters.map { _ in Self.secret() }
        _ = try StudyStore(creating: store.path, plan: CanonicalJSON.text(study), tokens: tokens)
        runs.first?.report.linkStudy(to: folder)
        return (study, clips.notes)
    }

    /// Returns 128 random bits as text that can be part of a URL.
    package static func secret() -> String {
        var random = SystemRandomNumberGenerator()
        return [random.next(), random.next()].map { (word: UInt64) in
            let digits = String(word, radix: 36)
            return String(repeating: "0", count: 13 - digits.count) + digits
        }.joined()
    }

    private func chosenVariants(_ content: ReportContent) throws -> [String] {
        let candidates = content.variants.filter { $0.isReal != true }
        let chosen = try variantNames.map { name in
            guard let variant = content.variant(called: name) else {
                throw RunnerError.unknownName(kind: "model", name, content.variants.map(\.title))
            }
            return variant.id
        }
        let ids = chosen.isEmpty ? candidates.map(\.id) : chosen.uniqued()
        guard Set(ids).count > 1 || form == .scale else {
            throw RunnerError.option(
                "--systems", expected: "at least two models to compare", found: ids.joined(separator: ", "),
                advice: "Name several experiments, or score several folders together.")
        }
        return ids
    }

    /// Samples that all models have a video of, as many from each category as possible, with a seed drawn for each.
    private func drawnSamples(_ joined: JoinedReport, _ variantIDs: [String]) throws -> [[JoinedReport.Video]]
    {
        var random = SplitMix64(seed: seed)
        let videos = Dictionary(grouping: joined.videos.filter { variantIDs.contains($0.video.variantID) }) {
            $0.video.sample
        }
        var byCategory: [String: [[JoinedReport.Video]]] = [:]
        for (_, ownVideos) in videos.sorted(by: { $0.key < $1.key }) {
            let seeds = variantIDs.map { variantID in
                Set(ownVideos.lazy.filter { $0.video.variantID == variantID }.map(\.video.seed))
            }
            let shared = seeds.dropFirst().reduce(seeds[0]) { $0.intersection($1) }
            let choices = variantIDs.map { variantID in
                ownVideos.filter {
                    $0.video.variantID == variantID && (shared.isEmpty || shared.contains($0.video.seed))
                }
            }
            let fewest = choices.map(\.count).min() ?? 0
            guard fewest > 0 else { continue }
            let seed = random.index(below: fewest)
            byCategory[ownVideos[0].video.category, default: []].append(choices.map { $0[seed] })
        }
        guard !byCategory.isEmpty else {
            throw RunnerError.option(
                "--systems", expected: "samples that all models have a video of", found: "none",
                advice: "`i2vbench runs` shows how many videos each run finished.")
        }
        let queues = byCategory.sorted { $0.key < $1.key }.map { samples in
            random.permutation(samples.value.count).reversed().map { samples.value[$0] }
        }
        // One of every category, then a second of every category, and so on.
        let rounds = 0..<(queues.map(\.count).max() ?? 0)
        let drawn = rounds.flatMap { round in queues.filter { round < $0.count }.map { $0[round] } }
        return Array(drawn.prefix(samples))
    }

    /// Files for checks: real clips where there are some.
    private func goodClips(_ joined: JoinedReport, _ drawn: [[JoinedReport.Video]]) throws -> [String] {
        if let real {
            let found = (try? VideoSet(references: [real]).samples.compactMap(\.video)) ?? []
            let files = Array(
                found.lazy.filter { (try? MediaDecoder().head(of: $0)) != nil }.prefix(Self.mostChecks))
            guard !files.isEmpty else {
                throw RunnerError.option(
                    "--real", expected: "a folder of videos", found: real,
                    advice: "Name one, or leave it out.")
            }
            return files
        }
        let isReal = Set(joined.content.variants.filter { $0.isReal == true }.map(\.id))
        let clips = joined.videos.filter { isReal.contains($0.video.variantID) }.map(\.path)
        return clips.isEmpty ? drawn.map { $0[0].path } : clips
    }
}

extension StoredRun {
    /// Lets the run's report find a study that lies elsewhere.
    fileprivate func linkStudy(to folder: URL) {
        let (files, link) = (FileManager.default, Self.studyFolder(store: store, run: record.id))
        guard !files.fileExists(atPath: link.path) else { return }
        // A link to a study that was deleted.
        if (try? files.destinationOfSymbolicLink(atPath: link.path)) != nil {
            try? files.removeItem(at: link)
        }
        // A results folder that cannot be written to keeps its report.
        try? files.createSymbolicLink(at: link, withDestinationURL: folder.standardizedFileURL)
    }

    /// The run as a study in `folder` names it.
    fileprivate func source(home: URL, from folder: URL) -> BlindStudy.Source {
        func relativePath(_ url: URL) -> String {
            RelativePath.text(to: url.standardizedFileURL.path, from: folder.standardizedFileURL.path)
        }
        return BlindStudy.Source(
            store: relativePath(URL(fileURLWithPath: store.path)), run: record.id, home: relativePath(home))
    }
}

/// Writes videos so that nothing but their pictures differs: one size, length and format, names drawn at random, and files
/// of equal size.
private struct ClipWriter {
    let folder: URL
    private(set) var clips: [BlindStudy.Clip] = []
    private(set) var notes: [String] = []

    /// Longer side of the videos on the page.
    private static let longestSide = 640

    init(folder: URL) { self.folder = folder }

    /// The videos of one sample, brought to the smallest size and the shortest time among them.
    mutating func write(_ videos: [JoinedReport.Video]) throws -> [Int] {
        let files = videos.map(\.file)
        let seconds = files.map { Double($0.frames) / $0.framesPerSecond }.min() ?? 0
        let size = Self.size(
            width: files.map(\.width).min() ?? 0, height: files.map(\.height).min() ?? 0)
        if Set(files.map { $0.width * 100 / $0.height }).count > 1 {
            note(
                "Videos of one sample differ in aspect ratio. They are padded to one size; raters may "
                    + "recognise models by the grey borders.")
        }
        if Set(files.map(\.framesPerSecond)).count > 1 {
            note("Videos of one sample differ in frame rate; raters may recognise models by this.")
        }
        return try videos.map { video in
            let reader = try MediaDecoder().video(at: video.path)
            var left = max(1, Int((seconds * video.file.framesPerSecond).rounded()))
            let clip = BlindStudy.Clip(
                file: "", sample: video.video.sample, category: video.video.category,
                variantID: video.video.variantID, seed: video.video.seed)
            return try add(clip, size, video.file.framesPerSecond) {
                left -= 1
                return left < 0 ? nil : try reader.next()
            }
        }
    }

    private mutating func note(_ text: String) { if !notes.contains(text) { notes.append(text) } }

    /// Returns the size on the page, with even sides as H.264 needs them.
    private static func size(width: Int, height: Int) -> (width: Int, height: Int) {
        let size = Framing.longerSide(atMost: longestSide, width: width, height: height)
        return (max(2, size.width / 2 * 2), max(2, size.height / 2 * 2))
    }

    /// Writes the clips of an attention check: a good clip, and copies of it with shuffled and noisy frames.
    mutating func writeCheck(_ path: String, others: Int, number: Int) throws -> [Int] {
        let reader = try VideoReader(path: path)
        let rate = reader.properties.frameRate?.value ?? 8
        var (frames, size) = ([RGBImage](), (width: 0, height: 0))
        while Double(frames.count) < 4 * rate, let frame = try reader.next() {
            if frames.isEmpty { size = Self.size(width: frame.width, height: frame.height) }
            frames.append(Self.fitted(frame, size))
        }
        let clip = BlindStudy.Clip(file: "", sample: "check \(number + 1)", category: "")
        return try (0...others).map { copy in
            let seed = UInt64(copy)
            let shown =
                copy == 0
                ? frames
                : ClipCorruption.noise.applied(
                    to: ClipCorruption.shuffle.applied(to: frames, degree: 1, other: [], seed: seed),
                    degree: 0.8, other: [], seed: seed)
            var rest = shown[...]
            return try add(clip, size, rate) { rest.popFirst() }
        }
    }

    /// The whole picture in a frame, on grey where the shapes differ.
    private static func fitted(_ image: RGBImage, _ size: (width: Int, height: Int)) -> RGBImage {
        let (width, height) = size
        let scale = min(Double(width) / Double(image.width), Double(height) / Double(image.height))
        func scaled(_ length: Int, atMost most: Int) -> Int {
            min(most, max(1, Int((Double(length) * scale).rounded())))
        }
        let inner = (scaled(image.width, atMost: width), scaled(image.height, atMost: height))
        let picture =
            inner == (image.width, image.height)
            ? image : Resize.pilBicubic(image, width: inner.0, height: inner.1)
        var canvas = ImageCanvas(
            width: width, height: height, background: RGBColour(128, 128, 128))
        canvas.draw(picture, x: (width - inner.0) / 2, y: (height - inner.1) / 2)
        return canvas.image
    }

    private mutating func add(
        _ clip: BlindStudy.Clip, _ size: (width: Int, height: Int), _ rate: Double,
        next: () throws -> RGBImage?
    ) throws -> Int {
        var clip = clip
        clip.file = StudyMaker.secret() + ".mp4"
        let writer = try VideoWriter(
            path: folder.appendingPathComponent(clip.file).path, width: size.width, height: size.height,
            frameRate: FrameRate(rate), encoding: .h264(quality: 14))
        while let frame = try next() { try writer.append(Self.fitted(frame, size)) }
        try writer.finish()
        clips.append(clip)
        return clips.count - 1
    }

    /// Pads the files that are shown together to the size of the largest, with an MP4 box that players skip.
    func level() throws {
        for together in Dictionary(grouping: clips, by: \.sample).values { try level(together) }
    }

    private func level(_ clips: [BlindStudy.Clip]) throws {
        let files = clips.map { folder.appendingPathComponent($0.file) }
        let sizes = try files.map { try $0.resourceValues(forKeys: [.fileSizeKey]).fileSize ?? 0 }
        let whole = (sizes.max() ?? 0) + 8
        for (file, size) in zip(files, sizes) {
            let length = UInt32(whole - size)
            var box = withUnsafeBytes(of: length.bigEndian) { Data($0) } + Data("free".utf8)
            box += Data(count: Int(length) - 8)
            do {
                let handle = try FileHandle(forWritingTo: file)
                try handle.seekToEnd()
                try handle.write(contentsOf: box)
                try handle.close()
                // The modification date must not reveal the order of the models either.
                try FileManager.default.setAttributes(
                    [.modificationDate: Date(timeIntervalSince1970: 0)], ofItemAtPath: file.path)
            } catch {
                throw RunnerError.unwritable(path: file.path, found: error.systemReason)
            }
        }
    }
}
