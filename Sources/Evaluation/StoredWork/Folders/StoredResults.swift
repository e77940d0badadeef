import Benchmarks
import Checkpoints
import Files
import Foundation
import Media
import Planning
import Store
import Workers

/// Gives planning access to a results folder: it reads the databases, and writes corrected tables and converted videos.
package struct StoredResults: PlanningHost {
    /// The files that a command may add to the folder.
    package enum Access: Sendable {
        case dryRun
        /// Only copies of videos, without which the plan would be another one.
        case copies
        case everything
    }

    /// The paths of the databases. The first is the command's own. The others are skipped if they are damaged.
    private let stores: [String]
    private let access: Access
    /// The results folder. It is nil if the user has named the database, whose folder is then used.
    package var folder: ResultFolder?
    /// Whether the user declares the last edits of custom models and metrics harmless.
    package var keepsVideos = false
    /// Whether the user has said which results are of the present models, as with the shards of a merge.
    package var acceptsOtherPaths = false
    /// Reads the records of other results folders whose videos the command may take.
    package var neighbours: @Sendable () -> [ProgramRecord] = { [] }
    /// The databases of the same results, such as those of shards, from which the command copies finished videos.
    package var spareStores: [String] = []
    /// The run that is being reproduced.
    package var original: (store: String, run: Int64)?

    package init(stores: [String], access: Access) {
        self.stores = stores
        self.access = access
    }

    package func programHistory() throws -> ProgramHistory {
        var records: [ProgramRecord] = []
        var edits: [HarmlessEdit] = []
        var readable: [String] = []
        try read(stores) { store, path in
            records += try store.programs()
            edits += try store.harmlessEdits()
            readable.append(path)
        }
        return ProgramHistory(
            records, edits: edits, keepingVideos: keepsVideos ? StoredEvidence(stores: readable) : nil,
            acceptsOtherPaths: acceptsOtherPaths || keepsVideos, neighbours: neighbours)
    }

    /// Calls `body` with each database that exists. All but the first are skipped if they are damaged.
    private func read(_ paths: [String], _ body: (Store, _ path: String) throws -> Void) throws {
        for (index, path) in paths.uniqued().enumerated() where PathKind(at: path) == .file {
            do {
                let store = try Store(path: path, access: .readOnly)
                defer { try? store.close() }
                try body(store, path)
            } catch is StoreError where index > 0 {
                continue
            }
        }
    }

    package func storedSamples() throws -> [(id: String, imageHash: String?, prompt: String?)] {
        // A database that cannot be read is reported when the run opens it.
        let readable = stores.compactMap { try? Store(path: $0, access: .readOnly) }
        return try readable.flatMap { try $0.samples() }
    }

    package func storedVideos(generatedBy generator: String) throws -> [GenerationKey: [VideoFile]] {
        guard let path = stores.first, PathKind(at: path) == .file else { return [:] }
        let store = try Store(path: path, access: .readOnly)
        defer { try? store.close() }
        return try store.videos(generatedBy: generator).mapValues { versions in
            versions.map { version in
                var file = version.file
                file.path = store.absolute(file.path)
                return file
            }
        }
    }

    package func storedCheckpoints() throws -> [(variant: Variant, paths: [String])] {
        var found: [(variant: Variant, paths: [String])] = []
        try read(stores.prefix(1) + spareStores) { store, _ in
            for variant in try store.variantsWithCheckpoints() {
                guard let weights = variant.settings?.first(where: { $0.checkpoint != nil }) else { continue }
                found.append((variant, [weights.value] + store.pathsAfterMove(of: weights.value)))
            }
        }
        return found
    }

    package func availableVideos(generatedBy generator: String) throws -> Set<GenerationKey> {
        var keys: Set<GenerationKey> = []
        try read(stores.prefix(1) + spareStores) { store, _ in
            for (key, versions) in try store.videos(generatedBy: generator) where !keys.contains(key) {
                let isIntact = versions.contains {
                    (try? FileHash.of(store.absolute($0.file.path))) == $0.file.sha256
                }
                if isIntact { keys.insert(key) }
            }
        }
        return keys
    }

    package func storedVersions(ofTestSet id: String) throws -> [String] {
        guard access == .everything, PathKind(at: stores[0]) != nil else { return [] }
        return try Store(path: stores[0]).runs().map(\.testSet).filter { $0.name == id }.map(\.version)
    }

    package func reproducedSamples() throws -> [String]? {
        guard let original else { return nil }
        return try Store(path: original.store, access: .readOnly).samples(run: original.run).map(\.id)
    }

    package func lastPlan(inResults folder: String) -> RunPlan? {
        guard ResultsLocation.holdsResults(folder),
            let store = try? Store(path: "\(folder)/store.sqlite", access: .readOnly),
            let run = try? store.runsByRequest().first
        else { return nil }
        return try? store.run(run).decodedPlan()
    }

    package func guardedDecoder() throws -> GuardedDecoder? {
        guard access == .everything else { return nil }
        _ = try makeFolder()
        return GuardedDecoder(log: try DecodingLog(storePath: stores[0]))
    }

    package func save(correction: VideoTable) throws -> String? {
        guard access == .everything else { return nil }
        return try correction.writeCorrection(into: makeFolder())
    }

    package func copy(of video: ImportedModel.Video, following rule: ComparisonProtocol) throws -> String? {
        guard access != .dryRun else { return nil }
        let file = "\(try makeFolder())/converted/\(rule.id)/\(video.sha256.prefix(32)).mkv".standardizedPath
        guard PathKind(at: file) == nil else { return file }

        let frames = try rule.frames(of: video.file)
        try RunnerError.makeFolder(file.parentFolder)
        try VideoWriter.write(frames, to: file, frameRate: FrameRate(rule.framesPerSecond), encoding: .ffv1)
        return file
    }

    private func makeFolder() throws -> String {
        // A default folder with files but without its list of inputs would count as somebody else's.
        if let folder { return try folder.make() }
        let path = stores[0].standardizedPath.parentFolder
        try RunnerError.makeFolder(path)
        return path
    }
}

extension PlanResolver {
    /// Makes a resolver.
    ///
    /// - Parameters:
    ///   - programs: the cache of the user's scripts and their descriptions.
    ///   - store: the path of the database that records a video whose decoding crashes the process; nil if nothing may be
    ///     written.
    public init(
        suites testSetRegistry: TestSetRegistry, locator: WeightLocator,
        programs: ExternalPrograms = ExternalPrograms(),
        store: String? = nil
    ) {
        let host = StoredResults(
            stores: [store].compactMap(\.self), access: store == nil ? .dryRun : .everything)
        self.init(testSetRegistry: testSetRegistry, locator: locator, programs: programs, host: host)
    }
}
