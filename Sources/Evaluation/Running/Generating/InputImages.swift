import Benchmarks
import Media
import Planning
import Store
import StoredWork
import Synchronization

/// The input images of custom models as PNG files, for any thread. Variants and seeds share them, and the next ones are
/// prepared while the workers generate.
final class InputImages {
    /// Its lock makes a worker wait for an image that is being prepared, instead of preparing it again.
    private final class Entry: Sendable { let bytes = Mutex<[UInt8]?>(nil) }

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

    func png(of video: RunVideo) throws -> [UInt8] {
        let entry = state.withLock { state in
            let entry = state.entries[video.sample] ?? Entry()
            state.entries[video.sample] = entry
            return entry
        }
        return try entry.bytes.withLock { bytes in
            if let bytes { return bytes }
            let sample = run.sample(video)
            let png = PNGWriter.encode(
                try decoder.firstFrame(of: sample.sample, in: run.resolved.testSet, hash: sample.imageHash))
            bytes = png
            keep(video.sample, size: png.count)
            return png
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
