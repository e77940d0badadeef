import CKernels

/// Convolution by Winograd's minimal filtering with tiles of four outputs along each axis: 36 products for 16 outputs of
/// 3×3 taps; along one axis 6 for 4 outputs of 3 taps, or 8 for 4 outputs of 5.
///
/// The input tiles are transformed to V and the weights to U. Each of the 36, 6 or 8 *positions* of a transformed tile is then a
/// matrix product V · U over the channels, and an inverse transform gives the outputs. In memory, a *plane* holds the matrix of
/// one position. The weights come in *panels* of 32 output channels.
///
/// There are two schedules. `runByTiles` transforms all weights first, and each task then takes a few tiles through all steps.
/// It is used if the transformed weights fit in the shared cache and are not kept between calls. `runByPanels` transforms a group
/// of tiles first, and each task then applies one panel of weights to them.
struct Winograd: @unchecked Sendable {
    private let tier = Compute.current.tier.rawValue
    private let shape: ck_winograd
    private let weights: PackedWeights
    private let keepsTransform: Bool
    private let positions: Int
    /// Floats from one tile to the next within a plane of V.
    private let tileStride: Int
    /// The number of tiles in all images.
    private let tiles: Int
    private let x, y: Elements
    private let yStride: Int
    private let epilogue: ck_epilogue

    /// With fewer channels, the transforms cost more time than they save.
    private static let minimumChannels = 32
    /// The most bytes of transformed weights for which `runByTiles` is used.
    private static let weightBytes = 32 << 20
    /// The bytes of transformed tiles and products that one task of `runByTiles` aims at.
    private static let taskBytes = 2700 << 10
    /// The bytes of transformed tiles in one group of `runByPanels`.
    private static let groupBytes = 24 << 20
    /// The tiles that the widest C kernel multiplies at once, and the most tiles in one call of it.
    private static let tilesPerStep = 14
    private static let tilesPerBlock = CK_BLOCK_ROWS

    /// Whether the algorithm is faster for images of this shape. The batch size must not matter, or it would change results.
    static func applies(to shape: ck_winograd) -> Bool {
        var shape = shape
        let outputs = shape.output_height * shape.output_width
        let outputsPerTile = shape.line_taps > 0 ? 4 : 16
        // Tiles at the border reach beyond the image. More than half of the computed outputs have to be real ones.
        let computed = ck_winograd_tiles(&shape) * outputsPerTile
        return Compute.current.allowsWinograd && shape.channels >= minimumChannels
            && outputs * 2 > computed
    }

    /// - Parameter column: where the outputs begin in the rows of `result`, which may be wider.
    init(
        _ shape: ck_winograd, images: Int, weights: PackedWeights, keepsTransform: Bool, x: Tensor,
        result: Tensor, column: Int, epilogue: ck_epilogue
    ) {
        var geometry = shape
        positions = ck_winograd_positions(&geometry)
        tileStride = ck_row_stride(shape.channels)
        tiles = images * ck_winograd_tiles(&geometry)
        (self.shape, self.weights, self.keepsTransform) = (shape, weights, keepsTransform)
        (self.x, y, yStride) = (Elements(x.pointer), Elements(result.pointer + column), result.width)
        self.epilogue = epilogue
    }

    func run() {
        let panelBytes = positions * shape.channels * 32 * MemoryLayout<Float>.size
        if !keepsTransform && weights.panelCount * panelBytes <= Self.weightBytes {
            runByTiles()
        } else {
            runByPanels()
        }
    }

    private func runByTiles() {
        let panels = weights.panelCount
        let channels = shape.channels
        let weightPlane = ck_winograd_plane(panels * channels, 32)
        let storage = TensorStorage(count: positions * weightPlane)
        let u = Elements(storage.base)
        Parallel.forEach(panels) { panel in
            transformWeights(panel, into: u.base + panel * channels * 32, plane: weightPlane)
        }
        let tileBytes = positions * (tileStride + panels * 32) * MemoryLayout<Float>.size
        let fittingSteps = max(1, Self.taskBytes / tileBytes / Self.tilesPerStep)
        let mostTiles = min(Self.tilesPerBlock, fittingSteps * Self.tilesPerStep)
        // Tasks are small enough that each thread gets about four, but have an even number of tiles, and at least 8.
        let balancedTiles = (tiles / (4 * Compute.current.threads) + 1) / 2 * 2
        let size = min(mostTiles, max(8, balancedTiles))
        Parallel.forEach((tiles + size - 1) / size) { task in
            let plane = ck_winograd_plane(size, tileStride)
            let v = TensorStorage(count: positions * plane)
            let (first, count) = (task * size, min(size, tiles - task * size))
            transformInput(first, count, into: v.base, plane: plane)
            multiply(first, count, 0..<panels, v: v.base, plane: plane, u: u.base, weightPlane: weightPlane)
            withExtendedLifetime(v) {}
        }
        withExtendedLifetime(storage) {}
    }

