import Foundation
import Statistics
import TestSupport
import Testing

@Suite("Verdicts of distribution metrics", .slow) struct DistributionTests {
    private static let samples = 56
    private static let fvd = "fvd@i3d-tats"

    private struct Printed: Decodable {
        struct Content: Decodable { var setValues: [Value] }

        struct Value: Decodable, Equatable {
            var variant: String
            var value: Double
            var videos: Int
            var referenceVideos: Int
        }

        struct Claim: Decodable, Equatable {
            var kind: String
            var variants: [String]
            var samples: Int?
        }

        var content: Content
        var claims: [Claim]

        var differences: [Claim] { claims.filter { $0.kind == "better" } }
    }

    private let project: Project

    /// `old` is like the reference, and `new` is brighter.
    init() throws {
        project = try Project()
        var random = SplitMix64(seed: 1)
        for sample in 0..<Self.samples {
            for (folder, lowest) in [("real", 0), ("old", 0), ("new", 90)] as [(String, UInt8)] {
                let level = lowest + UInt8.random(in: 0...100, using: &random)
                let pixels = (0..<16 * 16 * 16 * 3).map { _ in
                    level + UInt8.random(in: 0...40, using: &random)
                }
                try project.write(
                    Project.arrayHeader(shape: "16, 16, 16, 3") + pixels, to: "\(folder)/s\(sample).npy")
            }
        }
    }

    private func printed(_ line: String, status: Int32 = 0) throws -> Printed {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let output = try project.run(line.split(separator: " ").map(String.init) + ["--json"], status: status)
            .output
        return try decoder.decode(Printed.self, from: Data(output.utf8))
    }

    private func score(_ models: String = "old new", out: String = "out", status: Int32 = 0) throws -> Printed
    {
        try printed(
            "score \(models) --reference real --metrics \(Self.fvd) --weights demo --out \(out)",
            status: status)
    }

    @Test(.withReports) func aFailedVideoIsLeftOutOfEverySet() throws {
        try project.write("", to: "new/s7.npy")
        let found = try score(status: 2)
        #expect(found.differences == [.init(kind: "better", variants: ["old"], samples: Self.samples - 1)])
        try project.run(["explain", "out:summary:old/\(Self.fvd)"])

        // The numbers outlast the features.
        try project.run(["cache", "prune", "--store", "out/store.sqlite", "--max-size", "0"])
        #expect(try printed("show out").claims == found.claims)

        for folder in ["real", "old", "new"] {
            try FileManager.default.removeItem(atPath: project.path("\(folder)/s7.npy"))
        }
        #expect(try score(out: "without").content.setValues == found.content.setValues)
    }

    @Test func twoExperimentsAreComparedOnTheirSharedVideos() throws {
        try project.write("", to: "new/s7.npy")
        _ = try score("old", out: "a")
        _ = try score("new", out: "b", status: 2)
        try project.run(["compare", "b", "a", "--fail-if-worse"], status: 3)
    }
}
