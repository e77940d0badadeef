import Benchmarks
import Media

/// Finds the variants that squeeze their input image into their frames, and so show more of the scene than one that crops it.
///
/// A model fits all its images alike, so a few samples tell. Without input images, the proportions that most videos share count
/// as undistorted, and in a tie those of the video that shows the least of the scene. A video whose first frame is redrawn or unrelated tells nothing.
struct SqueezeSurvey {
    private var squeezed: [Int: Int] = [:]
    /// The samples that a variant could have squeezed, by its index.
    private var telling: [Int: Int] = [:]

    private static let checkedSamples = 8

    init(
        _ planner: FramePlanner, _ variants: [PlannedVariant], _ samples: [SampleRecord],
        in testSet: any TestSet
    )
        throws
    {
        let step = max(1, samples.count / Self.checkedSamples)
        let checked = stride(from: 0, to: samples.count, by: step).prefix(Self.checkedSamples).map {
            samples[$0]
        }
        let ids = Set(checked.map(\.id))
        let videos = Dictionary(
            grouping: planner.videos.filter { ids.contains($0.address.sample) }, by: \.address.sample)
        var reader = VideoHeader.Reader(planner.makeDecoder)
        for sample in checked {
            let input = planner.inputPicture(of: sample, in: testSet)
            let own = videos[sample.id, default: []].filter(\.variant.competes).uniqued(
                by: \.address.variantIndex)
            guard input != nil || own.count > 1 else { continue }

            var frames: [(variantIndex: Int, picture: FramedPicture)] = []
            for video in own {
                let index = video.address.variantIndex
                if let path = video.path, let header = try reader.header(of: path) {
                    let crop = planner.frames.selection(of: video.address).crop ?? .auto
                    let picture = crop.window(width: header.width, height: header.height).flatMap {
                        planner.firstFrame(of: path, within: $0)
                    }
                    if let picture { frames.append((index, picture)) }
                } else if let input, variants[index].imageFit == .stretch, let size = variants[index].size {
                    let size = SceneView.Size(width: size.width, height: size.height)
                    let distortion = SceneView.whole.distortion(of: size, in: input.size)
                    if SceneView.isNotable(distortion) { count(index, distortion: distortion) }
                }
            }
            if !frames.isEmpty { add(frames, input: input) }
        }
    }

    var variantIndices: [Int] { squeezed.filter { 2 * $0.value > telling[$0.key, default: 0] }.keys.sorted() }

    private mutating func add(_ frames: [(variantIndex: Int, picture: FramedPicture)], input: FramedPicture?)
    {
        let scene = FramedPicture.scene(of: frames.map(\.picture), input: input)
        // A video in the shape of its input image has no reason to crop or squeeze it.
        let candidates = frames.filter { input?.size.hasOtherShape(than: $0.picture.size) ?? true }
        let views = candidates.map { index, picture in
            let framing = picture.framing(in: scene)
            return (
                index: index, framing: framing,
                distortion: framing.distortion(of: picture.size, in: scene.size)
            )
        }
        let recognised = views.filter(\.framing.isRecognised)
        let ranked = recognised.map { view in
            (
                dissenters: recognised.count { SceneView.isNotable($0.distortion / view.distortion) },
                area: view.framing.width * view.framing.height, distortion: view.distortion
            )
        }
        let undistorted = input == nil ? ranked.min(by: <)?.distortion ?? 1 : 1
        for view in views {
            count(view.index, distortion: view.framing.isRecognised ? view.distortion / undistorted : 1)
        }
    }

    private mutating func count(_ variantIndex: Int, distortion: Double) {
        telling[variantIndex, default: 0] += 1
        if SceneView.isNotable(distortion) { squeezed[variantIndex, default: 0] += 1 }
    }
}
