import Foundation
import GRDB
import SharedCases
import TestSupport
import Testing

@Suite("Finished work of the other results folders", .slow)
struct NeighbourTests {
    private let script: ScriptProject
    private let options = "--model model.py --metrics flicker"

    private var project: Project { script.project }

    init() throws {
        script = try ScriptProject(samples: 2)
        try script.writeModel(
            fields: "restart=['ckpt'], components={'Memory': 'no-memory'}",
            options: #""no-memory": {"type": "flag"}"#)
    }

    private func calls(_ command: String) throws -> Int { try script.run("\(command) \(options)").calls }

    private func scores(in folder: String) throws -> [String] {
        try script.column(
            "SELECT variant || sample || seed || metric || value FROM current_scores ORDER BY 1", in: folder)
    }

    /// The name, size and time of everything in a folder, and of the folder itself.
    private func state(of folder: String) throws -> [String] {
        let root = project.path(folder)
        return try ([""] + FileManager.default.subpathsOfDirectory(atPath: root)).sorted().map { name in
            let facts = try FileManager.default.attributesOfItem(atPath: "\(root)/\(name)")
            let date = try #require(facts[.modificationDate] as? Date)
            return
                "\(name) \(facts[.size] ?? "") \(facts[.referenceCount] ?? "") \(date.timeIntervalSince1970)"
        }
    }

    @Test func anAblationTakesTheFullModelFromTheSweep() throws {
        #expect(try calls("sweep A") == 2)
        let before = try state(of: "runs/A")

        struct Estimate: Decodable { var missing_videos: Int }
        let dryRun = try project.run("ablate A \(options) --dry-run --json".components(separatedBy: " "))
        #expect(try JSONDecoder().decode(Estimate.self, from: Data(dryRun.output.utf8)).missing_videos == 2)

        let ablation = try script.run("ablate A \(options)")
        #expect(ablation.calls == 2)
        #expect(ablation.messages.contains("2 videos and 2 scores from runs/A"))
        #expect(try state(of: "runs/A") == before)

        let times = "SELECT seconds FROM timing WHERE stage = 'generate.write'"
        let original: [Double] = try script.column(times, in: "runs/A")
        #expect(original.count == 2)
        #expect(try Set(script.column(times, in: "runs/A-ablation") as [Double]).isSuperset(of: original))

        try FileManager.default.removeItem(atPath: project.path("runs/A"))
        #expect(try calls("ablate A") == 0)
        #expect(try calls("ablate A --out fresh") == 4)
        #expect(try scores(in: "runs/A-ablation") == scores(in: "fresh"))
    }

    @Test func plansAndRenamedDataGenerateNothingAgain() throws {
        #expect(try calls("sweep A") == 2)
        #expect(try calls("sweep plan.yaml --seeds 0,1") == 2)

        try project.move("A", to: "B")
        try project.relocate()
        #expect(try calls("sweep B --seeds 0,1") == 0)
        #expect(try scores(in: "runs/B") == scores(in: "runs/plan"))
    }

    @Test(arguments: ["--out runs/other", "--recompute"])
    func freshVideosCanBeAskedFor(option: String) throws {
        #expect(try calls("sweep A") == 2)
        #expect(try calls("sweep plan.yaml \(option)") == 2)
    }

    /// Keys name only the script, so two folders can give one key to different helpers or checkpoints.
    @Test(arguments: ["net.py", "../library/plugin.py", "a.ckpt"])
    func videosOfOtherFilesAreNotTaken(file: String) throws {
        #expect(try calls("sweep A") == 2)
        try script.append("VALUE = 2", to: file)
        #expect(try calls("sweep plan.yaml") == 2)
        #expect(try scores(in: "runs/plan") != scores(in: "runs/A"))
    }

    @Test func videosAfterAnEditAreTakenWithTheirFiles() throws {
        #expect(try calls("sweep A") == 2)
        try script.append("VALUE = 2", to: "../library/plugin.py")
        #expect(try calls("sweep A") == 2)
        #expect(try calls("sweep plan.yaml") == 0)
        #expect(try scores(in: "runs/plan") == scores(in: "runs/A"))

        // The new folder has never run the model, and still knows what it reads.
        try FileManager.default.removeItem(atPath: project.path("runs/A"))
        try script.append("VALUE = 3", to: "../library/plugin.py")
        #expect(try calls("sweep plan.yaml") == 2)
    }

    @Test func scoresOfAnEditedJudgeAreNotTaken() throws {
        try script.writeJudge()
        #expect(try script.run("sweep A --model model.py --metrics judge.py").calls == 4)
        #expect(try script.run("sweep A --model model.py --metrics judge.py").calls == 0)

        try project.write("VALUE = 2\n", to: "scale.py")
        #expect(try script.run("sweep plan.yaml --metrics judge.py").calls == 2)
        #expect(try script.column("SELECT value FROM current_scores", in: "runs/plan") == [2.0, 2.0])
    }

    @Test func aDeletedVideoComesBackFromANeighbour() throws {
        #expect(try calls("sweep A") == 2)
        #expect(try calls("sweep plan.yaml") == 0)
        try FileManager.default.removeItem(atPath: project.path("runs/A/videos"))
        #expect(try calls("sweep A") == 0)
    }

    @Test(arguments: ["damaged", "busy", "older", "killed"])
    func anUnreadableNeighbourIsLeftAlone(kind: String) throws {
        #expect(try calls("sweep A") == 2)
        let database = try DatabaseQueue(path: project.path("runs/A/store.sqlite"))
        switch kind {
        case "damaged":
            try project.write(String(repeating: "no database ", count: 400), to: "runs/A/store.sqlite")
        case "older": try database.writeWithoutTransaction { try $0.execute(sql: "PRAGMA user_version = 6") }
        case "killed": try project.write("", to: "runs/A/store.sqlite-journal")
        default: break
        }

        try database.writeWithoutTransaction { connection in
            if kind == "busy" { try connection.execute(sql: "BEGIN EXCLUSIVE") }
            let before = try state(of: "runs/A")
            let sweep = try script.run("sweep plan.yaml \(options)")
            #expect(sweep.calls == 2)
            #expect(sweep.messages.contains("runs/A ("))
            #expect(try state(of: "runs/A") == before)
            if kind == "busy" { try connection.execute(sql: "ROLLBACK") }
        }
    }

    @Test func commandsThatStartTogetherKeepTheirFolders() async throws {
        let names = ["x", "y", "z"]
        for (number, name) in names.enumerated() {
            try project.put("\(name)/test/0.png", 10 + number)
            try project.write("scene \(number)", to: "\(name)/test/0.txt")
        }
        let folder = project.path("")
        let commands = names.map { "sweep \($0)/test \(options)".components(separatedBy: " ") }
        try await withThrowingTaskGroup(of: Int32.self) { group in
            for words in commands { group.addTask { try Tool.run(words, in: folder).status } }
            for try await status in group { #expect(status == 0) }
        }
        #expect(project.takeCalls() == 3)

        // The others must not move into the number that has become free.
        let first = try project.text("runs/test/inputs.txt")
        try FileManager.default.removeItem(atPath: project.path("runs/test"))
        for name in names where !first.hasPrefix(name) {
            #expect(try calls("sweep \(name)/test --recompute") == 0)
        }
        #expect(
            try FileManager.default.contentsOfDirectory(atPath: project.path("runs")).sorted() == [
                "test-2", "test-3",
            ])
    }
}
