import ArgumentParser
import Benchmarks
import Checkpoints
import Downloads
import I2VBenchKit
import Metrics
import Synchronization

/// `i2vbench weights`: the commands that manage the official weight files on this machine.
struct WeightsCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "weights", abstract: "Download, verify and copy the official weights.",
        discussion: """
            Files from the Hugging Face Hub are stored in its cache, which Python tools share (HF_HOME, \
            HF_HUB_CACHE). Other files are stored in ~/.cache/i2vbench/weights (I2VBENCH_CACHE). \
            HF_ENDPOINT, HF_TOKEN and HF_HUB_OFFLINE have their usual meaning.
            """,
        subcommands: [
            WeightsListCommand.self,
            WeightsStatusCommand.self,
            WeightsFetchCommand.self,
            WeightsAddCommand.self,
            WeightsVerifyCommand.self,
            WeightsCheckCommand.self,
            WeightsExportCommand.self,
            WeightsImportCommand.self,
        ])

    static let examples = """
        i2vbench weights list
        i2vbench weights fetch --metrics vbench
        """
}

/// `i2vbench weights list`: lists all official weight files.
struct WeightsListCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the official weight files with size, licence and source.")

    static let examples = """
        i2vbench weights list
        i2vbench weights list --verbose
        """

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        try messages.show(
            ["name", "part of", "size", "hash", "licence", "source"],
            OfficialFile.all.map { Listed($0) })
    }
}

extension Listed {
    fileprivate init(_ file: OfficialFile) {
        let mirrors = file.mirrors.map(\.url)
        // An edition is another published file with the same weights.
        let editions = file.editions.map(\.origin.url)
        json = [
            "name": file.id, "collection": ExplicitNull(value: file.collection), "networks": file.networks,
            "source": file.url, "member": ExplicitNull(value: file.member),
            "revision": ExplicitNull(value: file.revision), "mirrors": mirrors, "editions": editions,
            "size": ExplicitNull(value: file.size), "sha256": ExplicitNull(value: file.sha256),
            "licence": file.licence, "citation": file.citation, "location": file.location,
            "approximate_size": ExplicitNull(value: file.approximateSize),
            "git_blob": ExplicitNull(value: file.gitBlobID), "verifiable": file.isVerifiable,
            "unconfirmed_sha256": ExplicitNull(value: file.unconfirmedSHA256),
        ]
        let size = file.size.map(ByteText.text) ?? file.approximateSize.map { "about " + ByteText.text($0) }
        let sha256 = file.sha256 ?? file.unconfirmedSHA256
        let hash = sha256.map { "\($0.prefix(12))…" } ?? file.gitBlobID.map { "git \($0.prefix(8))…" }
        let editionHash = file.editions.first.map { "copy \($0.sha256.prefix(7))…" }
        cells = [
            file.id, file.collection ?? "", size ?? "", hash ?? editionHash ?? "unverified", file.licence,
            file.url,
        ]
        let names = file.networks.isEmpty ? "none" : file.networks.joined(separator: ", ")
        let part = file.member.map { ", file \($0) of the archive" } ?? ""
        details =
            [
                "networks: \(names)", "path in the cache: \(file.location)\(part)",
                "revision: \(file.revision ?? "none (fixed URL)")",
                file.gitBlobID.map { "git blob: \($0)" }
                    ?? file.unconfirmedSHA256.map {
                        "SHA-256: \($0), unconfirmed; another file is reported as unverified"
                    }
                    ?? "SHA-256: \(file.sha256 ?? "not known; a file that matches no hash is reported as unverified")",
                "citation: \(file.citation)",
            ] + mirrors.map { "mirror: \($0)" }
            + file.editions.map { "same weights: \($0.origin.url), SHA-256 \($0.sha256)" }
    }
}

