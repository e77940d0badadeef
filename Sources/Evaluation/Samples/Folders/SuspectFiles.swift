import Files
import Foundation
import Hashing
import Media

/// Finds files among the scored videos that are probably not generated samples, and the patterns that would exclude them.
///
/// Nothing is excluded here: names can mislead, so the user decides.
///
/// Four kinds are looked for, each in an extension below: ground truth (`fox_gt` next to `fox_pred`), parts of a video
/// (`fox_part1` next to `fox`), unfinished copies (`job_10` next to a longer `job_19`), and contact sheets that show the other
/// videos side by side. All suspects of one kind form a `Doubt`, which becomes a warning or a question such as "3 of the 9 scored
/// videos may be ground truth …; add --exclude '*_gt'".
struct SuspectFiles {
    private struct Video {
        var path: String
        /// The folder that holds all videos of its model.
        var root: String
        /// The parts of its path below `root`, the last one without extension.
        var parts: [String]

        var name: String { parts[parts.count - 1] }
        var shown: String { String(path.dropFirst(root.isEmpty ? 0 : root.count + 1)) }
    }

    /// Suspect videos of one kind, by their indices in `videos`.
    private struct Finding {
        var indices: [Int] = []
        /// Patterns that may match the videos and nothing else.
        var patterns: [String] = []
    }

    private var videos: [Video] = []
    private var models: [Range<Int>] = []

    /// - Parameter paths: the videos of each model.
    init(_ paths: [[String]]) {
        for modelPaths in paths where modelPaths.count > 1 {
            let root = Self.commonFolder(of: modelPaths)
            models.append(videos.count..<videos.count + modelPaths.count)
            videos += modelPaths.map { path in
                let below = path.dropFirst(root.isEmpty ? 0 : root.count + 1)
                let parts = String(below).withoutEnding.split(separator: "/").map(String.init)
                return Video(path: path, root: root, parts: parts.isEmpty ? [path] : parts)
            }
        }
    }

    private static func commonFolder(of paths: [String]) -> String {
        var folder = paths[0].parentFolder
        for path in paths {
            while !folder.isEmpty, !path.hasPrefix(folder + "/") {
                folder = folder == "/" ? "" : folder.parentFolder
            }
        }
        return folder
    }

    private struct Doubt {
        /// Such as `3 of the 9 scored videos may be …`.
        var brief: String
        var examples: [String]
        /// The patterns to give to `--exclude`.
        var patterns: [String]

        var text: String { "\(brief), such as \(examples.joined(separator: " and "))" }
    }

    /// The doubts that other videos support. One unusual video alone may well be a sample.
    private var strongDoubts: [Doubt] {
        [
            doubt(models.map(groundTruth), "ground truth or inputs, not generated videos"),
            doubt(models.map(parts), "parts or temporary copies of other videos"),
            doubt(models.map(unfinishedCopies), "unfinished copies of longer videos"),
        ].compactMap(\.self)
    }

    /// The question to ask if the user has not selected the videos. It is nil without a strong doubt.
    var question: InputQuestion? {
        let doubts = strongDoubts
        guard !doubts.isEmpty else { return nil }
        return InputQuestion(
            doubts.map(\.text).joined(separator: "; "),
            answers: [
                .init(if: "they are no samples", doubts.flatMap(\.patterns).uniqued().map { .exclude($0) }),
                .init(if: "every video is a sample", [.include("*")]),
            ])
    }

    /// The warnings, at most one for each kind of doubt.
    var notes: [Note] {
        let ofSheets = doubt(
            models.map(contactSheets),
            "contact sheets, or are otherwise unlike the other videos of their model")
        return (strongDoubts + [ofSheets].compactMap(\.self)).map { doubt in
            let shown = doubt.patterns.prefix(Self.mostPatterns).map { "--exclude \($0.inSingleQuotes)" }
            let options =
                shown.joined(separator: " ") + (doubt.patterns.count > shown.count ? " and so on" : "")
            return .changingAll("\(doubt.text); to skip them, add \(options)", brief: doubt.brief)
        }
    }

    private func doubt(_ findings: [Finding], _ kind: String) -> Doubt? {
        let indices = findings.flatMap(\.indices).sorted()
        guard !indices.isEmpty else { return nil }
        return Doubt(
            brief: "\(indices.count) of the \(videos.count) scored videos may be \(kind)",
            examples: indices.prefix(2).map { models.count > 1 ? videos[$0].path : videos[$0].shown },
            patterns: patterns(excluding: indices, findings.flatMap(\.patterns).uniqued()))
    }

