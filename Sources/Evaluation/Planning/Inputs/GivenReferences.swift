import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics

/// The reference videos, or the files with their statistics, that `--reference` names.
package struct GivenReferences {
    private(set) var source = ReferenceSource.none
    /// The description that the plan stores. It is nil without the option.
    private(set) var planned: PlannedReference?
    private(set) var videos: [Sample] = []

    /// - Parameter scored: the SHA-256 of the scored videos, which should not be their own references.
    init(_ asked: [String], scored: Set<String> = []) throws {
        guard !asked.isEmpty else { return }
        let paths = asked.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
        if Self.areStatistics(asked) {
            source = .statistics(paths: asked, try asked.flatMap(ReferenceStatistics.read))
            planned = PlannedReference(
                kind: .statistics, title: paths.map(\.fileName).joined(separator: ", "),
                hash: try Self.hash(ofFiles: asked), files: paths, paths: paths)
            return
        }

        let set = try VideoSet(references: asked)
        videos = Self.ordered(set)
        let files = videos.compactMap(\.video)
        var counts = set.counts
        let contents = PlanningProgress.map(files, "hashing reference video") { try? FileHash.of($0) }
        let alsoScoredCount = contents.count { $0.map(scored.contains) == true }
        if alsoScoredCount > 0 {
            let all = CountText.text(files.count, "reference video")
            counts.note(
                .changingAll(
                    "\(alsoScoredCount) of \(all) \(alsoScoredCount == 1 ? "is" : "are") also scored"))
        }
        source = .videos(files)
        planned = PlannedReference(
            kind: .videos,
            title: "\(CountText.text(files.count, "video")) of \(asked.joined(separator: ", "))",
            hash: Self.hash(of: files), paths: paths, counts: counts)
    }

    /// Sorts the references by id, so that the order of a manifest's lines changes no value.
    private static func ordered(_ references: VideoSet) -> [Sample] {
        references.samples.sorted { NaturalOrder.precedes($0.id, $1.id) }
    }

    /// Whether a reference is files of statistics; other archives are videos or images in arrays.
    private static func areStatistics(_ paths: [String]) -> Bool {
        guard let first = paths.first, paths.allSatisfy({ $0.lowercased().hasSuffix(".npz") }) else {
            return false
        }
        if (try? ReferenceStatistics.read(path: first)) != nil { return true }
        // A single archive that has no videos either counts as statistics, so that the error says what is wrong with those.
        return paths.count == 1 && (try? MediaContents(of: first)) == nil
    }

    package static func hash(ofFiles paths: [String]) throws -> String {
        paths.count == 1 ? try FileHash.of(paths[0]) : hash(of: paths)
    }

    /// Returns one hash for all the files. An unreadable file is no error here; it fails when it is decoded.
    static func hash(of videos: [String]) -> String {
        SHA256.hex(of: videos.map { (try? FileHash.of($0)) ?? "-" }.joined(separator: "\n").utf8)
    }
}
