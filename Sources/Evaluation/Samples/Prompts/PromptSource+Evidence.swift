import Files
import Records

// Checks that stop the program if a match of prompts with files looks doubtful. They throw a *question*: an error that proposes
// options. All are skipped if the user has decided with `--match`, whose value is `choice`.
//
// A typical case is a list with the lines `Animals:` and `a fox runs`. Its first line is probably a heading, and taking it for a
// prompt would give every later video the wrong one.
//
// The prompts come from a *plain list*, which has nothing else, or from a table, whose rows also name a file. Both kinds of rows
// are the `reading.entries` of a `PromptAssignment`. Its `matching.pairs` are the indices of each matched sample and its row.
extension PromptSource {
    /// Throws if a guessed match leaves rows unused, which suggests that the guess is wrong.
    ///
    /// - Parameter excluded: samples that were left out on purpose. Their rows may stay unused.
    /// - Parameter isTestSet: false for finished videos, some of which may simply be missing.
    func requireUseOfLines(
        _ assignment: PromptAssignment, by samples: [Sample], besides excluded: [Sample], isTestSet: Bool
    ) throws {
        guard choice == nil, let rule = assignment.matching.rule, rule != .order else { return }
        guard assignment.mustUseAllRows(matchedBy: rule, isTestSet: isTestSet),
            let unused = assignment.unusedEntry
        else { return }
        let allSamples = (samples + excluded).uniqued(by: \.id)
        if !excluded.isEmpty, let withExcluded = try? assign(to: allSamples), withExcluded.unusedEntry == nil
        {
            return
        }

        let question: InputQuestion
        if assignment.isOfPlainList {
            question = InputQuestion(
                "\(file): some lines occur in the names of the files, but others do not, such as "
                    + "“\(unused.prompt.prefix(60))”",
                answers: [.init(if: "the files are named after their prompts", [.match(.name)])],
                otherwise: Self.remedyForLines)
        } else {
            guard let (sample, row) = assignment.matching.pairs.last else { return }
            question = InputQuestion(
                "\(file): no row has the name of a file, and matching \(rule.text) leaves rows over, such as "
                    + "“\(unused.name ?? "")”",
                answers: [
                    .init(
                        if: "\(samples[sample].id) belongs to \(assignment.reading.entries[row].name ?? "")",
                        [.match(.name)])
                ], otherwise: "give the list that belongs to these files")
        }
        throw TestSetError.question(question)
    }

    private static let remedyForLines =
        "write each line as “NAME: PROMPT”, where NAME is a file or a category"

    /// Throws if some lines of a list look like headings instead of prompts.
    func requireNoHeadings(in lines: [String]) throws {
        guard choice == nil, let heading = Self.headingWithColon(in: lines) ?? Self.markedHeading(in: lines)
        else { return }
        throw TestSetError.question(
            InputQuestion(
                "\(file): “\(heading.prefix(60))” may be a heading or a prompt",
                answers: [
                    .init(if: "every line is a prompt", [.match(.order)]),
                    .init(if: "the files are named after their prompts", [.match(.name)]),
                ], otherwise: Self.remedyForLines))
    }

    /// Returns the first line that ends with a colon and has text directly below it.
    private static func headingWithColon(in lines: [String]) -> String? {
        let linesAndNext = zip(lines, lines.dropFirst())
        return linesAndNext.first { line, next in line.hasSuffix(":") && !next.isEmpty }.map { line, _ in line
        }
    }

    /// Returns the first line that looks like a heading, above one that does not. A single such line counts only at the top of
    /// the list, because elsewhere it may just be an oddly written prompt.
    private static func markedHeading(in lines: [String]) -> String? {
        let filled = lines.filter { !$0.isEmpty }
        let headings = zip(filled, filled.dropFirst()).compactMap { line, next in
            looksLikeHeading(line) && !looksLikeHeading(next) ? line : nil
        }
        return headings.count > 1 || headings.first == filled.first ? headings.first : nil
    }

    private static let mostWordsOfHeading = 5

    /// Whether a line has a few words between marks or in capitals, such as `== Animals ==` or `ANIMALS`.
    private static func looksLikeHeading(_ line: String) -> Bool {
        guard
            line.split(separator: " ").count(where: { $0.contains(where: \.isLetter) }) <= mostWordsOfHeading,
            line.contains(where: \.isLetter)
        else { return false }
        let isBetweenMarks = [line.first, line.last].allSatisfy { end in
            end.map { !$0.isLetter && !$0.isNumber && !$0.isQuotationMark } == true
        }
        return isBetweenMarks || line.filter(\.isLetter).allSatisfy(\.isUppercase)
    }

    /// Throws if a shared caption has as many lines as there are samples that share it, because it may be a list of prompts.
    func requireNoListAsCaption(of samples: [Sample]) throws {
        guard choice == nil, PathKind(at: file) == .folder else { return }
        let sharing = samples.filter(\.hasPrompt).twins(by: \.prompt).first { sharingSamples in
            ManifestText.lines(sharingSamples[0].prompt ?? "").count { !$0.isEmpty } == sharingSamples.count
        }
        guard let sharing else { return }
        throw TestSetError.question(
            InputQuestion(
                "\(file): the text for \(sharing[0].id) may be one prompt, or a list for \(sharing.count) samples",
                answers: [
                    .init(if: "each text is a list", [.prompts("\(file)/{\(FieldPattern.category)}.txt")]),
                    .init(if: "each text is one prompt", [.match(.name)]),
                ]))
    }
}

extension PromptAssignment {
    fileprivate var isOfPlainList: Bool { reading.kind == .none }

    /// The first row with a prompt that no sample has received.
    fileprivate var unusedEntry: PromptTable.Entry? {
        let usedPrompts = Set(matching.pairs.map { _, row in reading.entries[row].prompt })
        return reading.entries.first { !$0.prompt.isEmpty && !usedPrompts.contains($0.prompt) }
    }

    /// Whether an unused row is a reason to doubt the match.
    fileprivate func mustUseAllRows(matchedBy rule: SampleMatching.Rule, isTestSet: Bool) -> Bool {
        if isOfPlainList {
            // The lines were found in the names of the files. A test set should have a file for each. Finished videos may be
            // missing, so their match is doubted only if the lines that were found look like headings.
            return isTestSet || hasMatchedHeadings
        }
        // A table may well list more files than there are. A test set's match is doubted only if the names were merely similar.
        return isTestSet && !rule.isExact
    }

    /// Whether the matched lines look like titles above the real prompts, as `fox` above `a fox runs through the snow`. Each of
    /// them must stand above an unmatched line with at least twice as many words.
    private var hasMatchedHeadings: Bool {
        let wordCounts = reading.entries.map { $0.prompt.split(separator: " ").count }
        let matchedRows = Set(matching.pairs.map { _, row in row })
        // A few matched lines in a long list could stand above longer ones by chance.
        let isQuarterMatched = 4 * matchedRows.count >= wordCounts.count
        guard matchedRows.count > 1, isQuarterMatched else { return false }
        return matchedRows.allSatisfy { row in
            let next = row + 1
            guard next < wordCounts.count, !matchedRows.contains(next) else { return false }
            return wordCounts[next] >= 2 * wordCounts[row]
        }
    }
}

extension Character {
    fileprivate var isQuotationMark: Bool { unicodeScalars.first?.properties.isQuotationMark == true }
}
