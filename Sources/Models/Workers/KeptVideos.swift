import Records

/// Looks up stored videos, to test whether two versions of a custom model generate the same ones.
package protocol VideoEvidence: Sendable {
    func videoCount(of record: ProgramRecord) throws -> Int
    /// Returns a sample for which the two versions made clearly different videos, or nil if there is none.
    func differingSample(_ one: ProgramRecord, _ other: ProgramRecord) throws -> String?
}

/// Decides which stored videos of one variant `--keep-videos` keeps after the model's files were edited.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. An edit normally leads to a new record, and all videos are generated again. With `--keep-videos`, the user says
/// that the edit is *harmless*: it changes no video. The steps are:
///
/// 1. Find the *origin*: the record that the present files were most likely edited from.
/// 2. Declare the edits since then harmless.
/// 3. Look for a sample that has videos from before and after such an edit. If they clearly differ, the claim is rejected
///    with an `objection`. Otherwise the origin's videos are kept.
struct KeptVideos {
    /// The comparison, with the edits that the flag declares harmless.
    private(set) var comparison: ProgramComparison
    /// The record whose videos are kept, or nil if the flag changes nothing.
    private(set) var record: ProgramRecord?
    /// Why the edits cannot be harmless.
    private(set) var objection: String?

    /// - Parameters:
    ///   - currentRecord: the record that the variant would go on with without the flag.
    ///   - versions: the variant's records, the latest first.
    ///   - ofScript: the records of all variants of the script.
    init(
        _ before: ProgramComparison, currentRecord: ProgramRecord?, versions: [ProgramRecord],
        ofScript: [ProgramRecord],
        _ evidence: any VideoEvidence
    ) throws {
        comparison = before
        var possibleOrigins = versions.filter { $0.key != currentRecord?.key }
        if let currentRecord {
            // The variant's own record is replaced only by one with more videos, or if its command was stopped before the first
            // video.
            let count = try evidence.videoCount(of: currentRecord)
            let wasStoppedBeforeFirstVideo = count == 0 && !currentRecord.hasEnded
            possibleOrigins = try possibleOrigins.filter {
                try evidence.videoCount(of: $0) > count || wasStoppedBeforeFirstVideo
            }
        }
        while let origin = before.origin(among: possibleOrigins, by: before.changes) {
            let after = Self.declaringEdits(
                since: origin, hasCurrentRecord: currentRecord != nil, ofScript: ofScript, before)
            let sampleDifferingFromCurrent = try currentRecord.flatMap {
                try evidence.differingSample($0, origin)
            }
            guard
                let sample = try sampleDifferingFromCurrent
                    ?? Self.differingSample(among: ofScript, before, after, evidence)
            else {
                comparison = after
                record = after.match(among: [origin])
                if record != nil { objection = nil }
                return
            }
            let files = before.changes(since: origin).map(\.present.path).joined(separator: ", ")
            objection =
                objection ?? "the videos of “\(sample)” before and after the edit of \(files) clearly differ"
            // If the present files have videos of their own, these can be compared with those of the next possible origin.
            // Without any, nothing suggests another origin.
            guard currentRecord != nil else { return }
            possibleOrigins.removeAll { $0.key == origin.key }
        }
    }

    /// Returns the comparison with the edits since `origin` declared harmless.
    ///
    /// A module that all variants share may have gone from A to B to C, while this variant last ran with A. The user's flag
    /// is then about the edit from B to C. So unless the present files have a record already, only the last edit of such a
    /// file is declared harmless, and the videos from A are not kept.
    private static func declaringEdits(
        since origin: ProgramRecord, hasCurrentRecord: Bool, ofScript: [ProgramRecord],
        _ before: ProgramComparison
    ) -> ProgramComparison {
        var after = before
        let edited = ofScript.filter { !before.sharedChanges(since: $0).isEmpty }
        for var change in before.changes(since: origin) {
            let name = change.present.name
            if !hasCurrentRecord, change.present.isShared {
                let isDeclared = before.edits.contains {
                    $0.name == name && $0.after == change.present.sha256
                }
                if isDeclared { continue }
                let readers = edited.filter { record in record.files.contains { $0.name == name } }
                if let last = before.origin(among: readers, by: before.sharedChanges) {
                    change.versions = Set(last.files.filter { $0.name == name }.map(\.sha256))
                }
            }
            after.declareHarmless(change)
        }
        return after
    }

    /// Returns the settings that all versions of a variant share: paths replace file hashes, and remote weights are left out.
    private static func settingsWithoutContents(of record: ProgramRecord) -> [String: String] {
        var settings = record.settings
        if record.hasRemoteFiles { settings["weights"] = nil }
        for file in record.files.sorted(by: { $0.path < $1.path })
        where file.isValueOfOption && !file.isAbsent {
            if let option = file.option { settings[record.key(ofOption: option)] = file.path }
        }
        return settings
    }

    /// Compares the videos of the records that the new edits would equate.
    private static func differingSample(
        among records: [ProgramRecord], _ before: ProgramComparison, _ after: ProgramComparison,
        _ evidence: any VideoEvidence
    ) throws -> String? {
        for group in records.grouped(by: settingsWithoutContents) {
            for (index, one) in group.enumerated() {
                for other in group[..<index] where after.agree(one, other) && !before.agree(one, other) {
                    if let sample = try evidence.differingSample(one, other) { return sample }
                }
            }
        }
        return nil
    }
}
