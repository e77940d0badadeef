import Files

// Datasets such as DiDeMo describe several moments of one long video. Samples have no start time, so those rows need a warning.
extension ManifestRecord.Field {
    private static let timeWords: Set<Substring> = [
        "start", "begin", "time", "times", "timestamp", "timestamps", "segment", "segments",
    ]

    var isNamedLikeTime: Bool {
        !Self.timeWords.isDisjoint(with: column.split { !$0.isLetter })
    }
}

extension TableRemarks {
    /// Warns if two rows of one video have different times, which shows that the file is not cut to either of them.
    ///
    /// - Parameter videos: the real video of each row; nil if it has none.
    mutating func checkTimes(of rows: [ManifestRecord], videos: [String?]) {
        let columns = rows.first?.fields.filter { $0.isNamedLikeTime && $0.value.singleFile == nil } ?? []
        for column in columns {
            var earlier: [String: ManifestValue] = [:]
            for case (let row, let video?) in zip(rows, videos) {
                guard let time = row.field([column.column])?.value,
                    let other = earlier.updateValue(time, forKey: video), other != time
                else { continue }
                warnings.append(
                    "\(row.file): the column “\(column.name)” gives several times for \(video.fileName), but each sample "
                        + "uses the beginning of its video; cut a clip for each row, and list those clips instead"
                )
                return
            }
        }
    }
}