    private func runByPanels() {
        let size = Self.tilesPerBlock
        // The input transform of each block is divided into this many tasks.
        let parts = 8
        let plane = ck_winograd_plane(size, tileStride)
        let blockSize = positions * plane
        let blocks = (tiles + size - 1) / size
        let group = max(1, min(blocks, Self.groupBytes / (blockSize * MemoryLayout<Float>.size)))
        let storage = TensorStorage(count: group * blockSize)
        let v = Elements(storage.base)
        let weightPlane = ck_winograd_plane(shape.channels, 32)
        let kept = keepsTransform ? keptWeights(plane: weightPlane) : nil
        for start in stride(from: 0, to: blocks, by: group) {
            let count = min(group, blocks - start)
            Parallel.forEach(count * parts) { task in
                let (block, part) = (task / parts, task % parts)
                let offset = part * (size / parts)
                let first = (start + block) * size + offset
                guard first < tiles else { return }
                transformInput(
                    first, min(size / parts, tiles - first),
                    into: v.base + block * blockSize + offset * tileStride,
                    plane: plane)
            }
            Parallel.forEach(weights.panelCount) { panel in
                let fresh = kept == nil ? TensorStorage(count: positions * weightPlane) : nil
                let u = fresh?.base ?? kept!.pointer + panel * positions * weightPlane
                if fresh != nil { transformWeights(panel, into: u, plane: weightPlane) }
                for block in 0..<count {
                    let first = (start + block) * size
                    multiply(
                        first, min(size, tiles - first), panel..<panel + 1, v: v.base + block * blockSize,
                        plane: plane, u: u, weightPlane: weightPlane)
                }
                withExtendedLifetime(fresh) {}
            }
        }
        withExtendedLifetime((storage, kept)) {}
    }

    /// All panels of transformed weights. They are computed on first use and cached, at four times the weights' memory.
    private func keptWeights(plane: Int) -> Tensor {
        weights.transform(Compute.current.tier) {
            let result = Tensor([weights.panelCount, positions * plane])
            let u = Elements(result.pointer)
            Parallel.forEach(weights.panelCount) { panel in
                transformWeights(panel, into: u.base + panel * positions * plane, plane: plane)
            }
            return result
        }
    }

    private func transformInput(_ first: Int, _ count: Int, into v: UnsafeMutablePointer<Float>, plane: Int) {
        var shape = shape
        ck_winograd_input(tier, &shape, x.base, first, count, v, tileStride, plane)
    }

    private func transformWeights(_ panel: Int, into u: UnsafeMutablePointer<Float>, plane: Int) {
        var shape = shape
        ck_winograd_weights(tier, &shape, weights.panels.pointer + panel * weights.depth * 32, u, plane)
    }

    /// Multiplies `count` transformed tiles from tile `first` on by some panels, transforms the products back, and stores them in
    /// y.
    private func multiply(
        _ first: Int, _ count: Int, _ panels: Range<Int>, v: UnsafeMutablePointer<Float>, plane: Int,
        u: UnsafeMutablePointer<Float>, weightPlane: Int
    ) {
        var shape = shape
        let scratch = TensorStorage(
            count: positions * ck_winograd_plane((count + 1) / 2 * 2, panels.count * 32))
        var block = ck_winograd_block(
            v: v, v_stride: tileStride, v_plane: plane, u: u, u_plane: weightPlane, first: first,
            count: count,
            first_panel: panels.lowerBound, last_panel: panels.upperBound, columns: weights.columns,
            epilogue: epilogue, y: y.base, y_stride: yStride, scratch: scratch.base)
        ck_winograd_output(tier, &shape, &block)
        withExtendedLifetime(scratch) {}
    }
}
