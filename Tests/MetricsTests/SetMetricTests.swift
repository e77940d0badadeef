import Foundation
import Metrics
import Statistics
import Tensor
import Testing

/// Features of made-up videos, drawn from a fixed stream.
struct PatternSet: FeatureSet {
    var name: String
    var rows: [Tensor]
    var prompts: [Tensor] = []
    var size = (width: 64, height: 64)
    var weightsHash = "aa"
    var samples: [String]?

    /// - Parameter shift: moves every feature.
    init(_ name: String, videos: Int, rows: Int, columns: Int, shift: Float, seed: UInt64) {
        self.name = name
        var random = SplitMix64(seed: seed)
        self.rows = (0..<videos).map { _ in
            Tensor(
                [rows, columns],
                (0..<rows * columns).map { _ in Float(Double(random.next() >> 40) / 16_777_216) + shift })
        }
    }

    var count: Int { rows.count }
    func metadata(of video: Int) -> VideoMetadata {
        VideoMetadata(width: size.width, height: size.height, frames: 16, framesPerSecond: 8)
    }
    func sample(of video: Int) -> String? { samples?[video] }
    func weights(_ key: FeatureKey) -> String? { weightsHash }
    func features(_ key: FeatureKey, of video: Int) -> Tensor { rows[video] }
    func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor { prompts[video] }
}

@Suite struct SetMetricTests {
    static let videos = PatternSet("videos", videos: 60, rows: 1, columns: 6, shift: 0.1, seed: 1)
    static let real = PatternSet("real", videos: 80, rows: 1, columns: 6, shift: 0, seed: 2)

    private func matrix(_ set: PatternSet) -> FeatureMatrix {
        let values = set.rows.flatMap(\.values)
        return FeatureMatrix(name: set.name, rows: values.count / 6, columns: 6, values: values)
    }

    @Test(arguments: [FVD.Form.tats, .styleGANV]) func distancesSayHowSureTheyAre(form: FVD.Form) throws {
        let value = try FVD(form).evaluate(Self.videos, against: .videos(Self.real))
        let divisor: CovarianceDivisor = form == .tats ? .countMinusOne : .count
        let exact = try FrechetDistance(matrix(Self.videos), matrix(Self.real), divisor: divisor)
        #expect(abs(value.value - exact.value) < 1e-12)
        #expect(value.videos == 60 && value.referenceVideos == 80 && value.vectors == 60)
        #expect(try #require(value.standardError) > 0)
        #expect(try #require(value.biasCorrected) < value.value)
        #expect(try #require(value.limit) < value.value)
        #expect(value.points.first?.count == 60 && value.points.count > 3)
    }

    @Test func aSetIsNoDistanceFromItself() throws {
        let value = try FID().evaluate(Self.real, against: .videos(Self.real))
        #expect(value.value >= 0 && value.value <= 1e-9)
    }

    @Test func smallSetsAreWarnedAbout() throws {
        let few = PatternSet("few", videos: 4, rows: 1, columns: 6, shift: 0, seed: 3)
        let value = try FVD(.tats).evaluate(few, against: .videos(Self.real))
        #expect(value.warnings.contains { $0.contains("fewer vectors than dimensions") })
        #expect(value.warnings.contains { $0.contains("below 50") })
        let one = PatternSet("one", videos: 1, rows: 1, columns: 6, shift: 0, seed: 3)
        #expect(throws: StatisticsError.self) { try FVD(.tats).evaluate(one, against: .videos(Self.real)) }
        #expect(throws: StatisticsError.self) { try FVD(.tats).evaluate(Self.real, against: .videos(one)) }
        let none = #expect(throws: MetricError.self) { try FVD(.tats).evaluate(few, against: nil) }
        #expect(none?.isOmission == true)
    }

