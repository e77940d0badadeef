import Benchmarks

/// The reference set of a plan. Values of set metrics depend on it. The plan's hash takes only `hash` from it.
package struct PlannedReference: Sendable, Hashable, Codable {
    /// Where the real videos come from: the test set, files, or statistics of them.
    package enum Kind: String, Sendable, Codable { case realClips = "real_clips", videos, statistics }

    package var kind: Kind
    /// A description, such as `32 real clips of the suite`, `videos in clips/` or a file name.
    package var title: String
    /// Hash of the videos or the file. Empty for the test set's own clips, which the test set's hash covers.
    package var hash: String
    /// Paths of statistics files; nil for videos.
    package var files: [String]?
    /// Full paths of the reference.
    package var paths: [String]?
    /// Numbers of files found, used and left out.
    package var counts: FileCounts?

    package init(
        kind: Kind, title: String, hash: String, files: [String]? = nil, paths: [String]? = nil,
        counts: FileCounts? = nil
    ) {
        self.kind = kind
        self.title = title
        self.hash = hash
        self.files = files
        self.paths = paths
        self.counts = counts
    }
}
