/// The range of chroma and brightness around each cell of a thumbnail. Motion brings colours from nearby, whereas damage
/// brings others.
struct NearbyColours {
    /// Chroma, and brightness in the fourth lane.
    private let cells: [SIMD4<Float>]
    private let lowest: [SIMD4<Float>]
    private let highest: [SIMD4<Float>]

    private static let reach = 2
    /// Smaller distances from the range are noise, or a change of light.
    private static let tolerance: Float = 8

    init(_ thumbnail: Thumbnail) {
        cells = thumbnail.cells.map { $0.chroma + SIMD4(0, 0, 0, $0.brightness) }
        lowest = Self.spread(Self.spread(cells) { $0.lower($1) }) { $0.lower($1) }
        highest = Self.spread(Self.spread(cells) { $0.higher($1) }) { $0.higher($1) }
    }

    /// Combines each cell with its neighbours in the row, and exchanges rows and columns.
    @inline(__always)
    private static func spread(
        _ cells: [SIMD4<Float>], by combine: (SIMD4<Float>, SIMD4<Float>) -> SIMD4<Float>
    ) -> [SIMD4<Float>] {
        let side = Thumbnail.side
        var result = cells
        for row in 0..<side {
            for column in 0..<side {
                var value = cells[row * side + column]
                for offset in -reach...reach {
                    value = combine(value, cells[row * side + min(max(column + offset, 0), side - 1)])
                }
                result[column * side + row] = value
            }
        }
        return result
    }

    /// How far the cells of another frame lie outside these ranges on average, 0…255.
    func distance(of other: NearbyColours) -> Float {
        var sum: Float = 0
        for index in cells.indices {
            let cell = other.cells[index]
            let outside = (lowest[index] - cell).higher(cell - highest[index]).higher(.zero)
            sum += max(0, outside.length - Self.tolerance)
        }
        return sum / Float(cells.count)
    }
}
