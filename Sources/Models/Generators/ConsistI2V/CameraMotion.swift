import Foundation
import Media
import Tensor

/// Camera motions over the first frame. They turn one image into a layout video for FrameInit.
///
/// | motion | frame i of F |
/// | --- | --- |
/// | `pan_right`, `pan_left` | a window of the video's width that slides over the image by `i / F` of the free width |
/// | `zoom_in`, `zoom_out` | a centred square that shrinks from the short side to two thirds of it, or the reverse |
/// | `perspective` | the image warped so that four key points have covered `i / (F - 1)` of their path |
///
/// Source: arXiv 2402.04324 section 5.5 (all), released pipeline (pan and zoom, which end one frame early).
/// Differs: the released zoom_out fails; here its sides are whole numbers and it is the reverse of zoom_in.
package enum CameraMotion: Sendable, Hashable {
    case panLeft, panRight, zoomIn, zoomOut
    case perspective(PerspectiveMove)

    package enum Name: String, Sendable, Codable, CaseIterable {
        case panLeft = "pan_left"
        case panRight = "pan_right"
        case zoomIn = "zoom_in"
        case zoomOut = "zoom_out"
        case perspective
    }

    package var name: Name {
        switch self {
        case .panLeft: .panLeft
        case .panRight: .panRight
        case .zoomIn: .zoomIn
        case .zoomOut: .zoomOut
        case .perspective: .perspective
        }
    }

    package init(_ name: Name, move: PerspectiveMove?) throws {
        switch (name, move) {
        case (.panLeft, nil): self = .panLeft
        case (.panRight, nil): self = .panRight
        case (.zoomIn, nil): self = .zoomIn
        case (.zoomOut, nil): self = .zoomOut
        case (.perspective, .some(let move)): self = .perspective(move)
        case (.perspective, nil):
            throw GeneratorError.setting(
                "points", expected: PerspectiveMove.form, found: "none",
                advice: "The camera motion perspective needs four key points and their targets.")
        case (_, .some):
            throw GeneratorError.setting(
                "points", expected: "none with the camera motion \(name.rawValue)", found: "key points",
                advice: "Only the camera motion perspective uses key points.")
        }
    }

    /// The FrameInit settings τ and D₀ that the paper uses for the motion.
    package var frameInit: FrameInit {
        let filter = FrequencyFilter(spatialStop: 0.5, temporalStop: 0.5)
        return FrameInit(timestep: name == .perspective ? 700 : 750, filter: filter)
    }

    /// The layout video of an image: `[F, height, width, 3]` in [-1, 1].
    ///
    /// Pan resizes the short side to `height`, zoom to twice that; neither crops. A perspective motion starts from the
    /// first frame of the video itself.
    /// - Precondition: `validate` accepted the image.
    package func layout(of image: RGBImage, frames: Int, width: Int, height: Int) -> Tensor {
        let prepared =
            switch self {
            case .panLeft, .panRight: FirstFramePreparation.resized(image, shortSide: height)
            case .zoomIn, .zoomOut: FirstFramePreparation.resized(image, shortSide: 2 * height)
            case .perspective:
                FirstFramePreparation(height: height, width: width)(image).reshaped([height, width, 3])
            }
        return self.frames(over: prepared, count: frames, width: width)
    }

    /// The frames seen when the camera moves over a prepared image `[H, W, 3]`.
    package func frames(over image: Tensor, count: Int, width: Int) -> Tensor {
        let indices = 0..<count
        switch self {
        case .panLeft, .panRight:
            let room = Double(image.shape[1] - width)
            return .stacked(
                indices.map { index in
                    let way = Double(index) / Double(count)
                    let left = Int(room * (self == .panRight ? way : 1 - way))
                    return Self.window(image, x: left, y: 0, width: width, height: image.shape[0])
                })
        case .zoomIn, .zoomOut:
            let sides = indices.map { zoomSide(of: min(image.shape[0], image.shape[1]), $0, count) }
            return .stacked(sides.map { Self.centredSquare(image, side: $0, resizedTo: width) })
        case .perspective(let move):
            return .stacked(
                indices.map { index in
                    guard index > 0 else { return image.reshaped([1] + image.shape) }
                    return move.homography(toSourceAt: index, of: count).map { $0.warped(image) }
                        ?? image.reshaped([1] + image.shape)
                })
        }
    }

    private func zoomSide(of side: Int, _ index: Int, _ count: Int) -> Int {
        let smallest = 2 * side / 3
        let change = Int(Double(side - smallest) * (Double(index) / Double(count)))
        return self == .zoomIn ? side - change : smallest + change
    }

    private static func centredSquare(_ image: Tensor, side: Int, resizedTo width: Int) -> Tensor {
        let (height, columns) = (image.shape[0], image.shape[1])
        let square = window(image, x: (columns - side) / 2, y: (height - side) / 2, width: side, height: side)
        return Resize.torchBilinear(square, height: width, width: width)
    }

    /// A window of `[H, W, 3]` as one frame `[1, height, width, 3]`.
    private static func window(_ image: Tensor, x: Int, y: Int, width: Int, height: Int) -> Tensor {
        let rest = Padding2D(
            top: y, left: x, bottom: image.shape[0] - y - height, right: image.shape[1] - x - width)
        return image.reshaped([1] + image.shape).cropped(rest)
    }

    /// Checks what does not depend on the image.
    /// - Throws: `GeneratorError.setting` for a zoom whose video is not square, and for key points that are outside the
    ///   frame or that no camera can follow.
    func validate(frames: Int, width: Int, height: Int) throws {
        switch self {
        case .panLeft, .panRight: return
        case .zoomIn, .zoomOut:
            try require(
                width == height, "camera \(name.rawValue)", "a square video", "\(width)×\(height)",
                "Set --width and --height to the same number.")
        case .perspective(let move): try move.validate(frames: frames, width: width, height: height)
        }
    }

    func validate(image: (width: Int, height: Int), width: Int, height: Int) throws {
        let resized = Framing.shortSide(height, width: image.width, height: image.height)
        try require(
            resized.height == height && resized.width > width, "camera \(name.rawValue)",
            "an image wider in proportion than the video's \(width)×\(height)",
            "\(image.width)×\(image.height)",
            "There is no room to pan. Use a wider image or a narrower video, or choose zoom_in.")
    }
}

