import Benchmarks
import Hashing
import Media

/// The part of a picture that a video's first frame shows, in fractions of the picture's width and height.
///
/// The picture is the input image, which a model has cropped, squeezed or padded. Without one, it is another video's first frame.
/// A side is longer than 1 if the video shows more than the picture does.
package struct SceneView: Sendable, Hashable, Codable {
    package typealias Size = ReferenceWindow.Size

    package var width = 1.0
    package var height = 1.0
    /// From 0 (it shares the left and upper border with the picture) to 1 (it shares the opposite ones).
    var position = 0.5
    /// False if the frame does not show the picture clearly, so that the usual crop is assumed.
    var isRecognised = true

    /// All of the picture.
    package static let whole = SceneView()

    var left: Double { (1 - width) * position }
    var top: Double { (1 - height) * position }

    /// How much wider things look in a frame of this size than in the picture.
    func distortion(of frame: Size, in picture: Size) -> Double {
        frame.aspectRatio / (picture.aspectRatio * width / height)
    }

    /// Rounding a side to a multiple of 16 distorts a picture by less.
    private static let notableDistortion = 1.08

    static func isNotable(_ distortion: Double) -> Bool {
        max(distortion, 1 / distortion) > notableDistortion
    }

    /// Whether a frame clearly shows the picture, and distorts it.
    package static func isSqueezed(_ picture: RGBImage, into frame: RGBImage) -> Bool {
        let view = SceneView(of: frame, in: picture)
        return view.isRecognised && isNotable(view.distortion(of: Size(of: frame), in: Size(of: picture)))
    }
}

extension SceneView {
    /// Replaces the assumed crops if other frames show that the picture is itself a crop of the models' input. Each becomes a
    /// crop of the picture or of such a wider view, whichever is nearest in shape.
    package static func completing(_ views: [SceneView], of frames: [Size], in scene: Size) -> [SceneView] {
        let wider = zip(views, frames).filter { view, frame in
            view.isRecognised && max(view.width, view.height) > notableDistortion
                && !isNotable(view.distortion(of: frame, in: scene))
        }
        let known = [(whole, scene)] + wider
        return zip(views, frames).map { view, frame in
            func order(_ other: (view: SceneView, frame: Size)) -> [Double] {
                let ratio = other.frame.aspectRatio / frame.aspectRatio
                return [max(ratio, 1 / ratio), other.view.width, other.view.height, other.view.position]
            }
            guard !view.isRecognised,
                let (nearest, size) = known.min(by: { order($0).lexicographicallyPrecedes(order($1)) })
            else { return view }
            let crop = SceneView(.crop, of: size, for: frame)
            return SceneView(
                width: nearest.width * crop.width, height: nearest.height * crop.height,
                position: nearest.position, isRecognised: false)
        }
    }
}

extension SceneView {
    /// A view is taken up to this distance, a correlation of 0.88. A redrawn picture may resemble a wrong one more loosely.
    private static let largestDistance: Float = 0.5
    /// The least and the most of the picture's side that a squeezed rival may show.
    private static let searchedSides = 0.4...2.5

    init(_ fit: ReferenceWindow.Fit, of picture: Size, for video: Size) {
        let window = fit.windowSize(in: picture, for: video)
        self.init(
            width: Double(window.width) / Double(picture.width),
            height: Double(window.height) / Double(picture.height))
    }

    /// Takes the fit that reference clips would get, unless another view of the picture is clearly closer to the frame.
    package init(of frame: RGBImage, in picture: RGBImage) {
        let match = WindowMatch(frame, real: picture)
        let fit = match.distance <= Self.largestDistance ? match.bestFits.first : nil
        self.init(fit ?? .crop, of: Size(of: picture), for: Size(of: frame))
        isRecognised = match.likeness >= .similar
        guard match.likeness != .same else { return }
        let (view, distance) = Self.closestView(of: GreyImage(picture), to: GreyImage(frame))
        if distance <= Self.largestDistance, !match.isAsClose(as: distance) { self = view }
    }

