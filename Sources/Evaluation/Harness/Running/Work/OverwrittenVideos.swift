import Foundation
import Media
import Store

extension Store {
    /// Whether a video's file now holds another video of this store. Merging shards did that in earlier versions.
    ///
    /// Any other change to the file was the user's, and is no reason to generate the video again.
    package func isOverwritten(_ file: VideoFile) throws -> Bool {
        guard let found = try? FileHash.of(absolute(file.path)), found != file.sha256 else { return false }
        return try self.file(sha256: found) != nil
    }

    /// Whether a video has to be generated. A finished one has to if its file was deleted, or overwritten with another video.
    func lacksFile(of unit: RunUnit) throws -> Bool {
        guard unit.status == .finished, let file = unit.file else { return true }
        return try !FileManager.default.fileExists(atPath: absolute(file.path)) || isOverwritten(file)
    }
}

/// The generated videos of a plan whose files hold other videos.
struct OverwrittenVideos {
    let units: [RunUnit]
    private let plan: RunPlan

    init(among units: [RunUnit], of plan: RunPlan, in store: Store?) throws {
        self.plan = plan
        self.units = try units.filter { unit in
            guard plan.systems[unit.system].kind != .imported, let file = unit.file else { return false }
            return try store?.isOverwritten(file) == true
        }
    }

    init(of resolved: ResolvedPlan, in store: Store?) throws {
        let units = try resolved.makesVideos ? store?.units(of: resolved.request(RunEnvironment())) ?? [] : []
        try self.init(among: units, of: resolved.plan, in: store)
    }

    /// Names all of them; nil if there are none.
    func warning(consequence: String) -> String? {
        guard !units.isEmpty else { return nil }
        let names = units.map { unit in
            "\(unit.sample) (\(plan.systems[unit.system].id), seed \(unit.planSeed), \(unit.file?.path ?? ""))"
        }
        let count = CountText.text(units.count, "video was", "videos were")
        return "\(count) overwritten with another video and \(consequence): \(names.joined(separator: ", "))"
    }

    var regenerationWarning: String? { warning(consequence: "will be generated again") }
}
