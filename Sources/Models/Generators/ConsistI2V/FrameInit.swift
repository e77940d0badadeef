import CFFTW3f
import Foundation
import Tensor

/// FrameInit: initial noise that takes its low frequencies from a noised layout video.
///
/// `ε' = Re F⁻¹[ F(z_τ)·G + F(ε)·(1 - G) ]` with `z_τ = √ᾱ_τ z₀ + √(1-ᾱ_τ) ε` and the same ε, transforms over
/// (F, H, W) of every channel. The layout `z₀` is the first frame repeated, or any video of the same size.
/// Differs: at odd sizes the filter is not symmetric, the inverse is complex, and its imaginary part is dropped,
/// as in the reference.
/// Source: arXiv 2402.04324 section 4.3, equations 7 and 8.
package struct FrameInit: Sendable, Hashable, Codable {
    /// Noise step τ of the layout, an index into the training timesteps.
    package var timestep: Int
    package var filter: FrequencyFilter

    package init(timestep: Int = 850, filter: FrequencyFilter = FrequencyFilter()) {
        (self.timestep, self.filter) = (timestep, filter)
    }

    enum CodingKeys: String, CodingKey {
        case timestep = "tau"
        case filter
    }

    /// Mixes the low frequencies of a layout into noise.
    ///
    /// - Parameters:
    ///   - layout: clean latents `[B, F or 1, h, w, C]`; a single frame is repeated.
    ///   - noise: `[B, F, h, w, C]`.
    /// - Returns: noise of the same shape.
    package func callAsFunction(layout: Tensor, noise: Tensor, schedule: DDIMSchedule) -> Tensor {
        let diffused = schedule.diffuse(
            Self.repeated(layout, frames: noise.shape[1]), noise: noise, timestep: timestep)
        return Self.mix(diffused, noise, filter: filter)
    }

    /// `[B, 1, h, w, C]` as a static video of `frames` frames; a video of that length unchanged.
    package static func repeated(_ layout: Tensor, frames: Int) -> Tensor {
        guard layout.shape[1] != frames else { return layout }
        precondition(layout.shape[1] == 1, "layout \(layout.shape) for \(frames) frames")
        let copies = (0..<layout.shape[0]).flatMap { video in
            Array(repeating: layout[video..<video + 1], count: frames)
        }
        return Tensor.stacked(copies).reshaped([layout.shape[0], frames] + layout.shape[2...])
    }

    /// Low frequencies of `low`, the rest of `high`; both `[B, F, h, w, C]`.
    private static func mix(_ low: Tensor, _ high: Tensor, filter: FrequencyFilter) -> Tensor {
        let (frames, height, width) = (high.shape[1], high.shape[2], high.shape[3])
        let (batch, channels, volume) = (high.shape[0], high.shape[4], frames * height * width)
        let gains = unshifted(filter.mask(frames: frames, height: height, width: width))
        let lowSpectrum = FourierTransform3D(frames: frames, height: height, width: width)
        let mixed = FourierTransform3D(frames: frames, height: height, width: width)
        let result = Tensor(high.shape)
        // Each channel of each video is transformed separately. Its values are `channels` apart, from `start` on.
        for plane in 0..<batch * channels {
            let start = plane / channels * volume * channels + plane % channels
            for index in 0..<volume {
                lowSpectrum.values[index] = (low.pointer[start + index * channels], 0)
                mixed.values[index] = (high.pointer[start + index * channels], 0)
            }
            lowSpectrum.forward()
            mixed.forward()
            for index in 0..<volume {
                let (pass, stop) = (gains[index], 1 - gains[index])
                let (lowReal, lowImaginary) = lowSpectrum.values[index]
                let (highReal, highImaginary) = mixed.values[index]
                mixed.values[index] = (
                    lowReal * pass + highReal * stop, lowImaginary * pass + highImaginary * stop
                )
            }
            mixed.inverse()
            for index in 0..<volume {
                let (real, _) = mixed.values[index]
                result.pointer[start + index * channels] = real / Float(volume)
            }
        }
        return withExtendedLifetime((low, high)) { result }
    }

    /// The mask with the zero frequency moved from index ⌊N/2⌋ to 0 on every axis.
    private static func unshifted(_ mask: Tensor) -> [Float] {
        let (frames, height, width) = (mask.shape[0], mask.shape[1], mask.shape[2])
        var gains: [Float] = []
        gains.reserveCapacity(mask.count)
        for t in 0..<frames {
            let frame = (t + frames / 2) % frames
            for y in 0..<height {
                let row = (y + height / 2) % height
                for x in 0..<width {
                    gains.append(mask.pointer[(frame * height + row) * width + (x + width / 2) % width])
                }
            }
        }
        return withExtendedLifetime(mask) { gains }
    }
}

