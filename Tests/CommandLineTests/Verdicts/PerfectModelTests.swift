import Foundation
import Media
import SharedCases
import TestSupport
import Testing

@Suite("Every route gives a perfect model perfect scores", .slow)
struct PerfectModelTests {
    private let options = PerfectModel.options
    private let run = "sweep real --generator model.py --lossless \(PerfectModel.options)"

    private func writePlan(_ model: PerfectModel, variants: String, more: String = "") throws {
        try model.project.write(
            "test_sets: [real]\nmodels: [\(variants)]\nlossless: true\n\(more)", to: "plan.yaml")
    }

    @Test func anOptionReplacesTheModelsStrideAndSaysSo() throws {
        let model = try PerfectModel(stride: 2)
        try model.writeScript(declaring: "frame_stride=3")
        let results = try model.results(
            "sweep real --generator model.py --lossless --metrics psnr --reference-stride 2")
        #expect(try results.summary("psnr", of: "perfect").mean == 100)
        #expect(results.hasNote("stride 3"))
    }

    @Test func realVideosThatAreCutAlready() throws {
        let model = try PerfectModel()
        for scene in PerfectModel.scenes {
            try model.write((0..<16).map { scene.frame(3 * $0) }, to: "real/\(scene.id).mkv")
        }
        let command = "sweep real --generator model.py --lossless --metrics psnr"
        #expect(try model.results("\(command) --match-length").hasNote("--reference-stride 1"))

        try model.writeScript(declaring: "frame_stride=3, frames=16")
        #expect(try model.results(command).summary("psnr", of: "perfect").mean == 100)
    }

    @Test func aFolderDoesNotTakeTheStrideOfAnotherModel() throws {
        let model = try PerfectModel(stride: 2)
        try writePlan(
            model, variants: "consisti2v, perfect/, frozen/",
            more: "options: {steps: 1, frame-stride: 3, width: 32, height: 32}")
        let asked = try model.results("sweep plan.yaml \(options)", status: 2)
        #expect(!asked.aggregates.contains { $0.variant == "perfect" && $0.summary.count == 3 })
        try model.results("sweep plan.yaml \(options) --reference-stride perfect=2,frozen=2").expectPerfect()
    }

