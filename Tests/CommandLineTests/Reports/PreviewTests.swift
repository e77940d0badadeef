import Foundation
import Hashing
import I2VBenchKit
import Media
import Store
import Tensor
import TestSupport
import Testing

@Suite("Previews for browsers", .slow, .withReports)
struct PreviewTests {
    private let project: Project

    init() throws { project = try Project() }

    /// Has FFmpeg write ten frames that are larger than an encoded preview, and returns the path of their preview.
    private func preview(of name: String, options: String) throws -> String {
        let command = "/usr/bin/env ffmpeg -v error -f lavfi -i testsrc2=s=800x64:r=8 -frames:v 10 \(options)"
        let made = try ChildProcess.run(command.components(separatedBy: " ") + [project.path(name)])
        try #require(made.status == 0, "\(made.errors)")
        let path = project.path("preview.mp4")
        try VideoPreview.write(of: project.path(name), to: path, frameRate: FrameRate(8))
        return path
    }

    private func frames(_ path: String) throws -> [VideoFrame] {
        let reader = try VideoReader(path: path)
        var frames: [VideoFrame] = []
        while let frame = try reader.nextFrame() { frames.append(frame) }
        return frames
    }

    private static let times: [Double?] = (0..<10).map { Double($0) / 8 }

    @Test(
        .needs(.ffmpeg),
        arguments: [
            ("a.mov", "-c:v libx264"), ("a.mkv", "-c:v libx264"), ("a.ts", "-c:v libx264"),
            ("a.avi", "-c:v libx264 -bf 0"), ("a.mkv", "-c:v libvpx-vp9 -deadline realtime"),
        ])
    func playableStreamsAreCopied(name: String, options: String) throws {
        let copied = try frames(preview(of: name, options: options))
        let areEqual = try copied.map(\.image) == MediaDecoder().frames(at: project.path(name))
        #expect(areEqual)
        #expect(copied.map(\.seconds) == Self.times)
    }

    @Test(
        .needs(.ffmpeg),
        arguments: [
            ("a.mkv", "-c:v ffv1"), ("a.mov", "-c:v libx264 -pix_fmt yuv444p"),
            ("a.mkv", "-c:v libx264 -qp 0"),
            ("a.avi", "-c:v libx264 -bf 2"),
        ])
    func otherStreamsAreEncodedSmall(name: String, options: String) throws {
        let encoded = try frames(preview(of: name, options: options))
        #expect(encoded.map(\.seconds) == Self.times)
        for (frame, original) in try zip(encoded, frames(project.path(name))) {
            try #require(frame.image.width == 400)
            try #require(frame.image.height == 32)
            let expected = Resize.pilBilinear(original.image, width: 400, height: 32)
            #expect(frame.image.meanAbsoluteDifference(to: expected) < 10)
        }
    }

    @Test func aFolderOfOddFramesGivesTheSamePreviewOnAnyNumberOfThreads() throws {
        let workspace = try Workspace()
        let folder = try workspace.clip("frames", frames: 7, width: 33, height: 17)
        let paths = try [1, 3].map { threads in
            let path = workspace.path("\(threads).mp4")
            try Compute.$current.withValue(Compute(threads: threads)) {
                try VideoPreview.write(of: folder, to: path, frameRate: FrameRate(8))
            }
            return path
        }
        #expect(FileManager.default.contentsEqual(atPath: paths[0], andPath: paths[1]))
        #expect(try frames(paths[0]).map(\.image.width) == Array(repeating: 34, count: 7))
    }

    @Test(arguments: ["frames", "clip.mkv"]) func chosenFramesAreThoseOfTheWholeVideo(name: String) throws {
        let workspace = try Workspace()
        let path = try workspace.clip(name)
        let all = try MediaDecoder().frames(at: path)
        #expect(try VideoReader.frames(of: path, at: [5, 1, 1, 9]) { $0 } == [1: all[1], 5: all[5]])
    }

    @Test(arguments: [FrameRate(8), FrameRate(30000, 1001)])
    func theLengthOfMatroskaIsKnownBeforeDecoding(rate: FrameRate) throws {
        let frame = RGBImage(width: 16, height: 16, pixels: Array(repeating: 9, count: 16 * 16 * 3))
        let path = project.path("a.mkv")
        try VideoWriter.write(Array(repeating: frame, count: 81), to: path, frameRate: rate)
        let properties = try MediaDecoder().head(of: path).properties
        #expect(properties.declaredFrames == nil)
        #expect(properties.expectedFrames == 81)
    }

    /// Scores three arrays of each of two models.
    private func score() throws {
        for number in 0..<6 { try project.put("\(number < 3 ? "A" : "B")/v\(number % 3).npy", number) }
        try project.run(line: "score A B --metrics flicker --out out")
    }

