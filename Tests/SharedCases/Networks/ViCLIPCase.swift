import Checkpoints
import Networks

/// A small ViCLIP, and the prompts of the goldens.
package enum ViCLIPCase {
    package static let reduced = """
        {"embed_dim": 64, "image_resolution": 56, "vision_layers": 2, "vision_width": 128, "vision_patch_size": 14,
         "num_frames": 8, "context_length": 32, "transformer_width": 128, "transformer_heads": 2,
         "transformer_layers": 2}
        """

    package static let texts = [
        "timelapse at the snow land with aurora in the sky.", "clown fish swimming through the coral reef.",
        "A photo of a cat 🐱 & it's café",
    ]

    package static func tokens() throws -> [[Int32]] {
        let tokenizer = try CLIPTokenizer()
        return texts.map { tokenizer.tokens($0, context: 32) }
    }

    package static func input(_ rows: [[Int32]]) -> NamedTensors.Value {
        .integer(shape: [rows.count, rows[0].count], values: rows.flatMap { $0.map(Int64.init) })
    }
}
