import CKernels

/// The values of a transformed 6×6 tile.
private var tilePositions: Int { 36 }

/// 3×3×3 convolution by Winograd's F(4×4, 3×3) in space: every frame is transformed once, and the products of three
/// neighbouring frames are summed before the output transform. 108 products for 16 outputs of 27 taps.
///
/// Input tiles are transformed to V and weights to U. Each of the 36 *positions* of a transformed 6×6 tile is then a matrix
/// product V · U over the channels; a *plane* is the memory of one position. A *block* is some tiles of a range of frames. `run`
/// transforms a group of blocks, and each task then multiplies one block by one *panel*: the weights of 32 output channels.
struct WinogradFrames: @unchecked Sendable {
    private let tier = Compute.current.tier
    private let shape: ck_winograd
    private let frames, videos: Int
    private let weights: PackedWeights
    private let tileStride: Int
    private let x, y: Elements
    private let yStride: Int
    private let epilogue: ck_epilogue

    /// With fewer channels, the transforms cost more time than they save.
    private static let minimumChannels = 16
    /// With fewer tiles in all frames of a video, reading the larger transformed weights costs more time than is saved.
    private static let minimumTiles = 24
    /// Rows (tiles of all frames) of a block.
    private static let blockRows = 112
    /// Most frames of a block.
    private static let blockFrames = 28
    /// Bytes of transformed tiles in a group.
    private static let groupBytes = 16 << 20

    /// Whether the algorithm is faster for videos of this shape. The batch size must not matter, or it would change results.
    static func applies(to volume: ck_volume) -> Bool {
        let kernel = (volume.kernel_frames, volume.kernel_height, volume.kernel_width)
        let stride = (volume.stride_frames, volume.stride_height, volume.stride_width)
        guard kernel == (3, 3, 3), stride == (1, 1, 1), volume.front == 1,
            volume.output_frames == volume.frames, volume.channels >= minimumChannels
        else { return false }
        var shape = Self.shape(volume)
        let tiles = ck_winograd_tiles(&shape)
        let outputs = volume.output_height * volume.output_width
        // Each tile computes 16 outputs, and those at the border reach beyond the frame.
        let areMostOutputsReal = outputs * 2 > tiles * 16
        return Compute.current.allowsWinograd && areMostOutputsReal
            && tiles * volume.frames >= minimumTiles
    }

    /// The shape of the 2-D convolution of one frame.
    static func shape(_ volume: ck_volume) -> ck_winograd {
        ck_winograd(
            height: volume.height, width: volume.width, channels: volume.channels, top: volume.top,
            left: volume.left, output_height: volume.output_height, output_width: volume.output_width,
            line_taps: 0)
    }

    /// - Parameter column: where the outputs begin in the rows of `result`, which may be wider.
    init(
        _ volume: ck_volume, weights: PackedWeights, x: Tensor, result: Tensor, column: Int,
        epilogue: ck_epilogue
    ) {
        (shape, frames, videos) = (Self.shape(volume), volume.frames, x.shape[0])
        (self.weights, tileStride, self.epilogue) = (weights, ck_row_stride(shape.channels), epilogue)
        (self.x, y, yStride) = (Elements(x.pointer), Elements(result.pointer + column), result.width)
    }

    func run() {
        let u = transformedWeights()
        let blocks = (0..<videos).flatMap { cut($0) }
        let largest = blocks.map { size(of: $0) }.max() ?? 0
        let group = max(1, min(blocks.count, Self.groupBytes / (largest * MemoryLayout<Float>.size)))
        let storage = TensorStorage(count: group * largest)
        let v = Elements(storage.base)
        let panels = weights.panelCount
        for start in stride(from: 0, to: blocks.count, by: group) {
            let part = Array(blocks[start..<min(start + group, blocks.count)])
            let places = part.indices.flatMap { block in part[block].inputs(frames).map { (block, $0) } }
            Parallel.forEach(places.count) { task in
                let (block, frame) = places[task]
                transform(part[block], frame: frame, into: v.base + block * largest)
            }
            // Panel by panel, so that a panel's weights are read from memory once.
            Parallel.forEach(part.count * panels) { task in
                let (panel, block) = (task / part.count, task % part.count)
                multiply(part[block], panel: panel, u: u, v: v.base + block * largest)
            }
        }
        withExtendedLifetime((storage, u)) {}
    }

