import Files
import Foundation
import Hashing
import Media
import Synchronization
import Tensor

/// A fixed list of samples: data set entries, prompts, frames and file hashes. Other machines use exactly the same
/// samples, or report what differs.
package struct FrozenSamples: Sendable, Hashable, Codable {
    /// One sample. Paths are relative to the data folder.
    package struct Entry: Sendable, Hashable, Codable {
        package var id: String
        var category: String
        var prompt: String?
        var objects: [String]
        var scene: String?
        package var file: String
        package var sha256: String
        /// SHA-256 of the input image: `rgb8 <width>x<height>\n` and its pixels.
        package var inputSHA256: String
        package var width: Int
        package var height: Int
        /// Number of decoded frames; 1 for an image.
        package var frames: Int
        package var frame: Int

        enum CodingKeys: String, CodingKey {
            case id, category, prompt, objects, scene, file, sha256, width, height, frames, frame
            case inputSHA256 = "input_sha256"
        }
    }

    private static let format = "i2vbench-samples/1"

    private var format = Self.format
    package var definition: TestSetDefinition
    package var hash: String
    /// Data folder, absolute or relative to the list.
    package var data: String
    package var samples: [Entry]

    init(definition: TestSetDefinition, hash: String, data: String, samples: [Entry]) {
        self.definition = definition
        self.hash = hash
        self.data = data
        self.samples = samples
    }

    package init(file: String) throws {
        self = try StoredJSON.read(file, "a sample list from `i2vbench suite prepare`", Self.format)
        if let twins = samples.indices.twins(by: { samples[$0].id }).first {
            throw TestSetError.duplicateID(file: file, id: samples[twins[0]].id, lines: twins.map { $0 + 1 })
        }
        if let fault = definition.fault { throw TestSetError.definition(file: file, reason: fault) }
        if let entry = samples.first(where: { $0.frame < 0 || $0.frame >= $0.frames }) {
            throw TestSetError.definition(
                file: file,
                reason:
                    "sample “\(entry.id)”: expected one of its \(entry.frames) frames as `frame`, found \(entry.frame)"
            )
        }
    }

    /// A list for a test set. Throws: `TestSetError`, also for one of another test set.
    init(file: String, of testSet: TestSetDefinition, annotations: String?) throws {
        try self.init(file: file)
        guard annotations == nil else {
            throw TestSetError.definition(
                file: file,
                reason:
                    "a sample list already contains its captions; to use an annotation file, give the "
                    + "dataset's folder instead")
        }
        guard definition.id == testSet.id else {
            throw TestSetError.otherTestSet(file: file, expected: testSet.id, found: definition.id)
        }
    }

    /// Writes the list. Throws: `TestSetError`, also if the file is one that must not be replaced.
    package func write(to file: String) throws {
        try Self.requireReplaceable(file, by: definition)
        try StoredJSON.write(self, to: file)
    }

    /// A new list replaces only an empty file or a list of the same test set and version. Any other file may be an annotation
    /// file, or the only record of an earlier protocol's samples.
    private static func requireReplaceable(_ file: String, by definition: TestSetDefinition) throws {
        guard PathKind(at: file) == .file, FileStamp(path: file)?.size != 0 else { return }
        let existing = (try? FrozenSamples(file: file))?.definition
        if existing?.id == definition.id, existing?.version == definition.version { return }
        let found = existing.map { "is a sample list of \($0.id) \($0.version)" } ?? "is not a sample list"
        throw TestSetError.definition(
            file: file,
            reason: "the file exists and \(found), so it is not replaced; move it or choose another name")
    }

    /// A warning if the list does not have as many samples as the test set.
    func scopeWarning(comparedWith definition: TestSetDefinition) -> String? {
        guard let expected = definition.dataset?.count ?? definition.dataset?.release,
            expected != samples.count
        else {
            return nil
        }
        return
            "This is not the full test set: the sample list has \(CountText.text(samples.count, "sample")), "
            + "\(definition.title) has \(expected). Scores are not comparable with published ones."
    }

    func folder(of file: String) -> String {
        data.hasPrefix("/") ? data : file.resolving(data).standardizedPath
    }

    func samples(in folder: String) -> [Sample] {
        samples.map { entry in
            let path = "\(folder)/\(entry.file)"
            let isImage = FileKind(path: entry.file) == .image
            return Sample(
                id: entry.id, category: entry.category, prompt: entry.prompt, image: isImage ? path : nil,
                reference: isImage ? nil : path, objects: entry.objects, scene: entry.scene)
        }
    }
}

