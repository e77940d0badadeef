import Checkpoints
import Foundation
import Media
import Networks
import Tensor

/// Whether UMT recognises the labelled action, a class of Kinetics-400.
///
/// 1 if the class has one of the five largest logits and their sigmoid, rounded to four decimals, is at least 0.85.
/// Range: 0 or 1, higher is better.
/// Source: VBench, human_action. Differs: a label that is no class is skipped instead of scoring 0.
package struct HumanAction: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "human_action", version: 1, family: .text, title: "Human action", range: 0...1,
        direction: .higher, inputs: [.actionLabel], features: [.umtLogits, .actionClass],
        source: "VBench human_action; Unmasked Teacher (arXiv 2303.16058)", isRate: true
    ).withTraits(margin: .points(8))

    package var extractors: [ExtractorRegistration] { [.umt, .actionClasses] }

    /// Parts: `probability` of the labelled class, and its `rank` among all classes from 1.
    /// - Throws: `MetricError.missingInput` without a label, `.leftOut` for one that is no class.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        let index = Int(try clip.prompt(.actionClass).values[0])
        guard index >= 0 else {
            throw MetricError.leftOut(
                metric: descriptor.id,
                reason: "the action “\(clip.labels.semantic.action ?? "")” is no class of Kinetics-400")
        }
        let logits = try clip.frames(.umtLogits).values
        // The demo network has fewer classes than the list.
        let logit = logits[index % logits.count]
        let probability = Double(1 / (1 + exp(-logit)))
        let rank = 1 + logits.count { $0 > logit }
        let isRecognised = rank <= 5 && (probability * 10_000).rounded(.toNearestOrEven) >= 8500
        return VideoScore(
            value: isRecognised ? 1 : 0, parts: ["probability": [probability], "rank": [Double(rank)]])
    }
}

extension FeatureKey {
    /// UMT's logits of 16 frames spread over the video, `[1, 400]`.
    package static let umtLogits = FeatureKey(extractor: UMT.name, preprocessing: "logits_16")
    /// The position of the action label among UMT's classes, or -1, `[1, 1]`.
    package static let actionClass = FeatureKey(extractor: "umt_classes", preprocessing: "text_class")
}

extension ExtractorRegistration {
    static let umt = ExtractorRegistration(
        UMT.name, frames: [.umtLogits], work: 300, operations: .video(2.86e12), published: UMTConfig(),
        demo: .demo
    ) { config, weights, _, onForward in
        let network = try UMT.load(config, from: weights)
        let prepare = Preprocessing.umt(side: config.imageSize)
        return NetworkFeatures { _, clip in
            ChosenFramesAccumulator(config.frames, of: clip) { frames in
                onForward(1)
                let input = prepare(frames)
                return [.umtLogits: try network(input.reshaped([1] + input.shape))]
            }
        }
    }

    static let actionClasses = ExtractorRegistration(
        dataFile: FeatureKey.actionClass.extractor, prompts: [.actionClass]
    ) { file in
        let classes = try file.map(ActionClasses.init)
        return NetworkFeatures(prompt: { label in
            // Without the list, the network is random, too: any class will do that is always the same.
            let index = classes?.index(of: label) ?? label.lowercased().utf8.reduce(0) { $0 + Int($1) }
            return Tensor([1, 1], [Float(index)])
        }) { _, _ in ConstantFeatures([:]) }
    }
}

/// UMT's classes, whose order is not the alphabetical one of other Kinetics-400 networks.
private struct ActionClasses {
    private var indices: [String: Int] = [:]

    init(_ file: DataFile) throws {
        for line in (file.text ?? "").split(whereSeparator: \.isNewline) {
            let fields = line.split(separator: "\t")
            guard fields.count == 2, let index = Int(fields[1]), (0..<UMTConfig().classes).contains(index)
            else {
                throw file.malformed(expected: "lines with a class, a tab and its index", found: line)
            }
            indices[fields[0].lowercased()] = index
        }
    }

    /// -1 for an unknown label.
    func index(of label: String) -> Int { indices[label.lowercased()] ?? -1 }
}
