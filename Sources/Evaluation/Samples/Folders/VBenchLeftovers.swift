import Files

/// The folders that VBench-Long writes among the videos that it scores. Their files have the names of real videos.
enum VBenchLeftovers {
    private static func isLeftover(_ folder: Substring) -> Bool {
        // VBench spells `cilps` like that.
        folder == "split_clip" || folder == "temporal_filtered_cilps"
            || folder.hasSuffix("_cat_firstframes_videos")
    }

    /// Removes the videos in such folders, unless there are no others: then the user must have meant them.
    static func remove(from samples: inout [Sample], in tree: FileTree, _ counts: inout FileCounts) {
        func folder(of sample: Sample) -> Substring? {
            sample.video.flatMap {
                tree.relative($0).split(separator: "/").dropLast().first(where: isLeftover)
            }
        }
        let leftovers = samples.filter { folder(of: $0) != nil }
        guard !leftovers.isEmpty, leftovers.count < samples.count else { return }
        samples.removeAll { folder(of: $0) != nil }
        for video in leftovers.compactMap(\.video) { counts.dismiss(video, as: .excluded) }
        let names = Set(leftovers.compactMap(folder)).sorted().joined(separator: ", ")
        counts.note(
            .routine(
                "skipped \(CountText.text(leftovers.count, "video")) in folders that VBench leaves behind: \(names)"
            ))
    }
}
