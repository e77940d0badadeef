import Foundation
import TestSupport
import Testing

/// `reproduce` and the gate succeed only on results that could have made them fail.
@Suite("Evidence for reproductions and the gate", .slow) struct EvidenceTests {
    private static let gate = "--fail-if-worse --margin 50%"

    @Test func everyReproductionGeneratesAgain() throws {
        let script = try ScriptProject(samples: 1)
        try script.sweep()
        #expect(try script.run("reproduce out --execute").calls == 1)
        #expect(try script.run("reproduce out --execute").calls == 1)
        #expect(try script.run("reproduce out --execute --out out/", status: 64).calls == 0)
    }

    @Test func theGateRejectsOneRunUnderTwoNames() throws {
        let script = try ScriptProject(samples: 1)
        try script.sweep()
        try FileManager.default.createSymbolicLink(
            atPath: script.project.path("link"), withDestinationPath: "out")
        for name in ["out@1", "out/", "link"] {
            try script.run("compare out \(name) \(Self.gate)", status: 64)
        }
        try script.run("compare out out@1")
    }

    @Test(arguments: [(1, 0), (2, 4)]) func manyFailuresOnBothSidesLeaveItUndecided(
        failures: Int, status: Int32
    ) throws {
        let script = try ScriptProject(samples: 10)
        try script.writeModel("assert number(request) >= \(failures)")
        try script.plan("options: {level: [x, y]}")
        try script.sweep(status: 2)
        try gate(script, of: "level y", against: "level x", status: status)
    }

    /// The second variant returns two of the four frames.
    @Test(arguments: ["steps", "num_frames"])
    func aLengthThatFollowsFromASweptSettingPasses(setting: String) throws {
        let script = try ScriptProject(samples: 8)
        try script.append(
            """
            def cut(path, frames):
                data = open(path, "rb").read().replace(b"(4, ", b"(%d, " % frames, 1)
                open(path, "wb").write(data[:128 + frames * 16 * 16 * 3])
                return path
            """, to: "helpers.py")
        try script.writeModel(
            result: "cut(save(output, pixels), request['options']['\(setting)'])",
            options: "'\(setting)': {'type': 'integer'}")
        try script.plan("options: {\(setting): [2, 4]}")
        try script.sweep()
        try gate(script, of: "\(setting) 2", against: "\(setting) 4", status: 0)
    }

    private func gate(_ script: ScriptProject, of variant: String, against baseline: String, status: Int32)
        throws
    {
        let pair = ["--system", "Model (\(variant))", "--baseline", "Model (\(baseline))"]
        try script.project.run(
            ["compare", "out"] + pair + Self.gate.components(separatedBy: " "), status: status)
    }
}
