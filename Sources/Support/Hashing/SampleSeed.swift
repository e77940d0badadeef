/// Derives the seed of a sample from the sample itself, so that order does not matter.
package enum SampleSeed {
    /// The first eight bytes, big-endian, of `SHA-256("<plan seed>/<sample id>")`.
    ///
    /// Generators whose seed is narrower (MT19937 takes 32 bits) use the low bits.
    package static func derive(planSeed: UInt64, sampleID: String) -> UInt64 {
        let digest = SHA256.hex(of: "\(planSeed)/\(sampleID)".utf8)
        return digest.prefix(16).reduce(0) { $0 << 4 | UInt64($1.hexDigitValue!) }
    }

    /// The low 31 bits of a seed. NumPy and Lightning take at most 32, and some libraries keep them in a signed integer.
    package static func narrow(_ seed: UInt64) -> UInt64 { seed & 0x7fff_ffff }
}
