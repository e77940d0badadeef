import Checkpoints
import Foundation
import Tensor

/// Proposes boxes that may contain an object.
///
/// For every cell of every level of the feature pyramid, it predicts a *heat*, the probability that an object is centred there,
/// and the distances to the four sides of its box. All levels share the layers, but each scales the distances by its own factor.
/// Shapes: maps `[B, H, W, C]`, finest first, to a list of proposals for each image, best first.
/// Source: Zhou et al. 2021 (arXiv 2103.07461), CenterNet2, without classes.
struct ProposalHead: Sendable {
    /// A proposal and its score, the square root of its heat.
    struct Proposal: Sendable, Hashable {
        let box: Box
        let score: Float
    }

    private let tower: [(convolution: Convolution2D, norm: GroupNorm)]
    /// Heat and the four distances as one convolution.
    private let output: Convolution2D
    private let scales: [Float]
    private let config: GRiTConfig

    init(_ scope: WeightScope, _ config: GRiTConfig, levels: Int) throws {
        self.config = config
        let width = config.pyramidWidth
        tower = try (0..<config.proposalConvolutions).map { index in
            // Every third entry of the reference's list is an activation.
            let place = scope("bbox_tower")
            return (
                try Convolution2D(place(3 * index), input: width, output: width),
                try GroupNorm(
                    place(3 * index + 1), groups: config.proposalGroups, channels: width, epsilon: 1e-5)
            )
        }
        let (heat, distances) = (scope("agn_hm"), scope("bbox_pred"))
        output = Convolution2D(
            weight: .stacked([
                try heat.tensor("weight", [1, width, 3, 3]),
                try distances.tensor("weight", [4, width, 3, 3]),
            ]),
            bias: .stacked([try heat.tensor("bias", [1]), try distances.tensor("bias", [4])]),
            padding: .all(1))
        scales = try (0..<levels).map { try scope("scales")($0).tensor("scale", [1]).values[0] }
    }

    /// The heat before its sigmoid and the four distances, in strides, of every level: `[B, H, W, 5]`.
    func outputs(_ maps: [Tensor], trace: Trace? = nil) -> [Tensor] {
        maps.enumerated().map { index, map in
            let result = output(
                tower.reduce(map) { x, layer in layer.norm(layer.convolution(x), activation: .relu) })
            let heat = result.columns(0..<1)
            let distances = (result.columns(1..<5) * scales[index]).activated(.relu)
            trace?.recordImages("prop.heatmap\(index)", heat)
            trace?.recordImages("prop.reg\(index)", distances)
            return .joined(heat, distances)
        }
    }

    /// The proposals of every image, from the results of `outputs`.
    func callAsFunction(_ outputs: [Tensor], strides: [Int]) throws -> [[Proposal]] {
        try (0..<outputs[0].shape[0]).map { image in
            selected(
                try zip(outputs, strides).flatMap { output, stride in
                    try candidates(output[image..<image + 1], stride: stride)
                })
        }
    }

    /// The boxes of the cells with the highest heat in one level of one image. Their order is deterministic, but not always by
    /// heat.
    private func candidates(_ output: Tensor, stride: Int) throws -> [Proposal] {
        guard output.isFinite else {
            throw GRiT.notFinite("proposals that are not numbers; the image or the weights hold such values")
        }
        let (width, threshold) = (output.shape[2], config.proposalThreshold)
        var found: [Proposal] = []
        output.withElements { elements in
            // Each cell has the logit of its heat, followed by four distances.
            let valuesPerCell = 5
            for cell in 0..<elements.count / valuesPerCell {
                let start = cell * valuesPerCell
                let heat = 1 / (1 + exp(-elements[start]))
                guard heat > threshold else { continue }
                found.append(
                    Proposal(
                        box: Self.box(
                            Array(elements[start + 1..<start + valuesPerCell]), row: cell / width,
                            column: cell % width, stride: stride),
                        score: heat.squareRoot()))
            }
        }
        guard found.count > config.proposalsPerLevel else { return found }
        return Suppression.descending(found.map(\.score)).prefix(config.proposalsPerLevel)
            .map { found[$0] }
    }

    /// The box of a cell from its distances left, top, right, bottom in strides. Its sides are at least 0.01 pixels long.
    private static func box(_ distances: [Float], row: Int, column: Int, stride: Int) -> Box {
        let (x, y, step) = (
            Float(column * stride + stride / 2), Float(row * stride + stride / 2), Float(stride)
        )
        let (left, top) = (x - distances[0] * step, y - distances[1] * step)
        return Box(
            left: left, top: top, right: max(x + distances[2] * step, left + 0.01),
            bottom: max(y + distances[3] * step, top + 0.01))
    }

