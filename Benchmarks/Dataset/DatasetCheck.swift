import Files
import Foundation
import Hashing
import Media
import Synchronization
import Tensor

/// Checks a data set on disk for missing, extra, corrupt, short and duplicate files.
///
/// This is `suite check`. It compares the files with the annotations, and the annotations with the counts of the official
/// *release*. Depending on `Depth`, it then decodes each file. Every difference is a `DatasetFinding`, such as `too short: a.avi
/// (expected 16 frames, found 9)`.
package struct DatasetCheck: Sendable {
    package struct Report: Sendable, Hashable, Codable {
        package var testSet: String
        package var version: String
        package var data: String
        package var entries: Int
        package var opened: Int
        package var samples: Int
        /// The findings, sorted by kind and then by path. Wrong counts are in the test set's order of categories.
        package var findings: [DatasetFinding]
        /// Warnings about the copy as a whole, such as a lowered frame rate. They do not make it incomplete.
        package var warnings: [String] = []

        private enum CodingKeys: String, CodingKey {
            case testSet = "suite", version, data, entries, opened, samples, findings, warnings
        }

        package var isComplete: Bool { !findings.contains(where: \.kind.isDefect) }

        package func findings(_ kind: DatasetFinding.Kind) -> [DatasetFinding] {
            findings.filter { $0.kind == kind }
        }
    }

    package enum Depth: String, Sendable, CaseIterable {
        /// Check that files exist.
        case names
        /// Also decode the first frame and read the declared length.
        case headers
        /// Decode every frame.
        case frames
    }

    private let definition: TestSetDefinition
    private let testSetFolder: String
    private let depth: Depth

    package init(definition: TestSetDefinition, testSetFolder: String, depth: Depth = .frames) {
        self.definition = definition
        self.testSetFolder = testSetFolder
        self.depth = depth
    }

    private struct File: Sendable {
        var name: String
        var path: String
        var sha256: String?
    }

    /// - Parameters:
    ///   - data: the data folder, or a list that `suite prepare` froze.
    ///   - annotations: the user's annotation file, which replaces those that the definition names.
    ///   - progress: called with the number of files done so far, on any thread.
    package func report(
        on data: String, annotations: String? = nil,
        progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in }
    ) throws -> Report {
        var report = Report(
            testSet: definition.id, version: definition.version, data: data, entries: 0, opened: 0,
            samples: 0,
            findings: [])
        var files: [File] = []
        var seen: Set<String> = []
        let release = try DatasetRelease(testSetFolder: testSetFolder)
        switch PathKind(at: data) {
        case nil: throw release.notFound(data, of: definition)
        case .folder:
            let survey = try DatasetSurvey(
                definition: definition, data: data, testSetFolder: testSetFolder, annotations: annotations)
            report.entries = survey.entries.count
            report.samples = survey.samples.count
            for entry in survey.entries where seen.insert(entry.file).inserted {
                // Names that differ only in letter case are listed once, by the inventory.
                if entry.match == .missing { report.findings.append(.init(.missing, entry.file)) }
                if case .respelled(let path) = entry.match {
                    report.findings.append(.init(.respelled, path, "annotated as \(entry.file)"))
                }
                guard let path = entry.match.path else { continue }
                files.append(File(name: path, path: survey.files.absolute(path)))
            }
            report.findings += survey.inventory
        case .file:
            let list = try FrozenSamples(file: data, of: definition, annotations: annotations)
            report.version = list.definition.version
            if report.version != definition.version {
                report.warnings.append(
                    "The sample list keeps the protocol of version \(report.version); the test set has version "
                        + "\(definition.version). `i2vbench suite prepare` writes a list of that version.")
            }
            report.entries = list.samples.count
            report.samples = list.samples.count
            report.data = list.folder(of: data)
            for entry in list.samples where seen.insert(entry.file).inserted {
                let path = "\(report.data)/\(entry.file)"
                if PathKind(at: path) == nil {
                    report.findings.append(.init(.missing, entry.file))
                } else {
                    files.append(File(name: entry.file, path: path, sha256: entry.sha256))
                }
            }
        }
        if depth != .names {
            report.opened = files.count
            let done = Atomic<Int>(0)
            report.findings += Parallel.map(files.count, lanes: Compute.current.threads) { [files] index in
                defer { progress(done.add(1, ordering: .relaxed).newValue, files.count) }
                return finding(files[index])
            }.compactMap(\.self)
            let reencoding = release.reencodingWarning(videos: files.map(\.path), title: definition.title) {
                try MediaDecoder().head(of: $0).properties
            }
            if let reencoding { report.warnings.append(reencoding) }
        }
        if let caution = release.caution { report.warnings.append(caution) }
        let kinds = DatasetFinding.Kind.allCases
        report.findings = kinds.flatMap { kind in
            let found = report.findings(kind)
            // Wrong counts are not sorted: the total comes first, then the categories in the test set's order.
            return kind == .miscount ? found : found.sorted { ($0.path, $0.detail) < ($1.path, $1.detail) }
        }
        return report
    }

    private func finding(_ file: File) -> DatasetFinding? {
        if let expected = file.sha256, let hash = try? SHA256.hex(ofFile: file.path), hash != expected {
            return DatasetFinding(
                .changed, file.name, "expected SHA-256 \(expected.prefix(12))…, found \(hash.prefix(12))…")
        }
        do {
            let reader =
                try depth == .frames ? VideoReader(path: file.path) : MediaDecoder().head(of: file.path)
            guard try reader.next() != nil else {
                throw MediaError.noFrames(path: file.path, found: "none")
            }
            if depth == .frames { while try reader.next() != nil {} }
            let needed = FileKind(path: file.path) == .image ? 1 : definition.protocolSettings.frames
            let frames =
                try depth == .frames ? reader.frameCount : VideoReader.length(of: file.path, upTo: needed)
            return frames < needed ? .tooShort(file.name, expected: needed, found: frames) : nil
        } catch {
            return DatasetFinding(.corrupt, file.name, error.readableDescription)
        }
    }
}

