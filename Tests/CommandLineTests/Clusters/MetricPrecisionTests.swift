import Foundation
import GRDB
import I2VBenchKit
import Media
import SharedCases
import Store
import TestSupport
import Testing

#if arch(x86_64)
    /// RAFT stands for the five networks here, because it is the smallest of them.
    @Suite("The main networks of metrics compute in int16 by default", .slow)
    struct MetricPrecisionTests {
        private static let flow = "dynamic_degree@flow"
        private static let score = "score videos --metrics \(flow) --weights synthetic"
        private static let inFloat32 = "--metric-precision fp32"
        private let project: Project

        init() throws { project = try Project() }

        private func writeVideos(_ count: Int) throws {
            try FileManager.default.createDirectory(
                atPath: project.path("videos"), withIntermediateDirectories: true)
            for (scene, name) in ["ant", "bee", "cat", "dog", "eel", "fox"].prefix(count).enumerated() {
                let frames = (0..<3).map { time in
                    let pixels = (0..<128 * 128).flatMap { index -> [UInt8] in
                        let across = sin(Double(index % 128 + 3 * time) / Double(5 + scene))
                        let down = cos(Double(index / 128) / Double(17 - 2 * scene))
                        return Array(repeating: UInt8(128 + 50 * across + 50 * down), count: 3)
                    }
                    return RGBImage(width: 128, height: 128, pixels: pixels)
                }
                try VideoWriter.write(
                    frames, to: project.path("videos/\(name).mkv"), frameRate: FrameRate(8), encoding: .ffv1)
            }
        }

        private func values(_ options: String) throws -> [String: Double] {
            let words = "\(Self.score) \(options) --out \(UUID().uuidString)/out".split(separator: " ")
            return try project.printed(words.map(String.init)).values(Self.flow)
        }

        private func column(_ query: String, in folder: String = "out") throws -> [String] {
            try DatabaseQueue(path: project.path("\(folder)/store.sqlite")).read {
                try String.fetchAll($0, sql: query)
            }
        }

        @Test func eachOptionGivesTheValuesOfItsPrecision() throws {
            try writeVideos(1)
            let inInt16 = try values("--precision int16")
            let exact = try values("--precision fp32")
            #expect(inInt16 != exact)
            #expect(try values("") == inInt16)
            #expect(try values(Self.inFloat32) == exact)
            #expect(try values("--precision int16 \(Self.inFloat32)") == exact)
            #expect(try values("--precision fp32 --metric-precision int16") == inInt16)
        }

        @Test(arguments: [
            "\(flow) --weights demo", "\(flow) --weights synthetic --exact", "smoothness --weights synthetic",
        ])
        func otherNetworksStayInFloat32(options: String) throws {
            try writeVideos(1)
            try project.run(line: "score videos --metrics \(options) --out out")
            let arithmetic = try column("SELECT arithmetic FROM extractor WHERE weights_name != 'none'")
            #expect(arithmetic.map { $0.prefix(4) } == ["fp32"])
        }

        @Test func theUserIsToldBeforeVideosAreScoredAgain() throws {
            try writeVideos(1)
            let countScores = "SELECT count(*) || '' FROM score"
            try project.run(line: "\(Self.score) --precision fp32 --out out")
            #expect(
                try project.run(line: "\(Self.score) --out out --dry-run").output.contains(Self.inFloat32))
            try project.run(line: "\(Self.score) \(Self.inFloat32) --out out")
            #expect(try column(countScores) == ["1"])

            #expect(try project.run(line: "\(Self.score) --out out").errors.contains(Self.inFloat32))
            #expect(try !project.run(line: "\(Self.score) --out out").errors.contains(Self.inFloat32))
            try project.run(line: "\(Self.score) --precision int16 --out out")
            #expect(try column(countScores) == ["2"])
        }

        @Test func aBaselineInFloat32ServesUnlessTheMarginIsTiny() throws {
            try writeVideos(6)
            // The gate checks no flow magnitude, because neither direction is better.
            let score = "score videos --metrics background_consistency --weights synthetic"
            try project.run(line: "\(score) --precision fp32 --out old")
            try project.run(line: "\(score) --out new")
            struct Comparison: Decodable {
                struct Finding: Decodable { var verdict: String? }
                struct Gap: Decodable { var metric: String }
                var findings: [Finding]
                var gaps: [Gap]
            }
            let usual: Comparison = try project.json(["compare", "new", "old"])
            #expect(usual.findings.first?.verdict == "equivalent")
            #expect(usual.gaps.isEmpty)
            try project.run(line: "compare new old --fail-if-worse")

            let strict = "compare new old --fail-if-worse --margin 0.005"
            #expect(try project.run(line: strict, status: 4).output.contains(Self.inFloat32))
            try project.run(line: "\(score) \(Self.inFloat32) --out new")
            try project.run(line: strict)
        }

        @Test func anExperimentFromWhenFloat32WasTheDefaultIsReproducedInIt() throws {
            try writeVideos(1)
            try project.run(line: "\(Self.score) --precision fp32 --out out")
            try DatabaseQueue(path: project.path("out/store.sqlite")).write { database in
                try database.execute(
                    sql:
                        #"UPDATE run SET plan = replace(plan, '{"flag":"--precision","values":["fp32"]},', '')"#
                )
            }
            let store = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
            try #require(store.runs()[0].decodedPlan().invocation.request?.has("--precision") == false)
            try project.run(line: "reproduce out --execute")
        }
    }
#endif