    /// The best `config.proposals` boxes after non-maximum suppression, and any further ones that tie with the last of them.
    private func selected(_ candidates: [Proposal]) -> [Proposal] {
        let scores = candidates.map(\.score)
        let kept = Suppression.kept(
            candidates.map(\.box.corners), scores: scores, threshold: config.proposalOverlap)
        guard kept.count > config.proposals else { return kept.map { candidates[$0] } }
        let least = scores[kept[config.proposals - 1]]
        return kept.filter { scores[$0] >= least }.map { candidates[$0] }
    }
}

/// Refines boxes in stages and tells how sure it is that each holds an object.
///
/// A stage pools its boxes, and from two hidden layers predicts object against background and how the box moves.
/// Source: Cai and Vasconcelos 2018, Cascade R-CNN, without classes.
struct CascadeHead: Sendable {
    private struct Stage: Sendable {
        /// The pooled features as one patch: a product over all of its cells.
        let fc1: Convolution2D
        let fc2: Linear
        let scores: Linear
        let box1: Linear
        let box2: Linear
        let deltas: BoxDeltas
        private let graph = DeviceGraph(capacity: 1)

        init(_ scope: WeightScope, _ config: GRiTConfig, stage: Int) throws {
            let (cells, width, hidden) = (config.poolSize, config.pyramidWidth, config.boxWidth)
            let (head, predictor) = (scope("box_head")(stage), scope("box_predictor")(stage))
            let weight = try head("fc1").tensor("weight", [hidden, width * cells * cells])
            fc1 = Convolution2D(
                weight: weight.reshaped([hidden, width, cells, cells]),
                bias: try head("fc1").tensor("bias", [hidden]), padding: .all(0))
            fc2 = try Linear(head("fc2"), input: hidden, output: hidden)
            scores = try Linear(predictor("cls_score"), input: hidden, output: 2)
            box1 = try Linear(predictor("bbox_pred")(0), input: hidden, output: hidden)
            box2 = try Linear(predictor("bbox_pred")(2), input: hidden, output: 4)
            let weights = config.cascadeWeights[stage]
            deltas = BoxDeltas(weights: SIMD4(weights[0], weights[1], weights[2], weights[3]))
        }

        /// Logits `[N, 2]` and moves `[N, 4]` of boxes with the features `[N, s, s, C]`.
        func callAsFunction(_ pooled: Tensor) throws -> (logits: Tensor, moves: Tensor) {
            let outputs = try graph([pooled], batch: 64) { inputs in
                let hidden = fc2(
                    fc1(inputs[0], activation: .relu).reshaped([-1, fc2.inputWidth]), activation: .relu)
                return [scores(hidden), box2(box1(hidden, activation: .relu))]
            }
            return (outputs[0], outputs[1])
        }
    }

    /// A box after the last stage, not clipped, and the mean probability of an object over the stages.
    struct Refined: Sendable {
        let box: Box
        let probability: Float
    }

    private let stages: [Stage]
    private let poolSize: Int
    private let assignment: PyramidAssignment

    init(_ scope: WeightScope, _ config: GRiTConfig, assignment: PyramidAssignment) throws {
        stages = try config.cascadeWeights.indices.map { try Stage(scope, config, stage: $0) }
        poolSize = config.poolSize
        self.assignment = assignment
    }

    /// The boxes of one image through all stages; between stages they are clipped to the image.
    func callAsFunction(
        _ boxes: [Box], image: Int, pyramid: [PyramidLevel], size: (width: Int, height: Int),
        trace: Trace? = nil
    ) throws -> [Refined] {
        guard !boxes.isEmpty else { return [] }
        var boxes = boxes
        var probabilities = [Float](repeating: 0, count: boxes.count)
        for (index, stage) in stages.enumerated() {
            if index > 0 { boxes = boxes.map { $0.clipped(width: size.width, height: size.height) } }
            let regions = boxes.map { Region(box: $0.corners, level: assignment.index(of: $0), image: image) }
            let pooled = regionAlign(regions, in: pyramid, bins: poolSize)
            if index == 0 { trace?.recordImages("roi.pool\(poolSize)", pooled) }
            let (logits, moves) = try stage(pooled)
            for box in boxes.indices {
                let (object, background) = (logits.pointer[2 * box], logits.pointer[2 * box + 1])
                probabilities[box] += 1 / (1 + exp(background - object))
                let move = moves.pointer + 4 * box
                boxes[box] = stage.deltas.applied(SIMD4(move[0], move[1], move[2], move[3]), to: boxes[box])
            }
            withExtendedLifetime((logits, moves)) {}
            trace?.record("roi.stage\(index).logits", logits)
            trace?.record("roi.stage\(index).deltas", moves)
            trace?.record("roi.stage\(index).boxes", Tensor([boxes.count, 4], boxes.flatMap(\.coordinates)))
        }
        return zip(boxes, probabilities).map {
            Refined(box: $0, probability: $1 / Float(stages.count))
        }
    }
}

