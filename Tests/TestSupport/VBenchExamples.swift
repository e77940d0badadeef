import Foundation

/// A place in the worked examples of `Tests/Parity/vbench`, whose expected values come from VBench's own functions.
@dynamicMemberLookup
package struct VBenchExamples {
    private let value: Any?

    /// - Parameter name: `dimensions` or `long`.
    package init(_ name: String) throws {
        value = try JSONSerialization.jsonObject(with: Parity.data("vbench/\(name).json"))
    }

    private init(value: Any?) { self.value = value }

    package subscript(dynamicMember key: String) -> VBenchExamples { self[key] }

    package subscript(key: String) -> VBenchExamples {
        VBenchExamples(value: (value as? [String: Any])?[key])
    }

    package var list: [VBenchExamples] { (value as? [Any] ?? []).map(VBenchExamples.init(value:)) }
    package var isNull: Bool { value == nil || value is NSNull }
    /// NaN where there is no number, which fails every comparison.
    package var number: Double { (value as? NSNumber)?.doubleValue ?? .nan }
    package var integer: Int { Int(number) }
    package var text: String { value as? String ?? "" }
    package var numbers: [Double] { list.map(\.number) }
    package var integers: [Int] { list.map(\.integer) }

    /// The bytes of a frame of the examples' test pattern.
    package static func pattern(frame: Int, width: Int, height: Int) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: width * height * 3)
        for y in 0..<height {
            for x in 0..<width {
                let base = 3 * x * x + 5 * y * y + x * y + 29 * frame
                for channel in 0..<3 {
                    bytes[3 * (y * width + x) + channel] = UInt8(truncatingIfNeeded: base + 71 * channel)
                }
            }
        }
        return bytes
    }
}