/// A difference between a data set on disk and its release.
package struct DatasetFinding: Error, Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Codable, CaseIterable {
        case missing
        case corrupt
        case tooShort = "too_short"
        case caseDuplicate = "case_duplicate"
        case changed
        case miscount
        case extra
        case respelled
        case unlabelled

        /// Whether results would differ from those of the complete test set.
        package var isDefect: Bool { ![.extra, .respelled, .unlabelled].contains(self) }

        package var title: String {
            switch self {
            case .missing: "missing"
            case .corrupt: "corrupt"
            case .tooShort: "too short"
            case .caseDuplicate: "duplicate except for capitalisation"
            case .changed: "changed since the sample list was written"
            case .miscount: "counts that differ from the release"
            case .extra: "extra files without annotation"
            case .respelled: "different capitalisation"
            case .unlabelled: "without labels"
            }
        }
    }

    package var kind: Kind
    /// Path below the data folder, or a category.
    package var path: String
    package var detail: String

    package init(_ kind: Kind, _ path: String, _ detail: String = "") {
        self.kind = kind
        self.path = path
        self.detail = detail
    }

    static func tooShort(_ path: String, expected: Int, found: Int) -> DatasetFinding {
        DatasetFinding(.tooShort, path, "expected \(expected) frames, found \(found)")
    }

    var text: String { "\(kind.title): \(path)" + (detail.isEmpty ? "" : " (\(detail))") }
}

extension DatasetSurvey {
    /// The findings that need no decoding: files compared with the annotations, and annotations compared with the release.
    fileprivate var inventory: [DatasetFinding] {
        let (definition, dataset) = (files.definition, files.dataset)
        let named = Set(entries.compactMap(\.match.path))
        let kind = entries.contains(where: \.isImage) ? FileKind.image : .video
        let twins = files.caseDuplicates
        let caseDuplicatePaths = Set(twins.joined())
        let extra = files.media.filter {
            FileKind(path: $0) == kind && !named.contains($0) && !caseDuplicatePaths.contains($0)
        }
        var found = extra.map { DatasetFinding(.extra, $0) }
        found += twins.filter { FileKind(path: $0[0]) != .other }.map { files in
            DatasetFinding(
                .caseDuplicate, files[0], "duplicate of \(files.dropFirst().joined(separator: " and "))")
        }
        if let release = dataset.release, release != entries.count {
            found.append(
                .init(
                    .miscount, "all", "the release has \(release) entries, the annotations \(entries.count)"))
        }
        if isShort {
            found.append(
                .init(
                    .miscount, "draw",
                    "the test set needs \(dataset.count ?? 0) samples, the annotations have \(entries.count) entries"
                ))
        }
        found += categoryMiscounts
        // Metrics of labels that would be skipped for all samples.
        for (metric, label, names, hasLabels) in [
            ("object_consistency", "object", dataset.objects, entries.contains { !$0.objects.isEmpty }),
            ("scene_consistency", "scene", dataset.scenes, entries.contains { $0.scene != nil }),
        ] where !hasLabels && definition.metrics.contains(where: { $0.hasPrefix(metric) }) {
            found.append(
                .init(
                    .unlabelled, metric,
                    "expected \(label) labels in \((names ?? []).joined(separator: " or ")); the metric is skipped"
                ))
        }
        return found
    }
}

extension DatasetSurvey {
    /// The categories with another number of entries than the release has.
    var categoryMiscounts: [DatasetFinding] {
        let released = files.definition.categories.filter { $0.clips != nil }
        guard !released.isEmpty else { return [] }
        let counts = Dictionary(grouping: entries, by: \.category).mapValues(\.count)
        if Array(counts.keys) == [Manifest.defaultCategory] {
            let detail = "the release has \(released.count), but neither folders nor a column name any"
            return [DatasetFinding(.miscount, "categories", detail)]
        }

        let ids = files.definition.categories.map(\.id)
        let others = counts.keys.filter { !ids.contains($0) }.sorted()
        let expected = released.map { (id: $0.id, clips: $0.clips ?? 0) } + others.map { (id: $0, clips: 0) }
        return expected.filter { $0.clips != counts[$0.id, default: 0] }.map { id, clips in
            DatasetFinding(
                .miscount, id, "the release has \(clips) entries, the annotations \(counts[id, default: 0])")
        }
    }
}