    @Test func statisticsStandInForTheirVideos() throws {
        let statistics = try FVD(.tats).statistics(of: Self.real)
        let file = NSTemporaryDirectory() + "/i2vbench set \(UUID().uuidString).npz"
        defer { try? FileManager.default.removeItem(atPath: file) }
        try ReferenceStatistics.write([statistics], to: file)
        let read = try ReferenceStatistics.read(path: file)
        let value = try FVD(.tats).evaluate(Self.videos, against: .statistics(read))
        let wanted = try FVD(.tats).evaluate(Self.videos, against: .videos(Self.real))
        #expect(abs(value.value - wanted.value) < 1e-10)
        #expect(value.referenceVideos == 80 && value.referenceVectors == 80)
        var others = Self.videos
        others.weightsHash = "bb"
        let mismatch = #expect(throws: MetricError.self) {
            try FVD(.tats).evaluate(others, against: .statistics(read))
        }
        #expect("\(mismatch!)".contains("weights"))
        others.weightsHash = "aa"
        others.size = (128, 64)
        #expect(throws: MetricError.self) { try FVD(.tats).evaluate(others, against: .statistics(read)) }
        #expect(throws: MetricError.self) {
            try FVD(.styleGANV).evaluate(Self.videos, against: .statistics(read))
        }
        let kernel = #expect(throws: MetricError.self) {
            try KernelDistanceMetric(.kvd).evaluate(Self.videos, against: .statistics(read))
        }
        #expect(kernel?.isOmission == true)
    }

    @Test func framesOfAVideoStayTogether() throws {
        let frames = PatternSet("videos", videos: 12, rows: 5, columns: 6, shift: 0.1, seed: 4)
        let real = PatternSet("real", videos: 10, rows: 5, columns: 6, shift: 0, seed: 5)
        for metric in [
            FID() as any SetMetric, KernelDistanceMetric(.kid), PrecisionRecallMetric(.precision),
            PrecisionRecallMetric(.recall), InceptionScoreMetric(.inception),
        ] {
            let value = try metric.evaluate(frames, against: .videos(real))
            #expect(value.videos == 12 && value.vectors == 60, "\(metric.descriptor.id)")
            #expect(metric.descriptor.range.contains(value.value), "\(metric.descriptor.id)")
            #expect(value.standardError != nil, "\(metric.descriptor.id)")
            // The same sets give the same value.
            #expect(try metric.evaluate(frames, against: .videos(real)) == value)
        }
    }

    /// Equal videos have a score of 1, which sums reach from either side.
    @Test func equalVideosHaveAnInceptionScoreOfOne() throws {
        let metric = InceptionScoreMetric(.c3d)
        let scores = try (UInt64(0)..<20).map { seed in
            var set = PatternSet("ten", videos: 10, rows: 1, columns: 101, shift: 0, seed: seed)
            set.rows = set.rows.map { _ in set.rows[0] }
            return try metric.evaluate(set, against: nil).value
        }
        #expect(scores.allSatisfy { (1...1 + 1e-14).contains($0) })
        #expect(throws: MetricError.self) { try metric.descriptor.check(1.0.nextDown, of: "ten") }
    }

    /// A folder of images is one video.
    @Test func oneVideoHasAKernelDistanceWithoutAnError() throws {
        let images = PatternSet("images", videos: 1, rows: 40, columns: 6, shift: 0.1, seed: 7)
        let real = PatternSet("real", videos: 1, rows: 30, columns: 6, shift: 0, seed: 8)
        var apart = images
        apart.rows = (0..<40).map { images.rows[0][$0..<$0 + 1] }
        var realApart = real
        realApart.rows = (0..<30).map { real.rows[0][$0..<$0 + 1] }
        for form in [KernelDistanceMetric.Form.kid, .cmmd] {
            let metric = KernelDistanceMetric(form)
            let value = try metric.evaluate(images, against: .videos(real))
            let trusted = try metric.evaluate(apart, against: .videos(realApart))
            #expect(abs(value.value - trusted.value) < 1e-12)
            #expect(value.standardError == nil && value.blocks == nil && value.limit == nil)
            #expect(trusted.standardError != nil)
        }
        let two = PatternSet("two", videos: 2, rows: 1, columns: 6, shift: 0, seed: 9)
        #expect(throws: StatisticsError.self) {
            try KernelDistanceMetric(.kvd).evaluate(Self.videos, against: .videos(two))
        }
    }

    @Test func torchMetricsClampsTheMeanOfTheSet() throws {
        var set = PatternSet("videos", videos: 2, rows: 1, columns: 2, shift: 0, seed: 6)
        set.rows = [Tensor([2, 2], [1, 0, 0, 1]), Tensor([1, 2], [-1, 0])]
        set.prompts = [Tensor([1, 2], [1, 0]), Tensor([1, 2], [1, 0])]
        // Cosines 1, 0 and -1 over three frames.
        #expect(abs(try TorchMetricsCLIPScore().evaluate(set, against: nil).value) < 1e-12)
        set.rows[1] = Tensor([1, 2], [1, 0])
        let value = try TorchMetricsCLIPScore().evaluate(set, against: nil).value
        #expect(abs(value - 2.0 / 3) < 1e-12)
        set.rows = [Tensor([1, 2], [-1, 0]), Tensor([1, 2], [-1, 0])]
        #expect(try TorchMetricsCLIPScore().evaluate(set, against: nil).value == 0)
    }
}
