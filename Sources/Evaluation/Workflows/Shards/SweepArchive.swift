import Foundation
import Harness
import Hashing
import Store
import Synchronization

/// Backs up results from temporary disks, such as the local disk of a cluster node.
///
/// The backup (`--save-to`) is always a complete results folder, with a database and its videos. A killed job can therefore
/// resume from it on any machine. Nothing is deleted on either side: if the backup has changed, it is merged into the local
/// results before it is written again.
package final class SweepArchive: Sendable {
    package struct Settings: Sendable {
        package var folder: SweepFolder
        /// Seconds between two backups, after the first few.
        package var interval: Double

        package init(folder: SweepFolder, interval: Double) {
            self.folder = folder
            self.interval = interval
        }
    }

    private struct State {
        let start = ProcessInfo.processInfo.systemUptime
        var lastSave = ProcessInfo.processInfo.systemUptime
        /// The stamp (size, inode and times) of the backup's database when this process last read or wrote it. Another stamp
        /// means that another process has changed it.
        var lastSeenBackup: FileStamp?
        /// The local videos that this process has put into the backup or found there. They are not read again.
        var savedVideos: Set<FileStamp> = []
    }

    private let localFolder: SweepFolder
    private let backupFolder: SweepFolder
    private let interval: Double
    private let plans: [RunPlan]
    private let part: RunPart
    private let state = Mutex(State())

    /// Prepares the backup.
    ///
    /// - Parameter work: the results folder in which the work is done.
    /// - Throws: `RunnerError.option` if the backup would be the results themselves.
    package init(of work: SweepFolder, _ settings: Settings, plans: [RunPlan], part: RunPart) throws {
        localFolder = work
        self.backupFolder = settings.folder
        self.interval = settings.interval
        self.plans = plans
        self.part = part
        func real(_ path: String) -> String {
            URL(fileURLWithPath: path).resolvingSymlinksInPath().path + "/"
        }
        if real(backupFolder.path) == real(work.path) || real(backupFolder.path).hasPrefix(real(work.videos))
        {
            throw RunnerError.option(
                "--save-to", expected: "another folder than the results", found: backupFolder.path,
                advice: "Choose a folder on a disk that outlives this one.")
        }
    }

    /// Checks that the backup folder is empty or holds this plan and shard. Nothing is changed.
    ///
    /// - Parameter store: the local results, if there are any.
    /// - Throws: `RunnerError.shards`.
    package func check(beside store: Store?) throws {
        guard FileManager.default.fileExists(atPath: backupFolder.store) else { return }
        let backup = try Store(path: backupFolder.store, access: .readOnly)
        defer { try? backup.close() }
        let runs = try backup.runs()
        guard !runs.isEmpty else { return }
        let advice = "Nothing was changed. Give each plan and shard its own folder with --save-to."
        let hashes = try plans.map { try $0.hash } + (store?.runs().map(\.planHash) ?? [])
        let files = plans.compactMap(\.planFile)
        // A plan that was edited since is known by its file.
        let backupPlans = try runs.map { try $0.decodedPlan() }
        guard
            runs.contains(where: { hashes.contains($0.planHash) })
                || backupPlans.compactMap(\.planFile).contains(where: files.contains)
        else {
            throw RunnerError.shards(
                "\(backupFolder.path) holds the results of another plan (\(backupPlans[backupPlans.count - 1].command))",
                advice: advice)
        }
        let found = try backup.shard().map { try Shard(position: $0.position, of: $0.count) }
        guard found == part.shard else {
            throw RunnerError.shards(
                "\(backupFolder.path) is the backup of \(Shard.title(of: found)), not of \(Shard.title(of: part.shard))",
                advice: advice)
        }
    }

    /// Merges the backup into the results, unless this process has seen it as it is. Returns what to tell the user.
    @discardableResult
    package func restore(into store: Store) throws -> String? {
        guard let stamp = FileStamp(path: backupFolder.store), stamp != state.withLock(\.lastSeenBackup)
        else { return nil }
        try check(beside: store)
        let note = try merge(into: store)
        state.withLock {
            $0.lastSeenBackup = stamp
            // Another process may have changed the backup's videos, too.
            $0.savedVideos = []
        }
        return note
    }

    /// Adds the backup to the local results, or copies it whole if there are none. Returns what to tell the user.
    private func merge(into store: Store) throws -> String? {
        guard try !store.runs().isEmpty else {
            try replaceContents(of: store)
            return "resuming from \(backupFolder.path)"
        }
        let before = try Self.progress(of: store)
        do {
            if try !store.copy(.backup, from: backupFolder.store) { _ = try backupFolder.setStoreAside() }
        } catch StoreError.differs {
            return try keepBoth(store)
        }
        try store.record(
            backupFolder.videoDirectory.placeFiles(in: localFolder.videoDirectory, linking: false))
        return try Self.progress(of: store) > before ? "resuming from \(backupFolder.path)" : nil
    }

    private func replaceContents(of store: Store) throws {
        // The videos are copied first, because a database must not name videos that are not there.
        let renamed = try backupFolder.videoDirectory.placeFiles(
            in: localFolder.videoDirectory, linking: false)
        try store.replaceContents(with: backupFolder.store)
        try store.record(renamed)
    }

    /// Copies the new videos to the backup, and returns those that got another name there.
    private func saveVideos(of store: Store) throws -> [Store.RenamedFile] {
        let known = state.withLock(\.savedVideos)
        let stamps = Dictionary(
            uniqueKeysWithValues: localFolder.videoDirectory.files.map {
                ($0, FileStamp(path: "\(localFolder.videos)/\($0)"))
            })
        let unsavedFiles = stamps.filter { $0.value.map(known.contains) != true }.keys.sorted()
        let renamed = try localFolder.videoDirectory.placeFiles(
            unsavedFiles, in: backupFolder.videoDirectory, linking: false)
        // The backup gets a copy of this store, so a video needs the same name on both sides.
        try localFolder.addNames(of: renamed)
        try store.record(renamed)
        state.withLock { $0.savedVideos = Set(stamps.values.compactMap(\.self)) }
        return renamed
    }

    /// Resolves a conflict in which both sides have the same video with different bytes, as two GPUs may produce. The side with
    /// more work goes on, and the other is kept under another name.
    private func keepBoth(_ store: Store) throws -> String {
        let start = "\(localFolder.path) and \(backupFolder.path) have different versions of the same videos"
        let backup = try Store(path: backupFolder.store, access: .readOnly)
        defer { try? backup.close() }
        // Once work has begun here, its store cannot be exchanged.
        let mayReplace = state.withLock { $0.lastSeenBackup == nil }
        guard mayReplace, try Self.progress(of: backup) > Self.progress(of: store) else {
            let kept = try backupFolder.setStoreAside()
            try backupFolder.setVideosAside(unlikeThoseOf: localFolder)
            return "\(start); continuing with the local results and keeping the backup as \(kept)"
        }
        let kept = try localFolder.setStoreAside()
        try localFolder.setVideosAside(unlikeThoseOf: backupFolder)
        try replaceContents(of: store)
        return "\(start); resuming from the backup, which has more, and keeping the local results as \(kept)"
    }

    private static func progress(of store: Store) throws -> Int {
        let progress = try store.progress()
        return progress.videos + progress.scores
    }

    /// Writes the backup.
    ///
    /// - Throws: `RunnerError.shards` if another plan or shard has taken the backup folder meanwhile.
    package func save(_ store: Store) throws {
        state.withLock {
            $0.lastSave = ProcessInfo.processInfo.systemUptime
            // A placeholder marks that work has begun here, even if there was no backup yet; see `keepBoth`.
            $0.lastSeenBackup = $0.lastSeenBackup ?? FileStamp(path: backupFolder.store, text: "")
        }
        try restore(into: store)
        try RunnerError.makeFolder(backupFolder.path)

        // Other threads keep finishing videos, so the files are listed after the snapshot that refers to them. A renamed
        // video needs a new snapshot.
        var isSaved = false
        while !isSaved {
            isSaved = try store.copy(to: backupFolder.store) { try saveVideos(of: store).isEmpty }
        }
        state.withLock { $0.lastSeenBackup = FileStamp.current(backupFolder.store) }
    }

    /// Writes the backup if its time has come. The first ones come at doubling intervals, so that results and failures can be
    /// seen early.
    package func saveIfDue(_ store: Store) throws {
        let isDue = state.withLock { state in
            let pause = min(interval, max(Self.firstInterval, state.lastSave - state.start))
            return ProcessInfo.processInfo.systemUptime - state.lastSave >= pause
        }
        if isDue { try save(store) }
    }

    private static let firstInterval = 10.0
}

extension RunPlan {
    /// Full path of the plan file that the run belongs to; nil for other commands.
    fileprivate var planFile: String? {
        guard let request = invocation.request, request.name == "sweep", let file = request.operands.first
        else { return nil }
        let base = directory.map { URL(fileURLWithPath: $0, isDirectory: true) }
        return URL(fileURLWithPath: file, relativeTo: base).standardizedFileURL.path
    }
}
