import Benchmarks
import Media

/// Lists the cache keys of a plan's files, so that their features can be copied from other databases.
extension ResolvedPlan {
    /// The readable finished videos of the plan.
    package var files: [ImportedModel.Video] {
        sources.flatMap { source -> [ImportedModel.Video] in
            guard case .files(let videos) = source.producer else { return [] }
            return videos.readable(of: samples.map(\.sample.id))
        }
    }

    /// The SHA-256 of each of `files`.
    package var contents: [String] { files.map(\.sha256) }

    /// SHA-256 of the reference videos that are read as they are.
    var referenceContents: [String] {
        guard case .videos(let videos) = reference else { return [] }
        return videos.filter { $0.clip == nil }.compactMap { try? FileHash.of($0.path) }
    }

    /// Maps the feature-cache key of each finished video, pair and reference video to the key of its `PictureFindings`. A video
    /// with cached features is not decoded again, so its findings have to be copied with them.
    package var cachedContents: [String: String] {
        var found: [String: String] = [:]
        for content in contents + referenceContents {
            found[content] = PictureFindings.key(of: content)
        }
        guard pairs != nil || plan.hashed.frames != nil else { return found }
        let samplesByID = Dictionary(uniqueKeysWithValues: samples.map { ($0.id, $0.sample) })
        for position in plan.variants.indices {
            let name = plan.folderName(of: position)
            guard case .files(let files) = sources[position].producer else { continue }
            for video in files.readable(of: plan.selection) {
                guard let sample = samplesByID[video.sample] else { continue }
                let address = PlannedFrames.Address(
                    variantIndex: position, sample: video.sample, seed: video.index)
                let content = FrameView(
                    ofVideo: plan.hashed.frames?.selection(of: address) ?? FrameSelection()
                )
                .content(video.sha256)
                found[content] = PictureFindings.key(of: content)
                guard let pairs else { continue }
                let key = PlannedVideoKey(sample: video.sample, variantID: name, seed: video.index)
                let partner = VideoPairs.Video(sample: sample, key: key, address: address)
                // A clip that cannot be read fails with its reason when the video is scored.
                guard pairs.hasClip(partner),
                    let pair = try? pairs.content(of: partner, hash: content, clip: pairs.clip(of: partner))
                else { continue }
                found[pair] = PictureFindings.key(of: content)
            }
        }
        return found
    }
}

extension PictureFindings {
    /// Returns the key under which findings are stored.
    ///
    /// - Parameter content: `FrameView.content` of the video, or the hash of an input image.
    package static func key(of content: String) -> String { "picture \(content)" }
}
