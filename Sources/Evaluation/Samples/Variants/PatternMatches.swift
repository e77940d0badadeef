import Files
import Foundation
import Media

/// The videos, or the folders of videos, that fit a pattern.
///
/// For example, `out/{model}/{sample}.mp4` matches video files, and `out/{model}` matches folders of videos. It is used in three
/// steps, because several patterns may fit one file. The initialiser lists what fits. The caller then removes what belongs to
/// another pattern (`removeCandidates`). Finally, `read` chooses the field values of each path, finds prompts and images, and
/// reports the videos that do not fit.
struct PatternMatches {
    struct Match {
        /// The path below the pattern's root.
        var path: String
        var reading: FieldPattern.Reading
        /// The video with its prompt and input image, or nil for a folder of videos.
        var video: Sample?
    }

    /// The matches, in natural order of their paths.
    private(set) var matches: [Match] = []
    /// The counts of all files below the root, except those in matching folders, which are counted when they are read.
    private(set) var counts = FileCounts(noun: "video")
    let pattern: FieldPattern
    private let tree: FileTree
    private var videos: [FolderContents.Item] = []
    private var candidates: [Candidate] = []
    private var namesFolders = false

    private struct Candidate {
        var path: String
        var readings: [FieldPattern.Reading]
        var videos: [FolderContents.Item]
    }

    /// Finds what fits. `matches` stays empty until `read` is called.
    ///
    /// - Throws: `TestSetError` if nothing fits.
    init(_ pattern: FieldPattern) throws {
        try pattern.requireSeparators()
        guard PathKind(at: pattern.root) == .folder else {
            throw TestSetError.unreadable(file: pattern.root, reason: "no such folder")
        }
        self.pattern = pattern
        // `runs/{model}/videos/…` asks for the videos of results.
        tree = try FileTree(
            root: pattern.root, entersResults: pattern.glob.dropFirst(pattern.root.count).contains("/videos"))

        let namesSamples = pattern.fields.contains(FieldPattern.sample)
        videos = allVideos(takingFramesOf: nil)
        var files = matchingFiles(among: videos)
        let folders = namesSamples ? [] : matchingFolders(around: videos)
        // Unless the pattern names video files, the folders of frames that fit are meant, even beside a preview.
        let areFrames = files.allSatisfy { !FileKind(path: $0.videos[0].path).isMedia }
        if areFrames, folders.isEmpty, !FileKind(path: pattern.text).isMedia {
            videos = allVideos(takingFramesOf: pattern)
            files = matchingFiles(among: videos)
        }
        namesFolders = folders.flatMap(\.videos).count > files.count
        candidates = namesFolders ? folders : files
        guard !candidates.isEmpty else {
            let example = videos.first.map { ", such as \(tree.absolute($0.path))" } ?? ""
            throw TestSetError.unmatched(
                "\(pattern.text): the pattern fits none of the \(CountText.text(videos.count, "video")) below "
                    + "\(pattern.root)\(example). A field stands for text within one name; write every folder of the path"
            )
        }
    }

    /// The full paths of the files or folders that fit.
    var candidatePaths: [String] {
        let root = fullRoot
        return candidates.map { root + $0.path }
    }

    /// The absolute path of the root, with its final slash.
    var fullRoot: String { tree.root.standardizedPath == "/" ? "/" : tree.root.standardizedPath + "/" }

    /// Leaves files or folders, by their full paths, to another pattern.
    mutating func removeCandidates(_ paths: Set<String>) {
        let root = fullRoot
        candidates.removeAll { paths.contains(root + $0.path) }
    }

    /// Reads the fields of what fits, and counts the files.
    ///
    /// - Parameter isCounted: whether another argument accounts for a file that this pattern does not use, by its full path.
    mutating func read(options: InputOptions, isCounted: (String) -> Bool) throws {
        let chosen = pattern.choose(among: candidates.map { ($0.path, $0.readings) }, &counts)
        matches = zip(candidates, chosen).map { Match(path: $0.path, reading: $1) }
        let matched = candidates.flatMap(\.videos)
        let paths = Set(matched.map(\.path))
        let matchedFiles = Set(matched.flatMap(\.files))
        let root = fullRoot
        let counted = Set(tree.files.filter { !matchedFiles.contains($0) && isCounted(root + $0) })
        let unmatchedVideos = videos.filter {
            !paths.contains($0.path) && !$0.files.allSatisfy(counted.contains)
        }
        if namesFolders {
            counts.seen += unmatchedVideos.count
        } else {
            let used = try describe(matched, options)
            counts.see(
                tree, using: used.union(matchedFiles).union(unmatchedVideos.flatMap(\.files)), except: counted
            )
        }
        report(unmatchedVideos)
    }

    func path(of match: Match) -> String { tree.absolute(match.path) }

    /// Lists all videos below the root. The pattern says which are meant, so none is skipped for a name such as `depth` or
    /// `gt`.
    private func allVideos(takingFramesOf stated: FieldPattern?) -> [FolderContents.Item] {
        let findsFrames = !FileKind(path: pattern.text).isMedia
        let usual = FolderContents(tree.folders, of: tree, findsFrames: findsFrames, pattern: stated).videos
        let known = Set(usual.flatMap(\.files))
        let others = tree.files.filter { FileKind(path: $0) == .video && !known.contains($0) }
        let copies = foldersOfReports
        return (usual + others.map { FolderContents.Item($0) })
            .filter { video in !copies.contains(where: video.path.hasPrefix) }
            .sorted { NaturalOrder.precedes($0.path, $1.path) }
    }

