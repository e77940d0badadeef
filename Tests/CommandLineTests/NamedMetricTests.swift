import Foundation
import TestSupport
import Testing

@Suite("A named metric that no sample can have", .slow)
struct NamedMetricTests {
    private let project: Project
    private let still = "--model still --frames 2 --width 16 --height 16 --weights demo --out out"

    init() throws {
        project = try Project()
        for index in 0..<2 {
            try project.put("videos/\(index).npy", index)
            try project.put("images/\(index).png", index)
        }
    }

    @Test(arguments: [
        "score videos --metrics clipsim", "score videos --metrics flicker,fvd",
        "score videos --metrics flicker,psnr --dry-run",
    ])
    func scoringStops(_ command: String) throws {
        try project.run(line: "\(command) --weights demo --out out", status: 64)
    }

    @Test(arguments: ["sweep images --metrics flicker,psnr", "sweep videos --metrics fvd"])
    func noVideoIsGenerated(_ command: String) throws {
        try project.run(line: "\(command) \(still)", status: 64)
        #expect(!FileManager.default.fileExists(atPath: project.path("out/videos")))
    }

    @Test func oneSampleOrAGroupIsEnough() throws {
        try project.run(line: "score videos --metrics main --weights demo --out out --dry-run")
        try project.write("a ball", to: "videos/0.txt")
        #expect(try project.evaluate(["score", "videos"], "clipsim").values("clipsim").count == 1)
    }

    @Test func aPlanIsPartialIfOnlySomeTestSetsLackIt() throws {
        try project.write("test_sets: [images, videos]\nmetrics: [psnr]\n", to: "plan.yaml")
        try project.run(line: "sweep plan.yaml \(still)", status: 2)
        try project.run(line: "sweep plan.yaml --suite videos \(still)")
    }
}
