import CKernels
import Foundation
import Tensor

/// Inception Score of a set: classifier confidence and class diversity.
///
///     IS = exp( mean over the samples of KL( p(y|x) ‖ p(y) ) ),   p(y) the mean of p(y|x)
///
/// The samples are divided into S splits: split i covers the samples ⌊iN/S⌋ ..< ⌊(i + 1)N/S⌋. The score is the mean of
/// the splits' scores. Everything is computed in Double; p·log p is 0 if p underflows.
///
/// Shapes: logits or probabilities [N, C].
/// Range: 1 to C, higher is better; not comparable across N, splits or classifiers.
/// Source: Salimans et al. (2016); video forms of TGAN, TGANv2 and StyleGAN-V.
package struct InceptionScore: Sendable, Codable, Equatable {
    /// Mean score of the splits.
    package var mean: Double
    /// Standard deviation of the splits' scores (divisor n, not n − 1); 0 for one split.
    package var standardDeviation: Double
    /// Score of each split.
    package var splitScores: [Double]
    /// Number of samples, N.
    package var count: Int

    private enum CodingKeys: String, CodingKey { case mean, standardDeviation, splitScores, count }

    /// Score of classifier logits [N, C].
    ///
    /// - Throws: `StatisticsError.tooFewVectors` with fewer samples than splits, or `.nonFinite`.
    package init(logits: FeatureMatrix, form: InceptionScoreForm) throws {
        try logits.requireFinite()
        try self.init(logits, form) { sums, row in sums.add(logits: row) }
    }

    /// Score of class probabilities [N, C], for classifiers that end in a softmax.
    package init(probabilities: FeatureMatrix, form: InceptionScoreForm) throws {
        try probabilities.requireFinite()
        for row in 0..<probabilities.rows {
            let total = probabilities.row(row).reduce(0) { $0 + Double($1) }
            guard abs(total - 1) <= 1e-3, probabilities.row(row).allSatisfy({ $0 >= 0 }) else {
                throw StatisticsError.unsuitableFeature(
                    set: probabilities.name, vector: row, expected: "probabilities that add up to 1",
                    found: "a sum of \(total)")
            }
        }
        try self.init(probabilities, form) { sums, row in sums.add(row, row.map { log($0) }) }
    }

    /// Score of logits that are read in one pass and never held in memory.
    ///
    /// The last digits may differ from those of the other initialisers, because sums follow the order of the set.
    ///
    /// - Parameter rows: indices of the samples to use, ascending; nil for all.
    /// - Throws: also errors of reading.
    package init(reading logits: any FeatureSource, rows: [Int]? = nil, form: InceptionScoreForm) throws {
        precondition(form.splits > 0, "at least one split")
        let rows = rows ?? Array(0..<logits.rows)
        try StatisticsError.require(
            rows.count, atLeast: form.splits, for: "an Inception Score of \(form.splits) splits",
            in: logits.name)
        let splitOfPlace = form.splitOfEachSample(rows.count)
        let sums = try Self.sums(logits, rows: rows, form.safeguard, groups: form.splits) { splitOfPlace[$0] }
        self.init(splitScores: sums.map(\.score), count: rows.count)
    }

    /// The score without blocks of samples.
    ///
    /// Every remaining vector stays in its split. Dividing them anew would add the noise of another shuffle to each value,
    /// which the jackknife would magnify.
    ///
    /// - Parameter units: the rows of each video.
    package func values(
        of logits: any FeatureSource, form: InceptionScoreForm, blocks: SampleBlocks, units: [Range<Int>]
    ) throws -> BlockValues? {
        let splitOfRow = form.splitOfEachSample(logits.rows)
        let blockOfRow = blocks.rows([logits], units: [units])[0].blockOfRow
        let width = blocks.count + 1
        let sums = try Self.sums(
            logits, rows: Array(0..<logits.rows), form.safeguard, groups: form.splits * width
        ) { splitOfRow[$0] * width + blockOfRow[$0] }
        @Sendable func score(without omitted: [Int]) -> Double {
            let scores = (0..<form.splits).compactMap { split -> Double? in
                var total = SplitSums(classes: logits.columns, form.safeguard)
                for block in blocks.remaining(without: omitted) { total.add(sums[split * width + block]) }
                return total.isEmpty ? nil : total.score
            }
            return scores.reduce(0, +) / Double(scores.count)
        }
        return try blocks.values(mean) { score(without: $0) }
    }

    /// Reads some rows in one pass, and adds each to the sums of its group.
    ///
    /// - Parameter group: of the row at a position in `rows`.
    private static func sums(
        _ logits: any FeatureSource, rows: [Int], _ safeguard: InceptionScoreForm.Safeguard, groups: Int,
        group: (Int) -> Int
    ) throws -> [SplitSums] {
        var sums = [SplitSums](repeating: SplitSums(classes: logits.columns, safeguard), count: groups)
        for start in stride(from: 0, to: rows.count, by: logits.blockRows) {
            let block = Array(rows[start..<min(start + logits.blockRows, rows.count)])
            let values = try logits.doubles(block)
            for place in block.indices {
                let row = values[place * logits.columns..<(place + 1) * logits.columns]
                if let odd = row.first(where: { !$0.isFinite }) {
                    throw StatisticsError.nonFinite(set: logits.name, vector: block[place], value: odd)
                }
                sums[group(start + place)].add(logits: Array(row))
            }
        }
        return sums
    }

    private init(splitScores: [Double], count: Int) {
        (self.splitScores, self.count) = (splitScores, count)
        let centre = splitScores.reduce(0, +) / Double(splitScores.count)
        mean = centre
        let squares = splitScores.reduce(0) { $0 + ($1 - centre) * ($1 - centre) }
        standardDeviation = (squares / Double(splitScores.count)).squareRoot()
    }

    private init(
        _ outputs: FeatureMatrix, _ form: InceptionScoreForm,
        add: @Sendable (inout SplitSums, [Double]) -> Void
    ) throws {
        precondition(form.splits > 0, "at least one split")
        try outputs.requireRows(form.splits, for: "an Inception Score of \(form.splits) splits")
        let order = form.order.indices(outputs.rows)
        let scores = Parallel.map(form.splits) { split in
            let range = split * outputs.rows / form.splits..<(split + 1) * outputs.rows / form.splits
            var sums = SplitSums(classes: outputs.columns, form.safeguard)
            for row in order[range] {
                add(&sums, outputs.row(row).map(Double.init))
            }
            return sums.score
        }
        self.init(splitScores: scores, count: outputs.rows)
    }
}

