internal import Foundation
internal import GRDB

// Stores and reads what is known about single frames: the events in a video, how a run has read it, and per-frame values. The
// *detection* is the code that looks for events, and `VideoTimeline.version` is its version. The *views* are the SQL views that
// users query.

/// Identifies an *inspection*: the search of a video for events, such as freezes and scene cuts, whose result is a
/// `VideoTimeline`. The result depends on the file, the crop and the frame rate.
package struct InspectionKey: Sendable, Hashable {
    package var sha256: String
    /// The value of the column `crop`: see `FrameSelection.storedCrop`.
    package var crop: String
    package var rate: Double

    /// - Parameters:
    ///   - fileRate: the frame rate that is recorded for the file.
    ///   - image: the hash of the input image; nil for none.
    package init(sha256: String, fileRate: Double, _ selection: FrameSelection, image: String?) {
        self.sha256 = sha256
        crop = selection.storedCrop(image: image)
        rate = selection.scoredRate ?? fileRate
    }

    fileprivate init(_ row: Row) {
        sha256 = row["sha256"]
        crop = row["crop"]
        rate = row["rate"]
    }
}

extension FrameSelection {
    /// The text of the column `crop`, by which the views join a run's videos with their events. It has the form `REDUCTION of
    /// CROP from image HASH`, without the parts that do not apply, and is empty if none does.
    ///
    /// The reduction to fewer frames comes first, because the views read the number of frames from the start of the text. The
    /// hash of the input image is included because the events depend on that image.
    fileprivate func storedCrop(image: String?) -> String {
        let area = [reduction?.id, timing?.id, crop?.description].compactMap(\.self).joined(separator: " of ")
        return area + (image.map { " from image \($0)" } ?? "")
    }
}

/// One video of one variant in a run. Two variants may share a video and read it in different ways.
package struct VariantVideo: Sendable, Hashable {
    package var variantIndex: Int
    package var video: Int64

    package init(_ runVideo: RunVideo) {
        variantIndex = runVideo.variantIndex
        video = runVideo.id
    }

    fileprivate init(_ row: Row) {
        variantIndex = row["position"]
        video = row["video"]
    }
}

/// How a run reads the frames of one video.
package struct FrameReading: Sendable, Hashable {
    fileprivate var variantIndex: Int
    fileprivate var sample: String
    fileprivate var seed: Int
    fileprivate var crop: String
    fileprivate var rate: Double?
    /// A paired metric compares frames with those of a reference video. Its value number k belongs to the frame nearest to
    /// (`pairStart` + k) × `pairSpacing`.
    fileprivate var pairStart: Double
    fileprivate var pairSpacing: Double

    /// - Parameter image: the hash of the input image; nil for none.
    package init(of video: RunVideo, _ selection: FrameSelection, _ pairing: FramePairing, image: String?) {
        variantIndex = video.variantIndex
        sample = video.sample
        seed = video.seed
        crop = selection.storedCrop(image: image)
        rate = selection.scoredRate
        guard let reduction = selection.reduction else {
            pairStart = pairing.pairStart.rounded(.up)
            pairSpacing = pairing.pairSpacing
            return
        }
        // Every kept frame is paired, from the first one that the reference has.
        let unpaired = (0..<reduction.result.frames).prefix {
            pairing.referenceFrame(for: $0, reducedBy: reduction) == nil
        }
        pairStart = Double(unpaired.count)
        pairSpacing = 1
    }

    fileprivate init(_ row: Row) {
        variantIndex = row["variant"]
        sample = row["sample_name"]
        seed = row["seed"]
        crop = row["crop"]
        rate = row["rate"]
        pairStart = row["pair_start"]
        pairSpacing = row["pair_spacing"]
    }
}