extension FrozenSamples {
    /// Draws the samples from a dataset's folder, and decodes each file to record its hash, size and input frame.
    ///
    /// - Parameters:
    ///   - data: the data folder.
    ///   - testSetFolder: where `suite.yaml` and the prompts lie.
    ///   - file: where the list will lie; its path to the data folder is kept.
    ///   - annotations: the user's annotation file, which replaces those that the definition names.
    ///   - progress: called with the number of samples done so far, on any thread.
    ///
    /// Throws: `TestSetError.incomplete` naming every drawn sample that is missing, corrupt or too short.
    package init(
        freezing data: String, of definition: TestSetDefinition, testSetFolder: String, for file: String,
        annotations: String? = nil, progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in }
    ) throws {
        let testSet = try DatasetTestSet(
            definition: definition, data: data, testSetFolder: testSetFolder, annotations: annotations)
        guard testSet.frozen.isEmpty else { throw TestSetError.alreadyFrozen(file: data) }
        if let count = definition.dataset?.count, count > testSet.samples.count {
            throw TestSetError.definition(
                file: data,
                reason: "the test set “\(definition.id)” needs \(count) samples, but the annotations have "
                    + "\(testSet.samples.count) entries; get the whole release, or write a smaller sample list with "
                    + "`i2vbench suite prepare \(definition.id) --count N`")
        }
        try Self.requireReplaceable(file, by: definition)
        let done = Atomic<Int>(0)
        let results = Parallel.map(testSet.samples.count, lanes: Compute.current.threads) { index in
            defer { progress(done.add(1, ordering: .relaxed).newValue, testSet.samples.count) }
            return Self.entry(testSet.samples[index], in: testSet.folder, of: definition)
        }
        let unusable = results.compactMap { if case .failure(let finding) = $0 { finding } else { nil } }
        guard unusable.isEmpty else {
            throw TestSetError.incomplete(
                testSet: definition.id, data: testSet.folder, samples: testSet.samples.count,
                unusable.sorted { $0.path < $1.path }.map(\.text))
        }
        let entries = results.compactMap { try? $0.get() }
        self.init(
            definition: definition,
            hash: try TestSetHash.digest(
                definition: definition, samples: testSet.samples, inputs: entries.map(\.sha256)),
            data: Self.relative(testSet.folder, to: file.standardizedPath.parentFolder), samples: entries)
    }

    private static func relative(_ path: String, to folder: String) -> String {
        let from = URL(fileURLWithPath: folder).standardizedFileURL.pathComponents
        let target = URL(fileURLWithPath: path).standardizedFileURL.pathComponents
        let shared = zip(from, target).prefix { $0 == $1 }.count
        let steps = Array(repeating: "..", count: from.count - shared) + target.dropFirst(shared)
        return steps.isEmpty ? "." : steps.joined(separator: "/")
    }

    private static func entry(_ sample: Sample, in data: String, of definition: TestSetDefinition) -> Result<
        FrozenSamples.Entry, DatasetFinding
    > {
        let path = sample.reference ?? sample.image ?? ""
        let name = String(path.dropFirst(data.count + 1))
        do {
            let reader = try VideoReader(path: path)
            var size = (width: 0, height: 0)
            while let frame = try reader.next() { size = (frame.width, frame.height) }
            let frames = reader.frameCount
            let isImage = sample.image != nil
            let needed = isImage ? 1 : definition.protocolSettings.frames
            guard frames >= needed else {
                return .failure(.tooShort(name, expected: needed, found: frames))
            }
            let number = isImage ? 0 : definition.conditioningFrame(of: sample.id, frames: frames)
            let input = try VideoReader(path: path).frame(number)
            return .success(
                FrozenSamples.Entry(
                    id: sample.id, category: sample.category, prompt: sample.prompt, objects: sample.objects,
                    scene: sample.scene, file: name, sha256: try SHA256.hex(ofFile: path),
                    inputSHA256: input.contentHash, width: size.width, height: size.height, frames: frames,
                    frame: number))
        } catch {
            return .failure(.init(.corrupt, name, error.readableDescription))
        }
    }
}