/// What one split's score needs of its samples: Σ p·log p and Σ p by class.
private struct SplitSums {
    private let added: Double
    private let inside: Double
    private var count = 0.0
    private var certainty = 0.0
    private var marginal: [Double]
    private var scratch: [Double]

    init(classes: Int, _ safeguard: InceptionScoreForm.Safeguard) {
        (added, inside) = (safeguard.addedToProbabilities, safeguard.addedInsideLogarithms)
        marginal = [Double](repeating: 0, count: classes)
        scratch = marginal
    }

    mutating func add(logits: [Double]) {
        guard added + inside == 0 else {
            let (probabilities, logarithms) = Self.softmax(logits)
            return add(probabilities, logarithms)
        }
        count += 1
        certainty += ck_add_softmax(Compute.current.tier.rawValue, logits, logits.count, &scratch, &marginal)
    }

    /// p(y|x) and log p(y|x).
    private static func softmax(_ row: [Double]) -> (probabilities: [Double], logarithms: [Double]) {
        let largest = row.reduce(-Double.infinity, max)
        var probabilities = row.map { exp($0 - largest) }
        let total = probabilities.reduce(0, +)
        for index in probabilities.indices { probabilities[index] /= total }
        let shift = largest + log(total)
        return (probabilities, row.map { $0 - shift })
    }

    /// Takes p(y|x) and log p(y|x) of one sample.
    mutating func add(_ probabilities: [Double], _ logarithms: [Double]) {
        count += 1
        for index in marginal.indices {
            let probability = probabilities[index] + added
            guard probability > 0 else { continue }
            marginal[index] += probability
            certainty +=
                probability * (added + inside > 0 ? log(probability + inside) : logarithms[index])
        }
    }

    mutating func add(_ other: SplitSums) {
        guard !other.isEmpty else { return }
        count += other.count
        certainty += other.certainty
        for index in marginal.indices { marginal[index] += other.marginal[index] }
    }

    var isEmpty: Bool { count == 0 }

    var score: Double {
        let variety = marginal.reduce(0) { sum, total in
            total > 0 ? sum + total * log(total / count + inside) : sum
        }
        return exp((certainty - variety) / count)
    }
}

/// The settings in which implementations of the Inception Score differ.
package struct InceptionScoreForm: Sendable, Hashable, Codable {
    /// The order in which samples are divided into splits.
    package enum Order: Sendable, Hashable, Codable {
        case asGiven
        /// Shuffled like numpy's `RandomState(seed)`, with the same result as its `shuffle` and `permutation`.
        case shuffled(seed: UInt32)

        private enum CodingKeys: String, CodingKey { case asGiven, shuffled }

        func indices(_ count: Int) -> [Int] {
            switch self {
            case .asGiven: return Array(0..<count)
            case .shuffled(let seed):
                var random = NumpyRandomState(seed: seed)
                return random.permutation(count)
            }
        }
    }

    /// How logarithms of zero are avoided.
    package enum Safeguard: Sendable, Hashable, Codable {
        /// p·log p is 0 at p = 0.
        case limit
        /// log(p + 1e-7) in both logarithms.
        case insideLogarithms
        /// p + 1e-20 replaces p.
        case added

        private enum CodingKeys: String, CodingKey { case limit, insideLogarithms, added }

        var addedInsideLogarithms: Double { self == .insideLogarithms ? 1e-7 : 0 }
        var addedToProbabilities: Double { self == .added ? 1e-20 : 0 }
    }

    /// Number of splits, S.
    package var splits: Int
    package var order: Order
    package var safeguard: Safeguard

    private enum CodingKeys: String, CodingKey { case splits, order, safeguard }

    package init(splits: Int, order: Order = .asGiven, safeguard: Safeguard = .limit) {
        (self.splits, self.order, self.safeguard) = (splits, order, safeguard)
    }

    /// The split that each of `count` samples belongs to.
    fileprivate func splitOfEachSample(_ count: Int) -> [Int] {
        var result = [Int](repeating: 0, count: count)
        let samples = order.indices(count)
        for split in 0..<splits {
            for place in split * count / splits..<(split + 1) * count / splits {
                result[samples[place]] = split
            }
        }
        return result
    }

    /// StyleGAN-V's video score (C3D, 2,048 videos).
    package static let styleGANV = InceptionScoreForm(splits: 10, order: .shuffled(seed: 42))
    /// torch-fidelity (Inception, logits without bias).
    package static let torchFidelity = InceptionScoreForm(splits: 10, order: .shuffled(seed: 2020))
    /// TGAN (C3D).
    package static let tgan = InceptionScoreForm(splits: 1, safeguard: .insideLogarithms)
    /// TGANv2 (C3D) with its default of ten splits.
    package static let tganv2 = InceptionScoreForm(splits: 10, safeguard: .added)
    /// The image score of the StyleGAN family (Inception, logits without bias).
    package static let styleGAN = InceptionScoreForm(splits: 10)
}