    /// Divides a video's tiles into blocks of about `blockRows` rows. Only long videos are also divided along time, because the
    /// frames on both sides of such a cut have to be transformed twice.
    private func cut(_ video: Int) -> [Block] {
        var shape = shape
        let tiles = ck_winograd_tiles(&shape)
        let pieces = (frames + Self.blockFrames - 1) / Self.blockFrames
        return (0..<pieces).flatMap { piece -> [Block] in
            let range = frames * piece / pieces..<frames * (piece + 1) / pieces
            let count = max(1, Self.blockRows / range.count)
            return stride(from: 0, to: tiles, by: count).map {
                Block(video: video, frames: range, tiles: $0..<min($0 + count, tiles))
            }
        }
    }

    /// Tiles of a range of frames.
    private struct Block {
        let video: Int
        let frames: Range<Int>
        let tiles: Range<Int>

        /// The frames whose tiles are needed, of `count` in the video.
        func inputs(_ count: Int) -> Range<Int> {
            max(frames.lowerBound - 1, 0)..<min(frames.upperBound + 1, count)
        }
    }

    /// Floats from one position to the next in a panel's transformed weights.
    private var weightPlane: Int { ck_winograd_plane(3 * shape.channels, 32) }

    /// Weights in the transformed domain, for every panel `[36][3][C][32]`; they are kept.
    private func transformedWeights() -> Tensor {
        let (plane, tap) = (weightPlane, shape.channels * 32)
        return weights.transform(tier) {
            let result = Tensor([weights.panelCount, tilePositions * plane])
            let (from, to, shape) = (Elements(weights.panels.pointer), Elements(result.pointer), shape)
            // One task transforms the 9 spatial taps of one of the kernel's 3 frames; a panel has 27 taps.
            Parallel.forEach(weights.panelCount * 3) { task in
                let (panel, frame) = (task / 3, task % 3)
                var shape = shape
                ck_winograd_weights(
                    tier.rawValue, &shape, from.base + (panel * 27 + frame * 9) * tap,
                    to.base + panel * tilePositions * plane + frame * tap, plane)
            }
            return result
        }
    }

    /// Floats from one position to the next in a block's transformed tiles.
    private func plane(_ block: Block) -> Int {
        ck_winograd_plane((block.inputs(frames).count * block.tiles.count + 1) / 2 * 2, tileStride)
    }

    private func size(of block: Block) -> Int { tilePositions * plane(block) }

    private func transform(_ block: Block, frame: Int, into v: UnsafeMutablePointer<Float>) {
        var shape = shape
        let tilesPerFrame = ck_winograd_tiles(&shape)
        let row = (frame - block.inputs(frames).lowerBound) * block.tiles.count
        ck_winograd_input(
            tier.rawValue, &shape, x.base,
            (block.video * frames + frame) * tilesPerFrame + block.tiles.lowerBound,
            block.tiles.count, v + row * tileStride, tileStride, plane(block))
    }

    private func multiply(_ block: Block, panel: Int, u: Tensor, v: UnsafeMutablePointer<Float>) {
        var shape = shape
        let rows = block.frames.count * block.tiles.count
        let scratch = TensorStorage(count: tilePositions * ck_winograd_plane((rows + 1) / 2 * 2, 32))
        var part = ck_winograd_frames(
            v: v, v_stride: tileStride, v_plane: plane(block),
            u: u.pointer + panel * tilePositions * weightPlane, u_plane: weightPlane,
            video: block.video, frames: frames, first_frame: block.frames.lowerBound,
            last_frame: block.frames.upperBound, first: block.tiles.lowerBound, count: block.tiles.count,
            panel: panel, columns: weights.columns, epilogue: epilogue, y: y.base, y_stride: yStride,
            scratch: scratch.base)
        ck_winograd_frames_output(tier.rawValue, &shape, &part)
        withExtendedLifetime(scratch) {}
    }
}

/// The first convolution of a network, which has few channels, by Winograd's algorithm (see `ck_stem`).
///
/// With stride 2, each frame is first rearranged into a *phase image* of half the size, in which the four pixels of each 2×2
/// square become channels. A 7×7 kernel is then a 4×4 kernel with stride 1, and needs a third of the products.
///
/// Transformed weights are kept; a task takes a few tiles of all frames through all transforms and products.
struct StemConvolution: @unchecked Sendable {
    private let tier = Compute.current.tier
    private let volume: ck_volume
    private let stem: ck_stem
    private let weights: PackedWeights
    private let videos: Int
    private let x, y: Elements
    private let yStride: Int
    private let epilogue: ck_epilogue

    /// Bytes of transformed tiles, and of products, of one task.
    private static let taskBytes = 600 << 10
    /// The fewest outputs along each axis for which the algorithm is faster.
    private static let smallestSide = 8

