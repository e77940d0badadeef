import Benchmarks
import Foundation
import Media
import Testing

/// Datasets in the forms in which people have them.
struct DatasetCopyTests {
    private let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func open(_ id: String, at path: String? = nil, annotations: String? = nil) throws
        -> DatasetTestSet
    {
        try #require(
            try TestSetRegistry().testSet(id, files: path ?? folder.path, annotations: annotations)
                as? DatasetTestSet)
    }

    private func warnings(_ testSet: DatasetTestSet) -> [String] {
        testSet.alterations(of: testSet.samples) { try MediaDecoder().head(of: $0).properties }
    }

    /// Annotations in the form of `MSRVTT_data.json`, which marks every video as `train`.
    private func writeTrainOnlyAnnotations(_ numbers: [Int], to name: String = "MSRVTT_data.json") throws {
        let videos = numbers.map { #"{"video_id": "video\#($0)", "category": 3, "split": "train"}"# }
        let sentences = numbers.map {
            #"{"video_id": "video\#($0)", "caption": "c\#($0)", "sen_id": \#($0)}"#
        }
        try folder.write(
            #"{"videos": [\#(videos.joined(separator: ","))], "sentences": [\#(sentences.joined(separator: ","))]}"#,
            to: name)
    }

    @Test(arguments: ["video/", "videos/all/", ""])
    func msrVTTIsSplitByNumberIfNoVideoIsMarkedAsTest(place: String) throws {
        try writeTrainOnlyAnnotations([0, 7009, 7010, 9999])
        for number in [7010, 9999] { try folder.write("x", to: "\(place)video\(number).mp4") }
        #expect(try open("msr-vtt").samples.map(\.id) == ["video7010", "video9999"])
    }

    @Test(arguments: ["", "MSRVTT/"])
    func frozenInTimesCopyIsRead(top: String) throws {
        try folder.write(
            """
            {"images": [{"id": "video1"}, {"id": "video7010"}], "annotations": [
             {"image_id": "video7010", "id": 12, "caption": "a"}, {"image_id": "video1", "id": 1, "caption": "train"},
             {"image_id": "video7010", "id": 11, "caption": "b"}]}
            """, to: top + "annotation/MSR_VTT.json")
        try folder.write("x", to: top + "videos/all/video7010.mp4")
        let samples = try open("msr-vtt").samples
        #expect(samples.map(\.id) == ["video7010"])
        #expect(samples.map(\.category) == ["uncategorised"])
        #expect(
            samples.map(\.prompt) == [["b", "a"][SampleDraw(seed: 0).caption(of: "video7010", among: 2)]])
    }

    @Test(arguments: [3, 25, 30])
    func onlyAReencodedCopyGetsAWarning(fps: Int) throws {
        try writeTrainOnlyAnnotations([7010])
        let frame = RGBImage(width: 320, height: 240, pixels: [UInt8](repeating: 9, count: 320 * 240 * 3))
        try VideoWriter.write([frame, frame], to: folder.path + "/video7010.mp4", frameRate: FrameRate(fps))
        let registry = try TestSetRegistry()
        let definition = try registry.definition("msr-vtt")
        let report = try DatasetCheck(definition: definition, testSetFolder: registry.folder(of: definition))
            .report(on: folder.path)
        for found in [report.warnings, warnings(try open("msr-vtt"))] {
            #expect(found.contains { $0.contains("re-encoded") } == (fps == 3))
            #expect(found.contains { $0.contains("about 3 fps instead of 30") } == (fps == 3))
        }
    }

    @Test func givenAnnotationsReplaceThoseInTheFolder() throws {
        try writeTrainOnlyAnnotations([7010])
        try writeTrainOnlyAnnotations([7011], to: "other.json")
        try folder.write("x", to: "video7011.mp4")
        let other = folder.path + "/other.json"
        #expect(try open("msr-vtt", annotations: other).samples.map(\.prompt) == ["c7011"])
        #expect(errorText { _ = try open("msr-vtt", annotations: "absent.json") }.hasPrefix("absent.json: "))
        #expect(
            errorText { _ = try TestSetRegistry().testSet("demo", files: nil, annotations: other) }
                .contains("takes no annotations"))
    }

    @Test func ucfAnnotationsAreOneListOrAFolder() throws {
        let tree = try UCF101Tree()
        let lists = folder.path + "/lists"
        try FileManager.default.moveItem(atPath: tree.path + "/ucfTrainTestlist", toPath: lists)
        #expect(try open("ucf-101", at: tree.path, annotations: lists).samples.count == 12)
        #expect(try open("ucf-101", at: tree.path, annotations: lists + "/testlist01.txt").samples.count == 5)
    }

    /// Writes the lists of two clips of UCF-101, and the clips at `place`, in which PART, CLASS and CLIP are replaced.
    private func writeUCF(clipsAt place: String, lists: String = "ucfTrainTestlist", content: String = "x")
        throws
    {
        try folder.write("3 Archery\n", to: "\(lists)/classInd.txt")
        for (part, clip) in [("train", "v_Archery_g08_c01"), ("test", "v_Archery_g01_c01")] {
            try folder.write("Archery/\(clip).avi\n", to: "\(lists)/\(part)list01.txt")
            let path = place.replacing("PART", with: part).replacing("CLASS", with: "Archery")
            try folder.write(content, to: path.replacing("CLIP", with: clip))
        }
    }

    @Test(arguments: ["PART/CLASS/CLIP.avi", "UCF101/CLIP.avi", "CLIP.avi", "data/videos/CLASS/CLIP.mp4"])
    func ucfClipsAndListsAreFoundInAnyFolder(place: String) throws {
        try writeUCF(clipsAt: place, lists: "splits/official")
        let samples = try open("ucf-101").samples
        #expect(samples.map(\.id) == ["v_Archery_g01_c01", "v_Archery_g08_c01"])
        #expect(samples.allSatisfy { $0.reference.map(FileManager.default.fileExists) == true })
    }

    @Test func theUnpackedArchiveOfUCFNeedsOnlyItsLists() throws {
        try writeUCF(clipsAt: "UCF-101/CLASS/CLIP.avi")
        let clips = folder.path + "/UCF-101"
        #expect(errorText { _ = try open("ucf-101", at: clips) }.contains("--annotations"))
        let testSet = try open("ucf-101", at: clips, annotations: folder.path + "/ucfTrainTestlist")
        #expect(try testSet.hash == open("ucf-101").hash)
    }

    @Test func differentFilesOfOneNameAreAnErrorUnlessOneIsTheReleases() throws {
        try writeUCF(clipsAt: "split1/CLIP.avi")
        try writeUCF(clipsAt: "split2/CLIP.avi")
        #expect(try open("ucf-101").samples.count == 2)
        try writeUCF(clipsAt: "small/CLIP.avi", content: "re-encoded")
        #expect(errorText { _ = try open("ucf-101") }.contains("“small/v_Archery_g08_c01.avi”"))
        try writeUCF(clipsAt: "UCF-101/CLASS/CLIP.avi")
        #expect(try open("ucf-101").samples.allSatisfy { $0.reference?.contains("/UCF-101/") == true })
    }

    @Test func msrVTTIsFoundInAnyFolder() throws {
        try writeTrainOnlyAnnotations([7010, 7011], to: "raw_data/MSRVTT_data.json")
        try folder.write("x", to: "video/video7010.mp4")
        try folder.write("x", to: "part2/clips/video7011.mp4")
        #expect(try open("msr-vtt").samples.map(\.prompt) == ["c7010", "c7011"])
    }

    @Test(arguments: [
        #"[{"video_id": "video7010", "caption": ["b", "a"]}]"#,
        #"[{"video": "video7010.mp4", "caption": "b", "id": 1}, {"video": "video7010.mp4", "caption": "a", "id": 2}]"#,
        #"[{"video": "TestVideo/video7010.mp4", "captions": ["b", "a"]}]"#,
        #"{"video7010": ["b", "a"], "video1": ["of the training split"]}"#,
    ])
    func tablesOfCaptionsGiveTheSameSample(table: String) throws {
        try folder.write("x", to: "video7010.mp4")
        let samples = try open("msr-vtt", annotations: folder.write(table, to: "table.json")).samples
        #expect(samples.map(\.id) == ["video7010"])
        #expect(
            samples.map(\.prompt) == [["b", "a"][SampleDraw(seed: 0).caption(of: "video7010", among: 2)]])
    }

    @Test func aPartOfADatasetIsUsedWithAWarning() throws {
        let tree = try UCF101Tree()
        try tree.write([], to: "testlist01.txt")
        let testSet = try open("ucf-101", at: tree.path)
        #expect(testSet.samples.count == 7)
        #expect(
            warnings(testSet)[0].hasPrefix(
                "This is not the full release of UCF-101: the annotations have 7 entries"))
    }

    @Test func i2vBenchTakesTheOnlyTable() throws {
        try folder.write("x", to: "Pet/cat.mp4")
        #expect(errorText { _ = try open("i2v-bench") }.contains("drive.google.com"))
        try folder.write("video,caption\nPet/cat.mp4,a cat\n", to: "whatever.csv")
        try folder.write("video,object\ncat,cat\n", to: "object_labels.csv")
        let testSet = try open("i2v-bench")
        #expect(testSet.samples.map(\.prompt) == ["a cat"])
        #expect(testSet.caution?.contains("layout of I2V-Bench is unverified") == true)
        try folder.write("[]", to: "empty.json")
        #expect(try open("i2v-bench").samples.map(\.prompt) == ["a cat"])
        try folder.write(#"[{"video": "Pet/cat.mp4", "caption": "a dog"}]"#, to: "second.json")
        #expect(errorText { _ = try open("i2v-bench") }.hasSuffix("name the right one with --annotations"))
    }
}
