import Hashing
import Media
import Planning
import Store

// Tells how the videos of a run are compressed. A converted video still has the compression of its original.
extension StoredRun {
    /// What holds for all videos of a variant.
    struct VariantCompression {
        /// That of one file, for videos whose findings have none. A model writes all its videos alike.
        var example: Compression?
        /// The median.
        var bitsPerPixel: Double?
    }

    func readCompressions() -> [Int: VariantCompression] {
        Dictionary(grouping: runVideos.filter { $0.file != nil }, by: \.variantIndex).mapValues { videos in
            let example = videos.first { findings(of: $0)?.compression == nil }.flatMap(readCompression)
            let bits = videos.compactMap { video in
                if let original = plan.original(of: asPlanned(video)) { return original.bitsPerPixel }
                return (findings(of: video)?.compression ?? example)?.bitsPerPixel
            }
            return VariantCompression(example: example, bitsPerPixel: FrameNotes.median(bits))
        }
    }

    private func readCompression(of video: RunVideo) -> Compression? {
        guard let file = video.file,
            plan.compression(ofVariant: video.variantIndex, file: file.path) != PixelStorage.lossless.rawValue
        else { return nil }
        let path = store.absolute(file.path)
        return (try? FileHash.of(path)) == file.sha256 ? try? Compression.of(path) : nil
    }

    /// See `Compression.text`.
    func compression(of video: RunVideo) -> String? {
        if let original = plan.original(of: asPlanned(video)) { return original.compression }
        let findings = findings(of: video)
        let found =
            findings?.compression ?? findings?.rateFactor.map(Compression.init(rateFactor:))
            ?? compressions[video.variantIndex]?.example
        return found?.text ?? plan.compression(ofVariant: video.variantIndex, file: video.file?.path)
    }
}
