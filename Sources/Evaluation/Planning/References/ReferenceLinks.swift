import Benchmarks
import Files
import Foundation
import Hashing
import Media

/// Links each sample with its real video: the one that the test set or a manifest states, or the file of `--reference` that has
/// its name and its first frame. Without any link, the references are a separate set.
struct ReferenceLinks {
    /// Paths by sample, for the selected samples.
    private(set) var files: [String: String] = [:]
    private let sources: RunSources
    private let samples: [SampleRecord]
    private let frames: PlannedFrames
    private let configuration: RunConfiguration
    private var reader: VideoHeader.Reader

    /// The number of videos of each model whose first frames are compared with the reference videos.
    private static let inspectedVideos = 16

    init(
        _ sources: RunSources, _ samples: [SampleRecord], _ planner: FramePlanner,
        _ configuration: RunConfiguration
    ) throws {
        self.sources = sources
        self.samples = samples
        self.configuration = configuration
        frames = planner.frames
        reader = VideoHeader.Reader(planner.makeDecoder)
        guard !sources.testSet.definition.prescribesClips else { return }

        var all = sources.testSetVideos
        if all.isEmpty, sources.references.planned == nil {
            all = Self.oneForEachSample(sources.finished.all.map(\.sample))
        } else if all.isEmpty {
            all = try confirmed(filesMatchedByName).merging(copiesOfOwnVideos) { _, preferred in preferred }
        }
        for sample in samples { files[sample.id] = all[sample.id] }
    }

    /// Returns each sample's reference video. The result is empty if the videos of any sample have different references.
    private static func oneForEachSample(_ samples: [Sample]) -> [String: String] {
        var files: [String: String] = [:]
        for sample in samples {
            guard let file = sample.reference else { continue }
            if let other = files.updateValue(file, forKey: sample.id), other != file { return [:] }
        }
        return files
    }

    private var filesMatchedByName: [String: String] {
        let named = sources.matching.files.map { key, file in
            var sample = Sample(id: key.sample, category: Manifest.defaultCategory)
            sample.reference = try? file.get()
            return sample
        }
        return Self.oneForEachSample(named)
    }

    /// The files of `--reference` that the samples state themselves, under any name.
    private var copiesOfOwnVideos: [String: String] {
        let given = Dictionary(grouping: sources.matching.given) { try? FileHash.of($0) }
        let scored = Set(sources.finished.all.map(\.video))
        var files: [String: String] = [:]
        for sample in sources.samples {
            guard let sampleVideo = sample.reference ?? sample.video, !scored.contains(sampleVideo),
                let content = try? FileHash.of(sampleVideo)
            else { continue }
            files[sample.id] = given[content]?.first
        }
        return files
    }

    /// Returns those matches by file name that first frames confirm, by sample id.
    ///
    /// Equal names alone prove nothing: two unrelated sets may both be called `1.mp4`, `2.mp4` and so on. So the input images,
    /// or the first frames of some model, have to resemble the real videos; otherwise the result is empty.
    ///
    /// After that, a single match is dropped only if the sample's input image is unrelated to the real video and none of its
    /// videos resembles it. A bad video alone drops nothing, or a model would escape the scores of its worst samples.
    private mutating func confirmed(_ named: [String: String]) throws -> [String: String] {
        func confirms(_ evidence: [WindowMatch.Likeness]) -> Bool {
            evidence.contains(.same) || 2 * evidence.count { $0 == .similar } > evidence.count
        }
        var ofImages: [String: WindowMatch.Likeness] = [:]
        _ = try PlanningProgress.map(samples, "comparing first frame") { sample in
            if let real = named[sample.id] { ofImages[sample.id] = try likeness(ofImageOf: sample, to: real) }
        }
        let videos = sources.finished.all.filter { named[$0.sample.id] != nil }
        let isConfirmed =
            try confirms(Array(ofImages.values))
            || videos.grouped(by: \.model).contains { rows in
                let inspected = rows.sorted { $0.sample.id < $1.sample.id }.prefix(Self.inspectedVideos)
                return confirms(try inspected.map { try likeness(of: $0, in: named) })
            }
        guard isConfirmed else { return [:] }

        let videosBySample = Dictionary(grouping: videos, by: \.sample.id)
        return try named.filter { sample, _ in
            try ofImages[sample] != .unrelated
                || videosBySample[sample, default: []].contains {
                    try likeness(of: $0, in: named) >= .similar
                }
        }
    }

    private mutating func likeness(of row: VideoTable.Row, in named: [String: String]) throws
        -> WindowMatch.Likeness
    {
        guard let real = named[row.sample.id] else { return .unrelated }
        return try reader.match(of: row.video, to: real, configuration.frameSelection(of: row))?.likeness
            ?? .unrelated
    }