/// An axis-aligned rectangle in pixels, left and top inclusive, right and bottom exclusive.
package struct Box: Sendable, Hashable, Codable {
    package var left, top, right, bottom: Float

    package init(left: Float, top: Float, right: Float, bottom: Float) {
        (self.left, self.top, self.right, self.bottom) = (left, top, right, bottom)
    }

    init(_ coordinates: some Collection<Float>) {
        let values = Array(coordinates)
        precondition(values.count == 4, "\(values.count) coordinates of a box")
        self.init(left: values[0], top: values[1], right: values[2], bottom: values[3])
    }

    package var width: Float { right - left }
    package var height: Float { bottom - top }
    package var isEmpty: Bool { !(width > 0 && height > 0) }
    var isFinite: Bool { coordinates.allSatisfy(\.isFinite) }

    package var coordinates: [Float] { [left, top, right, bottom] }
    package var corners: SIMD4<Float> { SIMD4(left, top, right, bottom) }

    package func clipped(width: Int, height: Int) -> Box {
        func within(_ value: Float, _ extent: Int) -> Float { min(max(value, 0), Float(extent)) }
        return Box(
            left: within(left, width), top: within(top, height), right: within(right, width),
            bottom: within(bottom, height))
    }
}

/// Applies the output of a box regression to boxes.
///
/// With the box's centre c and size s, and deltas divided by the weights: c' = c + d · s, s' = s · e^d, where d of
/// the size is at most ln(1000 / 16).
/// Source: Girshick 2015, Fast R-CNN, in detectron2's form (no +1 on sizes).
package struct BoxDeltas: Sendable, Hashable {
    /// Divisors of dx, dy, dw, dh.
    package let weights: SIMD4<Float>

    private static let largest = Float(log(1000.0 / 16))

    package init(weights: SIMD4<Float>) { self.weights = weights }

    package func applied(_ deltas: SIMD4<Float>, to box: Box) -> Box {
        let scaled = deltas / weights
        let (width, height) = (box.width, box.height)
        let centreX = scaled[0] * width + (box.left + 0.5 * width)
        let centreY = scaled[1] * height + (box.top + 0.5 * height)
        let halfWidth = 0.5 * (exp(min(scaled[2], Self.largest)) * width)
        let halfHeight = 0.5 * (exp(min(scaled[3], Self.largest)) * height)
        return Box(
            left: centreX - halfWidth, top: centreY - halfHeight, right: centreX + halfWidth,
            bottom: centreY + halfHeight)
    }
}

/// Assigns boxes to levels of a feature pyramid: large boxes to coarse levels.
///
/// `clamp(⌊canonicalLevel + log₂(√area / canonicalSize + 1e-8)⌋, finest, coarsest)`, where level l has stride 2^l.
/// Source: Lin et al. 2017, Feature Pyramid Networks, as detectron2 assigns.
package struct PyramidAssignment: Sendable, Hashable {
    package let finest: Int
    package let coarsest: Int
    private static let (canonicalSize, canonicalLevel): (Float, Int) = (224, 4)

    package init(finest: Int, coarsest: Int) { (self.finest, self.coarsest) = (finest, coarsest) }

    /// Index of the pyramid level for a box, 0 for the finest. Boxes without area belong to the finest level.
    package func index(of box: Box) -> Int {
        let size = (box.width * box.height).squareRoot()
        let level = Float(Self.canonicalLevel) + log2(size / Self.canonicalSize + 1e-8)
        guard level >= Float(finest) else { return 0 }
        return Int(min(level.rounded(.down), Float(coarsest))) - finest
    }
}
