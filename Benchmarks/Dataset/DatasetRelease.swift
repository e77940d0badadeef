import Files
import Foundation
import Media
import Yams

/// The content of the `release.yaml` next to a `suite.yaml`: where a dataset comes from and what its videos look like.
///
/// None of this changes a score, so it is not part of the test set's definition or hash. The file and all its keys are optional.
package struct DatasetRelease: Sendable, Decodable {
    /// A ZIP file in a dataset repository of the Hugging Face Hub.
    package struct Archive: Sendable, Decodable {
        package var repository: String
        package var revision: String?
        package var path: String
        package var bytes: Int?
        package var sha256: String?
    }

    /// Who made the dataset and who hosts the archives.
    package var source: String?
    package var terms: String?
    /// The archives that `suite fetch` downloads.
    package var archives: [Archive]?
    /// How to get a dataset that `suite fetch` cannot download.
    package var instructions: String?
    /// A warning for everyone who uses the dataset.
    var caution: String?
    /// The usual frame rate of the released videos.
    var fps: Double?
    /// Width and height of the released videos.
    var size: [Int]?

    private init() {}

    /// Throws: `TestSetError` naming the file and the field.
    package init(testSetFolder: String) throws {
        let file = "\(testSetFolder)/release.yaml"
        guard PathKind(at: file) != nil else {
            self.init()
            return
        }
        let text = try ManifestText.read(file)
        do {
            self = try YAMLDecoder().decode(Self.self, from: text)
        } catch {
            throw TestSetError.definition(file: file, reason: TestSetError.describe(error))
        }
        if let size, size.count != 2 {
            throw TestSetError.definition(
                file: file, reason: "`size`: expected [width, height], found \(size.count) numbers")
        }
    }

    /// A sentence that says how to get the dataset.
    package func advice(for definition: TestSetDefinition) -> String? {
        archives == nil ? instructions : "`i2vbench suite fetch \(definition.id)` downloads it."
    }

    /// The error for a data folder that does not exist.
    func notFound(_ data: String, of definition: TestSetDefinition) -> TestSetError {
        let reason = ["no such file or folder", advice(for: definition)].compactMap(\.self)
        return .unreadable(file: data, reason: reason.joined(separator: ". "))
    }

    /// A copy is re-encoded as a whole, so a few videos are enough to recognise it.
    private static let probedVideos = 32

    /// A warning if most videos have less than half the frame rate of the release, or another size. Single videos of the
    /// release may differ from its usual format.
    ///
    /// - Parameter properties: reads the header of a video. Unreadable videos are reported where they are decoded.
    func reencodingWarning(
        videos: [String], title: String, properties: (String) throws -> MediaProperties
    ) -> String? {
        guard fps != nil || size != nil else { return nil }
        let count = min(videos.count, Self.probedVideos)
        let probed = (0..<count).compactMap { try? properties(videos[$0 * videos.count / count]) }
        func share(_ count: Int) -> String { "\(count) of \(CountText.text(probed.count, "checked video"))" }
        var differences: [String] = []
        if let fps {
            let rates = probed.compactMap(\.frameRate?.value).filter { $0 < fps / 2 }.sorted()
            if rates.count * 2 > probed.count {
                let median = String(format: "%.3g", rates[rates.count / 2])
                differences.append(
                    "the frame rate is about \(median) fps instead of \(String(format: "%g", fps)) in "
                        + "\(share(rates.count)), so the reference clips move too fast")
            }
        }
        if let size {
            let resized = probed.filter { [$0.width, $0.height] != size }
            if resized.count * 2 > probed.count {
                differences.append(
                    "the size is not \(size[0])×\(size[1]) in \(share(resized.count)) (for example "
                        + "\(resized[0].width)×\(resized[0].height))")
            }
        }
        guard !differences.isEmpty else { return nil }
        return "This looks like a re-encoded copy of \(title): \(differences.joined(separator: "; ")). "
            + "Scores are not comparable with published ones; use the original videos."
    }
}
