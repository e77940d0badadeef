import ArgumentParser
import Media
import Files
import Benchmarks
import Checkpoints
import Foundation
import I2VBenchKit
import Store
import Tensor

/// `i2vbench stats`: saves or shows the mean and covariance of reference videos, for FVD and FID.
struct StatsCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "stats", abstract: "Build or show reference statistics for FVD and FID.",
        subcommands: [Build.self, Show.self])

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench stats build my-videos --for fvd,fid --weights demo -o real.npz
        i2vbench stats show real.npz
        """

    struct Build: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Compute the feature statistics of reference videos once, for FVD and FID.",
            discussion: """
                Pass the file as --reference. It records the protocol, network, weights and number of \
                videos, and commands with different settings reject it. If it holds a single metric, \
                pytorch-fid and clean-fid can also read it.

                Exit codes: 0 success, 1 failure, 2 some videos failed, 64 usage, 65 bad data, 69 weights \
                unavailable, 130 interrupted.
                """)

        static let examples = """
            i2vbench demo render --count 1 --out my-videos
            i2vbench stats build my-videos --for fvd,fid --weights demo -o real.npz
            i2vbench stats build my-videos/balls --for fid --weights demo -o balls.npz
            i2vbench score my-videos --reference real.npz --metrics fid --weights demo
            """

        @Argument(help: "Reference videos: files, folders, patterns or manifests.")
        var reference: [String]

        @Option(name: .customLong("for"), help: .value("a,b", "Metrics, such as fvd,fid."))
        var metrics: String

        @Option(name: .shortAndLong, help: .value("FILE.npz", "Output file (.npz)."))
        var output: String

        @Option(
            help: .value("weights", "official, demo, synthetic[:SALT] (random), a path, or a list of these."))
        var weights = "official"

        @Option(
            help: .value("file", "SQLite database for cached features (default: next to the output file)."))
        var store: String?

        @OptionGroup(title: "Computing") var computing: ComputeOptions
        @OptionGroup(title: "Messages") var messages: OutputOptions

        func validate() throws {
            // --reference takes any other file for a video.
            try require(
                output.lowercased().hasSuffix(".npz"),
                "--output: expected a name that ends in .npz, found \(output).")
        }

        func run() throws {
            let builder = StatisticsBuilder(
                testSetRegistry: try TestSetRegistry(), locator: WeightLocator.standard, weights: weights,
                metrics: ScoreOptions.list(metrics))
            let interruption = Interruption()
            let watch = SignalWatch(interruption) {
                printToStandardError("\nstopping after the videos in progress")
            }
            defer { withExtendedLifetime(watch) {} }
            let console = ConsoleObserver(messages)
            let built = try Compute.$current.withValue(computing.compute.checked()) {
                try DeviceChecker.checking(observer: console) {
                    try builder.build(
                        videos: reference, to: output,
                        store: Store(path: store ?? output + ".features.sqlite"), compute: computing.compute,
                        interruption: interruption, observer: console)
                }
            }
            for failure in built.failures { messages.note("failed: \(failure)") }
            try messages.show(
                built,
                ([built.path] + (built.files.map { [$0.summary] + $0.notes } ?? [])
                    + built.statistics.map(\.description)).joined(separator: "\n"))
            if built.failed > 0 { throw ExitStatus.partial.exit }
        }
    }

    struct Show: ExampleCommand {
        static let configuration = CommandConfiguration(abstract: "Show the contents of a statistics file.")

        static let examples = """
            i2vbench demo render --count 1 --out my-videos
            i2vbench stats build my-videos --for fid --weights demo -o real.npz
            i2vbench stats show real.npz
            i2vbench stats show real.npz --json
            """

        @Argument(help: "A .npz file.") var file: String
        @OptionGroup(title: "Messages") var messages: OutputOptions

        func run() throws {
            let found = try ReferenceStatistics.read(path: file).map(StatisticsBuilder.Summary.init)
            try messages.show(found, found.map(\.description).joined(separator: "\n"))
        }
    }
}

extension StatsCommand.Build: WritingCommand {
    var inputs: [NamedPath] {
        get throws {
            // Finding the videos of a folder or manifest takes a while, and matters only if a file would be replaced.
            guard PathKind(at: output) != nil else { return [] }
            let videos = try VideoSet(references: reference).samples.compactMap(\.video)
            // If the output is a file of statistics from an earlier command, it may be replaced even if it lies among the videos.
            let isStatistics =
                (try? ReferenceStatistics.read(path: output)) != nil && !reference.contains(output)
            return isStatistics
                ? []
                : (reference + videos).filter { PathKind(at: MediaPath($0).file) == .file }
                    .map { NamedPath(option: "a reference video", path: $0) }
        }
    }

    var outputs: [NamedPath] { NamedPath.all(["--output": output, "--store": store]) }
}
