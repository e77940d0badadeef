import Files
import Records
import Samples

extension TableCheck.Reader {
    /// nil unless a test set has a clip twice: as a video, and as an image of its first frame.
    package func warningAboutRepeatedClips(among samples: [Sample]) throws -> String? {
        let paired = Set(samples.filter(\.hasRealVideo).compactMap(\.image))
        let single = samples.filter { $0.hasRealVideo || $0.image.map(paired.contains) == false }
        let files = single.compactMap { $0.video ?? $0.reference ?? $0.image }

        let families = try FirstFrames().twins(among: files.map { source($0) })
        let rows = families.compactMap { family -> String? in
            guard let image = family.first(where: { !single[$0].hasRealVideo }),
                let video = family.first(where: { single[$0].hasRealVideo })
            else { return nil }
            // Samples of one group are not counted as independent.
            if single[image].group != nil, single[image].group == single[video].group { return nil }
            return "\(files[image]),\(files[video]),its prompt"
        }
        guard let example = rows.first else { return nil }
        return
            "\(CountText.text(rows.count, "clip counts", "clips count")) twice, as a video and as an image of its first frame, so chance can "
            + "look significant. Give both files the same name, or use a table with the header “image,video,prompt” and rows such as “\(example)”"
    }
}

extension Sample {
    /// Of a test set's sample.
    package var hasRealVideo: Bool { video != nil || reference != nil }
}
