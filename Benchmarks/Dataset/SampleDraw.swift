import Files
import Hashing

/// The seeded choices of a test set. They depend on the seed and on ids alone: not on the order of files, folders or
/// annotations, not on what happens to be on disk, and a choice for one sample on no other sample.
///
/// Every choice is made from h(what) = `SampleSeed.derive(planSeed: seed, sampleID: what)`, the first eight bytes of
/// SHA-256("<seed>/<what>"):
///
/// - *Samples of a category*: the categories share `count` by largest remainder: category c with n of the N entries gets
///   ⌊count·n/N⌋; what is left goes one by one to the largest remainders of count·n/N, equal ones in the order of the
///   test set's categories. Of each category those entries are taken whose h("draw/<id>") are smallest, equal ones in the
///   order of their ids.
/// - *Caption*: number h("caption/<id>") mod K of the K captions, in the order of their numbers.
/// - *Conditioning frame*: frame h("frame/<id>") mod F of the F frames that a decoder delivers. With a `clip_stride`, F counts
///   only the frames at which a whole `PublishedClip` can start.
package struct SampleDraw: Sendable {
    let seed: UInt64

    package init(seed: UInt64) { self.seed = seed }

    private func choose(_ what: String, _ modulus: Int) -> Int {
        Int(SampleSeed.derive(planSeed: seed, sampleID: what) % UInt64(modulus))
    }

    package func caption(of id: String, among count: Int) -> Int { choose("caption/\(id)", count) }

    package func frame(of id: String, among count: Int) -> Int { Int(frameDraw(of: id) % UInt64(count)) }

    func frameDraw(of id: String) -> UInt64 { SampleSeed.derive(planSeed: seed, sampleID: "frame/\(id)") }

    /// Divides `total` samples among categories in proportion to their sizes, by largest remainder.
    ///
    /// - Precondition: `total` is at most the sum of `counts`.
    package static func shares(of total: Int, among counts: [Int]) -> [Int] {
        let sum = counts.reduce(0, +)
        precondition(total <= sum, "\(total) of \(sum)")
        guard sum > 0 else { return counts }
        var shares = counts.map { total * $0 / sum }
        let left = total - shares.reduce(0, +)
        let byRemainder = counts.indices.sorted { one, other in
            let (first, second) = (total * counts[one] % sum, total * counts[other] % sum)
            return first != second ? first > second : one < other
        }
        for index in byRemainder.prefix(left) { shares[index] += 1 }
        return shares
    }

    /// The drawn entries: by category in the test set's order, then by id in the order of its bytes.
    func entries(_ all: [DatasetEntry], of definition: TestSetDefinition, count: Int?) -> [DatasetEntry] {
        let groups = Dictionary(grouping: all, by: \.category)
        // A layout may give entries without a category one of its own.
        let categories = (definition.categories.map(\.id) + groups.keys.sorted()).uniqued()
        let entriesByCategory = categories.map { groups[$0] ?? [] }
        let shares =
            count.map { Self.shares(of: $0, among: entriesByCategory.map(\.count)) }
            ?? entriesByCategory.map(\.count)
        return zip(entriesByCategory, shares).flatMap { entries, share in
            var drawn = entries.map {
                (key: SampleSeed.derive(planSeed: seed, sampleID: "draw/\($0.id)"), entry: $0)
            }
            drawn.sort { $0.key != $1.key ? $0.key < $1.key : $0.entry.id.precedesByBytes($1.entry.id) }
            return drawn.prefix(share).map(\.entry).sorted { $0.id.precedesByBytes($1.id) }
        }
    }
}
