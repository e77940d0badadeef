import Benchmarks

extension ResolvedPlan {
    /// What the features of finished videos, of their pairs and of the reference videos are cached under, each with the key of
    /// what was found in its frames. A video with features is not decoded again, so its findings have to come along.
    var cachedContents: [String: String] {
        var found: [String: String] = [:]
        for content in contents + referenceContents {
            found[content] = StoredFindings.key(ofPicture: content)
        }
        guard let finished = suite.finished, realClips != nil || plan.frames != nil else { return found }
        let samples = Dictionary(uniqueKeysWithValues: members.map { ($0.id, $0.sample) })
        let paired = plan.metrics.first { $0.neededInputs.contains(.realClip) }
        for position in plan.systems.indices {
            let name = plan.folderName(of: position)
            for video in finished.systems.first(where: { $0.name == name })?.videos ?? [] {
                guard let sample = samples[video.sample] else { continue }
                let address = PlannedFrames.Address(system: position, sample: video.sample, seed: video.index)
                let content = FrameView(ofVideo: plan.frames?.selection(of: address) ?? FrameSelection())
                    .content(video.sha256)
                found[content] = StoredFindings.key(ofPicture: content)
                guard let realClips, let paired else { continue }
                let place = VideoPlace(sample: video.sample, system: name, seed: video.index)
                // A clip that cannot be read fails with its reason when the video is scored.
                guard let clip = realClips.identity(of: sample, at: place, address),
                    let pair = try? realClips.pairContent(of: sample, at: place, hash: content, address)
                else { continue }
                found[pair] = StoredFindings.key(ofPair: content, clip: clip, paired)
            }
        }
        return found
    }
}
