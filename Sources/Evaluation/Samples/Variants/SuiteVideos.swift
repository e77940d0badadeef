import Files
import Foundation
import Media

/// Folders of finished videos as models of a test set. The files stay where they are.
///
/// Seeds are read and numbered as for videos without a test set. The test set settles what the names leave open: `run0/cat` and
/// `run1/cat` are two samples if it has both, and seeds if it has `cat`.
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
        let models = try found.variants.map {
            SystemFolder(
                name: $0.name, isNamed: true,
                given: try VideoSet($0, prompts: nil, images: nil, by: choice, options: InputOptions()),
                pattern: FieldPattern($0.source)?.text)
        }
        try found.requireOneModel(forEachOf: models.map(\.videos))
        let matches = try zip(found.variants, models).map { variant, model in
            try Match(
                model, at: variant.parts.count == 1 ? variant.parts[0].path : variant.name, with: samples,
                by: choice)
        }

        var sampleNumbers = Numbering<String>()
        let seeds = SeedNumbers(
            matches.map { match in
                match.videos.map { .init(sample: sampleNumbers.number(of: $0.sample), seed: $0.seed) }
            })
        for (variant, (match, numbers)) in zip(found.variants, zip(matches, seeds.numbers)) {
            // A file that cannot be read fails by itself, when it is scored.
            let videos = zip(match.videos, numbers).map {
                ImportedSystem.Video(
                    sample: $0.sample, index: $1, file: $0.file, sha256: (try? FileHash.of($0.file)) ?? "")
            }
            let system = ImportedSystem(name: variant.name, suite: "", suiteHash: "", videos: videos)
            variants.append(Variant(system: system, label: variant.label))
        }
        let guess = SeedNote(models, matches.map { $0.guessed ?? SeedReading([]) })
        notes += matches.flatMap(\.notes)
        notes += [guess?.textForTestSet, seeds.note(on: models.map(\.name))].compactMap(\.self)
    }
}

/// The videos of one model that belong to a test set.
private struct Match {
    struct Video {
        var file: String
        var sample: String
        var seed: Int?
    }

    private(set) var videos: [Video] = []
    private(set) var notes: [String] = []
    /// nil if the names fit the test set as they are.
    private(set) var guessed: SeedReading?

    init(_ model: SystemFolder, at source: String, with samples: [Sample], by choice: SampleMatching.Choice?)
        throws
    {
        let matcher = VideoMatcher(samples)
        let rule = choice.flatMap { VideoMatch.Rule(rawValue: $0.rawValue) } ?? .automatic
        let names = model.videos.map { $0.matchingNames[0].text }
        let matched: ([Result<VideoMatcher.Place, VideoMatch.Stray>], note: String?)
        do {
            matched = try matcher.places(of: names, by: rule, source: source)
        } catch {
            let reading = SeedReading(model)
            guard reading.guess != nil,
                let asSeeds = try? matcher.places(
                    of: names, spelled: reading.spelledNames, by: rule, source: source)
            else { throw error }
            matched = asSeeds
            guessed = reading
        }
        notes = [matched.note].compactMap(\.self)

        var strays: [String] = []
        for (file, place) in zip(model.videos.map { $0.video ?? "" }, matched.0) {
            switch place {
            case .success(let place):
                videos.append(Video(file: file, sample: place.sample, seed: place.index))
            case .failure: strays.append(file)
            }
        }
        guard let example = strays.first else { return }
        notes.append(
            "\(model.name): \(CountText.text(strays.count, "video has", "videos have")) no sample in this test set, such as \(example)"
        )
    }
}
