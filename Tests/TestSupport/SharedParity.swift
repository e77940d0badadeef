import Foundation

/// Third-party clips and the golden values derived from them, which the repository may not contain.
///
/// Tests that read them have the trait `.needsThirdPartyFiles`. All other golden values are in `Parity`.
package enum SharedParity {
    /// `…/shared` beside the checkout (or wherever `I2VBENCH_SHARED` points), if it is there.
    package static let root: URL? = {
        let override = ProcessInfo.processInfo.environment["I2VBENCH_SHARED"].map { URL(fileURLWithPath: $0) }
        let package = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
            .deletingLastPathComponent()
        let candidate = override ?? package.deletingLastPathComponent().appendingPathComponent("shared")
        return FileManager.default.fileExists(atPath: candidate.path) ? candidate : nil
    }()

    /// Whether the folder is there.
    package static let isAvailable = root != nil

    package static func path(_ relative: String) -> String {
        (root?.appendingPathComponent(relative).path) ?? relative
    }
}
