import Foundation
import I2VBenchKit
import Media
import Statistics
import Store
import TestSupport
import Testing

@Suite("What a metric compares with, and what its tables say about that", .slow)
struct ClipCaveatTests {
    private let model: PerfectModel
    private let scenes = PerfectModel.scenes

    init() throws { model = try PerfectModel() }

    private func caveats(after command: String, status: Int32 = 0) throws -> [Caveat.Kind] {
        _ = try model.results("\(command) --out runs/out", status: status)
        let store = try Store(path: model.project.path("runs/out/store.sqlite"), access: .readOnly)
        return try StoredRun(store: store, run: #require(store.runsByRequest().first)).report().grid.caveats()
            .map(\.kind)
    }

    /// `list.csv` gives each real video one of its frames as the input image.
    private func listImages(ofFrame number: Int) throws {
        for scene in scenes {
            try model.project.write(Data(PNGWriter.encode(scene.frame(number))), to: "images/\(scene.id).png")
        }
        let rows = scenes.map { "\($0.id),images/\($0.id).png,real/\($0.id).mkv,\($0.id)\n" }
        try model.project.write("id,image,reference,prompt\n" + rows.joined(), to: "list.csv")
    }

    @Test func aControlFollowsItsOwnModel() throws {
        try model.writeScript(declaring: "frame_stride=3, width=32, height=32, frames=16, fps=8")
        try model.project.write(
            "test_sets: [real]\nmodels: [{model: consisti2v, options: {steps: 1, frames: 4}}, model.py, still, frozen/]\n"
                + "reference_stride: frozen=3\nlossless: true", to: "plan.yaml")
        let results = try model.results("sweep plan.yaml --metrics psnr --weights demo --limit 1")
        let control = try #require(results.aggregates.first { $0.variant.hasPrefix("still (32") })
        #expect(try control.summary.mean == results.summary("psnr", of: "frozen").mean)
    }

    @Test func aVideoThatIsCutAlreadyChangesNoOtherClip() throws {
        try model.write((0..<16).map { scenes[0].frame(3 * $0) }, to: "real/\(scenes[0].id).mkv")
        try model.writeScript(declaring: "frame_stride=3, frames=16")
        let run = "sweep real --generator model.py --lossless --metrics psnr"
        #expect(try model.results(run).summary("psnr", of: "perfect").mean == 100)
        #expect(try caveats(after: run).contains(.found(.assumedCut)))
    }

    @Test func aCutIsNotMentionedIfItsMetricsLackWeights() throws {
        try model.write((0..<16).map { scenes[0].frame(3 * $0) }, to: "real/\(scenes[0].id).mkv")
        try model.writeScript(declaring: "frame_stride=3, frames=16")
        for (weights, isMentioned) in [("demo", true), ("official", false)] {
            let command =
                "sweep real --generator model.py --metrics flicker,fid --offline --weights \(weights) --out \(weights)"
            let result = try Tool.run(
                command.split(separator: " ").map(String.init), in: model.project.path(""))
            #expect(result.output.contains("Temporal flickering"))
            #expect((result.output + result.errors).contains("--reference-stride") == isMentioned)
        }
    }

    @Test func equalNamesAloneLinkNoReference() throws {
        for scene in scenes {
            let frames = (0..<scene.length).map { scene.frame($0).pixels.map { 255 - $0 } }
            try model.write(
                frames.map { RGBImage(width: scene.width, height: scene.height, pixels: $0) },
                to: "others/\(scene.id).mkv")
        }
        let found = try caveats(
            after: "score perfect --reference others --limit 2 --metrics fid --weights demo")
        #expect(found.contains(.found(.separateReferences(videos: 3))))
        #expect(found.contains(.found(.otherReferenceSize(isOtherShape: true))))
        #expect(found.contains(.found(.subset(samples: 2, total: 3))))
    }

    @Test func clipsOfDifferentTimesGetNoVerdict() throws {
        let score =
            "score perfect frozen --reference real --reference-fps 24 --align time --metrics psnr --fps"
        #expect(try model.results("\(score) 8").comparisons?.count == 1)
        #expect(try model.results("\(score) perfect=8,frozen=24").comparisons?.isEmpty == true)
    }

    @Test func aModelsOptionReachesItsVariants() throws {
        try model.writeScript(declaring: "options={'steps': {'default': 1}}")
        try model.project.write(
            "test_sets: [real]\nmodels: [model.py]\noptions: {steps: [1, 2]}", to: "plan.yaml")
        let sweep = "sweep plan.yaml --metrics psnr --reference-stride"
        try model.project.run("\(sweep) prefect=3".components(separatedBy: " "), status: 64)
        #expect(!FileManager.default.fileExists(atPath: model.project.path("runs")))
        #expect(try Set(model.results("\(sweep) perfect=3").aggregates.map(\.summary.mean)) == [100])
    }

    @Test(arguments: [0, 1, 10]) func anInputImageFromAnotherFrame(number: Int) throws {
        try listImages(ofFrame: number)
        let run = "sweep list.csv --generator still --width 32 --height 32 --metrics psnr"
        let caveat = Caveat.Kind.found(.otherInputFrame(samples: 3))
        let preview = try model.project.run("\(run) --dry-run".components(separatedBy: " "))
        #expect(preview.output.contains("--reference-offset") == (number > 0))
        #expect(try caveats(after: run).contains(caveat) == (number > 0))
        #expect(try !caveats(after: "\(run) --reference-offset \(number)").contains(caveat))
    }

    @Test(arguments: [("set/images/%.png", "set/boxes/%.mkv"), ("set/%/first.png", "set/%/boxes.mkv")])
    func controlVideosAreNoRealVideos(image: String, video: String) throws {
        let box = RGBImage(
            width: 32, height: 32, pixels: (0..<32 * 32 * 3).map { $0 < 1500 && $0 % 96 < 48 ? 255 : 0 })
        for scene in scenes {
            let picture = Data(PNGWriter.encode(scene.frame(0)))
            try model.project.write(picture, to: image.replacing("%", with: scene.name))
            try model.write(Array(repeating: box, count: 16), to: video.replacing("%", with: scene.name))
            try model.write((0..<16).map(scene.frame), to: "truth/\(scene.name).mkv")
        }
        let run =
            "sweep set --steps 1 --frames 4 --width 32 --height 32 --weights demo --metrics flicker,psnr,fid"
        func scored(_ options: String) throws -> Int {
            Set(try model.results("\(run) \(options)").aggregates.map(\.metric)).count
        }
        try model.project.run(run.components(separatedBy: " "), status: 64)
        #expect(try scored("--reference-offset 0 --conditioning-frames 1") == 3)
        #expect(try scored("--reference truth") == 3)
        let unanswered = try model.results(
            run.replacing("flicker,psnr,fid", with: "flicker,fid"), status: 2)
        #expect(Set(unanswered.aggregates.map(\.metric)) == ["temporal_flickering"])
    }

    @Test func aQuestionThatSpreadsWithdrawsEarlierScores() throws {
        // Only the last half of the real videos has another rate than the script's, which states no stride.
        let scenes = (0..<6).map {
            PanningScene("s\($0)", width: 32, height: 32, length: 50, rate: $0 < 3 ? 8 : 30)
        }
        let model = try PerfectModel(scenes: scenes, stride: 1)
        try model.writeScript(declaring: "fps=8", folder: "(__import__('time').sleep(0.5) or 'perfect')")
        let run = "sweep real --generator model.py --lossless --metrics flicker,psnr"
        let first = try model.results(run, status: 2)
        #expect(try first.aggregates == model.results(run, status: 2).aggregates)
    }

    @Test func compressedVideosBesideLosslessOnes() throws {
        try model.project.write(
            "test_sets: [real]\nmodels: [consisti2v, perfect/]\noptions: {steps: 1, frames: 4}",
            to: "plan.yaml"
        )
        let sweep = "sweep plan.yaml --metrics flicker --weights demo --limit 1"
        func isWithheld(after command: String) throws -> Bool {
            try caveats(after: command).contains { caveat in
                if case .doubt(let doubt) = caveat { doubt.kind == .compression } else { false }
            }
        }
        let preview = try model.project.run("\(sweep) --dry-run".components(separatedBy: " "))
        #expect(preview.output.contains("--lossless"))
        #expect(try isWithheld(after: sweep))
        #expect(try !isWithheld(after: "\(sweep) --lossless"))
    }

    @Test func faultsOfTheFramesAndTheirClips() throws {
        for scene in scenes {
            try model.write((0..<16).map { scene.square(8 + $0 / 2 * 2) }, to: "perfect/\(scene.id).mkv")
        }
        let found = try caveats(
            after:
                "sweep real --generator model.py --reference-stride 1 --reference-offset 0 --metrics flicker,psnr"
        )
        #expect(
            found.contains {
                if case .doubt(let doubt) = $0 { doubt.kind.rawValue == "repeats" } else { false }
            })
        #expect(found.contains(.found(.otherStride(3))))
        #expect(found.contains(.found(.otherWindow(videos: 3, checked: 3))))
    }

