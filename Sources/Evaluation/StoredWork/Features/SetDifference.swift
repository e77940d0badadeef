import Analysis
import Benchmarks
import Metrics
import Planning
import Statistics

/// A difference in size, aspect ratio or length between a set of videos and its reference set. Such a difference changes
/// distribution metrics by itself, so reports warn of it.
package struct SetDifference {
    package var kind: ScoreFact.Kind
    package var caution: SetValue.Caution

    package static func all(of videos: [SetVideo], from real: [SetVideo]) -> [SetDifference] {
        func formats(_ set: [SetVideo]) -> [VideoHeader] {
            set.map(\.metadata).map {
                VideoHeader(
                    width: $0.width, height: $0.height, frames: $0.areImages == true ? nil : $0.frames)
            }.uniqued()
        }
        func sizes(_ formats: [VideoHeader]) -> String {
            let sizes = formats.map(\.size.description).uniqued()
            return sizes.count > 1 ? "\(sizes.count) sizes" : sizes.first ?? "no size"
        }
        func lengths(_ formats: [VideoHeader]) -> String? {
            let lengths = formats.compactMap(\.frames)
            guard let shortest = lengths.min(), let longest = lengths.max() else { return nil }
            return shortest == longest ? CountText.text(longest, "frame") : "\(shortest) to \(longest) frames"
        }
        let videoFormats = formats(videos)
        let referenceFormats = formats(real)

        var differences: [SetDifference] = []
        if Set(videoFormats.map(\.size)) != Set(referenceFormats.map(\.size)) {
            var text =
                "videos of \(sizes(videoFormats)) are compared with videos of \(sizes(referenceFormats))"
            let isOtherShape = referenceFormats.contains {
                videoFormats.map(\.size).allSatisfy($0.size.hasOtherShape)
            }
            if isOtherShape {
                text += "; the references have another shape, and are not cropped to match"
            }
            differences.append(
                SetDifference(
                    kind: .otherReferenceSize(isOtherShape: isOtherShape),
                    caution: .init("Sizes differ", text)))
        }
        if let videoLengths = lengths(videoFormats), let referenceLengths = lengths(referenceFormats),
            videoLengths != referenceLengths
        {
            let text = "videos of \(videoLengths) are compared with references of \(referenceLengths)"
            differences.append(
                SetDifference(kind: .otherReferenceLength, caution: .init("Lengths differ", text)))
        }
        return differences
    }
}
