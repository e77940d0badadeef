import Foundation
import I2VBenchKit
import Media
import Planning
import Store
import StoredWork
import TestSupport
import Testing

@Suite("One clip is one sample, wherever the project lies", .slow)
struct TestSetSampleTests {
    private let model: PerfectModel
    private let scenes = PerfectModel.scenes
    private let options = "--generator still --frames 2 --width 32 --height 32 --metrics flicker"

    init() throws { model = try PerfectModel() }

    @discardableResult
    private func run(_ command: String, status: Int32 = 0) throws -> ChildProcess {
        try model.project.run(command.components(separatedBy: " "), status: status)
    }

    private func samples(of testSet: String, in folder: String = "runs/out") throws -> [SampleRecord] {
        try run("sweep \(testSet) \(options) --out \(folder)")
        let store = try Store(path: model.project.path("\(folder)/store.sqlite"), access: .readOnly)
        return try store.samples(run: #require(store.runsByRequest().first))
    }

    private func write(_ image: RGBImage, to file: String) throws {
        try model.project.write(Data(PNGWriter.encode(image)), to: file)
    }

    @Test(.withReports) func resultsAreNoSamples() throws {
        let before = try samples(of: "real")
        let refusal = try run("score runs/out --metrics psnr", status: 65).errors
        try run(String(#require(refusal.firstMatch(of: #/: i2vbench (.*)/#)).1))
        let store = try Store(path: model.project.path("runs/out/store.sqlite"), access: .readOnly)
        #expect(try store.runs().count == 2)
        try model.project.move("runs/out", to: "real/earlier")
        #expect(try samples(of: "real").map(\.hash) == before.map(\.hash))
    }

    @Test func idsAndCategoriesAreTheSameInEveryCopy() throws {
        try write(scenes[0].frame(0), to: "data/cats/a.png")
        try write(scenes[1].frame(0), to: "data/dogs/b.png")
        try model.project.write(
            "image,prompt\ndata/cats/a.png,runs\ndata/cats/a.png,sits\ndata/dogs/b.png,digs",
            to: "lists/all.csv")
        let found = try samples(of: "lists/all.csv")
        #expect(found.map(\.id) == ["cats/a", "cats/a (2)", "b"])
        #expect(found.map(\.category) == ["cats", "cats", "dogs"])

        let formerID = model.project.path("data/cats/a")
        try model.project.write("id,image,prompt\n\(formerID),data/cats/a.png,runs", to: "former.csv")
        _ = try samples(of: "former.csv", in: "runs/old")
        #expect(try samples(of: "lists/all.csv", in: "runs/old")[0].id == formerID)
    }

    @Test(arguments: ["sweep", "ablate"]) func aFileWithAListForEachColumnIsATestSet(command: String) throws {
        for name in ["a", "b"] { try write(scenes[0].frame(0), to: "lists/\(name).png") }
        try model.project.write(
            "seeds: random\nprompts: [it runs, it sits]\nn_prompts: ['']\npath_to_first_frames: [a.png, b.png]",
            to: "lists/default.yaml")
        #expect(
            try run("\(command) lists/default.yaml --weights demo --metrics flicker --dry-run --verbose")
                .output
                .contains("it sits"))
    }

    @Test func aRepeatedClipThatATableAsksForIsRelated() throws {
        try write(scenes[0].frame(0), to: "set/fast/opening.png")
        try model.write((0..<3).map(scenes[0].frame), to: "set/fast/a_seed1.mkv")
        try model.write((0..<3).map(scenes[1].frame), to: "set/fast/a_seed2.mkv")
        try model.project.write("name,prompt\na,it runs\nopening,it runs", to: "set/fast/prompts.csv")
        #expect(try samples(of: "set").map(\.id) == ["fast/a_seed1", "fast/a_seed2", "fast/opening"])
        let store = try Store(path: model.project.path("runs/out/store.sqlite"), access: .readOnly)
        let groups =
            try store.run(#require(store.runsByRequest().first)).decodedPlan().inputs.declaredGroups ?? [:]
        #expect(groups["fast/opening"] != nil)
        #expect(groups["fast/opening"] == groups["fast/a_seed1"])
    }

    @Test func anEditRedoesOnlyItsSampleAndMergeNamesIt() throws {
        try model.project.write(
            "test_sets: [real]\nmodels: [{model: still, options: {frames: 2, width: 32, height: 32}}]\nmetrics: [flicker]\nreal_clips: true",
            to: "plan.yaml")
        func files() throws -> Set<String> {
            try run("sweep plan.yaml --out runs/out")
            let store = try Store(path: model.project.path("runs/out/store.sqlite"), access: .readOnly)
            return Set(try store.videos(run: #require(store.runsByRequest().first)).compactMap(\.file?.path))
        }
        let before = try files()
        try run("sweep plan.yaml --shard 1/1 --out runs/parts")

        // The first frame stays, and with it the control's video.
        try model.write([0, 9, 18].map { scenes[0].frame($0) }, to: "real/\(scenes[0].id).mkv")
        #expect(try files().subtracting(before).count == 1)
        #expect(
            try run("merge plan.yaml runs/parts --out runs/all", status: 65).errors.contains(
                "\(scenes[0].id).mkv"))
    }

    @Test func theAdviceMakesOneSampleOfAClip() throws {
        for number in 0..<4 { try write(scenes[0].frame(number), to: "frames/bear/000\(number).png") }
        let ofFrames = try run("sweep frames \(options)", status: 65).errors
        let pattern = try #require(ofFrames.firstMatch(of: #/give '(.*?)' as the test set/#)).1
        // The project's path has spaces, at which commands are split here.
        let relative = try #require(pattern.firstMatch(of: #/frames/.*/#)).output
        #expect(try samples(of: String(relative)).map(\.id) == ["bear"])

        let clips = try samples(of: "real").map(\.id)
        try write(scenes[0].frame(0), to: "real/stills/opening.png")
        let ofClips = try run("sweep real \(options)", status: 65).errors
        let exclusion = try #require(ofClips.firstMatch(of: #/--exclude '(.*?)'/#)).1
        #expect(try samples(of: "real --exclude \(exclusion)", in: "runs/clips").map(\.id) == clips)
        let table = try #require(ofClips.firstMatch(of: #/header “(.*?)” and rows such as “(.*?)”/#))
        try model.project.write("\(table.1)\n\(table.2)", to: "list.csv")
        #expect(try samples(of: "list.csv", in: "runs/listed").count == 1)
    }
}
