import Files
import Records

/// The start or end of a *moment* (a section of a longer video) as a table writes it, such as `100`, `12.5` or `00:01:02.50`.
///
/// The extension below parses cells that hold both as a *pair*, such as `[100, 149]`. The two values of a pair are its *edges*.
struct MomentCell {
    let value: Double
    /// Whether it is written as a time, which makes `value` seconds under any header.
    let isTime: Bool

    /// The length in bytes above which a cell is taken for text and not parsed.
    private static let longestText = 40

    /// Returns nil if the text is neither a number nor a time.
    init?(_ written: String) {
        guard written.utf8.count <= Self.longestText else { return nil }
        var text = written.trimmed.replacingASCII(",", with: ".")
        let hasUnit = text.hasSuffix("s")
        if hasUnit { text = String(text.dropLast()).trimmed }

        let fields = text.split(separator: ":", omittingEmptySubsequences: false).map { Double($0) }
        guard fields.count <= 3, let numbers = fields as? [Double] else { return nil }
        value = numbers.reduce(0) { 60 * $0 + $1 }
        isTime = hasUnit || numbers.count > 1
        guard abs(1000 * value) <= Double(Moment.largestValue) else { return nil }
    }

    /// Returns the value in frames or milliseconds, as `Moment` stores it. For frames, it is nil for a time or a fraction.
    func number(in unit: MomentHeader.Unit) -> Int? {
        guard unit != .frames else { return isTime ? nil : Int(exactly: value) }
        return Int((unit == .seconds || isTime ? 1000 * value : value).rounded())
    }
}

extension ManifestValue {
    /// The text of a cell that holds one value. It is nil if the cell is empty or has a placeholder such as `nan`.
    var singleText: String? {
        switch self {
        case .text(let text), .literal(let text):
            text.utf8.count <= 4 && ["", "nan", "none", "null"].contains(text.trimmed.lowercased())
                ? nil : text
        case .null, .list, .record: nil
        }
    }

    /// The pairs in `[100, 149]`, `[[0, 4], [9, 12]]`, `{"start": 0, "end": 4}`, the same as texts, or `12.5-15`.
    ///
    /// - Parameter areFrames: whether a colon divides a pair, as in `100:149`. Otherwise it belongs to a time.
    /// - Parameter areSpans: whether the cell is known to hold a pair. Otherwise `1,5` without brackets is one number.
    func pairs(areFrames: Bool = false, areSpans: Bool = false) -> [[String]] {
        switch self {
        case .list(let values):
            let texts = values.compactMap(\.singleText)
            return texts.count == 2 && values.count == 2 ? [texts] : values.flatMap { $0.listedPairs }
        case .record(let record):
            let edges = [MomentHeader.Part.start, .end].compactMap { part in
                record.fields.first { MomentHeader($0.name).part == part }?.value.singleText
            }
            return edges.count == 2 ? [edges] : []
        case .text(let text):
            guard let first = text.first, first.isNumber || "[(".contains(first) else { return [] }
            let mayBeOneNumber = first.isNumber && !areSpans
            let groups = text.split { "])".contains($0) }.map {
                Self.edges(in: $0, areFrames: areFrames, mayBeOneNumber: mayBeOneNumber)
            }
            let pairs = groups.filter { !$0.isEmpty }
            return pairs.allSatisfy { $0.count == 2 } ? pairs : []
        case .null, .literal: return []
        }
    }

    /// Splits the text of one pair into its values. A comma may be a decimal mark, so it separates values only if nothing else
    /// does: `1,5-2,5` gives `1,5` and `2,5`.
    private static func edges(in text: Substring, areFrames: Bool, mayBeOneNumber: Bool) -> [String] {
        let separators = areFrames ? ":[(; '\"–->" : "[(; '\"–->"
        let words = text.split(whereSeparator: separators.contains).map { $0.split(separator: ",") }
            .filter { !$0.isEmpty }
        guard words.count == 1 else { return words.map { $0.joined(separator: ",") } }
        // In `1.5,2.5` and `0:12,0:15`, the comma cannot be a decimal mark.
        let hasOtherMarks = words[0].allSatisfy { $0.contains(".") || $0.contains(":") }
        return mayBeOneNumber && !hasOtherMarks
            ? [words[0].joined(separator: ",")] : words[0].map(String.init)
    }

    private var listedPairs: [[String]] {
        if case .text = self { [] } else { pairs() }
    }

    init(pair: [String]) { self = .list(pair.map(ManifestValue.text)) }
}
