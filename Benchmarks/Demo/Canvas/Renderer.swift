import Media

/// Draws scenes. Every pixel is the mean of 4×4 point samples, so edges are smooth, and only IEEE additions,
/// multiplications, divisions and square roots are used, so the bytes are the same on every machine.
///
/// A `Scene` is a list of layers, each with a shape, a paint and a motion. To draw a frame, `placed` computes where each layer
/// is, and `image` paints tiles of 8×8 pixels from the front layer to the back. The extensions at the end derive the exact
/// optical flow and the objects' bounding boxes from the same layers.
struct Renderer: Sendable {
    static let samplesPerSide = 4
    /// Layers are looked up once for a square of this many pixels.
    private static let tile = 8

    let scene: Scene
    let width: Int
    let height: Int

    func placed(at frame: Int) -> PlacedScene {
        let pixels = Affine.scale(Double(width) / 64, Double(height) / 64)
        return PlacedScene(
            layers: scene.layers.map { layer in
                let placement = scene.camera(Double(frame)) * layer.motion(Double(frame))
                return PlacedLayer(layer: layer, toPicture: pixels * placement)
            })
    }

    func image(at frame: Int) -> RGBImage {
        let placed = placed(at: frame)
        var bytes = [UInt8](repeating: 0, count: width * height * 3)
        for top in stride(from: 0, to: height, by: Self.tile) {
            for left in stride(from: 0, to: width, by: Self.tile) {
                let bottom = min(top + Self.tile, height)
                let right = min(left + Self.tile, width)
                var tile = Tile(columns: left..<right, rows: top..<bottom)
                tile.draw(placed)
                for row in top..<bottom {
                    for column in left..<right {
                        let mean = tile.mean(column: column, row: row)
                        let offset = (row * width + column) * 3
                        for channel in 0..<3 {
                            let level = (mean[channel] * 255 + 0.5).rounded(.down)
                            bytes[offset + channel] = UInt8(min(255, max(0, level)))
                        }
                    }
                }
            }
        }
        return RGBImage(width: width, height: height, pixels: bytes)
    }
}

/// The point samples of a rectangle of pixels, column by column.
///
/// A layer is drawn on all samples in one go, because calling its shape and paint costs more than their arithmetic.
private struct Tile {
    private static let side = Renderer.samplesPerSide

    private struct Sample {
        let index: Int
        let point: Point
        /// The part of its colour that is left for the layers further back.
        var remaining = 1.0
    }

    private let columns: Range<Int>
    private let rows: Range<Int>
    private var colors: [SIMD3<Double>]
    /// The samples that no opaque layer has covered yet.
    private var uncovered: [Sample]

    init(columns: Range<Int>, rows: Range<Int>) {
        self.columns = columns
        self.rows = rows
        let height = rows.count * Self.side
        colors = Array(repeating: .zero, count: columns.count * Self.side * height)
        uncovered = colors.indices.mapInline { index in
            let (across, down) = UInt32(index).quotientAndRemainder(dividingBy: UInt32(height))
            let point = Point(
                Double(columns.lowerBound) + (Double(across) + 0.5) / Double(Self.side),
                Double(rows.lowerBound) + (Double(down) + 0.5) / Double(Self.side))
            return Sample(index: index, point: point)
        }
    }

    mutating func draw(_ scene: PlacedScene) {
        let area = Bounds(
            Double(columns.lowerBound), Double(rows.lowerBound), Double(columns.upperBound),
            Double(rows.upperBound))
        for layer in scene.touching(area).layers.reversed() where !uncovered.isEmpty { draw(layer) }
    }

    /// Draws a layer behind those that are drawn already.
    private mutating func draw(_ layer: PlacedLayer) {
        let fromPicture = layer.fromPicture
        let points = uncovered.mapInline { fromPicture($0.point) }
        let mask = layer.shape.mask(points)
        guard mask.contains(true) else { return }
        let inside = mask.contains(false) ? mask.indices.filter { mask[$0] } : Array(mask.indices)
        let painted = layer.paint.colors(inside.mapInline { points[$0] })
        for (position, color) in zip(inside, painted) {
            let share = uncovered[position].remaining * layer.opacity
            colors[uncovered[position].index] += color.components * share
            uncovered[position].remaining -= share
        }
        uncovered.removeAll { $0.remaining <= 0 }
    }

    /// The mean colour over one pixel.
    func mean(column: Int, row: Int) -> SIMD3<Double> {
        let height = rows.count * Self.side
        let first = ((column - columns.lowerBound) * height + row - rows.lowerBound) * Self.side
        var sum = SIMD3<Double>.zero
        for down in 0..<Self.side {
            for across in 0..<Self.side { sum += colors[first + across * height + down] }
        }
        return sum / Double(Self.side * Self.side)
    }
}

extension RandomAccessCollection {
    /// `map` without a check of the result's capacity for each element.
    @inline(__always)
    func mapInline<Mapped>(_ transform: (Element) -> Mapped) -> [Mapped] {
        Array(unsafeUninitializedCapacity: count) { buffer, initialized in
            for (offset, element) in enumerated() {
                buffer.initializeElement(at: offset, to: transform(element))
            }
            initialized = count
        }
    }
}

/// A surface: an outline and a paint in coordinates of its own, which a motion places in the picture.
struct Layer: Sendable {
    var shape: Shape
    var paint: Paint
    /// Below 1 the surface lets through what lies behind; it then has no flow of its own.
    var opacity: Double
    var motion: Motion
    /// The names of the objects that it is part of, outermost first. A hull has the names `sailboat` and `boat`.
    var names: [String]
}

