import Hashing
import Media

/// The size, length and rate of a video, as far as planning needs them.
package struct VideoHeader: Sendable, Hashable, Codable {
    package var width: Int
    package var height: Int
    package var frames: Int?
    /// The frame rate, or nil for arrays and folders of frames.
    var rate: Double?

    package init(width: Int, height: Int, frames: Int? = nil, rate: Double? = nil) {
        self.width = width
        self.height = height
        self.frames = frames
        self.rate = rate
    }

    /// Reads headers and other facts about video files. Each fact is computed once; later commands find it in the database.
    struct Reader {
        private let makeDecoder: () throws -> GuardedDecoder?
        /// The decoder is made only when the first file is opened, because making it creates the results folder.
        private lazy var decoder = Result(catching: makeDecoder)

        init(_ makeDecoder: @escaping () throws -> GuardedDecoder?) { self.makeDecoder = makeDecoder }

        /// Returns the size and rate, without the length. Returns nil for an unreadable file, whose error is reported when it
        /// is scored.
        mutating func header(of path: String) throws -> VideoHeader? {
            try fact("size and rate", of: path) {
                let found = try MediaDecoder().head(of: path).properties
                return VideoHeader(width: found.width, height: found.height, rate: found.frameRate?.value)
            }
        }

        /// Returns what the times of the frames say; nil if the file's header agrees, or if it cannot be read.
        mutating func timing(of path: String) throws -> FrameSelection.Timing? {
            guard MediaPath(path).canStateFrameRate,
                let found = try fact("cadence", of: path, read: { try VideoReader(path: path).cadence }),
                let cadence = found
            else { return nil }
            return FrameSelection.Timing(
                rate: cadence.rate.value, frames: cadence.shortestHold == nil ? nil : try length(of: path))
        }

        /// Returns the header with the number of frames.
        ///
        /// - Parameter limit: counting may stop at this length.
        mutating func headerWithLength(of path: String, exactUpTo limit: Int = .max) throws -> VideoHeader? {
            guard var header = try header(of: path) else { return nil }
            header.frames = try length(of: path, exactUpTo: limit)
            return header
        }

        /// The number of frames that a video shows; nil if it is damaged.
        mutating func length(of path: String, exactUpTo limit: Int = .max) throws -> Int? {
            try fact(limit == .max ? "length" : "length up to \(limit)", of: path) {
                try VideoReader.length(of: path, upTo: limit)
            }
        }

        /// Returns the area that `FrameCrop.auto` keeps, or nil for the whole frame. This decodes the video.
        mutating func picture(of path: String) throws -> FrameCrop.Window? {
            let findings = try fact("bars of video", of: path) { () -> PictureFindings in
                let reader = try VideoReader(path: path)
                var findings = PictureFindings()
                findings.croppedTo = try BarDetector.picture { try reader.next() }
                return findings
            }
            return findings?.croppedTo
        }

        /// Returns the cached fact `name` about a file, or computes it with `read`. Returns nil if the file cannot be read.
        ///
        /// - Parameters:
        ///   - other: SHA-256 of a second file that `read` decodes. A crash is then attributed to the pair.
        ///   - pair: the key that scoring uses for that pair, so that a crash in either place is not repeated in the other.
        mutating func fact<Fact: Codable>(
            _ name: String, of path: String, beside other: String? = nil, as pair: String? = nil,
            read: () throws -> Fact
        )
            throws -> Fact?
        {
            guard let content = try? FileHash.of(path) else { return nil }
            let decoder = try decoder.get()
            let decoded = pair ?? other.map { SHA256.hex(of: "\(content) \($0)".utf8) } ?? content
            return try? FileDigests.current.fact(FileStamp(path: "\(path)?\(name)", text: content)) {
                try decoder?.check(path, content: content)
                return try decoder?.decode(path, content: decoded, read) ?? read()
            }
        }
    }
}
