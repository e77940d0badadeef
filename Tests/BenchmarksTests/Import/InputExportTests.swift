import Benchmarks
import Foundation
import Media
import Testing

struct InputExportTests {
    private let folder: TemporaryFolder
    private let testSet: any Benchmarks.TestSet
    private var output: String { folder.path + "/inputs" }

    init() throws {
        folder = try TemporaryFolder()
        for grey: UInt8 in [10, 20, 30] { try folder.image("\(grey).png", grey: grey) }
        let manifest = try folder.write(
            """
            id,image,prompt
            video10,10.png,"a ""red"", fast boat"
            pets/cat 1,20.png,a cat
            video9,30.png,a fox
            """, to: "set.csv")
        testSet = try TestSetRegistry().testSet("folder", files: manifest)
        try InputExport(testSet: testSet).write(to: output)
    }

    private func exported() throws -> [Sample] { try Manifest(file: output + "/prompts.csv").samples }

    @Test func theTableNamesEachImageWithItsPrompt() throws {
        let samples = try exported()
        #expect(samples.map(\.prompt) == ["a cat", "a fox", #"a "red", fast boat"#])
        #expect(
            try samples.map { try MediaDecoder().image(at: #require($0.image)).pixels[0] } == [20, 30, 10])
    }

    @Test func videosAreMatchedByTheImagesNamesOrByTheOrderOfRows() throws {
        let samples = try exported()
        for (row, sample) in samples.enumerated() {
            let name = try #require(sample.image?.split(separator: "/").last).replacing(".png", with: ".mp4")
            try folder.write(sample.id, to: "named/\(name)")
            try folder.write(sample.id, to: "numbered/000\(row)_sample0.mp4")
        }
        for (videos, rule) in [("named", VideoMatch.Rule.automatic), ("numbered", .order)] {
            let match = try VideoMatch(
                importing: "\(folder.path)/\(videos)", as: "mine", of: testSet.samples, by: rule)
            #expect(match.failure == nil)
            #expect(
                try match.matched.map { try String(contentsOfFile: $0.video, encoding: .utf8) }
                    == testSet.samples.map(\.id))
        }
    }

    @Test func onlyTheSameFilesMayBeThereAlready() throws {
        try InputExport(testSet: testSet).write(to: output)
        try folder.write("mine", to: "inputs/images/video9.png")
        #expect(
            errorText { try InputExport(testSet: testSet).write(to: output) }.contains("is not overwritten"))
    }

    @Test func theSamePixelsFromAnotherEncoderAreKept() throws {
        let path = output + "/images/video9.png"
        let other = try folder.changeBytes(ofPNG: path)
        try InputExport(testSet: testSet).write(to: output)
        #expect(FileManager.default.contents(atPath: path) == other)
    }

    @Test func anIDDoesNotLeadOutOfTheFolder() throws {
        let manifest = try folder.write("id,image\n../../x,10.png\n", to: "odd.csv")
        let export = InputExport(testSet: try TestSetRegistry().testSet("folder", files: manifest))
        #expect(
            errorText { try export.write(to: folder.path + "/odd") }.contains("cannot be the name of a file"))
    }
}
