import Files
import Foundation
import Hashing
import Media

/// A test set made of a public dataset on disk, such as UCF-101.
///
/// Given the dataset's folder, it *draws* its samples: a seeded rule selects the same entries on every machine. Given a *frozen*
/// list, which `suite prepare` writes, it takes exactly the listed samples, prompts and input frames, and checks their files
/// against the listed hashes.
package struct DatasetTestSet: TestSet {
    package let definition: TestSetDefinition
    package let samples: [Sample]
    let folder: String
    /// The entries of the frozen sample list, by id. It is empty if the samples were drawn from a folder.
    let frozen: [String: FrozenSamples.Entry]
    package var decoder = MediaDecoder()
    /// Notes on the roles of the columns in its tables.
    package private(set) var notes: [String] = []
    private let release: DatasetRelease
    /// A warning if the samples are not those of the full test set.
    private let scopeWarning: String?

    /// - Parameters:
    ///   - data: the data folder, or a list that `suite prepare` froze.
    ///   - testSetFolder: where `suite.yaml` and the prompts lie.
    ///   - annotations: the user's annotation file, which replaces those that the definition names.
    ///
    /// Throws: `TestSetError` naming file and line, or every sample whose file is not there.
    package init(
        definition: TestSetDefinition, data: String, testSetFolder: String, annotations: String? = nil,
        columns: [ColumnRole: String] = [:]
    ) throws {
        release = try DatasetRelease(testSetFolder: testSetFolder)
        let missing: [DatasetFinding]
        switch PathKind(at: data) {
        case nil: throw release.notFound(data, of: definition)
        case .file:
            let list = try FrozenSamples(file: data, of: definition, annotations: annotations)
            var listed = list.definition
            // The note is not part of the hash, and lists of earlier versions lack it.
            listed.ablationNote = definition.ablationNote ?? listed.ablationNote
            self.definition = listed
            folder = list.folder(of: data)
            samples = list.samples(in: folder)
            frozen = Dictionary(uniqueKeysWithValues: list.samples.map { ($0.id, $0) })
            scopeWarning = list.scopeWarning(comparedWith: definition)
            missing = zip(list.samples, samples).compactMap { entry, sample in
                PathKind(at: sample.source) == nil ? DatasetFinding(.missing, entry.file) : nil
            }
        case .folder:
            let survey = try DatasetSurvey(
                definition: definition, data: data, testSetFolder: testSetFolder, annotations: annotations,
                columns: columns)
            self.definition = definition
            samples = survey.samples
            folder = survey.files.root
            frozen = [:]
            scopeWarning = survey.scopeWarning
            missing = survey.missingFiles
            notes = survey.entries.compactMap(\.noteOnColumns).uniqued()
        }
        guard missing.isEmpty else { throw unusable(missing) }
    }

    /// Why scores on this copy of the dataset may not be comparable with published ones.
    ///
    /// - Parameters:
    ///   - selected: the samples of a run.
    ///   - properties: reads the header of a video.
    package func alterations(of selected: [Sample], properties: (String) throws -> MediaProperties)
        -> [String]
    {
        let reencoding = release.reencodingWarning(
            videos: selected.compactMap(\.reference), title: title, properties: properties)
        return [scopeWarning, reencoding].compactMap(\.self)
    }

    /// A warning that applies to any copy of the dataset.
    package var caution: String? { release.caution }

    private func unusable(_ findings: [DatasetFinding]) -> TestSetError {
        .incomplete(testSet: definition.id, data: folder, samples: samples.count, findings.map(\.text))
    }

    /// The frames of a sample's video that the protocol selects, beginning with the one that a frozen list names.
    func clip(of sample: Sample) -> PublishedClip? {
        guard sample.reference != nil, var clip = definition.clip(of: sample.id) else { return nil }
        guard let entry = frozen[sample.id] else { return clip }
        clip.videoLength = entry.frames
        // The draw is part of the cache keys. Keep it, so that the list shares cached results with its folder, unless the list
        // has been edited to name another input frame.
        if clip.frameNumbers(inVideoOf: entry.frames).first != entry.frame { clip.draw = UInt64(entry.frame) }
        return clip
    }

    /// The first frame of the sample's clip. Without one, the frame that a frozen list names or the protocol selects.
    package func start(inClipOf sample: Sample) throws -> Int {
        if let clip = clip(of: sample), let video = sample.reference {
            return try clip.frameNumbers(in: video, decoder: decoder).first ?? 0
        }
        if let entry = frozen[sample.id] { return entry.frame }
        return try sample.reference.map { try input(of: sample, in: $0) } ?? 0
    }

    package func inputRule(of sample: Sample) -> String? {
        clip(of: sample)?.id ?? frozen[sample.id].map { "\($0.frame)" } ?? definition.conditioningRule
    }

    /// Hash of the definition, the samples and the content of their files.
    ///
    /// Throws: `TestSetError.incomplete` when a file is not the one that was frozen.
    package var hash: String {
        get throws {
            let inputs = try samples.map { try SHA256.hex(ofFile: $0.source) }
            let changed = zip(samples, inputs).compactMap { sample, hash in
                frozen[sample.id].flatMap { $0.sha256 == hash ? nil : DatasetFinding(.changed, $0.file) }
            }
            guard changed.isEmpty else { throw unusable(changed) }
            return try TestSetHash.digest(definition: definition, samples: samples, inputs: inputs)
        }
    }
}

