import Foundation
import Generators
import Hashing
import Media
import Planning
import Store
import StoredWork
import Workers

/// Finds videos that were generated before. Every decision to reuse a video is made here, by its `GenerationKey`.
struct StoredVideos {
    /// The videos that one hash of a generator stands for.
    private struct Source {
        var generator: String
        var videos: [GenerationKey: [Store.GeneratedFile]]
        /// Only files that were written after this count, in seconds since 1970.
        var earliest: Double?
        /// The only samples whose videos count; nil for all.
        var samples: Set<String>?
    }

    private let store: Store
    private let encoding: String
    private let sources: [Source]

    /// The videos of one variant of a plan.
    init(_ store: Store, _ resolved: ResolvedPlan, variantIndex: Int) throws {
        func source(_ hash: String, earliest: Double? = nil) throws -> Source {
            Source(generator: hash, videos: try store.videos(generatedBy: hash), earliest: earliest)
        }
        let plan = resolved.plan
        let hash = try plan.variants[variantIndex].generatorHash(arithmetic: plan.arithmetic)
        var sources = [try source(hash)]
        if let files = resolved.sources[variantIndex].custom?.optionFiles,
            let generator = plan.variants[variantIndex].generator
        {
            let arithmetic = plan.variants[variantIndex].arithmetic ?? plan.arithmetic
            let earlier = try files.earlierHash(of: generator, arithmetic: arithmetic)
            if earlier != hash { sources.append(try source(earlier, earliest: files.earliestValidVideo)) }
        }
        if plan.variants[variantIndex].kind == .reference {
            sources = try Self.realClips(like: variantIndex, of: plan, in: store)
        }
        self.store = store
        self.sources = sources
        encoding = plan.encoding
    }

    /// Finds the reference clips that earlier runs with `--real-clips` have stored, and that this run can reuse.
    ///
    /// That variant's hash covers the whole test set, so adding one sample changes it. A stored clip is still valid if it was
    /// cut in the same way, and its own source video is unchanged.
    private static func realClips(like variantIndex: Int, of plan: RunPlan, in store: Store) throws
        -> [Source]
    {
        guard let cuts = plan.hashed.cuts else { return [] }
        let cut = RealClipColumn.cut(of: plan.variants[variantIndex])
        return try store.runs().compactMap { run in
            guard let earlier = try? run.decodedPlan(), let real = earlier.hashed.cuts?.sources,
                let variant = earlier.variants.first(where: {
                    $0.kind == .reference && RealClipColumn.cut(of: $0) == cut
                })
            else { return nil }
            let hash = try variant.generatorHash(arithmetic: earlier.arithmetic)
            let unchanged = cuts.sources.filter {
                real[$0.key]?.content == $0.value.content && real[$0.key]?.inputFrame == $0.value.inputFrame
            }
            return Source(
                generator: hash, videos: try store.videos(generatedBy: hash), samples: Set(unchanged.keys))
        }
    }

    var isEmpty: Bool { sources.allSatisfy(\.videos.isEmpty) }

    /// A video with this key whose file is still what was generated.
    func video(of sample: SampleRecord, seed: Int) -> Store.GeneratedFile? {
        for source in sources where source.samples?.contains(sample.id) != false {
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
