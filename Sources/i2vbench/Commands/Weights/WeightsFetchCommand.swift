import ArgumentParser
import Checkpoints
import Downloads
import Foundation
import I2VBenchKit

/// `i2vbench weights fetch`: downloads official weight files.
struct WeightsFetchCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "fetch", abstract: "Download official weights. Interrupted downloads resume.",
        discussion: """
            Exit codes: 0 all files are present, 1 disk full or not writable, 2 some files are missing, 65 a \
            download differs from the official file, 69 nothing could be downloaded.
            """)

    static let examples = """
        i2vbench weights fetch --metrics vbench,fvd
        i2vbench weights fetch consisti2v
        """

    @Argument(help: WeightNames.help)
    var names: [String] = []

    @Option(help: .value("ids", "Download the weights for these metrics, separated by commas, or all."))
    var metrics: String?

    @Option(help: .value("url", "Mirror to try first; can be repeated."))
    var mirror: [String] = []

    @Flag(help: "Download again even if the file exists.")
    var again = false

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func validate() throws {
        try require(
            !names.isEmpty || metrics != nil,
            "nothing to download. Give a name from `i2vbench weights list`, --metrics, or all.")
    }

    func run() throws {
        let wanted =
            try WeightNames.files(names, orElse: []) + (metrics.map(OfficialFile.files(forMetrics:)) ?? [])
        let files = wanted.uniqued()
        let locator = WeightLocator.standard
        var settings = try DownloadSettings(
            environment: ProcessInfo.processInfo.environment, hub: locator.hub)
        settings.mirrors =
            try mirror.map { try DownloadSettings.folderAddress($0, name: "--mirror") } + settings.mirrors
        let interruption = Interruption()
        let console = ConsoleObserver(messages)
        let servers = ServerWatch()
        let watch = SignalWatch(interruption) {}
        defer { withExtendedLifetime(watch) {} }
        func fetcher(_ report: @escaping (DownloadEvent) -> Void) -> WeightFetcher {
            WeightFetcher(
                locator: locator, settings: settings, servers: servers,
                isCancelled: { interruption.isRequested }, report: report)
        }
        if settings.offlineVariable == nil {
            let absent = again ? files : files.filter { locator.officialFile(for: $0) == nil }
            try fetcher { _ in }.survey(absent) {
                console.note("waiting for a response from \($0.joined(separator: ", "))")
            }
        }
        var rows: [JSONObject] = []
        var failures: [DownloadError] = []
        for file in files {
            do {
                var fetcher = fetcher { console.download(file, $0) }
                fetcher.reportHashing = { console.step(.download, unit: file.id, step: $0, of: $1) }
                let fetched = try fetcher.fetch(file, again: again)
                rows.append([
                    "name": fetched.id, "outcome": fetched.wasPresent ? "present" : "fetched",
                    "path": fetched.path, "size": fetched.size, "source": fetched.source,
                    "sha256": fetched.sha256,
                ])
                for warning in fetched.warnings { console.report(.warning(warning)) }
                messages.noteDisplaced([fetched.displacedFile])
                if !messages.json { print(fetched.path) }
            } catch let error as DownloadError {
                // A full or unwritable disk would fail the remaining files too, so stop here.
                if error.exitCode == ExitStatus.failure.rawValue { throw error }
                failures.append(error)
                rows.append(["name": file.id, "outcome": "failed", "reason": error.description])
            } catch is CancellationError {
                console.note("interrupted; run the same command again to resume.")
                throw CancellationError()
            }
        }
        if messages.json { print(try jsonText(rows)) }
        for failure in failures { printError("\(failure)") }
        if failures.count == files.count, let failure = failures.first { throw ExitCode(failure.exitCode) }
        if !failures.isEmpty { throw ExitStatus.partial.exit }
    }
}

