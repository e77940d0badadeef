/// How a frame differs from the frames before and after a suspected glitch. It tells damage from things that happen in the
/// scene: a flash, sparks, or an object that crosses the picture.
struct Disturbance {
    /// The fraction of the picture that differs from both frames by more than their motion explains.
    let extent: Float
    /// Whether light falls on a part of the picture. Light adds to pixels, and more near its source than elsewhere.
    let isLight: Bool
    /// How many more straight edges the frame has than either of the others. See `StraightEdges.length`.
    let newStraightEdges: Float
    /// The fraction of one row or column that is an edge in this frame alone, as along a tear.
    let newSeam: Float

    init(of frame: Thumbnail, between before: Thumbnail, and after: Thumbnail) {
        // For each cell of the thumbnail: how much more it differs from the more similar neighbouring frame than steady motion
        // would explain (half of the change between the neighbours), and how much brighter it is than in that frame.
        var excesses: [Float] = []
        var gains: [Float] = []
        for index in frame.cells.indices {
            let entry = frame.cells[index] - before.cells[index]
            let exit = frame.cells[index] - after.cells[index]
            let nearer = entry.meanMagnitude < exit.meanMagnitude ? entry : exit
            excesses.append(nearer.meanMagnitude - (entry - exit).meanMagnitude / 2)
            gains.append(nearer.brightness)
        }
        // The glow around a bright object does not make it larger.
        let least = max(4, 0.1 * excesses.quantile(0.97))
        extent = Float(excesses.count { $0 > least }) / Float(excesses.count)
        // Changes of up to 4 in 255 are noise.
        let added = gains.reduce(0) { $0 + max(0, $1 - 4) }
        let removed = gains.reduce(0) { $0 + max(0, -$1 - 4) }
        let mostlyBrightens = added > 8 * removed
        isLight = mostlyBrightens && gains.quantile(0.2) < 0.25 * gains.quantile(0.95)
        let edges = frame.straightEdges
        newStraightEdges = edges.length - max(before.straightEdges.length, after.straightEdges.length)
        newSeam = min(
            edges.longestSeam(missingIn: before.straightEdges),
            edges.longestSeam(missingIn: after.straightEdges))
    }
}

extension [Float] {
    /// The value below which this fraction of the values lies. The array must not be empty.
    func quantile(_ fraction: Float) -> Float { sorted()[Int((fraction * Float(count - 1)).rounded())] }
}
