/// Compares the compression of videos. A value is `lossless`, `palette`, a codec with any rate control, such as `H.264 CRF 23`, or
/// `compressed` if no more is known.
package enum PixelEncoding {
    /// H.264 files whose constant rate factors are at least so far apart count as differently compressed.
    private static let notableGap = 10.0
    /// Files of different kinds are ordered by their bits per pixel if one has at least this many times those of the other.
    private static let notableRatio = 1.5

    /// x264's constant rate factor. Plans of earlier versions have it without the codec.
    static func rateFactor(in text: String) -> Double? {
        let control = text.trimmingPrefix("H.264 ")
        return control.hasPrefix("CRF ") ? Double(control.trimmingPrefix("CRF ")) : nil
    }

    static func areDifferent(_ text: String, _ other: String) -> Bool {
        guard let factor = rateFactor(in: text), let otherFactor = rateFactor(in: other) else {
            return text != other
        }
        return abs(factor - otherFactor) >= notableGap
    }

    /// The side that loses more of its pixels; nil if that cannot be told.
    static func moreCompressed(in difference: ConditionDifference) -> Confound.Side? {
        let (text, other) = (difference.value, difference.baselineValue)
        if rank(text) != rank(other) { return rank(text) > rank(other) ? .model : .baseline }
        if let factor = rateFactor(in: text), let otherFactor = rateFactor(in: other) {
            return factor > otherFactor ? .model : .baseline
        }
        guard let ratio = difference.ratioOfBits, max(ratio, 1 / ratio) >= notableRatio else { return nil }
        return ratio < 1 ? .model : .baseline
    }

    private static func rank(_ text: String) -> Int {
        switch PixelStorage(rawValue: text) ?? .compressed {
        case .lossless: 0
        case .compressed: 1
        case .palette: 2
        }
    }
}