    /// Whether the algorithm is faster for videos of this shape. The batch size must not matter, or it would change results.
    static func applies(to volume: ck_volume) -> Bool {
        let step = volume.stride_height
        let taps = (volume.kernel_height + step - 1) / step
        return Compute.current.allowsWinograd && volume.kernel_height == volume.kernel_width
            && volume.stride_width == step && (1...2).contains(step) && (3...4).contains(taps)
            && step * step * volume.channels <= 16
            && min(volume.output_height, volume.output_width) >= smallestSide
    }

    /// - Parameter column: where the outputs begin in the rows of `result`, which may be wider.
    init(
        _ volume: ck_volume, weights: PackedWeights, x: Tensor, result: Tensor, column: Int,
        epilogue: ck_epilogue
    ) {
        let step = volume.stride_height
        let taps = (volume.kernel_height + step - 1) / step
        // An input tile of 6×6 gives 6 - taps + 1 outputs along each axis. Phase images are padded to whole tiles.
        let side = 7 - taps
        func extent(_ outputs: Int) -> Int { (outputs + side - 1) / side * side + taps - 1 }
        stem = ck_stem(
            frames: volume.frames, height: extent(volume.output_height), width: extent(volume.output_width),
            depth: step * step * volume.channels, taps: taps, kernel_frames: volume.kernel_frames,
            stride_frames: volume.stride_frames, front: volume.front, output_frames: volume.output_frames,
            output_height: volume.output_height, output_width: volume.output_width)
        (self.volume, self.weights, self.epilogue, videos) = (volume, weights, epilogue, x.shape[0])
        (self.x, y, yStride) = (Elements(x.pointer), Elements(result.pointer + column), result.width)
    }

    func run() {
        var stem = stem
        let (frames, image) = (stem.frames, stem.height * stem.width * stem.depth)
        let storage = TensorStorage(count: frames * image + 16)
        let (tiles, row) = (ck_stem_tiles(&stem), ck_stem_row(&stem))
        let (phases, u) = (Elements(storage.base), transformedWeights())
        let bytesEach = tilePositions * 4 * max(row, stem.output_frames * 32)
        let size = max(1, min(tiles / (4 * Compute.current.threads) + 1, Self.taskBytes / bytesEach))
        let frame = volume.height * volume.width * volume.channels
        for video in 0..<videos {
            Parallel.forEach(frames) { number in
                var (volume, stem) = (volume, self.stem)
                ck_stem_phases(
                    &volume, &stem, x.base + (video * frames + number) * frame, phases.base + number * image)
            }
            Parallel.forEach((tiles + size - 1) / size) { task in
                convolve(video, task * size, min(size, tiles - task * size), row: row, phases: phases, u: u)
            }
        }
        withExtendedLifetime((storage, u)) {}
    }

    /// Floats from one position to the next in a panel's transformed weights.
    private var weightPlane: Int { ck_winograd_plane(stem.kernel_frames * stem.depth, 32) }

    /// All panels, one behind the other.
    private func transformedWeights() -> Tensor {
        let plane = weightPlane
        return weights.transform(tier) {
            let result = Tensor([weights.panelCount, tilePositions * plane])
            let u = Elements(result.pointer)
            Parallel.forEach(weights.panelCount) { panel in
                var (volume, stem) = (volume, stem)
                ck_stem_weights(
                    tier.rawValue, &volume, &stem, weights.panels.pointer + panel * weights.depth * 32,
                    u.base + panel * tilePositions * plane, plane)
            }
            return result
        }
    }

    private func convolve(_ video: Int, _ first: Int, _ count: Int, row: Int, phases: Elements, u: Tensor) {
        var stem = stem
        let plane = ck_winograd_plane((count + 1) / 2 * 2, row)
        let v = TensorStorage(count: tilePositions * plane)
        ck_stem_input(tier.rawValue, &stem, phases.base, first, count, v.base, plane)
        let rows = (count * stem.output_frames + 1) / 2 * 2
        let scratch = TensorStorage(count: tilePositions * ck_winograd_plane(rows, 32))
        for panel in 0..<weights.panelCount {
            var block = ck_stem_block(
                v: v.base, v_plane: plane, u: u.pointer + panel * tilePositions * weightPlane,
                u_plane: weightPlane,
                video: video, first: first, count: count, panel: panel, columns: weights.columns,
                epilogue: epilogue, y: y.base, y_stride: yStride, scratch: scratch.base)
            ck_stem_output(tier.rawValue, &stem, &block)
        }
        withExtendedLifetime((v, scratch)) {}
    }
}
