import Files
import Foundation

/// UCF-101 as it is released: `UCF-101/<Class>/v_<Class>_gNN_cNN.avi` and the lists of `ucfTrainTestlist`.
///
/// The annotations are `classInd.txt` (number and class a line) and lists of clips (`<Class>/<clip>.avi`, in
/// training lists followed by the number of the class). Copies of the lists differ in the case of one class
/// (`HandstandPushups`); files are found whatever their case. Their names are unique, so they may lie in any folder.
///
/// Source: https://www.crcv.ucf.edu/data/UCF101.php
struct UCF101Layout: DatasetLayout {
    static let id = "ucf-101"
    private static let classFile = "classInd.txt"

    func entries(in data: DatasetFiles) throws -> [DatasetEntry] {
        let prefix = try data.videoPrefix()
        var lists = try annotationFiles(data)
        let classList = lists.firstIndex { $0.fileName.lowercased() == Self.classFile.lowercased() }
        guard classList != nil || data.givenAnnotations != nil else {
            throw TestSetError.definition(
                file: data.definition.id,
                reason: "`dataset.annotations`: expected a \(Self.classFile) among them")
        }
        let numbers = try classList.map { try classNumbers(lists.remove(at: $0), data) }
        var entries: [DatasetEntry] = []
        for list in lists {
            let known = Set(entries.map(\.id))
            let ownEntries = try Line.all(in: list).map { line in
                let entry = try entry(line, list, numbers, prefix: prefix, data)
                guard !known.contains(entry.id) else {
                    throw TestSetError.badField(
                        file: list, line: line.number, column: "clip", expected: "clips of no other list",
                        found: "\(entry.id) again")
                }
                return entry
            }
            try ownEntries.requireUnique(file: list)
            entries += ownEntries
        }
        guard !entries.isEmpty else {
            throw TestSetError.empty(file: lists.first ?? data.root, expected: "at least one clip")
        }
        return entries
    }

    /// The user's annotations are one list of clips, or a folder with the official lists.
    private func annotationFiles(_ data: DatasetFiles) throws -> [String] {
        if let list = data.givenAnnotationFile { return [list] }
        return try data.dataset.annotations.map { try data.annotation(anyOf: [$0]) }
    }

    private func classNumbers(_ file: String, _ data: DatasetFiles) throws -> [String: Int] {
        var numbers: [String: Int] = [:]
        for line in try Line.all(in: file) {
            guard line.words.count == 2, let number = Int(line.words[0]) else {
                throw TestSetError.syntax(
                    file: file, line: line.number,
                    reason: "expected a number and a class, found “\(line.text)”")
            }
            let name = try data.category(line.words[1], file: file, line: line.number)
            guard numbers.updateValue(number, forKey: name) == nil else {
                throw TestSetError.syntax(
                    file: file, line: line.number, reason: "the class \(name) occurs twice")
            }
        }
        return numbers
    }

    private func entry(
        _ line: Line, _ list: String, _ numbers: [String: Int]?, prefix: String, _ data: DatasetFiles
    ) throws -> DatasetEntry {
        let parts = line.words[0].split(separator: "/").map(String.init)
        guard line.words.count <= 2, parts.count == 2, FileKind(path: parts[1]) == .video else {
            throw TestSetError.syntax(
                file: list, line: line.number,
                reason: "expected Class/v_Class_gNN_cNN.avi, found “\(line.text)”")
        }
        let category = try data.category(parts[0], file: list, line: line.number)
        if let numbers {
            guard let number = numbers[category] else {
                throw TestSetError.unknownName(
                    file: list, line: line.number, kind: "class of \(Self.classFile)", name: parts[0],
                    nearest: NearestNames.nearest(to: parts[0], in: numbers.keys.sorted()))
            }
            if line.words.count == 2, Int(line.words[1]) != number {
                throw TestSetError.badField(
                    file: list, line: line.number, column: "class number",
                    expected: "\(number) for \(parts[0])",
                    found: line.words[1])
            }
        }
        let file = prefix + line.words[0]
        let converted = DatasetFiles.videoEndings.lazy.map { "\(file.withoutEnding).\($0)" }
        var match = try data.find(anyOf: [file])
        if match == .missing { match = try data.find(anyOf: Array(converted)) }
        return DatasetEntry(
            id: parts[1].withoutEnding, category: category, file: file, match: match,
            line: line.number)
    }

    /// A line of words, as UCF-101's lists are made of; line ends may be CR LF.
    private struct Line {
        var number: Int
        var text: String
        var words: [String]

        /// Reads the lines that are not blank. Throws: `TestSetError.unreadable`.
        static func all(in file: String) throws -> [Line] {
            try ManifestText.lines(ManifestText.read(file)).enumerated().map { number, text in
                let words = text.split(whereSeparator: \.isWhitespace).map(String.init)
                return Line(number: number + 1, text: text, words: words)
            }.filter { !$0.words.isEmpty }
        }
    }
}
