import Foundation
import Records
import Tensor

/// The camera movements that four tracked points near the edges of a clip suggest.
///
/// A point moves in a direction if its displacement between first and last frame exceeds 0.5 % of the shorter side.
/// The top point is compared with the bottom one, and the left point with the right one: points that move the same way
/// are a pan or tilt to the other side, points that move apart are a zoom in. A clip scores 1 if the movement that its
/// prompt asks for is among the results.
/// Source: VBench-I2V, `camera_motion`, as of July 12, 2024. All its quirks are kept: strong zooms also count as a pan
/// and a tilt, because the four points are slightly off-centre.
package struct CameraMotion: Sendable, Hashable {
    package static let gridSide = 10
    /// Height and width that frames are resized to before points are tracked, whatever their aspect ratio.
    package static let frameSize = (height: 384, width: 512)

    /// Displacements of the top, bottom, left and right point in whole pixels of the clip, x and y.
    package let displacements: [SIMD2<Double>]
    /// All movements that the points suggest; empty if their directions fit none.
    package let movements: Set<CameraMovement>

    /// - Parameters:
    ///   - first: the tracked grid in the first frame, `[100, 2]`, row-major, x and y in pixels of the clip.
    ///   - last: the same in the last frame.
    ///   - height: height of the clip.
    ///   - width: width of the clip.
    package init(from first: Tensor, to last: Tensor, height: Int, width: Int) {
        let (side, middle) = (Self.gridSide, Self.gridSide / 2)
        precondition(
            first.shape == [side * side, 2] && last.shape == first.shape, "\(first.shape) to \(last.shape)")
        func place(_ tracks: Tensor, _ point: Int) -> SIMD2<Double> {
            let (x, y) = (tracks.pointer[2 * point], tracks.pointer[2 * point + 1])
            return SIMD2(Double(x), Double(y)).rounded(.towardZero)
        }
        let points = [middle, (side - 1) * side + middle, middle * side, middle * side + side - 1]
        self.init(
            displacements: points.map { place(last, $0) - place(first, $0) }, shorterSide: min(height, width))
    }

    /// - Parameter shorterSide: of the clip, in pixels.
    package init(displacements: [SIMD2<Double>], shorterSide: Int) {
        let directions = displacements.map { Direction.all(of: $0, shorterSide: shorterSide) }
        let pairs = [
            Self.movements(directions[0], directions[1], apart: (.up, .down)),
            Self.movements(directions[2], directions[3], apart: (.left, .right)),
        ]
        var movements = pairs[0].union(pairs[1])
        // A pair that fits no movement counts as an answer of its own, beside which “static” does not stand.
        if movements.count + (pairs.contains([]) ? 1 : 0) > 1 { movements.remove(.still) }
        (self.displacements, self.movements) = (displacements, movements)
    }

    private enum Direction {
        case left, right, up, down, none

        static func all(of displacement: SIMD2<Double>, shorterSide: Int) -> [Direction] {
            let (scaled, limit) = (displacement * 200, Double(shorterSide))
            var directions: [Direction] = []
            if scaled.x > limit { directions.append(.right) }
            if scaled.x < -limit { directions.append(.left) }
            if scaled.y > limit { directions.append(.down) }
            if scaled.y < -limit { directions.append(.up) }
            return directions.isEmpty ? [.none] : directions
        }

        /// The movement of the camera that makes all points go this way.
        var cameraMovement: CameraMovement {
            switch self {
            case .left: .panRight
            case .right: .panLeft
            case .up: .tiltDown
            case .down: .tiltUp
            case .none: .still
            }
        }
    }

    /// - Parameter apart: the directions in which the two points move when the camera zooms in.
    private static func movements(
        _ first: [Direction], _ second: [Direction], apart: (Direction, Direction)
    ) -> Set<CameraMovement> {
        var movements: Set<CameraMovement> = []
        for one in first {
            for other in second {
                if one == other {
                    movements.insert(one.cameraMovement)
                } else if (one, other) == apart {
                    movements.insert(.zoomIn)
                } else if (other, one) == apart {
                    movements.insert(.zoomOut)
                }
            }
        }
        return movements
    }
}

extension CoTracker {
    /// Equally spaced points in frames of that size, row by row: `[side², 2]`. The margin is 1/64 of the width on all
    /// four sides.
    package static func grid(side: Int, height: Int, width: Int) -> Tensor {
        let margin = Double(width) / 64
        func places(_ extent: Int) -> [Float] {
            let step = (Double(extent) - 2 * margin) / Double(max(side - 1, 1))
            return (0..<side).map { Float(margin + Double($0) * step) }
        }
        let (rows, columns) = (places(height), places(width))
        return Tensor([side * side, 2], rows.flatMap { row in columns.flatMap { [$0, row] } })
    }

    /// Tracks of a grid of points through a clip, as `CameraMotion` takes them: positions `[T, 100, 2]` in pixels of the
    /// clip.
    ///
    /// - Parameter frame: the frame of this index, `[1, H, W, 3]`, RGB 0…255, any size.
    /// - Throws: `NetworkError.input` for fewer than 5 frames, the error of a device, or that of `frame`.
    package func gridTracks(_ count: Int, trace: Trace? = nil, frame: (Int) throws -> Tensor) throws
        -> PointTracks
    {
        let (height, width) = CameraMotion.frameSize
        let queries = Self.grid(side: CameraMotion.gridSide, height: height, width: width)
        var clip = (height: height, width: width)
        var tracks = try self(count, queries: queries, trace: trace) { index in
            let image = try frame(index)
            clip = (image.shape[1], image.shape[2])
            return image.resizedAligningCorners(height: height, width: width)
        }
        // The first frame is known.
        tracks.positions = .stacked([queries.reshaped([1] + queries.shape), tracks.positions[1..<count]])
        tracks.visibility = .stacked([
            Tensor([1, queries.shape[0]], filledWith: 1), tracks.visibility[1..<count],
        ])
        let scales = [
            Float(Double(clip.width - 1) / Double(width - 1)),
            Float(Double(clip.height - 1) / Double(height - 1)),
        ]
        for index in 0..<tracks.positions.count { tracks.positions.pointer[index] *= scales[index % 2] }
        return tracks
    }
}
