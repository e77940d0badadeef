/// A matrix product of input rows and weights that is divided among threads.
///
/// The rows are divided into *blocks*, and the weights' columns into *slices*. A conforming type says how to copy a block into
/// the layout that its C kernel reads (`prepare`), and how to multiply it by some slices (`multiply`). `run` does the scheduling,
/// which does not change any sum.
protocol BlockedProduct: Sendable {
    var rows: Int { get }
    /// Blocks are a multiple of this many rows high, and rows are prepared in such runs.
    var rowUnit: Int { get }
    /// The most rows that a block should have.
    var mostRows: Int { get }
    var slices: Int { get }
    /// Multiply-adds for one row.
    var rowWork: Int { get }

    /// Elements of a block that has room for `height` rows.
    func blockSize(height: Int) -> Int

    /// Writes some of the block's rows, counted from its first.
    func prepare(_ part: Range<Int>, of block: RowBlock)

    func multiply(_ block: RowBlock, slices: Range<Int>)
}

/// Rows of a product, and the memory for their prepared form.
struct RowBlock {
    let first: Int
    let count: Int
    /// The rows that there is room for.
    let height: Int
    let base: UnsafeMutablePointer<Float>
}

extension BlockedProduct {
    /// Scratch memory has at least this many floats (4 MiB), so that it is allocated in huge pages, which avoid TLB misses.
    private static var hugeBlock: Int { 1 << 20 }
    /// With fewer multiply-adds than this, dividing a block among threads costs more time than it saves.
    private static var smallProduct: Int { 1 << 20 }

    func run() {
        guard rows > 0 else { return }
        let units = (rows + rowUnit - 1) / rowUnit
        let fittingUnits = max(1, mostRows / rowUnit)
        let blocks = (units + fittingUnits - 1) / fittingUnits
        // Blocks are about equally high, because a short last one would wait for the weights.
        let height = (units + blocks - 1) / blocks * rowUnit
        let size = blockSize(height: height)
        @Sendable func block(_ index: Int, at base: UnsafeMutablePointer<Float>) -> RowBlock {
            RowBlock(
                first: index * height, count: min(height, rows - index * height), height: height, base: base)
        }

        let threads = Compute.current.threads
        // With six blocks for each thread, one task per block keeps all threads busy.
        let hasEnoughBlocks = blocks >= 6 * threads
        if threads == 1 || hasEnoughBlocks || rows * rowWork < Self.smallProduct {
            return Parallel.forEach(blocks) { index in
                let scratch = TensorStorage(count: max(size, Self.hugeBlock))
                let block = block(index, at: scratch.base)
                prepare(0..<block.count, of: block)
                multiply(block, slices: 0..<slices)
                withExtendedLifetime(scratch) {}
            }
        }
        // Otherwise all rows are prepared first, and each task multiplies one block by one group of slices.
        let storage = TensorStorage(count: blocks * size)
        Parallel.forEach(units) { unit in
            let (index, row) = (unit * rowUnit).quotientAndRemainder(dividingBy: height)
            let block = block(index, at: storage.base + index * size)
            prepare(row..<min(row + rowUnit, block.count), of: block)
        }
        let tasksPerThread = 12
        let groups = min(slices, (tasksPerThread * threads + blocks - 1) / blocks)
        Parallel.forEach(blocks * groups) { task in
            let (index, group) = task.quotientAndRemainder(dividingBy: groups)
            multiply(
                block(index, at: storage.base + index * size),
                slices: slices * group / groups..<slices * (group + 1) / groups)
        }
    }
}
