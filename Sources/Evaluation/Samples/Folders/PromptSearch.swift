import Files
import Records

/// Looks for prompts in the tables and lists of a test set's folder that are not read by default.
///
/// If exactly one table, or one set of like tables, names the files, it describes the samples. Any other file that may hold their
/// prompts stops the command. Both are decided by reading the folder as `--prompts` would.
///
/// For example, a folder has images and `annotations.csv`, a name that a scan ignores. The search lists such files as
/// *candidates*, and reads the whole folder again with each of them. If the table names the images and adds prompts, that reading
/// is used. If a file `ideas.txt` only might hold the prompts, the search throws a *question*: an error that offers `--prompts
/// ideas.txt` and `--exclude ideas.txt`.
struct PromptSearch {
    private let path: String
    private let options: InputOptions
    /// The test set without the search.
    private let defaultReading: Result<TestSetFiles, any Error>
    private var root = ""
    private var candidates: [PromptCandidate] = []
    /// Whether the user's option or manifest has said where the prompts are, so that no other file is read.
    private var isSettled = false

    /// Each candidate costs a few readings of the folder.
    private static let mostCandidates = 12

    init(at path: String, options: InputOptions) {
        self.path = path
        self.options = options
        defaultReading = Result { try TestSetFiles(reading: path, options: options) }

        let folder = FieldPattern.root(ofTestSet: path)
        guard PathKind(at: folder) == .folder, !ResultsLocation.holdsResults(folder),
            let tree = try? FileTree.listing(folder)
        else { return }
        root = tree.root
        isSettled = options.prompts != nil || options.table != nil || hasDecisiveManifest(in: tree)
        let found = try? defaultReading.get()
        let unused = found.map { found in
            found.mayLackPrompts
                ? found.unusedTexts : found.unusedTexts.filter(PromptCandidate.isNamedLikePrompts)
        }
        guard unused != [], !isSettled || found?.samplesWithoutRow.isEmpty == false else { return }
        candidates = PromptCandidate.all(among: unused ?? tree.texts(options), in: tree, options: options)
    }

    /// Whether a `manifest` file ends the search. It does unless it has none of the usual columns; its errors must not be
    /// bypassed.
    private func hasDecisiveManifest(in tree: FileTree) -> Bool {
        let names = tree.folders.compactMap { Manifest.name(among: $0.files) }
        guard names.contains(where: Manifest.isForThisProgram) else { return false }
        switch defaultReading {
        case .success(let found): return found.hasManifest && found.samples.contains(where: \.hasPrompt)
        case .failure(TestSetError.question(let question)):
            return question.isAboutMoments || question.isAboutCategories
        case .failure: return true
        }
    }

    /// - Throws: `TestSetError.question`, with answers that have not been tried yet, if a list of prompts stays unused.
    func explainedTestSet() throws -> TestSetFiles {
        if let described = try describedTestSet() {
            try requireUse(
                of: candidates.filter { Set($0.files).isSubset(of: described.unusedTexts) }, beside: described
            )
            return described
        }
        guard case .success(let found) = defaultReading else {
            let tables = candidates.filter { $0.kind == .table && !raisesSameQuestion($0) }
            if tables.flatMap(\.files).count > 1 { try requireUse(of: tables, beside: nil) }
            return try defaultReading.get()
        }
        let hasAllPrompts = found.samplesWithoutRow.isEmpty
        let possibleLists = candidates.filter {
            !hasAllPrompts || $0.files.contains(where: PromptCandidate.isNamedLikePrompts)
        }
        try requireUse(of: possibleLists, beside: found)
        return found
    }

    /// Whether the folder raises the same question with a table as without. That question is then asked first.
    private func raisesSameQuestion(_ table: PromptCandidate) -> Bool {
        let stated = Result { try TestSetFiles(reading: path, options: table.stated(in: options)) }
        guard case .failure(TestSetError.question(let question)) = defaultReading,
            case .failure(TestSetError.question(let remaining)) = stated
        else { return false }
        return remaining.problem == question.problem
    }

