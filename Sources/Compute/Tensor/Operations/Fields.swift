/// Operations on flow fields and on the candidates that interpolation makes along them.
extension Tensor {
    /// K candidates side by side, `[B, H, W, 3K]`: `m · first + (1 - m) · second + mean + residual`.
    ///
    /// - Parameters:
    ///   - warps: the two frames along each of the K flows, `[B, H, W, 3]`.
    ///   - masks: m, `[B, H, W, K]`.
    ///   - means: the first of each row counts, `[B, …]`.
    ///   - residuals: `[B, H, W, 3K]`.
    package static func mixtures(
        of warps: [(first: Tensor, second: Tensor)], masks: Tensor, means: Tensor, residuals: Tensor
    ) -> Tensor {
        let (fields, pixels) = (warps.count, residuals.shape[1] * residuals.shape[2])
        let sources = warps.map { (Elements($0.first.pointer), Elements($0.second.pointer)) }
        let means = (0..<residuals.shape[0]).map { means.pointer[$0 * means.width] }
        let result = Tensor.computed(
            residuals.shape, from: residuals, and: masks, over: residuals.rows, of: 3 * fields
        ) { job, range in
            for pixel in range {
                let mean = means[pixel / pixels]
                for field in 0..<fields {
                    let ((first, second), mask) = (sources[field], job.z[pixel * fields + field])
                    for channel in 0..<3 {
                        let (from, to) = (pixel * 3 + channel, (pixel * fields + field) * 3 + channel)
                        let mixture = mask * first[from] + (1 - mask) * second[from]
                        job.y[to] = mixture + mean + job.x[to]
                    }
                }
            }
        }
        return withExtendedLifetime(warps) { result }
    }

    /// One mean for every pair of frames `[B, H, W, C]`, over both, all pixels and channels; once for each channel, `[B, C]`.
    package static func means(ofPairs first: Tensor, _ second: Tensor) -> Tensor {
        let (pairs, each) = (first.shape[0], first.count / first.shape[0])
        if let graph = first.graph {
            // Row by row, because one long sum in Float32 would lose digits.
            let rows = (first + second).reshaped([pairs, first.shape[1], -1]).meanOfLastAxis()
            return graph.expanded(
                (rows.meanOfLastAxis() * 0.5).reshaped([pairs, 1]), to: [pairs, first.width])
        }
        let means = Tensor([pairs, first.width])
        for pair in 0..<pairs {
            var sum = 0.0
            for frame in [first.pointer, second.pointer] {
                for index in pair * each..<(pair + 1) * each { sum += Double(frame[index]) }
            }
            (means.pointer + pair * first.width).update(
                repeating: Float(sum / Double(2 * each)), count: first.width)
        }
        return means
    }

    /// The mean of K candidates `[B, H, W, 3K]`, plus a correction `[B, H, W, 3]`.
    package static func mean(ofCandidates candidates: Tensor, _ count: Int, plus correction: Tensor) -> Tensor
    {
        .computed(correction.shape, from: candidates, and: correction, over: correction.count, of: count) {
            for place in $1 {
                var sum: Float = 0
                for field in 0..<count { sum += $0.x[(place / 3 * count + field) * 3 + place % 3] }
                $0.y[place] = sum / Float(count) + $0.z[place]
            }
        }
    }
}

/// Reductions of whole frames. In a graph, only a few numbers have to be copied back.
extension Tensor {
    /// `Σ |⌊255 · x⌋ - byte|` for every row of pixels; NaN if x has one.
    ///
    /// Shapes: fractions 0…1 and `bytes` 0…255 `[B, H, W, C]`, result `[B, H]`. Sums of rows are still exact in Float32.
    package func byteDifferences(to bytes: Tensor) -> Tensor {
        precondition(rank == 4 && shape == bytes.shape, "\(shape) and \(bytes.shape)")
        let line = shape[2] * shape[3]
        if let graph {
            let differences = graph.combined("Sub", graph.applied("Floor", self * 255), bytes)
            return graph.summed(graph.applied("Abs", differences).reshaped([shape[0], shape[1], line]))
        }
        return .computed([shape[0], shape[1]], from: self, and: bytes, over: shape[0] * shape[1], of: line) {
            job, rows in
            for row in rows {
                var sum: Float = 0
                for index in row * line..<(row + 1) * line {
                    let value = job.x[index] * 255
                    sum += value.isNaN ? value : abs(Float(Int32(value)) - job.z[index])
                }
                job.y[row] = sum
            }
        }
    }

