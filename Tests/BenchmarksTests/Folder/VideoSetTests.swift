import Benchmarks
import Foundation
import Media
import Testing

struct VideoSetTests {
    let folder: TemporaryFolder

    init() throws {
        folder = try TemporaryFolder()
        try folder.video("one/a.mkv", greys: [1, 2])
        try folder.video("one/b.mkv", greys: [3, 4])
    }

    @Test func filesFoldersAndPatterns() throws {
        let path = folder.path + "/one"
        #expect(try VideoSet(paths: [path]).samples.map(\.id) == ["a", "b"])
        #expect(try VideoSet(paths: [path + "/b.mkv"]).samples.map(\.id) == ["b"])
        #expect(try VideoSet(paths: [path + "/*.mkv"]).samples.map(\.id) == ["a", "b"])
        #expect(try VideoSet(paths: [folder.path]).samples.map(\.id) == ["one/a", "one/b"])
        #expect(try VideoSet(paths: [folder.path]).samples.map(\.category) == ["one", "one"])
    }

    @Test func aFileThatIsListedOftenCountsOnceForEachPrompt() throws {
        let rows = (0..<300).map { "s\($0),one/a.mkv,\($0 < 299 ? "a cat" : "a dog")\n" }
        try folder.write("id,video,prompt\n" + rows.joined(), to: "often.csv")
        let set = try VideoSet(paths: [folder.path + "/often.csv"])
        #expect(set.samples.map(\.id) == ["s0", "s299"])
        #expect((set.counts.seen, set.counts.used, set.counts.samples) == (1, 1, 2))
    }

    @Test func aSingleFileHasTheSamePictureAsInItsFolder() throws {
        try folder.image("one/a.png")
        try folder.image("one/a_first_frame.png")
        let path = folder.path + "/one"
        let images = try [path, path + "/a.mkv"].map { try VideoSet(paths: [$0]).samples.first?.image }
        #expect(images == [path + "/a_first_frame.png", path + "/a_first_frame.png"])
    }

    /// A shell makes of `one/*` the names of all files there.
    @Test func picturesAndCaptionsGivenWithVideosAreNoVideos() throws {
        let path = folder.path + "/one"
        try folder.image("one/a.png")
        try folder.image("one/poster.png")
        try folder.write("a cat", to: "one/a.txt")
        for paths in [
            [path + "/*"], ["a.mkv", "a.png", "a.txt", "b.mkv", "poster.png"].map { "\(path)/\($0)" },
        ] {
            let set = try VideoSet(paths: paths)
            #expect(set.samples.map(\.id) == ["a", "b"])
            #expect(set.samples.map(\.image) == [path + "/a.png", nil])
            #expect(set.samples.map(\.prompt) == ["a cat", nil])
            #expect(set.counts.leftOut.contains { $0.reason == .picture && $0.paths == ["poster.png"] })
        }
        #expect(try VideoSet(paths: [path + "/*.png"]).samples.count == 2)
    }

    /// A line that names another video is no prompt of this one.
    @Test func aPromptOfAnotherVideoIsNotTaken() throws {
        let path = folder.path + "/one/a.mkv"
        let others = try folder.write("clip_0043: a red fox\n", to: "others.txt")
        #expect(throws: TestSetError.self) { try VideoSet(paths: [path], prompts: others) }
        let plain = try folder.write("Morning: a red fox\n", to: "plain.txt")
        #expect(try VideoSet(paths: [path], prompts: plain).samples[0].prompt == "Morning: a red fox")
    }

    @Test func foldersOfFramesAreVideos() throws {
        try folder.image("frames/clip/1.png")
        try folder.image("frames/clip/2.png")
        let path = folder.path + "/frames"
        #expect(try VideoSet(paths: [path]).samples.map(\.video) == [path + "/clip"])
        #expect(try VideoSet(paths: [path + "/clip"]).samples.map(\.id) == ["clip"])
    }

    @Test func sameNamesAreToldApart() throws {
        try folder.video("two/a.mkv", greys: [5])
        let samples = try VideoSet(paths: [folder.path + "/one", folder.path + "/two"]).samples
        #expect(samples.map(\.id) == [folder.path + "/one/a", "b", folder.path + "/two/a"])
        // One file given twice is one video.
        let twice = try VideoSet(paths: [folder.path + "/one", folder.path + "/one/a.mkv"])
        #expect(twice.samples.map(\.id) == ["a", "b"] && twice.counts.notes[0].contains("given twice"))
    }

