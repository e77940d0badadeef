internal import Foundation
internal import GRDB

// The column `objects` of `run_video` holds a list of names, or an object with that list and the video's further labels.
extension VideoInputs {
    private struct StoredLabels: Codable {
        var objects: [String]
        var labels: SemanticLabels
    }

    var storedLabels: String? {
        get throws {
            if let labels { return try CanonicalJSON.text(StoredLabels(objects: objects, labels: labels)) }
            return objects.isEmpty ? nil : try CanonicalJSON.text(objects)
        }
    }

    mutating func read(storedLabels text: String?) throws {
        guard let text else { return }
        if text.hasPrefix("{") {
            let stored = try CanonicalJSON.value(StoredLabels.self, text)
            objects = stored.objects
            labels = stored.labels
        } else {
            objects = try CanonicalJSON.value([String].self, text)
        }
    }
}

extension Store {
    /// One part of the scores of a metric that a run shows, by video.
    package func part(_ name: String, of metric: String, run: Int64) throws -> [Int64: [Double]] {
        let rows = try fetch(
            """
            SELECT run_score.video, json_extract(parts, '$.' || :name) AS part
            FROM run_score JOIN score ON score.id = run_score.score
            WHERE run_score.run = :run AND run_score.metric = :metric AND part IS NOT NULL
            """, arguments: ["name": name, "metric": metric, "run": run]
        ) { row in (row[0] as Int64, try CanonicalJSON.value([Double].self, row[1])) }
        return Dictionary(rows) { first, _ in first }
    }
}
