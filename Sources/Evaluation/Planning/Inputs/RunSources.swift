import Benchmarks
import Files
import Foundation
import Media

/// The samples, videos and references of a run, once their names are matched and their first frames checked.
///
/// This is the first step of planning. `sweep` and `ablate` read them from a test set and its models, and `score` from videos
/// alone. The two ways match names by different rules, which must stay as they are because sample ids and seeds follow from
/// them. All later steps are the same for all commands.
struct RunSources {
    let testSet: any TestSet
    var selection: SampleSelection
    /// The weights of the metrics.
    let weights: String
    var finished: FinishedVideos
    let references: GivenReferences
    let matching: ClipMatching
    /// The user's files, of which those of the selected samples count as used.
    var files: FileCounts?
    /// The guesses made while matching, which are shown before the run.
    var notes: [Note] = []
    /// The problems of the test set.
    var warnings: [String] = []
    /// The summary of the matching, which replaces the explanations in `files`.
    var matchSummary: [String]?
    /// The group of each sample that is related to others, by sample id.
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

/// The existing videos that a plan scores, from folders, manifests or imports.
struct FinishedVideos {
    var models: [PlannedVariant] = []
    /// Every file that was given in addition to a test set, including those that are excluded or have no sample.
    var listed: [Sample] = []
    /// The videos of all samples. Checks use these, so that their results do not depend on the selection.
    var all: [VideoTable.Row] = []
    /// The videos of the selected samples, with the matches that their first frames have confirmed.
    var selected = VideoTable([])
    /// The lines that tell the user how the videos were matched and checked.
    var summary: [String] = []
    /// What those lines say about the meaning of the scores.
    var facts: [ScoreFact] = []

    mutating func append(_ other: FinishedVideos) {
        models += other.models
        listed += other.listed
        all += other.all
        selected.rows += other.selected.rows
        summary += other.summary
        facts += other.facts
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

    /// Returns a warning for each model none of whose videos starts from its input image, unless the videos are only misnamed.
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

    /// Returns a reader of first frames that applies the user's crop and offset.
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
            // An earlier process was killed while it decoded this file, perhaps for lack of memory. The check skips it; scoring
            // tries it later, with nothing else running.
            if let content, decoder.hasKilled(content) { throw CancellationError() }
            return try decoder.decode(path, content: content, read)
        }
        return reader
    }
}

extension Note {
    /// The note that a model's videos miss their input images. The report's first page states it, so tables get no footnote.
    package static func missedInputs(ofVariant id: String) -> Note {
        let text = ScoreFact.Kind.missedInputs.text(owners: id == Variant.unnamed ? "" : " of \(id)")
        return .fact(ScoreFact(.missedInputs, variants: [id], metrics: [], note: text))
    }
}
