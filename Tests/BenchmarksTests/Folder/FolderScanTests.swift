import Benchmarks
import Foundation
import Media
import Testing

/// Realistic folders: what is a video, what it is called, and what is said of the rest.
struct FolderScanTests {
    let folder: TemporaryFolder

    init() throws { folder = try TemporaryFolder() }

    private func scanned(_ name: String = "") throws -> VideoSet {
        try VideoSet(paths: [name.isEmpty ? folder.path : "\(folder.path)/\(name)"])
    }

    private func frames(_ name: String, _ names: [String] = ["0001.png", "0002.png"]) throws {
        for file in names { try folder.image("\(name)/\(file)") }
    }

    @Test func videosAreFoundAtAnyDepthWithTheCategoryOfTheirFolder() throws {
        try folder.video("train/cat/a.mkv", greys: [1, 2])
        try folder.video("train/dog/videos/b.mkv", greys: [3, 4])
        try folder.video("extra/c.mkv", greys: [5, 6])
        try folder.video("d/e/f/g/h/i/j/k/l/m.mkv", greys: [7, 8])
        let set = try scanned()
        #expect(
            set.samples.map(\.id) == [
                "d/e/f/g/h/i/j/k/l/m", "extra/c", "train/cat/a", "train/dog/videos/b",
            ])
        #expect(set.samples.map(\.category) == ["l", "extra", "cat", "dog"])
        #expect((set.counts.seen, set.counts.used, set.counts.samples) == (4, 4, 4))
    }

    @Test func aSubjectIsNotTakenForPreviews() throws {
        for name in ["figures/a", "nature/b", "previews/c"] {
            try folder.video("\(name).mkv", greys: [1, 2])
        }
        #expect(try scanned().samples.map(\.category) == ["figures", "nature"])
    }

    /// Scoring names what is wrong; the others are scored.
    @Test func aDamagedPictureLeavesAFolderOfFramesAVideo() throws {
        let names = (1...4).map { "000\($0).png" }
        for place in ["first", "last", "inner", "all", "none"] { try frames(place, names) }
        let damaged = [("first", 0), ("last", 3), ("inner", 1)] + names.indices.map { ("all", $0) }
        for (place, index) in damaged {
            let file = "\(place)/\(names[index])"
            let bytes = try Data(contentsOf: URL(fileURLWithPath: "\(folder.path)/\(file)"))
            try folder.write(Array(bytes.prefix(index * 20)), to: file)
        }
        #expect(try scanned().samples.map(\.id) == ["all", "first", "inner", "last", "none"])
        for place in ["first", "last", "inner", "all"] {
            #expect(try scanned(place).samples.map(\.id) == [place])
        }
    }

    @Test func aFolderOfPicturesIsAVideoOnlyWhereItIsOne() throws {
        try frames("class/clip1")
        try frames("class/clip2")
        #expect(try scanned().samples.map(\.id) == ["class/clip1", "class/clip2"])
        #expect(try scanned().samples.map(\.category) == ["class", "class"])
        // Beside videos, pictures are about them.
        try folder.video("mixed/a.mkv", greys: [1, 2])
        try frames("mixed/sheets")
        try frames("mixed/previews", ["a.png"])
        try folder.write("hidden", to: "mixed/.ipynb_checkpoints/a.png")
        // Named pictures, and pictures of several sizes, are no frames.
        try frames("photos", ["tom.png", "felix.png"])
        try folder.write(
            PNGWriter.encode(RGBImage(width: 1, height: 1, pixels: [0, 0, 0])), to: "sizes/1.png")
        try folder.image("sizes/2.png")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["class/clip1", "class/clip2", "mixed/a"])
        // By their numbers, the latter may be the inputs of clip1 and clip2.
        #expect(set.samples.map { ($0.image as NSString?)?.lastPathComponent } == ["1.png", "2.png", nil])
        #expect(
            set.counts.summary
                == "13 files seen, 3 videos used (from 7 files), 6 skipped: 1 hidden folder "
                + "(mixed/.ipynb_checkpoints/), 5 images (mixed/previews/, mixed/sheets/, photos/)")
    }

    @Test func pipesAndHiddenFoldersAreNamed() throws {
        try folder.video("a.mkv", greys: [1, 2])
        try folder.video(".tmp/b.mkv", greys: [3, 4])
        #expect(mkfifo("\(folder.path)/pipe.mkv", 0o600) == 0)
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["a"])
        #expect(
            set.counts.summary
                == "3 files seen, 1 video used, 2 skipped: 1 hidden folder (.tmp/), 1 pipe or device (pipe.mkv)"
        )
    }

    @Test func aManifestMayNameFilesThatAreGone() throws {
        try folder.video("a.mkv", greys: [1, 2])
        try folder.write("video\na.mkv\ngone.mkv\n", to: "manifest.csv")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["a"])
        #expect(set.counts.notes.contains { $0.contains("line 3, video: gone.mkv") })
    }

    @Test func namesInBothSpellingsOfAnAccentAreTwoFiles() throws {
        let names = ["\u{e9}.mkv", "e\u{301}.mkv"]
        for (grey, name) in names.enumerated() { try folder.video(name, greys: [UInt8(grey), 9]) }
        #expect(try VideoSet(paths: names.map { "\(folder.path)/\($0)" }).samples.count == 2)
    }

    @Test func picturesAboutVideosAreNoVideos() throws {
        for name in ["cat/1", "cat/2", "dog/1"] { try folder.video("videos/\(name).mkv", greys: [1, 2]) }
        try frames("images/cat", ["1.png", "2.png"])
        try frames("images/dog", ["1.png"])
        try frames("stills")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["videos/cat/1", "videos/cat/2", "videos/dog/1"])
        // A picture belongs to the video whose path resembles its own most.
        #expect(
            set.samples.map { ($0.image ?? "").hasSuffix("images/\($0.category)/\($0.id.last ?? "?").png") }
                == [true, true, true])
        let cats = try VideoSet(paths: [folder.path + "/videos"], images: folder.path + "/images/cat/..")
        #expect(cats.samples.allSatisfy { $0.image != nil })
        // Frames may lie in a folder of any name where there are no videos.
        try frames("alone/clip/images")
        #expect(try scanned("alone").samples.map(\.id) == ["clip/images"])
    }

    @Test func framesBesideVideosAreAVideoUnlessTheyAreAboutThem() throws {
        let names = (1...9).map { "00\($0).png" }
        for clip in ["a", "b", "c"] { try folder.video("vid/\(clip).mkv", greys: [1, 2]) }
        try frames("vid/d", names)
        #expect(try scanned("vid").samples.map(\.id) == ["a", "b", "c", "d"])
        // The frames of `a.mkv`.
        try frames("vid/a", names)
        #expect(try scanned("vid").samples.map(\.id) == ["a", "b", "c", "d"])
        // A picture for each video.
        for clip in names { try folder.video("each/videos/\(clip).mkv", greys: [1, 2]) }
        try frames("each/stills", names)
        #expect(try scanned("each").samples.count == 9)
    }

    @Test func framesOfSeveralVideosInOneFolderAreRefused() throws {
        try frames("mixed", ["a_001.png", "a_002.png", "b_001.png", "b_002.png"])
        try frames("twice", ["001.png", "001.jpg"])
        for name in ["mixed", "twice"] {
            #expect {
                try scanned(name)
            } throws: {
                "\($0)".contains("expected the frames of one video")
            }
        }
    }

    @Test func masksAreNoVideos() throws {
        for name in ["a", "a_mask", "b", "b_depth", "masks/a"] {
            try folder.video("vid/\(name).mkv", greys: [1, 2])
        }
        let set = try scanned("vid")
        #expect(set.samples.map(\.id) == ["a", "b"])
        #expect(set.counts.leftOut.map(\.reason) == [.derived])
        for clip in ["bear", "boat"] {
            try frames("davis/JPEGImages/480p/\(clip)")
            try frames("davis/Annotations/480p/\(clip)")
        }
        #expect(try scanned("davis").samples.map(\.id) == ["JPEGImages/480p/bear", "JPEGImages/480p/boat"])
        // Frames with a mask each, and one picture that is none.
        try frames("both", (1...6).flatMap { ["00\($0).png", "00\($0)_mask.png"] } + ["input_0.png"])
        #expect(try MediaDecoder().frames(at: folder.path + "/both").count == 6)
    }

    /// Photos of classes are no frames of several videos, though their names look alike.
    @Test func photosMayBeNumberedByClass() throws {
        try frames(
            "photos",
            [
                "n01_10026.png", "n01_17.png", "n01_3010.png", "n02_204.png", "n02_9961.png", "n02_88.png",
                "n03_5.png", "n03_7001.png", "n03_1200.png",
            ])
        #expect(try scanned("photos").counts.used == 9)
        try frames("clips", ["a_1.png", "a_2.png", "a_3.png", "b_1.png", "b_2.png", "b_3.png"])
        #expect(throws: TestSetError.self) { _ = try scanned("clips") }
    }

    /// A manifest may ask for one video under two prompts.
    @Test func aVideoMayBeTwoSamples() throws {
        try folder.video("a.mkv", greys: [1, 2])
        try folder.write("id,video,prompt\nA,a.mkv,a cat\nB,a.mkv,a bus\nC,a.mkv,a bus\n", to: "manifest.csv")
        #expect(try scanned().samples.map(\.prompt) == ["a cat", "a bus"])
    }

    @Test func everythingLeftOutIsCounted() throws {
        try folder.video("a.mkv", greys: [1, 2])
        try folder.write("a caption", to: "a.txt")
        try folder.write("x", to: "notes.txt")
        try folder.write("x", to: "sound.wav")
        try folder.write("x", to: ".b.mp4")
        try FileManager.default.createSymbolicLink(
            atPath: folder.path + "/gone.mp4", withDestinationPath: "nowhere.mp4")
        // A byte that is not UTF-8.
        let odd =
            Array((folder.path + "/b").utf8CString.dropLast()) + [CChar(bitPattern: 0xFF)]
            + Array(".mp4".utf8CString)
        close(open(odd, O_CREAT | O_WRONLY, 0o644))
        let counts = try scanned().counts
        #expect((counts.seen, counts.samples, counts.used) == (7, 1, 2))
        #expect(Set(counts.leftOut.map(\.reason)) == [.text, .other, .hidden, .missing, .misnamed])
        #expect(counts.unopened == 2)
        #expect(counts.leftOut.allSatisfy { $0.count == 1 })
    }

    @Test func linksAreFollowedAndLoopsEnd() throws {
        let files = FileManager.default
        let outside = try TemporaryFolder()
        try outside.video("b.mkv", greys: [3, 4])
        try folder.video("real/a.mkv", greys: [1, 2])
        try files.createSymbolicLink(atPath: folder.path + "/real/up", withDestinationPath: "..")
        try files.createSymbolicLink(atPath: folder.path + "/again", withDestinationPath: "real")
        try files.createSymbolicLink(atPath: folder.path + "/linked", withDestinationPath: outside.path)
        try files.createSymbolicLink(atPath: folder.path + "/latest.mkv", withDestinationPath: "real/a.mkv")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["linked/b", "real/a"])
        #expect(set.counts.leftOut.map(\.reason) == [.duplicate])
    }

    @Test func copiesOfOneVideoCountOnce() throws {
        try folder.video("Wan_1.mkv", greys: [1, 2, 3])
        try FileManager.default.copyItem(
            atPath: folder.path + "/Wan_1.mkv", toPath: folder.path + "/Wan_1-audio.mkv")
        try folder.video("Wan_1_upscaled.mkv", greys: [1, 2, 40])
        // Numbers tell seeds apart, whose videos may be equal.
        try folder.video("Wan_1-2.mkv", greys: [1, 2, 3])
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["Wan_1", "Wan_1-2", "Wan_1_upscaled"])
        #expect(set.counts.leftOut.map(\.reason) == [.duplicate])
        #expect(
            set.counts.notes.count == 1
                && set.counts.notes[0].contains("Wan_1-audio.mkv have the same frames"))
    }

    @Test func videosThatWereEncodedAgainAreToldAndCounted() throws {
        try folder.video("a.mkv", greys: [10, 90, 30])
        try folder.video("a-small.mkv", greys: [11, 89, 30])
        let set = try scanned()
        #expect(set.samples.count == 2)
        #expect(set.counts.notes.contains { $0.contains("a-small.mkv look the same but are both counted") })
    }

    @Test func aPictureBesideFramesIsNoneOfThem() throws {
        try frames("clip", (1...6).map { "000\($0).png" } + ["thumb.png"])
        try frames("other", (1...6).map { "000\($0).png" })
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["clip", "other"])
        #expect(set.counts.summary.hasSuffix("1 skipped: 1 image (clip/)"))
        #expect(try MediaDecoder().frames(at: folder.path + "/clip").count == 6)
    }

    /// As data sets for the FID have them.
    @Test func foldersOfSinglePicturesAreReadWhereNothingElseIs() throws {
        for name in ["cat", "dog"] { try frames(name, ["photo_a.png"]) }
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["cat", "dog"] && set.samples.map(\.category) == ["cat", "dog"])
        #expect(set.counts.notes.map { $0.hasPrefix("the images in each of 2 folders") } == [true])
    }

    @Test func picturesBesideVideosAreGuesses() throws {
        for name in ["a", "b", "sub/c"] { try folder.video("\(name).mkv", greys: [1, 2]) }
        try folder.image("a.png")
        try folder.image("b_first_frame.png")
        try folder.image("images/sub/c.png")
        let samples = try scanned().samples
        // Pictures that are called inputs go before others.
        #expect(samples.map(\.imageGuess) == [nil, .firstFrame, .firstFrame])
        #expect(samples.map { $0.image == nil } == [true, false, false])
        // Images that are given are the only ones.
        let named = try VideoSet(paths: [folder.path], images: folder.path + "/images").samples
        #expect(
            named.map { $0.image == nil } == [true, true, false] && named.allSatisfy { $0.imageGuess == nil })
        let none = try VideoSet(paths: [folder.path], images: VideoSet.noImages).samples
        #expect(none.allSatisfy { $0.image == nil })
    }

    @Test func arraysOfSeveralVideosAreSeveral() throws {
        // Two videos of two frames of 2×2 pixels.
        let header = "{'descr': '|u1', 'fortran_order': False, 'shape': (2, 2, 8, 8, 3), }"
        let padded = header + String(repeating: " ", count: 117 - header.utf8.count) + "\n"
        try folder.write(
            [0x93] + Array("NUMPY".utf8) + [1, 0, 118, 0] + Array(padded.utf8)
                + [UInt8](repeating: 9, count: 2 * 2 * 8 * 8 * 3), to: "batch.npy")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["batch#0", "batch#1"])
        #expect(
            try VideoSet(paths: [folder.path + "/batch.npy"]).samples.map(\.id) == ["batch#0", "batch#1"])
        #expect((set.counts.seen, set.counts.used, set.counts.samples) == (1, 1, 2))
    }

    @Test func realClipsBesideGeneratedVideosAreNotAmongThem() throws {
        for name in ["generated/a", "generated/b", "gt/a", "gt/b"] {
            try folder.video("\(name).mkv", greys: [1, 2])
        }
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["generated/a", "generated/b"])
        #expect((set.counts.seen, set.counts.used, set.counts.samples) == (4, 2, 2))
        #expect(set.counts.leftOut.map(\.reason) == [.real] && set.counts.leftOut[0].paths == ["gt/"])
        #expect(try scanned("gt").samples.map(\.id) == ["a", "b"])
        #expect(try VideoSet(references: [folder.path]).samples.count == 4)
    }

    @Test func aManifestLeavesTheRestOut() throws {
        for name in ["a", "b"] { try folder.video("train/\(name).mkv", greys: [1, 2]) }
        try folder.image("train/in.png")
        try folder.write(
            "video_file_name,image_file_name,text\r\na.mkv,in.png,\"first line\nsecond, with \"\"quotes\"\"\"\r\n",
            to: "train/metadata.csv")
        let set = try scanned()
        #expect(set.samples.map(\.id) == ["a"])
        #expect(set.samples[0].prompt == "first line\nsecond, with \"quotes\"")
        #expect(set.samples[0].image == folder.path + "/train/in.png" && set.samples[0].imageGuess == nil)
        #expect(set.counts.leftOut.map(\.reason) == [.unlisted])
    }
}
