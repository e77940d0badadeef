import Files
import Media
import Records

/// Makes the ids of a table's samples unique.
///
/// Files of the same name are named by their paths (`cat/1`, `dog/1`). Moments of one video get their start (`clip@12s`), and
/// further prompts for one image get a number (`boat (2)`).
///
/// A *moment* is a section of a longer video. Seeds are derived from ids, so a sample also records its *former* ids, which older
/// versions gave it and which stored results may still use.
struct SampleIDs {
    private let records: [ManifestRecord]
    /// The path of each sample's file, without the extension. It is nil if a column gives the id.
    private var paths: [String?]
    private let mayLackFiles: Bool

    /// - Parameter paths: the samples' files, relative to the table or the folder of the data.
    /// - Parameter mayLackFiles: whether rows whose files are absent will be dropped. Their ids may then repeat.
    init(_ records: [ManifestRecord], paths: [String], mayLackFiles: Bool = false) {
        self.records = records
        self.mayLackFiles = mayLackFiles
        self.paths = zip(records, paths).map { $0.field(ManifestColumns.id) == nil ? $1.withoutEnding : nil }
    }

    /// Keeps a sample from being named after its path.
    mutating func keepID(of sample: Int) { paths[sample] = nil }

    func tellApart(finished videos: inout [Sample]) throws {
        try tellApart(&videos, paths: paths, areFinished: true)
    }

    /// Makes the ids of a test set unique. It also records the ids under older naming schemes, which stored results may use.
    ///
    /// - Parameter writtenPaths: the paths before they were made portable.
    /// - Parameter naming: the older scheme to use, or nil for the current one.
    func tellApart(
        _ samples: inout [Sample], writtenPaths: [String]? = nil, as naming: VideoRow.FormerNaming?
    ) throws {
        let plain = samples
        var momentPaths = paths
        for (index, suffix) in momentSuffixes(of: samples).enumerated() {
            samples[index].id += suffix
            momentPaths[index]? += suffix
        }
        try tellApart(&samples, paths: momentPaths)

        var formerPaths: [VideoRow.FormerNaming: [String?]] = [:]
        if momentPaths != paths || plain.contains(where: { $0.moment != nil }) {
            formerPaths[.numberedMoments] = paths
        }
        let written = writtenPaths.map { SampleIDs(records, paths: $0).paths } ?? paths
        if written != paths { formerPaths[.absolutePaths] = written }
        for (formerNaming, paths) in formerPaths {
            var former = plain
            // If the older scheme gives duplicate ids, it rejected this table, and so no stored results use it.
            guard (try? tellApart(&former, paths: paths)) != nil else { continue }
            for index in samples.indices where samples[index].id != former[index].id {
                samples[index].row.formerIDs[formerNaming] = former[index].id
            }
        }
        for index in samples.indices { samples[index].useID(of: naming) }
    }

    /// Returns a suffix such as `@12s` for each sample. It is empty if the table gives the row an id of its own.
    private func momentSuffixes(of samples: [Sample]) -> [String] {
        var suffixes = samples.map { _ in "" }
        guard samples.contains(where: { $0.moment != nil }) else { return suffixes }

        for indices in samples.indices.grouped(by: { [samples[$0].id] + samples[$0].files }) {
            let first = samples[indices[0]]
            let namesVideo =
                indices.count > 1 || first.files.contains { $0.fileName.withoutEnding == first.id }
            guard namesVideo else { continue }
            for (index, suffix) in zip(indices, Self.suffixes(of: indices.map { samples[$0].moment })) {
                suffixes[index] = suffix
            }
        }
        return suffixes
    }

    private func tellApart(_ samples: inout [Sample], paths: [String?], areFinished: Bool = false) throws {
        // Files of the same name in different folders are named by their paths.
        func namesakes() -> [[Int]] { samples.indices.twins { samples[$0].id } }
        for indices in namesakes() where indices.allSatisfy({ paths[$0] != nil }) {
            for index in indices { samples[index].id = paths[index] ?? "" }
        }
        // One image may have several prompts.
        for indices in namesakes() {
            // Several annotators may describe a moment in the same words.
            let areMoments = indices.allSatisfy { samples[$0].row.moment?.certainty ?? .faint > .faint }
            let mayRepeat =
                areMoments && !areFinished || Set(indices.map { samples[$0].prompt }).count == indices.count
            let haveOneInput = !areFinished && Set(indices.map { samples[$0].files }).count == 1
            guard mayRepeat, haveOneInput || indices.allSatisfy({ paths[$0] != nil }) else { continue }
            for (number, index) in indices.enumerated() { samples[index].id += Self.suffix(ofRow: number) }
        }
        // Several models may have a video of one sample.
        for index in namesakes().joined() {
            if let variant = samples[index].variant { samples[index].id = "\(variant)/\(samples[index].id)" }
        }
        let used = namesakes().map { $0.filter { !mayLackFiles || samples[$0].hasAllFiles } }
        guard let repeated = used.first(where: { $0.count > 1 }) else { return }
        throw TestSetError.duplicateID(
            file: records[0].file, id: samples[repeated[0]].id, lines: repeated.map { records[$0].line })
    }
}

// The suffixes that tell apart several rows of one file.
extension SampleIDs {
    /// Returns an empty suffix for the first row, then ` (2)` and so on.
    static func suffix(ofRow number: Int) -> String { number == 0 ? "" : " (\(number + 1))" }

    /// Returns a suffix for each moment: `@100`, `@12s`, `@12500ms`, or none for a start at 0. The end is added if several
    /// moments have the same start. An id therefore does not depend on the order of the rows.
    static func suffixes(of moments: [Moment?]) -> [String] {
        let byStart = Dictionary(grouping: Set(moments.compactMap(\.self)), by: \.start)
        return moments.map { moment in
            guard let moment else { return "" }
            func text(_ value: Int) -> String {
                guard moment.unit == .milliseconds else { return "\(value)" }
                return value.isMultiple(of: 1000) ? "\(value / 1000)s" : "\(value)ms"
            }
            if let end = moment.end, byStart[moment.start, default: []].count > 1 {
                return "@\(text(moment.start))-\(text(end))"
            }
            return moment.start == 0 ? "" : "@\(text(moment.start))"
        }
    }

    /// Returns `suffixes(of:)`, with a number added to each repeated suffix.
    static func uniqueSuffixes(of moments: [Moment?]) -> [String] {
        var counts: [String: Int] = [:]
        return suffixes(of: moments).map { ofMoment in
            defer { counts[ofMoment, default: 0] += 1 }
            return ofMoment + suffix(ofRow: counts[ofMoment, default: 0])
        }
    }

    /// Divides an id into the name of its file and such a suffix.
    static func split(_ id: String) -> (name: String, suffix: String) {
        guard id.containsASCII(anyOf: "@("),
            let match = id.wholeMatch(of: #/(.+?)((?:@[0-9]+(?:m?s)?(?:-[0-9]+(?:m?s)?)?)?(?: \([0-9]+\))?)/#)
        else { return (id, "") }
        return (String(match.1), String(match.2))
    }
}

extension Sample {
    var hasAllFiles: Bool { files.allSatisfy { MediaPath($0).exists } }

    /// Switches to the id under an older naming scheme. With nil, the current id stays.
    mutating func useID(of naming: VideoRow.FormerNaming?) { id = naming.flatMap { row.formerIDs[$0] } ?? id }
}
