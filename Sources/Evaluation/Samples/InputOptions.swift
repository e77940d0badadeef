import Files
import Foundation
import Glibc
import Media

/// Options for reading the user's own files: which of them to use, and which columns of their tables to read.
public struct InputOptions: Sendable, Hashable {
    /// Shell patterns. If there are any, only files that match one of them are used.
    public var include: [String] = []
    /// Shell patterns of files that are not used, even if `include` matches them.
    public var exclude: [String] = []
    /// The header or the number (from 1) of the column that names the videos or samples; nil to recognise it.
    public var keyColumn: String? {
        get { columns[.key] }
        set { columns[.key] = newValue }
    }
    /// The header or the number (from 1) of the column with the prompts; nil to recognise it.
    public var promptColumn: String? {
        get { columns[.prompt] }
        set { columns[.prompt] = newValue }
    }
    /// The header or the number of each column whose role the user states.
    package var columns: [ColumnRole: String] = [:]
    /// The older naming scheme to use for sample ids, because stored videos have seeds derived from those. It is nil for
    /// current ids.
    package var naming: VideoRow.FormerNaming?
    /// A table that lies apart from a test set's files, and selects among them.
    package var table: String?
    /// Whether a pattern names the files, and gives the samples their ids.
    var hasPattern = false
    /// Whether `--prompts` names a list for finished videos.
    var hasPromptsOfVideos = false
    /// The tables that `prompts` stands for, if they were found in the folder and not named by the user.
    var foundTables: [String] = []
    /// A file with the prompts of a test set's input images. It takes precedence over those found beside them.
    package var prompts: String?
    /// The value of `--match`, if given.
    package var match: SampleMatching.Choice?
    /// The values of `--reference`. These videos are not a model, and they can show that numbered videos are samples, not
    /// seeds.
    package var references: [String] = []
    /// Whether videos will be generated from the prompts, so that missing ones are a mistake.
    package var needsPrompts = false
    /// Whether the samples are finished videos, which take all columns of their row (image, reference, category) and not only its
    /// prompt. They also record how the row was found.
    var takesWholeRows = false
    /// Whether first frames will be compared, so that images whose names fit no video are not an error yet.
    package var checksFrames = false
    /// Whether numbers in names may be taken for seeds. It is false once first frames have shown that they tell samples apart.
    package var guessesSeeds = true

    /// Whether finished videos lie beside the test set. They get the patterns that match none of its files.
    package var sharesPatterns = false

    /// The value of `--prompts` that means that the file names are the prompts.
    package static let promptsInFileNames = "filenames"

    public init() {}

    /// The headers that a row's prompt, or its list of prompts, is looked for under.
    var promptHeaders: [String] {
        if let promptColumn { return [ManifestColumns.normalized(promptColumn)] }
        return ManifestColumns.prompt + ["prompts", "captions", "sentences"]
    }

    package var selectsFiles: Bool { !include.isEmpty || !exclude.isEmpty }

    /// Whether the user has given a pattern or a table. A manifest that cannot be used may then be another program's.
    var hasStatedLayout: Bool { hasPattern || hasPromptsOfVideos || prompts != nil }

    /// The options for reading the files around the videos that a pattern names.
    var besidePattern: InputOptions {
        var options = self
        options.hasPattern = true
        return options
    }

    /// Whether `--exclude` names a list or table itself. The manifest of an excluded folder is still read, so that the other
    /// samples keep their ids.
    func excludes(text path: String, below root: String) -> Bool {
        let patterns = exclude.filter { Self.namesTexts($0) && $0.fileEnding == path.fileEnding }
        return !patterns.isEmpty && patterns.contains(where: SelectedPath(path, below: root).matches)
    }

    private static func namesTexts(_ pattern: String) -> Bool {
        pattern.fileEnding.first?.isLetter == true && !FileKind(path: pattern).isMedia
    }

