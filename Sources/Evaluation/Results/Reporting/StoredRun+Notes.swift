import Analysis
import Checkpoints
import Metrics
import Planning
import Samples
import Statistics
import Store
import StoredWork

// The notes of a run's report, each with the numbers that it changes.
//
// There are three kinds. `.routine` only informs. `.changing(metrics, of: variants, …)` warns about the numbers of those metrics
// and variants. `.fact` holds a `ScoreFact`, which has a kind that the analysis can act on.
extension StoredRun {
    func notes() throws -> [Note] {
        let planned = plan.notes.map(renamed)
        var notes =
            planned.filter { $0.level != .detail } + [plan.stoppingNote].compactMap(\.self).map(Note.routine)
        notes += (referenceClips?.notes ?? []).map(renamed)
        notes += unverifiedWeights + fileTraits + notesOfSets + unevenSeeds
        for metrics in plan.metrics.grouped(by: \.carriedFrom) {
            guard let source = metrics[0].carriedFrom else { continue }
            notes.append(
                .routine("\(metrics.map(\.id).joined(separator: ", ")): carried over from \(source)"))
        }
        notes += metricAdvice.map(Note.routine) + programNotes + repeatedVideos + (try packageNotes)
        notes +=
            FrameOptionEffects(plan).notes + planned.filter { $0.level == .detail }
        notes += FrameNotes(self).all + SampleGrouping(self).notes
        if let variantIndices = plan.findings.wrongStarts {
            notes.append(.fact(ScoreFact(.wrongStart, variants: variantIndices.map { plan.variants[$0].id })))
        }
        notes += factsOfSets.map(Note.fact)
        return notes + missedInputs
    }

    /// Notes about variants whose generated videos all miss their input image. The plan records the same fact for the user's
    /// videos.
    private var missedInputs: [Note] {
        let generated = runVideos.filter {
            $0.file != nil && plan.variants[$0.variantIndex].kind == .generated
        }
        let missing = generated.grouped(by: \.variantIndex).filter { videos in
            videos.allSatisfy { $0.file?.traits.contains(.missesInput) == true }
        }
        return variants(of: Array(missing.joined())).map(Note.missedInputs(ofVariant:))
    }

    /// Returns the notes about the input files that affect the numbers.
    func factsOfFiles() -> [Note] {
        let readers = plan.metrics.filter(\.readsReferences).map(\.id)
        let ofReferences = (plan.reference?.counts?.typedNotes.facts ?? []).map { fact in
            ScoreFact(fact.kind, metrics: readers, note: fact.note)
        }
        return ((plan.files?.typedNotes.facts ?? []) + ofReferences).map(Note.fact)
    }

    /// Ids of the variants that some videos belong to.
    func variants(of videos: [RunVideo]) -> [String] {
        videos.map { plan.variants[$0.variantIndex].id }.uniqued()
    }

    /// Returns a note with the variants' current names. A report of several runs may have renamed them since the note was made.
    private func renamed(_ note: Note) -> Note {
        guard var fact = note.fact else { return note }
        fact.variants = fact.variants.map { id in
            plannedIDs.firstIndex(of: id).map { plan.variants[$0].id } ?? id
        }
        return Note.fact(fact).at(note.level)
    }

    /// Weights that were taken for official files, but differ from them or cannot be verified.
    private var unverifiedWeights: [Note] {
        let ofModels = plan.variants.flatMap { $0.generator?.weights ?? [] }.compactMap(\.caveat).uniqued()
            .map { caveat in
                let users = plan.variants.filter {
                    $0.generator?.weights.contains { $0.caveat == caveat } == true
                }
                return Note.changing(nil, of: users.map(\.id), caveat)
            }
        let ofMetrics = plan.metrics.flatMap { $0.components ?? [] }.compactMap(\.weights.caveat).uniqued()
            .map { caveat in
                let users = plan.metrics.filter {
                    $0.components?.contains { $0.weights.caveat == caveat } == true
                }
                return Note.changing(users.map(\.id), of: [], caveat)
            }
        return ofModels + ofMetrics
    }

