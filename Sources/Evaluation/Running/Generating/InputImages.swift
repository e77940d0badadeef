import Benchmarks
import Generators
import Media
import Planning
import Store
import StoredWork
import Synchronization

/// The input images of custom models as PNG files, for any thread. Variants and seeds share them, and the next ones are
/// prepared while the workers generate.
final class InputImages {
    /// Its lock makes a worker wait for an image that is being prepared, instead of preparing it again.
    private final class Entry: Sendable { let image = Mutex<Prepared?>(nil) }

    private struct Prepared {
        var png: [UInt8]
        /// A grey copy, for comparing the image with the first frames of its videos.
        var grey: GreyImage
        var size: SceneView.Size
    }

    private struct State {
        var entries: [String: Entry] = [:]
        /// The prepared images, oldest first.
        var kept: [(sample: String, size: Int)] = []
        var size = 0
    }

    private let run: RecordedRun
    private let decoder: GuardedDecoder
    private let state = Mutex(State())

    private static let mostBytes = 128 << 20
    private static let mostImages = 64

    init(run: RecordedRun, decoder: GuardedDecoder) {
        self.run = run
        self.decoder = decoder
    }

    func png(of video: RunVideo) throws -> [UInt8] { try prepared(for: video).png }

    /// Says whether the first frame of a generated video has nothing to do with its input image, or squeezes it.
    func traits(of generated: GeneratedVideo, _ video: RunVideo) -> [FileTrait] {
        // A file that cannot be read any more fails when it is scored.
        let frame =
            generated.frames.first ?? generated.file.flatMap { try? VideoReader(path: $0.path).next() }
        guard let frame, let input = try? prepared(for: video) else { return [] }
        if input.grey.isUnlike(GreyImage(frame)) { return [.missesInput] }
        guard input.size.hasOtherShape(than: .init(of: frame)), let image = try? image(of: video) else {
            return []
        }
        return SceneView.isSqueezed(image, into: frame) ? [.squeezesInput] : []
    }

    private func image(of video: RunVideo) throws -> RGBImage {
        let sample = run.sample(video)
        return try decoder.firstFrame(of: sample.sample, in: run.resolved.testSet, hash: sample.imageHash)
    }

    private func prepared(for video: RunVideo) throws -> Prepared {
        let entry = state.withLock { state in
            let entry = state.entries[video.sample] ?? Entry()
            state.entries[video.sample] = entry
            return entry
        }
        return try entry.image.withLock { known in
            if let known { return known }
            let image = try image(of: video)
            let prepared = Prepared(
                png: PNGWriter.encode(image), grey: GreyImage(image), size: .init(of: image))
            known = prepared
            keep(video.sample, size: prepared.png.count)
            return prepared
        }
    }

    /// Prepares the images of some videos in the background.
    func prepare(_ videos: [RunVideo], in background: BackgroundWork) {
        let new = state.withLock { state in
            videos.filter { video in
                guard state.entries[video.sample] == nil else { return false }
                state.entries[video.sample] = Entry()
                return true
            }
        }
        guard !new.isEmpty else { return }
        background.start { [self] in
            // An image that cannot be read is tried again for its video, which then records the failure.
            for video in new { _ = try? png(of: video) }
        }
    }

    private func keep(_ sample: String, size: Int) {
        state.withLock { state in
            state.kept.append((sample, size))
            state.size += size
            while state.size > Self.mostBytes || state.kept.count > Self.mostImages, state.kept.count > 1 {
                let oldest = state.kept.removeFirst()
                state.entries[oldest.sample] = nil
                state.size -= oldest.size
            }
        }
    }
}
