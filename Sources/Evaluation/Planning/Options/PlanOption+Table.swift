import Analysis
import Benchmarks
import Generators
import Media
import Tensor

/// The table of all options that commands and plan files share.
extension PlanOption {
    /// All options, in the order in which they are applied and recorded.
    package static let all = inputs + work + matching + frames + verdicts + computing

    /// These are also settings of models, so a plan may vary them like those under `options`.
    package static let settingNames = [VariantSetting.weights, VariantSetting.negativePrompt]

    private static let columnRoles = ColumnRole.allCases.map(\.rawValue).joined(separator: ", ")

    /// Assigns a column to a role for `key-column` or `prompt-column`. A value from the plan does not override `--column`.
    private static func state(_ role: ColumnRole, _ value: PlanValue, in run: inout RunConfiguration) {
        if value.origin != .plan || run.input.columns[role] == nil { run.input.columns[role] = value.text }
    }

    private static let inputs: [PlanOption] = [
        PlanOption(
            "reference", .list(.words), .references, isOfTestSet: true, paths: .all, value: "paths",
            help: "Reference videos for FVD, FID, PSNR and similar metrics. For FVD and FID, an .npz file "
                + "from `i2vbench stats build` works too (default: the test set's reference videos, if it has any)."
        ) { value, run in run.reference = value.texts },
        PlanOption(
            "include", .list(.repeated), .files, isOfTestSet: true, value: "pattern",
            help:
                "Use only files whose name, folder or path matches a shell pattern, such as '*_pred'; can be "
                + "repeated. Reference videos are not filtered."
        ) { value, run in run.input.include = value.texts },
        PlanOption(
            "exclude", .list(.repeated), .files, isOfTestSet: true, value: "pattern",
            help: "Skip files whose name, folder or path matches, such as '*_gt'; can be repeated."
        ) { value, run in run.input.exclude = value.texts },
        PlanOption(
            "column", .list(.repeated), .files, isOfTestSet: true, value: "role=header",
            help:
                "What a column of a table means, as in category=dimension; can be repeated. Give its header, its number or none. "
                + "Roles: \(columnRoles)."
        ) { value, run in
            for text in value.texts {
                let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
                guard parts.count == 2, let role = ColumnRole(rawValue: ManifestColumns.normalized(parts[0]))
                else {
                    throw InvalidValue(
                        problem: "expected ROLE=HEADER, found “\(text)”; the roles are \(columnRoles)")
                }
                run.input.columns[role] = parts[1]
            }
        },
        PlanOption(
            "key-column", .text, .files, isOfTestSet: true, value: "column",
            help: "Same as --column key=…: the column that names the files."
        ) { value, run in state(.key, value, in: &run) },
        PlanOption(
            "prompt-column", .text, .files, isOfTestSet: true, value: "column",
            help: "Same as --column prompt=…."
        ) { value, run in state(.prompt, value, in: &run) },
        PlanOption(
            "prompts", .text, .prompts, isOfTestSet: true,
            paths: .besides([InputOptions.promptsInFileNames, VBenchPrompts.keyword]), value: "file",
            help:
                "Prompts by file name: a CSV with the columns name and prompt, JSON, JSONL, YAML, or lines such as "
                + "“fish: a fish swims”. Or filenames, if files are named after their prompts; or vbench, to score VBench's."
        ) { value, run in
            switch run.task {
            case .generate: run.input.prompts = value.text
            case .score(let videos, _, let images):
                run.task = .score(videos: videos, prompts: value.text, images: images)
            }
        },
        PlanOption(
            "images", .text, .images, isOfTestSet: true, paths: .besides(["none"]), value: "folder",
            help: "Folder of input images, matched by name, or none to ignore images in the videos' folders."
        ) { value, run in
            // The reader of plans rejects it for a test set, which has its own images.
            guard case .score(let videos, let prompts, _) = run.task else { return }
            run.task = .score(videos: videos, prompts: prompts, images: value.text)
        },
        PlanOption(
            "protocol", .choice(RunConfiguration.protocolNames), .common, value: "name",
            help:
                "common scores all models at the times and on the picture that they share. consisti2v-256 converts finished "
                + "videos to 16 frames of 256×256, as the paper does."
        ) { value, run in run.comparison = value.text },
        PlanOption(
            "lower", .list(.commas), .common, value: "a,b",
            help: "Metrics of a table of scores in which lower is better."
        ) { value, run in run.lowerMetrics = value.texts },
        PlanOption(
            "categories", .list(.commas), .common, isOfTestSet: true, value: "a,b",
            help: "Use only these categories."
        ) { value, run in run.categories = value.texts },
        PlanOption(
            "limit", .integer(1...Int.max), .common, isOfTestSet: true, value: "n",
            help:
                "Maximum number of samples of each test set: a repeatable random part, in the proportions of its categories."
        ) { value, run in run.limit = value.integer },
        PlanOption(
            "skip", .integer(0...Int.max), .common, isOfTestSet: true, value: "n",
            help: "Skip the samples that --limit n selects, to confirm a result on others."
        ) { value, run in run.skip = value.integer },
    ]

