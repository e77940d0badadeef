import Generators
import Media
import Records
import Tensor
import Testing

@Suite struct EncodingCacheTests {
    @Test func theLeastRecentlyUsedOutputIsDropped() {
        let cache = EncodingCache(capacity: 2)
        var encoded: [String] = []
        for input in ["negative", "a", "negative", "b", "negative", "a"] {
            _ = cache.value(for: input) {
                encoded.append(input)
                return Tensor([1], [0])
            }
        }
        #expect(encoded == ["negative", "a", "b", "a"])
    }

    @Test func variantsAndSeedsShareTheirEncodingsAndKeepTheirPixels() throws {
        var settings = ConsistI2VSettings(preset: .demo)
        settings.steps = 1
        let image = RGBImage(
            width: 64, height: 64, pixels: (0..<64 * 64 * 3).map { UInt8(truncatingIfNeeded: $0 / 7) })
        func pixels(_ model: ConsistI2VModel, _ ablation: Ablation, seed: UInt64) throws -> [[UInt8]] {
            let generator = try ConsistI2VGenerator(model: model, settings: settings).ablated(ablation)
            let request = GenerationRequest(firstFrame: image, prompt: "a red ball", seed: seed)
            return try generator.generate(request) { _, _ in }.frames.map(\.pixels)
        }
        let shared = try ConsistI2VModel.demo()
        _ = try pixels(shared, Ablation(), seed: 0)
        let reduced = Ablation(frameInit: false)
        #expect(try pixels(shared, reduced, seed: 1) == pixels(.demo(), reduced, seed: 1))
        #expect(shared.posteriors.misses == 1)
        // The prompt and the negative prompt.
        #expect(shared.embeddings.misses == 2)
    }
}
