import Files
import Records

/// The first and the last frame of each video, as test sets for interpolation have them: `0.png` and `65.png`, or `cat_1.png` and
/// `cat_9.png`.
struct FramePairs {
    struct Frame {
        var path: String
        /// The path before the number.
        var start: Substring
        var digits: Substring
        var number: Int

        init?(_ path: String) {
            let stem = path.withoutEnding
            digits = stem.suffix(stem.reversed().prefix(while: \.isNumber).count)
            guard FileKind(path: path) == .image, let number = Int(digits) else { return nil }
            self.path = path
            self.number = number
            start = stem.dropLast(digits.count)
        }

        var isOnlyNumbered: Bool { start.isEmpty || start.hasSuffix("/") }

        /// A pattern for `--include` and `--exclude` that matches the files with this number.
        var pattern: String { (isOnlyNumbered ? "" : "*[!0-9]") + path.dropFirst(start.count) }
    }

    let pairs: [(first: Frame, last: Frame)]

    /// Returns nil unless all files form such pairs. If every pair has consecutive numbers, they may just count samples, so
    /// that gives nil too.
    init?(_ paths: [String]) {
        let groups = paths.compactMap(Frame.init).sorted { $0.number < $1.number }.grouped(by: \.start)
        let pairs = groups.filter { $0.count == 2 && $0[0].number <= 1 }.map { (first: $0[0], last: $0[1]) }
        guard pairs.count > 1, 2 * pairs.count == paths.count,
            pairs.contains(where: { $0.last.number > $0.first.number + 1 })
        else { return nil }
        self.pairs = pairs
    }

    /// Whether only the folders can tell the pairs apart, as with `cat/0.png` and `dog/0.png`. Top-level files are ignored.
    var haveOwnFolders: Bool { pairs.allSatisfy { $0.first.isOnlyNumbered || !$0.first.path.contains("/") } }
}