/// Surfaces from back to front, seen through a camera.
struct Scene: Sendable {
    /// Decides everything that differs between the clips of a category.
    var random: DemoRandom
    private(set) var layers: [Layer] = []
    /// From scene coordinates (a square of 64 by 64) to the picture's.
    var camera: Motion = .still
    /// The names of the objects that are being drawn.
    private var names: [String] = []

    init(random: DemoRandom) { self.random = random }

    mutating func add(
        _ shape: Shape, _ paint: Paint, opacity: Double = 1, _ motion: Motion = .still
    ) {
        layers.append(Layer(shape: shape, paint: paint, opacity: opacity, motion: motion, names: names))
    }

    /// Everything that `draw` adds is part of something called `name`.
    mutating func naming<Result>(_ name: String, _ draw: (inout Scene) -> Result) -> Result {
        names.append(name)
        defer { names.removeLast() }
        return draw(&self)
    }
}

/// A layer with its place in one frame's picture. A class, since copying its closures would cost more than drawing.
final class PlacedLayer: Sendable {
    let shape: Shape
    let paint: Paint
    let opacity: Double
    let toPicture: Affine
    let fromPicture: Affine
    let bounds: Bounds

    init(layer: Layer, toPicture: Affine) {
        shape = layer.shape
        paint = layer.paint
        opacity = layer.opacity
        self.toPicture = toPicture
        fromPicture = toPicture.inverse
        bounds = layer.shape.bounds.transformed(by: toPicture)
    }

    func covers(_ point: Point) -> Bool {
        point.x >= bounds.left && point.x <= bounds.right && point.y >= bounds.top
            && point.y <= bounds.bottom && shape.contains(fromPicture(point))
    }
}

/// All layers of one frame, back to front.
struct PlacedScene: Sendable {
    let layers: [PlacedLayer]

    func touching(_ area: Bounds) -> PlacedScene {
        PlacedScene(
            layers: layers.filter { layer in
                let bounds = layer.bounds
                return bounds.left <= area.right && bounds.right >= area.left && bounds.top <= area.bottom
                    && bounds.bottom >= area.top
            })
    }

    /// The opaque layer seen at a point; nil when nothing or something translucent is in front.
    func owner(at point: Point) -> Int? {
        guard let front = layers.indices.last(where: { layers[$0].covers(point) }) else { return nil }
        return layers[front].opacity == 1 ? front : nil
    }

    /// The opaque layer at a point, looking through translucent ones.
    func frontmost(at point: Point) -> Int? {
        layers.indices.last { layers[$0].opacity == 1 && layers[$0].covers(point) }
    }
}

/// The exact motion of every pixel from one frame to the next.
public struct OpticalFlow: Sendable, Hashable {
    public let width: Int
    public let height: Int
    /// `[H, W, 2]`: how far, in pixels, the surface seen at a pixel's centre moves to the right and down.
    public let vectors: [Float]
    /// `[H, W]`: 1 where that surface point is opaque and seen in both frames, 0 where it is covered, leaves the
    /// picture, or lies under something translucent.
    public let visible: [UInt8]

    /// Calls `body` with every pixel that stays visible and moves by half a pixel or more, and with its dx and dy.
    package func forEachMovingPixel(_ body: (Int, Double, Double) throws -> Void) rethrows {
        for pixel in 0..<width * height where visible[pixel] == 1 {
            let (dx, dy) = (Double(vectors[pixel * 2]), Double(vectors[pixel * 2 + 1]))
            if dx * dx + dy * dy >= 0.25 { try body(pixel, dx, dy) }
        }
    }
}

extension Renderer {
    /// Flow from `frame` to `frame + 1`, exact because every layer moves by an affine map.
    func flow(from frame: Int) -> OpticalFlow {
        let now = placed(at: frame)
        let next = placed(at: frame + 1)
        let maps = zip(now.layers, next.layers).map { $1.toPicture * $0.fromPicture }
        var vectors = [Float](repeating: 0, count: width * height * 2)
        var visible = [UInt8](repeating: 0, count: width * height)
        for row in 0..<height {
            for column in 0..<width {
                let centre = Point(Double(column) + 0.5, Double(row) + 0.5)
                let pixel = row * width + column
                guard let surface = now.frontmost(at: centre) else { continue }
                let moved = maps[surface](centre)
                vectors[pixel * 2] = Float(moved.x - centre.x)
                vectors[pixel * 2 + 1] = Float(moved.y - centre.y)
                let inside =
                    moved.x >= 0 && moved.y >= 0 && moved.x <= Double(width) && moved.y <= Double(height)
                if inside, now.owner(at: centre) == surface, next.owner(at: moved) == surface {
                    visible[pixel] = 1
                }
            }
        }
        return OpticalFlow(width: width, height: height, vectors: vectors, visible: visible)
    }
}

/// The position of an object in one frame.
public struct NamedBox: Sendable, Hashable {
    public let name: String
    /// Left, top, right and bottom in pixels: the smallest box around the visible pixels.
    public let edges: SIMD4<Float>
}

extension Renderer {
    /// Returns the bounding box of each named object that is visible at `frame`.
    func boxes(of names: [String], at frame: Int) -> [NamedBox] {
        let placed = placed(at: frame)
        var edges: [String: SIMD4<Float>] = [:]
        for row in 0..<height {
            for column in 0..<width {
                let centre = Point(Double(column) + 0.5, Double(row) + 0.5)
                guard let surface = placed.frontmost(at: centre) else { continue }
                let (x, y) = (Float(column), Float(row))
                for name in scene.layers[surface].names {
                    let known = edges[name] ?? SIMD4(x, y, x, y)
                    edges[name] = SIMD4(
                        min(known.x, x), min(known.y, y), max(known.z, x + 1), max(known.w, y + 1))
                }
            }
        }
        return names.compactMap { name in edges[name].map { NamedBox(name: name, edges: $0) } }
    }
}
