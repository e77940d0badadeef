import CKernels
import Foundation

/// A weight matrix in the forms that the kernels read: 32-column panels in Float32, or 64-column strips in int16.
///
/// The matrix stays as it was given until a kernel first asks for panels: a graph for a device takes it as it is.
/// Panels are `[⌈N / 32⌉, K, 32]`; the depth K runs over taps, then channels. Gated weights hold 16 columns u and
/// the 16 columns g that gate them in every panel.
final class PackedWeights: @unchecked Sendable {
    let columns: Int
    let depth: Int
    let isGated: Bool
    let panelCount: Int
    let bias: Tensor?
    /// Factors of negative results, `[⌈N / 32⌉, 32]`; see `Convolution2D`.
    let slopes: Tensor?
    /// Bias and slopes as they were given.
    let plain: (bias: Tensor?, slopes: Tensor?)
    private let shape: (rows: Int, channels: Int, taps: Int)
    private let lock = NSLock()
    private let panelsLock = NSLock()
    private var given: Tensor?
    /// Graphs share the given matrix, so it stays when the CPU computes with the layer too.
    private var isInGraph = false
    private var floats: Tensor?
    private var rounded: [KernelTier: Tensor] = [:]
    private var transforms: [TransformKey: Tensor] = [:]

    private struct TransformKey: Hashable {
        let tier: KernelTier
        let isInt16: Bool
    }

    /// - Parameter weight: `[N, channels, taps…]`.
    init(weight: Tensor, bias: Tensor?, gated: Bool = false, slopes: Tensor? = nil) {
        let (rows, channels) = (weight.shape[0], weight.shape[1])
        let taps = weight.shape.dropFirst(2).reduce(1, *)
        precondition(bias == nil || bias!.count == rows, "\(rows) outputs, bias \(bias!.shape)")
        precondition(!gated || rows % 2 == 0, "gated weight with \(rows) rows")
        precondition(slopes == nil || (slopes!.count == rows && !gated), "\(rows) outputs, other slopes")
        shape = (rows, channels, taps)
        columns = gated ? rows / 2 : rows
        depth = channels * taps
        isGated = gated
        // A panel has 32 lanes. A gated output needs two of them, for its value and its gate.
        let outputsPerPanel = gated ? 16 : 32
        let count = (columns + outputsPerPanel - 1) / outputsPerPanel
        panelCount = count
        self.bias = bias.map { Self.packed($0, gated: gated, panels: count) }
        self.slopes = slopes.map { Self.packed($0, gated: false, panels: count) }
        plain = (bias, slopes)
        given = weight
    }

    /// The panels in Float32, packed when first asked for; the given matrix is let go.
    private var packedPanels: Tensor? {
        guard floats == nil, let weight = given else { return floats }
        let panels = Tensor([panelCount, depth, 32])
        Parallel.forEach(panelCount) { pack(weight, panel: $0, into: panels.pointer + $0 * depth * 32) }
        floats = panels
        if !isInGraph { given = nil }
        return withExtendedLifetime(weight) { panels }
    }

    /// The panels in Float32, unless `strips` have taken their place.
    var panels: Tensor {
        guard let floats = panelsLock.withLock({ packedPanels }) else {
            preconditionFailure("weights were rounded to int16; load them again to compute in Float32")
        }
        return floats
    }

    /// The weight as it was given, `[N, channels · taps]`.
    var unpacked: Tensor {
        if Graph.isRecording { panelsLock.withLock { isInGraph = true } }
        if let given = panelsLock.withLock({ given }) { return given.reshaped([shape.rows, depth]) }
        let weight = Tensor([shape.rows, depth])
        let panels = panels
        ck_unpack_weights(
            panels.pointer, shape.rows, shape.channels, shape.taps, isGated ? 1 : 0, 0, panelCount,
            weight.pointer)
        return withExtendedLifetime(panels) { weight }
    }

    /// Pairs of panels; the last one may be half empty.
    var stripCount: Int { (panelCount + 1) / 2 }