/// `i2vbench weights status`: shows which official files are on this machine.
struct WeightsStatusCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show which official weight files are on this machine.",
        discussion: "Checks only that the files exist; `i2vbench weights verify` checks their contents.")

    static let examples = """
        i2vbench weights status
        i2vbench weights status --json
        """

    @Argument(help: WeightNames.help)
    var names: [String] = []

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let locator = WeightLocator.standard
        try messages.show(
            ["name", "state", "size", "path"],
            WeightNames.files(names, orElse: OfficialFile.all).map { file in
                let status = WeightStatus(file, locator: locator)
                let size = status.size > 0 ? ByteText.text(status.size) : ""
                return Listed(
                    json: [
                        "name": file.id, "state": status.state, "size": status.size, "path": status.path,
                    ], cells: [file.id, status.state.rawValue, size, status.path])
            })
    }
}

/// `i2vbench weights verify`: compares the hashes of the files on this machine with the official ones.
struct WeightsVerifyCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify", abstract: "Verify the hashes of the official weight files on this machine.",
        discussion: """
            Without names, all files on this machine are verified. A file counts as official only if it \
            matches a registered hash. If no hash is registered, the file is checked for damage and \
            labelled unverified.

            Exit codes: 0 success, 65 a file differs, 69 a named file is missing.
            """)

    static let examples = """
        i2vbench weights verify
        i2vbench weights verify consisti2v
        """

    @Argument(help: WeightNames.help)
    var names: [String] = []

    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let locator = WeightLocator.standard
        let present = OfficialFile.all.filter { locator.officialFile(for: $0) != nil }
        let files = try WeightNames.files(names, orElse: present)
        let missing = files.filter { locator.officialFile(for: $0) == nil }
        guard missing.isEmpty else { throw DownloadError.absent(ids: missing.map(\.id)) }
        let progress = messages.progress("verify", total: files.count)
        let found = try files.enumerated().map { index, file in
            progress.update(done: index, note: file.id)
            return try WeightVerification(file, locator: locator)
        }
        progress.stop()
        if found.isEmpty, !messages.json {
            messages.note(
                "no official weights are on this machine; download them with `i2vbench weights fetch NAME`.")
        } else {
            try messages.show(["name", "verdict", "SHA-256", "file"], found.map { Listed($0) })
        }
        let wrong = found.filter { $0.problem != nil }
        for file in wrong {
            printError(
                "\(file.path): \(file.problem ?? ""). Download it again with `i2vbench weights fetch"
                    + " --again \(file.id)`, or delete it if it is your own copy.")
        }
        if !wrong.isEmpty { throw ExitStatus.badData.exit }
    }
}

extension Listed {
    fileprivate init(_ file: WeightVerification) {
        json = [
            "name": file.id, "verdict": file.verdict, "sha256": file.sha256, "path": file.path,
            "problem": file.problem, "verified": file.verdict == .published,
        ]
        cells = [file.id, file.verdict.label, "\(file.sha256.prefix(12))…", file.path]
    }
}

extension WeightVerification.Verdict {
    /// The verdict as the table prints it.
    fileprivate var label: String {
        switch self {
        case .published: "official"
        case .hub: "unverified, matches the hub's hash"
        case .asFetched: "unverified, unchanged since download"
        case .unknown: "unverified, matches no known hash"
        case .wrong: "WRONG"
        }
    }
}

/// Resolves names on the command line to official weight files.
enum WeightNames {
    static let help: ArgumentHelp =
        "Names of files, networks or models, or all; see `i2vbench weights list`."

    /// The files that names stand for, each once.
    ///
    /// - Parameter orElse: the files when no name is given.
    /// - Throws: `RunnerError.unknown` with the nearest names.
    static func files(_ names: [String], orElse fallback: [OfficialFile]) throws -> [OfficialFile] {
        guard !names.isEmpty else { return fallback }
        return try names.flatMap(matching).uniqued()
    }

    private static func matching(_ name: String) throws -> [OfficialFile] {
        let all = OfficialFile.all
        if name == "all" { return all }
        let found = all.filter {
            $0.id == name || $0.collection == name || $0.networks.contains(name) || $0.location == name
        }
        guard found.isEmpty else { return found }
        let known =
            (all.compactMap(\.collection) + all.map(\.id) + all.flatMap(\.networks)).uniqued() + ["all"]
        throw RunnerError.unknownName(kind: "weight file", name, known)
    }
}