    /// The mean length of the longest vectors of each field, once for each of `counts` (0 for none), and then that of all vectors.
    ///
    /// The last mean is finite only if the field is. Shapes: `[B, H, W, 2]` to `[B, counts + 1]`.
    package func meanLengths(ofLongest counts: [Int]) -> Tensor {
        precondition(rank == 4 && width == 2, "fields of shape \(shape)")
        let fields = shape[0]
        if let graph {
            let squares = graph.combined("Mul", self, self)
            let lengths = graph.applied("Sqrt", squares.columns(0..<1) + squares.columns(1..<2))
            // One selection takes all fields, because a GPU gives each of them only one of its many processors.
            let longest = graph.largest(lengths.reshaped([fields, -1]), count: counts.reduce(1, max))
            let means = counts.map { count in
                count == 0 ? Tensor([fields], filledWith: 0) : longest.columns(0..<count).meanOfLastAxis()
            }
            let ofAll = lengths.reshaped(shape.dropLast()).meanOfLastAxis().meanOfLastAxis()
            return .joined((means + [ofAll]).map { $0.reshaped([fields, 1]) })
        }
        let lengths = Tensor.computed([fields, rows / fields], from: self, over: rows) { job, range in
            for index in range {
                let u = job.x[2 * index]
                let v = job.x[2 * index + 1]
                job.y[index] = (u * u + v * v).squareRoot()
            }
        }
        let means = (0..<fields).map(lengths.entry).flatMap { field in
            counts.map(field.mean(ofLargest:)) + [Float(field.mean)]
        }
        return Tensor([fields, counts.count + 1], means)
    }

    /// Radix selection, which takes linear time for any values. Numbers that are not negative have the order of their bits.
    private func mean(ofLargest count: Int) -> Float {
        guard count > 0 else { return 0 }
        return withElements { values in
            var threshold: UInt32 = 0
            var knownBits: UInt32 = 0
            // How many of the values that begin like the threshold are among the largest.
            var ties = count
            for shift: UInt32 in [24, 16, 8, 0] {
                var histogram = [Int](repeating: 0, count: 256)
                for value in values where value.bitPattern & knownBits == threshold {
                    histogram[Int(value.bitPattern &>> shift & 255)] += 1
                }
                var digit = 255
                while histogram[digit] < ties {
                    ties -= histogram[digit]
                    digit -= 1
                }
                threshold |= UInt32(digit) << shift
                knownBits |= 255 << shift
            }
            var sum = Double(ties) * Double(Float(bitPattern: threshold))
            for value in values where value.bitPattern > threshold { sum += Double(value) }
            return Float(sum / Double(count))
        }
    }
}

/// Cosines between rows of feature tensors, in Double.
package enum Cosine {
    /// `a · b / (|a| |b|)` of row `left` of `a` and row `right` of `b`, norms at least 1e-12; -1…1.
    package static func of(_ a: Tensor, _ left: Int, _ b: Tensor, _ right: Int) -> Double {
        precondition(a.width == b.width, "features of width \(a.width) and \(b.width)")
        let (x, y) = (a.pointer + left * a.width, b.pointer + right * b.width)
        var (dot, squaresX, squaresY) = (0.0, 0.0, 0.0)
        for index in 0..<a.width {
            let (p, q) = (Double(x[index]), Double(y[index]))
            dot += p * q
            squaresX += p * p
            squaresY += q * q
        }
        let cosine = dot / (max(squaresX.squareRoot(), 1e-12) * max(squaresY.squareRoot(), 1e-12))
        // Rounding can leave the interval by an ulp; NaN stays what it is.
        return withExtendedLifetime((a, b)) { cosine.isNaN ? cosine : min(max(cosine, -1), 1) }
    }
}
