import Analysis
import Statistics

/// The heading, table name and caption of the section about the factors. Ablations, grids and checkpoints keep the names that
/// papers and scripts know them by.
struct FactorNames {
    var heading = "Variants"
    var table = "variants"
    var caption = "The variants and their settings."
    var explanation = ""
    /// The word for one row of the table.
    var noun = "variant"
    /// The column titles of the factors whose titles differ from their names.
    var symbols: [String: String] = [:]

    init(_ variants: [Variant], _ design: Design) {
        if variants.count(where: \.isGridPoint) > 1 {
            heading = "FrameInit grid"
            table = "frameinit-grid"
            caption = "Motion against consistency."
            explanation =
                "τ: noise step of the static first-frame video; D₀: stop frequency of the low-pass filter in space and time. "
            noun = "setting"
            symbols = [VariantSetting.noiseStep: "τ", VariantSetting.stopFrequency: "D₀"]
        } else if variants.variesPaperRows {
            heading = "Ablation"
            table = "ablation"
            caption = "Ablation of ConsistI2V's components."
            explanation = "T.Cond and S.Cond: first-frame conditioning in the temporal and spatial layers. "
        } else if !variants.variedComponents.isEmpty {
            heading = "Ablation"
            table = "ablation"
            caption = "Ablation of the model's components."
        } else if design.variedSettings.map(\.kind) == [.checkpoint] {
            heading = "Checkpoints"
            table = "checkpoints"
            caption = "Checkpoints in the order of training."
            noun = "checkpoint"
        }
        symbols[VariantSetting.weights] = "checkpoint"
        symbols.merge(design.titles) { _, chosen in chosen }
    }

    func title(of factor: Factor) -> String { symbols[factor.name] ?? factor.name }
}