extension Store {
    /// Stores what was found in a video, unless this version of the detection has stored it already.
    package func keep(_ timeline: VideoTimeline, for key: InspectionKey) throws {
        guard try !isInspected(key) else { return }
        try write { database in
            try database.insert(
                or: .replace, into: "inspection",
                [
                    "sha256": key.sha256, "crop": key.crop, "rate": key.rate,
                    "version": VideoTimeline.version,
                    "events": try CanonicalJSON.text(timeline.events),
                    "motion": try CanonicalJSON.text(timeline.motion),
                ])
        }
    }

    /// Keeps what the first version of the detection found, which ignored input images, for a video that cannot be read again.
    ///
    /// - Parameter plain: `key` without the input image.
    package func keepFirstVersion(of plain: InspectionKey, for key: InspectionKey) throws {
        let isWanted = """
            FROM inspection WHERE sha256 = :sha256 AND crop = :plain AND rate = :rate AND version = 1
                AND NOT EXISTS (SELECT 1 FROM inspection WHERE sha256 = :sha256 AND crop = :crop AND rate = :rate)
            """
        let arguments: StatementArguments = [
            "sha256": key.sha256, "plain": plain.crop, "crop": key.crop, "rate": key.rate,
        ]
        guard try !fetch("SELECT 1 \(isWanted)", arguments: arguments, { _ in true }).isEmpty else { return }
        try write { database in
            try database.execute(
                sql: """
                    INSERT INTO inspection (sha256, crop, rate, version, events, motion)
                    SELECT sha256, :crop, rate, version, events, motion \(isWanted)
                    """, arguments: arguments)
        }
    }

    package func isInspected(_ key: InspectionKey) throws -> Bool {
        try !fetch(
            "SELECT 1 FROM inspection WHERE sha256 = ? AND crop = ? AND rate = ? AND version >= ?",
            arguments: [key.sha256, key.crop, key.rate, VideoTimeline.version]
        ) { _ in true }.isEmpty
    }

    /// Returns the keys of all videos that this version of the detection has inspected.
    package func inspectedVideos() throws -> Set<InspectionKey> {
        let sql = "SELECT sha256, crop, rate FROM inspection WHERE version >= ?"
        return Set(try fetch(sql, arguments: [VideoTimeline.version]) { InspectionKey($0) })
    }

    /// The SHA-256 of every file that any version of the detection has inspected.
    package func inspectedFiles() throws -> Set<String> {
        Set(try fetch("SELECT DISTINCT sha256 FROM inspection") { $0["sha256"] as String })
    }

    /// Records how a run reads its videos. If nothing changes, the file is not touched, so that its report still counts as
    /// current.
    package func record(_ readings: [FrameReading], run: Int64) throws {
        let stored = try fetch("SELECT * FROM run_frames WHERE run = ?", arguments: [run]) {
            FrameReading($0)
        }
        let changed = Set(readings).subtracting(stored)
        guard !changed.isEmpty else { return }
        try write { database in
            for reading in changed {
                try database.insert(
                    or: .replace, into: "run_frames",
                    [
                        "run": run, "variant": reading.variantIndex, "sample_name": reading.sample,
                        "seed": reading.seed,
                        "crop": reading.crop, "rate": reading.rate, "pair_start": reading.pairStart,
                        "pair_spacing": reading.pairSpacing,
                    ])
            }
        }
    }

    /// The events of the videos of a run in which they were looked for.
    package func events(run: Int64) throws -> [VariantVideo: [VideoEvent]] {
        let sql =
            "WITH \(Schema.seenVideos) SELECT position, video, events FROM seen WHERE run = ? AND events NOTNULL"
        let rows = try fetch(sql, arguments: [run]) { row in
            let text: String = row["events"]
            return (VariantVideo(row), text == "[]" ? [] : try CanonicalJSON.value([VideoEvent].self, text))
        }
        return Dictionary(rows) { first, _ in first }
    }

    /// The per-frame values of one metric for one video.
    package struct StoredSeries: Sendable {
        package var video: VariantVideo
        package var metric: String
        package var series: FrameSeries
    }

