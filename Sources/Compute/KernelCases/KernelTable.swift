import Tensor

/// One kernel at one shape: how to run it, what it must give, and how closely.
///
/// The same table is walked by the tests, which compare with the definition in double precision, and by the
/// benchmark, which times it.
package struct KernelCase: Sendable {
    /// Operation, e.g. `linear`.
    package let name: String
    package let shape: String
    /// Operations of the definition (a multiply-add counts two), or 0 where memory is what limits.
    package var operations = 0.0
    /// Bytes that must be read and written, for operations that memory limits.
    package var bytes = 0.0
    /// Allowed relative RMS error against the definition.
    package let tolerance: Double
    /// The same for the operation in a graph on another device; nil if it is no different.
    var graphTolerance: Double?
    /// Whether the inputs lie close together about a large mean. Our CPU kernels stay exact for those, but Float16 cannot hold
    /// them, and GPUs take a variance as E[x²] − mean². No network depends on it.
    package var hasLargeMean = false
    /// Makes inputs, the same ones every time.
    package let prepare: @Sendable () -> KernelWork

    /// Whether the case takes long enough that tests run it on the best tier alone.
    package var isLarge: Bool { operations > 1e9 || bytes > 1e8 }

    package var description: String { "\(name) \(shape)" }

    /// Allowed relative RMS error of the operation in a graph on another device.
    package var toleranceInGraphs: Double { graphTolerance ?? tolerance }

    static func name(_ shape: [Int]) -> String { shape.map(String.init).joined(separator: "×") }
}

package struct KernelWork: Sendable {
    /// Entries of the first axis, each of which may be run alone.
    package let batch: Int
    /// Runs entries `range`; results of all entries lie behind each other.
    package let run: @Sendable (_ range: Range<Int>) -> Tensor
    /// Element `index` of the result over all entries, by the definition.
    package let reference: @Sendable (_ index: Int) -> Double
}

extension KernelWork {
    /// Relative RMS error of a result for the first entries, over evenly spread elements.
    package func error(of result: Tensor, samples: Int) -> Double {
        let step = max(1, result.count / samples)
        var (error, energy) = (0.0, 0.0)
        for index in stride(from: 0, to: result.count, by: step) {
            let expected = reference(index)
            error += (Double(result.pointer[index]) - expected) * (Double(result.pointer[index]) - expected)
            energy += expected * expected
        }
        return (error / max(energy, 1e-30)).squareRoot()
    }

    /// The work as a graph, with the tensors to give it; nil for operations that always stay on the processor.
    package func recorded(_ range: Range<Int>, isFused: Bool) throws -> (graph: Graph, inputs: [Tensor])? {
        let found = GivenTensors()
        _ = GivenTensors.$current.withValue(found) { run(range) }
        guard !found.tensors.isEmpty else { return nil }
        let graph = try Graph(inputs: found.tensors.map(\.shape), isFused: isFused) { inputs in
            [GivenTensors.$current.withValue(GivenTensors(replacements: inputs)) { run(range) }]
        }
        return (graph, found.tensors)
    }
}

/// Marks what a case computes from: the tensor itself or, while the case is recorded, an input of the graph.
func given(_ tensor: Tensor) -> Tensor { GivenTensors.current?.next(tensor) ?? tensor }

/// The tensors that a case marks, in the order of its calls.
private final class GivenTensors: @unchecked Sendable {
    @TaskLocal static var current: GivenTensors?

    private(set) var tensors: [Tensor] = []
    private let replacements: [Tensor]?

    init(replacements: [Tensor]? = nil) { self.replacements = replacements }

    func next(_ tensor: Tensor) -> Tensor {
        tensors.append(tensor)
        return replacements?[tensors.count - 1] ?? tensor
    }
}