    /// Reads the test set without checking for unused lists.
    func testSet() throws -> TestSetFiles { try describedTestSet() ?? defaultReading.get() }
}

// MARK: - The table that describes the folder

extension PromptSearch {
    /// Returns the test set as a found table describes it, or nil unless exactly one of the strongest candidates adds
    /// information.
    private func describedTestSet() throws -> TestSetFiles? {
        guard !isSettled, let kind = candidates.first?.kind, kind != .other else { return nil }
        let strongest = candidates.filter { $0.kind == kind }
        let known = ((try? defaultReading.get())?.samples ?? []).filter(\.hasPrompt)
        if kind == .labels, strongest.count > 1 || !known.isEmpty { return nil }
        if kind == .guessedTable, candidates.contains(where: { $0.kind > kind && $0.claimsPrompts }) {
            return nil
        }

        var readings: [TestSetFiles] = []
        for candidate in strongest.prefix(Self.mostCandidates) {
            do {
                var found = try TestSetFiles(reading: path, options: candidate.stated(in: options))
                found.noteDescription(by: candidate.files)
                if found.hasCertainRows, kind == .labels || Self.adds(found.samples, to: known) {
                    readings.append(found)
                }
            } catch let error as TestSetError {
                if strongest.count == 1, known.isEmpty, isReported(error, of: candidate) { throw error }
            }
        }
        return readings.uniqued { $0.samples.map(\.inputs) }.count == 1 ? readings[0] : nil
    }

    /// Whether some samples have gained a prompt, and none has lost its own.
    private static func adds(_ samples: [Sample], to known: [Sample]) -> Bool {
        let prompts = Set(samples.filter(\.hasPrompt).map(\.fileAndPrompt))
        return prompts.isStrictSuperset(of: known.map(\.fileAndPrompt))
    }

    /// Whether a candidate's error is shown to the user. A table without prompts may belong to another program, so only a
    /// question about its moments is.
    private func isReported(_ error: TestSetError, of candidate: PromptCandidate) -> Bool {
        if case .question(let question) = error, question.isAboutMoments { return true }
        switch defaultReading {
        case .success, .failure(TestSetError.question): return candidate.kind != .labels
        case .failure: return false
        }
    }
}

// MARK: - Lists that stay unused

