import Checkpoints
import Files
import Foundation
import Generators
import Harness
import Hashing
import Samples
import Store
import Workers

/// The videos of earlier experiments that `prune` keeps, because they have not been replaced and may not be made again.
struct IrreplaceableVideos {
    enum Cause: CaseIterable {
        case unfinished, missingSource, changedSource

        var text: String {
            switch self {
            case .unfinished: "the last experiment has failed or not finished for their model and sample"
            case .missingSource: "their checkpoint, their script or a file that it read no longer exists"
            case .changedSource: "their checkpoint or script has changed, and no later video replaces them"
            }
        }
    }

    /// By `Store.OwnVideo.path`.
    private(set) var causes: [String: Cause] = [:]

    /// A model with a sample. A later video replaces an earlier one if they share a slot.
    private struct Slot: Hashable {
        var model: String
        var sample: String
    }

    /// - Parameter candidates: the paths of the videos that no experiment in use has.
    init(among candidates: Set<String>, of store: Store, in results: String?) throws {
        guard !candidates.isEmpty else { return }
        let videos = try store.listedVideos(in: results)
        var models: [Int64: [ModelFiles]] = [:]
        for run in Set(videos.map(\.run)) {
            let plan = try store.run(run).decodedPlan()
            models[run] = try plan.variants.map { try ModelFiles(of: $0, in: plan, store) }
        }
        func model(of video: Store.ListedVideo) -> ModelFiles? { models[video.run]?[video.variantIndex] }
        // A sample stays the same if its test set is renamed, or if its prompt is edited.
        func slots(of video: Store.ListedVideo) -> [Slot] {
            let name = model(of: video)?.name ?? ""
            return [video.sampleHash, "\(video.testSet)/\(video.sample)"].map {
                Slot(model: name, sample: $0)
            }
        }

        let inUse = videos.filter(\.isInUse)
        let finished = Set(inUse.filter(\.isFinished).flatMap(slots))
        let unfinished = Set(inUse.filter { !$0.isFinished }.flatMap(slots))
        let unstartedTestSets = try store.unstartedTestSets()
        FileDigests.$current.withValue(FileDigests(known: Store.digests(at: store.path))) {
            for video in videos {
                guard let path = video.path, candidates.contains(path), let model = model(of: video) else {
                    continue
                }
                let slots = slots(of: video)
                if unstartedTestSets.contains(video.testSet) || !unfinished.isDisjoint(with: slots) {
                    causes[path] = .unfinished
                } else if !model.exist {
                    causes[path] = .missingSource
                } else if finished.isDisjoint(with: slots), !model.areUnchanged {
                    causes[path] = .changedSource
                }
            }
        }
    }
}

/// The user's files that a variant's videos were generated from: a script with what it has read, or weights.
private final class ModelFiles {
    private struct File {
        /// Where it was, and where it is if the project has moved.
        var places: [String]
        /// The hashes with which it gives the same videos. Any contents do if there is none, as for a folder of weights.
        var hashes: [String]

        var existingPlaces: [String] { places.filter { PathKind(at: $0) != nil } }
    }

    /// Stays the same when the model is trained further, edited or given other options.
    let name: String
    private var files: [File] = []
    /// False for a script of which an earlier version has not recorded the files.
    private var areKnown = true

    lazy var exist = files.allSatisfy { !$0.existingPlaces.isEmpty }

    lazy var areUnchanged =
        areKnown
        && files.allSatisfy { file in
            file.hashes.isEmpty
                || file.existingPlaces.contains { place in
                    PathKind(at: place) == .folder
                        || file.hashes.contains((try? SHA256.hex(ofFile: place)) ?? "")
                }
        }

    init(of variant: Variant, in plan: RunPlan, _ store: Store) throws {
        func places(of path: String) -> [String] {
            let full = path.hasPrefix("/") ? path : "\(plan.directory ?? ".")/\(path)".standardizedPath
            return [full] + store.pathsAfterMove(of: full)
        }

        if variant.generator?.id == GeneratorIdentity.customID {
            let key = plan.inputs.programs?.first { $0.user == variant.id }?.key
            let record = try key.flatMap(store.program)
            name = variant.generator?.settings["name"] ?? variant.id
            areKnown = record?.script != nil
            let inputs = (record?.inputs ?? []).filter { !$0.isAbsent && $0.fullPath.hasPrefix("/") }
            // After a harmless edit, a name has several versions.
            files = inputs.grouped(by: \.name).map { versions in
                File(places: versions.flatMap { places(of: $0.fullPath) }, hashes: versions.map(\.sha256))
            }
        } else {
            name =
                "\(variant.generator?.id ?? variant.id) \(variant.settings?.compactMap(\.checkpoint).first?.training ?? "")"
        }

        guard let weights = variant.settings?.first(where: { $0.name == VariantSetting.weights }) else {
            return
        }
        for (index, source) in WeightChoice(weights.value).entries.enumerated() {
            guard case .path(let path) = source else { continue }
            guard index == 0, let checkpoint = weights.checkpoint else {
                files.append(File(places: places(of: path), hashes: []))
                continue
            }
            // A training may leave the folder of a checkpoint without its U-Net.
            let unets = places(of: path).compactMap {
                try? WeightLocator.standard.resolve($0, for: ConsistI2VGenerator.descriptor.networks[0])
            }
            files.append(File(places: unets, hashes: [checkpoint.sha256]))
        }
    }
}
