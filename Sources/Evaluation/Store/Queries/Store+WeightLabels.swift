internal import GRDB

/// Corrects the recorded origin of weights.
extension Store {
    /// Corrects rows that call the request's weights official although they are now known not to be verified.
    ///
    /// Results are found by the hash of their weights, so a resumed run reuses rows that were labelled by file name
    /// alone. Only the label changes. Nothing is written if no label is wrong.
    static func correctWeightLabels(for request: RunRequest, in database: Database) throws {
        func correct(
            _ table: String, to label: Provenance?, where condition: String, _ values: StatementArguments
        )
            throws
        {
            guard let label, label == .unverified || label == .custom else { return }
            try database.execute(
                sql: "UPDATE \(table) SET provenance = ? WHERE provenance = 'official' AND \(condition)",
                arguments: [label.rawValue] + values)
        }
        for metric in request.metrics where metric.unavailable == nil {
            for table in ["run_metric", "score"] {
                try correct(
                    table, to: metric.weights, where: "metric = ? AND version = ? AND weights = ?",
                    [metric.id, metric.version, metric.key])
            }
            for network in metric.components ?? [] {
                try correct(
                    "extractor", to: network.weights.provenance, where: "weights_sha256 = ?",
                    [network.weights.sha256])
            }
        }
        for variant in request.variants where variant.weights == .unverified {
            try database.execute(
                sql: """
                    UPDATE generator SET provenance = 'unverified', identity = ?
                    WHERE provenance = 'official' AND hash = ?
                    """,
                arguments: [
                    try variant.identity(arithmetic: request.arithmetic),
                    try variant.generatorHash(arithmetic: request.arithmetic),
                ])
        }
    }
}
