import Metrics
import Statistics
import Tensor
import Testing

@Suite struct DynamicDegreeTests {
    /// Pairs are looked at until the answer is certain; the rest, whatever it is, must not change it.
    @Test func motionIsDecidedAsSoonAsItIsCertain() throws {
        var random = SplitMix64(seed: 7)
        for frames in 2...40 {
            for share in [0.0, 0.2, 0.3, 1] {
                let rows: [Float] = (1..<frames).flatMap { _ in
                    [Double.random(in: 0..<1, using: &random) < share ? 9 : 1, 0] as [Float]
                }
                func value(_ rows: [Float]) throws -> Double {
                    try DynamicDegree(.binary).checkedScore(
                        ClipFeatures(
                            sampleID: "clip",
                            metadata: VideoMetadata(
                                width: 256, height: 256, frames: frames, framesPerSecond: 8),
                            frames: [.raftMotion8: Tensor([rows.count / 2, 2], rows)])
                    ).value
                }
                func open(_ seen: Int) -> Int {
                    DynamicDegree.openPairs(
                        after: (0..<seen).map { Double(rows[2 * $0]) }, of: frames - 1, threshold: 6)
                }
                let needed = (0..<frames).first { open($0) == 0 } ?? frames
                #expect(needed >= 1 && needed < frames, "\(frames) frames")
                #expect(
                    try value(Array(rows.prefix(2 * needed))) == value(rows), "\(frames) frames, \(share)")
                // One pair fewer leaves it open.
                if needed > 1 { #expect(open(needed - 1) == 1) }
                if share == 1, frames > 4 { #expect(needed == DynamicDegree.requiredPairs(frames: frames)) }
            }
        }
    }
}
