import Foundation
import TestSupport
import Testing

/// `ablate` and `grid` as processes on two samples of the demo test set.
@Suite("Rows of one generator as processes", .slow)
struct VariantProcessTests {
    private static let common = [
        "--limit", "2", "--steps", "1", "--frames", "4", "--threads", "1", "--quiet",
    ]

    @Test("A dry run says how many samples the contrasts need")
    func tooFewSamples() throws {
        func dryRun(_ options: [String]) throws -> String {
            let result = try Tool.run(
                ["ablate", "demo", "--dry-run", "--metrics", "temporal_flickering"] + options)
            #expect(result.status == 0, "\(result.errors)")
            return result.output
        }
        #expect(try dryRun(["--limit", "6"]).contains("at least 7 samples are needed"))
        #expect(try !dryRun(["--limit", "7"]).contains("samples are needed"))
        let factorial = try dryRun(["--factorial", "--limit", "7"])
        #expect(factorial.contains("at least 8 samples are needed"))
        #expect(factorial.contains("w/o T.Cond. & S.Cond."))
        #expect(try Tool.run(["ablate", "demo", "--factorial", "--rows", "full"]).status == 64)
        #expect(try Tool.run(["ablate", "demo", "--margin", "small"]).status == 64)
    }

    @Test("Chosen rows are made in the order given")
    func chosenRows() throws {
        let result = try Tool.run(
            [
                "ablate", "demo", "--rows", "scond,full,frameinit+scond", "--dry-run", "--verbose",
                "--metrics",
                "temporal_flickering",
            ])
        #expect(result.status == 0)
        let rows = result.output.split(separator: "\n").filter { $0.contains("ConsistI2V") }
            .map { $0.drop { $0 != "C" } }
        #expect(
            rows == [
                "ConsistI2V w/o S.Cond. (demo weights)", "ConsistI2V (demo weights)",
                "ConsistI2V w/o FrameInit & S.Cond. (demo weights)",
            ])
    }

    @Test("A sweep of τ and D₀ ends with a contact sheet, a table and charts", .withReports)
    func grid() throws {
        let workspace = try Workspace()
        let out = workspace.path("out")
        let result = try Tool.run(
            [
                "sweep", "demo", "--vary", "tau=1000,700", "--vary", "d0=0.25,0.5", "--vary",
                "no-frameinit=false,true", "--metrics",
                "dynamic_degree,subject_consistency", "--out", out,
            ] + Self.common)
        #expect(result.status == 0, "\(result.errors)")
        let report = try String(contentsOfFile: out + "/details.md", encoding: .utf8).withoutPadding
        let page = try String(contentsOfFile: out + "/report.md", encoding: .utf8).withoutPadding
        #expect(page.contains("| 700 | 0.25 | ✓ |"))
        #expect(
            try String(contentsOfFile: out + "/tables/ablation.md", encoding: .utf8).withoutPadding.contains(
                "✓ |"))
        let assets = try FileManager.default.contentsOfDirectory(atPath: out + "/assets").sorted()
        #expect(assets.contains("grid-subject_consistency.svg"))
        #expect(assets.count { $0.hasPrefix("grid1-") && $0.hasSuffix(".png") } == 1)
        for asset in assets where asset.hasPrefix("grid") { #expect(report.contains("assets/" + asset)) }
    }

    @Test(
        "Bad values are refused before any work",
        arguments: [
            (["ablate", "demo", "--rows", "full,motion"], "ablations: expected full, paper"),
            (["ablate", "demo", "--rows", "full,full"], "ablations: expected each variant once"),
            (["sweep", "demo", "--vary", "tau=850,1200"], "tau"),
            (["sweep", "demo", "--vary", "tau=850,x"], "tau"),
            (["sweep", "demo", "--vary", "d0=0.5,2"], "expected 0 to 1"),
        ])
    func badValues(arguments: [String], message: String) throws {
        let workspace = try Workspace()
        let out = workspace.path("out")
        let result = try Tool.run(arguments + ["--out", out])
        #expect(result.status == 65 && result.errors.contains(message), "\(result.errors)")
        #expect(!FileManager.default.fileExists(atPath: out))
    }
}
