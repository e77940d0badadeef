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

    /// Maps each feature-cache key of the plan to the key of the matching `PictureFindings`, such as bars that were found in
    /// the video. There is a key for each finished video, each reference video, and each pair of a video and its reference
    /// clip.
    ///
    /// Findings are made while a video is decoded. A video with cached features is not decoded again, so whoever copies its
    /// features has to copy its findings too.
    package var cachedContents: [String: String] {
        var findingsKeys: [String: String] = [:]
        for content in contents + referenceContents {
            findingsKeys[content] = PictureFindings.key(of: content)
        }
        guard pairs != nil || plan.hashed.frames != nil else { return findingsKeys }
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
                findingsKeys[content] = PictureFindings.key(of: content)
                guard let pairs else { continue }
                let key = PlannedVideoKey(sample: video.sample, variantID: name, seed: video.index)
                let pairedVideo = VideoPairs.Video(sample: sample, key: key, address: address)
                // A clip that cannot be read fails with its reason when the video is scored.
                guard pairs.hasClip(pairedVideo),
                    let pair = try? pairs.content(
                        of: pairedVideo, hash: content, clip: pairs.clip(of: pairedVideo))
                else { continue }
                findingsKeys[pair] = PictureFindings.key(of: content)
            }
        }
        return findingsKeys
    }
}

extension PictureFindings {
    /// Returns the key under which findings are stored.
    ///
    /// - Parameter content: `FrameView.content` of the video, or the hash of an input image.
    package static func key(of content: String) -> String { "picture \(content)" }
}
