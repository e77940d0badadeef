import Files
import Foundation

/// The model and the settings of a variant, as read from the paths of its finished videos.
package struct VariantLabel: Sendable {
    /// The name without the levels of its factors; nil if it has none.
    package var model: String?
    package var settings: [VariantSetting] = []
}

/// Divides the video arguments of a command into variants: by the fields of patterns, by Hydra's overrides, or one for each
/// folder.
///
/// A *variant* is a model with particular settings, and its *parts* are the folders or files that hold its videos. For example:
/// - `A=out/a B=out/b` gives the variants `A` and `B`.
/// - `out/cfg{cfg}/{sample}.mp4` gives `cfg 5`, `cfg 7.5` and so on.
/// - `full_seed1 full_seed2 base` gives `full`, with a part for each seed, and `base`.
/// - Folders that the Hydra tool wrote are named after the settings in their `.hydra/overrides.yaml`.
///
/// A variant that looks like ground truth, such as a folder `gt`, is left out.
struct VariantFolders {
    /// A folder, a shell pattern or a single video, with some of a variant's videos.
    struct Part {
        var path: String
        /// The values of the pattern's fields. `seed` and `category` take effect here; the others can be used in the paths of
        /// prompts and images.
        var fields: [String: String] = [:]
        /// The text that the wildcards matched, which tells it from other parts with the same fields.
        var wildcards: [String] = []
        /// The video, if the part is a single one that fits a pattern.
        var video: Sample?
        /// The folder that the user named.
        var root = ""

        var seed: Int? { fields[FieldPattern.seed].flatMap(SeededName.number) }
    }

    struct VariantFolder {
        var name: String
        var label = VariantLabel()
        var parts: [Part]
        /// The path or pattern that the user wrote.
        var source = ""
        /// The model's name as found in the path, or nil if the user has named it.
        var foundName: String?
    }

    private(set) var variants: [VariantFolder] = []
    /// The counts of the files that patterns have searched, with notes on what was guessed.
    private(set) var counts = FileCounts(noun: "video")
    /// Whether the user has given a name or a pattern.
    private(set) var isStated = false

    /// - Parameter isAlwaysModel: whether a single folder or a manifest is a model, too.
    /// - Returns: nil for words that name the videos of one model together.
    init?(_ words: [String], options: InputOptions, isAlwaysModel: Bool = false) throws {
        var arguments = words.map(VideoArgument.init)
        isStated = arguments.contains { $0.name != nil || FieldPattern($0.path) != nil }
        if arguments.count(where: Self.isPlainFolder) > 1 {
            // `score out/*` also names logs and configuration files.
            let others = arguments.filter { $0.name == nil && Self.holdsNoVideo($0.path, options) }.map(
                \.path)
            arguments.removeAll { others.contains($0.path) }
            counts.seen += others.count
            for path in others {
                counts.leaveOut(path.fileName, FileKind(path: path) == .text ? .text : .other)
            }
        }
        let areFolders = arguments.allSatisfy(Self.isPlainFolder) && arguments.count > 1
        guard isStated || areFolders || isAlwaysModel else { return nil }

        let plain = arguments.filter { $0.name == nil && FieldPattern($0.path) == nil }.map(\.path)
        let guessed = try guess(plain)
        let references = Self.paths(ofReferences: options.references)
        var patterns = try Self.matches(of: arguments, references: references, options)[...]
        for argument in arguments {
            let start = variants.count
            if FieldPattern(argument.path) != nil, let found = patterns.popFirst() {
                let needsName = arguments.count > 1 || isAlwaysModel && found.pattern.factors.isEmpty
                try add(found, named: argument.name, needsName: needsName)
            } else if let name = argument.name {
                variants.append(VariantFolder(name: name, parts: try Self.parts(of: argument.path)))
            } else {
                variants += guessed.filter { $0.parts[0].path == argument.path }
            }
            for index in variants.indices[start...] { variants[index].source = argument.path }
        }
        leaveOutGroundTruth(references: references)
        if let twins = variants.twins(by: \.name).first {
            throw TestSetError.sameName(folder: "the models", id: twins[0].name, files: words)
        }
    }

