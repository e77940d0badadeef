import Foundation

/// A source of standard normal numbers. It is always passed explicitly, because a sampler's result depends on it.
package protocol NormalSource {
    /// The next `count` numbers, as one draw. The numbers may depend on how a stream is divided into draws.
    /// - Throws: if the source cannot provide this draw.
    mutating func normals(_ count: Int) throws -> [Float]
}

extension NormalSource {
    /// One draw as a tensor, filled in row-major order.
    package mutating func normals(shape: [Int]) throws -> Tensor {
        Tensor(shape, try normals(shape.reduce(1, *)))
    }
}

/// The normal stream of `torch.manual_seed(seed)` followed by `torch.randn(n)` calls on the CPU, float32.
///
/// Draws of fewer than 16 numbers use a scalar Box-Muller transform in double precision; its second normal is kept for
/// the next small draw. Larger draws start with 24-bit uniform numbers. Each block of 16 (`u` in the first half, `v` in
/// the second) is transformed to `√(-2 ln(1 - u)) · cos 2πv` and `√(-2 ln(1 - u)) · sin 2πv`. If the count is not a
/// multiple of 16, the last 16 numbers are replaced by a new block.
///
///     ATEN_CPU_CAPABILITY=default python -c "import torch; torch.manual_seed(42); print(torch.randn(5)); \
///         torch.manual_seed(42); print(torch.randn(17)[:5])"
///     tensor([ 0.3367,  0.1288,  0.2345,  0.2303, -1.1229])
///     tensor([ 1.9269, -0.1596, -0.4974,  0.4396, -0.7581])
///
/// Differs: bit-exact with PyTorch's scalar kernels, which the variable above selects. PyTorch's AVX2 kernels
/// approximate logarithm, sine and cosine by polynomials, and differ by up to 2.5e-6.
package struct TorchNormalSource: NormalSource, Sendable {
    private var generator: MersenneTwister
    private var spare: Double?

    package init(seed: UInt64) { generator = MersenneTwister(seed: seed) }

    package mutating func normals(_ count: Int) -> [Float] {
        guard count >= 16 else { return (0..<count).map { _ in scalar() } }
        var numbers = (0..<count).map { _ in uniform24() }
        for start in stride(from: 0, through: count - 16, by: 16) {
            Self.transform(&numbers, from: start)
        }
        if count % 16 != 0 {
            let start = count - 16
            for index in start..<count { numbers[index] = uniform24() }
            Self.transform(&numbers, from: start)
        }
        return numbers
    }

    private mutating func uniform24() -> Float {
        Float(generator.nextWord() & 0xFF_FFFF) * 0x1p-24
    }

    private mutating func uniform53() -> Double {
        Double(generator.next() & (1 << 53 - 1)) * 0x1p-53
    }

    private mutating func scalar() -> Float {
        if let kept = spare {
            spare = nil
            return Float(kept)
        }
        let (angle, magnitude) = (uniform53() * 2 * Double.pi, uniform53())
        let radius = (-2 * log1p(-magnitude)).squareRoot()
        spare = radius * sin(angle)
        return Float(radius * cos(angle))
    }

    private static func transform(_ numbers: inout [Float], from start: Int) {
        for index in start..<start + 8 {
            let radius = (-2 * logf(1 - numbers[index])).squareRoot()
            let angle = Float(2 * Double.pi * Double(numbers[index + 8]))
            numbers[index] = radius * cosf(angle)
            numbers[index + 8] = radius * sinf(angle)
        }
    }
}

/// MT19937, the 32-bit Mersenne Twister, seeded as PyTorch's CPU generator seeds it.
///
/// State word 0 is the low half of the seed. Word `i` is `1812433253 · (w ^ (w >> 30)) + i`, where `w` is the previous
/// word. Seeds with the same low 32 bits therefore give the same stream.
///
/// Source: Matsumoto and Nishimura, "Mersenne Twister: a 623-dimensionally equidistributed uniform
/// pseudo-random number generator", 1998.
package struct MersenneTwister: RandomNumberGenerator, Sendable {
    private static let length = 624
    private static let shift = 397

    private var state: [UInt32]
    private var position = MersenneTwister.length

    package init(seed: UInt64) {
        state = [UInt32](repeating: 0, count: Self.length)
        state[0] = UInt32(truncatingIfNeeded: seed)
        for index in 1..<Self.length {
            let previous = state[index - 1]
            state[index] = 1_812_433_253 &* (previous ^ (previous >> 30)) &+ UInt32(index)
        }
    }

    /// The next 32-bit number.
    package mutating func nextWord() -> UInt32 {
        if position == Self.length { twist() }
        var word = state[position]
        position += 1
        word ^= word >> 11
        word ^= (word << 7) & 0x9D2C_5680
        word ^= (word << 15) & 0xEFC6_0000
        return word ^ (word >> 18)
    }

    /// Two 32-bit numbers, with the first in the high half.
    package mutating func next() -> UInt64 {
        let high = UInt64(nextWord())
        return high << 32 | UInt64(nextWord())
    }

    private mutating func twist() {
        for index in 0..<Self.length {
            let mixed =
                (state[index] & 0x8000_0000) | (state[(index + 1) % Self.length] & 0x7FFF_FFFF)
            let source = state[(index + Self.shift) % Self.length]
            state[index] = source ^ (mixed >> 1) ^ (mixed & 1 == 0 ? 0 : 0x9908_B0DF)
        }
        position = 0
    }
}
