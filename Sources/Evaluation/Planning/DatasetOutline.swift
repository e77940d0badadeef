import Benchmarks
import Files
import Foundation
import Hashing
import Media

/// Stands in for a public dataset that is not on this machine, so that `--dry-run` can count and estimate its work. It has as
/// many samples as the release, with made-up inputs, and is never run.
package struct DatasetOutline: TestSet {
    package let definition: TestSetDefinition
    package let samples: [Sample]
    /// The path at which the dataset was expected, or nil if none was given.
    private let path: String?

    /// Returns nil unless the task needs a dataset that is missing and whose size is known.
    package init?(insteadOf task: RunConfiguration.Task, testSetRegistry: TestSetRegistry) throws {
        guard case .generate(let id, let path) = task, testSetRegistry.ids.contains(id),
            path.flatMap(PathKind.init(at:)) == nil
        else { return nil }
        let definition = try testSetRegistry.definition(id)
        guard let dataset = definition.dataset, let count = dataset.count ?? dataset.release,
            !definition.categories.isEmpty
        else { return nil }
        self.definition = definition
        self.path = path
        samples = Self.samples(count, of: definition)
    }

    /// Makes `count` placeholder samples. Categories get their proportions in the release, or equal ones if it states none.
    private static func samples(_ count: Int, of definition: TestSetDefinition) -> [Sample] {
        let stated = definition.categories.map { $0.clips ?? 0 }
        let hasStatedSizes = stated.reduce(0, +) >= count
        let sizes = hasStatedSizes ? stated : stated.map { _ in count }
        let shares = SampleDraw.shares(of: count, among: sizes)
        return zip(definition.categories, shares).flatMap { category, share in
            (0..<share).map { number in
                let id = "\(category.id) \(number)"
                return Sample(id: id, category: category.id, prompt: id, reference: "\(definition.id)/\(id)")
            }
        }
    }

    package var hash: String { SHA256.hex(of: "outline of \(id) \(version)".utf8) }

    /// Each sample has other pixels, because samples with the same image count as related.
    package func firstFrame(of sample: Sample) throws -> RGBImage {
        let side = 64
        let name = sample.id.utf8
        return RGBImage(
            width: side, height: side,
            pixels: name + [UInt8](repeating: 0, count: side * side * 3 - name.count))
    }

    package func start(inClipOf sample: Sample) throws -> Int { 0 }

    package var warning: String {
        let problem = path.map { "is not at \($0)" } ?? "was not given with --data"
        return "the dataset \(title) \(problem), so the counts are those of its release; "
            + "see `i2vbench suite fetch \(id)`"
    }
}
