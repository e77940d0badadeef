import Files
import Hashing
import Media
import Records

/// Folders that each hold an edition of one test set, such as `current/` and `old/` with `boats/sea.png` in both.
///
/// Categories are the innermost folders, so the editions would be scored together, and some samples would count twice.
struct Editions {
    /// A sample whose path is split before the folder of its category.
    private struct PlacedSample {
        let sample: Sample
        let file: String
        let folder: String
        /// The rest of the path, such as `/boats/sea.png`.
        let name: String

        init?(_ sample: Sample) {
            guard let file = sample.file, let category = file.ranges(of: "/\(sample.category)/").last else {
                return nil
            }
            self.sample = sample
            self.file = file
            folder = String(file[..<category.lowerBound])
            name = String(file[category.lowerBound...])
        }
    }

    /// The folder with the most samples comes first.
    private let folders: [String]
    /// The files of one sample in different editions.
    private let example: [String]

    /// Returns nil unless different folders have the same sample under the same category and name.
    ///
    /// Equal names alone show nothing, because the parts of one test set may each be numbered from 1. The samples must also have
    /// a prompt that no other sample has, or equal files.
    init?(among samples: [Sample]) {
        let placed = samples.compactMap(PlacedSample.init)
        let namesByPrompt = Dictionary(grouping: placed, by: \.sample.prompt).mapValues {
            Set($0.map(\.name))
        }

        func areOneSample(_ first: PlacedSample, _ second: PlacedSample) -> Bool {
            let prompt = first.sample.prompt
            if first.sample.hasPrompt, prompt == second.sample.prompt, namesByPrompt[prompt]?.count == 1 {
                return true
            }
            return Self.haveEqualContents(first.file, second.file)
        }
        let namesakes = placed.uniqued(by: \.file).twins(by: \.name)
        let repeated = namesakes.filter { group in
            group.indices.contains { index in group[..<index].contains { areOneSample($0, group[index]) } }
        }
        guard let first = repeated.first else { return nil }

        let sampleCounts = Dictionary(grouping: placed, by: \.folder).mapValues(\.count)
        folders = repeated.joined().map(\.folder).uniqued().sorted {
            sampleCounts[$0, default: 0] > sampleCounts[$1, default: 0]
        }
        example = first.prefix(2).map(\.file)
    }

    private static func haveEqualContents(_ first: String, _ second: String) -> Bool {
        guard FileStamp(path: first)?.size == FileStamp(path: second)?.size,
            let hash = try? FileHash.of(first)
        else { return false }
        return hash == (try? FileHash.of(second))
    }

    /// Asks which edition is meant.
    ///
    /// - Parameter root: the folder that the user has named.
    func question(below root: String) -> InputQuestion {
        let answers = folders.map { folder in
            let inner = folders.filter { $0.hasPrefix(folder + "/") }
            let name = folder.trimmingPrefix(root + "/")
            return InputQuestion.Answer(
                if: "the edition in \(name) is meant", [.testSet(folder)] + inner.map { .exclude($0) })
        }
        return InputQuestion(
            "\(example.joined(separator: " and ")) look like one sample in two editions of the test set",
            answers: answers, otherwise: "give the folder of one edition as the test set")
    }
}
