import ArgumentParser
import Checkpoints
import Downloads
import I2VBenchKit
import Reports
import Tensor

/// `i2vbench weights check`: tests whether the networks give their known answers on this device.
struct WeightsCheckCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Run the downloaded networks against known answers.",
        discussion: """
            A known answer is a value that others have published, or a physical fact such as a known shift. Without \
            names, every network whose weights are on this machine is checked. The inputs, up to 10 MB, are \
            downloaded. Results are cached by weights, device and precision, and reports state them.

            Some checks have not been validated, because we do not have their weights. If one of these \
            differs, that is a warning.

            Exit codes: 0 success or warnings, 2 some checks could not run, 65 a check failed, 69 named weights are missing.
            """)

    static let examples = """
        i2vbench weights check
        i2vbench weights check --quick --json
        """

    @Argument(help: WeightNames.help)
    var names: [String] = []

    @Flag(help: "Run only the checks that a long sweep runs first; there is one for every network.")
    var quick = false

    @Flag(help: "Run checks again even if their result is cached.")
    var again = false

    @Option(help: .value("weights", "Weights to check instead of the downloaded ones, such as a folder."))
    var weights = "official"

    @Flag(help: "Download no inputs; checks that lack them are listed.")
    var offline = false

    @OptionGroup(title: "Computing") var computing: ComputeOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let interruption = Interruption()
        let watch = SignalWatch(interruption) {}
        defer { withExtendedLifetime(watch) {} }
        var checker = WeightChecker(
            locator: .standard, observer: ConsoleObserver(messages), interruption: interruption)
        checker.isOffline = offline
        let choice = WeightChoice(weights)
        let answers = try answers(checker, choice)
        guard !answers.isEmpty || messages.json else {
            return messages.note(
                "no official weights are on this machine; download them with `i2vbench weights fetch NAME`.")
        }
        let results = try Compute.$current.withValue(computing.compute.checked()) {
            try answers.map { try checker.check($0, weights: choice, again: again) }
        }
        try messages.show(results, Self.text(of: results))
        let failed = results.filter { $0.verdict == .failed }
        guard failed.isEmpty else {
            printError(
                "\(failed.map(\.id).joined(separator: ", ")) failed. `i2vbench weights verify` finds damaged files, and "
                    + "`i2vbench doctor` faults of the device.")
            throw ExitStatus.badData.exit
        }
        if results.contains(where: { $0.verdict == .notChecked }) { throw ExitStatus.partial.exit }
    }

    private func answers(_ checker: WeightChecker, _ choice: WeightChoice) throws -> [KnownAnswer] {
        let all = KnownAnswer.all.filter { $0.isQuick || !quick }.grouped(by: \.network).flatMap(\.self)
        guard !names.isEmpty else {
            let present = all.filter { checker.hasWeights(for: $0, choice) }
            guard present.isEmpty, choice != .official else { return present }
            throw RunnerError.option(
                "--weights", expected: "the weights of a network", found: weights,
                advice: "`i2vbench weights list` has the files' names.")
        }
        let networks = try WeightNames.files(names, orElse: []).flatMap(\.networks)
        let direct = all.filter { networks.contains($0.network) }
        // Files such as the aesthetic head are checked as part of another network.
        let wanted = direct.isEmpty ? all.filter { $0.networks.contains(where: networks.contains) } : direct
        guard !wanted.isEmpty else {
            throw RunnerError.option(
                "names", expected: "networks", found: names.joined(separator: " "),
                advice: "Other files have no known answer; `i2vbench weights verify` checks their hashes.")
        }
        let missing = wanted.filter { !checker.hasWeights(for: $0, choice) }.flatMap(\.networks).uniqued()
        guard missing.isEmpty || choice != .official else {
            let files = try missing.map(OfficialFile.file(for:)).filter {
                WeightLocator.standard.officialFile(for: $0) == nil
            }
            throw DownloadError.absent(ids: files.map(\.id).uniqued())
        }
        return wanted
    }

    private static func text(of results: [WeightCheck]) -> String {
        let sources = results.map(\.source).uniqued()
        let rows = results.flatMap { result -> [[String]] in
            let name = result.id + (result.hasPassedBefore ? "" : " *")
            let source = "[\((sources.firstIndex(of: result.source) ?? 0) + 1)]"
            guard !result.values.isEmpty else {
                return [[name, "", "", "", result.verdict.rawValue, source]]
            }
            return result.values.enumerated().map { index, value in
                let verdict = value.isAsExpected ? WeightCheck.Verdict.passed : result.verdict
                return [
                    index == 0 ? name : "", value.name, value.expected, value.foundText, verdict.rawValue,
                    source,
                ]
            }
        }
        var lines = [
            ConsoleTable(["check", "value", "expected", "found", "result", "source"], rows).text, "",
        ]
        lines += sources.enumerated().map { "[\($0 + 1)] \($1)" }
        if results.contains(where: { !$0.hasPassedBefore }) {
            lines.append(
                "* not validated, because we do not have these weights; a difference is only a warning"
            )
        }
        lines += results.compactMap { result in result.reason.map { "\(result.id): \($0)" } }
        lines += results.map { "device: \($0.device), \($0.precision)" }.uniqued()
        return lines.joined(separator: "\n")
    }
}
