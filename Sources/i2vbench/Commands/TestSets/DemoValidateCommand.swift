import ArgumentParser
import Benchmarks
import Checkpoints
import Generators
import I2VBenchKit
import Tensor

extension DemoCommand {
    /// `i2vbench demo validate`: checks that metrics respond to corrupted clips, or checks the videos of the demo model.
    struct Validate: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check that metrics respond to increasing corruption.",
            discussion: """
                Demo clips, or clips of your --videos, are corrupted with increasing strength: noise, blur, \
                jitter, shuffled or frozen frames, and frames or captions of another clip. For each metric, \
                the table says whether its value changes in the expected direction: at every step (yes), \
                only from no corruption to the strongest (at the end), or not (no).

                With --generator, the demo model makes videos from the first frames of the demo clips. \
                The table compares them with static videos, shuffled frames and noise.
                """)

        static let examples = """
            i2vbench demo validate --metrics temporal_flickering --clips 1
            i2vbench demo validate --metrics clipsim --clips 1 --json
            """

        private static let defaultFrames = 16

        @Option(
            name: .customLong("metrics"),
            help: .value(
                "a,b", "Metrics to check, separated by commas (default: all with an expected direction)."))
        var metrics = ""

        @Option(help: "Clips to corrupt for each demo category, or at most for each of the --videos.")
        var clips = 4

        @Option(help: .value("a,b", "Strengths of corruption, above 0 and up to 1 (default: 0.25,0.5,1)."))
        var strengths: String?

        @Option(
            help: """
                Weights of the metrics: official, demo, synthetic, a path, or a list of these (default: \
                official with --videos, otherwise demo). Nothing is downloaded.
                """)
        var weights: String?

        @Flag(help: "Validate the demo model instead of the metrics.")
        var generator = false

        @Option(
            help: .value(
                "folder",
                """
                Cut clips of \(ClipCutter.side)×\(ClipCutter.side) pixels from these videos. Distribution \
                metrics then compare the corrupted clips with the uncorrupted ones.
                """))
        var videos: String?

        @Option(help: .value("file", "Prompts of the --videos, unless they are in the folder."))
        var prompts: String?

        @Option(help: "Frames in each clip of the --videos (default: \(Self.defaultFrames)).")
        var frames: Int?

        @Option(help: .value("n", "Use every n-th frame of the --videos (default: 1)."))
        var frameStride: Int?

        @OptionGroup(title: "Computing") var computing: ComputeOptions
        @OptionGroup var output: OutputOptions

        func validate() throws {
            try require(!generator || metrics.isEmpty, "--metrics cannot be combined with --generator.")
            try require(
                !generator || (videos == nil && weights == nil && strengths == nil),
                "--videos, --weights and --strengths cannot be combined with --generator.")
            try require(
                videos != nil || (prompts == nil && frames == nil && frameStride == nil),
                "--prompts, --frames and --frame-stride need --videos.")
        }

        func run() throws {
            try Compute.$current.withValue(computing.compute.checked()) {
                try DeviceChecker.checking(observer: ConsoleObserver(output)) {
                    try generator ? validateGenerator() : validateMetrics()
                }
            }
        }

        private func validateMetrics() throws {
            let claims = try chosenClaims()
            let strengths = try chosenStrengths()
            let validation = try metricValidation()
            let progress = output.progress(
                "sets of clips", total: MetricValidation.setCount(claims, strengths: strengths))
            let table = try validation.table(claims, strengths: strengths) { progress.update(done: $0) }
            progress.finish("\(CountText.text(table.rows.count, "row")) from \(table.clips) clips")
            for file in table.weightFiles { output.note("\(file.provenance.rawValue) weights: \(file.name)") }
            try output.show(table, table.markdown)
        }

        private func metricValidation() throws -> MetricValidation {
            guard let videos else {
                return try MetricValidation(
                    locator: .standard, testSetRegistry: try TestSetRegistry(), clipsPerCategory: clips,
                    weights: WeightChoice(weights ?? "demo"))
            }
            let set = try VideoSet(paths: [videos], prompts: prompts)
            output.note(set.counts.summary)
            for issue in set.samples.compactMap(\.promptIssue).uniqued() { output.note(issue) }
            let cutter = ClipCutter(
                frames: frames ?? Self.defaultFrames, stride: frameStride ?? 1, clipsPerVideo: clips)
            return try MetricValidation(
                videos: set, cutter: cutter, weights: WeightChoice(weights ?? "official"), locator: .standard)
        }

        private func validateGenerator() throws {
            let validation = try GeneratorValidation(
                locator: .standard, testSetRegistry: try TestSetRegistry(), clipsPerCategory: clips)
            let progress = output.progress("videos", total: validation.generatedCount)
            let table = try validation.table(
                ConsistI2VGenerator(model: .demo(), settings: ConsistI2VSettings(preset: .demo))
            ) { progress.update(done: $0) }
            progress.finish("\(table.rows.count) sets of \(table.videos) videos")
            try output.show(table, table.markdown)
        }

        private func chosenStrengths() throws -> [Double] {
            guard let strengths else { return MetricValidation.defaultStrengths }
            let words = ScoreOptions.list(strengths)
            let values = words.compactMap { Double($0) }.filter { $0 > 0 && $0 <= 1 }
            try require(
                !values.isEmpty && values.count == words.count,
                "--strengths must be numbers above 0 and up to 1, such as 0.25,1; found “\(strengths)”.")
            return Set(values).sorted()
        }

        /// Returns the expectations to check for `--metrics`. A claim is one such as “FVD rises with noise”.
        private func chosenClaims() throws -> [ValidationClaim] {
            let known = Set(ValidationClaim.all.map(\.metric))
            func claimed(_ name: String) -> [String] {
                known.contains(name) ? [name] : MetricRegistry.ids(named: name).filter(known.contains)
            }
            let names = ScoreOptions.list(metrics)
            let ids = names.flatMap(claimed)
            if let unknown = names.first(where: { claimed($0).isEmpty }) {
                throw ValidationError(
                    "“\(unknown)” has no expected direction; choose from "
                        + "\(known.sorted().joined(separator: ", "))."
                )
            }
            return ids.isEmpty ? ValidationClaim.all : ValidationClaim.all.filter { ids.contains($0.metric) }
        }
    }
}
