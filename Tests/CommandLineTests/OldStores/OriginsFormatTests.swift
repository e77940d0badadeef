import Foundation
import SharedCases
import Store
import TestSupport
import Testing

/// `Fixtures/stores-703767c1.tar.gz` holds a project in the store format `19-origins`, made by commit 703767c1 with commands that no
/// longer exist. Pictures, tables and HTML pages are left out.
///
/// - `a-run`: `run clips --ablate`.
/// - `a-grid`: `grid folder clips` with two values each of τ and D₀, and `--baseline`.
/// - `runs/folder`: `run clips --systems Rival`, after `import`.
/// - `a-limit`: `run demo --limit 2`, whose samples a limit no longer selects.
/// - `runs/clips-ablation`, and the link `runs/folder-ablation`: `ablate folder clips --rows full,scond`.
@Suite("Stores in the format 19-origins", .slow) struct OriginsFormatTests {
    private let project: Project
    private let options = "--weights demo --metrics flicker --steps 1 --frames 4 --width 32 --height 32"

    init() throws {
        project = try Project()
        try Fixture.unpack("stores-703767c1.tar.gz", into: project.path(""))
    }

    /// The videos' bytes depend on the encoder of the machine, so the numbers are not compared with the stored ones.
    @Test(arguments: [
        ("a-run", 8), ("a-grid", 10), ("runs/folder", 4), ("runs/folder-ablation", 4), ("a-limit", 4),
    ])
    func everyExperimentCanBeReproduced(results: String, videos: Int) throws {
        struct Check: Decodable {
            struct Difference: Decodable { var found: Double? }
            var values: Int
            var differences: [Difference]
        }
        let result = try Tool.run(["reproduce", results, "--execute", "--json"], in: project.path(""))
        let check = try JSONDecoder().decode(Check.self, from: Data(result.output.utf8))
        #expect(check.values == videos)
        #expect(check.differences.allSatisfy { $0.found != nil })
    }

    /// The rival's videos have CRF 23, and the generated ones CRF 10.
    @Test func storedVideosAreCheckedForTheirCompression() throws {
        #expect(try project.run(line: "report runs/folder --table main").output.contains("compression"))
    }

    @Test(.withReports, arguments: ["a-run", "runs/clips-ablation"])
    func exportedScoresNameTheirTestSetAsSQLDoes(results: String) throws {
        try project.run(line: "report \(results) --formats csv --out exported")
        let rows = try project.text("exported/scores.csv").split(whereSeparator: \.isNewline).dropFirst()
        let store = try Store(path: project.path("\(results)/store.sqlite"), access: .readOnly)
        let named = try store.rows("SELECT suite FROM runs").map { $0.replacing("\"", with: "") }
        #expect(Set(rows.map { String($0.prefix { $0 != "," }) }) == Set(named))
    }

    @Test(arguments: [
        "ablate clips --out a-run",
        "sweep clips --vary tau=1000,850 --vary d0=0.25,0.5 --vary no-frameinit=false,true --out a-grid",
        "sweep clips --model consisti2v,runs/folder/systems/Rival.json --out runs/folder",
        "ablate clips --rows full,scond",
        "ablate clips --rows full,scond --out runs/folder-ablation",
    ])
    func thePresentCommandGeneratesNothing(command: String) throws {
        let result = try project.run(line: "\(command) \(options)")
        #expect(result.errors.contains("Generated 0 videos"))
    }
}