/// The low-pass filter over time and space that FrameInit uses.
///
/// On the grid whose zero frequency lies in the middle, with
/// `d² = ((d_s/d_t)(2t/F - 1))² + (2y/H - 1)² + (2x/W - 1)²`:
/// gaussian `exp(-d²/(2 d_s²))`; butterworth `1/(1 + (d²/d_s²)ⁿ)`; ideal `d² ≤ 2 d_s`; box: ones within
/// `round(⌊F/2⌋ d_t)` frames and `round(⌊H/2⌋ d_s)` rows and columns of the middle.
/// The ideal threshold (not squared) and the box's use of H for both axes are the released implementation's.
/// Differs: a box wider than the grid is cut at its border.
/// Source: FreeInit, arXiv 2312.07537; released ConsistI2V implementation.
package struct FrequencyFilter: Sendable, Hashable, Codable {
    /// Shape of the filter.
    package enum Kind: String, Sendable, Codable, Hashable, CaseIterable {
        case gaussian, butterworth, ideal, box
    }

    package var kind: Kind
    /// Normalised stop frequencies D₀ in space and time, from 0 (nothing passes) to 1.
    package var spatialStop: Double
    package var temporalStop: Double
    /// Order n of the Butterworth filter.
    package var order: Int

    package init(
        _ kind: Kind = .gaussian, spatialStop: Double = 0.25, temporalStop: Double = 0.25, order: Int = 4
    ) {
        (self.kind, self.spatialStop, self.temporalStop, self.order) = (
            kind, spatialStop, temporalStop, order
        )
    }

    enum CodingKeys: String, CodingKey {
        case kind = "filter"
        case spatialStop = "d_s"
        case temporalStop = "d_t"
        case order = "n"
    }

    /// The mask `[F, H, W]`, zero frequency in the middle (index ⌊N/2⌋), computed in Double.
    package func mask(frames: Int, height: Int, width: Int) -> Tensor {
        let mask = Tensor([frames, height, width], filledWith: 0)
        guard spatialStop > 0, temporalStop > 0 else { return mask }
        if kind == .box {
            fillBox(mask)
            return mask
        }
        var position = mask.pointer
        for t in 0..<frames {
            let time = spatialStop / temporalStop * (2 * Double(t) / Double(frames) - 1)
            for y in 0..<height {
                let row = 2 * Double(y) / Double(height) - 1
                for x in 0..<width {
                    let column = 2 * Double(x) / Double(width) - 1
                    position.pointee = Float(gain(time * time + row * row + column * column))
                    position += 1
                }
            }
        }
        return mask
    }

    private func gain(_ squaredDistance: Double) -> Double {
        switch kind {
        case .gaussian: exp(-squaredDistance / (2 * spatialStop * spatialStop))
        case .butterworth:
            1 / (1 + pow(squaredDistance / (spatialStop * spatialStop), Double(order)))
        case .ideal: squaredDistance <= 2 * spatialStop ? 1 : 0
        case .box: 0
        }
    }

    private func fillBox(_ mask: Tensor) {
        let (frames, height, width) = (mask.shape[0], mask.shape[1], mask.shape[2])
        let reach = Int((Double(height / 2) * spatialStop).rounded(.toNearestOrEven))
        let duration = Int((Double(frames / 2) * temporalStop).rounded(.toNearestOrEven))
        func extent(_ length: Int, _ half: Int) -> Range<Int> {
            max(length / 2 - half, 0)..<min(length / 2 + half, length)
        }
        for t in extent(frames, duration) {
            for y in extent(height, reach) {
                for x in extent(width, reach) { mask.pointer[(t * height + y) * width + x] = 1 }
            }
        }
    }
}

