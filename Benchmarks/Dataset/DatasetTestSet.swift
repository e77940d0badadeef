import Files
import Foundation
import Hashing
import Media

/// Samples of a public data set on disk, selected by rule or from a fixed list.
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
        // A list and its folder share cached results, unless somebody has edited the list's input frame.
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

/// The seeded choices of a test set. They depend on the seed and on ids alone: not on the order of files, folders or
/// annotations, not on what happens to be on disk, and a choice for one sample on no other sample.
///
/// Every choice is made from h(what) = `SampleSeed.derive(planSeed: seed, sampleID: what)`, the first eight bytes of
/// SHA-256("<seed>/<what>"):
///
/// - *Samples of a category*: the categories share `count` by largest remainder: category c with n of the N entries gets
///   ⌊count·n/N⌋; what is left goes one by one to the largest remainders of count·n/N, equal ones in the order of the
///   test set's categories. Of each category those entries are taken whose h("draw/<id>") are smallest, equal ones in the
///   order of their ids.
/// - *Caption*: number h("caption/<id>") mod K of the K captions, in the order of their numbers.
/// - *Conditioning frame*: frame h("frame/<id>") mod F of the F frames that a decoder delivers. With a `clip_stride`, F counts
///   only the frames at which a whole `PublishedClip` can start.
package struct SampleDraw: Sendable {
    let seed: UInt64

    package init(seed: UInt64) { self.seed = seed }

    private func choose(_ what: String, _ modulus: Int) -> Int {
        Int(SampleSeed.derive(planSeed: seed, sampleID: what) % UInt64(modulus))
    }

    package func caption(of id: String, among count: Int) -> Int { choose("caption/\(id)", count) }

    package func frame(of id: String, among count: Int) -> Int { Int(frameDraw(of: id) % UInt64(count)) }

    func frameDraw(of id: String) -> UInt64 { SampleSeed.derive(planSeed: seed, sampleID: "frame/\(id)") }

    /// Divides `total` samples among categories in proportion to their sizes, by largest remainder.
    ///
    /// - Precondition: `total` is at most the sum of `counts`.
    package static func shares(of total: Int, among counts: [Int]) -> [Int] {
        let sum = counts.reduce(0, +)
        precondition(total <= sum, "\(total) of \(sum)")
        guard sum > 0 else { return counts }
        var shares = counts.map { total * $0 / sum }
        let left = total - shares.reduce(0, +)
        let byRemainder = counts.indices.sorted { one, other in
            let (first, second) = (total * counts[one] % sum, total * counts[other] % sum)
            return first != second ? first > second : one < other
        }
        for index in byRemainder.prefix(left) { shares[index] += 1 }
        return shares
    }

    /// The drawn entries: by category in the test set's order, then by id in the order of its bytes.
    func entries(_ all: [DatasetEntry], of definition: TestSetDefinition, count: Int?) -> [DatasetEntry] {
        let groups = Dictionary(grouping: all, by: \.category)
        // A layout may give entries without a category one of its own.
        let categories = (definition.categories.map(\.id) + groups.keys.sorted()).uniqued()
        let entriesByCategory = categories.map { groups[$0] ?? [] }
        let shares =
            count.map { Self.shares(of: $0, among: entriesByCategory.map(\.count)) }
            ?? entriesByCategory.map(\.count)
        return zip(entriesByCategory, shares).flatMap { entries, share in
            var drawn = entries.map {
                (key: SampleSeed.derive(planSeed: seed, sampleID: "draw/\($0.id)"), entry: $0)
            }
            drawn.sort { $0.key != $1.key ? $0.key < $1.key : $0.entry.id.precedesByBytes($1.entry.id) }
            return drawn.prefix(share).map(\.entry).sorted { $0.id.precedesByBytes($1.id) }
        }
    }
}
