import ArgumentParser
import Benchmarks
import Checkpoints
import Downloads
import Foundation
import I2VBenchKit

extension TestSetCommand {
    /// `i2vbench suite fetch`: downloads and unpacks a public dataset.
    struct Fetch: ExampleCommand {
        static let configuration = CommandConfiguration(
            abstract: "Download and unpack a dataset. Interrupted downloads resume.",
            discussion: """
                UCF-101 and MSR-VTT come from community copies on the Hugging Face Hub; HF_ENDPOINT, HF_TOKEN and \
                HF_HUB_OFFLINE apply. For other datasets, the command says where to get them. Existing files are \
                never replaced. If the folder already contains an archive, it is unpacked instead of \
                downloaded.

                Exit codes: 0 success, 1 disk full or not writable, 2 some existing files differ from the \
                archive, 64 usage, 65 a damaged or unsafe archive, 69 the dataset cannot be downloaded.
                """)

        static let examples = """
            i2vbench suite fetch ucf-101 --dry-run
            i2vbench suite fetch msr-vtt --data datasets/msr-vtt --dry-run
            """

        @Argument(help: "Id of the test set, such as ucf-101; see `i2vbench list test-sets`.")
        var suite: String

        @Option(help: .value("folder", "Folder to unpack the dataset into (default: data/ and its name)."))
        var data: String?

        @Flag(help: "Print the source, the terms and the archives, then exit.")
        var dryRun = false

        @Flag(help: "Do not download; unpack only archives that are in the folder.")
        var offline = false

        @OptionGroup var testSetOptions: TestSetOptions
        @OptionGroup(title: "Messages") var messages: OutputOptions

        private var folder: String { data ?? "data/\(suite)" }

        func validate() throws {
            try require(!folder.isEmpty, "--data: expected a folder, found an empty name.")
        }

        func run() throws {
            let registry = try testSetOptions.registry()
            let definition = try registry.definition(suite)
            guard let dataset = definition.dataset else { throw TestSetError.notADataset(testSet: suite) }
            let testSetFolder = registry.folder(of: definition)
            let release = try DatasetRelease(testSetFolder: testSetFolder)
            guard let archives = release.archives?.map(DatasetArchive.init) else {
                printError(
                    "\(definition.title) cannot be downloaded by i2vbench. "
                        + (release.instructions ?? "Get it from \(dataset.homepage).")
                        + " Put the files into \(folder), then run `i2vbench suite check \(suite) --data \(folder)`."
                )
                throw ExitStatus.weightsUnavailable.exit
            }

            let locator = WeightLocator.standard
            var settings = try DownloadSettings(
                environment: ProcessInfo.processInfo.environment, hub: locator.hub)
            if offline { settings.offlineVariable = "--offline" }
            var result = FetchResult(
                testSet: suite, data: folder, homepage: dataset.homepage, source: release.source,
                terms: release.terms,
                archives: archives.map { FetchResult.Archive($0, endpoint: settings.endpoint) })
            if dryRun { return try messages.show(result, result.introduction) }
            messages.note(result.introduction)

            let check = DatasetCheck(definition: definition, testSetFolder: testSetFolder, depth: .names)
            // A folder that cannot be read as the dataset yet is simply not complete.
            if (try? check.report(on: folder).isComplete) == true {
                for index in archives.indices { result.archives[index].outcome = .present }
                return try messages.show(result, result.summary(all: messages.verbose))
            }
            let interruption = Interruption()
            let watch = SignalWatch(interruption) {}
            defer { withExtendedLifetime(watch) {} }
            for (index, archive) in archives.enumerated() {
                let display = FetchDisplay(archive.name, messages)
                defer { display.stop() }
                let connection = WeightFetcher(
                    locator: locator, settings: settings, isCancelled: { interruption.isRequested },
                    report: display.show)
                do {
                    let fetcher = DatasetFetcher(folder: folder, connection: connection)
                    result.archives[index].record(try fetcher.fetch(archive, unpacking: display.unpacked))
                } catch is CancellationError {
                    display.stop()
                    messages.note("interrupted; run the same command again to resume.")
                    throw CancellationError()
                }
            }
            try messages.show(result, result.summary(all: messages.verbose))
            if !result.conflicts.isEmpty { throw ExitStatus.partial.exit }
        }
    }
}

