import Analysis
import Statistics

/// The time and the operations that generating a video takes, for ConsistI2V's variants.
struct CostSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        costTable(content.variants.filter { $0.paperRow != nil }).map { [.table($0)] } ?? []
    }

    private func costTable(_ variants: [Variant]) -> Table? {
        guard variants.contains(where: { variant in content.costs.contains { $0.variantID == variant.id } })
        else {
            return nil
        }
        let isAblation = variants.isAblation
        return Table(
            "costs",
            "Cost of generation.",
            "Time was measured in this experiment. TFLOP are counted for one forward pass of the U-Net: "
                + "all matrix products, or like the paper's profiler, which skips fused attention.",
            Table.texts(isAblation ? "Variant" : "Model")
                + Table.numbers(
                    "Seconds per video ↓", "U-Net TFLOP ↓",
                    "U-Net TFLOP, paper's count ↓"),
            variants.map { [Table.Cell($0.title)] + cost(of: $0) })
    }

    private func cost(of variant: Variant) -> [Table.Cell] {
        /// Four digits, which tell the paper's variants apart.
        func teraflops(_ operations: Double?) -> String {
            guard let operations, operations >= 1e12 else {
                return NumberFormat.significant(operations.map { $0 / 1e12 })
            }
            return NumberFormat.fixed(operations / 1e12, decimals: 3)
        }
        let cost = content.costs.first { $0.variantID == variant.id }
        return [
            NumberFormat.significant(cost?.secondsPerVideo),
            teraflops(cost?.flopsPerForward), teraflops(cost?.profiledFlopsPerForward),
        ].map { Table.Cell($0) }
    }
}