/// Every kernel case: small odd shapes first, then the shapes that decide the networks' speed.
///
/// The lists are not optimised, because inlining each case would take most of this module's compile time.
package enum KernelTable {
    package static let all: [KernelCase] = small + smallVolumes + smallMotion + measured

    package static let measured: [KernelCase] =
        products + convolutions + volumes + attentions + pointwise + motion

    /// These have every operation that generators use.
    @_optimize(none) static var small: [KernelCase] {
        Activation.allCases.map { .linear(37, 45, 70, activation: $0, residual: true) } + [
            .linear(1, 5, 1), .linear(3, 320, 4), .linear(77, 64, 96), .linear(130, 17, 33),
            .linear(29, 48, 2 * 40, gated: true), .linear(150, 70, 2 * 17, residual: true, gated: true),
            .linear(1, 1280, 1280), .linear(300, 1600, 48),
            .linear(119, 200, 261, activation: .gelu, residual: true), .linear(61, 128, 2 * 259, gated: true),
            .convolution([2, 9, 7, 3], to: 5, activation: .silu),
            .convolution([2, 11, 13, 3], to: 40, 7, stride: 2),
            .convolution([2, 16, 16, 3], to: 20, 4, stride: 4, padding: .all(0)),
            .convolution([3, 5, 6, 8], to: 33, 1, residual: true),
            .convolution([2, 9, 8, 32], to: 16, stride: 2),
            .convolution([3, 8, 8, 32], to: 48, activation: .silu, residual: true),
            .convolution([2, 7, 13, 48], to: 5, activation: .relu),
            .convolution([2, 4, 4, 64], to: 64),
            .convolution([2, 5, 5, 64], to: 64),
            .convolution([5, 20, 18, 64], to: 70, padding: .all(0), residual: true),
            .convolution([2, 9, 11, 20], to: 33, 1, 7, activation: .relu),
            .convolution([2, 13, 6, 48], to: 40, 7, 1, residual: true),
            .convolution([3, 8, 8, 32], to: 36, 1, 3),
            .convolution([3, 8, 8, 32], to: 36, 3, 1),
            .convolution([1, 7, 9, 16], to: 24, 1, 5),
            .convolution([2, 5, 13, 40], to: 70, 1, 5, activation: .relu, residual: true),
            .convolution(
                [3, 11, 7, 35], to: 33, 5, 1, padding: Padding2D(top: 2, left: 0, bottom: 1, right: 0)),
            .convolution(
                [2, 10, 9, 5], to: 7, 5, 2, stride: 2,
                padding: Padding2D(top: 0, left: 1, bottom: 3, right: 2)),
            .convolution([2, 10, 9, 32], to: 16, padding: Padding2D(top: 0, left: 1, bottom: 1, right: 0)),
            .convolution([2, 11, 101, 5], to: 20, activation: .relu, residual: true),
            .convolution([1, 19, 103, 3], to: 40, 7, stride: 2),
            .convolution([2, 7, 60, 8], to: 5, padding: .all(0)),
            .convolution(
                [1, 10, 121, 4], to: 37, 5, 2, stride: 2,
                padding: Padding2D(top: 0, left: 1, bottom: 3, right: 2)),
            .convolution([2, 16, 5, 32], to: 32, 3, 1), .convolution([2, 6, 7, 48], to: 40, 3, 1),
            .convolution([1, 17, 3, 64], to: 36, 3, 1), .convolution([2, 5, 9, 20], to: 12, 3, 1),
            .multiHead(batch: 3, heads: 2, queries: 5, keys: [7], size: 8),
            .multiHead(batch: 2, heads: 3, queries: 115, keys: [300, 77], size: 12),
            .multiHead(batch: 2, heads: 2, queries: 130, keys: [130], size: 16, causal: true),
            .multiHead(batch: 1, heads: 2, queries: 300, keys: [300], size: 64, causal: true),
            .multiHead(batch: 3, heads: 4, queries: 40, keys: [77], size: 40, shared: true),
            .multiHead(batch: 1, heads: 1, queries: 260, keys: [256, 3, 30], size: 160),
            .multiHead(batch: 2, heads: 1, queries: 64, keys: [64], size: 512),
            .multiHead(batch: 7, heads: 2, queries: 20, keys: [20], size: 8, bias: .windows(groups: 3)),
            .multiHead(
                batch: 3, heads: 2, queries: 117, keys: [300, 9], size: 32, bias: .windows(groups: 2)),
            .multiHead(batch: 4, heads: 2, queries: 9, keys: [41], size: 12, bias: .padding),
            .multiHead(batch: 3, heads: 1, queries: 130, keys: [800], size: 16, bias: .padding),
            .multiHead(
                batch: 2, heads: 2, queries: 130, keys: [130], size: 8, causal: true,
                bias: .windows(groups: 1)),
            .multiHead(batch: 3, heads: 2, queries: 35, keys: [35], size: 16, bias: .grid(width: 7)),
            .multiHead(batch: 1, heads: 2, queries: 570, keys: [570], size: 24, bias: .grid(width: 19)),
            .overTime(2, frames: 16, side: 3, heads: 2, size: 8, window: true),
            .overTime(2, frames: 5, side: 4, heads: 1, size: 4, window: false),
            .overTime(1, frames: 17, side: 2, heads: 2, size: 40, window: true),
            .overTime(1, frames: 48, side: 2, heads: 2, size: 80, window: false),
            .overTime(2, frames: 1, side: 3, heads: 1, size: 160, window: true),
            // The U-Net's heads, which GPUs divide among 1, 2 and 4 threads.
            .overTime(2, frames: 16, side: 3, heads: 8, size: 40, window: true),
            .overTime(1, frames: 16, side: 2, heads: 8, size: 80, window: false),
            .overTime(1, frames: 16, side: 2, heads: 8, size: 160, window: true),
            .regions(9, side: 11, channels: 37, bins: 3), .regions(6, side: 20, channels: 16, bins: 7),
            .scattered(3, keys: [19, 4], heads: 2, size: 12),
            .scattered(2, keys: [1, 0], heads: 1, size: 5),
            .groupNorm(3, pixels: 37, channels: 40, groups: 8, activation: .none),
            .groupNorm(1, pixels: 2500, channels: 12, groups: 3, offset: 30),
            .groupNorm(2, pixels: 150, channels: 320), .groupNorm(3, pixels: 9, channels: 1920),
            .layerNorm(19, 320), .layerNorm(5, 1280), .layerNorm(13, 45), .layerNorm(70, 320, offset: 50),
            .addition(3, 10007), .mixture(5, 7001), .transposition([2, 5, 19, 35]),
        ]
            + Activation.allCases.map { .activation($0, 3, 20011) }
    }

    /// The operations that have products in int16, with further cases at the edges of its steps, parts, strips and blocks.
    @_optimize(none) package static var smallInt16: [KernelCase] {
        let depths = [1, 31, 32, 33, 319, 320, 321, 641, 2900]
        let edges: [KernelCase] = [
            .linear(601, 96, 130, residual: true), .linear(35, 700, 2 * 70, gated: true),
            .convolution([2, 9, 8, 330], to: 70, activation: .silu, residual: true),
            .convolution([9, 17, 18, 32], to: 33),
            .convolution([2, 4, 4, 1030], to: 40, residual: true),
            .convolution([2, 6, 3, 1024], to: 32, 3, 1),
            .convolution([2, 16, 37, 321], to: 64, 3, 1),
            .convolution([2, 5, 101, 16], to: 48, stride: 2),
            .convolution([3, 5, 6, 70], to: 33, 1, residual: true),
            .volume([2, 5, 9, 8, 330], to: 70, kernel: .all(3), activation: .relu),
            .volume([2, 31, 8, 7, 32], to: 33, kernel: .all(3)),
            .volume([2, 3, 5, 6, 70], to: 33, kernel: .all(1)),
            .multiHead(batch: 2, heads: 2, queries: 230, keys: [500, 13], size: 64),
        ]
        let usual = (small + smallVolumes + smallMotion).filter { item in
            ["linear", "conv", "attention"].contains { item.name.hasPrefix($0) }
        }
        return depths.map { .linear(19, $0, 50) } + edges + usual
    }

    @_optimize(none) static var products: [KernelCase] {
        [
            .linear(16384, 320, 320), .linear(4096, 640, 640), .linear(1024, 1280, 1280),
            .linear(1024, 1024, 1024),
            .linear(1576, 768, 3072, activation: .quickGELU), .linear(1576, 3072, 768, residual: true),
            .linear(32768, 320, 2560, gated: true),
            .linear(32768, 1280, 320, residual: true), .linear(8192, 640, 5120, gated: true),
            .linear(2048, 1280, 10240, gated: true), .linear(2048, 5120, 1280, residual: true),
            .linear(77, 1024, 4096, activation: .gelu),
        ]
    }

    @_optimize(none) static var convolutions: [KernelCase] {
        [
            .convolution([16, 32, 32, 320], to: 320),
            .convolution([16, 16, 16, 640], to: 640),
            .convolution([16, 8, 8, 1280], to: 1280),
            .convolution([32, 8, 8, 2560], to: 1280),
            .convolution([1, 256, 256, 128], to: 128, activation: .silu),
            .convolution([16, 32, 32, 320], to: 4),
            .convolution([32, 32, 32, 320], to: 320, stride: 2),
            .convolution([16, 32, 32, 320], to: 320, 1),
            .convolution([1, 60, 104, 256], to: 256, 1, 5),
            .convolution([1, 60, 104, 256], to: 256, 5, 1),
            .convolution([16, 299, 299, 3], to: 32, stride: 2, padding: .all(0), activation: .relu),
            .convolution([8, 224, 224, 3], to: 768, 16, stride: 16, padding: .all(0)),
            .convolution([16, 17, 17, 192], to: 192, 1, 7, activation: .relu),
            .convolution([2, 16, 1024, 320], to: 320, 3, 1), .convolution([2, 16, 64, 1280], to: 1280, 3, 1),
        ]
    }

    /// Odd lengths and sizes, both paddings, few and many channels, with and without Winograd's algorithm.
    @_optimize(none) static var smallVolumes: [KernelCase] {
        [
            .volume([2, 5, 13, 9, 3], to: 20, kernel: .all(7), stride: .all(2), activation: .relu),
            .volume([2, 4, 8, 10, 3], to: 40, kernel: .all(3), padding: .even(1, 1, 1), activation: .relu),
            .volume([2, 5, 17, 24, 3], to: 40, kernel: .all(7), stride: .all(2), activation: .relu),
            .volume(
                [2, 2, 21, 18, 4], to: 33, kernel: Extent3D(1, 7, 7), stride: Extent3D(1, 2, 2),
                padding: .even(0, 3, 3)),
            .volume([1, 3, 19, 17, 2], to: 9, kernel: Extent3D(3, 5, 5), stride: Extent3D(1, 2, 2)),
            .volume([2, 6, 9, 13, 5], to: 65, kernel: .all(3), activation: .silu),
            .volume([1, 4, 11, 10, 1], to: 8, kernel: Extent3D(2, 4, 4)),
            .volume([3, 3, 5, 6, 8], to: 33, kernel: .all(1), padding: .none),
            .volume([2, 4, 16, 12, 16], to: 40, kernel: .all(3), activation: .relu),
            .volume([1, 9, 8, 16, 32], to: 36, kernel: .all(3), activation: .relu),
            .volume([2, 31, 8, 7, 16], to: 17, kernel: .all(3)),
            .volume([2, 1, 20, 20, 48], to: 5, kernel: .all(3)),
            .volume([2, 2, 7, 7, 64], to: 64, kernel: .all(3)),
            .volume([2, 5, 9, 8, 24], to: 30, kernel: .all(3)),
            .volume([1, 6, 8, 8, 37], to: 33, kernel: .all(3)),
            .volume(
                [2, 6, 7, 5, 4], to: 9, kernel: Extent3D(2, 1, 3), stride: Extent3D(1, 2, 3),
                padding: .explicit(before: Extent3D(0, 1, 0), after: Extent3D(2, 0, 1)), activation: .silu),
            .pool(.maximum, [2, 4, 9, 7, 20], kernel: .all(3)),
            .pool(.maximum, [2, 5, 9, 8, 37], kernel: Extent3D(1, 3, 3), stride: Extent3D(1, 2, 2)),
            .pool(.maximum, [2, 3, 7, 8, 16], kernel: .all(2), stride: .all(2), padding: .none),
            .pool(
                .maximum, [1, 2, 7, 7, 48], kernel: .all(2), stride: .all(2),
                padding: .explicit(before: .all(0), after: Extent3D(0, 1, 1))),
            .pool(.average, [3, 1, 8, 9, 21], kernel: Extent3D(1, 3, 3), padding: .even(0, 1, 1)),
            .pool(.average, [2, 4, 7, 7, 32], kernel: Extent3D(2, 7, 7), padding: .none),
            .depthwise([2, 4, 5, 7, 20]), .depthwise([1, 1, 1, 1, 16]),
            .depthwise([3, 2, 3, 1, 33], kernel: Extent3D(1, 5, 3)),
        ]
    }

    @_optimize(none) static var volumes: [KernelCase] {
        [
            .volume([1, 16, 224, 224, 3], to: 64, kernel: .all(7), stride: .all(2), activation: .relu),
            .volume([1, 8, 56, 56, 64], to: 192, kernel: .all(3), activation: .relu),
            .volume([1, 8, 28, 28, 128], to: 192, kernel: .all(3), activation: .relu),
            .volume([1, 8, 28, 28, 32], to: 96, kernel: .all(3), activation: .relu),
            .volume([1, 4, 14, 14, 160], to: 320, kernel: .all(3), activation: .relu),
            .volume([1, 2, 7, 7, 192], to: 384, kernel: .all(3), activation: .relu),
            .volume([1, 8, 28, 28, 256], to: 128, kernel: .all(1), activation: .relu),
            .volume([1, 16, 112, 112, 3], to: 64, kernel: .all(3), activation: .relu),
            .volume([1, 16, 56, 56, 64], to: 128, kernel: .all(3), activation: .relu),
            .volume([1, 4, 14, 14, 512], to: 512, kernel: .all(3), activation: .relu),
            .pool(.maximum, [1, 8, 28, 28, 256], kernel: .all(3)),
            .pool(.maximum, [1, 8, 112, 112, 64], kernel: Extent3D(1, 3, 3), stride: Extent3D(1, 2, 2)),
            .pool(.average, [16, 1, 35, 35, 256], kernel: Extent3D(1, 3, 3), padding: .even(0, 1, 1)),
            .depthwise([1, 16, 32, 32, 320]),
        ]
    }

    @_optimize(none) static var attentions: [KernelCase] {
        [
            .multiHead(batch: 16, heads: 5, queries: 1024, keys: [1024, 1024], size: 64),
            .multiHead(batch: 16, heads: 10, queries: 256, keys: [256, 256], size: 64),
            .multiHead(batch: 16, heads: 20, queries: 64, keys: [64, 64], size: 64),
            .multiHead(batch: 16, heads: 5, queries: 1024, keys: [77], size: 64, shared: true),
            .multiHead(batch: 8, heads: 12, queries: 197, keys: [197], size: 64),
            .multiHead(batch: 1, heads: 1, queries: 1024, keys: [1024], size: 512),
            .multiHead(batch: 64, heads: 16, queries: 144, keys: [144], size: 32),
            .multiHead(batch: 64, heads: 16, queries: 144, keys: [144], size: 32, bias: .windows(groups: 4)),
            .multiHead(batch: 1, heads: 12, queries: 2048, keys: [2048], size: 64, bias: .grid(width: 64)),
            .overTime(1, frames: 16, side: 32, heads: 5, size: 64, window: true),
            .overTime(1, frames: 16, side: 32, heads: 8, size: 40, window: true),
            .overTime(1, frames: 16, side: 16, heads: 8, size: 80, window: true),
            .overTime(1, frames: 16, side: 8, heads: 8, size: 160, window: true),
            .scattered(16, keys: [196, 8], heads: 12, size: 64),
        ]
    }

    @_optimize(none) static var pointwise: [KernelCase] {
        [
            .regions(256, side: 32, channels: 256, bins: 7),
            .groupNorm(32, pixels: 1024, channels: 320), .groupNorm(1, pixels: 65536, channels: 128),
            .layerNorm(32768, 320), .activation(.gelu, 32768, 1280),
            .activation(.silu, 32768, 320), .addition(32768, 320),
            .mixture(32768, 320), .transposition([16, 32, 32, 320]),
        ]
    }

    /// Kernels of the motion networks.
    @_optimize(none) static var smallMotion: [KernelCase] {
        [
            .convolution([2, 9, 11, 36], to: 40, residual: true, slopes: true),
            .convolution([2, 9, 7, 13], to: 33, residual: true, slopes: true),
            .convolution([3, 8, 8, 60], to: 20, residual: true, slopes: true, keepsTransform: true),
            .convolution(
                [2, 16, 15, 44], to: 70, activation: .relu, residual: true, outer: .relu, keepsTransform: true
            ),
            .convolution([2, 6, 7, 5], to: 36, residual: true, outer: .relu),
            .convolution([2, 8, 8, 33], to: 35, residual: true, outer: .sigmoid),
            .convolution([2, 6, 5, 8], to: 20, residual: true, outer: .tanh),
            .transposedConvolution([2, 5, 7, 20], to: 9), .transposedConvolution([3, 4, 4, 36], to: 33),
            .instanceNorm(3, pixels: 37, channels: 20),
            .instanceNorm(2, pixels: 1100, channels: 35, residual: true),
            .gatedMixture(37, 45), .gatedMixture(29, 128, product: true),
            .bilinearResize([2, 9, 7, 20], height: 18, width: 14, factor: 2),
            .bilinearResize([2, 12, 16, 37], height: 6, width: 4),
            .bilinearResize([1, 10, 15, 3], height: 13, width: 7),
            .bilinearResize([2, 1, 3, 2], height: 4, width: 12, factor: 0.25),
            .bilinearResize([2, 9, 7, 20], height: 18, width: 5, alignsCorners: true),
            .bilinearResize([1, 10, 15, 3], height: 4, width: 31, alignsCorners: true),
            .bilinearResize([1, 5, 1, 3], height: 1, width: 4, alignsCorners: true),
            .pointCorrelations([2, 8, 9, 37], points: 11, levels: 3, radius: 3),
            .pointCorrelations([3, 5, 4, 16], points: 7, levels: 1, radius: 1),
            .warp([2, 9, 11, 3]), .warp([3, 8, 5, 44]), .warp([1, 1, 7, 2]), .warp([2, 6, 1, 3]),
            .warp([1, 1, 1, 2]),
            .correlationLookup([2, 8, 9, 12], levels: 3, radius: 4),
            .correlationLookup([1, 16, 20, 20], levels: 4, radius: 3, factor: 2),
            .correlationLookup([3, 5, 4, 7], levels: 1, radius: 7),
            .correlationLookup([1, 4, 6, 33], levels: 2, radius: 1),
            // The last level has one row, and then one column.
            .correlationLookup([1, 2, 6, 8], levels: 2, radius: 1),
            .correlationLookup([1, 7, 3, 8], levels: 2, radius: 2),
            .convexUpsampling([2, 3, 5]), .convexUpsampling([1, 1, 1]), .convexUpsampling([2, 3, 5], by: 2),
            .convexUpsampling([2, 3, 5], by: 5),
        ]
    }

    @_optimize(none) static var motion: [KernelCase] {
        [
            .convolution([1, 32, 32, 256], to: 192, residual: true, outer: .relu, keepsTransform: true),
            .convolution([1, 128, 128, 60], to: 60, residual: true, slopes: true),
            .transposedConvolution([1, 128, 128, 60], to: 24),
            .convolution([1, 32, 32, 256], to: 256, 1, 5),
            .instanceNorm(1, pixels: 16384, channels: 64, residual: true),
            .bilinearResize([1, 128, 128, 20], height: 256, width: 256), .warp([1, 256, 256, 3]),
            .warp([1, 128, 128, 20]), .correlationLookup([1, 32, 32, 256], levels: 4, radius: 4),
            .convexUpsampling([1, 32, 32]),
        ]
    }
}

