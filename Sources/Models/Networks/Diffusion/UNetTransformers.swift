import Checkpoints
import Tensor

/// Which attention layers also see the first frame (the paper's S.Cond. and T.Cond.).
package struct FirstFrameConditioning: Sendable, Hashable, Codable {
    /// Spatial self-attention of every frame also attends to frame 1's tokens.
    package var spatial: Bool
    /// Temporal self-attention also attends to frame 1's 3×3 neighbourhood of the pixel.
    package var temporal: Bool

    package init(spatial: Bool = true, temporal: Bool = true) {
        (self.spatial, self.temporal) = (spatial, temporal)
    }
}

/// Keys and values of the prompts for all text attention layers of the U-Net, computed once for all steps.
///
/// The reference computes them in every forward pass, and in temporal attention once for every pixel.
package struct TextContext: Sendable {
    /// The prompts themselves, `[P, T, D]`.
    let prompts: Tensor
    /// Keys and values `[P, T, C]` for every transformer, in construction order.
    let projections: [(keys: Tensor, values: Tensor)]

    package var batch: Int { prompts.shape[0] }

    /// A graph projects the prompts itself: on the way to a device, the results would be far more to carry.
    package init(_ prompts: Tensor, _ transformers: [UNetTransformer]) {
        self.prompts = prompts
        projections = DeviceGraph.isActive ? [] : transformers.map { $0.project(text: prompts) }
    }
}