    private func videos(with trait: FileTrait) -> [RunVideo] {
        runVideos.filter { $0.file?.traits.contains(trait) == true }
    }

    /// Notes on how the videos were read: each trait with the number of files that have it.
    private var fileTraits: [Note] {
        let files = runVideos.compactMap(\.file).uniqued(by: \.sha256)
        let timed = timedMetrics
        // A model may well redraw some of its inputs.
        let traits = files.flatMap(\.traits).filter { $0 != .missesInput }
        return traits.counted(areThinned: !timed.isEmpty).map { trait, count in
            let text = "\(count) of \(CountText.text(files.count, "video")): \(trait)"
            if trait.isRoutine { return .routine(text) }
            let metrics = trait == .variableFrameRate ? timed : nil
            return .changing(metrics, of: variants(of: videos(with: trait)), text)
        }
    }

    /// Ids of the metrics that read frames at a rate of their own.
    private var timedMetrics: [String] {
        let ids = Set(plan.metrics.map(\.id))
        let descriptors = (MetricRegistry.all + MetricRegistry.standIns).map(\.descriptor)
        return descriptors.filter { ids.contains($0.id) && $0.features.contains(where: \.isTimed) }.map(\.id)
    }

    /// Notes on what was found while the reference videos of distribution metrics were read.
    private var notesOfSets: [Note] {
        let typed = factsOfSets
        let hasShortClips = referenceClips?.hasShortVideos == true
        return Set(sets.flatMap { $0.details.reading ?? [] }).sorted().map { text in
            if let fact = typed.first(where: { $0.note == text }) { return .fact(fact) }
            let concerned = sets.filter { $0.details.reading?.contains(text) == true }
            let details = concerned[0].details
            let matter = details.readingCautions.first { $0.description == text }?.matter ?? text
            // Other facts count the references that were not used.
            let isCounted =
                matter.hasPrefix(SetValue.Caution.unusedPrefix) && (hasShortClips || plan.hashed.cuts == nil)
            if isCounted || FileTrait(words: matter).isRoutine { return .routine(text) }
            let variants = concerned.map { plan.variants[$0.score.variantIndex].id }.uniqued()
            return .changing(concerned.map(\.score.metric).uniqued(), of: variants, text)
        }
    }

    private var unevenSeeds: [Note] {
        // Samples may have seeds of their own, and still equally many.
        let seedCounts = runVideos.filter { !$0.isAbsent }.grouped(by: \.sample).map {
            Set($0.map(\.seed)).count
        }
        let largestSeedCount = seedCounts.max() ?? 0
        let shortSamples = runVideos.samplesWithFewerSeeds.filter { $0.value.count < largestSeedCount }
        guard let example = shortSamples.min(by: { $0.key < $1.key }) else { return [] }

        let fact = "\(shortSamples.count) of \(samples.count) samples have fewer videos than others"
        let effect = "every video has the same weight in the means"
        let text =
            "\(fact), such as “\(example.key)” with \(example.value.count) of \(largestSeedCount) seeds; \(effect)"
        return [.changingAll(text, brief: "\(fact); \(effect)")]
    }

    /// Notes about the code of custom models and metrics, such as an edit that was declared harmless.
    private var programNotes: [Note] {
        let programs = plan.inputs.programs ?? []
        let notes = programs.flatMap(\.notes).uniqued().map { text in
            note(text, aboutPrograms: programs.filter { $0.notes.contains(text) }.map(\.user))
        }
        let warned = programs.filter { $0.scriptWarnings != nil }.map(\.user)
        guard !warned.isEmpty else { return notes }
        let text =
            "the script of \(RunWarnings.listed(warned)) gave a warning, which is in the results folder, "
            + "in the notes of report.json"
        return notes + [note(text, aboutPrograms: warned)]
    }

    /// Makes a note about custom programs. `users` are the ids of the variants or the metrics that run them.
    func note(_ text: String, aboutPrograms users: [String]) -> Note {
        let metrics = plan.metrics.map(\.id).filter(users.contains)
        guard metrics.count < users.count else { return .changing(metrics, of: [], text) }
        return renamed(.changing(nil, of: metrics.isEmpty ? users : [], text))
    }
}
