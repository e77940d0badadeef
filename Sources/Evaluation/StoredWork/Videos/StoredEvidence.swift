import Media
import Planning
import Store
import Workers

/// Compares the videos that two versions of a custom model have left in some databases.
///
/// `--keep-videos` claims that an edit of a script changes no video. If both versions have generated the same sample and the
/// pixels clearly differ, the claim is disproved.
struct StoredEvidence: VideoEvidence {
    let stores: [String]

    /// The mean difference of 8-bit pixel values that still counts as a GPU's rounding, including its effect on the encoder.
    private static let tolerance = 2.0
    private static let mostDecodedPairs = 8

    func videoCount(of record: ProgramRecord) throws -> Int { try videos(of: record).count }

    func differingSample(_ one: ProgramRecord, _ other: ProgramRecord) throws -> String? {
        let others = try videos(of: other)
        var decoded = 0
        for (key, video) in try videos(of: one).sorted(by: { $0.value.path < $1.value.path }) {
            guard decoded < Self.mostDecodedPairs, let twin = others[key], twin.sha256 != video.sha256,
                [video, twin].allSatisfy({ (try? FileHash.of($0.path)) == $0.sha256 })
            else { continue }
            decoded += 1
            if try Self.difference(video.path, twin.path) > Self.tolerance { return key.sample }
        }
        return nil
    }

    /// Returns the stored videos of one version of a model, with full paths.
    private func videos(of record: ProgramRecord) throws -> [GenerationKey: VideoFile] {
        var videos: [GenerationKey: VideoFile] = [:]
        for path in stores {
            let store = try Store(path: path, access: .readOnly)
            defer { try? store.close() }
            for (key, var file) in try store.videos(of: record) where videos[key] == nil {
                file.path = store.absolute(file.path)
                videos[key] = file
            }
        }
        return videos
    }

    /// Returns the mean absolute pixel difference of two videos. It is infinite if their sizes or lengths differ.
    private static func difference(_ one: String, _ other: String) throws -> Double {
        let first = try MediaDecoder().video(at: one)
        let second = try MediaDecoder().video(at: other)
        var differences: [Double] = []
        while let left = try first.next() {
            guard let right = try second.next(), left.width == right.width, left.height == right.height else {
                return .infinity
            }
            differences.append(left.meanAbsoluteDifference(to: right))
        }
        guard try second.next() == nil else { return .infinity }
        return differences.reduce(0, +) / Double(max(differences.count, 1))
    }
}
