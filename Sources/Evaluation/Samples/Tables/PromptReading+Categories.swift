import Files
import Records

extension PromptReading {
    /// Gives each sample the prompt of its category: of the one that it has, of a folder around it, or of one that its name begins
    /// with. Its entries have the samples' ids. nil if no column names categories.
    init?(categoriesIn readings: [PromptReading], of samples: [Sample]) {
        let hasOwnKey = readings.count > 1 && readings.contains { [.videos, .images].contains($0.kind) }
        let candidates = hasOwnKey ? [] : readings.filter { $0.conflict == nil && $0.kind <= .unknown }
        for reading in candidates {
            let rows = Dictionary(reading.entries.map { (Self.words(of: $0.name ?? ""), $0) }) { first, _ in
                first
            }
            // Numbers, and the beginnings of names in a table of files, may be equal by chance.
            let mayBeginNames =
                reading.column.map { ManifestColumns.category.contains(ManifestColumns.normalized($0)) }
                ?? true
            let named = samples.compactMap { sample -> PromptTable.Entry? in
                let keys = Self.keys(of: sample, withBeginnings: mayBeginNames)
                guard var entry = keys.lazy.compactMap({ rows[$0] }).first else { return nil }
                entry.name = sample.id
                // The spelling of a folder stays.
                if sample.category != Manifest.defaultCategory { entry.record = nil }
                return entry
            }
            guard !named.isEmpty else { continue }
            self.init(.videos)
            promptColumn = reading.promptColumn
            for entry in named { add(entry, file: "", line: 0) }
            return
        }
        return nil
    }

    /// The most specific first.
    private static func keys(of sample: Sample, withBeginnings: Bool) -> [[String]] {
        let folders = sample.id.split(separator: "/").dropLast().reversed().map { words(of: String($0)) }
        let name = withBeginnings ? words(of: sample.id.fileName) : []
        let beginnings = name.indices.dropFirst().reversed().map { Array(name[..<$0]) }
        let category = sample.category == Manifest.defaultCategory ? [] : [words(of: sample.category)]
        return (category + folders + beginnings).filter { $0.joined().contains(where: \.isLetter) }
    }

    private static func words(of name: String) -> [String] {
        name.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }
}