/// Reproducible values for inputs.
enum Values {
    /// Uniform in (-1, 1) times `scale`, plus `offset`, from a 64-bit linear congruential generator.
    static func tensor(_ shape: [Int], seed: UInt64, scale: Float = 1, offset: Float = 0) -> Tensor {
        let result = Tensor(shape)
        var state = seed &* 0x9E37_79B9_7F4A_7C15 | 1
        result.withElements { elements in
            for index in elements.indices {
                state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
                elements[index] =
                    Float(Int32(truncatingIfNeeded: state >> 32)) / 2_147_483_648 * scale + offset
            }
        }
        return result
    }

    /// Weights whose products with values of unit scale keep that scale.
    static func weight(_ shape: [Int], seed: UInt64) -> Tensor {
        let inputs = shape.dropFirst().reduce(1, *)
        return tensor(shape, seed: seed, scale: (3 / Float(max(inputs, 1))).squareRoot())
    }
}

extension Tensor {
    /// Relative RMS error: `√(Σ (x - y)² / Σ y²)`; infinite for other shapes and for what is no number.
    package func relativeError(to expected: Tensor) -> Double {
        guard shape == expected.shape else { return .infinity }
        var (error, energy) = (0.0, 0.0)
        for index in 0..<count {
            let (x, y) = (at(index), expected.at(index))
            error += (x - y) * (x - y)
            energy += y * y
        }
        let relative = (error / max(energy, 1e-30)).squareRoot()
        return relative.isFinite ? relative : .infinity
    }

    /// Element `index` in row-major order, in double precision.
    func at(_ index: Int) -> Double { Double(pointer[index]) }

    /// The product of `count` elements from `start` on with those of another tensor.
    func dot(_ start: Int, _ other: Tensor, _ otherStart: Int, _ count: Int) -> Double {
        (0..<count).reduce(0) { $0 + at(start + $1) * other.at(otherStart + $1) }
    }
}

/// Coordinates of element `index` in row-major order: first what remains, then one for each of the last axes.
func place(_ index: Int, _ extents: [Int]) -> [Int] {
    var (rest, result) = (index, [Int]())
    for extent in extents.reversed() {
        result.append(rest % extent)
        rest /= extent
    }
    return [rest] + result.reversed()
}