    /// The folders in which earlier reports keep copies of videos. They are skipped unless the pattern names `assets`.
    private var foldersOfReports: [String] {
        guard !pattern.text.split(separator: "/").contains("assets") else { return [] }
        let reports = tree.folders.filter {
            $0.files.contains("report.html") || $0.files.contains("report.md")
        }
        return reports.flatMap { [$0.path + "assets/previews/", $0.path + "assets/videos/"] }
    }

    private func matchingFiles(among videos: [FolderContents.Item]) -> [Candidate] {
        videos.compactMap { video in
            // The videos of an array have numbers behind the path of their file.
            let isFile = video.files.count == 1 && video.path.hasPrefix(video.files[0])
            let file = isFile ? video.files[0] : video.path
            let number = String(video.path.dropFirst(file.count))
            let readings = pattern.readings(of: isFile && pattern.endsInField ? file.withoutEnding : file).map
            {
                var reading = $0
                if reading.values[FieldPattern.sample] == nil { reading.wildcards.append(number) }
                reading.values[FieldPattern.sample]? += number
                return reading
            }
            return readings.isEmpty ? nil : Candidate(path: video.path, readings: readings, videos: [video])
        }
    }

    private func matchingFolders(around videos: [FolderContents.Item]) -> [Candidate] {
        var readings: [String: [FieldPattern.Reading]] = [:]
        for folder in tree.folders where !folder.path.isEmpty {
            let found = pattern.readings(of: String(folder.path.dropLast()))
            if !found.isEmpty { readings[folder.path] = found }
        }
        func folder(of video: FolderContents.Item) -> String? {
            FileTree.folders(around: video.path).first { readings[$0] != nil }
        }
        return videos.grouped(by: folder).compactMap { items in
            folder(of: items[0]).map {
                Candidate(path: String($0.dropLast()), readings: readings[$0] ?? [], videos: items)
            }
        }
    }

    /// Finds the prompts and input images that the videos have as part of their folder.
    ///
    /// - Returns: the files that were used for that.
    private mutating func describe(_ videos: [FolderContents.Item], _ options: InputOptions) throws -> Set<
        String
    > {
        var scan = try FolderScan(describing: videos, in: tree, named: [:], options: options)
        // A list may call the videos what the pattern calls their samples.
        let names = Dictionary(
            matches.compactMap { match in
                match.reading.values[FieldPattern.sample].map { (tree.absolute(match.path), $0) }
            }
        ) { first, _ in first }
        if !names.isEmpty, scan.samples.contains(where: { $0.prompt == nil }),
            tree.files.contains(where: { FileKind(path: $0) == .text })
        {
            let byFields = try FolderScan(describing: videos, in: tree, named: names, options: options)
            if byFields.promptCount > scan.promptCount { scan = byFields }
        }
        let samples = Dictionary(scan.samples.map { ($0.video?.standardizedPath, $0) }) { first, _ in first }
        for index in matches.indices {
            let file = tree.absolute(matches[index].path)
            matches[index].video = samples[file.standardizedPath]
            matches[index].video?.video = file
        }
        counts.add(scan.counts)
        counts.samples += videos.count
        return scan.used
    }

    private mutating func report(_ unmatchedVideos: [FolderContents.Item]) {
        guard !unmatchedVideos.isEmpty else { return }
        for video in unmatchedVideos { counts.leaveOut(video.path, .unmatched) }
        let examples =
            unmatchedVideos.prefix(3).map { tree.absolute($0.path) }
            + (unmatchedVideos.count > 3 ? ["…"] : [])
        counts.note(
            .routine(
                "\(CountText.text(unmatchedVideos.count, "video does", "videos do")) not fit \(pattern.text) and "
                    + "\(unmatchedVideos.count == 1 ? "is" : "are") skipped: \(examples.joined(separator: ", "))"
            ))
    }
}

extension FolderScan {
    fileprivate var promptCount: Int { samples.count { $0.prompt != nil } }

    /// Scans for the prompts and images of the given videos, none of which is skipped.
    ///
    /// - Parameter names: the name that lists of prompts use for each video instead of its file name, by path.
    fileprivate init(
        describing videos: [FolderContents.Item], in tree: FileTree, named names: [String: String],
        options: InputOptions
    )
        throws
    {
        purpose = .videos
        self.tree = tree
        self.options = options.besidePattern
        counts = FileCounts(noun: "video")

        let above = Set(videos.flatMap { FileTree.folders(around: $0.path) })
        let hasManifest = tree.folders.contains {
            above.contains($0.path) && Manifest.name(among: $0.files) != nil
        }
        let (unlistedFolders, issues) = try hasManifest ? addManifests() : (tree.folders, [])
        let listed = Set(samples.compactMap(\.video?.standardizedPath))

        var contents = FolderContents(unlistedFolders, of: tree, findsFrames: false)
        contents.keep(videos.filter { !listed.contains(tree.absolute($0.path).standardizedPath) })
        collectVideos(contents)
        for (index, sample) in samples.enumerated() {
            if let name = names[sample.video ?? ""] { samples[index].id = sample.id.resolving(name) }
        }
        try addCaptions(unlistedFolders, to: Array(samples.indices))
        try addPrompts(unlistedFolders)
        tell(try issues.filter { try !addPrompts(in: $0) })
    }
}
