import Foundation
import TestSupport
import Testing

@Suite("Spellings of earlier manuals", .slow)
struct EarlierSpellingTests {
    @Test func aPlanWithSuitesAndSystemsIsTheSameExperiment() throws {
        let sweep = try TwoTestSets()
        try sweep.run("sweep plan.yaml")
        #expect(sweep.project.takeCalls() == 4)

        try sweep.project.write(
            "{suites: [{suite: A}, B], systems: [{system: model.py, options: {ckpt: last.ckpt}}], metrics: [flicker]}",
            to: "plan.yaml")
        try sweep.run("sweep plan.yaml")
        #expect(sweep.project.takeCalls() == 0)
        #expect(try sweep.column("SELECT experiment FROM experiments") == ["1"])
    }
}
