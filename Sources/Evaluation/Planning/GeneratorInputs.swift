import Benchmarks
import Generators
import Hashing
import Media

/// Checks the prompts and input images that the generators of a plan will get, and previews their first requests.
package struct GeneratorInputs {
    private let resolved: ResolvedPlan
    /// Reads input images; nil where no store may record a crash.
    private let decoder: GuardedDecoder?

    package init(_ resolved: ResolvedPlan, decoder: GuardedDecoder?) {
        self.resolved = resolved
        self.decoder = decoder
    }

    private var generating: [PlannedVariant] { resolved.sources.filter { $0.abilities != nil } }

    var warnings: [String] {
        get throws {
            guard !generating.isEmpty else { return [] }
            return try ((resolved.testSet as? FolderTestSet)?.promptWarnings ?? []) + truncationWarnings
                + imageWarnings
        }
    }

    /// The requests for the first three samples to the first generator.
    package var firstRequests: [RequestPreview] {
        let models = generating.filter { $0.variant.isControl != true }
        guard let source = models.first ?? generating.first, let seed = resolved.plan.seeds.first else {
            return []
        }
        return resolved.samples.prefix(3).map(\.sample).map { sample in
            let file = sample.image ?? (sample.video ?? sample.reference).map { "a frame of \($0)" }
            return RequestPreview(
                sample: sample.id,
                image: source.variant.generator?.generatesFirstFrame == true
                    ? "generated" : file ?? "rendered",
                prompt: sample.prompt ?? "", negativePrompt: source.negativePrompt,
                seed: SampleSeed.derive(planSeed: seed, sampleID: sample.id))
        }
    }

    /// The warnings about prompts that are too long for a generator, which drops their ends.
    private var truncationWarnings: [String] {
        get throws {
            let truncatingVariants = generating.filter { $0.abilities?.cutsPrompts == true }
            guard let abilities = truncatingVariants.first?.abilities else { return [] }
            let samples = resolved.samples.map(\.sample)
            let negative = truncatingVariants.map(\.negativePrompt)
            let truncatedPrompts = try abilities.cutPrompts(among: samples.compactMap(\.prompt) + negative)
            let ids = samples.filter { truncatedPrompts.contains($0.prompt ?? "") }.map(\.id)
            let subjects = [
                ids.isEmpty ? nil : "the prompt of \(count(ids)) (\(RunWarnings.listed(ids)))",
                negative.contains(where: truncatedPrompts.contains) ? "the negative prompt" : nil,
            ]
            return subjects.compactMap { $0.map(GeneratorAbilities.warning(ofCut:)) }
        }
    }

    private func count(_ ids: [String]) -> String {
        "\(ids.count) of \(CountText.text(resolved.samples.count, "sample"))"
    }

    private func read(_ sample: Sample) throws -> RGBImage {
        try decoder?.firstFrame(of: sample, in: resolved.testSet) ?? resolved.testSet.firstFrame(of: sample)
    }

    /// The warnings about images that cannot be read, or that lose much when they are resized.
    private var imageWarnings: [String] {
        // Rendered images have one size, and are not cached.
        let isRendered = resolved.testSet.definition.source == .procedural
        let samples = isRendered ? Array(resolved.samples.prefix(1)) : resolved.samples
        // A frame that is cut out of a video has a hash only if it could be read.
        let sizes = PlanningProgress.map(samples, "reading input image") {
            $0.imageHash == nil ? nil : InputImage(of: $0.sample, in: resolved.testSet, read: read).pixels
        }
        let preparations = generating.compactMap(\.abilities?.firstFrame).uniqued()
        let losses = preparations.compactMap { preparation -> String? in
            let warnings = sizes.map {
                $0.flatMap { preparation.warning(forWidth: $0.width, height: $0.height) }
            }
            guard let example = warnings.compactMap(\.self).first else { return nil }
            let ids = zip(samples, warnings).filter { $1 != nil }.map(\.0.id)
            return isRendered
                ? example
                : "\(RunWarnings.listed(ids)): \(example)"
        }
        return unreadable(zip(samples, sizes).filter { $1 == nil }.map(\.0.sample)) + losses
    }

    private func unreadable(_ samples: [Sample]) -> [String] {
        guard let first = samples.first else { return [] }
        var reason = ""
        do {
            _ = try read(first)
        } catch {
            reason = ": \(error.readableDescription)"
        }
        let ids = samples.map(\.id)
        return [
            "\(count(ids)) will fail, because the input image cannot be read (\(RunWarnings.listed(ids)))\(reason)"
        ]
    }
}

/// The inputs that a generator will get for one video.
package struct RequestPreview: Sendable, Encodable {
    package var sample: String
    /// The path of the input image, or a description such as `rendered`.
    package var image: String
    package var prompt: String
    package var negativePrompt: String
    package var seed: UInt64
}
