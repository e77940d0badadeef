import Foundation
import Media

/// Folders of finished videos as models of a test set. The files stay where they are.
package struct SuiteVideos {
    package struct Variant {
        package var system: ImportedSystem
        package var label: VariantLabel
    }

    package private(set) var variants: [Variant] = []
    /// What was guessed, and which files are not used.
    package private(set) var notes: [String] = []

    /// - Parameter words: folders and patterns, as `score` takes them.
    /// - Throws: `SuiteError` if a variant has no video of these samples.
    package init(_ words: [String], of samples: [Sample], by choice: SampleMatching.Choice?) throws {
        guard let found = try VariantFolders(words, options: InputOptions(), isAlwaysModel: true) else {
            throw SuiteError.unreadable(
                file: words.joined(separator: ", "), reason: "expected folders or patterns")
        }
        notes = found.counts.notes
        let matcher = VideoMatcher(samples)
        let rule = choice.flatMap { VideoMatch.Rule(rawValue: $0.rawValue) } ?? .automatic
        let sets = try found.variants.map {
            try VideoSet($0, prompts: nil, images: nil, by: choice, options: InputOptions()).samples
        }
        try found.requireOneModel(forEachOf: sets)
        for (variant, videos) in zip(found.variants, sets) {
            let source = variant.parts.count == 1 ? variant.parts[0].path : variant.name
            let matched = try matcher.places(
                of: videos.map { $0.matchingNames[0].text }, by: rule, source: source)
            notes += [matched.note].compactMap(\.self)
            let system = try system(variant.name, videos, matched.0)
            variants.append(Variant(system: system, label: variant.label))
        }
    }

    private mutating func system(
        _ name: String, _ videos: [Sample], _ places: [Result<VideoMatcher.Place, VideoMatch.Stray>]
    ) throws -> ImportedSystem {
        var matched: [ImportedSystem.Video] = []
        var strays: [String] = []
        for (file, place) in zip(videos.map { $0.video ?? "" }, places) {
            guard case .success(let place) = place else {
                strays.append(file)
                continue
            }
            // A file that cannot be read fails by itself, when it is scored.
            let hash = (try? FileHash.of(file)) ?? ""
            matched.append(.init(sample: place.sample, index: place.index ?? 0, file: file, sha256: hash))
        }
        if let twins = matched.twins(by: { "\($0.sample)\n\($0.index)" }).first {
            throw SuiteError.unmatched(
                "\(twins[0].file) and \(twins[1].file) are the same video of “\(twins[0].sample)”; keep one, or use a "
                    + "pattern with the field {seed}")
        }
        if let example = strays.first {
            notes.append(
                "\(name): \(CountText.text(strays.count, "video has", "videos have")) no sample in this test set, such as \(example)"
            )
        }
        return ImportedSystem(name: name, suite: "", suiteHash: "", videos: matched)
    }
}