    /// Patterns that exclude the videos and no other video.
    private func patterns(excluding indices: [Int], _ candidates: [String]) -> [String] {
        let paths = videos.map { SelectedPath($0.path, below: $0.root) }
        let suspects = Set(indices)
        var remaining = suspects
        var chosen: [String] = []
        for pattern in candidates.prefix(Self.mostCandidates) where !remaining.isEmpty {
            let matched = Set(paths.indices.filter { paths[$0].matches(pattern) })
            guard matched.isSubset(of: suspects), !matched.isDisjoint(with: remaining) else { continue }
            chosen.append(pattern)
            remaining.subtract(matched)
        }
        return chosen + remaining.sorted().map { videos[$0].path }
    }

    private static let mostCandidates = 24
    private static let mostPatterns = 8

    /// Splits a text into runs of letters and runs of digits.
    private static func words(_ text: String) -> [String] {
        var words: [String] = []
        var previous: Character = " "
        for character in text {
            defer { previous = character }
            guard character.isLetter || character.isNumber else { continue }
            if character.isLetter ? previous.isLetter : previous.isNumber {
                words[words.count - 1].append(character)
            } else {
                words.append(String(character))
            }
        }
        return words
    }
}

// Ground truth beside predictions: `fox_gt` and `fox_pred`, `fox/gt` and `fox/pred`, `real/fox` and `virtual/fox`.
extension SuspectFiles {
    /// Words that hardly mean anything else in a file name.
    private static let truthWords: Set<String> = ["gt", "gts", "groundtruth", "truth"]
    /// Words that count only if a generated video has the same name without them.
    private static let realWords = truthWords.union([
        "real", "reals", "true", "target", "targets", "tgt", "ref", "refs", "reference", "references", "orig",
        "ori", "original", "originals", "source", "src", "input", "inputs", "cond", "condition", "driving",
    ])
    private static let generatedWords: Set<String> = [
        "pred", "preds", "predict", "predicted", "prediction", "predictions", "gen", "generated",
        "generation",
        "generations", "fake", "fakes", "virtual", "synthetic", "synth", "out", "output", "outputs", "result",
        "results", "sample", "samples", "sampled", "rec", "recon", "reconstruction", "reconstructed", "ours",
    ]

    /// Finds the videos whose paths have a *marker*, a word such as `gt` or `real`. A marker alone is not enough: the unmarked
    /// videos must have the same names, or many videos must be marked unmistakably.
    private func groundTruth(in model: Range<Int>) -> Finding {
        let words = model.map { Self.words(videos[$0].parts.joined(separator: "/").lowercased()) }
        // A word that all names have, or one inside a prompt, marks nothing.
        let shared = words.dropFirst().reduce(Self.realWords.intersection(words[0])) { $0.intersection($1) }
        let markers = model.map { index in
            videos[index].parts.flatMap { part in
                let partWords = Self.words(part)
                return part.contains(" ") ? Array(partWords.suffix(1)) : partWords
            }.last { Self.realWords.contains($0.lowercased()) && !shared.contains($0.lowercased()) }
        }
        let marked = markers.indices.filter { markers[$0] != nil }
        let others = markers.indices.filter { markers[$0] == nil }
        guard !marked.isEmpty, !others.isEmpty else { return Finding() }
        /// The words of a path without those for real and generated videos, so that `fox_gt` and `fox_pred` have the same key.
        func key(_ words: [String]) -> [String] {
            words.filter {
                !Self.realWords.contains($0) && !Self.generatedWords.contains($0) && $0 != "ground"
            }
        }
        let markedKeys = Set(marked.map { key(words[$0]) })
        let counterpartKeys = others.compactMap { index in
            let unseeded = FileName.withoutSeed(videos[model.lowerBound + index].parts.joined(separator: "/"))
            return [key(words[index]), key(Self.words(unseeded.lowercased()))].first(
                where: markedKeys.contains)
        }
        let twins = Set(counterpartKeys)
        let mostHaveCounterparts = 2 * counterpartKeys.count > others.count
        let areOthersGenerated = others.allSatisfy { !Self.generatedWords.isDisjoint(with: words[$0]) }
        // At least a tenth of the videos.
        let areManyMarked = marked.count > 1 && 10 * marked.count >= model.count
        var finding = Finding()
        for index in marked {
            let video = videos[model.lowerBound + index]
            guard let marker = markers[index] else { continue }
            let isFolder = video.parts.dropLast().contains(marker)
            let hasCounterpart = mostHaveCounterparts && twins.contains(key(words[index]))
            let hasClearMarker =
                Self.truthWords.contains(marker.lowercased()) || isFolder && areOthersGenerated
            guard hasCounterpart || areManyMarked && hasClearMarker else { continue }
            finding.indices.append(model.lowerBound + index)
            if finding.patterns.count < Self.mostCandidates {
                finding.patterns = (finding.patterns + Self.patterns(for: marker, in: video)).uniqued()
            }
        }
        return finding
    }

