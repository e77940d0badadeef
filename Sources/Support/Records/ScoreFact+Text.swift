import Foundation

/// The words for each kind of fact, as caveats print them.
extension ScoreFact.Kind {
    /// Returns the fact as a clause, without a capital or a full stop.
    ///
    /// - Parameter owners: words such as ` of “SEINE”`, or an empty string if the fact holds for all variants.
    package func text(owners: String = "") -> String {
        func number(_ value: Double) -> String { String(format: "%.4g", value) }
        switch self {
        case .alteredDataset: return "this is an incomplete or altered copy of the dataset"
        case .subset(let samples, let total):
            return "only \(samples) of \(CountText.text(total, "sample")) \(samples == 1 ? "is" : "are") used"
        case .withoutPrompts(let samples, let total):
            return
                "\(samples) of \(CountText.text(total, "sample")) \(samples == 1 ? "has" : "have") no prompt"
        case .filesWithoutRow(let count, let examples):
            return Self.skipped(count, "file has no row and is", "files have no row and are", examples)
        case .otherArrays(let count, let examples):
            return Self.skipped(count, "array is no video and is", "arrays are no videos and are", examples)
        case .missedInputs: return "no video\(owners) starts from its input image"
        case .condition(let text): return owners.isEmpty ? text : "\(text) (videos\(owners))"
        case .toyNetworks:
            return
                "scored with demo networks, which know only toy scenes; their scores of other pictures mean nothing"
        case .standIn(let model): return model.caveat
        case .emptyAblation:
            return
                "the small model is built not to depend on its components, so this ablation says nothing about them"
        case .shortReferences(let videos, let total):
            return
                "\(videos) of \(CountText.text(total, "real video")) \(videos == 1 ? "is" : "are") too short for the reference clips\(owners)"
        case .wrongStart: return "some videos\(owners) do not start from their input images"
        case .assumedRate(let rate): return "\(number(rate)) fps is assumed for videos\(owners)"
        case .unseenFrames(let count):
            return "only the first \(count) frames of much longer videos\(owners) are read"
        case .assumedStride(let stride):
            return "stride \(number(stride)) is assumed for the reference clips\(owners)"
        case .assumedCut:
            return
                "real videos that are only as long as the generated ones are assumed to be cut already, and are "
                + "read at stride 1"
        case .otherStride(let stride):
            return
                "the videos\(owners) have stride \(number(stride)), so their reference clips show other moments"
        case .otherWindow(let videos, let checked):
            return
                "\(videos) of \(CountText.text(checked, "first frame"))\(owners) do not match their reference clips"
        case .otherInputFrame(let samples):
            return
                "in \(CountText.text(samples, "sample")), the input image is not the frame at which the reference clip starts"
        case .frameOptions(let words): return "frames\(owners) were selected with \(words)"
        case .pairedByTime: return "frames\(owners) are paired with their references by time"
        case .pairedByIndex:
            return "frames\(owners) are paired by number, although the references may have another frame rate"
        case .croppedReferences: return "the references are cropped to the shape of the videos\(owners)"
        case .separateReferences(let videos):
            return "compared with a separate set of \(CountText.text(videos, "reference video"))"
        case .unusedReferences(let videos):
            return "\(CountText.text(videos, "reference video")) could not be used"
        case .otherReferenceSize(let isOtherShape):
            return "the references have another \(isOtherShape ? "shape" : "size") than the videos\(owners)"
        case .otherReferenceLength: return "the references have another length than the videos\(owners)"
        case .otherReferenceRate: return "the references have another frame rate than the videos\(owners)"
        }
    }

    private static func skipped(_ count: Int, _ one: String, _ several: String, _ examples: [String])
        -> String
    {
        let listed = examples + (count > examples.count ? ["…"] : [])
        return "\(CountText.text(count, one, several)) skipped: \(listed.joined(separator: ", "))"
    }
}
