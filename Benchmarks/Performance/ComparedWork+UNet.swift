import Checkpoints
import Networks
import Tensor

// The blocks of ConsistI2V's U-Net, at the shapes that 16 frames of 256×256 give them.
//
// A *level* is one resolution of the U-Net, from 32×32 down to 4×4. Each kind of block at each level is a benchmark case, such as
// `unet_residual_32`. `products` counts a block's multiply-adds for each element of its input, from which the GFLOP/s follow.
extension ComparedWork {
    private struct Level {
        var side: Int
        var channels: Int
        /// The number of attention heads. It is nil at the deepest level, which has no transformers.
        var heads: Int?

        var tokens: Int { frameCount * side * side }
    }

    private typealias Block = @Sendable (Tensor) -> Tensor

    private static let frameCount = 16
    private static let textTokens = 77
    private static let levels = [
        Level(side: 32, channels: 320, heads: 5), Level(side: 16, channels: 640, heads: 10),
        Level(side: 8, channels: 1280, heads: 20), Level(side: 4, channels: 1280),
    ]

    static let unetBlocks: [ComparedWork] = levels.flatMap { level in
        let transformers = level.heads.map { heads in
            [
                transformer(level, heads: heads, isTemporal: false),
                transformer(level, heads: 8, isTemporal: true),
            ]
        }
        return [residual(level), temporalResidual(level)] + (transformers ?? [])
            + (level.heads == nil ? [] : [downsampler(level)]) + (level.side == 32 ? [] : [upsampler(level)])
    }

    private static func residual(_ level: Level) -> ComparedWork {
        block("residual", "residual block", level, products: 18 * level.channels) { scope in
            let block = try UNetLayerFactory(UNetConfig()).resnet(
                scope, input: level.channels, output: level.channels)
            let embedding = draw("unet_embedding", [1, 1280])
            return { block($0, activatedEmbedding: embedding.activated(.silu)) }
        }
    }

    private static func temporalResidual(_ level: Level) -> ComparedWork {
        block("temporal", "temporal convolutions", level, products: 6 * level.channels) { scope in
            let block = try TemporalResidualBlock(scope, channels: level.channels)
            return { block($0, frames: frameCount) }
        }
    }

    private static func transformer(_ level: Level, heads: Int, isTemporal: Bool) -> ComparedWork {
        let kind = isTemporal ? "temporal" : "spatial"
        let keys = textTokens + (isTemporal ? frameCount + 8 : 2 * level.side * level.side)
        let products = 20 * level.channels + 2 * keys
        return block(kind + "_transformer", kind + " transformer", level, products: products) { scope in
            var factory = UNetLayerFactory(UNetConfig())
            let block = try factory.transformer(
                scope, channels: level.channels, heads: heads, isTemporal: isTemporal)
            let text = draw("unet_text", [1, textTokens, 1024])
            let embedding = draw("unet_embedding", [1, 1280])
            return { input in
                let pass = UNetPass(
                    frames: frameCount, conditioning: FirstFrameConditioning(),
                    text: TextContext(text, [block]),
                    activatedEmbedding: embedding)
                return block(input, pass)
            }
        }
    }

    private static func downsampler(_ level: Level) -> ComparedWork {
        block("down", "downsampler", level, products: 9 * level.channels / 4) { scope in
            let block = try Downsampler(scope, channels: level.channels)
            return { block($0) }
        }
    }

    private static func upsampler(_ level: Level) -> ComparedWork {
        block("up", "upsampler", level, products: 36 * level.channels) { scope in
            let block = try Upsampler(scope, channels: level.channels)
            return { block($0) }
        }
    }

    /// - Parameter products: multiply-adds for each element of the input.
    private static func block(
        _ id: String, _ title: String, _ level: Level, products: Int,
        load: @escaping @Sendable (WeightScope) throws -> Block
    ) -> ComparedWork {
        let shape = [frameCount, level.channels, level.side, level.side]
        return ComparedWork(
            "unet_\(id)_\(level.side)", "U-Net \(title), \(level.side)×\(level.side)",
            shape.map(String.init).joined(separator: "×"),
            2 * Double(level.tokens * level.channels * products),
            isSlow: true
        ) {
            let block = try loadWeights(ConsistI2VUNet.name, from: SyntheticWeights(), load)
            let input = draw("unet_block", shape)
            return { block(input) }
        }
    }
}
