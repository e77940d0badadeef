import Checkpoints
import Downloads
import Foundation
import Harness
import Store
import Synchronization

/// Opens the database of a sweep, or of one shard (one job's part of it), and keeps its backup current.
///
/// With `--save-to`, it restores the backup at the start. It then saves at intervals, when the process is interrupted, and at the
/// end. It also copies finished videos from the other shards of the same results, so that they are not generated twice.
final class SweepStorage: ResultStorage {
    private struct Opened {
        var store: Store
        var archive: SweepArchive
    }

    private let root: ResultFolder
    private let folder: SweepFolder
    private let part: RunPart
    private let backup: SweepArchive.Settings?
    private let interruption: Interruption
    /// The open database and its backup. The lock is held during a backup, and the value is nil after the last one.
    private let opened = Mutex<Opened?>(nil)

    init(
        root: ResultFolder, folder: SweepFolder, part: RunPart,
        backup: SweepArchive.Settings?,
        interruption: Interruption
    ) {
        self.interruption = interruption
        self.root = root
        self.folder = folder
        self.part = part
        self.backup = backup
    }

    func open(for resolvedPlans: [ResolvedPlan], observer: any RunObserver) throws -> Store {
        let archive = try backup.map {
            try SweepArchive(of: folder, $0, plans: resolvedPlans.map(\.plan), part: part)
        }
        // Checked first, so that a wrong backup leaves no folder that is marked as this shard's.
        let exists = FileManager.default.fileExists(atPath: folder.store)
        try archive?.check(beside: exists ? Store(path: folder.store, access: .readOnly) : nil)
        _ = try root.make()
        let store = try folder.open(part)
        guard let archive else { return store }
        if let note = try archive.restore(into: store) { observer.note(note) }
        // A restored store may say that its shard had finished.
        if let shard = part.shard { try store.begin(shard: shard.position, of: shard.count) }
        opened.withLock { $0 = Opened(store: store, archive: archive) }
        saveWhenInterrupted(observer)
        return store
    }

    /// Slurm kills a job some seconds after its signal, often before the videos in progress are finished. So what is finished is
    /// saved right away, and once more at the end.
    private func saveWhenInterrupted(_ observer: any RunObserver) {
        Thread.detachNewThread { [self] in
            while !interruption.isRequested {
                guard opened.withLock({ $0 != nil }) else { return }
                Thread.sleep(forTimeInterval: 0.1)
            }
            save(observer) { try $0.archive.save($0.store) }
        }
    }

    private func save(_ observer: any RunObserver, _ body: (Opened) throws -> Void) {
        do {
            try opened.withLock { if let current = $0 { try body(current) } }
        } catch {
            // The local results are intact, so only warn. If the final backup fails too, `finish` throws.
            observer.note("backup failed, will be tried again: \(error.readableDescription)")
        }
    }

    /// Copies finished videos from all other databases of these results. Videos move to other shards when the plan or the
    /// number of shards changes.
    func take(_ work: [EarlierWork], into store: Store, observer: any RunObserver) throws {
        if part.isShard { try store.renewExperiment() } else { try folder.supersedeShards(in: store) }

        let mainFolders = [folder, backup?.folder].compactMap(\.self)
        let sources = mainFolders.map(\.whole).uniqued().flatMap {
            [$0] + $0.shardFolders.map(SweepFolder.init)
        }
        var count = 0
        for source in sources where !mainFolders.contains(source) && source.lastSaved != nil {
            if interruption.isRequested { break }
            func take() throws {
                for testSet in work {
                    count += try testSet.take(from: source.store, into: store, videos: folder.videoDirectory)
                }
            }
            do {
                // Another task may replace its backup while it is read, which network disks report as an error.
                do { try take() } catch is StoreError { try take() }
            } catch let error as StoreError {
                observer.report(.warning("the videos of \(source.path) cannot be reused: \(error)"))
            }
        }
        if count > 0 {
            observer.note("reusing \(CountText.text(count, "video")) of earlier shards and experiments")
        }
    }

    func finish(_ store: Store) throws {
        try opened.withLock { current in
            defer { current = nil }
            try current?.archive.save(store)
        }
    }

    /// An observer that also backs up when that is due.
    func saving(during observer: any RunObserver) -> any RunObserver {
        backup == nil ? observer : Saving(observer: observer, storage: self)
    }

    private struct Saving: NoteObserver {
        let observer: any RunObserver
        let storage: SweepStorage

        func advance(_ stage: RunStage, done: Int) {
            observer.advance(stage, done: done)
            storage.save(observer) { try $0.archive.saveIfDue($0.store) }
        }

        func plan(_ plan: RunPlan, _ estimate: PlanEstimate) { observer.plan(plan, estimate) }
        func begin(_ stage: RunStage, total: Int, done: Int) {
            observer.begin(stage, total: total, done: done)
        }
        func step(_ stage: RunStage, unit: String, step: Int, of steps: Int) {
            observer.step(stage, unit: unit, step: step, of: steps)
        }
        func note(_ text: String) { observer.note(text) }
        func receive(_ note: Note) { observer.report(note) }
        func receive(_ progress: StepProgress) { observer.report(progress) }
        func receive(_ time: ScoringTime) { (observer as? any NoteObserver)?.receive(time) }
        func detail(_ text: String) { observer.detail(text) }
        func end(_ stage: RunStage) { observer.end(stage) }
        func download(_ file: OfficialFile, _ event: DownloadEvent) { observer.download(file, event) }
    }
}
