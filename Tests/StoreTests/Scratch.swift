import Foundation
import Store

/// A folder that is removed with the value.
final class Scratch {
    let folder: String

    init() throws {
        folder = NSTemporaryDirectory() + "/i2vbench store " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    var store: String { folder + "/store.sqlite" }
}

/// A plan of two samples, two variants and one seed.
func exampleRequest(planHash: String = "plan", prompt: String = "a fox") -> RunRequest {
    let samples = ["a", "b"].enumerated().map {
        SampleRecord(
            position: $0, sample: Sample(id: $1, category: "animals", prompt: prompt),
            hash: "sample \($1) \(prompt)", imageHash: "image")
    }
    let variants = ["full", "bare"].map {
        Variant(
            id: $0,
            generator: GeneratorIdentity(
                id: "fake", version: 1, settings: ["form": $0],
                weights: [WeightIdentity(provenance: .synthetic, name: "synthetic", sha256: "")]),
            seeds: [0])
    }
    return RunRequest(
        planHash: planHash, plan: "{}",
        testSet: TestSetRecord(
            name: "demo", version: "1", hash: "suite \(prompt)", title: "Demo", frames: 16, width: 64,
            height: 64,
            framesPerSecond: 8),
        samples: samples, variants: variants, encoding: "ffv1", arithmetic: "fp32",
        metrics: [
            MetricInfo(id: "flicker", version: 1, title: "Flicker", direction: .higher, source: "this test"),
            MetricInfo(
                id: "subject", version: 1, title: "Subject", direction: .higher, source: "this test",
                weights: .official, unavailable: Unavailability(reason: "no", remedy: "file")),
        ], codeVersion: "0", machine: "{}")
}

let exampleFile = VideoFile(
    sha256: "f00d", path: "videos/a.mp4", frames: 16, width: 64, height: 64, framesPerSecond: 8)