extension Sample {
    fileprivate var source: String { reference ?? image ?? "" }
}

/// A dataset folder as read from disk: all annotated entries, the ones that the test set draws, and their files.
package struct DatasetSurvey: Sendable {
    let files: DatasetFiles
    let entries: [DatasetEntry]
    /// The entries that the test set draws; all of them if there are fewer than it asks for.
    private let drawn: [DatasetEntry]
    /// The drawn entries as samples, whether their files are there or not.
    package let samples: [Sample]

    package init(
        definition: TestSetDefinition, data: String, testSetFolder: String, annotations: String? = nil,
        columns: [ColumnRole: String] = [:]
    )
        throws
    {
        files = try DatasetFiles(
            definition, root: data, release: DatasetRelease(testSetFolder: testSetFolder),
            annotations: annotations, columns: columns)
        let (files, dataset) = (files, files.dataset)
        guard let layout = DatasetLayoutRegistry.all.first(where: { type(of: $0).id == dataset.layout })
        else {
            preconditionFailure("definitions are validated, found the layout “\(dataset.layout)”")
        }
        entries = try layout.entries(in: files)
        let draw = SampleDraw(seed: dataset.seed)
        let available = entries.count
        drawn = draw.entries(entries, of: definition, count: dataset.count.map { min($0, available) })
        let prompts = try dataset.prompts.map { try PromptTable(file: "\(testSetFolder)/\($0)") }
        samples = try drawn.map { entry in
            var prompt =
                entry.prompts.isEmpty
                ? nil : entry.prompts[draw.caption(of: entry.id, among: entry.prompts.count)]
            if let prompts {
                prompt = prompts[entry.category]
                if prompt == nil {
                    throw TestSetError.definition(
                        file: prompts.file, reason: "expected a prompt for \(entry.category)")
                }
            }
            let path = files.absolute(entry.match.path ?? entry.file)
            return Sample(
                id: entry.id, category: entry.category, prompt: prompt, image: entry.isImage ? path : nil,
                reference: entry.isImage ? nil : path, objects: entry.objects, scene: entry.scene)
        }
    }

    /// Whether the test set draws more samples than there are entries.
    var isShort: Bool { (files.dataset.count ?? 0) > entries.count }

    /// A warning if the annotations are not those of the full release.
    var scopeWarning: String? {
        let consequence = "Scores are not comparable with published ones."
        let found = CountText.text(entries.count, "entry", "entries")
        let drawing = isShort ? " The protocol draws \(files.dataset.count ?? 0)." : ""
        guard let release = files.dataset.release, release != entries.count else {
            if isShort { return "The annotations have only \(found).\(drawing) \(consequence)" }
            guard !categoryMiscounts.isEmpty else { return nil }
            return "The categories differ from those of the release; `i2vbench suite check` lists them."
        }
        return
            "This is not the full release of \(files.definition.title): the annotations have \(found), the "
            + "release has \(release).\(drawing) \(consequence)"
    }

    fileprivate var missingFiles: [DatasetFinding] {
        var seen: Set<String> = []
        return drawn.filter { $0.match.path == nil && seen.insert($0.file).inserted }.map { entry in
            guard case .ambiguous(let files) = entry.match else {
                return DatasetFinding(.missing, entry.file)
            }
            return DatasetFinding(.caseDuplicate, entry.file, "there are \(files.joined(separator: " and "))")
        }
    }
}