    /// The panels of a strip.
    func panels(ofStrip strip: Int) -> Range<Int> { 2 * strip..<min(2 * strip + 2, panelCount) }

    /// The weights in int16, `[⌈N / 64⌉, ck_int16_strip_size(K)]`, rounded when first asked for.
    ///
    /// With `Compute.releasesFloatWeights`, they replace those in Float32.
    var strips: Tensor {
        let compute = Compute.current
        return panelsLock.withLock {
            if let strips = rounded[compute.tier] { return strips }
            let strips = roundedStrips(compute.tier)
            rounded[compute.tier] = strips
            if compute.releasesFloatWeights, !isInGraph {
                let counts = [given?.count, floats?.count].compactMap(\.self)
                given = nil
                floats = nil
                // The idle blocks of activations have to stay, or every layer of the first pass would pay for new pages.
                for count in counts { MemoryPool.shared.discardBlock(count: count) }
            }
            return strips
        }
    }

    private func roundedStrips(_ tier: KernelTier) -> Tensor {
        guard let source = floats ?? given else {
            preconditionFailure("weights were rounded to int16; load them again to use other kernels")
        }
        let strips = Tensor([stripCount, ck_int16_strip_size(depth)])
        let isPacked = floats != nil
        Parallel.forEach(panelCount) { panel in
            let packed = Tensor([isPacked ? 0 : depth, 32])
            if !isPacked { pack(source, panel: panel, into: packed.pointer) }
            let values = isPacked ? source.pointer + panel * depth * 32 : packed.pointer
            ck_round_panel(
                tier.rawValue, values, depth, panel % 2 * 32, strips.words + panel / 2 * strips.width)
            withExtendedLifetime(packed) {}
        }
        return strips
    }

    private func pack(_ weight: Tensor, panel: Int, into target: UnsafeMutablePointer<Float>) {
        ck_pack_weights(
            weight.pointer, shape.rows, shape.channels, shape.taps, isGated ? 1 : 0, panel, panel + 1, target)
    }

    /// A transform of the weights that is kept: `make` is called once for every kernel tier and form.
    func transform(_ tier: KernelTier, isInt16: Bool = false, _ make: () -> Tensor) -> Tensor {
        let key = TransformKey(tier: tier, isInt16: isInt16)
        return lock.withLock {
            if let transform = transforms[key] { return transform }
            let result = make()
            transforms[key] = result
            return result
        }
    }

    /// A bias in panel order, `[⌈N / 32⌉, 32]`.
    private static func packed(_ bias: Tensor, gated: Bool, panels: Int) -> Tensor {
        let result = Tensor([panels, 32])
        ck_pack_weights(bias.pointer, bias.count, 1, 1, gated ? 1 : 0, 0, panels, result.pointer)
        return withExtendedLifetime(bias) { result }
    }
}

extension PackedWeights {
    /// Whether a convolution with these weights computes in int16. With few outputs or taps, as in the first and last layer of a
    /// network, rounding would cost more time than it saves. Never depends on the processor or the batch.
    var convolvesInInt16: Bool { Compute.current.precision == .int16 && depth >= 64 && columns >= 32 }

    /// The epilogue of a product with these weights.
    func epilogue(
        _ activation: Activation, _ residual: UnsafeMutablePointer<Float>?, outer: Activation = .none
    ) -> ck_epilogue {
        let known: Bool =
            switch outer {
            case .none: slopes == nil || activation == .none
            case .relu: slopes == nil && (activation == .none || activation == .relu)
            case .sigmoid, .tanh: slopes == nil && activation == .none
            case .silu, .gelu, .quickGELU, .tanhGELU: false
            }
        precondition(known && (outer == .none || !isGated), "no epilogue \(outer) of \(activation)")
        return ck_epilogue(
            bias: bias.map { UnsafePointer($0.pointer) }, residual: residual.map { UnsafePointer($0) },
            residual_stride: columns, activation: activation.rawValue, gated: isGated ? 1 : 0,
            outer: outer.rawValue, slopes: slopes.map { UnsafePointer($0.pointer) })
    }
}
