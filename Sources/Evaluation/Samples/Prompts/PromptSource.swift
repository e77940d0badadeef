import Files
import Foundation

/// Reads prompts from a file, a folder or a wildcard, and gives them to the samples of a test set or to finished videos.
///
/// Prompts are matched by name if the file has names. Otherwise, line n of `prompts.txt` belongs to the file on line n of a
/// `videos.txt` or `images.txt` next to it. Without such a list, lines are looked for in the videos' names, or given to
/// numbered videos in order.
///
/// For example, the line `fox: a fox runs` gives `fox_seed0.mp4` its prompt by name, and the plain line `a fox runs` gives it to
/// `a_fox_runs.mp4`. There are two steps. `assign` tries the possible *readings* of the file (each column as the key, or plain
/// lines), and returns the one that fits the samples. `give` then copies each matched row into its sample. An ambiguous file
/// raises a *question*: an error that proposes options.
struct PromptSource {
    let file: String
    let choice: SampleMatching.Choice?
    let options: InputOptions

    init(file: String, by choice: SampleMatching.Choice? = nil, options: InputOptions) {
        self.file = file
        self.choice = choice
        self.options = options
    }

    /// Takes the value of `--prompts`. Throws: `TestSetError.unreadable` if there is no such file.
    init(named file: String, by choice: SampleMatching.Choice?, options: InputOptions) throws {
        guard
            PathKind(at: file) != nil || file == InputOptions.promptsInFileNames
                || PromptFiles.isWildcard(file)
        else {
            throw TestSetError.unreadable(file: file, reason: "no such file")
        }
        self.init(file: file, by: choice, options: options)
    }

    var meansFileNames: Bool { file == InputOptions.promptsInFileNames && PathKind(at: file) == nil }

    var files: PromptFiles { get throws { try PromptFiles(file, options: options) } }

    /// Whether it is one text file, whose lines may be plain prompts.
    private var isList: Bool { file.fileEnding == "txt" && !PromptFiles.isWildcard(file) }

    /// The list beside a text file that names the file of each line; nil if there is none.
    func nameList(for samples: [Sample]) -> String? {
        let areImages = samples.allSatisfy { $0.video == nil }
        let lists = (areImages ? ["images.txt", "image.txt"] : []) + ["videos.txt"]
        guard isList, !lists.contains(file.fileName) else { return nil }
        return lists.map(file.resolving).first { PathKind(at: $0) != nil }
    }

    /// Returns the noun that messages use for the samples.
    private static func noun(for samples: [Sample]) -> String {
        samples.allSatisfy { $0.video == nil } ? "image" : "video"
    }