/// Complex Fourier transforms over time, height and width, in single precision and in place.
///
/// Plans are made with `FFTW_ESTIMATE`, which depends on the size alone, so equal input gives equal output.
/// FFTW's planner is not thread-safe and is called under a lock. Not for use by two threads at once.
final class FourierTransform3D {
    /// Real and imaginary parts, interleaved; row-major `[F, H, W]`.
    let values: UnsafeMutableBufferPointer<fftwf_complex>
    private let forwardPlan: fftwf_plan
    private let inversePlan: fftwf_plan
    private static let planner = NSLock()

    init(frames: Int, height: Int, width: Int) {
        let count = frames * height * width
        guard let memory = fftwf_alloc_complex(count) else {
            preconditionFailure("out of memory: \(count) complex numbers wanted")
        }
        values = UnsafeMutableBufferPointer(start: memory, count: count)
        let (f, h, w) = (Int32(frames), Int32(height), Int32(width))
        (forwardPlan, inversePlan) = Self.planner.withLock {
            (
                fftwf_plan_dft_3d(f, h, w, memory, memory, FFTW_FORWARD, FFTW_ESTIMATE),
                fftwf_plan_dft_3d(f, h, w, memory, memory, FFTW_BACKWARD, FFTW_ESTIMATE)
            )
        }
    }

    deinit {
        Self.planner.withLock {
            fftwf_destroy_plan(forwardPlan)
            fftwf_destroy_plan(inversePlan)
        }
        fftwf_free(values.baseAddress)
    }

    func forward() { fftwf_execute(forwardPlan) }

    /// Inverse transform without the factor 1/N.
    func inverse() { fftwf_execute(inversePlan) }
}

/// How the initial noise is correlated between frames.
///
/// `mixed`: `ε_f = √(α²/(1+α²))·n_shared + √(1/(1+α²))·n_f`.
/// `progressive`: `ε_1 = n'_1`, `ε_f = √(α²/(1+α²))·ε_{f-1} + √(1/(1+α²))·n_f`.
/// `vanilla`: `ε_f = n_f`.
/// Source: "Preserve Your Own Correlation", arXiv 2305.10474 section 4.1; released ConsistI2V implementation.
package enum InitialNoise: String, Sendable, Codable, Hashable, CaseIterable {
    case mixed, progressive, vanilla

    /// Noise for all frames, the first included.
    ///
    /// Draws, in order: mixed: shared `[B, C, 1, h, w]`, individual `[B, C, F, h, w]`; progressive: first and
    /// individual, both `[B, C, F, h, w]`; vanilla: `[B, C, F, h, w]`.
    /// - Parameter shape: `[B, F, h, w, C]`, the shape of the result.
    package func draw(
        shape: [Int], alpha: Double, from source: inout some NormalSource
    ) throws -> Tensor {
        let squared = alpha * alpha
        let shared = Float((squared / (1 + squared)).squareRoot())
        let own = Float((1 / (1 + squared)).squareRoot())
        switch self {
        case .vanilla:
            return try source.videoNormals(shape)
        case .mixed:
            let base = try source.videoNormals([shape[0], 1] + shape[2...])
            let individual = try source.videoNormals(shape)
            return FrameInit.repeated(base * shared, frames: shape[1]) + individual * own
        case .progressive:
            let first = try source.videoNormals(shape)
            let individual = try source.videoNormals(shape)
            return Self.chain(first, individual, carried: shared, own: own)
        }
    }

    private static func chain(_ first: Tensor, _ individual: Tensor, carried: Float, own: Float) -> Tensor {
        let (shape, frame) = (first.shape, first.shape[2...].reduce(1, *))
        let result = first.copy()
        for video in 0..<shape[0] {
            for index in 1..<shape[1] {
                let start = (video * shape[1] + index) * frame
                for element in start..<start + frame {
                    result.pointer[element] =
                        carried * result.pointer[element - frame] + own * individual.pointer[element]
                }
            }
        }
        return withExtendedLifetime(individual) { result }
    }
}

package enum FourierLibrary {
    /// FFTW's version and the instructions that it was built for, such as `3.3.10-sse2-avx`.
    package static var version: String {
        String(String(cString: fftw_shim_version()).trimmingPrefix("fftw-"))
    }
}
