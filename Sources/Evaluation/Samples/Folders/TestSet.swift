import Files

/// The user's own input images or videos, from a folder or a manifest, with their prompts.
package struct TestSet: Sendable {
    package private(set) var samples: [Sample]
    package private(set) var counts: FileCounts
    /// What the user must know before videos are generated: empty prompts, and prompt files that were not used. The notes
    /// of `counts` include them.
    package private(set) var warnings: [String] = []
    /// The patterns that select among the finished videos beside it.
    package private(set) var videoPatterns = InputOptions()

    /// - Throws: `SuiteError` with the file and line.
    package init(at path: String, options: InputOptions) throws {
        // With a file of prompts, the column options are about that file.
        var own = options
        if options.prompts != nil {
            own.keyColumn = nil
            own.promptColumn = nil
            own.needsPrompts = false
        }
        let excluded: [Sample]
        var unusedTexts: [String] = []
        switch PathKind(at: path) {
        case nil: throw SuiteError.unreadable(file: path, reason: "no such file or folder")
        case .folder:
            let scan = try FolderScan(root: path, purpose: .inputs, options: own)
            samples = scan.samples
            counts = scan.counts
            excluded = scan.excluded
            unusedTexts = scan.unusedTexts
        case .file:
            samples = try Manifest(file: path, options: own).samples
            counts = FileCounts(of: samples, noun: "sample")
            excluded = options.select(from: &samples, below: path.parentFolder, &counts)
        }
        var absent = options.patterns(absentFrom: samples + excluded)
        if options.sharesPatterns, !absent.include.isEmpty, absent.include == options.include {
            var all = options
            all.include = []
            self = try TestSet(at: path, options: all)
            videoPatterns.include = options.include
            return
        }
        if options.sharesPatterns { swap(&videoPatterns.exclude, &absent.exclude) }
        guard !samples.isEmpty else { throw options.nothingSelected(in: path, of: excluded) }
        for note in absent.unusedPatterns(among: []) { counts.note(note) }
        if let file = options.prompts {
            let source = try PromptSource(named: file, by: options.match, options: options)
            if source.meansFileNames {
                for index in samples.indices {
                    samples[index].prompt = PromptSource.prompt(inNameOf: samples[index])
                }
            } else if let text = try source.give(to: &samples, Array(samples.indices), besides: excluded).text
            {
                counts.note(text)
            }
        }
        warnings = promptWarnings(at: path, unused: unusedTexts, options)
        for warning in warnings { counts.note(warning) }
    }

    private func promptWarnings(at path: String, unused: [String], _ options: InputOptions) -> [String] {
        let silent = samples.filter { ($0.prompt ?? "").trimmed.isEmpty }
        // Where all samples have a prompt, only a file that is named like prompts deserves a warning.
        let candidates = unused.filter { !silent.isEmpty || Self.isNamedLikePrompts($0) }
            .sorted { Self.isNamedLikePrompts($0) && !Self.isNamedLikePrompts($1) }
        let files =
            candidates.prefix(3).joined(separator: ", ")
            + (candidates.count > 3 ? " and \(candidates.count - 3) more" : "")
        let unusedAdvice =
            "\(files) \(candidates.count == 1 ? "was" : "were") not used; to take the prompts from a file, "
            + "name it with --prompts"
        guard let first = silent.first else {
            return options.needsPrompts && !candidates.isEmpty ? [unusedAdvice] : []
        }
        let lack =
            "\(path): \(silent.count) of \(samples.count) samples \(silent.count == 1 ? "has" : "have") no prompt, "
            + "such as \(first.id)"
        guard options.needsPrompts else { return silent.count < samples.count ? [lack] : [] }
        let usualAdvice =
            first.id.fileName.split { " _-".contains($0) }.count { $0.allSatisfy(\.isLetter) } >= 3
            ? "if the file names are the prompts, add --prompts \(InputOptions.promptsInFileNames)"
            : "add prompts with --prompts FILE"
        let advice = first.promptIssue ?? (candidates.isEmpty ? usualAdvice : unusedAdvice)
        return ["\(lack), and will be generated from empty text; \(advice)"]
    }

    private static func isNamedLikePrompts(_ path: String) -> Bool {
        let name = path.fileName.lowercased()
        return name.contains("prompt") || name.contains("caption")
    }
}