    /// Patterns for names with a word in the same place, narrow ones first.
    private static func patterns(for word: String, in video: Video) -> [String] {
        guard let part = video.parts.last(where: { words($0).contains(word) }),
            let range = part.range(of: word, options: .backwards)
        else { return [] }
        if part == word { return [word] }
        func separator(_ character: Character?) -> String {
            character.flatMap { "_-. ".contains($0) ? String($0) : nil } ?? ""
        }
        let before = part[..<range.lowerBound]
        let after = part[range.upperBound...]
        return [
            (before.isEmpty ? "" : "*" + separator(before.last)) + word
                + (after.isEmpty ? "" : separator(after.first) + "*")
        ]
    }
}

// Parts of a video that is there as a whole: `split_clip/fox/fox_000` or `fox_part1` beside `fox`.
extension SuspectFiles {
    private static let partWords: Set<String> = [
        "part", "parts", "partial", "split", "splits", "chunk", "chunks", "seg", "segment", "segments",
        "scene", "section", "sections", "clip", "tmp", "temp",
    ]

    private func parts(in model: Range<Int>) -> Finding {
        let wholes = Dictionary(grouping: model) { videos[$0].name }
        var finding = Finding()
        for index in model {
            let video = videos[index]
            let folders = video.parts.dropLast()
            // The whole video has the name of the part's folder, or the beginning of the part's own name.
            // That beginning ends at one of the last three separators.
            let ends = video.name.indices.dropFirst().filter { "_-. ".contains(video.name[$0]) }.suffix(3)
            let names = ends.reversed().map { String(video.name[..<$0]) } + folders.suffix(1)
            for name in names {
                guard
                    let whole = wholes[name]?.first(where: {
                        folders.starts(with: videos[$0].parts.dropLast())
                    })
                else { continue }
                let extraWords = Self.words(String(video.name.trimmingPrefix(name)))
                let between = folders.dropFirst(videos[whole].parts.count - 1)
                func isPartWord(_ word: String) -> Bool { Self.partWords.contains(word.lowercased()) }
                guard whole != index, !extraWords.isEmpty,
                    extraWords.allSatisfy({ Int($0) != nil || isPartWord($0) })
                else {
                    continue
                }
                let folder = between.first { $0 != name && Self.words($0).contains(where: isPartWord) }
                let word = extraWords.first(where: isPartWord)
                guard folder != nil || word != nil else { continue }
                finding.indices.append(index)
                if finding.patterns.count < Self.mostCandidates {
                    let patterns = folder.map { [$0] } ?? word.map { Self.patterns(for: $0, in: video) } ?? []
                    finding.patterns = (finding.patterns + patterns).uniqued()
                }
                break
            }
        }
        return finding
    }
}

// A video that was saved again after each section, as FramePack does: `job_10`, `job_19`, `job_28`.
extension SuspectFiles {
    private struct Copy {
        var index: Int
        /// The path without its last number.
        var job: String
        var number: Int
        /// The end of its name, such as `_19`.
        var ending: String
    }

    /// Finds such copies. The numbers could also be seeds or samples, so the files must grow, and the frames of two must agree.
    private func unfinishedCopies(in model: Range<Int>) -> Finding {
        let copies = model.compactMap { index -> Copy? in
            let video = videos[index]
            let digits = String(video.name.reversed().prefix(while: \.isNumber).reversed())
            let stem = video.name.dropLast(digits.count)
            guard stem.count > 1, let number = Int(digits), let last = stem.last else { return nil }
            let job = (video.parts.dropLast() + [String(stem)]).joined(separator: "/")
            return Copy(index: index, job: job, number: number, ending: "\(last)\(digits)")
        }
        let jobs = copies.twins(by: \.job).map { $0.sorted { $0.number < $1.number } }
        let growing = jobs.filter(isGrowing)
        let doMostJobsGrow = 2 * growing.count > jobs.count
        guard let firstJob = growing.first, doMostJobsGrow else { return Finding() }
        let shorter = firstJob[0]
        let longer = firstJob[1]
        // A single series with consecutive numbers is more likely one of samples that happen to grow.
        guard growing.count > 1 || longer.number - shorter.number > 1 else { return Finding() }
        // `compared` remembers the result of the test under the given phrase.
        let isExtended = DuplicateVideos.compared(
            videos[shorter.index].path, videos[longer.index].path, "is extended by", Self.isExtended)
        guard isExtended == true else { return Finding() }
        let unfinished = growing.flatMap { $0.dropLast() }
        return Finding(
            indices: unfinished.map(\.index),
            patterns: unfinished.sorted { $0.number < $1.number }.map { "*" + $0.ending }.uniqued())
    }

