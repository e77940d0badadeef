import Files
import Foundation
import Hashing
import Yams

/// The settings that were overridden on the command line of one job of a Hydra multirun.
struct HydraOverrides {
    private var keys: [String] = []
    private var values: [String: String] = [:]

    private static let fileName = ".hydra/overrides.yaml"
    private static let seedKeys = ["seed", "random_seed", "global_seed", "manual_seed"]

    /// Finds the overrides file of the job that wrote a folder. The folder may be up to two levels below the job's own.
    static func file(of folder: String) -> String? {
        let start = folder.standardizedPath
        let folders = [start, start.parentFolder, start.parentFolder.parentFolder]
        return folders.map { "\($0)/\(fileName)" }.first { PathKind(at: $0) == .file }
    }

    /// - Throws: `TestSetError` unless the file is a list of texts.
    init(file: String) throws {
        FileDigests.current.see(file)
        let entries = try YAMLReader.compose(ManifestText.read(file), file: file).sequence?.map(
            \.scalar?.string)
        guard let entries, !entries.contains(nil) else {
            throw TestSetError.definition(
                file: file, reason: "expected a list of overrides such as “- cfg=7.5”")
        }
        for case let entry? in entries {
            // `+key=value` adds a key, and `~key` removes one.
            let parts = entry.drop { "+~".contains($0) }.split(separator: "=", maxSplits: 1).map(String.init)
            guard let key = parts.first else { continue }
            let value = entry.hasPrefix("~") ? "removed" : parts.dropFirst().first ?? "empty"
            if values.updateValue(value, forKey: key) == nil { keys.append(key) }
        }
    }

    /// The settings and the seed of one job.
    struct Job {
        var settings: [VariantSetting]
        var seed: Int?
    }

    /// Returns all jobs with the same keys. A key that a job does not set has the value `default`.
    static func jobs(_ all: [HydraOverrides]) -> [Job] {
        let keys = all.flatMap(\.keys).uniqued().filter { !namesOutput($0) }
        func values(of key: String) -> [String?] { all.map { $0.values[key] } }
        let candidates = keys.filter { key in
            seedKeys.contains(lastPart(of: key))
                && values(of: key).allSatisfy { $0.flatMap { UInt32($0) } != nil }
        }
        // The seed of the sweep is the one that varies. Of several, `seed` goes before `data.seed`.
        let varied = candidates.filter { Set(values(of: $0)).count > 1 }
        let seedKey = varied.first(where: seedKeys.contains) ?? varied.first ?? candidates.first
        let copies = candidates.filter { values(of: $0) == seedKey.map(values) }
        return all.map { job in
            let settings = keys.filter { !copies.contains($0) }.map {
                VariantSetting($0, job.values[$0] ?? "default", origin: .hydra)
            }
            return Job(settings: settings, seed: seedKey.flatMap { job.values[$0] }.flatMap { Int($0) })
        }
    }

    private static func lastPart(of key: String) -> String { key.components(separatedBy: ".").last ?? key }

    /// Whether a key names a job's output, which differs from job to job but is not a factor.
    private static func namesOutput(_ key: String) -> Bool {
        key.wholeMatch(
            of: #/(?:.*\.)?(?:out|output|save|log|run|exp|job|results?)[_.]?(?:dir|path|name|folder)/#) != nil
    }
}
