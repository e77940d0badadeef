import Checkpoints
import Foundation
import Testing

/// Published weights for tests, in the folder that `scripts/published-weights.sh` prints; tests that need them skip
/// without it.
package enum PublishedWeights {
    /// Variables under which a process finds them; nil without the folder.
    package static let environment: [String: String]? = {
        let folder = ProcessInfo.processInfo.environment["I2VBENCH_TEST_WEIGHTS"] ?? ""
        return folder.isEmpty ? nil : ["I2VBENCH_CACHE": folder, "HF_HOME": folder + "/huggingface"]
    }()

    package static let isAvailable = environment != nil
    package static let reason: Comment =
        "needs published weights; set I2VBENCH_TEST_WEIGHTS to what scripts/published-weights.sh prints"

    private static let locator = WeightLocator(
        environment: environment ?? [:], home: URL(fileURLWithPath: "/nonexistent", isDirectory: true))

    /// Path of a third party's copy of the trained I3D, which is for tests only; nil if the folder lacks it.
    package static let trainedI3D = trained("i3d_k400.safetensors")
    /// The same for a folder with Inception v3 without its classifier, RAFT's Sintel checkpoint, and AlexNet.
    package static let trainedCopies = trained("copies")
    /// The same for torchvision's Inception v3 with its classifier.
    package static let trainedClassifier = trained("inception_classifier.safetensors")

    private static func trained(_ name: String) -> String? {
        guard let folder = environment?["I2VBENCH_CACHE"] else { return nil }
        let path = folder + "/trained/" + name
        return FileManager.default.fileExists(atPath: path) ? path : nil
    }

    package static let trainedCopiesReason: Comment =
        "needs the trained Inception, RAFT and AlexNet; set I2VBENCH_TEST_WEIGHTS to what scripts/published-weights.sh prints"
    package static let trainedClassifierReason: Comment =
        "needs Inception's trained classifier; set I2VBENCH_TEST_WEIGHTS to what scripts/published-weights.sh prints"
    package static let trainedI3DReason: Comment =
        "needs the trained I3D; set I2VBENCH_TEST_WEIGHTS to what scripts/published-weights.sh prints"

    /// Whether the folder has the weights of a network.
    package static func has(_ network: String) -> Bool {
        isAvailable && (try? locator.officialFile(for: OfficialFile.file(for: network))) != nil
    }

    /// Makes the downloaded weights available in a test's own cache, whether they came from their publishers or from the hub.
    package static func link(into cache: String) throws {
        let files = FileManager.default
        for file in OfficialFile.all {
            guard let original = locator.officialFile(for: file) else { continue }
            let link = URL(fileURLWithPath: cache).appendingPathComponent(file.location)
            try files.createDirectory(at: link.deletingLastPathComponent(), withIntermediateDirectories: true)
            try files.createSymbolicLink(at: link, withDestinationURL: original)
        }
    }

    /// The published weights of a network.
    package static func weights(for network: String) throws -> any WeightSource {
        try locator.weights(for: network, .official)
    }
}
