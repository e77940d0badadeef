import Benchmarks
import Foundation
import Media
import TestSupport
import Testing

/// Real manifests from elsewhere, with column names of their own.
@Suite(.needsThirdPartyFiles)
struct SharedManifestTests {
    @Test func generatedClipsWithCaptions() throws {
        let folder = SharedParity.path("data/consisti2v_samples")
        let samples = try VideoSet(paths: [folder]).samples
        #expect(samples.map(\.id) == (1...12).map(String.init))
        #expect(samples.allSatisfy { $0.promptSource == "caption" && $0.image != nil && $0.video != nil })
        #expect(samples[2].prompt == "green aurora over a snowy forest at night")

        let testSet = try TestSetRegistry().testSet("folder", files: folder + "/manifest.json")
        let frame = try testSet.firstFrame(of: testSet.samples[0])
        #expect(frame.width >= 256 && frame.height >= 256)
        #expect(try testSet.hash == TestSetRegistry().testSet("folder", files: folder).hash)
    }

    @Test func clipsOfOtherCodecs() throws {
        let folder = SharedParity.path("data/clips")
        let testSet = try TestSetRegistry().importedModels([folder])
        #expect(testSet.samples.count == 7)
        #expect(testSet.samples[0].id == "R6llTwEh07w")
        #expect(testSet.samples.allSatisfy { $0.promptSource == "description" && $0.prompt != nil })
        for sample in testSet.samples {
            let frame = try testSet.firstFrame(of: sample)
            #expect(frame.pixels.count == frame.width * frame.height * 3)
        }
    }
}