    /// Whether a file is used.
    ///
    /// - Parameter root: the folder that the user named. Its own name and those above it only count in patterns with a slash.
    package func selects(_ path: String, below root: String) -> Bool {
        guard selectsFiles else { return true }
        return ReadingCache.value(for: [[path, root], include, exclude]) {
            let file = SelectedPath(path, below: root)
            return (include.isEmpty || include.contains(where: file.matches))
                && !exclude.contains(where: file.matches)
        }
    }

    /// Removes the samples whose files are not selected.
    ///
    /// - Returns: the removed samples.
    package func select(from samples: inout [Sample], below root: String, _ counts: inout FileCounts)
        -> [Sample]
    {
        guard selectsFiles else { return [] }
        var selected: [Sample] = []
        var excluded: [Sample] = []
        for sample in samples {
            let path = sample.files.first ?? sample.id
            if selects(path, below: root) {
                selected.append(sample)
            } else {
                excluded.append(sample)
                // An array of several videos is still a used file.
                counts.dismiss(path, as: MediaPath(path).video == nil ? .excluded : nil)
            }
        }
        samples = selected
        return excluded
    }

    /// The error for patterns that leave nothing.
    package func nothingSelected(in path: String, of excluded: [Sample]) -> TestSetError {
        let patterns = include.map { "--include \($0)" } + exclude.map { "--exclude \($0)" }
        let example = excluded.first?.file ?? path
        return .definition(
            file: path,
            reason: "\(patterns.joined(separator: " ")) leaves none of the "
                + "\(CountText.text(excluded.count, "file")), such as \(example); change the patterns")
    }

    /// Returns options with only those patterns that match no file.
    ///
    /// - Parameter samples: all of them, selected or not.
    func patterns(absentFrom samples: [Sample]) -> InputOptions {
        var absent = InputOptions()
        guard selectsFiles else { return absent }
        let files = samples.map { SelectedPath($0.files.first ?? $0.id, below: "/") }
        func isAbsent(_ pattern: String) -> Bool { !files.contains { $0.matches(pattern) } }
        absent.include = include.filter(isAbsent)
        absent.exclude = exclude.filter(isAbsent)
        return absent
    }

    /// Returns notes about the patterns that match no file, which are probably misspelt.
    package func unusedPatterns(among samples: [Sample]) -> [String] {
        let absent = patterns(absentFrom: samples)
        let exclusions = absent.exclude.filter { !Self.namesTexts($0) }
        return [("--include", absent.include), ("--exclude", exclusions)].flatMap { option, patterns in
            patterns.map { "the pattern “\($0)” of \(option) matches no file" }
        }
    }
}

/// A path as the patterns of `--include` and `--exclude` see it.
///
/// A pattern matches a file's name with or without its extension, a folder's name, or consecutive parts of the path. `*` stays
/// within one name, and `**` also matches slashes.
struct SelectedPath: Sendable {
    private let parts: [String]
    /// The first of `parts` that lies below the folder that the user named.
    private let start: Int

    init(_ path: String, below root: String) {
        parts = Self.parts(of: path)
        let common = zip(parts, Self.parts(of: root.isEmpty ? "." : root)).prefix { $0 == $1 }.count
        start = max(0, min(common, parts.count - 1))
    }

    /// The first part of an absolute path is empty, so that a pattern that begins with a slash matches there alone.
    private static func parts(of path: String) -> [String] {
        [""] + path.standardizedPath.split(separator: "/").map(String.init)
    }

    func matches(_ written: String) -> Bool {
        let isRelative = written.hasPrefix("./") || written.hasPrefix("../")
        var pattern = isRelative ? written.standardizedPath : written
        while pattern.count > 1, pattern.hasSuffix("/") { pattern.removeLast() }
        let flags = pattern.contains("**") ? 0 : FNM_PATHNAME
        // Generators write characters such as `[` into names, so a name also stands for itself.
        func fits(_ text: String) -> Bool { text == pattern || fnmatch(pattern, text, flags) == 0 }
        let hasSlash = pattern.contains("/")
        return parts.indices.dropFirst(start).contains { last in
            (hasSlash ? 0...last : last...last).contains { first in
                let text = parts[first...last].joined(separator: "/")
                return fits(text) || last == parts.count - 1 && fits(text.withoutEnding)
            }
        }
    }
}
