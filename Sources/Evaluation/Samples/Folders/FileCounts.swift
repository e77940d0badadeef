import Files
import Media

/// Counts the files that were found, used and skipped, with the reasons and notes that the user is shown.
///
/// A scan calls `see`, `leaveOut` and `note` as it goes. The result is a line such as `42 files seen, 40 videos used, 2 skipped:
/// …` and a list of notes, which are stored with the run.
package struct FileCounts: Sendable, Hashable, Codable {
    /// Why a file is not used.
    package enum Reason: String, Sendable, Hashable, Codable {
        case picture, text
        case other = "other file"
        case unlisted = "video not named in the manifest"
        case unmatched = "video without a sample"
        case duplicate = "second copy of a video"
        case preview
        case derived = "mask or depth video"
        case real = "real clip"
        case hidden = "hidden file"
        case hiddenFolder = "hidden folder"
        case special = "pipe or device"
        case broken = "broken link"
        case missing = "broken link to a video"
        case unreadable = "unreadable folder"
        case misnamed = "file whose name is not UTF-8"
        case undecodable = "video that cannot be read"
        case unsuitable = "video that the metrics cannot use"
        case unmade = "sample without a video"
        /// The file was skipped because of `--include` or `--exclude`.
        case excluded = "excluded file"

        fileprivate func counted(_ count: Int) -> String {
            // Raw values are stored and appear in JSON, so they cannot follow the wording.
            let singular =
                switch self {
                case .picture: "image"
                case .text: "text file"
                case .real: "reference video"
                case .duplicate: "duplicate video"
                case .missing: "broken link to a video or folder"
                default: rawValue
                }
            let plural: String? =
                switch self {
                case .unlisted: "videos not named in the manifest"
                case .unmatched: "videos without a sample"
                case .misnamed: "files whose names are not UTF-8"
                case .missing: "broken links to videos or folders"
                case .undecodable: "videos that cannot be read"
                case .unsuitable: "videos that the metrics cannot use"
                case .unmade: "samples without a video"
                case .special: "pipes or devices"
                default: nil
                }
            return CountText.text(count, singular, plural)
        }
    }

    /// Files that are not used, grouped by reason.
    package struct LeftOut: Sendable, Hashable, Codable {
        package var reason: Reason
        package var count: Int
        /// Their folders (ending in `/`), or their names if they are at the top level; only the first few.
        package var paths: [String]

        private enum CodingKeys: String, CodingKey { case reason, count, paths = "places" }
    }

    /// The noun for the counted items: `video`, or `sample` for generation.
    package private(set) var noun: String
    /// Number of visible files, and of hidden files that look like videos or images.
    package internal(set) var seen = 0
    /// Number of samples. Frames, captions and input images count as used files, too.
    package internal(set) var samples = 0
    /// Number of samples that the run does not select.
    package private(set) var deselected = 0
    package private(set) var leftOut: [LeftOut] = []
    /// Assumptions and other notes about the files.
    package private(set) var notes: [String] = []
    /// The facts behind those notes that affect scores. Older databases lack this field.
    private var facts: [ScoreFact]?
    /// The notes that say how finished videos were interpreted. A run replaces them with its summary.
    package private(set) var explanations: [String] = []
    /// The matches of all folders, until they are described together.
    private var matches: [MatchReport] = []

    private enum CodingKeys: String, CodingKey { case noun, seen, samples, deselected, leftOut, notes, facts }

    private static let shownPaths = 4

    init(noun: String) { self.noun = noun }

    /// Counts the files of samples that were listed one by one, so that all of them are used.
    package init(of samples: [Sample], noun: String) {
        self.init(noun: noun)
        seen = Set(samples.flatMap(\.files).map { MediaPath($0).file }).count
        self.samples = samples.count
    }

    /// Number of files that were read. A sample without a video is not a file, and one array file can hold several videos that
    /// fail.
    package var used: Int {
        let unused = leftOut.filter { $0.reason != .unmade }.reduce(0) { $0 + $1.count }
        return max(seen - unused, samples > 0 ? min(seen, 1) : 0)
    }

    /// Number of files and folders with videos, or perhaps with videos, that could not be opened.
    package var unopened: Int {
        leftOut.filter { [.unreadable, .missing, .misnamed].contains($0.reason) }.reduce(0) { $0 + $1.count }
    }

    /// A line such as `42 files seen, 40 videos used, 2 skipped: 1 image (previews/), 1 text file (notes.txt)`. If frames,
    /// captions or images were used too, the number of used files is added in brackets.
    package var summary: String {
        let reasons = leftOut.map { group in
            let paths = group.paths.prefix(Self.shownPaths).joined(separator: ", ")
            let more = group.paths.count > Self.shownPaths ? ", …" : ""
            return group.reason.counted(group.count) + " (\(paths)\(more))"
        }
        let skipped = leftOut.reduce(0) { $0 + $1.count }
        // Samples can share files, so it is unknown how many files the remaining ones have.
        let namesFiles = used != samples && used == seen - skipped
        return "\(CountText.text(seen, "file")) seen, \(usage)"
            + (namesFiles && deselected == 0 ? " (from \(CountText.text(used, "file")))" : "")
            + ", \(skipped) skipped" + (reasons.isEmpty ? "" : ": " + reasons.joined(separator: ", "))
    }

    /// `40 videos used`, or `2 of 10 samples selected by …, of which 2 failed`.
    private var usage: String {
        guard deselected > 0 else { return "\(CountText.text(samples, noun)) used" }
        let failures = leftOut.filter { [.undecodable, .unsuitable, .unmade].contains($0.reason) }
        let failed = failures.reduce(0) { $0 + $1.count }
        let total = samples + failed
        return
            "\(total - deselected) of \(CountText.text(total, noun)) selected by --limit, --skip or --categories"
            + (failed > 0 ? ", of which \(failed) failed" : "")
    }

    /// Counts everything in a tree.
    ///
    /// - Parameters:
    ///   - used: files below the root that samples are made of or described by.
    ///   - counted: files that are counted with another argument.
    ///   - noMedia: files that are no videos despite their endings.
    mutating func see(
        _ tree: FileTree, using used: Set<String>, except counted: Set<String> = [], noMedia: Set<String> = []
    ) {
        let files = tree.files.filter { !counted.contains($0) }
        seen += files.count + tree.unusable.count
        if !tree.results.isEmpty { note(.routine("results folders are skipped, such as \(tree.results[0])")) }
        for (path, reason) in tree.unusable { leaveOut(path, reason) }
        let derived = FrameNames.derived(from: files.map(\.withoutEnding))
        for path in files where !used.contains(path) {
            let isDerived = FolderKind.derived.holds(path) || derived.contains(path.withoutEnding)
            switch noMedia.contains(path) ? .other : FileKind(path: path) {
            case .video:
                if FolderKind.preview.holds(path) {
                    leaveOut(path, .preview)
                } else if isDerived {
                    leaveOut(path, .derived)
                } else {
                    leaveOut(path, FolderKind.real.holds(path) ? .real : .unlisted)
                }
            case .image: leaveOut(path, .picture)
            case .text: leaveOut(path, .text)
            case .other: leaveOut(path, .other)
            }
        }
    }

    /// Counts a skipped file, given by its path below the scanned folder.
    mutating func leaveOut(_ path: String, _ reason: Reason) {
        let folder = path.lastIndex(of: "/").map { String(path[...$0]) } ?? path
        leaveOut(LeftOut(reason: reason, count: 1, paths: [folder]))
    }

    private mutating func leaveOut(_ group: LeftOut) {
        guard let index = leftOut.firstIndex(where: { $0.reason == group.reason }) else {
            return leftOut.append(group)
        }
        leftOut[index].count += group.count
        for path in group.paths where !leftOut[index].paths.contains(path) {
            if leftOut[index].paths.count <= Self.shownPaths { leftOut[index].paths.append(path) }
        }
    }

    /// Stops counting a sample that turned out not to be one, such as a duplicate.
    ///
    /// - Parameter reason: why its file is skipped, or nil if the file is still used.
    mutating func dismiss(_ path: String, as reason: Reason?) {
        samples -= 1
        if let reason { leaveOut(path.fileName, reason) }
    }

    /// Takes out videos that turned out to be unreadable when they were scored, or samples of which no video could be made.
    package mutating func fail(_ paths: [String], as reason: Reason = .undecodable) {
        samples -= paths.count
        for path in paths { leaveOut(path, reason) }
    }

    /// The notes with what they affect.
    package var typedNotes: [Note] { [Note](texts: notes, facts: facts ?? []) }

    package mutating func note(_ note: Note) {
        guard !note.text.isEmpty, !notes.contains(note.text) else { return }
        notes.append(note.text)
        if let fact = note.fact { facts = (facts ?? []) + [fact] }
    }

    mutating func explain(_ text: String) {
        note(.routine(text))
        if !explanations.contains(text) { explanations.append(text) }
    }

    package mutating func replaceExplanations(with summary: [String]) {
        notes = notes.filter { !explanations.contains($0) && !summary.contains($0) } + summary
        explanations = []
    }

    /// - Parameter argument: what the user wrote, which may be a pattern for several files.
    mutating func add(_ match: MatchReport, in argument: String? = nil) {
        var match = match
        match.argument = argument
        matches.append(match)
    }

    /// Adds one note on how the prompts of all models were matched, and one for their images.
    mutating func describeMatches() {
        for reports in matches.grouped(by: { [$0.use.rawValue, $0.argument] }) {
            if let text = MatchReport.text(of: reports) { explain(text) }
        }
        matches = []
    }

    /// Records how many samples a run selects.
    package mutating func select(_ count: Int) { deselected = samples - count }

    mutating func add(_ other: FileCounts) {
        seen += other.seen
        samples += other.samples
        for group in other.leftOut { leaveOut(group) }
        for otherNote in other.typedNotes { note(otherNote) }
        for text in other.explanations { explain(text) }
        matches += other.matches
    }
}

extension ImageGuess {
    /// Guesses from the name of an image next to a video how it relates to that video.
    init(path: String) { self = FileName(path, isPicture: true).isInput ? .firstFrame : .sameName }
}

extension Sample {
    /// The sample's main file: its video, or else its image. It is nil if the sample has only a reference video.
    var file: String? { video.map { MediaPath($0).wholeVideo.withoutRange } ?? image }

    /// All files that it names, without their moments.
    var files: [String] {
        [video, image, reference].compactMap(\.self).map { MediaPath($0).wholeVideo.withoutRange }
    }
}

extension String {
    /// The path without the pixel range of an array: `clip.npy` for `clip.npy#signed`.
    var withoutRange: String {
        let media = MediaPath(self)
        return media.range == nil ? self : media.path(withRange: nil)
    }
}