    /// The reference videos of a pattern, divided by its fields other than those that identify a video.
    init(references pattern: FieldPattern) throws {
        var found = try PatternMatches(pattern)
        // The other files below its root are usually the scored videos.
        try found.read(options: InputOptions()) { _ in true }
        try add(found, named: nil, needsName: false)
    }

    private static func isPlainFolder(_ argument: VideoArgument) -> Bool {
        argument.name == nil && PathKind(at: argument.path) == .folder
    }

    private static func holdsNoVideo(_ path: String, _ options: InputOptions) -> Bool {
        guard PathKind(at: path) == .file, !FileKind(path: path).isMedia else { return false }
        // A file with an unknown ending may be a video, and a table may list some.
        let isConfiguration = ["yaml", "yml", "md", "log", "sh", "py", "html", "out", "err"].contains(
            path.fileEnding)
        guard isConfiguration || FileKind(path: path) == .text else { return false }
        let isManifest =
            (try? Manifest(file: path, isComplete: false, listsResults: true, options: options)
                .requireVideos()) != nil
        return !isManifest
    }

    /// Returns a variant's name, such as `cfg 7.5, steps 25` or `ours (cfg 7.5)`.
    static func name(of model: String?, _ levels: [VariantSetting]) -> String {
        let text = levels.map { "\($0.name) \($0.value)" }.joined(separator: ", ")
        guard let model else { return text.isEmpty ? Variant.unnamed : text }
        return text.isEmpty ? model : "\(model) (\(text))"
    }
}

// MARK: - Patterns

extension VariantFolders {
    /// Returns the matches of each pattern among the arguments. A file that fits several belongs to the most specific one.
    ///
    /// - Throws: `TestSetError` if two are equally specific, or one is left without a video.
    private static func matches(
        of arguments: [VideoArgument], references: Set<String>, _ options: InputOptions
    ) throws
        -> [PatternMatches]
    {
        var all = try arguments.compactMap { FieldPattern($0.path) }.map(PatternMatches.init)
        let lengths = all.map(\.pattern.fixedLength)
        // `out/{sample}.mp4` also fits the files of `--reference 'out/{sample}_gt.mp4'`.
        for index in all.indices where Set(modelFields).isDisjoint(with: all[index].pattern.fields) {
            if !all[index].candidatePaths.allSatisfy(references.contains) {
                all[index].removeCandidates(references)
            }
        }

        // Give each file to the pattern with the most fixed text, and remove it from the others.
        var ownerByFile: [String: Int] = [:]
        for index in all.indices.sorted(by: { lengths[$0] > lengths[$1] }) {
            let candidatePaths = all[index].candidatePaths
            let alreadyOwned = candidatePaths.filter { ownerByFile[$0] != nil }
            let tie = alreadyOwned.first { ownerByFile[$0].map { lengths[$0] } == lengths[index] }
            let isLeftWithoutVideos = alreadyOwned.count == candidatePaths.count
            let disputed = tie ?? (isLeftWithoutVideos ? alreadyOwned.first : nil)
            if let file = disputed, let owner = ownerByFile[file] {
                throw overlap(of: file, all[owner].pattern.text, all[index].pattern.text)
            }
            all[index].removeCandidates(Set(alreadyOwned))
            for file in candidatePaths where ownerByFile[file] == nil { ownerByFile[file] = index }
        }

        // Read each pattern. A file that it does not use is not counted as skipped if another argument accounts for it.
        let others = arguments.filter { FieldPattern($0.path) == nil }.flatMap {
            (try? PathPattern.paths($0.path)) ?? []
        }
        let named = Set(ownerByFile.keys).union(others.map(\.standardizedPath))
        for index in all.indices {
            let earlierRoots = all[..<index].map(\.fullRoot)
            let root = all[index].fullRoot
            let candidatePaths = Set(all[index].candidatePaths)
            // The closure says whether another argument accounts for a file.
            try all[index].read(options: options) { file in
                if references.contains(file), !candidatePaths.contains(file) { return true }
                guard arguments.count > 1 else { return false }
                let fileAndFolders = sequence(first: file) { $0.parentFolder }.prefix {
                    $0.count >= root.count
                }
                return earlierRoots.contains(where: file.hasPrefix)
                    || fileAndFolders.contains { named.contains($0) && !candidatePaths.contains($0) }
            }
        }
        return all
    }

