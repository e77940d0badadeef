import Planning
import Testing

@Suite struct SampleOrderTests {
    private let samples = [("large", 300), ("medium", 90), ("small", 10)].flatMap { category, count in
        (0..<count).map { Sample(id: "\(category) \($0)", category: category) }
    }

    @Test func everyPrefixKeepsTheProportionsOfTheCategories() {
        let order = SampleOrder.of(samples, seed: 0)
        #expect(order.sorted() == samples.map(\.id).sorted())
        for count in 1...order.count {
            let medium = order.prefix(count).count { $0.hasPrefix("medium") }
            #expect(abs(Double(medium) - Double(count) * 90 / 400) < 1.5)
        }
    }

    @Test func aCategoryInTheNameOfASampleChangesNothing() {
        let inFolders = samples.map { Sample(id: "\($0.category)/\($0.id)", category: $0.category) }
        let names = SampleOrder.of(inFolders, seed: 0).map { String($0.split(separator: "/")[1]) }
        #expect(names == SampleOrder.of(samples, seed: 0))
    }

    @Test func theOrderDependsOnTheSeedAlone() {
        #expect(SampleOrder.of(samples, seed: 3) == SampleOrder.of(samples.reversed(), seed: 3))
        #expect(SampleOrder.of(samples, seed: 3) != SampleOrder.of(samples, seed: 4))
    }
}
