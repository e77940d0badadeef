import SourceCommit

/// The version of this package.
package enum I2VBenchVersion {
    /// Version and commit, such as `0.10.0 (6d212d4f3a)`.
    package static let text = "0.10.0 (\(SourceCommit.text))"
}