    private static func closestView(of picture: GreyImage, to frame: GreyImage) -> (
        SceneView, distance: Float
    ) {
        // Only the part that both show can be compared.
        func distance(_ view: SceneView) -> Float {
            let ofFrame = frame.pattern(
                width: min(1, 1 / view.width), height: min(1, 1 / view.height), at: view.position)
            let ofPicture = picture.pattern(
                width: min(1, view.width), height: min(1, view.height), at: view.position)
            return ofFrame.isPlain ? .infinity : ofFrame.distance(toNearestOf: [ofPicture])
        }
        func closest(in range: ClosedRange<Double>, _ view: (Double) -> SceneView) -> SceneView {
            var (low, high) = (range.lowerBound, range.upperBound)
            var best = low
            for count in [32.0, 8, 8] {
                let step = (high - low) / count
                let tried = (0...Int(count)).map { low + Double($0) * step }.map {
                    (side: $0, distance: distance(view($0)))
                }
                best = tried.min { $0.distance < $1.distance }?.side ?? best
                (low, high) = (max(range.lowerBound, best - step), min(range.upperBound, best + step))
            }
            return view(best)
        }

        // Two undistorted crops of one image. At the ends of this range, they have the same height or the same width.
        let shapes = frame.aspectRatio / picture.aspectRatio
        let heights = min(1, 1 / shapes)...max(1, 1 / shapes)
        func crop(height: Double, at position: Double = 0.5) -> SceneView {
            SceneView(width: height * shapes, height: height, position: position)
        }
        let central = closest(in: heights) { crop(height: $0) }
        let offCentre = [1, 1 / shapes].map { height in closest(in: 0...1) { crop(height: height, at: $0) } }
        let squeezed = [
            closest(in: searchedSides) { SceneView(width: $0) },
            closest(in: searchedSides) { SceneView(height: $0) },
        ]
        // Most models crop the centre, so any other view has to fit much better.
        let views = [(central, distance(central))] + (offCentre + squeezed).map { ($0, 1.5 * distance($0)) }
        return views.min { $0.1 < $1.1 } ?? views[0]
    }
}

/// An input image or a first frame, which is decoded only if an earlier command has not compared it already.
final class FramedPicture {
    /// Identifies its pixels.
    let id: String
    let size: SceneView.Size
    private let read: () throws -> RGBImage
    private lazy var image = Result(catching: read)

    init(id: String, size: SceneView.Size, read: @escaping () throws -> RGBImage) {
        self.id = id
        self.size = size
        self.read = read
    }

    /// The picture in which the framings of a sample's first frames are measured. It does not depend on their order.
    static func scene(of frames: [FramedPicture], input: FramedPicture?) -> FramedPicture {
        input ?? frames.min { $0.id < $1.id } ?? frames[0]
    }

    func framing(in scene: FramedPicture) -> SceneView {
        guard id != scene.id else { return .whole }
        let found = try? FileDigests.current.fact(FileStamp(path: "\(id)?framing", text: scene.id)) {
            SceneView(of: try image.get(), in: try scene.image.get())
        }
        // What cannot be read fails, with its reason, when it is scored.
        var assumed = SceneView(.crop, of: scene.size, for: size)
        assumed.isRecognised = false
        return found ?? assumed
    }
}

extension FramePlanner {
    /// nil for a sample without an input image.
    func inputPicture(of record: SampleRecord, in testSet: any TestSet) -> FramedPicture? {
        guard let hash = record.imageHash else { return nil }
        let read = { [makeDecoder] (sample: Sample) in
            try makeDecoder()?.firstFrame(of: sample, in: testSet) ?? testSet.firstFrame(of: sample)
        }
        return InputImage(of: record.sample, in: testSet, read: read).pixels.map { pixels in
            FramedPicture(id: hash, size: .init(width: pixels.width, height: pixels.height)) {
                try read(record.sample)
            }
        }
    }

    /// The part `area` of a video's first frame; nil for a file that cannot be read.
    func firstFrame(of path: String, within area: FrameCrop.Window) -> FramedPicture? {
        guard let content = try? FileHash.of(path) else { return nil }
        return FramedPicture(id: "\(content) \(area)", size: .init(width: area.width, height: area.height)) {
            [makeDecoder] in
            func read() throws -> RGBImage {
                try MediaDecoder().image(at: path).cropped(to: .window(area), of: path)
            }
            return try makeDecoder()?.decode(path, content: content, read) ?? read()
        }
    }
}

extension ReferenceWindow.Size {
    fileprivate var aspectRatio: Double { Double(width) / Double(height) }
}