    /// The per-frame values of a run, as the view `frame_values` has them.
    ///
    /// - Parameters:
    ///   - parts: the names of the wanted parts; nil for all.
    ///   - video: the row of the only wanted video.
    package func frameSeries(run: Int64, parts: [String]? = nil, video: Int64? = nil) throws -> [StoredSeries]
    {
        let sql = """
            WITH \(Schema.seenVideos), \(Schema.frameSeries)
            SELECT position, video, metric, part, numbers, length, count, clip_starts, start, spacing, repeats, is_of_clips
            FROM series
            WHERE run = :run AND start IS NOT NULL AND spacing IS NOT NULL AND (:video IS NULL OR video = :video)
                AND (:parts IS NULL OR instr(:parts, '"' || part || '"'))
            """
        let names = try parts.map { try CanonicalJSON.text($0) }
        return try fetch(sql, arguments: ["run": run, "video": video, "parts": names]) { row in
            StoredSeries(video: VariantVideo(row), metric: row["metric"], series: Self.series(row))
        }
    }

    /// Assigns the values of a row to their frames, as `Schema.frameSeries` describes. Reading a row for each value would take
    /// many times as long.
    private static func series(_ row: Row) -> FrameSeries {
        let values = numbers(inArray: row["numbers"])
        let frames = framesInClip(row)
        // Where a frame has several values, the first is taken.
        let valuesPerFrame: Int = row["repeats"] ?? 1
        guard let clipStarts: String = row["clip_starts"] else {
            // The video was scored as a whole.
            return FrameSeries(
                part: row["part"], frames: frames,
                values: valuesPerFrame == 1 && frames.count == values.count
                    ? values : frames.indices.map { values[$0 * valuesPerFrame] })
        }
        // The video was scored in clips of `length` frames. `values` has `count` numbers for each clip, one clip after the other.
        let count: Int = row["count"]
        let length: Int = row["length"]
        let isOfClips: Bool = row["is_of_clips"]
        var series = FrameSeries(part: row["part"], frames: [], values: [])
        // Clips may overlap. A frame that the previous clip also has keeps the value from that clip, unless the values describe
        // whole clips.
        var previousEnd = 0
        for (clip, start) in numbers(inArray: clipStarts).map({ Int($0) }).enumerated() {
            for (index, frame) in frames.enumerated() where isOfClips || start + frame >= previousEnd {
                series.frames.append(start + frame)
                series.values.append(values[clip * count + index * valuesPerFrame])
            }
            previousEnd = start + length
        }
        return series
    }

    /// The frames of one clip that have values, counted from its start.
    ///
    /// Usually they are evenly spaced. A row with `repeats` belongs to a metric that divides the clip into 16 equal stretches
    /// and samples the middle frame of each: frames 1, 5, 9, … of 64. It has `repeats` values for each of these frames.
    private static func framesInClip(_ row: Row) -> [Int] {
        let count: Int = row["count"]
        guard let repeats: Int = row["repeats"] else {
            let start: Double = row["start"]
            let spacing: Double = row["spacing"]
            return (0..<count).map { Int(((start + Double($0)) * spacing).rounded()) }
        }
        let length: Int = row["length"]
        let stretches = min(16, length)
        let sampledFrameCount = (count + repeats - 1) / repeats
        return (0..<min(stretches, sampledFrameCount)).map { (stretch: Int) -> Int in
            let start = stretch * length / stretches
            let end = (stretch + 1) * length / stretches
            return (start + end - 1) / 2
        }
    }

    /// Reads a JSON array of numbers, several times as fast as a decoder.
    private static func numbers(inArray text: String) -> [Double] {
        // `separator` points at the bracket or comma before the next number. The loop ends where no number follows.
        text.withCString { bracket in
            var values: [Double] = []
            var separator = bracket
            while separator.pointee != 0 {
                var end: UnsafeMutablePointer<CChar>?
                let value = strtod(separator + 1, &end)
                guard let end, UnsafePointer(end) != separator + 1 else { break }
                values.append(value)
                separator = UnsafePointer(end)
            }
            return values
        }
    }
}
