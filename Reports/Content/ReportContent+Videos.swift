extension ReportContent {
    /// The part of a video file that was scored.
    package struct StoredVideo: Sendable, Equatable {
        var sample: String
        var seed: UInt64?
        /// The hash of the file, with the options that select a part of it.
        var contents: String
        /// Its frame size and frame rate, as far as they are known.
        var format: ScoreBasis

        package init(sample: String, seed: UInt64? = nil, contents: String, format: ScoreBasis = ScoreBasis())
        {
            self.sample = sample
            self.seed = seed
            self.contents = contents
            self.format = format
        }
    }

    /// `frame size 64×64 against 128×128`, for the ids of two systems; nil if their videos agree in size and frame rate.
    package func formatDifference(_ first: String, _ second: String) -> String? {
        let pairs = pairedVideos(first, second).map { ($0.format, $1.format) }
        let texts = [BasisDifference.Kind.size, .rate].compactMap { kind -> String? in
            let unlike = pairs.filter { $0.unintendedDifferences(from: $1).contains(kind) }
            guard let own = unlike.first?.0.values[kind], let theirs = unlike.first?.1.values[kind] else {
                return nil
            }
            return "\(kind.title) \(own) against \(theirs)" + (kind == .rate ? " fps" : "")
                + (unlike.count < pairs.count ? " in \(unlike.count) of \(pairs.count) videos" : "")
        }
        return texts.isEmpty ? nil : Phrase.list(texts)
    }

    /// Whether two systems, given by their ids, share samples and have the same video for each of them.
    package func haveIdenticalVideos(_ first: String, _ second: String) -> Bool {
        let pairs = pairedVideos(first, second)
        return !pairs.isEmpty && pairs.allSatisfy { $0.contents == $1.contents }
    }

    /// A video without a seed is paired with every seed of the other system, as its scores are.
    private func pairedVideos(_ first: String, _ second: String) -> [(StoredVideo, StoredVideo)] {
        let others = Dictionary(grouping: storedVideos[second] ?? [], by: \.sample)
        return (storedVideos[first] ?? []).flatMap { video -> [(StoredVideo, StoredVideo)] in
            let candidates = others[video.sample] ?? []
            return candidates.filter { video.seed == nil || $0.seed == nil || $0.seed == video.seed }.map {
                (video, $0)
            }
        }
    }
}
