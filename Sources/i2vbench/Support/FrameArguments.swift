import ArgumentParser
import I2VBenchKit

/// Which frames are scored; the same for `score`, `run`, `ablate`, `grid` and `sweep`.
struct FrameArguments: ParsableArguments {
    @Option(
        help: .value(
            "area",
            "Score only a part of each frame: left, right, top, bottom, WIDTHxHEIGHT+X+Y, or auto, which removes each "
                + "video's black, grey or white bars. For one model, write NAME=VALUE; this also works for the next "
                + "five options."))
    var crop: [String] = []

    @Option(
        help: .value(
            "rule",
            "For psnr, ssim and lpips: pair frames by time or by index (default: time if the frame rates and the "
                + "numbers of frames differ, otherwise index; a test set's own videos follow their stride)."))
    var align: [String] = []

    @Option(
        help: .value(
            "n",
            "For psnr, ssim and lpips: skip the first n frames, which the model was given (default: 1, or 0 "
                + "with a positive offset)."))
    var conditioningFrames: [String] = []

    @Option(help: .value("n", "For psnr, ssim and lpips: skip the last n frames (default: 0)."))
    var lastConditioningFrames: [String] = []

    @Option(
        parsing: .unconditionalSingleValue,
        help: .value(
            "n",
            "For paired metrics and reference clips: the real frame that the video starts with; 1 if only "
                + "predicted frames were saved (default: 0)."))
    var referenceOffset: [String] = []

    @Option(
        help: .value(
            "rule",
            "For paired metrics and reference clips: resize reference videos, and crop or stretch those of another aspect ratio."
        ))
    var referenceFit: [String] = []

    @Option(
        help: .value("rate", "Frame rate of the reference videos, if their files state none or a wrong one."))
    var referenceFps: String?

    @Option(
        help: .value(
            "n",
            "Use every n-th frame of the reference videos, such as 2 or 30/16 (default for a test set's own videos: the model's frame stride). For one model, write NAME=N."
        ))
    var referenceStride: [String] = []

    @Option(help: .value("area", "Use only a part of each frame of the reference videos."))
    var referenceCrop: String?

    func validate() throws { _ = try parsed() }

    /// The values, which `validate` has checked.
    var options: FrameOptions {
        guard let options = try? parsed() else {
            preconditionFailure("arguments are validated when they are parsed")
        }
        return options
    }

    private func parsed() throws -> FrameOptions {
        let given: KeyValuePairs<FrameOptions.Option, [String?]> = [
            .crop: crop, .align: align, .conditioningFrames: conditioningFrames,
            .lastConditioningFrames: lastConditioningFrames, .referenceOffset: referenceOffset,
            .referenceFit: referenceFit, .referenceFPS: [referenceFps], .referenceStride: referenceStride,
            .referenceCrop: [referenceCrop],
        ]
        var options = FrameOptions()
        for (option, values) in given { try options.add(option, arguments: values.compactMap(\.self)) }
        return options
    }
}

/// The frame rate of finished videos. Commands that generate videos have a generator option of the same name.
struct FrameRateArgument: ParsableArguments {
    @Option(
        help: .value(
            "rate",
            "Frame rate of the videos, or NAME=RATE for one model. It replaces the rate that files state (default "
                + "for arrays and folders of frames: the manifest's column fps, or 8)."))
    var fps: [String] = []

    func add(to options: inout FrameOptions) throws { try options.add(.fps, arguments: fps) }

    func validate() throws {
        var options = FrameOptions()
        try add(to: &options)
    }
}

extension FrameOptions {
    fileprivate mutating func add(_ option: Option, arguments: [String]) throws {
        do {
            for text in arguments { try add(option, text) }
        } catch {
            throw ValidationError("\(error)")
        }
    }
}