    /// The frames that an input image may be. A model that saves only predicted frames starts later than its image.
    private var startFrames: [Int] { Set([0] + frames.variants.map { max(0, $0.offset ?? 0) }).sorted() }

    /// Returns how much the input image resembles the start of a real video, or nil without an image or if either cannot be
    /// read.
    private mutating func likeness(ofImageOf sample: SampleRecord, to real: String) throws -> WindowMatch
        .Likeness?
    {
        let starts = startFrames
        return try fact("likeness", ofImageOf: sample, in: real) { match in
            try starts.compactMap { try match($0)?.likeness }.max() ?? .unrelated
        }
    }

    /// Returns a sample whose input image is unrelated to its video in the test set, if that holds for most. Names alone have
    /// joined the two, and the video may be a mask or a trajectory. A stated reference is not doubted.
    mutating func exampleOfUnrelatedVideos() throws -> String? {
        let joined = samples.filter {
            sources.testSetVideos[$0.id] != nil && $0.sample.image != nil
                && ($0.sample.reference == nil || $0.sample.row.origins[.reference] == .name)
        }
        let likenesses = try PlanningProgress.map(joined, "comparing first frame") { sample in
            try files[sample.id].flatMap { try likeness(ofImageOf: sample, to: $0) }
        }
        let unrelated = zip(joined, likenesses).filter { $0.1 == .unrelated }.map(\.0.id)
        return 2 * unrelated.count > likenesses.count { $0 != nil } ? unrelated.min() : nil
    }

    /// The linked samples whose listed input image is not a frame at which their clips start.
    mutating func samplesWithOtherInputFrame() throws -> [String] {
        let starts = startFrames
        let hasOtherFrame = try PlanningProgress.map(samples, "comparing first frame") { sample in
            guard sample.sample.image != nil, let real = files[sample.id] else { return false }
            return try fact("other frame", ofImageOf: sample, in: real) {
                try Self.isOtherFrame(than: starts, $0)
            } == true
        }
        return zip(samples, hasOtherFrame).filter(\.1).map(\.0.id)
    }

    /// Whether the image is none of the frames `starts`. Resizing and compression also change an image, so one that resembles a
    /// start counts as another frame only if a frame nearby is much closer.
    private static func isOtherFrame(than starts: [Int], _ match: (Int) throws -> WindowMatch?) throws -> Bool
    {
        let noise: Float = 0.03
        let searchRadius = 32
        var ofStarts: [WindowMatch] = []
        var nearest = Float.infinity
        for number in Set(starts.flatMap { max(0, $0 - searchRadius)...$0 + searchRadius }).sorted() {
            guard let found = try match(number) else { break }
            nearest = min(nearest, found.distance)
            guard starts.contains(number) else { continue }
            if found.distance <= noise { return false }
            ofStarts.append(found)
        }
        return ofStarts.allSatisfy { start in
            let hasMuchCloserFrame = nearest < 0.5 * start.distance
            return start.likeness < .similar || hasMuchCloserFrame
        }
    }

    /// - Parameter find: gets a function that compares the image with the real frame of a number. Numbers must not decrease.
    private mutating func fact<Fact: Codable>(
        _ name: String, ofImageOf sample: SampleRecord, in real: String,
        find: ((Int) throws -> WindowMatch?) throws -> Fact
    ) throws -> Fact? {
        // A picture beside a video may be its preview.
        guard let hash = sample.imageHash, sample.sample.imageGuess != .sameName else { return nil }
        let crop = frames.shared.referenceCrop
        let testSet = sources.testSet
        return try reader.fact(
            "\(name) of \(hash) \(startFrames) \(frames.shared.text)", of: real, beside: hash
        ) {
            let image = try testSet.firstFrame(of: sample.sample)
            let video = try ClipReader(ClipSpec(resampler: .window(nil)), in: VideoReader(path: real))
            return try find { number in
                guard let whole = try video.frame(number) else { return nil }
                // The image may have been taken before or after the user's crop.
                let views = crop == nil ? [whole] : [whole, try whole.cropped(to: crop, of: real)]
                return views.map { WindowMatch(image, real: $0) }.min { $0.distance < $1.distance }
            }
        }
    }
}

extension VideoHeader.Reader {
    /// How a video's first frame matches its real frame; nil if either cannot be read.
    mutating func match(of video: String, to real: String, _ selection: FrameSelection) throws -> WindowMatch?
    {
        var view = FrameView(ofVideo: selection)
        if view.removesBars { view.foundPicture = try picture(of: video) }
        guard let content = try? FileHash.of(real) else { return nil }
        let found: WindowMatch?? = try fact(
            "match with \(content) \(selection.text)", of: video, beside: content
        ) {
            try view.match(of: video, to: real, at: selection.offset ?? 0, crop: selection.referenceCrop)
        }
        return found ?? nil
    }
}
