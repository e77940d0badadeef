import Analysis
import Hashing

/// Computes the hash that decides whether two plans are the same run.
extension RunPlan.Hashed {
    /// The values that the hash is computed from. They do not include whether weights are on this machine, so a run can be
    /// completed after its weights have arrived.
    private struct HashInput: Codable {
        var testSet: String
        var selection: [String]
        var variants: [[String]]
        var seeds: [UInt64]
        var metrics: [String]
        var weights: String
        var encoding: String
        var arithmetic: String
        /// These are left out of the text when they are nil, so that plans without them keep their hash.
        var reference: String?
        var inputs: String?
        var frames: PlannedFrames?
        var stopping: [String]?
        var networkArithmetic: String?
        var metricArithmetic: String?
        var cuts: String?
        var imageWindows: [ImageWindow?]?
        var sortsSets: Bool?
        var omittedVideos: [VideoAddress]?

        private enum CodingKeys: String, CodingKey {
            case testSet = "suite", selection, variants, seeds, metrics, weights, encoding, arithmetic,
                reference, inputs, frames, stopping, networkArithmetic, metricArithmetic, cuts, imageWindows,
                sortsSets, omittedVideos
        }
    }

    /// The plan's hash.
    func digest() throws -> String {
        let generators = try variants.map { variant in
            [variant.id, try variant.generatorHash(arithmetic: arithmetic)]
        }
        var input = HashInput(
            testSet: testSet.hash, selection: selection, variants: generators, seeds: seeds,
            metrics: metrics.map { "\($0.id) \($0.version)" }, weights: weights, encoding: encoding,
            arithmetic: arithmetic)
        input.reference = requestedReference?.hash.unlessEmpty
        input.inputs = ownInputsHash
        input.frames = frames
        input.stopping = stoppingConditions
        input.networkArithmetic = networkArithmetic
        input.metricArithmetic = chosenMetricArithmetic
        input.cuts = usedCuts?.id
        input.imageWindows = imageWindows
        input.omittedVideos = omittedVideos

        // The errors of distribution metrics depend on the order of the videos. Such a dataset's videos are sorted by name, as a
        // folder's are, so its run must not continue a stored one that kept the dataset's own order.
        let hasSetMetrics = metrics.contains { $0.describesSets == true }
        if isDatasetLikeFolder && hasSetMetrics { input.sortsSets = true }
        return SHA256.hex(of: try CanonicalJSON.text(input).utf8)
    }

    /// Everything that decides when a run stops early.
    private var stoppingConditions: [String]? {
        guard let stopping else { return nil }
        let margins = reportSettings?.margins ?? Margins()
        var conditions = stopping.metrics + [margins.text] + factors(awaitedBy: stopping)
        if let allowed = reportSettings?.allowed { conditions.append("allows \(allowed.text)") }
        if stopping.clearsMargin == true { conditions.append("clears the margin") }
        for variant in variants where variant.isBaseline == true {
            conditions.append("baseline \(variant.id)")
        }
        return conditions
    }

    /// Returns the names of the varied settings whose planned comparisons a stopping rule waits for. Components, which an
    /// ablation switches off, are left out.
    ///
    /// For `--vary steps=10,25,50`, two comparisons are planned (`Design.steps`), and the result is
    /// `["steps"]`. A stored rule may instead wait for all three pairs. It is recognised by having more pairs than were planned,
    /// and gets an empty list, so that the two kinds of rule give different hashes.
    private func factors(awaitedBy stopping: StoppingRule) -> [String] {
        let awaited = Set(stopping.pairs.map { [$0.variant, $0.baseline] })
        let steps = Design(variants).steps
        guard awaited.count <= steps.count else { return [] }
        return steps.filter { $0.component == nil }.map(\.factor).uniqued()
    }

    /// The reference set, unless it is only the test set's own videos, which nobody has asked for and no metric reads.
    package var requestedReference: PlannedReference? {
        let isUnused = cuts?.isImplied == true && usedCuts == nil
        return isUnused ? nil : reference
    }

    /// Whether the test set is a dataset without published reference clips. It then gets the same numbers as its folder would.
    ///
    /// Only such a dataset has rules for cutting its own clips (`cuts`) without counts of the user's files (`files`).
    package var isDatasetLikeFolder: Bool { !testSet.areUserFiles && cuts != nil && files == nil }
}
