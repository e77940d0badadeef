import SourceCommit

/// The version of this package.
public enum I2VBenchVersion {
    /// Version and commit, such as `0.7.0 (6d212d4f3a)`.
    public static let text = "0.7.0 (\(SourceCommit.text))"
}
