import Foundation
import Media

/// What came with each finished video, before the videos of several systems were gathered by sample.
///
/// A video without a prompt takes that of the sample's other videos, as long as they agree. Where they do not, every video
/// keeps its own. The same holds for input images, labels and reference videos.
package struct OwnInputs: Sendable {
    private struct Address: Hashable {
        var system: String
        var sample: String
        var number: Int
    }

    private var found: [Address: Sample] = [:]
    /// The inputs in which the videos of a sample disagree, by its id.
    package private(set) var differences: [String: Set<MetricInput>] = [:]

    private static let nouns: KeyValuePairs<MetricInput, String> = [
        .prompt: "prompts", .firstFrame: "input images", .objectLabel: "object labels",
        .sceneLabel: "scene labels", .realClip: "reference videos", .colorLabel: "colour labels",
        .relationshipLabel: "relationship labels", .styleLabel: "style labels", .actionLabel: "action labels",
    ]

    /// All videos as they were found, in no order.
    package var videos: [Sample] { Array(found.values) }

    mutating func add(_ video: Sample, system: String, sample: String, number: Int) {
        found[Address(system: system, sample: sample, number: number)] = video
    }

    /// - Parameter videos: by the id of their sample.
    mutating func findDifferences(among videos: [String: [Sample]]) {
        for (id, group) in videos where group.count > 1 {
            let inputs = Self.nouns.map(\.key).filter { input in
                Set(group.compactMap { Self.value(input, of: $0) }).count > 1
            }
            if !inputs.isEmpty { differences[id] = Set(inputs) }
        }
    }

    /// Files are compared by their contents.
    private static func value(_ input: MetricInput, of video: Sample) -> String? {
        func contents(_ path: String?) -> String? { path.map { (try? FileHash.of($0)) ?? $0 } }
        return switch input {
        case .prompt: video.prompt
        case .firstFrame: video.imageGuess == nil ? contents(video.image) : nil
        case .objectLabel: video.objects.isEmpty ? nil : video.objects.joined(separator: "\n")
        case .sceneLabel: video.scene
        case .realClip: contents(video.reference)
        case .colorLabel: video.labels?.color
        case .relationshipLabel: video.labels?.relationship
        case .styleLabel: video.labels?.style
        case .actionLabel: video.labels?.action
        case .cameraMovement, .referenceSet, .objectPair: nil
        }
    }

    /// Tells the reader of a report that systems were not given the same; nil if they were.
    func note(among samples: [Sample]) -> String? {
        let affected = samples.filter { differences[$0.id] != nil }
        guard let example = affected.first else { return nil }
        let inputs = Set(differences.values.joined())
        let nouns = Self.nouns.filter { inputs.contains($0.key) }.map(\.value).joined(separator: " and ")
        return "the \(nouns) differ between the videos of \(affected.count) of "
            + "\(CountText.text(samples.count, "sample")), such as “\(example.id)”; each video is scored with its own"
    }

    /// A video as it was found, with nothing from the other videos of its sample.
    package func video(of sample: String, system: String, number: Int) -> Sample? {
        found[Address(system: system, sample: sample, number: number)]
    }

    /// A sample as one of its videos has it, with that video's path.
    package func sample(_ shared: Sample, system: String, number: Int) -> Sample {
        guard let own = found[Address(system: system, sample: shared.id, number: number)] else {
            return shared
        }
        var sample = shared
        sample.video = own.video
        var labels = shared.labels ?? SemanticLabels()
        for input in differences[shared.id] ?? [] {
            switch input {
            case .prompt: sample.prompt = own.prompt
            case .firstFrame: sample.image = own.imageGuess == nil ? own.image : nil
            case .objectLabel: sample.objects = own.objects
            case .sceneLabel: sample.scene = own.scene
            case .realClip: sample.reference = own.reference
            case .colorLabel: labels.color = own.labels?.color
            case .relationshipLabel: labels.relationship = own.labels?.relationship
            case .styleLabel: labels.style = own.labels?.style
            case .actionLabel: labels.action = own.labels?.action
            case .cameraMovement, .referenceSet, .objectPair: break
            }
        }
        sample.labels = labels.nonEmpty
        return sample
    }
}

extension Sample {
    /// Fills the empty cells from another row of the same sample. A picture beside a video may be that video's own, and stays there.
    mutating func complete(by other: Sample) {
        if category == Manifest.defaultCategory { category = other.category }
        if prompt == nil {
            prompt = other.prompt
            promptSource = other.promptSource
            promptIssue = other.prompt == nil ? promptIssue ?? other.promptIssue : nil
        }
        if image == nil, other.imageGuess == nil { image = other.image }
        reference = reference ?? other.reference
        if objects.isEmpty { objects = other.objects }
        scene = scene ?? other.scene
        row.dimensions = row.dimensions ?? other.row.dimensions
        group = group ?? other.group
        labels = labels?.completed(by: other.labels) ?? other.labels
        if motion.isEmpty { motion = other.motion }
    }
}
