import Foundation
import Hashing

/// Reads all float arrays of one model, or of one set of references, in one range.
///
/// A single array cannot tell it: a bright video in −1…1 looks like one in 0…1. An array that would be misread on its own gets the
/// range in its path. So every reader sees the same pixels, and its hash differs from that of the misread video.
package struct ArrayRanges {
    enum Evidence: String, Codable {
        case provesSigned
        /// A few values are a little below 0, as a decoder without clamping leaves them in 0…1 too.
        case suggestsSigned
        /// Many values are a little below 0: a bright video in −1…1, or a dark one in 0…1.
        case unclear
        case fitsUnit
        /// No array of small floats, or one that cannot be read and fails by itself.
        case other
    }

    /// By file, for those whose own values would give another range.
    private var corrections: [String: FloatRange] = [:]

    /// Cost: reads each array of floats once for each state of its file.
    package init(of paths: [String]) {
        let arrays = paths.filter { $0.lowercased().contains(".np") }.map(MediaPath.init)
        let files = Set(arrays.filter { $0.range == nil }.map(\.file))
        guard files.count > 1 else { return }

        let filesByEvidence = Dictionary(grouping: files, by: Self.evidence)
        func correct(_ evidence: Evidence, to range: FloatRange) {
            for file in filesByEvidence[evidence, default: []] { corrections[file] = range }
        }
        if filesByEvidence[.provesSigned] != nil {
            correct(.fitsUnit, to: .signed)
            correct(.unclear, to: .signed)
        } else if filesByEvidence[.fitsUnit] != nil {
            correct(.suggestsSigned, to: .unit)
        }
    }

    /// The path to read a video from.
    package func applied(to path: String) -> String {
        guard !corrections.isEmpty else { return path }
        let media = MediaPath(path)
        guard media.range == nil, let range = corrections[media.file] else { return path }
        return media.path(withRange: range)
    }

    private static func evidence(ofFile path: String) -> Evidence {
        guard let stamp = FileStamp(path: path) else { return .other }
        let question = FileStamp(path: "\(stamp.path)?range of floats", text: stamp.text)
        let evidence = try? FileDigests.current.fact(question) { () -> Evidence in
            let signature = try FileSignature(path: path)
            guard signature == .numpy || signature == .zip else { return .other }
            let file = try ArrayFile(path: path)
            return try file.element.isFloat ? file.values().evidence : .other
        }
        return evidence ?? .other
    }
}
