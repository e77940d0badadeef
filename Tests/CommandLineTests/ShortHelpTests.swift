import Foundation
import TestSupport
import Testing

@Suite("The short and the full help", .slow)
struct ShortHelpTests {
    private static let commands = [
        "sweep", "ablate", "score", "merge", "slurm submit", "slurm status",
    ]

    private func help(_ command: String, _ flag: String) throws -> String {
        let result = try Tool.run(command.components(separatedBy: " ") + [flag])
        try #require(result.status == 0, "\(result.errors)")
        return result.output
    }

    /// The long names of the options that a help lists.
    private func options(in help: some StringProtocol) -> [String] {
        String(help).matches(of: #/\n  (?:-., )?(--[a-z0-9-]+)/#).map { String($0.1) }
    }

    @Test(arguments: commands) func showsADozenOptionsAndTheWayToTheRest(command: String) throws {
        let short = try help(command, "--help")
        #expect(short.components(separatedBy: "\n").count <= 70)
        #expect((2...12).contains(options(in: short).count))
        #expect(short.contains("i2vbench \(command) --help-hidden"))
        #expect(try help(command, "-h") == short)
        let all = try options(in: help(command, "--help-hidden"))
        #expect(all.count > 40)
        #expect(Set(options(in: short)).isSubset(of: all))
    }

    @Test(arguments: ["merge", "slurm status"])
    func commandsThatGenerateNothingShowNoSamplerOptions(command: String) throws {
        #expect(try !options(in: help(command, "--help")).contains("--steps"))
        #expect(try options(in: help(command, "--help-hidden")).contains("--steps"))
    }

    @Test(arguments: ["score", "sweep"]) func frameOptionsAreUnderFrames(command: String) throws {
        let sections = try help(command, "--help-hidden").components(separatedBy: "\n\n")
        let frames = try options(in: #require(sections.first { $0.hasPrefix("FRAMES:") }))
        #expect(frames.contains("--crop"))
        #expect(frames.contains("--reference-stride"))
        #expect(frames.contains("--fps") == (command != "run"))
    }

    @Test func reportShowsItsCommonOptionsFirst() throws {
        #expect(try options(in: help("report", "--help")).count <= 12)
        #expect(try options(in: help("report", "--help-hidden")).contains("--rename"))
    }

    @Test func theFullHelpHasTheDetails() throws {
        #expect(try !help("sweep", "--help").contains("Further keys"))
        #expect(try help("sweep", "--help-hidden").contains("Further keys"))
    }

    @Test func theVersionIsNotTakenForHelp() throws {
        let result = try Tool.run(["score", "help", "--version"])
        #expect(result.status == 0, "\(result.errors)")
        #expect(!result.output.contains("COMMON OPTIONS"))
    }

    @Test func otherOptionsAreStillCompletedAndSuggested() throws {
        #expect(try Tool.run(["--generate-completion-script", "bash"]).output.contains("--reference-stride"))
        #expect(try Tool.run(["sweep", "paper", "--save-evry", "1"]).errors.contains("--save-every"))
    }
}