/// `i2vbench weights export`: copies weights into an archive or folder for a machine without internet access.
struct WeightsExportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "export",
        abstract: "Copy weights into one archive or folder for another machine.",
        discussion: """
            Import it on the other machine with `i2vbench weights import`. A folder can also be used as \
            --weights FOLDER, or served by any web server as --mirror ADDRESS. It has a manifest and a list \
            for `sha256sum --check`.
            """)

    static let examples = """
        i2vbench weights export weights.tar
        i2vbench weights export weights consisti2v
        """

    @Argument(help: .value("bundle", "Archive (.tar) or folder to write."))
    var bundle: String

    @Argument(help: WeightNames.help)
    var names: [String] = []

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let locator = WeightLocator.standard
        let present = OfficialFile.all.filter { locator.officialFile(for: $0) != nil }
        let files = try WeightNames.files(names, orElse: present)
        guard !files.isEmpty else { throw DownloadError.absent(ids: ["all"]) }
        let interruption = Interruption()
        let watch = SignalWatch(interruption) {}
        defer { withExtendedLifetime(watch) {} }
        let export = WeightExport(
            locator: locator, isCancelled: { interruption.isRequested },
            report: { messages.note("export \($0)") })
        let bytes = try export.write(files, to: bundle)
        try messages.show(
            ["bundle": bundle, "files": files.map(\.id), "bytes": bytes] as JSONObject,
            "\(bundle): \(CountText.text(files.count, "file")), \(ByteText.text(bytes))")
    }
}

/// `i2vbench weights import`: copies exported weights into the caches.
struct WeightsImportCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Copy weights from an exported archive or folder into the caches.",
        discussion: "Every file is verified. No internet access is needed.")

    static let examples = """
        i2vbench weights import weights.tar
        i2vbench weights import weights
        """

    @Argument(help: .value("bundle", "Archive or folder from `i2vbench weights export`."))
    var bundle: String

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let interruption = Interruption()
        let watch = SignalWatch(interruption) {}
        defer { withExtendedLifetime(watch) {} }
        let files = try WeightImport(
            locator: WeightLocator.standard, isCancelled: { interruption.isRequested },
            report: { messages.note("import \($0)") }
        ).read(bundle)
        messages.noteDisplaced(files.map(\.displacedFile))
        try messages.show(
            ["name", "outcome", "size", "path"],
            files.map { file in
                Listed(
                    json: [
                        "name": file.id, "path": file.path, "was_present": file.wasPresent,
                        "size": file.size, "sha256": file.sha256,
                    ],
                    cells: [
                        file.id, file.wasPresent ? "already present" : "imported", ByteText.text(file.size),
                        file.path,
                    ])
            })
    }
}

/// `i2vbench weights add`: imports official weights that the user has downloaded in another way.
struct WeightsAddCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "add",
        abstract: "Import official weights that you downloaded yourself, under any file name.",
        discussion: """
            Networks are recognised by their tensors, in any format that `i2vbench inspect` reads. A copy \
            of a Hugging Face repository works, too. Files that differ from the official weights are \
            reported and not imported. To use such a file, pass it as --weights FILE.

            Exit codes: 0 all files were imported, 2 some were, 65 none was.
            """)

    static let examples = """
        i2vbench weights add ~/Downloads/open_clip_model.safetensors
        i2vbench weights add model-folder
        """

    @Argument(help: "Files, or folders to search.")
    var files: [String]

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let addition = WeightAddition(locator: .standard)
        var failures = 0
        let found = try files.flatMap { file in
            do {
                return try addition.add(file)
            } catch let error as CheckpointError where files.count > 1 {
                printError("\(error)")
                failures += 1
                return []
            }
        }
        messages.noteDisplaced(found.map(\.displacedFile))
        try messages.show(["file", "contents", "outcome", "name"], found.map { Listed($0) })
        let addedCount = found.count { $0.path != nil }
        if addedCount < found.count + failures {
            throw addedCount == 0 ? ExitStatus.badData.exit : ExitStatus.partial.exit
        }
    }
}

extension OutputOptions {
    fileprivate func noteDisplaced(_ paths: [String?]) {
        for case let path? in paths {
            note(
                "a different file had the same name and was renamed to \(path); delete it if you do "
                    + "not need it.")
        }
    }
}

extension Listed {
    fileprivate init(_ file: WeightAddition.Added) {
        json = [
            "file": file.file, "contents": file.contents, "name": file.id, "outcome": file.verdict,
            "path": file.path,
        ]
        let outcome =
            switch file.verdict {
            case .published: "added, official"
            case .unverified: "added, unverified (matches no known hash)"
            case .custom: "not added: differs from the official weights; use --weights FILE"
            case .unknown: "not added"
            }
        cells = [(file.file as NSString).lastPathComponent, file.contents, outcome, file.id ?? ""]
    }
}