    /// Makes a prompt of a file name: `307_a box slides` and `a_box_slides` both give “a box slides”.
    ///
    /// - Parameter field: the value of a pattern's `{sample}`. It is used instead if it has most of the name's letters.
    static func prompt(inNameOf sample: Sample, field: String = "") -> String {
        let whole = (sample.file ?? sample.id).fileName.withoutEnding
        let isField = 2 * field.count(where: \.isLetter) > whole.count(where: \.isLetter)
        let name = (isField ? field : whole).replacing(#/^[0-9]+[_.-]+/#, with: "")
        return (name.contains(" ") ? name : name.replacing("_", with: " ")).trimmed
    }

    /// Gives some finished videos their prompts.
    ///
    /// - Parameter excluded: videos that the user has left out. The file may still have a line for each of them.
    /// - Throws: `TestSetError` when none can be given. The answers to a question have been tried.
    func give(to videos: inout [Sample], _ indices: [Int], besides excluded: [Sample] = []) throws
        -> MatchReport
    {
        do {
            return try give(to: &videos, indices, besides: excluded, isTestSet: false)
        } catch TestSetError.question(let question) {
            let all = indices.map { videos[$0] }
            let tried = question.tried(counting: Self.noun(for: all)) { changes in
                var changed = options
                changed.match = choice
                changed = changed.applying(changes)
                var trial = all.filter { changed.selects($0.file ?? $0.id, below: ".") }
                let source = PromptSource(file: file, by: changed.match, options: changed)
                _ = try source.give(to: &trial, Array(trial.indices), besides: excluded, isTestSet: false)
                return trial
            }
            throw TestSetError.question(tried)
        }
    }

    /// Gives the samples of a test set their prompts. The caller tries the answers to a question.
    ///
    /// - Parameter matched: is called with the position of each sample that has a row.
    func give(
        toInputs samples: inout [Sample], besides excluded: [Sample],
        matched: (Int, PromptTable.Entry, PromptReading) -> Void
    ) throws -> MatchReport {
        let report = try give(
            to: &samples, Array(samples.indices), besides: excluded, isTestSet: true, matched: matched)
        try requireNoListAsCaption(of: samples)
        return report
    }

    private func give(
        to samples: inout [Sample], _ indices: [Int], besides excluded: [Sample], isTestSet: Bool,
        matched: (Int, PromptTable.Entry, PromptReading) -> Void = { _, _, _ in }
    ) throws -> MatchReport {
        var videos = indices.map { samples[$0] }
        let assignment: PromptAssignment
        do {
            assignment = try assign(to: videos)
        } catch let error as TestSetError {
            videos += excluded
            guard !excluded.isEmpty, let whole = try? assign(to: videos) else { throw error }
            assignment = whole
        }
        try requireUseOfLines(assignment, by: videos, besides: excluded, isTestSet: isTestSet)
        let reading = assignment.reading
        let rows = assignment.matching.pairs.map { _, row in row }
        let areRowsShared = Set(rows).count < rows.count
        let origins = assignment.matching.origins(of: videos.map(\.id), by: choice)
        // If a prompt was found in a video's name and several rows have it, only the prompt is certain, not the row.
        let areFoundByPrompt = reading.kind == .none && assignment.matching.rule != .order
        let sharedPrompts = areFoundByPrompt ? reading.promptsOfSeveralSamples : []
        let isGuess = options.takesWholeRows && assignment.matching.rule?.isExact == false
        let rowsByPrompt = Dictionary(grouping: reading.entries.indices) { reading.entries[$0].prompt }
        let folders = reading.kind == .none ? nil : CategoryFolders(of: videos, reading)
        for (index, var (partners, origin)) in zip(indices, zip(assignment.matching.partners, origins)) {
            // If rows were matched by a guess and the video has a caption file, the only row with that caption is its row.
            if isGuess, samples[index].row.origins[.prompt] != .guessed, let caption = samples[index].prompt,
                let promptRows = rowsByPrompt[caption], promptRows.count == 1
            {
                partners = promptRows
                origin = .name
            }
            // A row of another category than the video's folder is not its row.
            partners.removeAll { row in
                let entry = reading.entries[row]
                return folders?.isForeign(
                    samples[index].id, to: try? entry.record?.category(), cell: entry.name ?? "") == true
            }
            if partners.count == 1 {
                var entry = reading.entries[partners[0]]
                let isRowUnknown = sharedPrompts.contains(entry.prompt)
                // Videos that share a row are probably seeds of one sample. They get a group, which tests count as one unit.
                if samples[index].group == nil || PresumedGroup.isLabel(samples[index].group) {
                    let row = [entry.name, entry.prompt].compactMap(\.self).joined(separator: ": ")
                    let isRelated =
                        areRowsShared && samples[index].video != nil && !(isRowUnknown && entry.image != nil)
                    samples[index].group = isRelated ? PresumedGroup.label(row) : nil
                }
                if isRowUnknown { entry = .init(prompt: entry.prompt) }
                // A table may have only categories.
                if !entry.prompt.isEmpty || entry.record == nil {
                    samples[index].prompt = entry.prompt
                    samples[index].promptSource = reading.promptColumn
                    samples[index].promptIssue = nil
                }
                matched(index, entry, reading)
                if options.takesWholeRows {
                    // A stated column wins over the folder.
                    if options.columns[.category] != nil {
                        samples[index].category = Manifest.defaultCategory
                    }
                    entry.complete(&samples[index], from: file, origin: origin)
                }
            } else if partners.count > 1, samples[index].prompt == nil {
                guard !isTestSet else {
                    throw TestSetError.definition(
                        file: file,
                        reason:
                            "several prompts fit \(samples[index].id); write its whole name beside one of them"
                    )
                }
                samples[index].promptIssue = "\(file): several prompts fit this \(Self.noun(for: videos))"
            }
        }
        var report = MatchReport(
            assignment.matching, source: file, use: .prompts, videos: videos.map(\.id),
            files: reading.entries.map { $0.name ?? $0.prompt })
        report.owner = Self.noun(for: videos)
        report.remarks = try remarks(on: reading) + [reading.remark].compactMap(\.self)
        if options.takesWholeRows, let warning = reading.promptWarning { report.remarks.append(warning) }
        if assignment.matching.rule == .order, let remark = Self.remark(onOrderOf: videos.map(\.id)) {
            report.remarks.append(remark)
        }
        return report
    }

    /// The one line of `cat/prompt.txt`, which holds for all videos of that folder, as on a project page. nil for other files,
    /// and if the line names one of the videos. A record such as `cat/prompt.json` may have it in a field.
    func sharedPrompt(of videos: [Sample], isOfCategory: Bool = false) -> String? {
        if ManifestText.isTable(file), file.fileName.withoutEnding.lowercased() == "prompt" {
            return try? Caption.prompt(in: file, options)
        }
        guard videos.count > 1, file.fileName.lowercased() == "prompt.txt" || isOfCategory,
            let lines = try? Self.lines(file),
            (try? namesVideos(videos)) == false
        else { return nil }
        let prompts = lines.filter { !$0.isEmpty && !PromptLine.isComment($0) }
        return prompts.count == 1 ? prompts[0] : nil
    }

    /// Whether the file has a column with the names of the videos.
    func names(_ videos: [Sample]) -> Bool {
        guard let assignment = try? assign(to: videos) else { return false }
        return assignment.reading.column != nil
    }

    func assign(to samples: [Sample]) throws -> PromptAssignment {
        if let list = nameList(for: samples), try !namesVideos(samples) {
            let names = try Self.lines(list)
            let prompts = try Self.lines(file)
            guard names.count == prompts.count else {
                throw TestSetError.definition(
                    file: file,
                    reason:
                        "has \(CountText.text(prompts.count, "line")), but \(list.fileName) has "
                        + "\(names.count); expected one prompt per \(Self.noun(for: samples)), each on its own line"
                )
            }
            return try best(of: [PromptReading(names: names, prompts: prompts)], for: samples, by: nil)
        }
        do {
            return try assignRows(to: samples)
        } catch let error as TestSetError where isList {
            guard try !namesVideos(samples), try !Self.lines(file).allSatisfy(Self.beginsWithName) else {
                throw error
            }
            return try assignLines(to: samples)
        }
    }

    /// Matches rows by category, by similar names, or by exact names as for a test set, whichever covers more videos.
    private func assignRows(to videos: [Sample]) throws -> PromptAssignment {
        let readings = Result { try PromptTable(file: file, options: options).readings }
        let similar = Result { try best(of: readings.get(), for: videos, by: choice) }
        let found = try? similar.get()
        let isByNames =
            found?.matching.rule?.isExact == true && found?.reading.kind != PromptReading.Kind.none
        if choice != .order,
            let ofCategories = PromptReading(categoriesIn: (try? readings.get()) ?? [], of: videos),
            !isByNames || ofCategories.entries.count > found?.count ?? 0
        {
            return try best(of: [ofCategories], for: videos, by: .name)
        }
        guard options.takesWholeRows, choice != .order else { return try similar.get() }
        let tellsRowsApart = found?.reading.repeatsMoments == true || found?.reading.conflict != nil
        let tables = try files.tables
        let isComplete = found?.count == videos.count && !tellsRowsApart
        if let found, isComplete, found.matching.rule == .name, tables.count <= 1 { return found }
        guard let named = try PromptReading(rowsOf: tables, naming: videos, options: options) else {
            return try similar.get()
        }
        if let found {
            // Both similar names (`found`) and exact names (`named`) match. The one with more rows wins. A tie goes to the
            // similar names, which also reveal seeds, unless they may have chosen wrong rows.
            let prompts = Dictionary(named.entries.map { ($0.name, $0.prompt) }) { first, _ in first }
            let isContradicted = found.matching.pairs.contains { video, row in
                guard let prompt = prompts[videos[video].id], !prompt.isEmpty else { return false }
                return prompt != found.reading.entries[row].prompt
            }
            let exactNamesWinTie = tellsRowsApart || isContradicted || tables.count > 1
            let isTie = found.count == named.entries.count
            if found.count > named.entries.count || isTie && !exactNamesWinTie { return found }
        }
        return try best(of: [named], for: videos, by: choice)
    }

    /// Reads the file as one prompt per line.
    private func assignLines(to samples: [Sample]) throws -> PromptAssignment {
        var lines = try Self.lines(file)
        // Beside a single video, `prompt.txt` is its prompt, as `NAME.txt` would be.
        if samples.count == 1, ["prompt", "caption"].contains(file.fileName.withoutEnding.lowercased()) {
            return try best(
                of: [PromptReading(lines: [lines.joined(separator: "\n")])], for: samples, by: choice)
        }
        lines.removeAll(where: PromptLine.isComment)
        try requireNoHeadings(in: lines)
        // A blank line stands for a video without a prompt only if there is a line for every video.
        if lines.count != samples.count { lines.removeAll(where: \.isEmpty) }
        do {
            return try best(
                of: [PromptReading(lines: lines.map { PromptLine($0).prompt })], for: samples, by: choice)
        } catch  where lines.count != samples.count {
            let matches = SampleMatching.matches(inOneFolder: samples.map { $0.matchingNames[0].text })
            // With a line for each sample, only the order is in doubt, and the error says so.
            if lines.count == Set(matches.map(\.sample)).count { throw error }
            let noun = Self.noun(for: samples)
            throw TestSetError.question(
                InputQuestion(
                    "\(file): has \(CountText.text(lines.count, "line")) for \(CountText.text(samples.count, noun)); "
                        + "expected one line per \(noun): its prompt, or its name and its prompt",
                    answers: Self.answers(choosing: lines.count, of: samples)))
        }
    }

    /// Suggests selecting files by a suffix, if several such as `cat_frame1` and `cat_frame9` may belong to each line.
    private static func answers(choosing count: Int, of samples: [Sample]) -> [InputQuestion.Answer] {
        let endings = samples.compactMap { $0.id.fileName.firstMatch(of: #/[_.-][^_.-]+$/#)?.output }
        guard count > 1, let ending = endings.grouped(by: \.self).first(where: { $0.count == count })?.first
        else { return [] }
        let condition = "the lines belong to the files that end in “\(ending)”, in their order"
        return [.init(if: condition, [.include("*\(ending)"), .match(.order)])]
    }

    private func best(of readings: [PromptReading], for samples: [Sample], by choice: SampleMatching.Choice?)
        throws
        -> PromptAssignment
    {
        func best(by choice: SampleMatching.Choice?) throws -> PromptAssignment {
            try PromptAssignment.best(
                of: readings, file: file, noun: Self.noun(for: samples), isByOrder: choice == .order
            ) { names throws(SampleMatching.Failure) in
                try SampleMatching(samples, with: names, for: .prompts, by: choice)
            }
        }
        // `--match order` may be meant for the images, so prompts in the videos' names come first.
        if choice == .order, let named = try? best(by: nil), named.matching.rule?.isExact == true,
            named.matching.unmatchedInFirstList.isEmpty
        {
            return named
        }
        let assignment = try best(by: choice)
        try assignment.requireOneOrder(of: samples, file: file)
        return assignment
    }

    /// Warns of a gap in the numbers, or of an order that depends on how names are sorted. Many loaders sort 10 before 2, and a
    /// repeated job gets a later number; only the user knows whether that happened.
    private static func remark(onOrderOf names: [String]) -> String? {
        let sorted = SampleMatching.order(of: names).map { names[$0] }
        let numbers = Set(names.compactMap { Int($0.filter(\.isNumber)) })
        // Larger numbers are ids rather than a counter, and gaps between them mean nothing.
        let areCounter = numbers.count == names.count && numbers.allSatisfy { $0 < 2 * names.count }
        if areCounter,
            let gap = (1..<names.count).first(where: { !numbers.contains($0) })
        {
            return
                "number \(gap) is missing; if its job was repeated later, the prompts have moved, so write a name in each line"
        }
        guard let (first, second) = zip(sorted, sorted.dropFirst()).first(where: >) else { return nil }
        return
            "\(first) comes before \(second); if your list has them the other way round, write a name in each line"
    }

    /// Returns notes on columns that were recognised by their contents, and on text that was left out of the prompts.
    private func remarks(on reading: PromptReading) throws -> [String] {
        if let column = reading.column, reading.kind > .images {
            return [
                "the videos' names are in "
                    + (column.isEmpty ? "the column without a header" : "the column “\(column)”")
            ]
        }
        guard isList, reading.kind == .none || reading.kind == .images,
            !reading.entries.contains(where: { $0.prompt.contains("\n") })
        else { return [] }
        let lines = try Self.lines(file)
        let comments = lines.count(where: PromptLine.isComment)
        let settings = lines.lazy.compactMap { PromptLine($0).settings }.first
        let names = reading.entries.compactMap { $0.prompt.prefixMatch(of: #/\S+: /#)?.output.trimmed }
        let unusedName = Set(names).count == reading.entries.count ? names.first : nil
        return [
            unusedName.map { "words such as “\($0)” name no file, so they are part of the prompts" },
            comments == 0
                ? nil : CountText.text(comments, "line that begins", "lines that begin") + " with # skipped",
            settings.map { "settings such as “\($0.prefix(40))” are not part of the prompts" },
        ].compactMap(\.self)
    }

    /// Whether a line is like `clip_0043: a red fox`, which belongs to the video of that name alone, or like `fox.mp4`.
    private static func beginsWithName(_ line: String) -> Bool {
        if FileKind(path: line).isMedia { return true }
        guard let end = line.firstIndex(where: { "\t|:".contains($0) }) else { return false }
        let name = line[..<end]
        return !name.contains(where: \.isWhitespace) && name.contains(where: \.isLetter)
            && name.contains(where: \.isNumber)
    }

    /// Whether lines hold the names of videos beside prompts. Such a file is never read line by line, even where
    /// something is wrong with it.
    private func namesVideos(_ samples: [Sample]) throws -> Bool {
        let names = Set(
            samples.flatMap { sample -> [String] in
                let file = (sample.file ?? "").fileName
                return [sample.id, file, file.withoutEnding]
            })
        return try Self.lines(file).contains { line in
            if line.contains(PublishedLists.mark) { return true }
            let parts = line.split(whereSeparator: { "\t|,;:".contains($0) })
            return parts.count > 1 && parts.contains { names.contains(PromptTable.plain($0)) }
        }
    }

    /// Lines without the blank ones at the end.
    private static func lines(_ file: String) throws -> [String] {
        var lines = ManifestText.lines(try ManifestText.read(file))
            .map { $0.trimmingCharacters(in: .whitespaces) }
        while lines.last?.isEmpty == true { lines.removeLast() }
        return lines
    }
}

extension TestSetError {
    static func severalPromptFiles(_ files: [String], fitting pattern: String) -> TestSetError {
        .definition(
            file: pattern,
            reason:
                "fits \(files[0]) and \(files[1]); name one file of prompts, or use a field such as {sample}")
    }
}