    @Test func anAddedModelChangesNoClipOfTheOthers() throws {
        let model = try PerfectModel()
        func changes(_ variants: String, strides: String) throws -> String {
            try writePlan(model, variants: variants)
            _ = try model.results("sweep plan.yaml --metrics psnr --reference-stride \(strides)")
            return try model.project.run(["runs", "runs/plan"]).output
        }
        _ = try changes("perfect/", strides: "3")
        #expect(
            try !changes("perfect/, frozen/", strides: "perfect=3,frozen=1").contains("other reference clips")
        )
        #expect(try changes("perfect/, frozen/", strides: "2").contains("other reference clips"))
    }

    @Test func finishedVideos() throws {
        let model = try PerfectModel()
        try model.results("score perfect frozen --reference real --reference-stride 3 \(options)")
            .expectPerfect()

        for name in ["perfect", "frozen"] {
            try model.project.run(["import", name, name, "--suite", "real", "--out", "out"])
        }
        try model.results(
            "sweep real --model out/systems/perfect.json,out/systems/frozen.json --reference-stride 3 --out out \(options)"
        )
        .expectPerfect()
    }

    @Test func shardsGiveTheSameScores() throws {
        let model = try PerfectModel()
        try writePlan(
            model, variants: "model.py, frozen/",
            more: "metrics: [fvd@i3d-tats, fid, psnr]\nweights: demo\nreference_stride: frozen=3")
        for shard in ["1/2", "2/2"] { try model.project.run(["sweep", "plan.yaml", "--shard", shard]) }
        let merged = try model.results("merge plan.yaml")
        try merged.expectPerfect()
        #expect(try merged.aggregates == model.results("sweep plan.yaml --out fresh/out").aggregates)
    }

    @Test("First frames show that a model stretches its input")
    func stretching() throws {
        let model = try PerfectModel()
        for scene in PerfectModel.scenes {
            let frames = (0..<16).map {
                RGBImage(
                    rounding: Resize.torchBicubicAntialias(scene.frame(3 * $0).tensor, height: 32, width: 32))
            }
            try model.write(frames, to: "perfect/\(scene.id).mkv")
        }
        try writePlan(model, variants: "model.py, frozen/", more: "reference_stride: frozen=3")
        let results = try model.results("sweep plan.yaml \(options)")
        try results.expectPerfect(psnr: 45)
        #expect(results.comparisons?.isEmpty == true)
        #expect(
            try model.results("sweep plan.yaml --reference-fit crop \(options)").hasNote(
                "--reference-fit stretch"))
    }

    @Test func framesAndPixelsOutsideTheClipChangeNoScore() throws {
        let model = try PerfectModel()
        // At another size, so that the clips are resized.
        for scene in PerfectModel.scenes {
            let frame = Resize.pilBicubic(scene.square(0), width: 24, height: 24)
            try model.write(Array(repeating: frame, count: 16), to: "perfect/\(scene.id).mkv")
        }
        let before = try model.results(run)
        for scene in PerfectModel.scenes {
            let frames = (0..<70).map { number in
                let isInClip = number.isMultiple(of: 3) && number < 46
                return Framing.centreCrop(
                    scene.square(isInClip ? number : 1), width: scene.width, height: scene.height)
            }
            try model.write(frames, to: "real/\(scene.id).mkv", rate: 60)
        }
        #expect(try model.results(run).aggregates == before.aggregates)
    }

    @Test func aShortClipIsLeftOutOfBothSets() throws {
        let model = try PerfectModel()
        let scene = PerfectModel.scenes[0]
        try model.write((0..<45).map(scene.frame), to: "real/\(scene.id).mkv")
        try writePlan(model, variants: "model.py, frozen/", more: "reference_stride: frozen=3")
        let preview = try model.project.run(["sweep", "plan.yaml", "--metrics", "psnr", "--dry-run"])
        #expect(
            preview.output.split(separator: "\n").contains {
                $0.hasPrefix("warning") && $0.contains(scene.id)
            })

        let results = try model.results("sweep plan.yaml \(options)", status: 2)
        try results.expectPerfect()
        #expect(try results.summary("fvd", of: "perfect").count == 2)
        #expect(results.hasNote(scene.name))
    }

    @Test func variantsOfDifferentStridesGetNoVerdict() throws {
        let model = try PerfectModel(stride: 2)
        try model.project.move("perfect", to: "2")
        for scene in PerfectModel.scenes { try model.writeAnswers(to: scene, as: scene.id, stride: 3) }
        try model.project.move("perfect", to: "3")
        try model.writeScript(
            declaring: "options={'frame_stride': {'type': 'integer'}}",
            folder: "str(request['options']['frame_stride'])")

        let results = try model.results(
            "sweep real --generator model.py --lossless --vary frame_stride=2,3 --metrics fid,psnr,flicker --weights demo"
        )
        let means = results.aggregates.filter { $0.metric == "psnr" && $0.category == nil }
        #expect(means.map(\.summary.mean) == [100, 100])
        #expect(results.comparisons?.map(\.metric) == ["temporal_flickering"])
    }

    @Test func eachFolderCanHaveItsStride() throws {
        let model = try PerfectModel(stride: 2)
        try model.project.move("perfect", to: "slow")
        for scene in PerfectModel.scenes { try model.writeAnswers(to: scene, as: scene.id, stride: 3) }
        let score = "score slow perfect frozen --reference-stride 3,slow=2 \(options) --reference"

        let results = try model.results("\(score) real")
        try results.expectPerfect()
        try results.expectPerfect("slow")

        try model.write((0..<20).map(PerfectModel.scenes[0].frame), to: "others/a.mkv")
        try model.project.run("\(score) others".components(separatedBy: " "), status: 64)
    }

    @Test("The column of real clips has the scores of a perfect model", arguments: ["perfect/", "model.py"])
    func columnOfRealClips(variantID: String) throws {
        let model = try PerfectModel()
        for scene in PerfectModel.scenes {
            try model.writeAnswers(to: scene, as: scene.id, first: 1, stride: 2)
        }
        try model.writeScript(declaring: "width=32, height=32, frames=16, fps=8, image_fit='crop'")
        try writePlan(model, variants: variantID, more: "real_clips: true")
        let sweep = "sweep plan.yaml --metrics flicker,psnr --reference-offset 1 --reference-stride"
        func flickering(_ results: PerfectModel.Results, of variant: String = "real clips") throws -> Double {
            try results.summary("temporal_flickering", of: variant).mean
        }

        let slower = try model.results("\(sweep) 1")
        let right = try model.results("\(sweep) 2")
        #expect(try flickering(right) == flickering(right, of: "perfect"))
        #expect(try flickering(slower) > flickering(right))
        // They would be compared with themselves.
        #expect(Set(right.aggregates.filter { $0.metric.hasPrefix("psnr") }.map(\.variant)) == ["perfect"])
        #expect(!right.hasNote("not comparable"))

        // The input image stays the same, so only the video's content can tell that the clip has changed.
        let scene = PerfectModel.scenes[0]
        try model.write(Array(repeating: scene.frame(0), count: 50), to: "real/\(scene.id).mkv")
        #expect(try flickering(model.results("\(sweep) 2")) > flickering(right))
    }

    @Test func theColumnOfRealClipsNeedsAKnownCut() throws {
        let model = try PerfectModel()
        try model.project.run("\(run) --real-clips".components(separatedBy: " "), status: 64)
        #expect(model.project.takeCalls() == 0)
    }

    @Test func aSeparateSetOfReferencesIsNotCut() throws {
        let model = try PerfectModel()
        #expect(try model.results("\(run) --reference perfect").summary("psnr", of: "perfect").mean == 100)

        for (index, scene) in PerfectModel.scenes.enumerated() {
            try model.write((0..<20).map(scene.frame), to: "others/\(index).mkv")
        }
        let results = try model.results(
            "sweep real --generator model.py --lossless --reference others --metrics fid --weights demo")
        #expect(results.hasNote("shape"))
        #expect(results.hasNote("20 frames"))
    }

    struct Layout: Sendable, CustomTestStringConvertible {
        var testSet: String
        var stride: Int
        var videos: [String]
        var annotations: [String: String]

        var testDescription: String { testSet }
    }

    private static let layouts = [
        Layout(
            testSet: "ucf-101", stride: 3,
            videos: ["UCF-101/Archery/v_Archery_g01_c01.avi", "UCF-101/Biking/v_Biking_g01_c01.avi"],
            annotations: [
                "ucfTrainTestlist/classInd.txt": "1 Archery\n2 Biking\n",
                "ucfTrainTestlist/trainlist01.txt": "Archery/v_Archery_g01_c01.avi 1\n",
                "ucfTrainTestlist/testlist01.txt": "Biking/v_Biking_g01_c01.avi\n",
            ]),
        Layout(
            testSet: "msr-vtt", stride: 3, videos: ["TestVideo/video7010.mp4", "TestVideo/video7011.mp4"],
            annotations: [
                "test_videodatainfo.json": """
                {"videos": [{"video_id": "video7010", "category": 1, "split": "test"},
                            {"video_id": "video7011", "category": 2, "split": "test"}],
                 "sentences": [{"video_id": "video7010", "caption": "a cat", "sen_id": 0},
                               {"video_id": "video7011", "caption": "a car", "sen_id": 1}]}
                """
            ]),
        Layout(
            testSet: "i2v-bench", stride: 3, videos: ["Pet/dog.mp4", "Food/cake.mp4"],
            annotations: [
                "annotation.csv": "video,category,caption\ndog.mp4,Pet,a dog\ncake.mp4,Food,a cake\n"
            ]),
    ]

    @Test(arguments: layouts)
    func publicDataset(_ layout: Layout) throws {
        let model = try PerfectModel(scenes: [])
        let project = model.project
        let scenes = [
            PanningScene(layout.videos[0], width: 288, height: 256, length: 53, rate: 25),
            PanningScene(layout.videos[1], width: 256, height: 272, length: 50, rate: 30),
        ]
        for scene in scenes {
            try model.write((0..<scene.length).map(scene.frame), to: "data/\(scene.id)", rate: scene.rate)
        }
        for (file, text) in layout.annotations { try project.write(text, to: "data/\(file)") }

        // The exported image is all that a model learns about where its clip starts.
        try project.run(["suite", "export", layout.testSet, "--data", "data", "-o", "inputs"])
        let files = try FileManager.default.subpathsOfDirectory(atPath: project.path("inputs"))
        for scene in scenes {
            let name = String(scene.name.dropLast(4))
            let file = try #require(files.first { $0.hasSuffix(".png") && $0.contains(name) })
            let input = try MediaDecoder().image(at: project.path("inputs/\(file)"))
            let first = try #require((0..<scene.length).first { scene.frame($0).pixels == input.pixels })
            try model.writeAnswers(to: scene, as: name, first: first, stride: layout.stride)
        }
        try project.write(
            "test_sets: [{test_set: \(layout.testSet), data: data}]\nmodels: [perfect/, frozen/]\n",
            to: "plan.yaml")
        let stride = layout.testSet == "i2v-bench" ? "--reference-stride \(layout.stride)" : ""
        try model.results("sweep plan.yaml \(options) \(stride)").expectPerfect()
    }
}
