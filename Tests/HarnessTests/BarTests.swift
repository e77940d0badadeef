import Foundation
import I2VBenchKit
import Media
import Reports
import Store
import TestSupport
import Testing

@Suite("Videos with bars")
final class BarTests {
    private let folder = NSTemporaryDirectory() + "/i2vbench bars " + UUID().uuidString
    private static let samples = 0..<3

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// Waves of 48×32 pixels that drift sideways, with plain rows above and below them.
    private static func pan(_ seed: Int, bars: Int = 0, level: UInt8 = 0) -> [RGBImage] {
        let bar = [UInt8](repeating: level, count: 3 * 48 * bars)
        let phase = Double(seed + 1)
        return (0..<12).map { frame in
            let pixels = (0..<48 * 32).flatMap { index -> [UInt8] in
                let x = Double(index % 48) + Double(frame) / 2
                let y = Double(index / 48)
                let across = sin(0.6 * x + 7 * phase + 3 * sin(0.15 * y * phase))
                let down = sin(0.7 * y + 2 * sin(0.1 * x * phase))
                return Array(repeating: UInt8(120 + 45 * (across + down)), count: 3)
            }
            return RGBImage(width: 48, height: 32 + 2 * bars, pixels: bar + pixels + bar)
        }
    }

    private func write(_ model: String, _ frames: (Int) -> [RGBImage]) throws {
        try FileManager.default.createDirectory(
            atPath: "\(folder)/\(model)", withIntermediateDirectories: true)
        for sample in Self.samples {
            try VideoWriter.write(
                frames(sample), to: "\(folder)/\(model)/s\(sample).mkv", frameRate: FrameRate(8),
                encoding: .ffv1)
        }
    }

    private func evaluation(_ model: String, crop: String? = nil, images: String? = nil) throws -> Evaluation
    {
        var evaluation = try Evaluation(
            videos: "\(folder)/\(model)", metrics: [.temporalFlickering], images: images,
            folder: "\(folder)/runs/\(model) \(crop ?? "whole")")
        if let crop { try evaluation.configuration.frames.add(.crop, crop) }
        return evaluation
    }

    private func differences(_ new: EvaluationReport, _ old: EvaluationReport) throws -> [ConditionDifference]
    {
        let gate = RegressionGate(try RunComparison(new.report, with: old.report))
        return gate.checks.flatMap { $0.assessment?.differences ?? [] }
    }

    @Test func barsInOneVideoChangeTheScoreUntilTheyAreCropped() throws {
        try write("plain") { Self.pan($0) }
        try write("padded") { Self.pan($0, bars: $0 == 1 ? 8 : 0, level: 255) }
        let plain = try evaluation("plain").run()
        #expect(
            try evaluation("padded").run().value(of: .temporalFlickering)
                != plain.value(of: .temporalFlickering))

        let cropped = try evaluation("padded", crop: "auto").run()
        #expect(cropped.value(of: .temporalFlickering) == plain.value(of: .temporalFlickering))
        #expect(cropped.report.content.crops?.map(\.video.sample) == ["s1"])
        #expect(cropped.report.content.crops?.map(\.area) == ["48x32+0+8"])
        #expect(try differences(cropped, evaluation("plain", crop: "auto").run()).isEmpty)

        let again = try evaluation("padded", crop: "auto").run()
        #expect(again.outcome.work.decoded == 0)
        #expect(again.report.content.crops == cropped.report.content.crops)
    }

    @Test func eventsAreFoundBetweenBars() throws {
        func timelines(bars: Int) throws -> [String] {
            try write("cut\(bars)") {
                Array(Self.pan($0, bars: bars)[..<6] + Self.pan($0 + 5, bars: bars)[6...])
            }
            let evaluation = try evaluation("cut\(bars)")
            _ = try evaluation.run()
            return try Store(path: evaluation.storePath).rows(
                "SELECT events, motion FROM inspection ORDER BY motion")
        }
        let plain = try timelines(bars: 0)
        #expect(plain.contains { $0.contains(VideoEvent.Kind.cut.rawValue) })
        #expect(try timelines(bars: 24) == plain)
    }

    @Test func barsOfTheInputImageStay() throws {
        try write("model") { Self.pan($0, bars: 8) }
        let images = folder + "/images"
        try FileManager.default.createDirectory(atPath: images, withIntermediateDirectories: true)
        for sample in Self.samples {
            try PNGWriter.write(
                Self.pan(sample, bars: sample == 0 ? 0 : 8)[0], to: "\(images)/s\(sample).png")
        }
        let result = try evaluation("model", crop: "auto", images: images).run()
        #expect(result.report.content.crops?.map(\.video.sample) == ["s0"])
    }

    @Test func aDryRunWarnsOnlyOfBarsThatWouldBeScored() throws {
        try write("plain") { Self.pan($0) }
        try write("padded") { Self.pan($0, bars: 8) }
        func warnings(_ evaluation: Evaluation) throws -> Int {
            try evaluation.driver.preview()[0].warnings.count { $0.contains("48x32+0+8") }
        }
        #expect(try warnings(evaluation("padded")) == 1)
        #expect(try warnings(evaluation("plain")) == 0)
        #expect(try warnings(evaluation("padded", crop: "auto")) == 0)
    }
}