    private static func overlap(of file: String, _ one: String, _ other: String) -> TestSetError {
        .unmatched(
            "\(file) belongs to both \(one) and \(other); name each video for one model only, for example with "
                + "patterns such as 'A=out/{sample}.mp4' 'B=out/{sample}_tuned.mp4', of which the more specific one counts"
        )
    }

    /// Rejects folders and shell patterns that overlap. Manifests may share videos, and a folder may be given two names.
    ///
    /// - Parameter videos: those of each variant.
    func requireOneModel(forEachOf videos: [[Sample]]) throws {
        var ownerByFile: [String: String] = [:]
        for (variant, samples) in zip(variants, videos) where !ManifestText.isTable(variant.source) {
            let sources = variant.parts.filter { $0.video == nil }.map(\.path)
            if sources.contains(where: { Manifest.file(in: $0) != nil }) { continue }
            for file in samples.compactMap(\.video) {
                guard let other = ownerByFile.updateValue(variant.source, forKey: file.standardizedPath),
                    other.standardizedPath != variant.source.standardizedPath
                else { continue }
                throw Self.overlap(of: file, other, variant.source)
            }
        }
    }

    private mutating func add(_ found: PatternMatches, named given: String?, needsName: Bool) throws {
        let pattern = found.pattern
        guard given == nil || !pattern.fields.contains(FieldPattern.model) else {
            throw TestSetError.definition(
                file: pattern.text, reason: "{model} names the models, so remove the name “\(given ?? "")”")
        }
        counts.add(found.counts)

        let common = given ?? (needsName ? pattern.root.standardizedPath.fileName : nil)
        let keys = [FieldPattern.model] + pattern.factors
        for matches in found.matches.grouped(by: { match in keys.map { match.reading.values[$0] } }) {
            let values = matches[0].reading.values
            let model = values[FieldPattern.model] ?? common
            let settings = pattern.factors.map { VariantSetting($0, values[$0] ?? "", origin: .path) }
            let parts = matches.map {
                Part(
                    path: found.path(of: $0), fields: $0.reading.values, wildcards: $0.reading.wildcards,
                    video: $0.video, root: pattern.root)
            }
            let label = VariantLabel(
                model: settings.isEmpty ? nil : model ?? Variant.unnamed, settings: settings)
            let foundName = Self.modelFields.lazy.compactMap { values[$0] }.first
            variants.append(
                VariantFolder(
                    name: Self.name(of: model, settings), label: label, parts: parts, foundName: foundName))
        }
    }
}

// MARK: - Ground truth

extension VariantFolders {
    /// The fields whose values are names of models.
    private static let modelFields = [FieldPattern.model, "method", "system"]
    private static let groundTruthNames: Set<String> = ["gt", "groundtruth"]
    /// A folder of such a name is often given on purpose, to see how real videos or an earlier version score.
    private static let realNames: Set<String> = ["real", "reference", "references"]

    /// Normalises a name for comparison: `Ground_Truth_videos` becomes `groundtruth`.
    private static func letters(of name: String) -> String {
        let words = name.lowercased().split { !$0.isLetter && !$0.isNumber }
        return words.filter { !["video", "videos", "clip", "clips"].contains($0) }.joined()
    }

    private static func paths(ofReferences words: [String]) -> Set<String> {
        let paths = words.flatMap { (try? PathPattern.paths(FieldPattern($0)?.glob ?? $0)) ?? [] }
        return Set(paths.map(\.standardizedPath))
    }

