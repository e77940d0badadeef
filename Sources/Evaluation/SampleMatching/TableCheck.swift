import Benchmarks
import Files
import Media

/// Checks a table of videos against their first frames, and corrects the guesses that they contradict.
///
/// Each row has *links* from its video to a sample, a prompt, an image and a reference video. A link that follows only from a
/// number or a position is a *guess*. Suppose that a generator numbers its finished videos, and that job 3 failed, so that
/// `3.mp4` was made from `4.png`. The names pair it with `3.png`, but its first frame shows `4.png`. That is recorded as a
/// `Fault`, and the row in `corrected` is moved to the right sample.
///
/// `compare` checks one model. A guess that the frame agrees with is confirmed. If one guess is wrong, all guesses of that model
/// are doubted, and the frames decide them. `advice` then offers the corrected table to the user.
package struct TableCheck {
    package typealias Link = VideoRow.Link

    /// How the files are read.
    package struct Reader {
        /// The part of a model's frames that the user has chosen to score.
        package var crop: (_ model: String) -> FrameCrop? = { _ in nil }
        /// The frame of the reference video that a model's videos start with, according to the user.
        package var offset: (_ model: String) -> Int = { _ in 0 }
        /// Calls `read`, unless the file is known to crash the decoder.
        package var decode:
            @Sendable (_ path: String, _ content: String?, _ read: () throws -> RGBImage) throws -> RGBImage =
                {
                    _, _, read in try read()
                }

        package init() {}

        func source(_ path: String, frame: Int = 0, crop: FrameCrop? = nil) -> FirstFrames.Source {
            let content = try? FileHash.of(path)
            var source = FirstFrames.Source(
                path: path, content: "\(content ?? path) \(frame) \(crop?.description ?? "")"
            ) { [decode] in
                try decode(path, content) {
                    guard frame > 0 else { return try MediaDecoder().image(at: path) }
                    return try VideoReader(path: path).frame(frame)
                }
            }
            source.crop = { try $0.cropped(to: crop, of: path) }
            return source
        }
    }

    /// A video whose first frame shows something other than its row says.
    package struct Fault {
        package var row: VideoTable.Row
        package var link: Link
        package var isGuess: Bool
        var found: String
        /// The file that it should start like, or nil if its name matched none.
        package var expected: String?

        var text: String { "\(row.video) starts like \(found)" + (expected.map { ", not like \($0)" } ?? "") }
    }

    /// A sample that videos may start from.
    struct Candidate {
        var sample: Sample
        var source: FirstFrames.Source
    }

    /// The given table, with the guesses that were confirmed.
    package internal(set) var table: VideoTable
    /// The same rows, with the wrong guesses replaced by what the frames show.
    var corrected: VideoTable
    package private(set) var faults: [Fault] = []
    package var hasWrongGuesses: Bool { faults.contains(where: \.isGuess) }
    /// The models whose videos have exactly the names of the inputs.
    private var namedLikeInputs: Set<String> = []
    /// The contradicted guesses, and the videos that only their frames match.
    package var correctable: [Fault] { faults.filter { $0.isGuess || $0.expected == nil } }
    /// The first comparison that recognised each row's video, or else the first at all.
    var starts: [Int: FirstFrames.Start] = [:]
    /// The videos that start from their own input image or reference video.
    private var videosMatchingOwnInput: Set<String> = []
    /// The first row of the same model that has the same first frame, for each row.
    var twins: [Int: Int] = [:]
    /// Whether the videos that were guessed to be seeds of one sample start like those of all other samples.
    package internal(set) var refutesSeeds = false
    /// A description of what the first frames were compared with, such as `the input images`.
    var evidence: String?
    var hasTestSet = false
    /// The files whose numbers the guessed prompts of a correction follow.
    var promptOrder = "videos"
    let reader: Reader
    let frames = FirstFrames()

    package init(_ table: VideoTable, reader: Reader = Reader()) {
        self.table = table
        corrected = table
        self.reader = reader
    }

    /// Whether the user has stated the samples, or all names are equal. First frames then give only a warning.
    package var areSamplesSettled: Bool {
        let names = table.models.map { modelRows in Set(modelRows.map { table.rows[$0].name }) }
        return names.count > 1 && Set(names).count == 1
            || table.rows.allSatisfy { $0.statesSample || namedLikeInputs.contains($0.model) }
    }

    /// Returns the first frames of some rows, which must belong to one model.
    func videos(_ rows: [Int]) -> [FirstFrames.Source] {
        let crop = rows.first.flatMap { reader.crop(table.rows[$0].model) }
        return rows.map { reader.source(table.rows[$0].video, crop: crop) }
    }

    /// The outcome of checking the first frames of one model.
    struct Verdict {
        /// The index of the candidate that each row belongs to.
        var owners: [Int: Int] = [:]
        /// The rows whose match by name is not trusted. If the frames give such a row no candidate, it is undecided.
        var doubted: [Int] = []
        var isRecognised = false
    }

    /// Compares first frames with candidates, and records the confirmed guesses and the faults.
    ///
    /// - Parameter rows: the rows of one model.
    /// - Parameter assignments: the candidate that each row was matched with by name.
    /// - Parameter review: may withdraw contradictions.
    mutating func compare(
        _ rows: [Int], _ link: Link, assignments: [Int?], with candidates: [Candidate],
        review: (inout [FirstFrames.Start]) throws -> Void = { _ in }
    ) throws -> Verdict {
        // With an offset, videos do not start with the input image itself, so the margin is that of unrelated images.
        let margin =
            reader.offset(table.rows[rows[0]].model) != 0 ? FirstFrames.unrelatedImage : FirstFrames.margin
        var rowStarts = try frames.starts(
            of: videos(rows), assignments: assignments, among: candidates.map(\.source), margin: margin)
        try review(&rowStarts)
        noteIfNamedLikeInputs(rows, link, candidates)

        // If most videos fit several candidates, these are probably the seeds of another model that were taken for samples.
        // The frames then cannot replace the names, because most rows would stay undecided.
        let doMostFitSeveral = 2 * rowStarts.count { $0.fits.count > 1 } > rowStarts.count
        let areSeedsUnread = link == .sample && !hasTestSet && doMostFitSeveral
        let framesReplaceNames = !areSeedsUnread && assignments.allSatisfy { $0 == nil }

        let findings = recordFaults(
            of: rows, link, starts: rowStarts, assignments: assignments, candidates,
            framesReplaceNames: framesReplaceNames)

        // A doubted row gets the candidate that its frame shows. Any other keeps its own, confirmed if the frame agrees.
        var verdict = Verdict(isRecognised: rowStarts.contains { !$0.fits.isEmpty })
        for (index, (shown, assigned)) in zip(rows, zip(findings.shownCandidates, assignments)) {
            let dependsOnGuesses = framesReplaceNames || isGuess(link, of: index)
            let isDoubted = findings.strays.contains(index) || findings.hasWrongGuess && dependsOnGuesses
            verdict.owners[index] = isDoubted ? shown : assigned
            if isDoubted { verdict.doubted.append(index) }
            guard !isDoubted, shown != nil, shown == assigned else { continue }
            confirm(link, of: index)
            if link != .sample { videosMatchingOwnInput.insert(table.rows[index].video) }
        }
        return verdict
    }

    /// Whether a row's link is a guess or is missing.
    private func isGuess(_ link: Link, of index: Int) -> Bool {
        [nil, .guessed].contains(table.rows[index].origin(link))
    }

    private mutating func noteIfNamedLikeInputs(_ rows: [Int], _ link: Link, _ candidates: [Candidate]) {
        // Otherwise the candidates are another model's videos, not inputs.
        guard hasTestSet || link != .sample else { return }
        let inputNames = candidates.map {
            hasTestSet ? $0.sample.id.fileName : $0.source.path.fileName.withoutEnding
        }
        if rows.map({ table.rows[$0].name.fileName }).sorted() == inputNames.sorted() {
            namedLikeInputs.insert(table.rows[rows[0]].model)
        }
    }

    /// What the first frames of one model's rows show.
    private struct Findings {
        /// For each row, the only candidate that its frame fits; nil if there are none or several.
        var shownCandidates: [Int?] = []
        var hasWrongGuess = false
        /// The rows that have no match by name, but whose frame shows a sample that lacks a video. They cast no doubt on the
        /// other names.
        var strays: Set<Int> = []
    }

    /// Records a fault for each row whose frame contradicts its name, or gives it a candidate where its name gave none.
    ///
    /// - Parameter framesReplaceNames: whether no name has matched, so that the frames alone assign the candidates.
    private mutating func recordFaults(
        of rows: [Int], _ link: Link, starts rowStarts: [FirstFrames.Start], assignments: [Int?],
        _ candidates: [Candidate], framesReplaceNames: Bool
    ) -> Findings {
        var findings = Findings()
        let videoCounts = Dictionary(grouping: assignments.compactMap(\.self), by: \.self).mapValues(\.count)
        let mostVideos = videoCounts.values.max() ?? 0
        for (index, (start, assigned)) in zip(rows, zip(rowStarts, assignments)) {
            let row = table.rows[index]
            // Several samples may have one image. A prompt that is no guess tells them apart.
            let usesPrompt = start.fits.count > 1 && !isGuess(.prompt, of: index)
            let fits = start.fits.filter { !usesPrompt || candidates[$0].sample.prompt == row.sample.prompt }
            findings.shownCandidates.append(fits.count == 1 ? fits[0] : nil)
            if starts[index] == nil || starts[index]?.fits == [] && !fits.isEmpty { starts[index] = start }

            let isContradicted = start.rivalDistance != nil
            let isReassignable = row.origin(link) != .stated && !row.sample.id.hasPrefix(Self.undecided)
            let isMatchedByFrameAlone = assigned == nil && fits.count == 1 && isReassignable
            // A gap is a candidate with fewer videos than another has.
            let fillsGap =
                isMatchedByFrameAlone && (hasTestSet || link == .image)
                && videoCounts[fits[0], default: 0] < mostVideos
            guard isContradicted || isMatchedByFrameAlone && framesReplaceNames || fillsGap else { continue }

            // A video that fills a gap is no stray if a guess has given it the prompt of a different sample.
            let isStray =
                fillsGap
                && (row.origin(.prompt) != .guessed
                    || [nil, row.sample.prompt].contains(candidates[fits[0]].sample.prompt))
            if isStray {
                findings.strays.insert(index)
            } else if isMatchedByFrameAlone || isGuess(link, of: index) {
                findings.hasWrongGuess = true
            }
            faults.append(
                Fault(
                    row: row, link: link, isGuess: isGuess(link, of: index) && !isStray,
                    found: candidates[start.fits[0]].source.path,
                    expected: assigned.map { candidates[$0].source.path }))
        }
        return findings
    }

    mutating func confirm(_ link: Link, of index: Int) {
        guard table.rows[index].origin(link) == .guessed else { return }
        table.rows[index].sample.row.origins[link] = .frames
        corrected.rows[index].sample.row.origins[link] = .frames
    }

    /// The prefix of the id of a video whose sample the frames do not show.
    package static let undecided = "undecided/"

    /// Gives a video another sample's row, except for the cells that were no guesses.
    mutating func move(_ index: Int, to owner: Sample?) {
        let row = table.rows[index]
        var sample = owner ?? Sample(id: "\(Self.undecided)\(index + 1)", category: row.sample.category)
        if sample.category == Manifest.defaultCategory { sample.category = row.sample.category }
        sample.video = row.video
        sample.framesPerSecond = row.sample.framesPerSecond
        sample.row.origins[.sample] = owner == nil ? .guessed : .frames
        sample.row.origins[.image] = .frames
        for link in [Link.prompt, .image, .reference] where [.name, .stated].contains(row.origin(link)) {
            sample.link(link, to: row.sample[link], row.origin(link))
        }
        corrected.rows[index].sample = sample
    }

    /// The table according to the first frames. A moved video gets a seed that its new sample lacks: if most samples have the
    /// seeds 0 and 1, and this one only 0, it gets 1. Failing that, videos with equal seeds are renumbered from 0.
    package var correction: VideoTable {
        var rows = corrected.rows.filter(\.hasSample)
        let misplaced = Set(correctable.map(\.row.video))
        for model in VideoTable(rows).models {
            let samples = model.grouped { rows[$0].sample.id }
            let seeds = samples.map { videos in Set(videos.map { rows[$0].seed }) }
            let usualSeeds = seeds.grouped(by: \.self).max { $0.count < $1.count }?[0] ?? []
            for (videos, sampleSeeds) in zip(samples, seeds) {
                let moved = videos.filter { misplaced.contains(rows[$0].video) }
                let unusedSeeds = usualSeeds.subtracting(
                    videos.filter { !moved.contains($0) }.map { rows[$0].seed })
                if sampleSeeds != usualSeeds, videos.count == usualSeeds.count,
                    unusedSeeds.count == moved.count
                {
                    for (index, seed) in zip(moved, unusedSeeds.sorted()) { rows[index].seed = seed }
                } else if sampleSeeds.count < videos.count {
                    for (seed, index) in videos.enumerated() { rows[index].seed = seed }
                }
            }
        }
        return VideoTable(rows)
    }

    /// The given table without the guessed inputs that the correction changes. Once written, these would count as stated.
    package var uncontradicted: VideoTable {
        guard hasWrongGuesses else { return table }
        var rows = table.rows
        for (index, row) in rows.enumerated() {
            for link in [Link.prompt, .image, .reference]
            where row.origin(link) == .guessed && row.sample[link] != corrected.rows[index].sample[link] {
                rows[index].sample.link(link, to: nil, nil)
            }
        }
        return VideoTable(rows)
    }

    /// Says what is wrong with some guesses, and how to go on; nil if there is nothing to correct.
    ///
    /// - Parameter save: writes the corrected table, and returns its path; nil in a dry run.
    /// - Parameter use: says what to do with the table at a path.
    package func advice(saving save: (VideoTable) throws -> String?, use: (String) -> String) throws
        -> String?
    {
        let faults = correctable
        guard !faults.isEmpty else { return nil }
        let example = faults[faults.count / 2]
        let count = "\(Set(faults.map(\.row.video)).count) of \(CountText.text(table.rows.count, "video"))"
        let problem =
            example.expected == nil
            ? "\(count) can be matched by their first frames, but not by their names"
            : "the first frames of \(count) contradict what was guessed from their names"
        let text = "\(problem): \(example.text). "
        let correction = correction
        guard let path = try save(correction) else {
            return text + "Without --dry-run, a corrected table of the videos is written"
        }

        let undecidedCount = correction.rows.count { $0.sample.id.hasPrefix(Self.undecided) }
        var parts = ["A corrected table was written"]
        if undecidedCount > 0 {
            parts.append(
                "fill in the \(CountText.text(undecidedCount, "row")) whose sample is “\(Self.undecided)…”, which would stay unpaired"
            )
        }
        let hasLostPrompts = zip(table.rows, corrected.rows).contains {
            $0.sample.prompt != nil && $1.sample.prompt == nil && !$1.sample.id.hasPrefix(Self.undecided)
        }
        if hasLostPrompts {
            parts.append(
                "fill in its empty prompts, because the list does not say which image each belongs to")
        } else if correction.rows.contains(where: { $0.origin(.prompt) == .guessed }) {
            parts.append("check its prompts, which follow the numbers of the \(promptOrder)")
        }
        let series = correction.series
        if series.count > table.series.count,
            let sparseSeries = series.first(where: { 2 * $0.count < series[0].count })
        {
            let row = correction.rows[sparseSeries[0]]
            let repeats = correction.rows.filter { $0.model == row.model && $0.sample.id == row.sample.id }
            parts.append(
                "a repeated job, such as \(repeats.suffix(2).map(\.video).joined(separator: " and ")), gives a sample a seed that the "
                    + "others lack, so keep one row, with the lower seed")
        }
        return text + parts.joined(separator: "; ") + ". " + use(path)
    }

    /// The videos of a model whose links their frames contradict; nil if there are none.
    ///
    /// - Parameter includesGuesses: false if no result depends on the guessed links.
    package func wrongStarts(of model: String, includesGuesses: Bool) -> WrongStarts? {
        let contradicted = faults.filter { $0.expected != nil && (includesGuesses || !$0.isGuess) }
        // A video that starts from its own input is not at fault for differing from another model's; the other is misnamed.
        let ownFaults = contradicted.filter {
            $0.row.model == model && !($0.link == .sample && videosMatchingOwnInput.contains($0.row.video))
        }.uniqued(by: \.row.video)
        guard let first = ownFaults.first else { return nil }
        let warning =
            "\(ownFaults.count) of \(CountText.text(table.rows.count { $0.model == model }, "video")) of \(model) "
            + "\(ownFaults.count == 1 ? "shows" : "show") another sample in the first frame "
            + "(\(first.text)). Correct the names or the manifest."
        return WrongStarts(samples: ownFaults.map(\.row.sample.id).uniqued(), warning: warning)
    }
}

/// The videos of a model that do not start from the input images of their samples.
package struct WrongStarts: Sendable {
    package var samples: [String]
    /// The warning for the report of every run that uses these videos.
    package var warning: String
}
