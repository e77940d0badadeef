import Files
import Records

// Checks that throw a question if a match of prompts with files looks doubtful. They are all skipped if the user gives
// `--match`.
//
// A *question* is an error that proposes options. A typical case is a list with the lines `Animals:` and `a fox runs`. Its first
// line is probably a heading, and taking it for a prompt would give every later video the wrong one.
extension PromptSource {
    /// Throws if a guessed match leaves lines of the list unused.
    ///
    /// - Parameter isTestSet: false for finished videos, some of which may simply be missing.
    func requireUseOfLines(
        _ assignment: PromptAssignment, by samples: [Sample], besides excluded: [Sample], isTestSet: Bool
    ) throws {
        guard choice == nil, let rule = assignment.matching.rule, rule != .order else { return }
        let isPlainList = assignment.reading.kind == .none
        guard isPlainList ? isTestSet || assignment.hasMatchedHeadings : isTestSet && !rule.isExact else {
            return
        }
        guard let unused = assignment.unusedEntry else { return }
        let all = (samples + excluded).uniqued(by: \.id)
        if !excluded.isEmpty, let whole = try? assign(to: all), whole.unusedEntry == nil { return }

        let question: InputQuestion
        if isPlainList {
            question = InputQuestion(
                "\(file): some lines occur in the names of the files, but others do not, such as "
                    + "“\(unused.prompt.prefix(60))”",
                answers: [.init(if: "the files are named after their prompts", [.match(.name)])],
                otherwise: Self.remedyForLines)
        } else {
            guard assignment.mayBeOfOtherFiles(than: samples),
                let (sample, row) = assignment.matching.pairs.last
            else { return }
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
        let filled = lines.filter { !$0.isEmpty }
        let followed = zip(lines, lines.dropFirst()).filter { !$1.isEmpty }
        let possibleHeadings = zip(filled, filled.dropFirst()).filter {
            Self.looksLikeHeading($0) && !Self.looksLikeHeading($1)
        }
        // One prompt of many may be written in any way.
        let isPattern = possibleHeadings.count > 1 || possibleHeadings.first?.0 == filled.first
        guard choice == nil,
            let (heading, _) = followed.first(where: { $0.0.hasSuffix(":") })
                ?? (isPattern ? possibleHeadings.first : nil)
        else { return }
        throw TestSetError.question(
            InputQuestion(
                "\(file): “\(heading.prefix(60))” may be a heading or a prompt",
                answers: [
                    .init(if: "every line is a prompt", [.match(.order)]),
                    .init(if: "the files are named after their prompts", [.match(.name)]),
                ], otherwise: Self.remedyForLines))
    }

    /// Whether a line has a few words between marks, or in capitals.
    private static func looksLikeHeading(_ line: String) -> Bool {
        guard line.split(separator: " ").count(where: { $0.contains(where: \.isLetter) }) <= 5,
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
    fileprivate var unusedEntry: PromptTable.Entry? {
        let used = Set(matching.pairs.map { reading.entries[$0.1].prompt })
        return reading.entries.first { !$0.prompt.isEmpty && !used.contains($0.prompt) }
    }

    /// Whether every line that was found in a name stands above a much longer one that was not.
    fileprivate var hasMatchedHeadings: Bool {
        let lengths = reading.entries.map { $0.prompt.split(separator: " ").count }
        let used = Set(matching.pairs.map(\.1))
        guard used.count > 1, 4 * used.count >= lengths.count else { return false }
        return used.allSatisfy { line in
            line + 1 < lengths.count && !used.contains(line + 1) && lengths[line + 1] >= 2 * lengths[line]
        }
    }

    /// Whether the table may belong to another split. Unused rows alone are normal. It is suspect if files are unmatched too,
    /// or if paired names have different words and share none that is distinctive.
    fileprivate func mayBeOfOtherFiles(than samples: [Sample]) -> Bool {
        func words(_ name: String) -> Set<Substring> {
            Set(FileName(name).leaf.lowercased().split { !$0.isLetter })
        }
        let ofFiles = matching.pairs.map { words(samples[$0.0].id) }
        let ofRows = matching.pairs.map { words(reading.entries[$0.1].name ?? "") }
        let common = ofFiles.reduce(ofFiles.first ?? []) { $0.intersection($1) }
        let pairs = Array(zip(ofFiles, ofRows))
        let confirmed = pairs.count { file, row in !file.subtracting(common).isDisjoint(with: row) }
        if 2 * confirmed > pairs.count { return false }
        return !matching.left[0].isEmpty
            || pairs.contains { file, row in !file.isSubset(of: row) && !row.isSubset(of: file) }
    }
}

extension Character {
    fileprivate var isQuotationMark: Bool { unicodeScalars.first?.properties.isQuotationMark == true }
}
