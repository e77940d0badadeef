import Foundation
import Generators
import Hashing
import Media
import Store
import Workers

/// Finds videos that were generated before. Every decision to reuse a video is made here, by its `GenerationKey`.
struct StoredVideos {
    /// The videos that one hash of a generator stands for.
    private struct Source {
        var generator: String
        var videos: [GenerationKey: [Store.GeneratedFile]]
        /// Only files that were written after this count, in seconds since 1970.
        var earliest: Double?
    }

    private let store: Store
    private let encoding: String
    private let sources: [Source]

    /// The videos of one system of a plan.
    init(_ store: Store, _ resolved: ResolvedPlan, system: Int) throws {
        func source(_ hash: String, earliest: Double? = nil) throws -> Source {
            Source(generator: hash, videos: try store.videos(generatedBy: hash), earliest: earliest)
        }
        let plan = resolved.plan
        let hash = try plan.systems[system].generatorHash(arithmetic: plan.arithmetic)
        var sources = [try source(hash)]
        // Before the format `11-keys`, a custom generator was identified by the arithmetic and by its options' paths.
        if let files = resolved.sources[system].custom?.optionFiles,
            var former = plan.systems[system].generator
        {
            former.settings.merge(files.paths) { $1 }
            let formerHash = SHA256.hex(of: try System.identity(of: former, arithmetic: plan.arithmetic).utf8)
            if formerHash != hash {
                sources.append(
                    try source(
                        formerHash, earliest: files.lastChange.map { $0 - StoredScores.clockTolerance }))
            }
        }
        self.store = store
        self.sources = sources
        encoding = plan.encoding
    }

    var isEmpty: Bool { sources.allSatisfy(\.videos.isEmpty) }

    /// A video with this key whose file is still what was generated.
    func video(of sample: SampleRecord, seed: Int) -> Store.GeneratedFile? {
        for source in sources {
            let key = GenerationKey(
                generator: source.generator, sample: sample, seed: seed, encoding: encoding)
            if let found = source.videos[key]?.first(where: { isIntact($0.file, since: source.earliest) }) {
                return found
            }
        }
        return nil
    }

    private func isIntact(_ file: VideoFile, since earliest: Double?) -> Bool {
        let path = store.absolute(file.path)
        guard (try? FileHash.of(path)) == file.sha256 else { return false }
        guard let earliest else { return true }
        let date = try? FileManager.default.attributesOfItem(atPath: path)[.modificationDate] as? Date
        return date.map { $0.timeIntervalSince1970 >= earliest } ?? false
    }
}