    private static let work: [PlanOption] = [
        PlanOption("seeds", .list(.whole), .generating, help: "Seeds such as 0, 0..2 or 1,5,9 (default: 0).")
        {
            value, run in
            do {
                run.seeds = try SeedList.parse(value.text)
            } catch RunnerError.option {
                throw InvalidValue(problem: "expected at most \(Limits.seeds) seeds, found more")
            } catch {
                let list = value.origin == .plan ? "[1, 5, 9]" : "1,5,9"
                throw InvalidValue(
                    problem: "expected numbers such as 0, 0..2 or \(list), found “\(value.text)”")
            }
        },
        PlanOption(
            "weights", .text, .common, paths: .weights,
            help:
                "official, demo (built in), small (only the built-in model), synthetic[:SALT] (random, for testing), or a "
                + "checkpoint file or folder. In a list separated by commas, each network comes from the first "
                + "source that has it (default: official, unless the test set sets others, as demo does)."
        ) { value, run in
            run.weights = value.text
            run.weightsOrigin = value.origin
        },
        PlanOption(
            VariantSetting.weights, .text, .generating, paths: .weights, value: "weights",
            help: "Weights of the models that generate videos (default: as --weights)."
        ) { value, run in run.generatorWeights = value.text },
        PlanOption(VariantSetting.negativePrompt, .text, .generating, help: "Negative prompt.") {
            value, run in
            run.negativePrompt = value.text
        },
        PlanOption(
            "crf", .number(0...51), .generating,
            help: "H.264 constant rate factor, 0 (best) to 51 (default: 10)."
        ) { value, run in run.encoding = value.number.map { .h264(quality: $0) } ?? .standard },
        PlanOption("lossless", .flag, .generating, help: "Store videos losslessly (FFV1).") { _, run in
            run.encoding = .ffv1
        },
        PlanOption(
            "real-clips", .flag, .generating,
            help: "Score the reference clips of a test set of videos too, as an unranked column."
        ) { _, run in run.scoresRealClips = true },
        PlanOption(
            "workers", .integer(1...Limits.workers), .generating, affectsResults: false, value: "n",
            help: "Processes per custom model, each with its own GPU (default: 1)."
        ) { value, run in run.workers = value.integer ?? run.workers },
        PlanOption(
            "free-gpu", .flag, .generating, affectsResults: false,
            help: "Stop custom models while scoring, if they fill the GPU."
        ) { _, run in run.freesGPU = true },
        PlanOption(
            "time-limit", .number(0.001...1e9), .common, affectsResults: false, value: "seconds",
            help: "Seconds that a custom model or metric may be silent while it works on a video "
                + "(default: \(Int(ExternalGenerator.defaultTimeLimit)))."
        ) { value, run in run.timeLimit = value.number ?? run.timeLimit },
    ]

    private static let matching: [PlanOption] = [
        PlanOption(
            "match", .choice(SampleMatching.Choice.allCases.map(\.rawValue)), .references, value: "rule",
            help:
                "How to match files with samples. name: by file name only. order: by position. By default, files "
                + "are matched by name, and numbering that looks offset (0–9 against 1–10) is an error."
        ) { value, run in run.match = SampleMatching.Choice(rawValue: value.text) },
        PlanOption(
            "match-size", .flag, .references,
            help: "For psnr, ssim and lpips: resize and crop reference videos of a different size."
        ) { _, run in run.fitting.matchesSize = true },
        PlanOption(
            "match-length", .flag, .references,
            help: "For psnr, ssim and lpips: compare only the common frames if the reference is shorter."
        ) { _, run in run.fitting.matchesLength = true },
    ]