/// A perspective motion: four key points of the first frame and their positions in the last one. They move in
/// straight lines at constant speed.
///
/// Points are pixels of the video's first frame (after resizing and cropping): (0, 0) is its upper left corner,
/// (width, height) its lower right one.
/// Source: arXiv 2402.04324 section 5.5, "based on the coordinates of four selected key points".
/// Differs: the paper gives neither the path nor the border; ours are the straight line and the repeated border pixel.
package struct PerspectiveMove: Sendable, Hashable {
    /// Positions of the key points in the first frame.
    package let sources: [FramePoint]
    /// Positions of the key points in the last frame.
    package let targets: [FramePoint]

    package static let form = "four moves “x,y>x,y”, separated by spaces"

    /// - Parameter text: four moves, such as `0,0>20,10 256,0>236,0 256,256>236,256 0,256>20,246`.
    /// - Throws: `GeneratorError.setting` for anything else.
    package init(_ text: String) throws {
        let moves = text.split(whereSeparator: { $0.isWhitespace || $0 == ";" })
        guard moves.count == 4 else { throw Self.problem("\(moves.count) of them in “\(text)”") }
        let pairs = try moves.map { move in
            let ends = move.split(separator: ">", omittingEmptySubsequences: false).map(Self.point)
            guard ends.count == 2, let source = ends[0], let target = ends[1] else {
                throw Self.problem("“\(move)”")
            }
            return (source, target)
        }
        (sources, targets) = (pairs.map(\.0), pairs.map(\.1))
    }

    /// The text form that `init` parses.
    package var text: String {
        func text(_ point: FramePoint) -> String { "\(Self.short(point.x)),\(Self.short(point.y))" }
        return zip(sources, targets).map { "\(text($0))>\(text($1))" }.joined(separator: " ")
    }

    /// The map from places of frame `index` to places of the first frame.
    func homography(toSourceAt index: Int, of frames: Int) -> Homography? {
        Homography(from: points(at: index, of: frames), to: sources)
    }

    package func points(at index: Int, of frames: Int) -> [FramePoint] {
        let way = Double(index) / Double(max(frames - 1, 1))
        return zip(sources, targets).map { source, target in
            FramePoint(x: source.x + way * (target.x - source.x), y: source.y + way * (target.y - source.y))
        }
    }

    private static func problem(_ found: String) -> GeneratorError {
        .setting(
            "points", expected: form, found: found,
            advice: "Example: --points \"0,0>20,10 256,0>236,0 256,256>236,256 0,256>20,246\".")
    }

    private static func point(_ text: Substring) -> FramePoint? {
        let parts = text.split(separator: ",", omittingEmptySubsequences: false)
        let numbers = parts.compactMap { Double($0) }.filter(\.isFinite)
        return parts.count == 2 && numbers.count == 2 ? FramePoint(x: numbers[0], y: numbers[1]) : nil
    }

    private static func short(_ number: Double) -> String {
        number == number.rounded() && abs(number) < 1e9 ? "\(Int(number))" : "\(number)"
    }

    func validate(frames: Int, width: Int, height: Int) throws {
        let size = FramePoint(x: Double(width), y: Double(height))
        for point in sources where !Self.isInside(point, size, margin: 0) {
            throw Self.outside(point, "key points inside the frame, 0,0 to \(width),\(height)")
        }
        for point in targets where !Self.isInside(point, size, margin: 1) {
            throw Self.outside(
                point,
                "targets at most one frame outside it, \(-width),\(-height) to \(2 * width),\(2 * height)")
        }
        let orientations = Self.orientations(sources)
        guard orientations.allSatisfy({ abs($0) > 1 }) else {
            throw Self.impossible("three key points on one line", "Move one of them off the line.")
        }
        let corners = [(0, 0), (1, 0), (1, 1), (0, 1)].map { x, y in
            FramePoint(x: x * size.x, y: y * size.y)
        }
        for index in 0..<frames {
            let moved = Self.orientations(points(at: index, of: frames))
            let keepsItsSide = zip(orientations, moved).allSatisfy { before, after in
                before * after > 0 && abs(after) > 1
            }
            guard keepsItsSide, let map = homography(toSourceAt: index, of: frames) else {
                throw Self.impossible(
                    "points that collapse or turn over at frame \(index)",
                    "Keep the order of the points around the frame.")
            }
            let side = map.depth(at: points(at: index, of: frames)[0])
            guard corners.allSatisfy({ map.depth(at: $0) * side > 0 }) else {
                throw Self.impossible(
                    "a horizon inside frame \(index)", "Move the points a shorter distance.")
            }
        }
    }

    private static func isInside(_ point: FramePoint, _ size: FramePoint, margin: Double) -> Bool {
        (-margin * size.x...(1 + margin) * size.x).contains(point.x)
            && (-margin * size.y...(1 + margin) * size.y).contains(point.y)
    }

    /// Twice the signed area of each triangle of three of the points.
    private static func orientations(_ points: [FramePoint]) -> [Double] {
        (0..<4).map { left in
            let three = points.indices.filter { $0 != left }.map { points[$0] }
            return (three[1].x - three[0].x) * (three[2].y - three[0].y)
                - (three[1].y - three[0].y) * (three[2].x - three[0].x)
        }
    }

    private static func outside(_ point: FramePoint, _ expected: String) -> GeneratorError {
        .setting(
            "points", expected: expected, found: "\(short(point.x)),\(short(point.y))",
            advice: "Points are pixels of the video's first frame.")
    }

    private static func impossible(_ found: String, _ advice: String) -> GeneratorError {
        .setting("points", expected: "a move that a camera can follow", found: found, advice: advice)
    }
}