    /// Removes variants that are ground truth, which would win the comparison. They are recognised by their names or by
    /// `--reference`.
    private mutating func leaveOutGroundTruth(references given: Set<String>) {
        let hasMoreThanTwo = variants.count > 2
        func isReferenceArgument(_ variant: VariantFolder) -> Bool {
            !given.isEmpty
                && variant.parts.allSatisfy {
                    given.contains($0.path.standardizedPath)
                        || given.contains($0.path.standardizedPath.parentFolder)
                }
        }
        func isGroundTruth(_ variant: VariantFolder) -> Bool {
            guard let name = variant.foundName.map(Self.letters) else { return false }
            if Self.groundTruthNames.contains(name) { return true }
            if FieldPattern(variant.source) != nil {
                return Self.realNames.contains(name) || isReferenceArgument(variant)
            }
            // `score A B --reference B` asks how far one model is from the other.
            return isReferenceArgument(variant)
                && (hasMoreThanTwo || name == "target" || Self.realNames.contains(name))
        }
        let real = variants.filter(isGroundTruth)
        guard real.count < variants.count else { return }
        variants.removeAll(where: isGroundTruth)
        for variant in variants where variant.foundName.map(Self.letters) == "real" {
            counts.note(
                .routine(
                    "“\(variant.name)” is scored as a model; if it is ground truth, pass it with --reference instead"
                ))
        }

        for variant in real {
            for part in variant.parts {
                if part.video == nil { counts.seen += 1 } else { counts.samples -= 1 }
                counts.leaveOut(part.video == nil ? part.path + "/" : part.path.fileName, .real)
            }
            guard let name = variant.foundName else { continue }
            let values = Dictionary(uniqueKeysWithValues: Self.modelFields.map { ($0, name) })
            let path = FieldPattern(variant.source)?.filled(with: values) ?? variant.source
            if !isReferenceArgument(variant) {
                counts.note(
                    .routine(
                        "“\(name)” looks like ground truth and is not scored as a model; to compare with it, add "
                            + "--reference '\(path)'; to score it, add '\(name)=\(path)'"))
            } else if FieldPattern(variant.source) == nil {
                counts.note(
                    .routine(
                        "“\(name)” is the reference and is not scored as a model; to score it, write '\(name)=\(path)'"
                    ))
            }
        }
    }
}

// MARK: - Guesses

extension VariantFolders {
    /// A folder name split into stem and seed: `full` and `1` for `full_seed1`.
    private struct SeededFolder {
        var stem: String
        var seed: String

        init?(_ name: String) {
            guard let match = name.firstMatch(of: #/(?i)(^|[-_,. ])seed[-_= ]?([0-9]{1,18})($|[-_,. ])/#)
            else {
                return nil
            }
            let before = name[..<match.range.lowerBound]
            let after = name[match.range.upperBound...]
            let (_, separator, digits, _) = match.output
            stem = String(before + (before.isEmpty || after.isEmpty ? "" : separator) + after)
            seed = String(digits)
        }
    }

    /// Returns a part for each seed if a wildcard such as `full_*` matches seed folders, and otherwise a single part.
    private static func parts(of path: String) throws -> [Part] {
        let paths = try PathPattern.paths(path)
        let seeded = paths.compactMap { PathKind(at: $0) == .folder ? SeededFolder($0.fileName) : nil }
        guard paths.count > 1, seeded.count == paths.count, areSeeds(seeded) else {
            return [Part(path: path)]
        }
        return zip(paths, seeded).map { Part(path: $0, fields: [FieldPattern.seed: $1.seed]) }
    }

    private static func areSeeds(_ folders: [SeededFolder]) -> Bool {
        Set(folders.map(\.stem)).count == 1 && Set(folders.map { Int($0.seed) }).count == folders.count
    }

