/// The facts that a report knows about its video files, apart from their scores.
extension ReportContent {
    /// The part of a video file that was scored.
    package struct StoredVideo: Sendable, Equatable {
        package var sample: String
        package var seed: UInt64?
        /// The hash of the file, with the options that select a part of it.
        var contents: String
        /// Its length, frame size, frame rate, compression and bars, as far as they are known.
        package var format: ScoreConditions
        /// This and the following seven properties come from the inspection of the pixels. The types in `KnownDefects.swift`
        /// read them.
        package var isMostlyBlank = false
        package var repeatsFrames = false
        /// The percentage of the area that letterbox bars cover. It is zero if they are thin, or if the input image has them
        /// too.
        package var percentOfOwnBars = 0
        /// By how many margins of temporal flickering the frames that `--protocol common` keeps are better than all frames.
        package var hiddenFlicker = 0.0
        package var isSqueezed = false
        /// Whether an option has chosen a part of its frames.
        package var isCropped = false
        /// Whether it starts from the image of another sample.
        package var isMisnamed = false
        /// The area of the video among its panels, as `--crop` takes it.
        package var panel: String?
        /// The path, relative to the results folder if the file is there, and otherwise to the folder where the command was
        /// run.
        package var path: String?
        /// The clip or image that it was made from, as seen from where the command was given.
        package var source: String?
        package var prompt: String?

        package init(
            sample: String, seed: UInt64? = nil, contents: String, format: ScoreConditions = ScoreConditions()
        ) {
            self.sample = sample
            self.seed = seed
            self.contents = contents
            self.format = format
        }
    }

    /// The area that `--crop auto` has kept of a video with bars.
    package struct Crop: Sendable, Codable, Equatable {
        package var video: VideoKey
        /// The area in the form that `--crop` accepts: `WIDTHxHEIGHT+X+Y`.
        package var area: String
        /// The size of the file's frames before the crop.
        package var width: Int
        package var height: Int

        package init(video: VideoKey, area: String, width: Int, height: Int) {
            self.video = video
            self.area = area
            self.width = width
            self.height = height
        }
    }

    /// Whether two variants, given by their ids, share samples and have the same video for each of them.
    package func haveIdenticalVideos(_ first: String, _ second: String) -> Bool {
        let pairs = storedVideos[first, default: []].paired(with: storedVideos[second] ?? [])
        return !pairs.isEmpty && pairs.allSatisfy { $0.model.contents == $0.baseline.contents }
    }
}

extension [ReportContent.StoredVideo] {
    func paired(with baseline: [Element]) -> [Match<Element>] {
        let others = Dictionary(grouping: baseline, by: \.sample)
        return flatMap { Match.all(of: $0, among: others[$0.sample] ?? [], seed: \.seed) }
    }
}

extension ReportContent {
    /// The content without the values for which the real clips were compared with themselves. Those measure only compression.
    var withoutSelfComparisons: ReportContent {
        guard let real = variants.first(where: { $0.isReal == true })?.id else { return self }
        let ids = Set(
            metrics.filter { metric in
                metric.inputs?.contains { input in
                    [.realClip, .referenceSet].contains(input)
                        || input == .firstFrame && metric.readsOnlyFirstFrame
                } == true
            }.map(\.id))
        var content = self
        content.scores.removeAll { $0.video.variantID == real && ids.contains($0.metric) }
        content.setValues.removeAll { $0.variantID == real && ids.contains($0.metric) }
        content.setGaps.removeAll { $0.variantID == real && ids.contains($0.metric) }
        for index in content.timelines.indices where content.timelines[index].video.variantID == real {
            for id in ids { content.timelines[index].series[id] = nil }
        }
        return content
    }
}
