import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// A group of videos that are assumed to have one format, with the amount of work that they need.
struct Workload {
    struct File {
        let path: String
        /// SHA-256.
        let content: String
        /// Which of its frames are read, and how they are converted; nil for all as they are.
        let clip: ClipSpec?

        init(_ path: String, _ content: String, under clip: ClipSpec? = nil) {
            self.path = path
            self.content = content
            self.clip = clip
        }
    }

    /// The videos that already exist.
    let files: [File]
    /// Their mean size and length.
    private(set) var form: VideoMetadata
    /// How many go through each network, and how many are decoded.
    var videos: [String: Double] = [:]
    var decoded = 0.0
    /// How many may be decoded at once.
    var lanes = 1

    var frames: Int { max(1, form.frames ?? 16) }

    /// A few evenly spaced files. They are spread because videos of one size are often adjacent in the list.
    private var typical: [File] {
        let count = min(files.count, 8)
        return (0..<count).map { files[$0 * files.count / count] }
    }

    /// Finds the mean format of the files, or takes `form`.
    ///
    /// - Parameter measuresFiles: whether to measure the files. They are opened only if the database knows none of them.
    init(_ files: [File], like form: VideoMetadata, measuresFiles: Bool, _ store: Store?) throws {
        self.files = files
        self.form = form
        guard measuresFiles else { return }
        var found = try typical.compactMap { try store?.file(sha256: $0.content).map(VideoMetadata.init) }
        if found.isEmpty {
            let decoder = try store.map { try GuardedDecoder($0) }
            found = typical.compactMap { file in
                Self.tried(file, decoder) { try MediaDecoder().head(of: file.path).properties }
            }.map {
                VideoMetadata(
                    width: $0.width, height: $0.height, frames: $0.expectedFrames,
                    framesPerSecond: $0.frameRate?.value ?? form.framesPerSecond)
            }
        }
        guard !found.isEmpty else { return }
        self.form.width = found.reduce(0) { $0 + $1.width } / found.count
        self.form.height = found.reduce(0) { $0 + $1.height } / found.count
        self.form.framesPerSecond = found[0].framesPerSecond
        let frames = found.compactMap(\.frames)
        if !frames.isEmpty { self.form.frames = frames.reduce(0, +) / frames.count }
    }

    /// Returns the result of `body`, or nil for a file that cannot be read. That error is reported when the file is scored.
    private static func tried<Value>(_ file: File, _ decoder: GuardedDecoder?, _ body: () throws -> Value)
        -> Value?
    {
        guard decoder?.hasKilled(file.content) != true else { return nil }
        return try? decoder?.decode(file.path, content: file.content, body) ?? body()
    }

    /// Adds the files whose features no store has.
    mutating func count(_ keys: [FeatureKey], _ caches: [FeatureCache]) throws {
        let atOnce = 1024
        for start in stride(from: 0, to: keys.isEmpty ? 0 : files.count, by: atOnce) {
            let contents = files[start..<min(start + atOnce, files.count)].map {
                FeatureReader.content($0.content, under: $0.clip)
            }
            var lacking = contents.map { _ in Set(keys) }
            for cache in caches {
                let known = try cache.store.files(sha256: contents)
                let subjects = contents.map {
                    FeatureCache.Subject.frames($0, known[$0].map(VideoMetadata.init) ?? form)
                }
                for (index, keys) in try cache.missing(keys, of: subjects).enumerated() {
                    lacking[index].formIntersection(keys)
                }
            }
            for keys in lacking where !keys.isEmpty {
                for network in Set(keys.map(\.extractor)) { videos[network, default: 0] += 1 }
                decoded += 1
            }
        }
    }

    /// Returns the seconds of decoding. That takes 5 to 100 ns a pixel, depending on codec, CPU and above all bit rate. If the
    /// time matters, the file of median size is decoded as a trial.
    ///
    /// - Parameter computing: seconds of the other work.
    func decodingSeconds(beside computing: Double, _ store: Store?) throws -> Double {
        let sorted = typical.map { (file: $0, size: FileStamp(path: $0.path)?.size ?? 0) }
            .sorted { $0.size < $1.size }
        let median = sorted.isEmpty ? nil : sorted[sorted.count / 2]
        let area = Double(max(1, form.width * form.height * frames))
        let bytesPerPixel =
            median.flatMap { PathKind(at: $0.file.path) == .file ? Double($0.size) / area : nil } ?? 0.1
        // Decoding is slower at higher bit rates. A file with three bytes a pixel is not compressed, and so is fast.
        let isCompressed = bytesPerPixel < 3
        let leastSecondsPerPixel = 8e-9
        let secondsPerByte = 2.5e-7
        let mostFurtherSecondsPerPixel = 1e-7
        let furtherSeconds =
            isCompressed ? min(secondsPerByte * bytesPerPixel, mostFurtherSecondsPerPixel) : 0
        let perPixel = leastSecondsPerPixel + furtherSeconds
        let pixels = decoded * area
        let lanes = min(self.lanes, max(1, Int(decoded.rounded(.up))))
        // Even a single file keeps about two threads busy. More do not help, because its frames depend on each other.
        let rough = perPixel * pixels / Double(max(lanes, min(Compute.current.threads, 2)))
        guard rough > max(1, computing / 20), let file = median?.file else { return rough }
        let measuredPerPixel = Self.tried(file, try store.map { try GuardedDecoder($0) }) {
            try MachineSpeed.secondsPerPixel(decoding: file.path, frames: frames, lanes: lanes)
        }
        return measuredPerPixel.map { $0 * pixels } ?? rough
    }
}
