import Checkpoints
import Networks
import Tensor
import TestSupport

/// A small Tag2Text with words and tags of its own.
package enum Tag2TextCase {
    package static let json = """
        {"image_size": 64, "patch_size": 4, "embed_dim": 16, "depths": [2, 2, 2], "num_heads": [2, 2, 4],
         "window_size": 4, "num_class": 30, "num_tagging_heads": 2, "threshold": 0.5, "delete_tag_index": [3],
         "num_tag_tokens": 8, "vocab_size": 40, "hidden_size": 24, "num_hidden_layers": 3,
         "num_attention_heads": 4, "intermediate_size": 48, "max_position_embeddings": 16, "num_beams": 2,
         "max_length": 12, "min_length": 6, "prompt": "a photo of "}
        """

    package static let tagTokens: [[Int32]] = [[39, 5, 6, 7, 2, 0, 0, 0], [39, 9, 2, 0, 0, 0, 0, 0]]

    package static func integers(_ rows: [[Int32]]) -> NamedTensors.Value {
        .integer(shape: [rows.count, rows[0].count], values: rows.flatMap { $0.map(Int64.init) })
    }
}
