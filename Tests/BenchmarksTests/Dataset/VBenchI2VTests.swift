import Benchmarks
import Foundation
import Media
import Testing

struct VBenchI2VTests {
    private static let names = ["a squirrel sitting on the ground", "colorful buildings, seaside"]

    private func tree(crop: String = "crop/1-1") throws -> TemporaryFolder {
        let folder = try TemporaryFolder()
        try folder.write(
            """
            [{"file_name": "\(Self.names[0]).jpg", "url": "www.pexels.com/x", "type": "animal", "origin_width": 3381,
              "first_crop": {"width": 3381, "first_bbox": [0, 252, 3376, 1899]},
              "diff_ratio_crop": {"1-1": [720, 252, 1899, 1899]}, "caption": "\(Self.names[0])"},
             {"file_name": "\(Self.names[1]).jpg", "type": "architecture", "caption": "\(Self.names[1])"}]
            """, to: "i2v-bench-info.json")
        for (index, name) in Self.names.enumerated() {
            // What a file holds counts, not its extension.
            try folder.image("\(crop)/\(name).jpg", grey: UInt8(60 + index))
        }
        return folder
    }

    @Test func samplesAreImagesWithCaptions() throws {
        for (crop, data) in [("crop/1-1", ""), ("data/crop/1-1", "")] {
            let folder = try tree(crop: crop)
            let testSet = try TestSetRegistry().testSet("vbench-i2v", files: folder.path + data)
            #expect(testSet.samples.prefix(2).map(\.id) == Self.names)
            #expect(testSet.samples.prefix(2).map(\.category) == ["animal", "architecture"])
            #expect(testSet.samples.map(\.prompt) == testSet.samples.map(\.id))
            #expect(try testSet.firstFrame(of: testSet.samples[1]).pixels[0] == 61)
            // The camera moves in seven ways before images with a background.
            let moving = testSet.samples.dropFirst(2)
            #expect(moving.count == 7 && moving.allSatisfy { $0.category == "camera-motion" })
            #expect(moving.contains { $0.id == Self.names[1] + ", camera tilts up" })
            #expect(try moving.allSatisfy { try testSet.firstFrame(of: $0).pixels[0] == 61 })
        }
    }

    /// The numbers of images and prompts that VBench states for its dimensions.
    @Test(arguments: [
        ("i2v_subject", 246), ("subject_consistency", 246), ("motion_smoothness", 246),
        ("dynamic_degree", 246),
        ("i2v_background", 109), ("background_consistency", 109), ("camera_motion", 763),
        ("aesthetic_quality", 355), ("imaging_quality", 355),
    ])
    func everyMetricHasItsSamples(_ metric: String, _ count: Int) throws {
        let definition = try TestSetRegistry().definition("vbench-i2v")
        #expect(definition.metrics.contains(metric))
        let categories = definition.categories.filter { definition.computes(metric, on: $0.id) }
        #expect(categories.compactMap(\.clips).reduce(0, +) == count)
    }

    @Test func imagesAreFrozenToo() throws {
        let folder = try tree()
        let registry = try TestSetRegistry()
        let definition = try registry.definition("vbench-i2v")
        let file = folder.path + "/list.json"
        let list = try FrozenSamples(
            freezing: folder.path, of: definition, testSetFolder: registry.folder(of: definition), for: file)
        try list.write(to: file)
        #expect(list.samples.allSatisfy { ($0.frames, $0.frame) == (1, 0) })
        let testSet = try registry.testSet("vbench-i2v", files: file)
        #expect(testSet.samples.prefix(2).map(\.prompt) == Self.names)
        #expect(try testSet.firstFrame(of: testSet.samples[0]).contentHash == list.samples[0].inputSHA256)
        #expect(try testSet.hash == registry.testSet("vbench-i2v", files: folder.path).hash)
    }

    @Test func theCheckReadsImages() throws {
        let folder = try tree()
        try folder.write("no image", to: "crop/1-1/\(Self.names[1]).jpg")
        try folder.image("crop/1-1/another.png")
        try folder.image("crop/7-4/not looked at.png")
        let registry = try TestSetRegistry()
        let definition = try registry.definition("vbench-i2v")
        let report = try DatasetCheck(definition: definition, testSetFolder: registry.folder(of: definition))
            .report(on: folder.path)
        #expect(report.findings(.corrupt).map(\.path) == ["crop/1-1/\(Self.names[1]).jpg"])
        #expect(report.findings(.extra).map(\.path) == ["crop/1-1/another.png"])
        #expect(report.findings(.tooShort).isEmpty)
    }

    @Test func brokenInfoIsNamed() throws {
        let folder = try tree()
        try folder.write(
            "[{\"file_name\": \"a.jpg\",\n \"type\": \"anima\",\n \"caption\": \"a\"}]",
            to: "i2v-bench-info.json")
        let text = errorText { _ = try TestSetRegistry().testSet("vbench-i2v", files: folder.path) }
        #expect(text.contains("i2v-bench-info.json:2: unknown category “anima”; did you mean “animal”?"))
        try folder.write("[{\"file_name\": \"a.jpg\",\n \"type\" \"animal\"}]", to: "i2v-bench-info.json")
        #expect(
            errorText { _ = try TestSetRegistry().testSet("vbench-i2v", files: folder.path) }
                .contains("i2v-bench-info.json:2: expected “:” after “type”"))
    }

    @Test func theNumbersAreVBenchs() throws {
        let definition = try TestSetRegistry().definition("vbench-i2v")
        #expect(
            definition.categories.compactMap(\.clips).reduce(0, +) == 1118
                && definition.dataset?.release == 1118)
    }
}
