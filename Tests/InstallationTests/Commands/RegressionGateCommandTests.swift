import Foundation
import SharedCases
import TestSupport
import Testing

@Suite("compare --fail-if-worse", .slow, .withReports)
struct RegressionGateCommandTests {
    private let project: Project

    /// Still videos have the best flickering, and noise the worst.
    init() throws {
        project = try Project()
        for sample in 0..<8 {
            let pixels = [UInt8](repeating: UInt8(40 + sample), count: 4 * 16 * 16 * 3)
            let still = Project.arrayHeader(shape: "4, 16, 16, 3") + pixels
            try project.write(still, to: "old/\(sample).npy")
            if sample > 0 { try project.write(still, to: "partial/\(sample).npy") }
            try project.put("noisy/\(sample).npy", sample)
        }
        for folder in ["old", "partial", "noisy"] {
            try project.run(["score", folder, "--metrics", "flicker", "--out", "runs/\(folder)"])
        }
    }

    @Test func theExitCodeIsTheOutcome() throws {
        try project.run(["compare", "runs/old", "runs/noisy", "--fail-if-worse"], status: 4)
        try project.run(
            ["compare", "runs/old", "runs/noisy", "--fail-if-worse", "--allow", "blank,frozen,motion"],
            status: 0)
        let noisy = ["compare", "runs/noisy", "runs/old", "--fail-if-worse"]
        try project.run(noisy, status: 4)
        try project.run(noisy + ["--allow", "blank,frozen"], status: 3)
        try project.run(noisy + ["--allow", "blank,frozen", "--margin", "90%"], status: 0)
        try project.run(["compare", "runs/partial", "runs/old", "--fail-if-worse"], status: 4)
        try project.run(["compare", "runs/noisy", "runs/old"], status: 0)
    }

    @Test func twoModelsOfOneRunAreComparedInMarkdownAndJSON() throws {
        try project.run([
            "score", "old", "noisy", "--metrics", "flicker", "--allow", "blank,frozen", "--out", "both",
        ])
        let compare = ["compare", "both", "--system", "noisy", "--baseline", "old", "--fail-if-worse"]
        let markdown = try project.run(compare + ["--markdown"], status: 3).output
        #expect(markdown.hasPrefix("**Failed: significantly worse in temporal flickering"))
        let json = Data(try project.run(compare + ["--json"], status: 3).output.utf8)
        let record = try JSONSerialization.jsonObject(with: json) as? [String: Any]
        #expect((record?["gate"] as? [String: Any])?["outcome"] as? String == "failed")
    }
}
