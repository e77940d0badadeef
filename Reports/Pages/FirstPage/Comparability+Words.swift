import Analysis
import Foundation

/// Says in words whether our numbers can be compared with published ones, and why not.
extension Comparability {
    private enum Topic: String, CaseIterable { case results, weights, samples, `protocol` }

    private struct Reason {
        var topic: Topic
        var text: String

        init(_ topic: Topic, _ text: String) {
            self.topic = topic
            self.text = text
        }
    }

    private func reasons(about topic: Topic) -> [String] {
        obstacles.map(Self.reason).filter { $0.topic == topic }.map(\.text).uniqued()
    }

    /// - Parameters:
    ///   - source: such as `the paper`.
    ///   - previous: the comparability of the table above, whose list of settings is not repeated.
    func line(against source: String, after previous: Comparability? = nil) -> [Span] {
        guard !isComparable else {
            let proviso =
                hasUnverifiedWeights ? " Some weights could not be verified against a known hash." : ""
            return [
                .strong("Comparable with \(source):"),
                .text(
                    " official weights, all samples, and the protocol as far as it is published." + proviso),
            ]
        }

        let sentences = Topic.allCases.compactMap { topic -> String? in
            var texts = reasons(about: topic)
            if texts.count > 2, texts == previous?.reasons(about: topic) {
                texts = ["the same deviations as above"]
            }
            return texts.isEmpty ? nil : " \(topic.rawValue.withCapital): \(texts.joined(separator: "; "))."
        }
        return [.strong("Not comparable with \(source)."), .text(sentences.joined())]
    }

    private static func reason(_ obstacle: Obstacle) -> Reason {
        switch obstacle {
        case .status(let status): Reason(.results, status.label)
        case .weights: Reason(.weights, "not the official ones")
        case .samples(let found, let published, let testSet):
            Reason(.samples, "\(found) instead of \(published) from \(testSet)")
        case .setSize(let found, let published):
            Reason(.samples, "\(found) videos instead of \(published), so use one seed")
        case .missingVideos: Reason(.samples, "some videos are missing")
        case .otherSamples: Reason(.samples, "not VBench's")
        case .alteredDataset: Reason(.protocol, "an incomplete or altered copy of the dataset")
        case .setting(let name, let found, let published):
            Reason(
                .protocol, "\(name) \(Phrase.abridged(found))" + (published.map { " instead of \($0)" } ?? "")
            )
        case .frameOptions(let options): Reason(.protocol, "scored with \(options)")
        case .otherReferences: Reason(.protocol, "other reference videos")
        case .flickerOfAllVideos: Reason(.protocol, "flickering counts all videos, not only static ones")
        }
    }
}
