import Files
import Foundation
import Media
import Synchronization
import Tensor

/// Writes the input images and prompts of a test set, for a model that is run elsewhere.
///
/// Images are `images/<id>.png`, so a video that is named after its image is matched by `ModelImport`. The rows of
/// `prompts.csv` are in the order in which videos are matched by position.
package struct InputExport: Sendable {
    package static let table = "prompts.csv"
    package static let images = "images"

    private let testSet: any TestSet

    package init(testSet: any TestSet) { self.testSet = testSet }

    /// Keeps the files of an earlier export of the same samples, and replaces no other file.
    ///
    /// - Parameter progress: called with the number of images done so far, on any thread.
    /// - Throws: `MediaError` for an image that cannot be read or written, `TestSetError` for an id that cannot name a file.
    package func write(to folder: String, progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in })
        throws
    {
        let samples = SampleMatching.order(of: testSet.samples.map(\.id)).map { testSet.samples[$0] }
        let paths = try samples.map(imagePath)
        let rows = zip(samples, paths).map { sample, path in
            [sample.id, sample.category, path, sample.prompt ?? ""]
        }
        let table = Self.csv([["id", "category", "image", "prompt"]] + rows)
        // The table comes first, so that the folder of another test set is rejected before anything is added to it.
        try Self.write(Array(table.utf8), to: "\(folder)/\(Self.table)")

        let done = Atomic<Int>(0)
        let results = Parallel.map(samples.count, lanes: Compute.current.threads) { index in
            defer { progress(done.add(1, ordering: .relaxed).newValue, samples.count) }
            return Result {
                try Self.write(testSet.firstFrame(of: samples[index]), to: "\(folder)/\(paths[index])")
            }
        }
        for result in results { try result.get() }
    }

    private func imagePath(of sample: Sample) throws -> String {
        let parts = sample.id.split(separator: "/")
        guard !parts.isEmpty, parts.allSatisfy({ !$0.hasPrefix(".") }) else {
            throw TestSetError.definition(
                file: testSet.id,
                reason:
                    "the id “\(sample.id)” cannot be the name of a file; give the sample another one in the "
                    + "column “id” of a manifest")
        }
        return "\(Self.images)/\(parts.joined(separator: "/")).png"
    }

    private static func csv(_ rows: [[String]]) -> String {
        func field(_ text: String) -> String {
            text.containsASCII(anyOf: "\",\r\n") ? "\"" + text.replacing("\"", with: "\"\"") + "\"" : text
        }
        return rows.map { $0.map(field).joined(separator: ",") + "\n" }.joined()
    }

    /// An existing image is compared by its pixels, because its bytes depend on the encoder that wrote it.
    private static func write(_ image: RGBImage, to path: String) throws {
        if PathKind(at: path) == .file, (try? MediaDecoder().image(at: path)) == image { return }
        try write(PNGWriter.encode(image), to: path)
    }

    private static func write(_ bytes: [UInt8], to path: String) throws {
        guard PathKind(at: path) == nil else {
            guard FileManager.default.contents(atPath: path) == Data(bytes) else {
                throw MediaError.occupied(path: path)
            }
            return
        }
        do {
            try FileManager.default.createDirectory(
                atPath: path.parentFolder, withIntermediateDirectories: true)
        } catch {
            throw MediaError.unwritable(path: path.parentFolder, reason: error.systemReason)
        }
        do {
            try PartialFile.write(bytes, to: path)
        } catch let failure as PartialFile.Failure {
            throw MediaError.unwritable(path: path, reason: failure.reason)
        }
    }
}