    @Test func promptsAndImagesFromElsewhere() throws {
        try folder.write("from beside", to: "one/a.txt")
        try folder.image("first/a.png", grey: 9)
        let prompts = try folder.write("{\"b.mkv\": \"from the table\"}", to: "texts.json")
        let path = folder.path + "/one"
        let samples = try VideoSet(paths: [path], prompts: prompts, images: folder.path + "/first").samples
        #expect(samples.map(\.prompt) == ["from beside", "from the table"])
        #expect(samples.map(\.image) == [folder.path + "/first/a.png", nil])
    }

    @Test func aManifestInTheFolderIsUsed() throws {
        try folder.write("video,prompt,category\nb.mkv,two,grey\n", to: "one/manifest.csv")
        let samples = try VideoSet(paths: [folder.path + "/one"]).samples
        #expect(samples.map(\.id) == ["b"])
        #expect(samples.map(\.category) == ["grey"])
    }

    /// Frames that were taken out of videos lie beside them in many ways.
    @Test(arguments: [["out.mkv"], ["cat.mkv", "dog.mkv"]], ["frames/NAME", "frames_NAME", "frames"])
    func ownFramesAreNoFurtherVideos(_ videos: [String], _ place: String) throws {
        guard videos.count == 1 || place.contains("NAME") else { return }
        for (grey, video) in videos.enumerated() {
            try folder.video("own/\(video)", greys: [UInt8(grey)])
            let name = place.replacing("NAME", with: video.dropLast(4))
            for frame in 1...9 { try folder.image("own/\(name)/000\(frame).png", grey: UInt8(grey)) }
        }
        let found = try VideoSet(paths: [folder.path + "/own"]).samples
        #expect(found.compactMap(\.video).map { ($0 as NSString).lastPathComponent } == videos)
    }

    @Test func photosOfSeveralSizesCountAlone() throws {
        for (number, width) in [64, 72, 80].enumerated() {
            let photo = RGBImage(width: width, height: 8, pixels: [UInt8](repeating: 9, count: width * 24))
            try folder.write(PNGWriter.encode(photo), to: "photos/\(["c", "a", "b"][number]).png")
        }
        #expect(try VideoSet(paths: [folder.path + "/photos"]).samples.map(\.id) == ["a", "b", "c"])
    }

    /// Variants differ in how they write an accent, and a copied folder may have both.
    @Test func accentsInTwoFormsAreTwoVideos() throws {
        try folder.video("accents/\u{e9}.mkv", greys: [1])
        try folder.video("accents/e\u{301}.mkv", greys: [2])
        let found = try VideoSet(paths: [folder.path + "/accents"]).samples
        #expect(found.count == 2 && Set(found.map(\.id)).count == 2)
    }

    @Test func aPromptMayHoldOtherBreaks() throws {
        try folder.write("a: a cat\u{2028}sits\nb: a dog\n", to: "one/prompts.txt")
        let samples = try VideoSet(paths: [folder.path + "/one"]).samples
        #expect(samples.map(\.prompt) == ["a cat sits", "a dog"])
    }

    private func message(
        _ paths: [String], prompts: String? = nil, images: String? = nil
    ) throws -> String {
        do {
            _ = try VideoSet(paths: paths, prompts: prompts, images: images)
            return "no error"
        } catch let error as TestSetError {
            #expect(error.exitCode == 65)
            return "\(error)"
        }
    }

    @Test func errorsSayWhatIsMissing() throws {
        let path = folder.path
        #expect(try message([path + "/gone.mp4"]).contains("gone.mp4: cannot be read: no such file"))
        #expect(try message([path + "/*.mp4"]).contains("no file matches"))
        try folder.write("x: y\n", to: "strangers.txt")
        #expect(try message([path + "/one"], prompts: path + "/strangers.txt").contains("strangers.txt"))
        #expect(try message([path + "/one"], prompts: path + "/none.txt").contains("no such file"))
        try folder.image("first/z.png")
        #expect(
            try message([path + "/one"], images: path + "/first").contains("no image has the name of a video")
        )
        try folder.write("", to: "psd/a.psd")
        #expect(try message([path + "/one"], images: path + "/psd").contains("files ending in .psd"))
        #expect(try message([path + "/one"], images: path + "/none").contains("/none: cannot be read"))
        try folder.image("lone.png")
        try folder.write("image\nlone.png\n", to: "images.csv")
        #expect(try message([path + "/images.csv"]).contains("“lone” has no video"))
        try folder.write("one/a.mkv\n", to: "list.txt")
        #expect(try message([path + "/list.txt"]).contains("expected a folder, or a manifest ending in .csv"))
        try folder.write("", to: "shards/0.tar")
        #expect(try message([path + "/shards"]).contains("0.tar: archives are not supported; unpack it"))
        #expect(
            try message([path + "/shards/0.tar"]).contains("0.tar: archives are not supported; unpack it"))
        try folder.write("nothing here", to: "empty/notes.txt")
        #expect(try message([path + "/empty"]).contains("expected at least one video"))
    }
}
