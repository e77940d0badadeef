/// A name without letter case, spaces and punctuation, so that `T.Cond.`, `tcond` and `T-Cond` are equal.
package struct Spelling: Sendable, Hashable {
    private let letters: String

    package init(_ name: String) {
        letters = name.lowercased().filter { $0.isLetter || $0.isNumber }
    }
}

extension Sequence<String> {
    /// The name itself if it is listed, otherwise the only listed one that is spelt alike.
    package func spelt(like name: String) -> String? {
        if contains(name) { return name }
        let matches = filter { Spelling($0) == Spelling(name) }
        return matches.count == 1 ? matches[0] : nil
    }
}
