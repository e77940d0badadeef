import Planning
import Store
import Synchronization

/// Reads the records of custom programs in other results folders, and remembers which input images each folder has.
///
/// Opening a database takes milliseconds, which add up in a project with hundreds. With the images, the search for finished
/// videos need not open those of other test sets a second time.
package final class NeighbourSurvey: Sendable {
    /// The hashes of the input images, by the path of the database. A sample without an image counts as nil.
    private let images = Mutex<[String: Set<String?>]>([:])

    /// Listing more would take longer than opening the database again.
    private static let mostImages = 200

    package init() {}

    /// Returns the records of custom models and metrics in these databases. An unreadable one is skipped here, and reported
    /// when its videos are looked for.
    package func programRecords(in paths: [String]) -> [ProgramRecord] {
        paths.flatMap { path -> [ProgramRecord] in
            guard let neighbour = try? Store(neighbourAt: path) else { return [] }
            if let found = try? neighbour.inputImages(atMost: Self.mostImages) {
                images.withLock { $0[path] = found }
            }
            return (try? neighbour.programs()) ?? []
        }
    }

    /// Returns false only if the database has been read and has none of these images.
    package func mayHave(anyOf wanted: Set<String?>, at path: String) -> Bool {
        guard let known = images.withLock({ $0[path] }) else { return true }
        return !known.isDisjoint(with: wanted)
    }
}
