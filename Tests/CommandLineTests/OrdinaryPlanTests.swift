import Foundation
import TestSupport
import Testing

@Suite("Plans with the habits of other YAML files", .slow)
struct OrdinaryPlanTests {
    private let project: Project

    init() throws {
        project = try Project.withEcho()
        try project.putImage("set/box.png", shade: 90, width: 32)
        try project.write("a box", to: "set/box.txt")
    }

    private func dryRun(_ lines: String, testSets: String = "set", status: Int32 = 0) throws -> String {
        try project.write(
            "test_sets: [\(testSets)]\nmetrics: [flicker]\nweights: demo\n\(lines)", to: "plan.yaml")
        let result = try project.run(line: "sweep plan.yaml --dry-run --verbose", status: status)
        return result.output + result.errors
    }

    @Test(arguments: [
        ("models: [consisti2v]\noptions: {camera: null}\nablations: ~", "FrameInit on"),
        ("models: [consisti2v]\noptions: {camera: [null, zoom_in]}", "ConsistI2V (camera zoom_in)"),
        ("models: [consisti2v]\noptions: {no-frameinit: on}", "FrameInit off"),
        ("models: [{model: consisti2v, options: {steps: null}}]\noptions: {steps: 3}", "steps 10"),
        (
            "models: [{model: consisti2v, options: &few {steps: 2}}, {model: lookback, options: *few}]",
            "Look-back (steps 2)"
        ),
        (
            "x-few: &few {steps: 2, tau: 5}\nmodels: [consisti2v]\noptions: {<<: *few, tau: 7}",
            "steps 2, tau 7"
        ),
    ])
    func theyAreRead(lines: String, expected: String) throws {
        #expect(try dryRun(lines).contains(expected))
    }

    @Test func pathsMayHaveVariables() throws {
        #expect(try dryRun("models: [consisti2v]", testSets: "$PWD/set").contains("set (custom test set)"))
        #expect(
            try dryRun("models: [still]", testSets: "$NO_SUCH/set", status: 65).contains(
                "NO_SUCH is not set"))
    }

    @Test func oneCustomModelWithTwoSettingsGivesTwoRows() throws {
        let shown = try dryRun(
            "models: [{model: echo.py, options: {steps: 2}}, {model: echo.py, options: {steps: 4}}]")
        #expect(shown.contains("Echo (steps 2)") && shown.contains("Echo (steps 4)"))
        try project.run(line: "sweep plan.yaml")
        #expect(try project.takeRequests().map(\.steps).sorted() == [2, 4])
    }

    @Test func aCustomModelThatNamesItselfAfterAnOptionKeepsThatName() throws {
        let program = try project.text("echo.py").replacing(
            #"name="Echo""#, with: #"name=f"Echo-{given.get('steps')}""#)
        try project.write("from i2vbench_worker import given\n" + program, to: "echo.py")
        let shown = try dryRun(
            "models: [{model: echo.py, options: {steps: 2}}, {model: echo.py, options: {steps: 4}}]")
        #expect(shown.contains("Echo-2") && shown.contains("Echo-4") && !shown.contains("(steps"), "\(shown)")
    }

    @Test func aliasesCannotExpandWithoutLimit() throws {
        let levels = (1...9).map { "x-\($0): &a\($0) [" + String(repeating: "*a\($0 - 1), ", count: 9) + "]" }
        let text = (["x-0: &a0 [x]"] + levels).joined(separator: "\n")
        #expect(try dryRun(text, status: 65).contains("expand to more than"))
    }

    @Test(arguments: [
        ("guidance_scale", "text-guidance"), ("noise_level", "tau"), ("num_inference_steps", "steps"),
    ])
    func namesOfOtherProgramsPointToOurs(theirs: String, ours: String) throws {
        #expect(
            try dryRun("models: [consisti2v]\noptions: {\(theirs): 5}", status: 65).contains(
                "did you mean “\(ours)”?"))
        #expect(
            try project.run(line: "sweep set --\(theirs) 5", status: 64).errors.contains(
                "did you mean --\(ours)?"))
    }
}