    private static let frames: [PlanOption] = [
        PlanOption(
            .fps, .rate, value: "rate",
            help:
                "Frame rate of the videos, or NAME=RATE for one folder. It replaces the rate that files state "
                + "(default for arrays and folders of frames: the manifest's column fps, or 8)."),
        PlanOption(
            .crop, value: "area",
            help:
                "Score only a part of each frame: left, right, top, bottom, WIDTHxHEIGHT+X+Y, or auto, which removes "
                + "each video's black, grey or white bars. For one model, write NAME=VALUE; this also works for the "
                + "next six options."),
        PlanOption(
            .align, value: "rule",
            help:
                "For paired metrics and reference clips: pair frames by time or by index (default: the model's frame "
                + "stride, or time if both videos last equally long)."),
        PlanOption(
            .conditioningFrames, value: "n",
            help:
                "For psnr, ssim and lpips: skip the first n frames, which the model was given (default: 1, or 0 "
                + "with a positive offset)."),
        PlanOption(
            .lastConditioningFrames, value: "n",
            help: "For psnr, ssim and lpips: skip the last n frames (default: 0)."),
        PlanOption(
            .referenceOffset, value: "n",
            help:
                "For paired metrics and reference clips: the real frame that the video starts with; 1 if only "
                + "predicted frames were saved (default: 0)."),
        PlanOption(
            .referenceFit, value: "rule",
            help:
                "For paired metrics and reference clips: resize reference videos, and crop or stretch those of "
                + "another aspect ratio."),
        PlanOption(
            .referenceStride, value: "n",
            help:
                "Use every n-th frame of the reference videos, such as 2 or 30/16 (default: the model's frame "
                + "stride, or what the lengths and frame rates show)."),
        PlanOption(
            .referenceFPS, list: .whole, value: "rate",
            help: "Frame rate of the reference videos, if their files state none or a wrong one."),
        PlanOption(
            .referenceCrop, list: .whole, value: "area",
            help: "Use only a part of each frame of the reference videos."),
    ]

    private init(
        _ option: FrameOptions.Option, _ group: Group = .frames, list: ListForm = .repeated, value: String,
        help: String
    ) {
        self.init(option.name, .list(list), group, value: value, help: help) {
            value, run in try run.frames.add(option, value.text)
        }
    }

    private static let verdicts: [PlanOption] = [
        PlanOption(
            "margin", .list(.repeated), .margin,
            help:
                "Largest difference that counts as equivalent: a percentage of the baseline (2%), a number in the "
                + "units of the tables (0.5), auto for one that fits each metric, or any of these for one metric "
                + "(psnr=0.5); can be repeated (default: auto)."
        ) { value, run in
            if let invalid = value.texts.first(where: { Margins($0) == nil }) {
                throw InvalidValue(problem: "expected \(Margins.expected), found “\(invalid)”")
            }
            run.reportSettings.margins = Margins.reading(value.text)
        },
        PlanOption(
            "allow", .list(.repeated), .margin, value: "a,b",
            help:
                "Give verdicts in spite of these differences between the models: "
                + "\(Allowances.known.joined(separator: ", ")), or all."
        ) { value, run in
            let names = value.text.split(separator: ",").map { $0.filter { !$0.isWhitespace }.lowercased() }
            guard let allowed = Allowances(names) else {
                throw InvalidValue(
                    problem:
                        "expected \(Allowances.known.joined(separator: ", ")) or all, found “\(value.text)”")
            }
            run.reportSettings.allowed = allowed
        },
        PlanOption(
            "baseline", .text, .baseline, value: "variant",
            help:
                "The variant that all others are compared with: its name, or levels such as cfg=7.5,steps=25."
        ) { value, run in run.baseline = value.text },
        PlanOption(
            "until-decided", .list(.commas), .stopping, value: "metrics",
            help:
                "Take samples in random order, and stop each model or variant once its comparisons in these metrics "
                + "are better, worse or equivalent. Distribution metrics such as FVD are left out. The same command "
                + "without this option completes the test set."
        ) { value, run in run.untilDecided = value.texts },
    ]

    /// The option `device`. Commands parse it themselves, because some take only one device.
    package static let device = PlanOption(
        "device", .text, .device, affectsResults: false,
        help: "cuda:1 is the second GPU; several GPUs share the videos. GPUs are experimental."
    ) { value, run in run.compute.device = try DeviceList(value.text).first }

    private static let computing: [PlanOption] = [
        device,
        PlanOption(
            "precision", .choice(Precision.allCases.map(\.rawValue)), .arithmetic,
            help:
                "Numeric precision of models and metrics. By default, full-size models and the main metrics use int16 on "
                + "an x86 CPU, and fp16 and TF32 on a GPU; the rest uses fp32."
        ) { value, run in run.compute.precision = Precision(rawValue: value.text) ?? run.compute.precision },
        PlanOption(
            "metric-precision", .choice([Precision.float32, .int16].map(\.rawValue)), .arithmetic,
            help:
                "Precision of the metrics alone. int16 applies to CLIP ViT-B/32, DINO, RAFT, I3D and Inception."
        ) { value, run in run.compute.metricPrecision = Precision(rawValue: value.text) },
        PlanOption(
            "exact", .flag, .arithmetic,
            help:
                "Compute 3×3 convolutions without Winograd's algorithm, and use neither int16 nor TF32 by default."
        ) { _, run in run.compute.allowsWinograd = false },
    ]
}
