// A *moment* is a section of a longer video, given by its start and end. Some datasets have one record for each video, with its
// moments nested in a list. This file flattens such a record into one table row for each moment.
extension ManifestRecord {
    /// The rows of a video that lists its moments as records, as in
    /// `{"id": "a", "annotations": [{"segment": [2, 8], "sentence": "…"}, …]}`. Each has the video's fields too.
    ///
    /// A record with a prompt of its own stays one row, because that prompt is about the whole video.
    func oneForEachNestedMoment(prompts promptHeaders: [String]) -> [ManifestRecord] {
        guard field(promptHeaders) == nil, let list = fields.first(where: { !$0.value.nestedMoments.isEmpty })
        else {
            return [self]
        }
        let videoFields = fields.filter { $0 != list }
        return list.value.nestedMoments.map { moment in
            // Where both have a field, such as `id`, the video's is the one that names its file.
            let fields = moment.fields.filter { field in !videoFields.contains { $0.column == field.column } }
            return ManifestRecord(file: file, line: moment.line, fields: videoFields + fields)
        }
    }

    fileprivate var hasMoment: Bool {
        fields.contains { field in
            let header = MomentHeader(field.name)
            guard header.isAboutClip else { return false }
            return header.part == .start || field.value.pairs().count == 1
        }
    }
}

extension ManifestValue {
    /// The records of a list of moments. It is empty for any other value.
    fileprivate var nestedMoments: [ManifestRecord] {
        guard case .list(let values) = self, case .record(let first)? = values.first, first.hasMoment else {
            return []
        }
        return values.compactMap { value in
            guard case .record(let record) = value else { return nil }
            return record
        }
    }
}
