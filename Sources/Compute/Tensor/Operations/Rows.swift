// Sums over rows in Double. They stand here because every build optimises this module.

extension Tensor {
    /// The elements in row-major order.
    package var doubles: [Double] { withElements { $0.map(Double.init) } }

    /// Of all elements.
    package var mean: Double { withElements { $0.reduce(0.0) { $0 + Double($1) } } / Double(count) }

    /// Every row divided by its Euclidean norm, at least 1e-12. Norms are summed in Double.
    package func unitRows() -> Tensor {
        let result = Tensor(shape)
        for row in 0..<rows {
            let (source, target) = (pointer + row * width, result.pointer + row * width)
            var squares = 0.0
            for column in 0..<width { squares += Double(source[column]) * Double(source[column]) }
            let norm = max(squares.squareRoot(), 1e-12)
            for column in 0..<width { target[column] = Float(Double(source[column]) / norm) }
        }
        return withExtendedLifetime(self) { result }
    }

    /// Every entry of the first axis times its factor.
    package func scalingEntries(by factors: [Double]) -> Tensor {
        precondition(factors.count == shape[0], "\(factors.count) factors for \(shape)")
        let (result, each) = (Tensor(shape), count / shape[0])
        let (source, target) = (pointer, result.pointer)
        for (entry, factor) in factors.enumerated() {
            for index in entry * each..<(entry + 1) * each {
                target[index] = Float(Double(source[index]) * factor)
            }
        }
        return withExtendedLifetime(self) { result }
    }

    /// A row for each list: the weighted sum of the rows that it names, in their order. Shapes: `[…, C]` to `[lists, C]`.
    package func weightedRows(_ lists: [[(row: Int, weight: Double)]]) -> Tensor {
        let (result, width, count) = (Tensor([lists.count, width]), width, rows)
        let (source, target) = (pointer, result.pointer)
        for (place, list) in lists.enumerated() {
            var sums = [Double](repeating: 0, count: width)
            for (row, weight) in list {
                precondition(0..<count ~= row, "row \(row) of \(shape)")
                for column in 0..<width { sums[column] += weight * Double(source[row * width + column]) }
            }
            for column in 0..<width { target[place * width + column] = Float(sums[column]) }
        }
        return withExtendedLifetime(self) { result }
    }

    /// `bias[r] + Σ_c self[r, c] · weight[r, c]`. Shapes: `[…, C]` to `[…]`.
    package func rowProducts(with weight: Tensor, bias: Tensor) -> Tensor {
        precondition(
            weight.count == count && bias.count == rows, "\(weight.shape) and \(bias.shape) for \(shape)")
        if let graph {
            let sums = graph.summed(graph.combined("Mul", self, weight.reshaped(shape)))
            return sums + bias.reshaped(sums.shape)
        }
        let (result, width) = (Tensor(shape.dropLast()), width)
        for row in 0..<rows {
            let (x, w) = (pointer + row * width, weight.pointer + row * width)
            var sum = Double(bias.pointer[row])
            for column in 0..<width { sum += Double(x[column]) * Double(w[column]) }
            result.pointer[row] = Float(sum)
        }
        return withExtendedLifetime((self, weight, bias)) { result }
    }

    /// The weighted squared difference of two maps of features, each vector divided by its norm + 1e-10: `[2, H, W, C]` to `[H, W]`.
    package func unitDifference(weights: [Double]) -> Tensor {
        let (height, width, channels) = (shape[1], shape[2], shape[3])
        let result = Tensor([height, width])
        nonisolated(unsafe) let (first, target) = (pointer, result.pointer)
        nonisolated(unsafe) let second = first + result.count * channels
        Parallel.ranges(result.count, grain: 64) { positions in
            for position in positions {
                let (f, g) = (first + position * channels, second + position * channels)
                var (squaresF, squaresG) = (0.0, 0.0)
                for channel in 0..<channels {
                    squaresF += Double(f[channel]) * Double(f[channel])
                    squaresG += Double(g[channel]) * Double(g[channel])
                }
                let (normF, normG) = (squaresF.squareRoot() + 1e-10, squaresG.squareRoot() + 1e-10)
                var sum = 0.0
                for channel in 0..<channels {
                    let difference = Double(f[channel]) / normF - Double(g[channel]) / normG
                    sum += weights[channel] * difference * difference
                }
                target[position] = Float(sum)
            }
        }
        return withExtendedLifetime(self) { result }
    }
}