/// A transformer of a U-Net, over the pixels of each frame or over time at each pixel.
///
/// `h = proj_in(GN(x))`; `h += attn1(LN1(h))`; `h += attn2(LN2(h), text)`; `h += ff(LN3(h))`; `y = proj_out(h) + x`.
/// Weights of `attn1`'s queries, keys and values are joined into one product.
///
/// In spatial ones, queries of frame i attend to `[n_i ; n_1]`, n being the normalised tokens; frame 1's keys and values
/// are projected once for all frames. Temporal ones have rotary positions and frame 1's 3×3 neighbourhood as additional
/// keys, and return `a · x + (1 - a) · y` with `a = clamp(alpha, 0, 1)`. Neighbour keys stand at position 0, where the
/// rotation is the identity, so frame 1's keys serve as they are.
/// Shapes: x `[B·F, H, W, C]` to the same.
/// Source: arXiv 2402.04324, section 4.1; `attentions` and `tempo_attns` of the released U-Net.
package struct UNetTransformer: Sendable {
    private let norm: GroupNorm
    private let norm1, norm2, norm3: LayerNorm
    private let projIn, projOut, selfQueryKeyValue, selfOutput: Linear
    private let textQuery, textKey, textValue, textOutput: Linear
    private let feedForwardIn, feedForwardOut: Linear
    private let heads: Int
    /// Position of this transformer's projections in a `TextContext`.
    private let index: Int
    /// Of the rotary positions; nil in spatial transformers.
    private let frequencies: (own: Tensor, text: Tensor)?
    package var alpha: Float = 0

    init(
        _ scope: WeightScope, _ config: UNetConfig, channels: Int, heads: Int, index: Int, isTemporal: Bool
    ) throws {
        (self.heads, self.index) = (heads, index)
        let inner = scope("transformer_blocks")(0)
        let (own, cross, text) = (inner("attn1"), inner("attn2"), config.crossAttentionDim)
        func projection(_ name: String) throws -> Linear {
            let places = config.useLinearProjection ? [] : [1, 1]
            let weight = try scope(name).tensor("weight", [channels, channels] + places)
            return Linear(
                weight: weight.reshaped([channels, channels]),
                bias: try scope(name).tensor("bias", [channels]))
        }
        norm = try GroupNorm(scope("norm"), groups: config.normNumGroups, channels: channels, epsilon: 1e-6)
        (projIn, projOut) = (try projection("proj_in"), try projection("proj_out"))
        norm1 = try LayerNorm(inner("norm1"), width: channels, epsilon: 1e-5)
        norm2 = try LayerNorm(inner("norm2"), width: channels, epsilon: 1e-5)
        norm3 = try LayerNorm(inner("norm3"), width: channels, epsilon: 1e-5)
        selfQueryKeyValue = try Linear(
            joining: ["to_q", "to_k", "to_v"].map { own($0) }, input: channels, outputEach: channels,
            bias: false)
        selfOutput = try Linear(own("to_out")(0), input: channels, output: channels)
        textQuery = try Linear(cross("to_q"), input: channels, output: channels, bias: false)
        textKey = try Linear(cross("to_k"), input: text, output: channels, bias: false)
        textValue = try Linear(cross("to_v"), input: text, output: channels, bias: false)
        textOutput = try Linear(cross("to_out")(0), input: channels, output: channels)
        let feedForward = inner("ff")("net")
        feedForwardIn = try Linear(feedForward(0)("proj"), input: channels, output: 8 * channels, gated: true)
        feedForwardOut = try Linear(feedForward(2), input: 4 * channels, output: channels)
        guard isTemporal else {
            frequencies = nil
            return
        }
        alpha = try scope.tensor("alpha", [1]).values[0]
        frequencies = (
            try own("rotary_emb").tensor("freqs", [channels / 4]),
            try cross("rotary_emb").tensor("freqs", [channels / 4])
        )
        for part in [own, cross] { part("rotary_bias")("relative_attention_bias").ignore("weight") }
    }

    func project(text: Tensor) -> (keys: Tensor, values: Tensor) { (textKey(text), textValue(text)) }

    /// x may hold fewer videos than there are prompts (guidance copies that do not differ yet); the result then
    /// holds one for every prompt.
    package func callAsFunction(_ x: Tensor, _ pass: UNetPass) -> Tensor {
        let kept = min(max(alpha, 0), 1)
        // A weight of one returns the input whatever the transformer says.
        guard kept < 1 else { return x }
        let h = selfAttended(tokens(of: x), pass, height: x.shape[1])
        let copies = pass.text.batch * pass.frames / x.shape[0]
        let (input, result) = (x.tiled(copies), transformed(h.tiled(copies), pass))
        let y = projOut(result, residual: input.reshaped(result.shape)).reshaped(input.shape)
        return kept == 0 ? y : .mix(x, y, weight: kept)
    }

    /// Tokens after `proj_in`: x `[N, H, W, C]` to `[N, H·W, C]`.
    private func tokens(of x: Tensor) -> Tensor {
        projIn(norm(x).reshaped([x.shape[0], x.shape[1] * x.shape[2], x.shape[3]]))
    }

    /// `h + attn1(LN1(h))`.
    /// - Parameter height: rows of the images that the tokens are of.
    package func selfAttended(_ h: Tensor, _ pass: UNetPass, height: Int = 1) -> Tensor {
        selfOutput(selfAttention(norm1(h), pass, height: height), residual: h)
    }

    /// The text attention and the feed-forward network with their residuals.
    package func transformed(_ tokens: Tensor, _ pass: UNetPass) -> Tensor {
        let h = textOutput(textAttention(norm2(tokens), pass), residual: tokens)
        return feedForwardOut(feedForwardIn(norm3(h)), residual: h)
    }

    /// The results of the parts before their residual additions, in the order of the block, for parity tests.
    package func parts(_ x: Tensor, _ pass: UNetPass) -> [(name: String, tensor: Tensor)] {
        let tokens = tokens(of: x)
        let normalized = norm1(tokens)
        let first = selfOutput(selfAttention(normalized, pass, height: x.shape[1]))
        let second = textOutput(textAttention(norm2(tokens + first), pass))
        let third = feedForwardOut(feedForwardIn(norm3(tokens + first + second)))
        return [("norm1", normalized), ("attn1", first), ("attn2", second), ("ff", third)]
    }

    private func selfAttention(_ normalized: Tensor, _ pass: UNetPass, height: Int) -> Tensor {
        let (joint, width) = (selfQueryKeyValue(normalized), normalized.width)
        guard let frequencies else {
            var segments = [KeyValueSegment(joint, from: width)]
            if pass.conditioning.spatial {
                let firstFrames = joint.everyEntry(pass.frames)
                segments.append(KeyValueSegment(firstFrames, from: width, queriesPerEntry: pass.frames))
            }
            return attention(TokenColumns(joint, start: 0, width: width), segments, heads: heads)
        }
        let pixels = [height, normalized.shape[1] / height]
        let shape = [normalized.shape[0] / pass.frames, pass.frames] + pixels + [width]
        var parts = (0..<3).map { joint.columns($0 * width..<($0 + 1) * width).reshaped(shape) }
        for index in 0..<2 { parts[index] = rotatedByFrame(parts[index], frequencies: frequencies.own) }
        return temporalAttention(
            queries: parts[0], keys: parts[1], values: parts[2], heads: heads,
            window: pass.conditioning.temporal
        ).reshaped(normalized.shape)
    }

    /// Queries turn with their frame, text keys do not; all pixels share the prompt's keys and values.
    private func textAttention(_ normalized: Tensor, _ pass: UNetPass) -> Tensor {
        var queries = textQuery(normalized)
        if let frequencies {
            let byFrame = queries.reshaped([-1, pass.frames] + queries.shape.dropFirst())
            queries = rotatedByFrame(byFrame, frequencies: frequencies.text).reshaped(queries.shape)
        }
        let (keys, values) = pass.text.projections[index]
        let segment = KeyValueSegment(
            keys: TokenColumns(keys), values: TokenColumns(values), queriesPerEntry: pass.frames)
        return attention(TokenColumns(queries), [segment], heads: heads)
    }
}