extension DatasetArchive {
    fileprivate init(_ archive: DatasetRelease.Archive) {
        self.init(
            HubFile(archive.repository, kind: .dataset, archive.path, revision: archive.revision ?? "main"),
            size: archive.bytes, sha256: archive.sha256?.lowercased())
    }
}

/// The result that `suite fetch` prints, as text or as JSON.
private struct FetchResult: Encodable {
    struct Archive: Encodable {
        enum Outcome: String, Encodable { case planned, present, unpacked }

        var name: String
        var address: String
        var size: Int?
        var sha256: String?
        var outcome = Outcome.planned
        var verification: FetchedArchive.Verification?
        var files: Int?
        var conflicts: [String] = []

        private enum CodingKeys: String, CodingKey {
            case name, address, size, sha256, outcome, verification, files, conflicts
        }

        init(_ archive: DatasetArchive, endpoint: String) {
            name = archive.name
            address = archive.file.url(endpoint: endpoint)
            size = archive.size
            sha256 = archive.sha256
        }

        mutating func record(_ fetched: FetchedArchive) {
            outcome = fetched.wasPresent ? .present : .unpacked
            sha256 = fetched.sha256
            verification = fetched.verification
            files = fetched.files
            conflicts = fetched.conflicts
        }

        var summary: String {
            guard outcome == .unpacked, let files, let verification else { return "\(name): already present" }
            let check =
                switch verification {
                case .pinned: "SHA-256 verified"
                case .hub: "SHA-256 matches the hub's; no independent hash is known"
                case .unverified: "unverified, no hash is known"
                }
            return "\(name): \(CountText.text(files, "file")), \(check)"
        }
    }

    var testSet: String
    var data: String
    var homepage: String
    var source: String?
    var terms: String?
    var archives: [Archive]

    private enum CodingKeys: String, CodingKey {
        case testSet = "suite", data, homepage, source, terms, archives
    }

    var conflicts: [String] { archives.flatMap(\.conflicts) }

    var introduction: String {
        var lines = ["test set   \(testSet)", "folder     \(data)", "home page  \(homepage)"]
        if let source { lines.append("source     \(source)") }
        if let terms { lines.append("terms      \(terms)") }
        for archive in archives {
            let size = archive.size.map { ", \(ByteText.text($0)), and as much again while it is unpacked" }
            lines.append("archive    \(archive.address)\(size ?? "")")
        }
        return lines.joined(separator: "\n")
    }

    func summary(all: Bool) -> String {
        var lines = archives.map(\.summary)
        if !conflicts.isEmpty {
            lines += titled("existing files that differ from the archive and were kept", conflicts, all: all)
            lines.append("To get the archive's versions, move these files away and run the command again.")
        }
        lines.append(
            "The dataset is in \(data). Validate it with `i2vbench suite check \(testSet) --data \(data)`.")
        return lines.joined(separator: "\n")
    }
}

/// Shows the progress of one archive: its download in megabytes, then its unpacking in files.
private final class FetchDisplay {
    private let name: String
    private let messages: OutputOptions
    private var progress: ProgressReporter?

    init(_ name: String, _ messages: OutputOptions) {
        self.name = name
        self.messages = messages
    }

    func show(_ event: DownloadEvent) {
        switch event {
        case .started(_, let alreadyThere, let total):
            let size = total.map { " \(ByteText.text($0))" } ?? ""
            note(
                "downloading\(size)"
                    + (alreadyThere > 0 ? ", resuming at \(ByteText.text(alreadyThere))" : ""))
            progress = total.map {
                messages.progress(name, total: Self.megabytes($0), doneAtStart: Self.megabytes(alreadyThere))
            }
        case .received(let bytes, _): progress?.update(done: Self.megabytes(bytes), note: "MB")
        case .retrying(let reason, let seconds):
            note("\(reason); retrying in \(ProgressReporter.duration(seconds))")
        case .waiting: note("waiting for another process that downloads it")
        case .checking: note("computing its SHA-256")
        case .failed, .finished: stop()
        }
    }

    func unpacked(_ done: Int, of total: Int) {
        if done == 1 {
            stop()
            progress = messages.progress("unpacking \(name)", total: total)
        }
        progress?.update(done: done)
    }

    func stop() {
        progress?.stop()
        progress = nil
    }

    private func note(_ text: String) {
        stop()
        messages.note("\(name): \(text)")
    }

    private static func megabytes(_ bytes: Int) -> Int { bytes / 1_000_000 + (bytes % 1_000_000 > 0 ? 1 : 0) }
}
