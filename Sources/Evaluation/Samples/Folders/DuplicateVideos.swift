import Files
import Foundation
import Hashing
import Media

/// Removes duplicate videos: one that a manifest lists twice, or that was saved as several files, such as `x.mp4` and
/// `x-audio.mp4`.
///
/// Two files of a folder are compared only if one name begins with the other, and one is removed only if their frames are equal.
/// A name that just adds a number, such as `x-1.mp4`, is taken for another seed and is not compared.
enum DuplicateVideos {
    /// Keeps the file with the shortest name and says which others hold the same frames.
    static func remove(from samples: inout [Sample], _ counts: inout FileCounts) {
        leaveOutRepeated(&samples, &counts)
        var copies: Set<Int> = []
        for (kept, copy) in candidates(samples) where !copies.contains(kept) && !copies.contains(copy) {
            // Files that cannot be read fail when they are scored.
            guard !haveDifferentInputs(samples[kept], samples[copy]), let first = samples[kept].video,
                let second = samples[copy].video,
                let areSame = compared(first, second, "has the frames of", VideoReader.haveSameFrames)
            else { continue }
            if areSame {
                copies.insert(copy)
                counts.dismiss(second, as: .duplicate)
                counts.note(.routine("\(first) and \(second) have the same frames and are counted once"))
            } else if lookAlike(first, second) {
                counts.note(
                    .changingAll(
                        "\(first) and \(second) look the same but are both counted",
                        brief: "videos that look the same are all counted"))
            }
        }
        samples = samples.indices.filter { !copies.contains($0) }.map { samples[$0] }
        if let (one, other) = inTwoFormats(samples), lookAlike(one, other) {
            counts.note(
                .changingAll(
                    "\(one) and \(other) look the same but are both counted; score one of the folders",
                    brief: "videos that look the same are all counted"))
        }
    }

    private static func lookAlike(_ one: String, _ other: String) -> Bool {
        compared(one, other, "looks like", VideoReader.lookAlike) == true
    }

    /// Compares two videos, and caches the answer by their hashes. Returns nil if either cannot be read.
    static func compared(
        _ one: String, _ other: String, _ question: String, _ answer: (String, String) throws -> Bool
    ) -> Bool? {
        try? FileDigests.current.fact(
            FileStamp(
                path: "\(one)?\(question) \(other)", text: "of \(FileHash.of(one)) \(FileHash.of(other))")
        ) { try answer(one, other) }
    }

    /// Removes the rows of a manifest that repeat an earlier row's file without giving it other inputs.
    private static func leaveOutRepeated(_ samples: inout [Sample], _ counts: inout FileCounts) {
        struct Row: Hashable {
            /// The path as bytes, because Swift strings treat both Unicode forms of é as equal.
            let file: [UInt8]
            let texts: [String?]
        }
        var rows: Set<Row> = []
        var firstListings: [[UInt8]: Sample] = [:]
        samples = samples.filter { sample in
            guard let video = sample.video else { return true }
            let row = Row(
                file: Array(video.utf8),
                texts: [sample.variant, sample.prompt, sample.image, sample.reference])
            let isDistinct = firstListings[row.file].map { haveDifferentInputs($0, sample) } ?? true
            if rows.insert(row).inserted, isDistinct {
                firstListings[row.file] = firstListings[row.file] ?? sample
                return true
            }
            counts.dismiss(video, as: nil)
            counts.note(.routine("\(video) is listed several times and counted once"))
            return false
        }
    }

    /// Whether a manifest gives two samples other models, prompts, input images or real clips.
    private static func haveDifferentInputs(_ one: Sample, _ other: Sample) -> Bool {
        func differ(_ field: KeyPath<Sample, String?>) -> Bool {
            guard let first = one[keyPath: field], let second = other[keyPath: field] else { return false }
            return first != second
        }
        return differ(\.variant) || differ(\.prompt) || differ(\.reference)
            || one.imageGuess == nil && other.imageGuess == nil && differ(\.image)
    }

    /// The first video that lies in two folders with different endings, as in `mp4/a.mp4` and `gif/a.gif`.
    private static func inTwoFormats(_ samples: [Sample]) -> (String, String)? {
        var known: [String: String] = [:]
        for video in samples.compactMap(\.video) {
            let name = video.fileName.withoutEnding
            guard let first = known[name] else {
                known[name] = video
                continue
            }
            let (one, other) = ((first as NSString).pathExtension, (video as NSString).pathExtension)
            if one != other, !other.isEmpty, first.parentFolder != video.parentFolder {
                return (first, video)
            }
        }
        return nil
    }

    /// Pairs of one folder in which one name begins with the other, the shorter one first.
    private static func candidates(_ samples: [Sample]) -> [(Int, Int)] {
        let stems = samples.map { sample in
            let path = sample.video ?? ""
            // Videos of one array, or moments of one video, are not copies of each other.
            return MediaPath(path).isWholeFile ? path.withoutEnding : path
        }
        // A file that is listed several times counts at its first position.
        var known: Set<[UInt8]> = []
        let firstListings = samples.indices.filter {
            known.insert(Array((samples[$0].video ?? "").utf8)).inserted
        }
        let indicesByStem = Dictionary(grouping: firstListings) { stems[$0] }
        return samples.indices.flatMap { index -> [(Int, Int)] in
            let stem = stems[index]
            let start = stem.lastIndex(of: "/").map { stem.index(after: $0) } ?? stem.startIndex
            let shorter = stem[start...].indices.dropFirst().filter { end in
                "-_ .(".contains(stem[end]) && Int(stem[stem.index(after: end)...]) == nil
            }.flatMap { indicesByStem[String(stem[..<$0])] ?? [] }
            return ((indicesByStem[stem] ?? []).filter { $0 < index } + shorter).map { ($0, index) }
        }
    }
}
