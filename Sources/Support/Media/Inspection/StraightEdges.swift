/// The sharp edges of a frame that are exactly horizontal or vertical. Broken blocks and tears add such edges, and flames,
/// flashes and most objects do not.
struct StraightEdges: Sendable {
    /// The length of those that run for a twelfth of the frame or more, in sides of the frame.
    private(set) var length: Float = 0
    /// For each row and then each column, the fraction of it that is such an edge, however often it is interrupted.
    private var seams: [Float] = []

    /// - Parameters:
    ///   - rows: the positions of the pixels that are read, in ascending order.
    ///   - columns: the same.
    init(of frame: RGBImage, rows: [Int], columns: [Int]) {
        // Positions repeat in a small frame, which would make a step of every slope.
        func distinct(_ positions: [Int]) -> [Int] {
            positions.indices.filter { $0 == 0 || positions[$0] != positions[$0 - 1] }.map { positions[$0] }
        }
        let rows = distinct(rows)
        let columns = distinct(columns)
        guard min(rows.count, columns.count) >= 4 else { return }
        let sums = frame.pixels.withUnsafeBufferPointer { pixels in
            rows.flatMap { row in
                columns.map { column -> Int16 in
                    let start = 3 * (row * frame.width + column)
                    return Int16(pixels[start]) + Int16(pixels[start + 1]) + Int16(pixels[start + 2])
                }
            }
        }
        addEdges(in: sums, lines: rows.count, lineStep: columns.count, step: 1)
        addEdges(in: sums, lines: columns.count, lineStep: 1, step: columns.count)
    }

    /// The largest fraction of one line that is an edge here, but not in or near that line of another frame of the same size.
    func longestSeam(missingIn other: StraightEdges) -> Float {
        seams.indices.map { line in
            let nearby = (line - 3..<line + 4).clamped(to: other.seams.indices)
            return seams[line] - (other.seams[nearby].max() ?? 0)
        }.max() ?? 0
    }

    /// - Parameter sums: of the three channels of each pixel.
    private mutating func addEdges(in sums: [Int16], lines: Int, lineStep: Int, step: Int) {
        let points = sums.count / lines
        let shortest = max(6, points / 12)
        let isEdge = Self.edges(in: sums, lineStep: lineStep)
        var total = 0
        for line in 2..<lines - 1 {
            var run = 0
            var steps = 0
            for point in 0..<points {
                guard isEdge[line * lineStep + point * step] else {
                    run = 0
                    continue
                }
                run += 1
                steps += 1
                if run >= shortest { total += run == shortest ? run : 1 }
            }
            seams.append(Float(steps) / Float(points))
        }
        length += Float(total) / Float(points)
    }

    /// Whether each pixel differs sharply from the line before it. Without checks of overflow and bounds, the loop is vectorised.
    private static func edges(in sums: [Int16], lineStep: Int) -> [Bool] {
        var isEdge = [Bool](repeating: false, count: sums.count)
        sums.withUnsafeBufferPointer { sums in
            isEdge.withUnsafeMutableBufferPointer { isEdge in
                func change(at index: Int) -> UInt16 { (sums[index] &- sums[index &- lineStep]).magnitude }
                for index in 2 * lineStep..<sums.count - lineStep {
                    // A texture or a blurred edge changes as much in the lines beside it. A block is plain on one side.
                    let one = change(at: index &- lineStep)
                    let other = change(at: index &+ lineStep)
                    let least = 24 &+ min(3 &* max(one, other) / 2, 4 &* min(one, other))
                    isEdge[index] = change(at: index) > least
                }
            }
        }
        return isEdge
    }
}
