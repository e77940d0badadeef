import ArgumentParser
import Benchmarks
import Files
import Foundation
import I2VBenchKit
import Tensor

/// `i2vbench import`: matches another model's videos with the samples of a test set, and saves the result for `sweep --model`.
struct ImportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import another model's videos for a test set.",
        discussion: """
            Videos are matched to samples by a manifest (columns sample, video and optionally seed), by \
            the sample's id (ID.mp4, ID-0.mp4, ID-seed0.mp4), or by VBench's names (PROMPT-0.mp4). Then \
            `i2vbench sweep TESTSET --model FILE` scores them, where FILE is the path that this command prints.

            `i2vbench suite export` writes the input images and prompts that the model needs. A warning names \
            videos that start from another sample's image or from another frame. If that contradicts a \
            counter or an order, the import stops and writes a corrected manifest.

            --protocol consisti2v-256 converts every video as in the paper's comparison: resized and \
            centre-cropped to 256×256, first 16 frames, 8 fps. The default, native, leaves videos as they \
            are.

            Exit codes: 0 success, 2 some samples have no video or some videos are unusable, 64 usage, 65 \
            bad data.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        cp -R my-videos seine-videos
        i2vbench import SEINE seine-videos --suite my-videos --out imports
        i2vbench import SEINE-small seine-videos --suite my-videos --protocol consisti2v-256
        i2vbench sweep my-videos --model imports/systems/SEINE.json --weights demo --metrics clipsim
        """

    @Argument(help: "Display name of the model, e.g. SEINE.")
    var name: String

    @Argument(help: "Folder, manifest or video file.")
    var videos: String

    @Option(help: "Id of a test set, or the folder or manifest of your own.")
    var suite: String

    @Option(help: .value("path", "Dataset folder or sample list, if the test set needs one."))
    var data: String?

    @Option(help: DatasetOptions.annotationsHelp, completion: .file())
    var annotations: String?

    @Option(help: "How to match videos to samples. name: by file name only. order: by position.")
    var match = VideoMatch.Rule.automatic

    @Option(name: .customLong("protocol"), help: "Protocol: native or consisti2v-256.")
    var comparison = "native"

    @Option(
        help: .value(
            "folder",
            "Folder for systems/NAME.json (default: runs/ and the id of the test set, or runs/folder)."))
    var out: String?

    @OptionGroup var testSetOptions: TestSetOptions
    @OptionGroup(title: TestSetArguments.title) var testSet: TestSetArguments
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let rule = comparison == "native" ? nil : try ComparisonProtocol.named(comparison)
        let choice = try testSetOptions.choice(named: suite, data: data)
        var input = testSet.options
        input.sharesPatterns = true
        let modelImport = ModelImport(testSet: try open(choice, input: input), comparison: rule)
        let progress = messages.progress("videos")
        let outcome = try modelImport.run(
            name: name, videos: videos, rule: match, input: input,
            folder: resultsFolder(of: choice) + "/systems"
        ) { progress.update(done: $0, of: $1) }
        progress.finish("\(outcome.importedModel.videos.count) imported")
        try messages.show(outcome.json, outcome.text(testSet: suite, all: messages.verbose))
        for case let warning? in [outcome.importedModel.warning, outcome.advice] {
            printToStandardError(.warning(warning))
        }
        if !outcome.isComplete { throw ExitStatus.partial.exit }
    }

    /// Opens the test set. `--match` is meant for the videos, but also applies to the test set's prompts if they are ambiguous
    /// without it.
    private func open(_ choice: TestSetOptions.Choice, input: InputOptions) throws -> any TestSet {
        var matching = input
        matching.match = SampleMatching.Choice(rawValue: match.rawValue)
        do {
            return try testSetOptions.open(choice, annotations: annotations, input: input)
        } catch TestSetError.question where matching.match != nil {
            return try testSetOptions.open(choice, annotations: annotations, input: matching)
        }
    }

    /// Returns the folder for the import. The default folder of a custom test set is created and reserved for it.
    private func resultsFolder(of testSet: TestSetOptions.Choice) throws -> String {
        guard out == nil, testSet.id == "folder" else { return out ?? "runs/\(testSet.id)" }
        return try ResultFolder(name: testSet.id, for: testSet.table ?? testSet.files).make()
    }
}

extension VideoMatch.Rule: ExpressibleByArgument {}

/// The lines of a list under its title: the first ten unless all are asked for.
func titled(_ title: String, _ names: [String], all: Bool) -> [String] {
    let visible = all ? names[...] : names.prefix(10)
    let unlistedCount = names.count - visible.count
    return ["\(title): \(names.count)"] + visible.map { "  \($0)" }
        + (unlistedCount > 0 ? ["  and \(unlistedCount) more; --verbose or --json list all"] : [])
}

extension ModelImport.Outcome {
    private var rule: String { importedModel.comparison ?? "native" }
    private var wrongFirstFrames: [VideoMatch.Stray] {
        wrongStarts.map { VideoMatch.Stray(file: $0.row.video, reason: $0.reason) }
    }

    fileprivate var json: JSONObject {
        [
            "name": importedModel.name, "suite": importedModel.testSet, "file": file, "protocol": rule,
            "videos": importedModel.videos.count, "files": match.files,
            "samples_without_video": match.samplesWithout, "videos_without_sample": match.strays,
            "unusable": unusable, "wrong_first_frames": wrongFirstFrames,
        ]
    }

    fileprivate func text(testSet: String, all: Bool) -> String {
        let lists = [
            ("samples without a video", match.samplesWithout),
            ("videos without a sample", match.strays.map { "\($0.file): \($0.reason)" }),
            ("unusable videos", unusable.map { "\($0.file): \($0.reason)" }),
            ("first frames to check", wrongFirstFrames.map { "\($0.file): \($0.reason)" }),
        ]
        let count = CountText.text(importedModel.videos.count, "video")
        var lines =
            [
                "\(file): \(count) of \(importedModel.name) for \(testSet), \(rule)", match.files.summary,
            ] + match.files.notes
        for (title, names) in lists where !names.isEmpty { lines += titled(title, names, all: all) }
        return lines.joined(separator: "\n")
    }
}
