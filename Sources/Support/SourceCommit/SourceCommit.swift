import Foundation

/// Which sources the program was built from.
package enum SourceCommit {
    /// Such as `6d212d4f3a`, or `6d212d4f3a, modified 1b2c3d4e` with a hash of the changes; `sources 1b2c3d4e5f` where
    /// the build knew no commit, `unknown commit` where the program's resources are missing.
    package static let text: String = {
        // Beside the program, also where that was started through a link.
        let program = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        let folders = [URL(fileURLWithPath: program).deletingLastPathComponent(), Bundle.main.bundleURL]
        for folder in folders {
            for bundle in bundleNames {
                let file = folder.appendingPathComponent("\(bundle)/commit.txt")
                guard let text = try? String(contentsOf: file, encoding: .utf8) else { continue }
                return text.trimmingCharacters(in: .whitespacesAndNewlines)
            }
        }
        return unknown
    }()

    /// The names that the native build system and Swift Build give this module's resources. `Bundle.module` knows the right
    /// one, but ends the program if the folder is missing.
    private static let bundleNames = ["i2vbench_SourceCommit.resources", "i2vbench_SourceCommit.bundle"]

    /// Stores hold this as part of the version's name, so it cannot be reworded.
    private static let unknown = "unknown commit"

    /// Whether two builds with this version may have had different sources.
    package static func isUnknown(in version: String) -> Bool { version.contains(unknown) }
}
