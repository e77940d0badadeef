/// What the floats of one generated video say about the range of its model.
package struct FloatValues {
    private let tally: ArrayValues.Tally

    /// A decoder without clamping leaves its range, but not far with more than this share of its values.
    private static let toleratedShare = 0.05

    /// nil unless the file is a NumPy array of one video in floats.
    ///
    /// - Throws: `MediaError`.
    package init?(ofVideoAt path: String) throws {
        let signature = try FileSignature(path: path)
        guard signature == .numpy || signature == .zip else { return nil }
        let file = try ArrayFile(path: path)
        guard file.element.isFloat, file.layout.extent("B") == 1 else { return nil }
        tally = try file.scan()[0]
    }

    package var isFinite: Bool { tally.isFinite }

    /// `from -2.1 to 2.6`
    package var text: String { "from \(Float(tally.lowest)) to \(Float(tally.highest))" }

    private func share(_ count: Int) -> Double { Double(count) / Double(max(tally.count, 1)) }

    /// The narrowest range that clearly holds the values; nil if they fit none, or lie between two.
    package var narrowestRange: FloatRange? {
        guard tally.isSmall else { return tally.highest > 2 && fit(.bytes) ? .bytes : nil }
        if share(tally.negative) <= ArrayValues.strayShare { return .unit }
        return isClearlySigned(below: -0.2) ? .signed : nil
    }

    /// Whether every value is 0, which says nothing about the range.
    package var areZero: Bool { tally.isBlack }

    package func fit(_ range: FloatRange) -> Bool {
        let areSmall = share(tally.large) <= Self.toleratedShare
        switch range {
        case .unit: return areSmall && !isClearlySigned(below: -0.5)
        case .signed: return areSmall
        case .bytes: return ArrayValues.fitsBytes(tally, isFloat: true)
        }
    }

    private func isClearlySigned(below limit: Double) -> Bool {
        share(tally.negative) >= ArrayValues.convincingShare && tally.lowest <= limit
    }
}

extension PixelRange {
    init(_ range: FloatRange) {
        switch range {
        case .unit: self = .unit
        case .signed: self = .signed
        case .bytes: self = .bytes
        }
    }
}
