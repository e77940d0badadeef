import Planning
import Running
import StoredWork

// `--protocol common` needs the formats of all videos of a sample before it scores any. A custom model need not declare its
// format, so the driver then generates the videos first and plans again.
extension EvaluationDriver {
    /// Ends an attempt whose plans cannot be completed before some videos exist.
    struct AwaitedVideos: Error {}

    /// Checks that the formats of all models are known.
    ///
    /// - Throws: `AwaitedVideos`, or `RunnerError.option` if this command does not generate all videos by itself.
    func requireFormats(of resolvedPlans: [ResolvedPlan]) throws {
        let models = resolvedPlans.flatMap(\.awaitedModels).uniqued()
        guard !models.isEmpty, generatedFirst == nil else { return }
        if case .alone = context.role, part == .whole, requests.allSatisfy(\.untilDecided.isEmpty) {
            throw AwaitedVideos()
        }
        throw RunnerError.option(
            FrameReduction.option,
            expected: "models that declare their format, if a sweep is split or may stop early",
            found: models.joined(separator: ", "),
            advice: "Let the script declare frames, width, height, fps and image_fit.")
    }

    /// Generates the missing videos in runs without metrics or reports. The runs with metrics then take their place in the
    /// experiment.
    func generateAwaitedVideos(_ observer: any RunObserver, _ interruption: Interruption) throws -> Results {
        observer.note("generating the videos first, because \(FrameReduction.option) needs their formats")
        var generatingPlan = plan
        generatingPlan.paper = nil
        generatingPlan.run.onlyGenerates = true

        var generating = try EvaluationDriver(generatingPlan, only: filter, context: context)
        generating.storage = storage
        generating.announce = announce
        generating.generatedFirst = []
        return try generating.run(observer: observer, interruption: interruption)
    }
}
