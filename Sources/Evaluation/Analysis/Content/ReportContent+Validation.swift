import Statistics

extension ReportContent {
    /// Checks that ids are unique, that references resolve, and that every score is a finite number or a reason.
    ///
    /// Throws: ``ReportError`` naming the first offender.
    package func validate() throws {
        let variantIDs = variants.map(\.id)
        let metricIDs = metrics.map(\.id)
        let categories = testSet.categories.map(\.name)
        for (kind, names) in [
            ("system", variantIDs), ("metric", metricIDs), ("category", categories),
            ("cost of variant", costs.map(\.variantID)),
            ("set value", setValues.map { "\($0.metric) of \($0.variantID)" }),
        ] {
            var seen: Set<String> = []
            if let id = names.first(where: { !seen.insert($0).inserted }) {
                throw ReportError.duplicate(kind: kind, id: id)
            }
        }
        func require(_ kind: String, _ id: String, in known: [String], _ referredBy: String) throws {
            guard !known.contains(id) else { return }
            throw ReportError.unknown(kind: kind, id: id, referredBy: referredBy, known: known)
        }
        let knownCategories = Set(categories)
        let knownVariants = Set(variantIDs)
        func require(_ video: VideoKey, _ referredBy: String) throws {
            if !knownVariants.contains(video.variantID) {
                try require("system", video.variantID, in: variantIDs, referredBy)
            }
            guard !knownCategories.contains(video.category) else { return }
            try require("category", video.category, in: categories, referredBy)
        }
        func requireFinite(_ values: [Double], _ name: String, _ sample: String) throws {
            guard let nonFinite = values.first(where: { !$0.isFinite }) else { return }
            throw ReportError.inconsistent(
                metric: name, sample: sample, expected: "finite numbers", found: "\(nonFinite)")
        }
        for cost in costs {
            try require("system", cost.variantID, in: variantIDs, "a cost")
            let measured = [cost.secondsPerVideo, cost.flopsPerForward, cost.profiledFlopsPerForward]
            try requireFinite(
                measured.compactMap(\.self) + cost.stages.map(\.seconds), "cost", cost.variantID)
        }
        for value in setValues {
            try require("system", value.variantID, in: variantIDs, "the set value of “\(value.metric)”")
            try requireFinite([value.value] + value.points.map(\.value), value.metric, value.variantID)
        }
        for failure in failures { try require(failure.video, "a failure") }
        for curve in curves {
            try require(curve.video, "the curve “\(curve.id)”")
            try requireFinite(curve.values, curve.id, curve.video.sample)
        }
        var addresses: Set<ScoreAddress> = []
        for score in scores {
            let sample = score.video.sample
            try require("metric", score.metric, in: metricIDs, "the score of sample “\(sample)”")
            try require(score.video, "a score of “\(score.metric)”")
            guard addresses.insert(score.address).inserted else {
                throw ReportError.duplicate(
                    kind: "score of \(score.metric) for \(score.video.variantID)", id: sample)
            }
            let isScored = score.status == .scored
            let isConsistent = isScored ? score.value?.isFinite == true : score.value == nil
            if isConsistent { continue }
            throw ReportError.inconsistent(
                metric: score.metric, sample: sample,
                expected: isScored ? "a finite number" : "no value with the status \(score.status.rawValue)",
                found: score.value.map { "\($0)" } ?? "no value")
        }
    }
}