    /// Whether each file is larger than the one before, and the last is over 30% larger than the first.
    private func isGrowing(_ copies: [Copy]) -> Bool {
        var sizes: [Int] = []
        for copy in copies {
            guard let size = byteCount(of: copy.index), size > sizes.last ?? 0 else { return false }
            sizes.append(size)
        }
        return 10 * sizes[sizes.count - 1] > 13 * sizes[0]
    }

    /// Whether a longer video begins or ends with a shorter one, judged by the shorter one's last frame.
    private static func isExtended(_ shorter: String, by longer: String) throws -> Bool {
        let short = try VideoReader(path: shorter)
        let long = try VideoReader(path: longer)
        var shortEnd: RGBImage?
        var sameMoment: RGBImage?
        while let frame = try short.next() {
            shortEnd = frame
            sameMoment = try long.next()
        }
        var longEnd: RGBImage?
        while let frame = try long.next() { longEnd = frame }
        guard let shortEnd, let sameMoment, let longEnd else { return false }
        // The change that compressing a frame twice causes, in 8-bit values.
        let compression = 3.0
        return [sameMoment, longEnd].contains { frame in
            frame.width == shortEnd.width && frame.height == shortEnd.height
                && frame.meanAbsoluteDifference(to: shortEnd) <= compression
        }
    }
}

// A video that shows the others side by side: `sample.gif` beside the folder `sample`, or one with much larger frames.
extension SuspectFiles {
    /// More videos of another size are a part of the test set, not a stray file.
    private static let mostSheets = 2
    /// How many ordinary videos a large one is compared with.
    private static let comparedVideos = 3

    private func contactSheets(in model: Range<Int>) -> Finding {
        let folders = Dictionary(grouping: model) { videos[$0].parts.dropLast().joined(separator: "/") }
        // The videos that are named like a folder of several videos. They count only if they are at most a third of all.
        let named = model.filter { folders[videos[$0].parts.joined(separator: "/")]?.count ?? 0 > 1 }
        let areFew = named.count * 3 <= model.count && named.count <= Self.mostSheets
        return Finding(indices: ((areFew ? named : []) + oversized(in: model)).uniqued())
    }

    /// Returns the few videos whose frames are much larger than those of the videos of median file size. To save time, it opens
    /// only files that are nearly twice (1.9 times) as large as the median.
    private func oversized(in model: Range<Int>) -> [Int] {
        guard model.count > Self.comparedVideos else { return [] }
        let bytes = Dictionary(uniqueKeysWithValues: model.map { ($0, byteCount(of: $0) ?? 0) })
        let sorted = model.sorted { bytes[$0, default: 0] < bytes[$1, default: 0] }
        let middle = (sorted.count - 1) / 2
        let ordinary = sorted[(middle - 1)...].prefix(Self.comparedVideos)
        let minimumBytes = max(1, 19 * bytes[sorted[middle], default: 0] / 10)
        let larger = sorted.suffix(Self.mostSheets + 1).filter { index in
            bytes[index, default: 0] >= minimumBytes
                && ordinary.allSatisfy {
                    DuplicateVideos.compared(
                        videos[index].path, videos[$0].path, "has larger frames than", Self.hasLargerFrames)
                        == true
                }
        }
        return larger.count <= Self.mostSheets ? larger : []
    }

    /// Whether the frames of a video have at least one and a half times as many pixels as those of another.
    private static func hasLargerFrames(_ path: String, than other: String) throws -> Bool {
        func area(of file: String) throws -> Int {
            let properties = try MediaDecoder().head(of: file).properties
            return properties.width * properties.height
        }
        return try 2 * area(of: path) >= 3 * area(of: other)
    }

    private func byteCount(of index: Int) -> Int? {
        FileStamp(path: videos[index].path)?.size
    }
}
