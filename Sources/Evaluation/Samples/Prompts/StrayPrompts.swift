import Files
import Foundation
import Hashing

/// Tells whether a file has sentences for samples without a prompt. It knows no format, so it works where no reader does.
///
/// A text is cut into *fields* at the marks that any format has between them. `| fox.png | a fox runs |` and
/// `<img id="fox">a fox runs</img>` both have a field with a sample's name, and one with a sentence.
struct StrayPrompts {
    private let root: String
    private let samples: [Sample]
    /// The index of a sample for each name of its files, and of the folder that it has to itself.
    private var indicesByName: [Substring: Int] = [:]
    private let hasAnyPrompt: Bool

    private static let marks = Set(",;:|\t=\"'`<>{}[]()*#—–@\u{FEFF}\u{FFFD}".unicodeScalars)
    private static let inspectedBytes = 4 << 20
    /// A record may have a line for each of its fields.
    private static let linesBeside = 5
    private static let creditWords: Set<Substring> = [
        "readme", "license", "licenses", "licence", "licences", "licensed", "copying", "notice", "changelog",
        "citation", "credit", "credits", "copyright", "attribution", "attributions", "author", "authors",
        "photographer", "sources", "acknowledgements", "requirements",
    ]

    init(for found: TestSetFiles, below root: String) {
        self.root = root
        samples = found.samplesWithoutRow
        hasAnyPrompt = found.samples.contains(where: \.hasPrompt)
        let samplesByFolder = Dictionary(grouping: found.samples) { $0.file?.parentFolder }
        for (index, sample) in samples.enumerated() {
            var names =
                [sample.id.fileName] + sample.files.flatMap { [$0.fileName, $0.fileName.withoutEnding] }
            if let folder = sample.file?.parentFolder, folder != root, samplesByFolder[folder]?.count == 1 {
                names.append(folder.fileName)
            }
            for name in names { indicesByName[name[...]] = index }
        }
    }

    /// - Parameter files: similar files, of which the first few stand for all.
    func areIn(_ files: [String]) -> Bool {
        guard !samples.isEmpty else { return false }
        let ofSamples = files.lazy.filter(isNamedAfterSample).prefix(PromptCandidate.inspectedFiles)
        return (Array(ofSamples) + files.prefix(1)).uniqued().contains(where: holdsPrompts)
    }

    private func isNamedAfterSample(_ file: String) -> Bool {
        file.trimmingPrefix(root + "/").split(separator: "/").suffix(2).contains { part in
            let ends = part.indices.filter { "_-. ".contains(part[$0]) } + [part.endIndex]
            return ends.contains { indicesByName[part[..<$0]] != nil }
        }
    }

    private func holdsPrompts(_ file: String) -> Bool {
        let name = String(file.trimmingPrefix(root + "/"))
        let claimsPrompts = PromptCandidate.isNamedLikePrompts(name) || name.fileEnding == "prompt"
        guard claimsPrompts || !Self.isAboutCredits(name), let text = Self.text(of: file),
            !text.contains(#/i2vbench [0-9]+\.[0-9]/#)
        else { return false }
        if claimsPrompts, !hasAnyPrompt { return text.contains(where: \.isLetter) }
        let lines = ManifestText.lines(text).filter { !$0.allSatisfy(\.isWhitespace) }
        let fields = lines.map(Self.fields)
        let header = fields.first ?? []
        if header.contains(where: Self.isAboutCredits), !header.contains(where: ColumnTable.isPromptHeader) {
            return false
        }
        let sentenceLines = Set(
            lines.indices.filter {
                !Self.isCredit(lines[$0]) && fields[$0].contains(where: Self.mayBePrompt)
            })
        guard !sentenceLines.isEmpty else { return false }
        if isNamedAfterSample(file) { return true }

        // A number, or the first word of a line, may equal a name by chance.
        var (named, possiblyNamed) = (Set<Int>(), Set<Int>())
        for line in lines.indices
        where (line - Self.linesBeside...line + Self.linesBeside).contains(where: sentenceLines.contains) {
            for field in fields[line] {
                let words = field.split(separator: " ").filter { $0 != "-" }
                let firstWord = words.first?.trimmingSuffix(".")
                // Any other sign may be glued to a file's name, as in `fox.png&&0`.
                let unglued = field.split { !$0.isLetter && !$0.isNumber && !"._-/".contains($0) }
                let files = (words + unglued).filter { $0.contains(".") }
                for name in [field[...], firstWord].compactMap(\.self) + files {
                    guard let index = indicesByName[name.split(separator: "/").last ?? ""] else { continue }
                    possiblyNamed.insert(index)
                    let isWhole = name == field || FileKind(path: String(name)).isMedia
                    if isWhole, name.contains(where: \.isLetter) { named.insert(index) }
                }
            }
        }
        // One comment above a list of names describes none of them.
        return (!named.isEmpty || 2 * possiblyNamed.count > samples.count)
            && (2 * sentenceLines.count > possiblyNamed.count || lines.count == 1)
    }

    private static func fields(of line: String) -> [String] {
        line.unicodeScalars.split(whereSeparator: marks.contains).map { String($0).trimmed }.filter {
            !$0.isEmpty
        }
    }

    private static func isAboutCredits(_ name: String) -> Bool {
        name.lowercased().split { !$0.isLetter }.contains(where: creditWords.contains)
    }

    private static func mayBePrompt(_ field: String) -> Bool {
        ColumnTable.isSentence(field) && !field.lowercased().contains("photo by")
    }

    /// Whether a line gives a licence, and has no field for a prompt.
    private static func isCredit(_ line: String) -> Bool {
        let text = line.lowercased()
        return ["©", "cc by", "cc-by", "cc0", "licens", "copyright"].contains(
            where: text.contains)
            && !["prompt", "caption"].contains(where: text.contains)
    }

    /// The beginning of a file; nil if it has control characters, as binary files do.
    private static func text(of file: String) -> String? {
        FileDigests.current.see(file)
        guard let handle = FileHandle(forReadingAtPath: file) else { return nil }
        var bytes: [UInt8] = []
        // The short first read spares the rest of most binary files.
        for count in [512, inspectedBytes] {
            bytes += (try? handle.read(upToCount: count)) ?? Data()
            guard !bytes.contains(where: { (1...8).contains($0) || (14...26).contains($0) }) else {
                return nil
            }
        }
        return String(decoding: bytes.filter { $0 != 0 }, as: UTF8.self)
    }
}

extension Substring {
    fileprivate func trimmingSuffix(_ mark: Character) -> Substring { last == mark ? dropLast() : self }
}
