import Records

/// The meaning of a column header for moments. For example, `clip_start_ms` is a start, in milliseconds, with the subject
/// `clip`.
///
/// A *moment* is a section of a longer video, which a table gives by its start and end.
struct MomentHeader {
    enum Part: CaseIterable {
        case start, end
        /// Both in one cell.
        case span
    }

    enum Unit: Comparable { case seconds, milliseconds, frames }

    /// Whether the header names a start or an end. It is nil if it names neither.
    private(set) var part: Part?
    private(set) var unit: Unit?
    /// Its other words. `clip_start` belongs to `clip_end`, and not to `audio_end`.
    private(set) var subject: [String] = []

    /// Whether `part` comes from a word such as `from`, which tables also use for other things.
    private var isVague = false
    /// Whether it names one place in a video, as `timestamp` does. `time` and `frames` may be lengths.
    private(set) var isPosition = false

    private static let parts: [String: Part] = [
        "start": .start, "begin": .start, "onset": .start, "end": .end, "stop": .end, "finish": .end,
    ]
    private static let vagueParts: [String: Part] = [
        "from": .start, "first": .start, "offset": .start, "seek": .start, "ss": .start, "in": .start,
        "inpoint": .start, "to": .end, "until": .end, "last": .end, "out": .end, "outpoint": .end,
    ]
    private static let editingWords: Set = ["point", "cut", "trim", "mark"]
    private static let symbols: [String: Part] = ["t0": .start, "t1": .end]
    private static let units: [String: Unit] = [
        "frame": .frames, "frames": .frames, "ms": .milliseconds, "msec": .milliseconds,
        "millis": .milliseconds,
        "milliseconds": .milliseconds, "time": .seconds, "times": .seconds, "timestamp": .seconds,
        "timestamps": .seconds, "s": .seconds, "sec": .seconds, "secs": .seconds, "second": .seconds,
        "seconds": .seconds,
    ]
    private static let clipWords: Set = [
        "clip", "video", "segment", "segments", "scene", "shot", "moment", "action", "event", "range", "span",
        "idx", "index", "id", "number", "num", "in",
    ]
    private static let sizeWords: Set = [
        "resolution", "size", "shape", "width", "height", "aspect", "ratio", "hw",
    ]

    init(_ header: String) {
        var units: Set<Unit> = []
        let words = Self.words(of: header)
        for word in words {
            if let part = Self.parts[word] {
                self.part = part
            } else if let unit = Self.units[word] {
                units.insert(unit)
            } else {
                subject.append(word)
            }
        }
        // `frame_time_ms` has milliseconds.
        unit = [.milliseconds, .seconds, .frames].first(where: units.contains)
        guard part == nil else { return }

        // `frame_num` may count the frames.
        isPosition =
            isAboutClip && !words.contains("num") && words.contains { ["timestamp", "frame"].contains($0) }
        takeVaguePart(of: header, words)
    }

    /// Accepts a vague word such as `from` only next to words about the clip: `from_frame` may be a start, but
    /// `distance_from_camera` is not.
    private mutating func takeVaguePart(of header: String, _ words: [String]) {
        // In `time_in_seconds`, it is only a preposition.
        let hasPreposition = words.dropFirst().dropLast().contains("in")
        if let symbol = Self.symbols[header.lowercased()] {
            part = symbol
        } else if let word = subject.first(where: {
            Self.vagueParts[$0] != nil && !($0 == "in" && hasPreposition)
        }),
            subject.allSatisfy({ $0 == word || Self.clipWords.contains($0) || Self.editingWords.contains($0) }
            )
        {
            part = Self.vagueParts[word]
            subject.removeAll { $0 == word }
        }
        isVague = part != nil
    }

    /// Whether its words are about nothing but the row's clip, unlike those of `audio_start_time`.
    var isAboutClip: Bool { !isVague && subject.allSatisfy(Self.clipWords.contains) }

    /// Whether it says that each cell has a start and an end, as `time_range` does.
    var namesSpan: Bool {
        part == nil && subject.contains(where: ["range", "span", "segment", "segments", "interval"].contains)
    }

    var isAboutSize: Bool { subject.contains(where: Self.sizeWords.contains) }

    /// Splits a header into words, so that `start_time`, `startTime` and `starttime` give the same.
    private static func words(of header: String) -> [String] {
        var spaced = ""
        for character in header {
            if character.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
            spaced.append(character)
        }
        return spaced.lowercased().split { !$0.isLetter }.flatMap { word -> [String] in
            for part in parts.keys where word.hasPrefix(part) {
                let rest = String(word.dropFirst(part.count))
                if rest.count > 1, units[rest] != nil { return [part, rest] }
            }
            return [String(word)]
        }
    }
}

extension ColumnRole {
    static let ofMoments = allCases.filter { $0.momentPart != nil }

    var momentPart: MomentHeader.Part? {
        switch self {
        case .start, .startTime, .startFrame: .start
        case .end, .endTime, .endFrame: .end
        case .span, .timeSpan, .frameSpan: .span
        default: nil
        }
    }

    /// The unit that the role implies, or nil if the header decides.
    var momentUnit: MomentHeader.Unit? {
        switch self {
        case .startTime, .endTime, .timeSpan: .seconds
        case .startFrame, .endFrame, .frameSpan: .frames
        default: nil
        }
    }

    init(_ part: MomentHeader.Part, in unit: MomentHeader.Unit) {
        switch part {
        case .start: self = unit == .frames ? .startFrame : .startTime
        case .end: self = unit == .frames ? .endFrame : .endTime
        case .span: self = unit == .frames ? .frameSpan : .timeSpan
        }
    }
}