    @Test func aCopyOfAnyWindowEqualsItsInputImage() throws {
        try listImages(ofFrame: 0)
        for scene in scenes {
            let strip = scene.frame(0).window(
                x: 0, y: (scene.height - scene.width / 2) / 2, width: scene.width, height: scene.width / 2)
            let stretched = Resize.pilBicubic(scene.frame(0), width: 32, height: 32)
            try model.write([strip, strip], to: "wide/\(scene.id).mkv")
            try model.write([stretched, stretched], to: "stretched/\(scene.id).mkv")
        }
        let results = try model.results(
            "score frozen wide stretched --images images --metrics isim_first --weights demo")
        for variant in ["frozen", "wide", "stretched"] {
            #expect(try results.summary("isim_first", of: variant).mean > 0.99999, "\(variant)")
        }
    }

    @Test(.withReports) func failedVideosAndMissingScoresAreCountedApart() throws {
        try FileManager.default.removeItem(atPath: model.project.path("perfect/\(scenes[0].id).mkv"))
        try model.write((0..<20).map(scenes[1].frame), to: "real/\(scenes[1].id).mkv")
        _ = try model.results(
            "sweep real --generator model.py --metrics flicker,psnr --out runs/out", status: 2)
        let page = try model.project.text("runs/out/report.md")
        #expect(page.contains("1 of 3 videos failed."))
        #expect(page.contains("1 other video lacks a score"))
    }
}
