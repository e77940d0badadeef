/// Feature vectors of a set [N, D], in memory or read on demand.
///
/// Statistics that need single vectors read them in blocks and hold only a few blocks at a time. Their memory grows
/// only by a few numbers per vector.
package protocol FeatureSource: Sendable {
    /// Name of the set in error messages.
    var name: String { get }
    /// Number of vectors, N.
    var rows: Int { get }
    /// Length of a vector, D.
    var columns: Int { get }
    /// Number of rows to read at once.
    var blockRows: Int { get }

    /// Returns the rows with the given indices, in that order, as row-major [n, D] values in Double.
    ///
    /// It is called from several threads.
    func doubles(_ indices: [Int]) throws -> [Double]
}

extension FeatureSource {
    /// As many rows as fit into 32 MiB in Double.
    package var blockRows: Int { max(1, (4 << 20) / columns) }

    /// The numbers of all rows, block by block.
    var rowBlocks: [Range<Int>] {
        stride(from: 0, to: rows, by: blockRows).map { $0..<min($0 + blockRows, rows) }
    }

    func requireFinite() throws {
        for block in rowBlocks {
            let values = try doubles(Array(block))
            guard let odd = values.firstIndex(where: { !$0.isFinite }) else { continue }
            throw StatisticsError.nonFinite(
                set: name, vector: block.lowerBound + odd / columns, value: values[odd])
        }
    }

    func requireRows(_ needed: Int, for purpose: String) throws {
        try StatisticsError.require(rows, atLeast: needed, for: purpose, in: name)
    }

    func requireSameColumns(as other: any FeatureSource) throws {
        guard columns == other.columns else {
            throw StatisticsError.dimensionMismatch(
                set: name, dimension: columns, other: other.name, otherDimension: other.columns)
        }
    }
}

/// Feature vectors of a set as a row-major matrix [N, D], with the set's name for error messages.
package struct FeatureMatrix: FeatureSource, Equatable {
    package let name: String
    /// Number of vectors, N.
    package let rows: Int
    /// Length of a vector, D.
    package let columns: Int
    /// The features in row-major order.
    package let values: [Float]

    /// - Precondition: `values` has `rows × columns` elements.
    package init(name: String, rows: Int, columns: Int, values: [Float]) {
        precondition(rows >= 0 && columns > 0, "rows of at least one column")
        precondition(values.count == rows * columns, "\(values.count) values for [\(rows), \(columns)]")
        (self.name, self.rows, self.columns, self.values) = (name, rows, columns, values)
    }

    package func row(_ index: Int) -> ArraySlice<Float> { values[index * columns..<(index + 1) * columns] }

    package func selecting(_ indices: some Sequence<Int>) -> FeatureMatrix {
        var selected: [Float] = []
        var count = 0
        for index in indices {
            selected.append(contentsOf: row(index))
            count += 1
        }
        return FeatureMatrix(name: name, rows: count, columns: columns, values: selected)
    }

    func requireFinite() throws {
        guard let odd = values.firstIndex(where: { !$0.isFinite }) else { return }
        throw StatisticsError.nonFinite(set: name, vector: odd / columns, value: Double(values[odd]))
    }

    package func doubles(_ indices: [Int]) -> [Double] {
        [Double](unsafeUninitializedCapacity: indices.count * columns) { buffer, count in
            for index in indices {
                for value in row(index) {
                    buffer.initializeElement(at: count, to: Double(value))
                    count += 1
                }
            }
        }
    }
}
