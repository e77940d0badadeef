import Checkpoints
import Hashing
import Media
import Networks
import Synchronization
import Tensor

extension FeatureKey {
    /// `gritObjects` with the box of every detection, best first, as `FrameDetection` rows.
    package static let gritBoxes = FeatureKey(extractor: GRiT.name, preprocessing: "boxes_16")
    /// `gritBoxes` with a caption for each detection, on frames that are prepared as for VBench's `color`.
    package static let gritCaptions = FeatureKey(extractor: GRiT.name, preprocessing: "captions_16_opencv")
}

/// An object that GRiT has found in a frame, as features hold it: one line of text, with tabs between its fields.
package struct FrameDetection: Sendable, Hashable {
    package var name: String
    /// Left, top, right and bottom in whole pixels of the network's input; empty in features of names alone.
    package var box: [Int]
    package var caption: String

    /// - Parameter box: is truncated, as in VBench.
    package init(name: String, box: [Float] = [], caption: String = "") {
        self.name = name
        self.box = box.map { Int($0) }
        self.caption = caption
    }

    package static func encode(_ frames: [[FrameDetection]]) -> Tensor {
        FeatureText.encode(
            frames.map { detections in
                detections.map { ([$0.name, $0.caption] + $0.box.map(String.init)).joined(separator: "\t") }
                    .joined(separator: "\n")
            })
    }

    package static func decode(_ rows: Tensor) -> [[FrameDetection]] {
        FeatureText.decode(rows).map { frame in
            frame.split(separator: "\n").map { line in
                let fields = line.split(separator: "\t", omittingEmptySubsequences: false).map(String.init)
                return FrameDetection(
                    name: fields[0], box: fields.dropFirst(2).compactMap { Float($0) },
                    caption: fields.count > 1 ? fields[1] : "")
            }
        }
    }
}

extension ExtractorRegistration {
    /// Detects objects with GRiT in 16 frames spread over a video.
    static let grit = ExtractorRegistration(
        GRiT.name, frames: [.gritObjects, .gritBoxes, .gritCaptions],
        // The frames, and some ten objects in each. A caption is about twice as long as a name.
        operations: FeatureOperations(
            spread: { _ in 0.5...2 },
            demo: { clip, _ in
                Double(FeatureText.frames) * ((3.2e9 + 0.25e9 * clip.area) * clip.area + 0.45e9)
            },
            // Selecting boxes and pooling their features takes about as long as this many operations.
            onCPU: { _, _ in Double(FeatureText.frames) * 8e9 },
            { clip, keys in Double(FeatureText.frames) * 75e9 * clip.area + regionOperations(keys) }),
        published: GRiTConfig(), demo: .demo, using: GRiT.sparing
    ) { config, weights, _, onForward in
        DetectionFeatures(
            detector: try ObjectDetector(network: GRiT.load(config, from: weights)),
            writesCaptions: config != .demo, onForward: onForward)
    }

    /// Returns the operations needed to select and describe the regions in a video's frames.
    private static func regionOperations(_ keys: [FeatureKey]) -> Double {
        Double(FeatureText.frames) * (keys.contains(.gritCaptions) ? 400e9 : 170e9)
    }
}

/// Runs GRiT once for each distinct image, however many features and clips of a video read it.
private struct DetectionFeatures: VideoScopedExtractor {
    /// Detections by the hash of their image.
    final class DetectionCache: Sendable {
        let found = Mutex<[String: [DetectedObject]]>([:])
        let captioned = Mutex<[String: [DetectedObject]]>([:])
    }

    let detector: ObjectDetector
    /// The demo network knows names only. `ColorWords.caption` stands in for its captions.
    let writesCaptions: Bool
    let onForward: ExtractorRegistration.OnForward
    var cacheOfVideo: DetectionCache?

    func forOneVideo() -> any FeatureExtractor {
        var scoped = self
        scoped.cacheOfVideo = DetectionCache()
        return scoped
    }

    func begin(_ keys: [FeatureKey], of clip: VideoMetadata) -> any FeatureAccumulator {
        let cache = cacheOfVideo ?? DetectionCache()
        return ChosenFramesAccumulator(FeatureText.frames, of: clip) { frames in
            var features: [FeatureKey: Tensor] = [:]
            // Captions come first: unless the frames are resized, their detections serve the other features, too.
            if keys.contains(.gritCaptions) {
                features[.gritCaptions] = FrameDetection.encode(try captions(of: frames, cache))
            }
            guard keys != [.gritCaptions] else { return features }
            let found = try detect(frames, withCaptions: false, cache)
            if keys.contains(.gritObjects) {
                features[.gritObjects] = FeatureText.encode(
                    found.map { Set($0.map(\.text)).sorted().joined(separator: "\n") })
            }
            if keys.contains(.gritBoxes) {
                features[.gritBoxes] = FrameDetection.encode(found.map { $0.map { FrameDetection($0) } })
            }
            return features
        }
    }

    private func captions(of frames: [RGBImage], _ cache: DetectionCache) throws -> [[FrameDetection]] {
        let resized = frames.map { frame in
            let size = ObjectDetector.inputSize(width: frame.width, height: frame.height)
            return frame.scaledByOpenCV(width: size.width, height: size.height)
        }
        return zip(try detect(resized, withCaptions: writesCaptions, cache), resized).map { objects, frame in
            objects.map { object in
                var detection = FrameDetection(object)
                detection.caption = object.caption ?? ColorWords.caption(for: detection, in: frame)
                return detection
            }
        }
    }

    private func detect(_ frames: [RGBImage], withCaptions: Bool, _ cache: DetectionCache) throws
        -> [[DetectedObject]]
    {
        let hashes = frames.map { "\($0.width)x\($0.height) \(SHA256.hex(of: $0.pixels))" }
        var known = withCaptions ? cache.captioned.withLock { $0 } : cache.found.withLock { $0 }
        let missing = frames.indices.filter { known[hashes[$0]] == nil }.uniqued { hashes[$0] }
        onForward(missing.count)
        let detections = try detector.detect(missing.map { frames[$0] }, withCaptions: withCaptions)
        for (index, objects) in zip(missing, detections) {
            known[hashes[index]] = objects
            cache.found.withLock { $0[hashes[index]] = objects }
            if withCaptions { cache.captioned.withLock { $0[hashes[index]] = objects } }
        }
        return hashes.compactMap { known[$0] }
    }
}

extension FrameDetection {
    fileprivate init(_ object: DetectedObject) {
        let box = object.inputBox
        self.init(name: object.text, box: [box.left, box.top, box.right, box.bottom])
    }
}
