import Foundation
import TestSupport
import Testing

/// Real clips through third parties' copies of Inception v3, RAFT and AlexNet. The expected values come from torch-fidelity,
/// VBench and the `lpips` package with the same files.
@Suite(
    .enabled(if: PublishedWeights.trainedCopies != nil, PublishedWeights.trainedCopiesReason),
    .needsThirdPartyFiles, .slow)
struct TrainedCopiesTests {
    private struct Summary: Decodable {
        struct Value: Decodable { let value: Double }
        let metrics: [String: Value]
    }

    private static let relativeTolerance = 1e-4
    private let workspace: Workspace

    init() throws { workspace = try Workspace() }

    /// The clips are numbered anew, so that those of two folders are paired by their positions.
    private func folder(_ name: String, clips: [String]) throws -> String {
        let folder = workspace.path(name)
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        for (index, clip) in clips.enumerated() {
            try FileManager.default.copyItem(
                atPath: SharedParity.path("data/consisti2v_samples/\(clip).mp4"),
                toPath: "\(folder)/clip\(index).mp4")
        }
        return folder
    }

    private func score(_ clips: [String], against reference: [String] = [], metrics: [String]) throws
        -> Summary
    {
        var arguments = [
            "score", try folder("videos", clips: clips), "--metrics", metrics.joined(separator: ","),
            "--weights", try #require(PublishedWeights.trainedCopies),
            "--precision", "fp32", "--json", "--out", workspace.path("out"),
        ]
        if !reference.isEmpty { arguments += ["--reference", try folder("reference", clips: reference)] }
        let result = try Tool.run(arguments)
        try #require(result.status == 0, "\(result.errors)")
        return try JSONDecoder().decode(Summary.self, from: Data(result.output.utf8))
    }

    /// - Parameter keys: lead to the expected value in `values.json`.
    private func expect(_ metric: String, of summary: Summary, toMatch keys: [String]) throws {
        let file = URL(fileURLWithPath: SharedParity.path("parity/real-networks/values.json"))
        var entry: Any? = try JSONSerialization.jsonObject(with: Data(contentsOf: file))
        for key in keys { entry = (entry as? [String: Any])?[key] }
        let expected = try #require(entry as? Double)
        let found = try #require(summary.metrics[metric]).value
        let error = abs(found / expected - 1)
        #expect(error < Self.relativeTolerance, "\(metric): expected \(expected), found \(found)")
    }

    @Test func fidAndKIDAreThoseOfTorchFidelity() throws {
        let metrics = ["fid@inception-2015", "kid@inception-2015"]
        let summary = try score(["01", "02", "03"], against: ["04", "05", "06"], metrics: metrics)
        for metric in metrics {
            try expect(metric, of: summary, toMatch: ["clips 01, 02, 03 against 04, 05, 06", metric])
        }
    }

    /// With RAFT's Sintel checkpoint; VBench itself uses the one for FlyingThings.
    @Test func dynamicDegreeIsThatOfVBench() throws {
        let metrics = ["dynamic_degree", "dynamic_degree@flow"]
        let summary = try score(["02"], metrics: metrics)
        for metric in metrics { try expect(metric, of: summary, toMatch: ["raft-sintel", "02.mp4", metric]) }
    }

    @Test func lpipsIsThatOfItsAuthors() throws {
        let summary = try score(["01"], against: ["04"], metrics: ["lpips@alex"])
        try expect("lpips@alex", of: summary, toMatch: ["lpips@alex", "01.mp4 against 04.mp4"])
    }
}
