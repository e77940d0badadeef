import ArgumentParser
import I2VBenchKit
import Tensor

/// `i2vbench score`: scores finished videos. `ScoreOptions` builds and runs the evaluation.
struct ScoreCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "score", abstract: "Score finished videos of any model, sweep or ablation.",
        discussion: """
            To compare models, give one folder for each. Columns are named after the folders, or as in \
            NAME=FOLDER. Subfolders are categories of one model. Videos, prompts, images and reference videos \
            are matched by file name, and the matches are reported.

            For a sweep or an ablation, name the fields of the paths: 'out/cfg{cfg}/seed{seed}/{category}/{sample}.mp4'. \
            Fields other than model, sample, seed and category are factors.

            Default metrics, as far as the inputs support them: consistency, flicker, smoothness, dynamic_degree, \
            dynamic_degree@flow, clipsim, fvd@i3d-tats, fid, is, object_consistency, scene_consistency@vbench and isim. Default weights: official. `--metrics default,psnr` adds to the defaults. FVD, FID, PSNR and other metrics that compare with reference \
            videos require --reference, or a column “reference” in a manifest.

            With “-” instead of videos, every line of standard input is a request such as \
            {"videos": ["batch.npy"]}, answered by a line of JSON; networks stay loaded in between.

            To add metrics, repeat the command with a longer --metrics; stored scores are reused. Metrics that need \
            a prompt or an input image are skipped for videos without one.

            Exit codes: 0 success (metrics without prompts or images may be skipped), 1 failure, 2 some \
            videos or metrics failed, 64 usage, 65 bad data, 69 weights unavailable, 130 interrupted.
            """)

    static let commonOptions = [
        "--metrics", "--prompts", "--images", "--reference", "--weights", "--out", "--limit",
        "--baseline", "--per-video", "--dry-run", "--device", "--json",
    ]
    static let firstDetail: String? = "With “-” instead"

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics vbench
        i2vbench score A=my-videos/balls B=my-videos/fish --weights demo --metrics motion_smoothness
        """

    @Argument(
        help:
            "Video files, folders, patterns or manifests; for several models, one folder or NAME=FOLDER each, or a path with fields."
    )
    var videos: [String]

    @OptionGroup(title: "Input files") var images: PlanArguments<Groups.Images>
    @OptionGroup var options: ScoreOptions
    @OptionGroup(title: "Verdicts") var comparison: PlanArguments<Groups.Baseline>
    @OptionGroup(title: "Frames") var rate: PlanArguments<Groups.Rate>
    @OptionGroup(title: "Computing") var computing: SharedComputeOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let configuration = options.configuration(
            scoring: videos, images.given.replaced(by: comparison.given, rate.given), computing)
        if videos == ["-"] {
            try require(
                try computing.device.devices().count == 1,
                "requests on standard input are scored on one device.")
            let evaluation = try options.evaluation(configuration, folder: ResultFolder(scoring: []))
            return try ScoreRequests().answer(with: evaluation, messages)
        }
        try options.evaluate(
            configuration, on: computing.device, folder: ResultFolder(scoring: videos), messages)
    }
}