/// A point of a frame in pixels: (0, 0) is the frame's upper left corner, pixel centres lie at halves.
package struct FramePoint: Sendable, Hashable {
    package var x: Double
    package var y: Double

    package init(x: Double, y: Double) { (self.x, self.y) = (x, y) }
}

/// A projective map of the plane, `(x, y) → ((a x + b y + c) / w, (d x + e y + f) / w)`, `w = g x + h y + 1`.
package struct Homography: Sendable {
    /// a … h.
    private let coefficients: [Double]

    /// The map that takes four points to four others; nil where there is none (three points on a line).
    ///
    /// Two linear equations a point, solved by elimination with pivoting.
    package init?(from sources: [FramePoint], to targets: [FramePoint]) {
        precondition(sources.count == 4 && targets.count == 4, "four points decide a homography")
        var rows: [[Double]] = []
        for (p, q) in zip(sources, targets) {
            rows.append([p.x, p.y, 1, 0, 0, 0, -p.x * q.x, -p.y * q.x, q.x])
            rows.append([0, 0, 0, p.x, p.y, 1, -p.x * q.y, -p.y * q.y, q.y])
        }
        guard let solution = Self.solve(&rows) else { return nil }
        coefficients = solution
    }

    /// `w` at a point; points with another sign than the key points lie behind the camera.
    func depth(at point: FramePoint) -> Double {
        coefficients[6] * point.x + coefficients[7] * point.y + 1
    }

    package func callAsFunction(_ point: FramePoint) -> FramePoint {
        let (c, w) = (coefficients, depth(at: point))
        return FramePoint(
            x: (c[0] * point.x + c[1] * point.y + c[2]) / w, y: (c[3] * point.x + c[4] * point.y + c[5]) / w)
    }

    /// An image `[H, W, C]` seen through the map, `[1, H, W, C]`: each pixel shows the bilinear value at the place
    /// that the map gives for its centre. What lies beyond the border looks like the border.
    package func warped(_ image: Tensor) -> Tensor {
        let (height, width, channels) = (image.shape[0], image.shape[1], image.shape[2])
        let result = Tensor([1, height, width, channels])
        var out = result.pointer
        for row in 0..<height {
            for column in 0..<width {
                let place = self(FramePoint(x: Double(column) + 0.5, y: Double(row) + 0.5))
                let x = Self.neighbours(place.x - 0.5, width)
                let y = Self.neighbours(place.y - 0.5, height)
                func pixel(_ row: Int, _ column: Int) -> UnsafeMutablePointer<Float> {
                    image.pointer + (row * width + column) * channels
                }
                let corners = (
                    pixel(y.low, x.low), pixel(y.low, x.high), pixel(y.high, x.low), pixel(y.high, x.high)
                )
                for channel in 0..<channels {
                    let above = corners.0[channel] + x.share * (corners.1[channel] - corners.0[channel])
                    let below = corners.2[channel] + x.share * (corners.3[channel] - corners.2[channel])
                    out[channel] = above + y.share * (below - above)
                }
                out += channels
            }
        }
        return withExtendedLifetime(image) { result }
    }

    private static func neighbours(_ position: Double, _ length: Int) -> (low: Int, high: Int, share: Float) {
        let inside = min(max(position, 0), Double(length - 1))
        let low = Int(inside)
        return (low, min(low + 1, length - 1), Float(inside - Double(low)))
    }

    /// Solves `rows` (coefficients, then right side); nil where the system is singular.
    private static func solve(_ rows: inout [[Double]]) -> [Double]? {
        let count = rows.count
        for column in 0..<count {
            let pivot = (column..<count).max { abs(rows[$0][column]) < abs(rows[$1][column]) } ?? column
            let scale = rows[pivot].dropLast().map(abs).max() ?? 0
            guard abs(rows[pivot][column]) > 1e-12 * max(scale, 1) else { return nil }
            rows.swapAt(column, pivot)
            for row in 0..<count where row != column {
                let factor = rows[row][column] / rows[column][column]
                guard factor != 0 else { continue }
                for index in column...count { rows[row][index] -= factor * rows[column][index] }
            }
        }
        return (0..<count).map { rows[$0][count] / rows[$0][$0] }
    }
}
