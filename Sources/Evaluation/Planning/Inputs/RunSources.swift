import Benchmarks
import Files
import Foundation
import Media

/// The samples, videos and references of a run, once their names are matched and their first frames checked.
///
/// There is one reader for a test set with its models, and one for videos without a test set. Released ids and seeds come from
/// their ways of matching names. Everything after them is the same for all commands.
struct RunSources {
    let testSet: any TestSet
    var selection: SampleSelection
    /// Those of the metrics.
    let weights: String
    var finished: FinishedVideos
    let references: GivenReferences
    let matching: ClipMatching
    /// The user's files, of which those of the selected samples count as used.
    var files: FileCounts?
    /// What was guessed while matching, to tell before the run.
    var notes: [Note] = []
    /// What is wrong with the test set.
    var warnings: [String] = []
    /// Replaces what `files` says about single matches.
    var matchSummary: [String]?
    /// By sample, for samples that are related to others.
    var groups: [String: String]
    var generators: VariantPlanner?
    /// Reads the image that a sample's videos are made from; nil without a test set.
    var readInput: ((Sample) throws -> RGBImage)?
    /// The test set's own real videos by sample; empty if other files or a published protocol give the references.
    var testSetVideos: [String: String] = [:]
    var scoresRealClips = false

    var samples: [Sample] { selection.samples }

    static func groups(of samples: [Sample]) -> [String: String] {
        var groups: [String: String] = [:]
        for sample in samples where groups[sample.id] == nil { groups[sample.id] = sample.group }
        return groups
    }
}

/// The videos that came finished, from folders, manifests or imports.
struct FinishedVideos {
    var models: [PlannedVariant] = []
    /// Every file beside a test set, also one that is excluded or has no sample.
    var listed: [Sample] = []
    /// Of all samples, so that a selection changes no evidence.
    var all: [VideoTable.Row] = []
    /// Of the selected samples, with what their first frames have confirmed.
    var selected = VideoTable([])
    /// How they were matched and checked, in words.
    var summary: [String] = []

    mutating func append(_ other: FinishedVideos) {
        models += other.models
        listed += other.listed
        all += other.all
        selected.rows += other.selected.rows
        summary += other.summary
    }
}

extension PlanResolver {
    func sources(_ configuration: RunConfiguration) throws -> RunSources {
        var registry = testSetRegistry
        registry.inputOptions = configuration.input
        registry.inputOptions.checksFrames = true
        registry.inputOptions.match = configuration.match
        registry.inputOptions.references = configuration.reference
        var found =
            switch configuration.task {
            case .score(let videos, let prompts, let images):
                try sources(scoring: videos, prompts: prompts, images: images, registry, configuration)
            case .generate(let id, let files):
                try sources(ofTestSet: id, files: files, registry, configuration)
            }
        found.notes += try notesOnMissedInputs(in: found, configuration)
        return found
    }

    /// Names the models none of whose finished videos starts from its input image, unless their videos are only mixed up.
    private func notesOnMissedInputs(in sources: RunSources, _ configuration: RunConfiguration) throws
        -> [Note]
    {
        let rows = sources.finished.selected.rows
        guard !rows.isEmpty else { return [] }
        let reader = try reader(of: rows, configuration, showsProgress: false)
        let testSet = sources.testSet.finished == nil ? sources.testSet : nil
        let misnamed = sources.finished.models.filter { $0.wrongStarts != nil }.map(\.variant.id)
        let missing = try rows.grouped(by: \.model).filter { videos in
            try !misnamed.contains(videos[0].model) && reader.missesAllInputs(videos, of: testSet)
        }
        return missing.map { .missedInputs(ofVariant: $0[0].model).at(.warning) }
    }

    /// Reads first frames with the user's crop and offset.
    func reader(of rows: [VideoTable.Row], _ configuration: RunConfiguration, showsProgress: Bool = true)
        throws
        -> TableCheck.Reader
    {
        var selections: [String: FrameSelection] = [:]
        for row in rows.uniqued(by: \.model) { selections[row.model] = configuration.frameSelection(of: row) }
        var reader = TableCheck.Reader()
        reader.crop = { selections[$0]?.crop }
        reader.offset = { selections[$0]?.offset ?? 0 }
        let decoder = try host.guardedDecoder()
        let videos = Set(rows.map(\.video))
        let counter =
            showsProgress ? PlanningProgress.Counter("checking first frame", total: videos.count) : nil
        reader.decode = { path, content, read in
            defer { if videos.contains(path) { counter?.advance() } }
            guard let decoder else { return try read() }
            // Scoring tries such a file last and alone.
            if let content, decoder.hasKilled(content) { throw CancellationError() }
            return try decoder.decode(path, content: content, read)
        }
        return reader
    }
}

extension Note {
    /// The first page states it, so tables need no footnote.
    package static func missedInputs(ofVariant id: String) -> Note {
        let text = ScoreFact.Kind.missedInputs.text(owners: id == Variant.unnamed ? "" : " of \(id)")
        return .fact(ScoreFact(.missedInputs, variants: [id], metrics: [], note: text))
    }
}
