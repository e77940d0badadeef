import I2VBenchKit
import Store
import TestSupport
import Testing

@Suite("--metrics main has what the samples support", .slow)
struct MainMetricTests {
    private let project: Project
    private let inceptionScore = "inception_score@c3d-ucf101"

    init() throws { project = try Project() }

    /// Returns the ids of the run's metrics.
    private func sweep(_ arguments: String, status: Int32 = 0) throws -> [String] {
        try project.run(line: "sweep \(arguments) --generator still --weights demo --out out", status: status)
        let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        let latest = try #require(try store.runsByRequest().first)
        return try store.run(latest).decodedPlan().metrics.map(\.id)
    }

    @Test func imagesGetNoDistances() throws {
        try project.put("images/a.png", 1)
        try project.write("a boat sails", to: "images/a.txt")
        let metrics = try sweep("images --width 64 --height 64 --metrics main")
        #expect(metrics.contains("clipsim"))
        #expect(Set(metrics).isDisjoint(with: ["fvd@i3d-tats", "fid@inception-2015"]))
    }

    @Test func theGroupLeavesOutOnlyWhatIsNotNamed() throws {
        let metrics = try sweep("demo --limit 2 --metrics main,psnr")
        #expect(Set(metrics).isSuperset(of: ["psnr", "fvd@i3d-tats", "clipsim"]))
        #expect(!metrics.contains(inceptionScore))

        #expect(try sweep("demo --limit 2 --metrics main,IS", status: 2).contains(inceptionScore))
    }
}
