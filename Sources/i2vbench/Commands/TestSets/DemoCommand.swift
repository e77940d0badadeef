import ArgumentParser
import Benchmarks
import Checkpoints
import DemoClips
import Foundation
import Generators
import I2VBenchKit
import Tensor

/// `i2vbench demo`: a hidden command that renders the toy clips of the examples, or validates metrics on them.
struct DemoCommand: AsyncParsableCommand, ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "demo",
        abstract: "Render demo clips, or validate the metrics on them.", shouldDisplay: false,
        subcommands: [Render.self, Validate.self])

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench demo validate --metrics temporal_flickering --clips 1
        """
}

extension DemoCommand {
    struct Render: AsyncParsableCommand, ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Render demo clips with captions, labels and exact optical flow.",
            discussion: """
                The clips are the same on every machine. Use the folder with `i2vbench score` or `i2vbench \
                sweep`.
                """)

        static let examples = """
            i2vbench demo render --count 1 --out my-videos
            i2vbench demo render --count 2 --category balls --format npz --flow --out balls
            """

        @Option(help: "Split to render from; train and test share no clips.")
        var split = DemoSplit.test

        @Option(help: "Clips per category.")
        var count = 4

        @Option(help: "Index of the first clip of each category.")
        var seed = 0

        @Option(help: .value("n", "Frames per clip, 2 to 256 (default: as in the test set)."))
        var frames: Int?

        @Option(
            name: .customLong("category"),
            help: .value("name", "Render only this category; can be repeated."))
        var categories: [String] = []

        @Option(name: .shortAndLong, help: .value("dir", "Output folder."))
        var out: String

        @Option(help: "mp4 (H.264), png (a folder of frames per clip) or npz (uint8 array).")
        var format = DemoExport.Format.mp4

        @Flag(help: "Also write optical flow and visibility to flow/CATEGORY/NAME.npz.")
        var flow = false

        @Flag(help: "Also write the bounding boxes of labelled objects to boxes/CATEGORY/NAME.npz.")
        var boxes = false

        @OptionGroup var output: OutputOptions

        func validate() throws {
            try require(
                seed >= 0 && count <= split.seeds.count && seed <= split.seeds.count - count,
                "--seed plus --count must be at most \(split.seeds.count), found --seed \(seed).")
            if let unknownCategory = categories.first(where: { !DemoClip.categories.contains($0) }) {
                throw ValidationError(
                    "unknown category “\(unknownCategory)”; expected one of "
                        + "\(DemoClip.categories.joined(separator: ", "))."
                )
            }
        }

        func run() async throws {
            let testSet = try TestSetRegistry().testSet("demo")
            var settings = testSet.protocolSettings
            settings.frames = frames ?? settings.frames
            let export = DemoExport(
                split: split, categories: categories.isEmpty ? DemoClip.categories : categories,
                firstNumber: seed, clipsPerCategory: count, format: format, includesFlow: flow,
                includesBoxes: boxes, settings: settings)
            let progress = output.progress("clips", total: export.clipCount)
            try await export.write(
                to: out, workers: ProcessInfo.processInfo.activeProcessorCount
            ) { done in progress.update(done: done) }
            progress.finish("\(export.clipCount) written")
            let manifest = "\(out)/manifest.jsonl"
            try output.show(["manifest": manifest, "clips": "\(export.clipCount)"], manifest)
        }
    }
}

extension DemoSplit: ExpressibleByArgument {}
extension DemoExport.Format: ExpressibleByArgument {}