    /// The variants of folders that the user has not named.
    private mutating func guess(_ paths: [String]) throws -> [VariantFolder] {
        if let twice = paths.twins(by: \.standardizedPath).first {
            throw TestSetError.unmatched("\(twice[0]) is given twice; give each folder only once")
        }
        let jobs = hydraVariants(among: paths)
        let ofJobs = Set(jobs.flatMap(\.parts).map(\.path))
        let others = paths.filter { !ofJobs.contains($0) }
        let folders = zip(Self.names(of: others), others).map {
            VariantFolder(name: $0, parts: [Part(path: $1)], foundName: $0)
        }
        return jobs + joiningSeeds(folders)
    }

    /// The last part of each path, or as many of the last as tell them apart.
    private static func names(of paths: [String]) -> [String] {
        let parts = paths.map { URL(fileURLWithPath: $0).standardizedFileURL.pathComponents.dropFirst() }
        let longest = max(1, parts.map(\.count).max() ?? 1)
        let enough = (1...longest).first { count in Set(parts.map { $0.suffix(count) }).count == parts.count }
        return parts.map { $0.suffix(enough ?? longest).joined(separator: "-") }
    }

    /// Joins folders such as `full_seed1` and `full_seed2` into one variant. If that fails for any name, none are joined.
    private mutating func joiningSeeds(_ folders: [VariantFolder]) -> [VariantFolder] {
        let seeded = folders.map { SeededFolder($0.name).flatMap { $0.stem.isEmpty ? nil : $0 } }
        let groups = folders.indices.grouped { seeded[$0]?.stem ?? folders[$0].name }
        let areJoinable = groups.allSatisfy { group in
            let names = group.compactMap { seeded[$0] }
            return names.isEmpty || names.count == group.count && Self.areSeeds(names)
        }
        guard areJoinable, let example = groups.first(where: { $0.count > 1 }) else { return folders }

        counts.note(
            .routine(
                "guessed that \(folders[example[0]].name) and \(folders[example[1]].name) are seeds of one model; to "
                    + "compare such folders, name each, as in A=FOLDER"))
        return groups.map { group in
            guard let stem = seeded[group[0]]?.stem else { return folders[group[0]] }
            let parts = group.map {
                Part(path: folders[$0].parts[0].path, fields: [FieldPattern.seed: seeded[$0]?.seed ?? ""])
            }
            return VariantFolder(name: stem, parts: parts)
        }
    }

    /// Returns the variants of a Hydra multirun, or none unless several folders are its jobs, each with different overrides.
    private mutating func hydraVariants(among paths: [String]) -> [VariantFolder] {
        let files = paths.map(HydraOverrides.file)
        let folders = zip(paths, files).filter { _, file in file != nil }.map { path, _ in path }
        guard folders.count > 1, Set(files.compactMap(\.self)).count == folders.count else { return [] }
        let jobs: [HydraOverrides.Job]
        do {
            jobs = HydraOverrides.jobs(try files.compactMap(\.self).map(HydraOverrides.init))
        } catch {
            counts.note(.routine("\(error.readableDescription); the folders keep their names"))
            return []
        }
        let groups = jobs.indices.grouped { jobs[$0].settings }
        guard groups.allSatisfy({ Set($0.map { jobs[$0].seed }).count == $0.count }) else {
            counts.note(
                .routine(
                    "some folders have the same overrides in .hydra/overrides.yaml, so all keep their names"))
            return []
        }

        let varied = jobs[0].settings.indices.filter { key in Set(jobs.map { $0.settings[key] }).count > 1 }
        let hasSeeds = groups.count < jobs.count
        let names = varied.map { jobs[0].settings[$0].name } + (hasSeeds ? ["the seed"] : [])
        counts.note(
            .routine("read from .hydra/overrides.yaml: the jobs differ in \(names.joined(separator: ", "))"))
        return groups.map { group in
            let settings = jobs[group[0]].settings
            let parts = group.map { job in
                let seed = hasSeeds ? jobs[job].seed : nil
                return Part(path: folders[job], fields: seed.map { [FieldPattern.seed: "\($0)"] } ?? [:])
            }
            let label = VariantLabel(model: Variant.unnamed, settings: settings)
            return VariantFolder(
                name: Self.name(of: nil, varied.map { settings[$0] }), label: label, parts: parts)
        }
    }
}