extension PromptSearch {
    /// Throws a question if an unused file has sentences for samples without a prompt, would give them new prompts, or is needed
    /// but cannot be read. Each answer is tried first, and is offered only if it adds prompts.
    ///
    /// - Parameter found: nil if the folder cannot be read without one of the candidates.
    private func requireUse(of possibleLists: [PromptCandidate], beside found: TestSetFiles?) throws {
        let samples = found?.samples ?? []
        let known = Set(samples.filter(\.hasPrompt).map(\.fileAndPrompt))
        let prompts = Set(samples.filter(\.hasPrompt).compactMap(\.prompt?.trimmed))
        let hasAllPrompts = found?.samplesWithoutRow.isEmpty == true
        let describedEndings = Set(candidates.filter { $0.kind == .table }.flatMap(\.files).map(\.fileEnding))

        /// One of several like tables may be damaged, so that its files seem to have no rows.
        func mayBeLostPart(_ candidate: PromptCandidate) -> Bool {
            found?.unlistedFiles.isEmpty == false && describedEndings.contains(candidate.files[0].fileEnding)
        }
        let strays = found.map { strayLists(among: possibleLists, beside: $0) } ?? []
        func isStray(_ candidate: PromptCandidate) -> Bool {
            strays.contains { $0.argument == candidate.argument }
        }
        let suspects = possibleLists.filter { candidate in
            let isRival =
                candidate.kind == .table
                || candidate.files.contains(where: PromptCandidate.isNamedLikePrompts)
            return !isSettled && (!hasAllPrompts || isRival || mayBeLostPart(candidate))
                && (isStray(candidate) || mayHoldPrompts(candidate))
        }

        var unused: [PromptCandidate] = []
        var answers: [InputQuestion.Answer] = []
        var firstFailure: String?
        for candidate in suspects.prefix(Self.mostCandidates)
        where isStray(candidate) || !candidate.repeats(prompts) {
            let claimsPrompts = candidate.claimsPrompts
            func addsPrompts(_ reading: InputQuestion.Trials.Reading) -> Bool {
                let given = reading.samples.filter(\.hasPrompt)
                let sentences = given.compactMap(\.prompt).count(where: ColumnTable.isSentence)
                let areMostSentences = 2 * sentences > given.count
                // A list of names and prompts may have been read as one prompt.
                let hasNames = samples.compactMap(\.file?.fileName).contains {
                    given.first?.prompt?.contains($0) == true
                }
                return (claimsPrompts || areMostSentences) && !hasNames
                    && !Set(given.map(\.fileAndPrompt)).isSubset(of: known)
            }
            let (trials, leavesRowsOver) = trials(of: possibleAnswers(for: candidate))
            var usefulReadings = trials.readings.filter(addsPrompts)
            if usefulReadings.isEmpty, claimsPrompts, known.isEmpty {
                let ofFolders = self.trials(of: answersForSingleFolders(of: samples, candidate)).trials
                usefulReadings = ofFolders.readings.filter(addsPrompts).map {
                    addingReferences(to: $0, among: samples)
                }
            }
            let isNeeded =
                known.isEmpty || (!hasAllPrompts || mayBeLostPart(candidate)) && candidate.isUnreadable
            guard
                !usefulReadings.isEmpty || isNeeded && (claimsPrompts || leavesRowsOver) || isStray(candidate)
            else { continue }
            unused.append(candidate)
            answers += usefulReadings.map(\.answer)
            if usefulReadings.isEmpty { firstFailure = firstFailure ?? trials.failure }
        }
        unused = (unused + strays.prefix(Self.mostCandidates)).uniqued(by: \.argument)
        guard !unused.isEmpty else { return }

        let names = unused.map(\.argument).joined(separator: ", ")
        let pronoun = unused.flatMap(\.files).count == 1 ? "it has" : "they have"
        let exclusions = unused.map { InputQuestion.Change.exclude(pattern(excluding: $0)) }
        let remedy = answers.isEmpty ? found.flatMap(plainTable) : nil
        answers.append(.init(if: "\(pronoun) no prompts for these samples", exclusions))
        let problem = "\(names) may hold the prompts, but would not be used"
        throw TestSetError.question(
            InputQuestion(
                firstFailure.map { "\(problem): \($0)" } ?? problem, answers: answers, otherwise: remedy))
    }

    /// The unused files of any format that have sentences for samples without a prompt.
    private func strayLists(among lists: [PromptCandidate], beside found: TestSetFiles) -> [PromptCandidate] {
        guard !found.samplesWithoutRow.isEmpty, !root.isEmpty, let tree = try? FileTree.listing(root) else {
            return []
        }
        let prompts = StrayPrompts(for: found, below: root)
        let unknown = PromptCandidate.unreadable(among: tree.unknownFiles(options), in: tree)
        return (lists + unknown).filter { prompts.areIn($0.files) }
    }

    /// The advice for prompts that no option can read.
    private func plainTable(for found: TestSetFiles) -> String? {
        found.samplesWithoutRow.first?.file.map { file in
            "write them into a table such as prompts.csv, with the header “file,prompt” and rows such as "
                + "“\(file.trimmingPrefix(root + "/")),PROMPT”, and name it with --prompts"
        }
    }

