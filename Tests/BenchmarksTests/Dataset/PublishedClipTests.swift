import Benchmarks
import Foundation
import Media
import Testing

/// The videos of these tests carry the index of each frame as its grey level.
struct PublishedClipTests {
    private let folder: TemporaryFolder

    init() throws {
        folder = try TemporaryFolder()
        try folder.write(
            """
            {"videos": [{"video_id": "video7010", "category": 0, "split": "test"}],
             "sentences": [{"video_id": "video7010", "caption": "a", "sen_id": 1}]}
            """, to: "test_videodatainfo.json")
    }

    private func writeVideo(frames: Int) throws {
        try folder.video("TestVideo/video7010.mp4", greys: (0..<frames).map { UInt8($0) })
    }

    private func registry(version: String) throws -> TestSetRegistry {
        var registry = try TestSetRegistry()
        try registry.select(version: version, of: "msr-vtt")
        return registry
    }

    private func freeze(version: String) throws -> FrozenSamples {
        let registry = try registry(version: version)
        let definition = try registry.definition("msr-vtt")
        return try FrozenSamples(
            freezing: folder.path, of: definition, testSetFolder: registry.folder(of: definition),
            for: listFile
        )
    }

    private var listFile: String { folder.path + "/list.json" }

    /// The indices of the frames that distribution metrics see of the only sample.
    private func referenceIndices(_ testSet: any Benchmarks.TestSet) throws -> [Int] {
        let sample = testSet.samples[0]
        let video = try VideoReader(path: #require(sample.reference))
        let next =
            try testSet.publishedClip(of: sample)?.reading(video, decoder: MediaDecoder()) ?? video.next
        return try (0..<testSet.protocolSettings.frames).map { _ in Int(try #require(try next()).pixels[0]) }
    }

    private func inputIndex(_ testSet: any Benchmarks.TestSet) throws -> Int {
        Int(try testSet.firstFrame(of: testSet.samples[0]).pixels[0])
    }

    @Test func everyStartAtWhichTheClipFitsIsDrawn() {
        let clips = (0..<100).map {
            PublishedClip(frames: 16, stride: 3, draw: $0).frameNumbers(inVideoOf: 50)
        }
        #expect(Set(clips.map { $0[0] }) == [0, 1, 2, 3, 4])
        #expect(clips.allSatisfy { $0 == Array(stride(from: $0[0], through: $0[0] + 45, by: 3)) })
    }

    @Test func shorterVideosAreCoveredEvenly() {
        let clip = PublishedClip(frames: 16, stride: 3, draw: 12345)
        #expect(clip.frameNumbers(inVideoOf: 46) == Array(stride(from: 0, through: 45, by: 3)))
        // numpy.linspace(0, 28, 16, dtype=int)
        #expect(
            clip.frameNumbers(inVideoOf: 29) == [0, 1, 3, 5, 7, 9, 11, 13, 14, 16, 18, 20, 22, 24, 26, 28])
        #expect(clip.frameNumbers(inVideoOf: 16) == Array(0..<16))
        #expect(clip.frameNumbers(inVideoOf: 3) == [0, 1, 2])
    }

    @Test func theInputIsTheFirstFrameOfTheReferenceClip() throws {
        try writeVideo(frames: 200)
        let testSet = try TestSetRegistry().testSet("msr-vtt", files: folder.path)
        let start = SampleDraw(seed: 0).frame(of: "video7010", among: 200 - 45)
        #expect(start > 0)
        #expect(try inputIndex(testSet) == start)
        #expect(try referenceIndices(testSet) == (0..<16).map { start + 3 * $0 })
    }

    @Test func aListHasTheClipAndTheCacheKeyOfItsFolder() throws {
        try writeVideo(frames: 200)
        try freeze(version: "2.0").write(to: listFile)
        let drawn = try TestSetRegistry().testSet("msr-vtt", files: folder.path)
        let listed = try TestSetRegistry().testSet("msr-vtt", files: listFile)
        #expect(try referenceIndices(listed) == referenceIndices(drawn))
        #expect(
            listed.publishedClip(of: listed.samples[0])?.id == drawn.publishedClip(of: drawn.samples[0])?.id)
    }

    @Test func anEditedInputFrameMovesTheClip() throws {
        try writeVideo(frames: 200)
        var list = try freeze(version: "2.0")
        list.samples[0].frame = 7
        try list.write(to: listFile)
        let testSet = try TestSetRegistry().testSet("msr-vtt", files: listFile)
        #expect(try inputIndex(testSet) == 7)
        #expect(try referenceIndices(testSet).prefix(2) == [7, 10])
    }

    @Test func aListOfVersionOneKeepsItsProtocol() throws {
        try writeVideo(frames: 200)
        try freeze(version: "1.0").write(to: listFile)
        let testSet = try TestSetRegistry().testSet("msr-vtt", files: listFile)
        #expect(testSet.version == "1.0")
        #expect(try inputIndex(testSet) == SampleDraw(seed: 0).frame(of: "video7010", among: 200))
        #expect(try referenceIndices(testSet) == Array(0..<16))
        #expect(errorText { _ = try freeze(version: "2.0") }.contains("is a sample list of msr-vtt 1.0"))
    }

    @Test func versionOneHasTheHashThatStoredRunsKnow() throws {
        try folder.write("x", to: "TestVideo/video7010.mp4")
        let testSet = try registry(version: "1.0").testSet("msr-vtt", files: folder.path)
        #expect(try testSet.hash == "9a4f67fee852a59337382b3571635c2565839e7e0f24a491ec5559fc51bb4098")
    }

    @Test func anUnknownVersionListsTheKnownOnes() {
        #expect(errorText { _ = try registry(version: "7") }.hasSuffix("known: msr-vtt@1.0, msr-vtt@2.0"))
    }
}
