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
        /// All its videos, also those without a sample.
        package var rows: [VideoTable.Row]
        /// Why the names of its videos fit no sample. Their first frames may still do so.
        package var failure: SuiteError?
    }

    package private(set) var variants: [Variant] = []
    /// What was guessed, and which files are not used.
    package private(set) var notes: [String] = []

    /// - Parameter words: folders, manifests and patterns, as `score` takes them.
    package init(_ words: [String], of samples: [Sample], by choice: SampleMatching.Choice?) throws {
        guard let found = try VariantFolders(words, options: InputOptions(), isAlwaysModel: true) else {
            throw SuiteError.unreadable(
                file: words.joined(separator: ", "), reason: "expected folders or patterns")
        }
        notes = found.counts.notes
        let sets = try found.variants.map { try VideoSet($0, given: InputSamples(by: choice)) }
        try found.requireOneModel(forEachOf: sets.map(\.samples))
        for (variant, set) in zip(found.variants, sets) where ManifestText.isTable(variant.source) {
            notes += set.counts.notes
        }
        let models = try SystemFolder.models(of: found, sets)
        let rule = choice.flatMap { VideoMatch.Rule(rawValue: $0.rawValue) } ?? .automatic
        let matcher = VideoMatcher(samples)
        var sampleNumbers = Numbering<String>()
        var places: [[SampleMatching.Place]] = []
        var readings: [SeedReading] = []
        for model in models {
            var variant = Variant(
                system: ImportedSystem(name: model.name, suite: "", suiteHash: "", videos: []),
                label: model.label,
                rows: model.videos.map {
                    .init(unmatched: $0.video ?? "", model: model.name, label: model.label)
                })
            let source =
                found.variants.first { $0.name == model.name && $0.parts.count == 1 }?.parts[0].path
                ?? model.name
            var placed = VideoMatcher.Placed(places: [])
            do {
                placed = try matcher.place(model, by: rule, source: source)
            } catch let error as SuiteError {
                variant.failure = error
            }

            let ignoresSeeds = model.hasIncidentalSeeds
            var own: [SampleMatching.Place] = []
            for case (let index, .success(let place)) in placed.places.enumerated() {
                variant.rows[index].sample.link(.sample, to: place.sample, place.origin)
                let seed = ignoresSeeds && place.origin == .stated ? nil : place.index
                own.append(.init(sample: sampleNumbers.number(of: place.sample), seed: seed))
            }
            if own.isEmpty, variant.failure == nil {
                variant.failure = .nothingMatches(
                    file: source, what: "video", names: samples.prefix(3).map(\.id))
            }
            notes += [
                placed.note, matcher.note(onUnusedInputsOf: model, placed), Self.note(onStraysOf: variant),
            ].compactMap(\.self)
            variants.append(variant)
            places.append(own)
            readings.append(placed.guessedSeeds ?? SeedReading([]))
        }

        let seeds = SeedNumbers(places)
        for (position, numbers) in seeds.numbers.enumerated() { variants[position].number(numbers) }
        notes += [SeedNote(models, readings)?.textForTestSet, seeds.note(on: models.map(\.name))].compactMap(
            \.self)
    }

    private static func note(onStraysOf variant: Variant) -> String? {
        let strays = variant.rows.filter { !$0.hasSample }
        guard let example = strays.first else { return nil }
        return
            "\(example.model): \(CountText.text(strays.count, "video has", "videos have")) no sample in this test set, "
            + "such as \(example.video)"
    }
}

extension SuiteVideos.Variant {
    /// - Parameter numbers: one for each video that has a sample.
    fileprivate mutating func number(_ numbers: [Int]) {
        for (index, number) in zip(rows.indices.filter { rows[$0].hasSample }, numbers) {
            rows[index].seed = number
            let row = rows[index]
            // A file that cannot be read fails by itself, when it is scored.
            system.videos.append(
                .init(
                    sample: row.sample.id, index: number, file: row.video,
                    sha256: (try? FileHash.of(row.video)) ?? ""))
        }
    }
}