    /// An answer fails if it matches rows by a guess that leaves some over, since those are evidence against it.
    private func trials(of answers: [InputQuestion.Answer]) -> (
        trials: InputQuestion.Trials, leavesRowsOver: Bool
    ) {
        var leavesRowsOver = false
        let trials = InputQuestion.Trials(of: answers) { changes in
            let found = try TestSetFiles(reading: changes.testSet ?? path, options: options.applying(changes))
            guard let guess = found.unexplainedGuess else { return found.samples }
            leavesRowsOver = true
            throw TestSetError.unmatched(guess)
        }
        return (trials, leavesRowsOver)
    }

    /// A download may have each sample in several folders: as an image, as a clip and as a mask. A list then fits only one at a
    /// time.
    private func answersForSingleFolders(of samples: [Sample], _ candidate: PromptCandidate) -> [InputQuestion
        .Answer]
    {
        let images = samples.filter { $0.video == nil }
        let folders = (images.isEmpty ? samples : images).compactMap { $0.file?.parentFolder }.uniqued()
        let spansFolders = Set(samples.map { $0.file?.parentFolder }).count > 1
        guard spansFolders, folders.count <= Self.mostCandidates, FieldPattern(testSet: path) == nil else {
            return []
        }
        let list = candidate.argument.trimmingPrefix(root + "/")
        return folders.filter { $0 != root }.map { folder in
            .init(
                if: "the inputs are in \(folder.trimmingPrefix(root + "/")), and the prompts in \(list)",
                [.testSet(folder), .prompts(candidate.argument)])
        }
    }

    /// Adds `--reference` to an answer that selects one folder of inputs, if another folder has their reference videos.
    private func addingReferences(to reading: InputQuestion.Trials.Reading, among samples: [Sample])
        -> InputQuestion.Trials.Reading
    {
        let folders = samples.compactMap(\.video?.parentFolder).uniqued()
        // Commands that compare no frames have no `--reference`.
        guard options.checksFrames, options.references.isEmpty, folders.count <= Self.mostCandidates,
            let best = ReferenceFolder.best(among: folders, for: reading.samples)
        else { return reading }
        var completed = reading
        let videos = CountText.text(best.matchCount, "reference video")
        completed.answer.condition += ", with \(videos) in \(best.path.trimmingPrefix(root + "/"))"
        completed.answer.changes.append(.reference(best.path))
        return completed
    }

    private func mayHoldPrompts(_ candidate: PromptCandidate) -> Bool {
        let name = String(candidate.argument.trimmingPrefix(root))
        if candidate.kind == .other, PromptCandidate.isNamedLikeOtherText(name) { return false }
        return candidate.claimsPrompts || candidate.hasSentences
    }

    private func possibleAnswers(for candidate: PromptCandidate) -> [InputQuestion.Answer] {
        func answer(_ argument: String, _ more: [InputQuestion.Change] = []) -> InputQuestion.Answer {
            .init(
                if: "the prompts are in \(argument.trimmingPrefix(root + "/"))", [.prompts(argument)] + more)
        }
        let whole = answer(candidate.argument)
        guard candidate.files.count > 1 else { return [whole] }
        let ofFiles = candidate.files.prefix(3).map { answer($0) }
        guard candidate.kind == .other else { return [whole] + ofFiles }

        let ofFields = candidate.fieldsWithSentences.prefix(3).map {
            answer(candidate.argument, [.column(.prompt, $0)])
        }
        let isListForEachFolder =
            candidate.files[0].fileEnding == "txt" && candidate.argument.count { $0 == "*" } == 1
        let byCategory = candidate.argument.replacing("*", with: "{\(FieldPattern.category)}")
        return [whole] + ofFields + (isListForEachFolder ? [answer(byCategory)] : [])
            + (ofFiles.count == candidate.files.count ? ofFiles : [])
    }

    private func pattern(excluding candidate: PromptCandidate) -> String {
        String(candidate.argument.trimmingPrefix(root + "/"))
    }
}

extension Sample {
    fileprivate var fileAndPrompt: [String?] { [files.first, prompt?.trimmed] }
}
