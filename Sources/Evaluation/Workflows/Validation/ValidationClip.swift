import Benchmarks
import DemoClips
import Harness
import Media

/// An uncorrupted clip, with the texts that metrics compare it with.
package struct ValidationClip {
    let id: String
    /// The video that the clip was cut from. A swap takes its frames or its prompt from a different video.
    let videoID: String
    package let frames: [RGBImage]
    let framesPerSecond: Double
    let prompt: String?
    let labels: ClipLabels

    package var metadata: VideoMetadata {
        VideoMetadata(
            width: frames[0].width, height: frames[0].height, frames: frames.count,
            framesPerSecond: framesPerSecond)
    }

    /// Whether the clip has an input that a metric needs. Its first frame serves as the input image.
    func has(_ input: MetricInput) -> Bool {
        switch input {
        case .prompt: prompt != nil
        case .objectLabel: !labels.objects.isEmpty
        case .sceneLabel: labels.scene != nil
        case .firstFrame, .referenceSet: true
        case .objectPair: SemanticLabels.pair(in: labels.objects) != nil
        case .realClip, .cameraMovement, .colorLabel, .relationshipLabel, .styleLabel, .actionLabel: false
        }
    }
}

extension ValidationClip {
    init(_ clip: DemoClip, settings: TestSetProtocol) {
        self.init(
            id: clip.id, videoID: clip.id, frames: clip.frames(settings.frames),
            framesPerSecond: settings.framesPerSecond, prompt: clip.caption,
            labels: ClipLabels(objects: clip.objects, scene: clip.scene))
    }
}

/// Cuts videos into clips of one size, so that frames of one video can replace those of another.
package struct ClipCutter {
    /// The width and height of a clip, which are those of ConsistI2V's videos.
    package static let side = 256
    /// The frame rate that is assumed for folders of images.
    private static let defaultFramesPerSecond = 8.0

    private let frames: Int
    private let stride: Int
    private let clipsPerVideo: Int

    /// - Parameter clipsPerVideo: the most that are cut from a video, one after another from its start.
    package init(frames: Int, stride: Int, clipsPerVideo: Int) {
        precondition(frames > 0 && stride > 0 && clipsPerVideo > 0)
        self.frames = frames
        self.stride = stride
        self.clipsPerVideo = clipsPerVideo
    }

    /// The first clips of all videos, then the second clips, and so on.
    ///
    /// - Throws: `RunnerError.option` for a video that is too short for one clip, `MediaError` for an unreadable one.
    func clips(of samples: [Sample]) throws -> [ValidationClip] {
        let clipsByVideo = try samples.map { try clips(of: $0) }
        return (0..<clipsPerVideo).flatMap { number in
            clipsByVideo.filter { number < $0.count }.map { $0[number] }
        }
    }

    private func clips(of sample: Sample) throws -> [ValidationClip] {
        guard let path = sample.video else {
            throw RunnerError.option(
                "--videos", expected: "a video for every sample", found: sample.id,
                advice: "Add its video to the manifest, or remove the sample.")
        }
        let reader = try VideoReader(path: path)
        var chosen: [RGBImage] = []
        while chosen.count < frames * clipsPerVideo, let frame = try reader.next() {
            if (reader.frameCount - 1) % stride == 0 { chosen.append(Self.centreSquare(of: frame)) }
        }
        guard chosen.count >= frames else {
            throw RunnerError.option(
                "--videos", expected: "videos of at least \((frames - 1) * stride + 1) frames", found: path,
                advice: "It has \(reader.frameCount). Remove it, or lower --frames or --frame-stride.")
        }
        let rate = reader.properties.frameRate?.value ?? Self.defaultFramesPerSecond
        return (0..<chosen.count / frames).map { number in
            ValidationClip(
                id: "\(sample.id), clip \(number + 1)", videoID: sample.id,
                frames: Array(chosen[number * frames..<(number + 1) * frames]),
                framesPerSecond: rate / Double(stride), prompt: sample.prompt,
                labels: ClipLabels(objects: sample.objects, scene: sample.scene))
        }
    }

    private static func centreSquare(of frame: RGBImage) -> RGBImage {
        let shortSide = min(frame.width, frame.height)
        let square = Framing.centreCrop(frame, width: shortSide, height: shortSide)
        return Resize.pilBicubic(square, width: side, height: side)
    }
}

/// The clips of the demo test set's test split that are validated, and twice as many others as their reference.
struct DemoValidationClips {
    let settings: TestSetProtocol
    let clips: [DemoClip]
    let reference: [DemoClip]

    init(testSetRegistry: TestSetRegistry, clipsPerCategory: Int) throws {
        let settings = try testSetRegistry.testSet("demo").protocolSettings
        func drawn(_ numbers: Range<Int>) -> [DemoClip] {
            numbers.flatMap { number in
                DemoClip.categories.compactMap {
                    DemoClip(
                        category: $0, split: .test, number: number, width: settings.width,
                        height: settings.height)
                }
            }
        }
        self.settings = settings
        clips = drawn(0..<clipsPerCategory)
        reference = drawn(clipsPerCategory..<3 * clipsPerCategory)
    }
}
