import Foundation
import HarnessTestSupport
import I2VBenchKit
import Metrics
import Testing

@Suite("Names that tables print")
struct NameTests {
    @Test func everyMetricIsFoundByItsTitle() {
        for descriptor in MetricRegistry.all.map(\.descriptor) {
            for name in [descriptor.title, descriptor.title.lowercased(), descriptor.id.uppercased()] {
                #expect(MetricRegistry.ids(named: name).contains(descriptor.id), "\(name)")
            }
        }
    }

    @Test func shortNamesOfMetrics() {
        #expect(MetricRegistry.ids(named: "FVD") == MetricRegistry.ids(named: "fvd"))
        #expect(MetricRegistry.ids(named: "is") == ["inception_score@c3d-ucf101"])
        #expect(MetricRegistry.ids(named: "CLIPSIM") == ["clipsim"])
        #expect(MetricRegistry.ids(named: "Flicker") == ["temporal_flickering"])
        #expect(MetricRegistry.ids(named: "flicker.py").isEmpty)
        #expect(MetricRegistry.ids(named: "").isEmpty)
    }

    @Test func ablationsAreFoundByTheirLabels() throws {
        let labels = Ablation.paperRows.map { $0.label ?? "Full" }
        #expect(try AblationRows(labels.joined(separator: ",")).ofConsistI2V == Ablation.paperRows)
        #expect(
            try AblationRows("full,FRAMEINIT,F.I.+t.cond,FrameInit+T.Cond+S.Cond.").ofConsistI2V
                == Ablation.paperRows)
        #expect(throws: RunnerError.self) { try AblationRows("U.Cond").ofConsistI2V }
    }

    @Test func aPlanTakesThemAndAFolderAsATestSet() throws {
        let folder = try PlanFolder()
        try FileManager.default.createDirectory(
            atPath: folder.folder + "/sets/mine", withIntermediateDirectories: true)
        let plan = try folder.read(
            """
            test_sets: [sets/mine/, Demo, { test_set: sets/mine, name: few, limit: 2, ablations: [S.Cond], metrics: IS }]
            models: [ConsistI2V]
            ablations: [full, "w/o FrameInit, T.Cond. & S.Cond."]
            metrics: [FVD, flicker]
            """)
        #expect(plan.testSets.map(\.id) == ["folder", "demo", "folder"])
        #expect(plan.testSets.map(\.name) == ["mine", "demo", "few"])
        #expect(plan.testSets[0].data?.hasSuffix("/sets/mine") == true)
        let runs = try plan.configurations()
        #expect(try runs[0].ablations?.ofConsistI2V == [Ablation(), Ablation.paperRows[3]])
        #expect(try runs[2].ablations?.ofConsistI2V == [Ablation(spatialConditioning: false)])
        #expect(runs.map(\.metrics) == [["FVD", "flicker"], ["FVD", "flicker"], ["IS"]])
    }
}
