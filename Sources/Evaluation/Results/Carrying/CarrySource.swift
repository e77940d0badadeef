import Hashing
import Media
import Planning
import Running
import Store
import Workers

/// A run that rows may be carried from.
final class CarrySource {
    /// With its own rows alone.
    let run: StoredRun
    /// The name of its results folder, if that is another one.
    let folder: String?
    /// Whether its reference has the contents of the one that the receiving run has.
    let hasSameReference: Bool
    /// Whether files are looked at. Runs of earlier formats show what they showed.
    private let checksFiles: Bool
    private let byContent: [String: [RunUnit]]
    private let bySample: [String: [RunUnit]]

    init(_ run: StoredRun, folder: String?, reference: PlannedReference?, checksFiles: Bool) {
        self.run = run
        self.folder = folder
        self.checksFiles = checksFiles
        hasSameReference = reference?.hash == run.plan.reference?.hash
        let finished = run.units.filter { $0.file != nil }
        byContent = Dictionary(grouping: finished) { $0.file?.sha256 ?? "" }
        bySample = Dictionary(grouping: finished, by: \.sample)
    }

    /// Its videos with the same file. Those with the same sample, seed and system come first.
    func videos(like target: CarryTarget, of system: String) -> [RunUnit] {
        func distance(_ unit: RunUnit) -> Int {
            let isElsewhere = unit.sample != target.unit.sample || unit.seed != target.unit.seed
            return (isElsewhere ? 2 : 0) + (run.plan.systems[unit.system].id == system ? 0 : 1)
        }
        return (byContent[target.content] ?? []).sorted { distance($0) < distance($1) }
    }

    /// The inputs that it had for a sample; those of the video with these contents, if the sample has one.
    func inputs(ofSample id: String, preferring content: String) -> VideoInputs? {
        let units = bySample[id] ?? []
        return (units.first { $0.file?.sha256 == content } ?? units.first).map { run.inputs(of: $0).values }
    }

    /// SHA-256 of the videos of a system, in the order in which metrics of sets read them.
    func contents(of system: Int, in metric: String) -> [String] {
        run.videoSets.videos(of: system, metric).compactMap(\.file?.sha256)
    }

    /// Whether the file that an input was read from is another one by now.
    func hasChanged(_ input: MetricInput, of inputs: RecordedInputs) -> Bool {
        guard checksFiles else { return false }
        switch input {
        case .prompt: return havePromptsChanged
        case .firstFrame:
            let found = inputs.imagePath.flatMap { try? FileHash.ofImage(at: run.store.absolute($0)) }
            return found.map { $0 != inputs.values.image } ?? false
        case .realClip:
            let found = inputs.clipPath.flatMap { try? FileHash.of(run.store.absolute($0)) }
            return found.map { inputs.values.clip?.hasPrefix($0) != true } ?? false
        default: return false
        }
    }

    /// Whether a custom metric's program, a file that it has read, or a file that its options name is another one by now.
    func hasBeenEdited(_ metric: MetricInfo) throws -> Bool {
        guard checksFiles else { return false }
        let key = run.plan.inputs.programs?.first { $0.user == metric.id }?.key
        let loaded =
            try key.flatMap(run.store.program)?.inputs.filter {
                $0.name != SourceFile.scriptName && !$0.isValueOfOption
            } ?? []
        // After a harmless edit, a module has several versions that will do.
        let hasEditedModule = loaded.grouped(by: \.name).contains { versions in
            versions.allSatisfy {
                WatchedFile(path: $0.fullPath, sha256: $0.sha256).hasChanged(asSeenFrom: run.store)
            }
        }
        return hasEditedModule || (metric.files ?? []).contains { $0.hasChanged(asSeenFrom: run.store) }
    }

    private lazy var havePromptsChanged =
        run.plan.inputs.promptsFile?.hasChanged(asSeenFrom: run.store) ?? false

    private(set) lazy var hasReferenceChanged =
        checksFiles
        && run.plan.reference.map { GivenReferences.hasChanged($0, locate: run.store.absolute) } == true
}
