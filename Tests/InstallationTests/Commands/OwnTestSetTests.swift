import SharedCases
import TestSupport
import Testing

@Suite(.slow)
struct OwnTestSetTests {
    @Test("On a test set of uncut videos, the true continuations get perfect scores")
    func perfectModel() throws {
        let model = try PerfectModel()
        try model.writeScript(declaring: "frame_stride=3, frames=16, width=32, height=32, fps=8")
        try model.project.write(
            "test_sets: [real]\nmodels: [model.py, still]\nlossless: true\n", to: "plan.yaml")

        let results = try model.results("sweep plan.yaml \(PerfectModel.options)")
        try results.expectPerfect(beside: "still")
        #expect(!results.hasNote("--reference"))
    }
}