    private func previews(in folder: String) throws -> [FileStamp?] {
        let path = project.path("\(folder)/assets/previews")
        return try FileManager.default.contentsOfDirectory(atPath: path).sorted().map {
            FileStamp(path: "\(path)/\($0)")
        }
    }

    private func report(to folder: String, by writer: ReportWriter = ReportWriter(formats: [.html])) throws {
        let run = try StoredRun(
            store: Store(path: project.path("out/store.sqlite"), access: .readOnly), run: 1)
        let joined = try JoinedReport(run, home: URL(fileURLWithPath: project.path("out")))
        try writer.write(joined, to: URL(fileURLWithPath: project.path(folder)))
    }

    @Test(.needs(.ffmpeg)) func theCodecAndTheCropDecideAboutAPreview() throws {
        try project.write("", to: "A/.keep")
        let codecs = ["plays": "libx264", "opencv": "mpeg4", "chroma": "libx264 -pix_fmt yuv444p"]
        for (name, codec) in codecs { _ = try preview(of: "A/\(name).mp4", options: "-c:v \(codec)") }
        func shown() throws -> [String] {
            try project.text("out/report.html").matches(of: #/"path":"([^"]+)"/#).map { String($0.1) }
        }
        try project.run(line: "score A --metrics flicker --out out")
        #expect(try shown().filter { !$0.hasPrefix("assets/previews/") } == ["../A/plays.mp4"])

        // The image of a figure is about 57 pt wide.
        try project.run(line: "report out --figure frames --out paper")
        let printed = try MediaDecoder().image(at: project.path("paper/frames/sample1-row1-frame-0.png"))
        #expect((230...245).contains(printed.width))

        try project.run(line: "score A --metrics flicker --crop 48x32+0+0 --out out")
        #expect(
            try shown().map { try MediaDecoder().image(at: project.path("out/" + $0)).width } == [48, 48, 48])
    }

    @Test func anInputImageHasTheWindowOfItsReferenceClip() throws {
        // A grey square between two white margins.
        let line = (0..<32).flatMap { [UInt8](repeating: (8..<24).contains($0) ? 90 : 255, count: 3) }
        try project.write(
            Project.arrayHeader(shape: "4, 16, 32, 3") + (0..<4 * 16).flatMap { _ in line }, to: "real/a.npy")
        let plan = """
            test_sets: [real]
            models: [{ model: still, options: { width: 16, height: 16, frames: 4 } }]
            metrics: [flicker]
            paper: { folder: paper, figures: [frames] }
            """
        try project.write(plan, to: "plan.yaml")
        try project.run(line: "sweep plan.yaml --out out")

        let inGallery = try #require(
            try project.text("out/report.html").firstMatch(of: #/"input":"([^"]+)"/#))
        for file in ["out/\(inGallery.1)", "paper/frames/sample1-row1-input.png"] {
            #expect(try Set(MediaDecoder().image(at: project.path(file)).pixels) == [90], "\(file)")
        }
    }

    @Test func aPreviewIsMadeOnceAndOnlyFromTheScoredFile() throws {
        try score()
        let first = try previews(in: "out")
        try project.put("A/v0.npy", 99)
        try report(to: "out")
        #expect(try previews(in: "out") == first)
        try report(to: "other")
        #expect(try previews(in: "other").count == 6)

        try FileManager.default.removeItem(atPath: project.path("out/assets/previews"))
        var warnings: [String] = []
        var writer = ReportWriter(formats: [.html])
        writer.note = { warnings.append($0.line) }
        try report(to: "out", by: writer)
        #expect(try previews(in: "out").count == 5)
        #expect(warnings.count { $0.contains("A/v0.npy") } == 1)
    }

    @Test func theBudgetKeepsWholeSamplesAndDoesNotLimitABundle() throws {
        try score()
        func omitted(in folder: String) throws -> Int? {
            let parts = try project.text("\(folder)/report.html").components(
                separatedBy: #"id="omitted-previews">"#)
            return parts.dropFirst().first.flatMap { Int($0.prefix(while: \.isNumber)) }
        }
        var writer = ReportWriter(formats: [.html])
        let pixelsOfVideo = 4 * 16 * 16
        writer.previewBudget.pixels = 5 * pixelsOfVideo
        try report(to: "pixels", by: writer)
        #expect(try previews(in: "pixels").count == 4)
        #expect(try omitted(in: "pixels") == 2)

        writer.previewBudget.samples = 1
        try report(to: "samples", by: writer)
        #expect(try omitted(in: "samples") == 4)

        writer.bundles = true
        try report(to: "bundle", by: writer)
        #expect(try previews(in: "bundle").count == 6)
        #expect(try omitted(in: "bundle") == nil)
    }
}
