import COpenBLAS
import Foundation
import Tensor

/// The few routines of BLAS and LAPACK that the statistics need, in Double and always on one thread: parallel work
/// is cut up by the callers, so that no sum depends on how many threads there are.
enum Dense {
    /// Checks that there is room for the library and for matrices of the caller's.
    ///
    /// - Throws: `StatisticsError.noRoom`.
    static func require(matrices: Int = 0, rows: Int = 0, columns: Int = 0, for set: String) throws {
        let needed = 8 * matrices * rows * columns
        let available = ProcessMemory.available
        guard needed <= available, openblas_has_room() != 0 else {
            throw StatisticsError.noRoom(set: set, needed: needed + 320 << 20, available: available)
        }
    }

    /// Adds XᵀX to a [D, D] matrix of which the part on and right of the diagonal counts. `rows` is X, [N, D].
    ///
    /// Cost: N·D² additions and multiplications.
    static func addGram(
        of rows: UnsafePointer<Double>, count: Int, columns: Int, to scatter: UnsafeMutablePointer<Double>
    ) {
        // Column-major LAPACK sees Xᵀ, and its lower triangle is ours to the right of the diagonal.
        openblas_add_gram(Int32(columns), Int32(count), rows, scatter)
    }

    /// `left · rightᵀ` of two row-major matrices with D columns: [M, N] for M rows on the left and N on the right.
    static func product(
        _ left: UnsafePointer<Double>, rows leftRows: Int, _ right: UnsafePointer<Double>,
        rows rightRows: Int, columns: Int, into result: UnsafeMutablePointer<Double>
    ) {
        guard leftRows > 0, rightRows > 0 else { return }
        openblas_product(Int32(rightRows), Int32(leftRows), Int32(columns), right, left, result)
    }

    /// The same in single precision, into a part of a result whose rows are `width` apart.
    static func product(
        _ left: UnsafePointer<Float>, rows leftRows: Int, _ right: UnsafePointer<Float>,
        rows rightRows: Int, columns: Int, into result: UnsafeMutablePointer<Float>, width: Int
    ) {
        guard leftRows > 0, rightRows > 0 else { return }
        openblas_product_single(
            Int32(rightRows), Int32(leftRows), Int32(columns), right, left, result, Int32(width))
    }

    /// The upper triangular U with S = UᵀU for a symmetric [D, D] matrix S, of which the part on and right of the diagonal is
    /// read; nil where S is singular, or so nearly that digits would be lost.
    ///
    /// Cost: D³/3 operations, a thirtieth of the eigenvectors'.
    static func cholesky(_ matrix: [Double], order: Int) -> [Double]? {
        var factor = matrix
        guard openblas_cholesky(Int32(order), &factor) == 0 else { return nil }
        let pivots = (0..<order).map { factor[$0 * order + $0] }
        guard let least = pivots.min(), let largest = pivots.max(), least > 1e-5 * largest else { return nil }
        for row in 1..<max(1, order) {
            for column in 0..<row { factor[row * order + column] = 0 }
        }
        return factor
    }

    /// Eigenvalues in ascending order and eigenvectors of a symmetric [D, D] matrix, of which the part on and
    /// right of the diagonal is read. Vector i is row i.
    ///
    /// - Throws: `StatisticsError.noConvergence`.
    static func eigen(symmetric matrix: [Double], order: Int, name: String) throws
        -> (values: [Double], vectors: [Double])
    {
        var vectors = matrix
        return (try eigenvalues(of: &vectors, order: order, withVectors: true, name: name), vectors)
    }

    /// The eigenvalues of U·S·Uᵀ in ascending order, for a symmetric S and an upper triangular U, both [D, D].
    ///
    /// Cost: about a third of a product and its singular values.
    static func eigenvalues(
        of symmetric: consuming [Double], between triangular: [Double], order: Int, name: String
    ) throws -> [Double] {
        var matrix = symmetric
        openblas_congruence(Int32(order), &matrix, triangular)
        return try eigenvalues(of: &matrix, order: order, withVectors: false, name: name)
    }

    private static func eigenvalues(of matrix: inout [Double], order: Int, withVectors: Bool, name: String)
        throws
        -> [Double]
    {
        let job: Int32 = withVectors ? 1 : 0
        var values = [Double](repeating: 0, count: order)
        var (query, integers) = (0.0, Int32(0))
        _ = openblas_eigen(job, Int32(order), &matrix, &values, &query, -1, &integers, -1)
        var work = [Double](repeating: 0, count: Int(query))
        var integerWork = [Int32](repeating: 0, count: Int(integers))
        let status = openblas_eigen(
            job, Int32(order), &matrix, &values, &work, Int32(work.count), &integerWork,
            Int32(integerWork.count))
        guard status == 0 else { throw StatisticsError.noConvergence(of: "eigenvalues", set: name) }
        return values
    }

    /// The sum of the singular values of a row-major matrix, the nuclear norm; added up from the smallest on.
    ///
    /// - Throws: `StatisticsError.noConvergence`.
    static func nuclearNorm(_ matrix: [Double], rows: Int, columns: Int, name: String) throws -> Double {
        guard rows > 0, columns > 0 else { return 0 }
        let smaller = min(rows, columns)
        var copy = matrix
        var values = [Double](repeating: 0, count: smaller)
        let (m, n) = (Int32(columns), Int32(rows))
        var query = 0.0
        var integerWork = [Int32](repeating: 0, count: 8 * smaller)
        _ = openblas_singular_values(m, n, &copy, &values, &query, -1, &integerWork)
        var work = [Double](repeating: 0, count: Int(query))
        let status = openblas_singular_values(m, n, &copy, &values, &work, Int32(work.count), &integerWork)
        guard status == 0 else { throw StatisticsError.noConvergence(of: "singular values", set: name) }
        return values.reversed().reduce(0, +)
    }
}

package enum LinearAlgebraLibrary {
    /// Such as `0.3.21`; nil if the library cannot be loaded, which matters only to distribution metrics.
    package static var release: String? {
        guard let description = openblas_copy_description() else { return nil }
        defer { free(description) }
        return String(cString: description).split(separator: " ").dropFirst().first.map(String.init)
    }

    /// Version, build and CPU kernels, such as `0.3.21 … Cooperlake MAX_THREADS=64`.
    ///
    /// Unlike `release`, this ends the program with advice if the library is missing, which `doctor` relies on.
    package static var version: String {
        String(cString: openblas_description()).split(separator: " ").dropFirst().joined(separator: " ")
    }
}
