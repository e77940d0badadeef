import Benchmarks
import Foundation
import Hashing
import Media

/// The size and hash of the image that a sample's videos are generated from. Reading it may require decoding a whole video, so
/// the result is cached, also for later runs. `pixels` is nil for an unreadable image; its sample fails later, with the reason.
final class InputImage {
    struct Pixels: Codable {
        /// The hash of the pixels. It is nil for an image file, which has its own hash.
        let hash: String?
        let width: Int
        let height: Int
    }

    private let sample: Sample
    private let testSet: any TestSet
    private let read: (Sample) throws -> RGBImage

    init(of sample: Sample, in testSet: any TestSet, read: @escaping (Sample) throws -> RGBImage) {
        self.sample = sample
        self.testSet = testSet
        self.read = read
    }

    private(set) lazy var pixels: Pixels? = {
        if let file = sample.image {
            return (try? ImageFacts.of(file)).map { Pixels(hash: nil, width: $0.width, height: $0.height) }
        }
        func measure() throws -> Pixels {
            let image = try read(sample)
            return Pixels(hash: image.contentHash, width: image.width, height: image.height)
        }
        guard let stamp = testSet.stamp(ofInput: sample, by: I2VBenchVersion.text) else {
            return try? measure()
        }
        return try? FileDigests.current.fact(stamp, find: measure)
    }()
}

extension SampleRecord {
    /// Makes the record of a sample with the hashes of its files, or of the pixels of an image that is rendered or taken from a
    /// video. If a file cannot be read, the sample fails later, with the reason.
    ///
    /// - Parameters:
    ///   - fromImage: whether videos are made from the sample's input image.
    ///   - firstFrame: reads that image where it is not a file; the test set does unless told otherwise.
    package init(
        _ sample: Sample, position: Int, testSet: any TestSet, fromImage: Bool,
        firstFrame: ((Sample) throws -> RGBImage)? = nil
    ) throws {
        let input =
            fromImage ? InputImage(of: sample, in: testSet, read: firstFrame ?? testSet.firstFrame) : nil
        try self.init(sample, position: position, testSet: testSet, input: input)
    }

    /// - Parameter input: nil where the videos are finished.
    init(_ sample: Sample, position: Int, testSet: any TestSet, input: InputImage?) throws {
        let imageHash: String? =
            if let image = sample.image { FileHash.identifying(imageAt: image) } else { input?.pixels?.hash }
        let videoHash = (input == nil ? sample.video : sample.reference).flatMap { try? FileHash.of($0) }
        let fields: [String?] = [
            sample.id, sample.category, sample.prompt, imageHash, videoHash, sample.scene,
        ]
        let labels = sample.objects.map(Optional.some) + (sample.labels?.fields ?? [])
        // Arrays and folders of frames have the test set's rate.
        let hasRate = sample.video.map { MediaPath($0).canStateFrameRate } ?? true
        let rate = input != nil || hasRate ? [] : ["\(testSet.protocolSettings.framesPerSecond) fps"]
        self.init(
            position: position, sample: sample,
            hash: SHA256.hex(
                of: try CanonicalJSON.text(fields + labels + rate).utf8),
            imageHash: imageHash, videoHash: videoHash)
    }
}
