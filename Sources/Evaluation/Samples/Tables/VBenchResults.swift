/// Reads VBench's `eval_results.json`, which has a total for each dimension and a list with the result of every video.
enum VBenchResults {
    /// Returns rows with the columns `video`, `metric` and `value`, or nil for any other document.
    static func records(in root: ManifestValue) throws -> [ManifestRecord]? {
        guard case .record(let dimensions) = root, !dimensions.fields.isEmpty else { return nil }
        var rows: [ManifestRecord] = []
        for dimension in dimensions.fields {
            // VBench-Long lists its clips first, and then the whole videos.
            guard case .list(let parts) = dimension.value, case .literal(let total)? = parts.first,
                case .list(let videos)? = parts.last
            else { return nil }
            let records = try videos.records("video", dimensions.file)
            let values = try records.map(value)
            let divisor = divisor(of: values.compactMap(\.self), total: Double(total) ?? 0)
            for (record, value) in zip(records, values) {
                let cells: KeyValuePairs<String, ManifestValue> = [
                    "video": .text(try record.require(["video_path"]).text), "metric": .text(dimension.name),
                    "value": value.map { .literal("\($0 / divisor)") } ?? .null,
                ]
                let fields = cells.map { ManifestRecord.Field(name: $0, line: record.line, value: $1) }
                rows.append(ManifestRecord(file: record.file, line: record.line, fields: fields))
            }
        }
        return rows
    }

    private static func value(of record: ManifestRecord) throws -> Double? {
        guard let field = record.field(["video_results"]) else { return nil }
        guard case .literal(let text) = field.value,
            let number = ["false": 0, "true": 1][text] ?? Double(text)
        else {
            throw record.wrong(field, expected: "a number, true or false")
        }
        return number
    }

    /// Imaging quality is from 0 to 100 for single videos, but from 0 to 1 in the total.
    private static func divisor(of values: [Double], total: Double) -> Double {
        let mean = values.reduce(0, +) / Double(max(1, values.count))
        return total > 0 && abs(mean / total - 100) < 1 ? 100 : 1
    }
}
