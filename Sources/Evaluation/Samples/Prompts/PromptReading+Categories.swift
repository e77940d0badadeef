import Files
import Records

extension PromptReading {
    /// Reads a table that has one prompt for a whole category. The row `boats,a boat drifts` then applies to a sample with the
    /// category `boats`, to `boats/sea.png`, and to `boats_3.png`. A row with the sample's own name takes precedence.
    ///
    /// The result has one entry for each sample, named by its id. It is nil if no column names categories.
    init?(categoriesIn readings: [PromptReading], of samples: [Sample]) {
        let hasOwnKey = readings.count > 1 && readings.contains { [.videos, .images].contains($0.kind) }
        let candidates = hasOwnKey ? [] : readings.filter { $0.conflict == nil && $0.kind <= .unknown }
        for reading in candidates {
            guard let entries = reading.entries(byCategoriesOf: samples) else { continue }
            self.init(.videos)
            promptColumn = reading.promptColumn
            for entry in entries { add(entry, file: "", line: 0) }
            return
        }
        return nil
    }

    /// Returns an entry for each sample that has a row of its own or of its category, or nil unless some row names a category.
    private func entries(byCategoriesOf samples: [Sample]) -> [PromptTable.Entry]? {
        let keyed = entries.map { (CategoryFolders.key($0.name ?? ""), $0) }
        // Numbers, and the beginnings of names in a table of files, may be equal by chance.
        let rows = Dictionary(keyed.filter { key, _ in key.contains(where: \.isLetter) }) { first, _ in first
        }
        let mayBeginNames =
            column.map { ManifestColumns.category.contains(ManifestColumns.normalized($0)) } ?? true
        let ownKeys = Set(samples.flatMap(Self.ownKeys))

        var found: [PromptTable.Entry] = []
        var namesCategory = false
        for sample in samples {
            // The row of `cat.png` is not meant for `cat_2.png`.
            let beginnings = mayBeginNames ? Self.beginnings(of: sample).filter { !ownKeys.contains($0) } : []
            let ownRow = Self.ownKeys(of: sample).lazy.compactMap { rows[$0] }.first
            let sharedRow = (Self.folderKeys(of: sample) + beginnings).lazy.compactMap { rows[$0] }.first
            guard var entry = ownRow ?? sharedRow else { continue }
            entry.name = sample.id
            // The spelling of a folder stays.
            if sample.category != Manifest.defaultCategory { entry.record = nil }
            found.append(entry)
            if sharedRow != nil { namesCategory = true }
        }
        return namesCategory ? found : nil
    }

    private static func ownKeys(of sample: Sample) -> [String] {
        [sample.id, sample.id.fileName, sample.file?.fileName].compactMap(\.self).map(CategoryFolders.key)
    }

    /// Returns the keys of a sample's category and folders, the most specific first.
    private static func folderKeys(of sample: Sample) -> [String] {
        let folders = sample.id.split(separator: "/").dropLast().reversed().map(String.init)
        let category = sample.category == Manifest.defaultCategory ? [] : [sample.category]
        return (category + folders).map(CategoryFolders.key)
    }

    /// Returns the beginnings of a sample's name in whole words, the longest first.
    private static func beginnings(of sample: Sample) -> [String] {
        let words = CategoryFolders.key(sample.id.fileName).split(separator: "_")
        return words.indices.dropFirst().reversed().map { words[..<$0].joined(separator: "_") }
    }
}
