import Foundation
import Statistics
import Store
import TestSupport
import Testing

/// The rule: after any commands and edits, `report.json` equals that of a fresh folder, and nothing with unchanged inputs is
/// computed twice. A history makes every kind of edit once, in an order that its seed decides.
@Suite("Random histories give the numbers of a fresh store", .slow, .withReports)
struct RandomHistoryTests {
    @Test func ofScoring() throws { try ScoringHistory(seed: 1).play() }

    @Test(arguments: 2...3)
    func ofScoringInOtherOrders(seed: UInt64) throws { try ScoringHistory(seed: seed).play() }

    @Test(arguments: 1...2)
    func ofSweeps(seed: UInt64) throws { try SweepHistory(seed: seed).play() }
}

private let flicker = "temporal_flickering"
private let fid = "fid@inception-2015"

/// Two folders of videos, scored into one results folder with a few metrics at a time.
private final class ScoringHistory {
    enum Edit: CaseIterable {
        case replaceVideo, exchangeVideos, exchangeReferences, changePrompt, reverseModels, moveProject
        case addSample, conditioningFrames, crop, stopEarly
    }

    private struct JudgeRequest: Hashable {
        var video: Data
        var sample: String
        var prompt: String?
    }

    private static let judge = "judge@external"
    private static let metrics = [flicker, "psnr", judge, fid]
    /// Early stopping first looks at the scores after this many samples.
    private static let firstLook = 8

    private let project: Project
    private var random: SplitMix64
    private var prompts: [String: String] = [:]
    private var models = ["A", "B"]
    private var frameOptions: [String] = []
    private var judged: Set<JudgeRequest> = []

    init(seed: UInt64) throws {
        project = try Project()
        random = SplitMix64(seed: seed)
        try project.write(Project.judge, to: "judge.py")
        for _ in 0...Self.firstLook { try addSample() }
    }

    func play() throws {
        var history: [Edit] = []
        try check(Self.metrics, after: history)
        for edit in Edit.allCases.shuffled(using: &random) {
            try apply(edit)
            history.append(edit)
            let count = Int.random(in: 1...2, using: &random)
            try check(Array(Self.metrics.shuffled(using: &random).prefix(count)), after: history)
        }
        // An edit must also reach the metrics that no later command happened to ask for.
        try check(Self.metrics, after: history, mayStop: false)
    }

    private func apply(_ edit: Edit) throws {
        let names = prompts.keys.sorted().shuffled(using: &random)
        switch edit {
        case .replaceVideo: try project.put("A/\(names[0]).npy", 1000)
        case .exchangeVideos: try project.exchange("A/\(names[0]).npy", "B/\(names[1]).npy")
        case .exchangeReferences: try project.exchange("real/\(names[0]).npy", "real/\(names[1]).npy")
        case .changePrompt: prompts[names[0]] = "a tree"
        case .reverseModels: models.reverse()
        case .moveProject: try project.relocate()
        case .addSample: try addSample()
        case .conditioningFrames: frameOptions += ["--conditioning-frames", "2"]
        case .crop: frameOptions += ["--crop", "left", "--reference-crop", "left"]
        case .stopEarly: break  // It holds for one command; see `check`.
        }
    }

    private func addSample() throws {
        let number = prompts.count
        prompts["v\(number)"] = "\(number) balls"
        for (index, folder) in ["A", "B", "real"].enumerated() {
            try project.put("\(folder)/v\(number).npy", 10 * number + index)
        }
    }

    private func check(_ chosen: [String], after history: [Edit], mayStop: Bool = true) throws {
        let context = Comment(rawValue: "\(chosen) after \(history)")
        let stops = mayStop && history.last == .stopEarly
        // Distribution metrics cannot stop early, and this margin makes the models equivalent at the first look.
        let asked = stops ? [flicker] + chosen.filter { $0 != flicker && $0 != fid } : chosen
        let stopping = stops ? ["--until-decided", flicker, "--margin", "1000%"] : []
        let rows = prompts.map { "\($0),\($1)\n" }.sorted()
        try project.write("name,prompt\n" + rows.joined(), to: "prompts.csv")
        let words = ["score"] + models + ["--prompts", "prompts.csv", "--reference", "real"] + frameOptions

        let found = try project.evaluate(words + stopping, Self.argument(for: asked))
        let requests = asked.contains(Self.judge) ? try judgeRequests(in: found) : []
        #expect(project.takeCalls() == requests.subtracting(judged).count, context)
        judged.formUnion(requests)

        #expect(found.metrics == asked, context)
        #expect(found.metrics.allSatisfy { !found.numbers($0).isEmpty }, context)
        let freshFolder = "fresh/\(UUID().uuidString)/out"
        try project.evaluate(words + stopping, Self.argument(for: asked), out: freshFolder)
        _ = project.takeCalls()
        #expect(try project.differences(between: "out", and: freshFolder) == [], context)
    }

    private static func argument(for metrics: [String]) -> String {
        metrics.map { $0 == judge ? "judge.py" : $0 }.joined(separator: ",")
    }

    /// The judge opens the files itself, so frame options are no part of its requests.
    private func judgeRequests(in results: Project.Printed) throws -> Set<JudgeRequest> {
        var requests: Set<JudgeRequest> = []
        for model in models {
            for sample in results.values(Self.judge, of: model).keys {
                let video = try Data(contentsOf: URL(fileURLWithPath: project.path("\(model)/\(sample).npy")))
                requests.insert(JudgeRequest(video: video, sample: sample, prompt: prompts[sample]))
            }
        }
        return requests
    }
}

/// A plan with two custom generators. After each edit it runs in one piece, or in shards that are merged into the same
/// results folder. The files of its paper must equal those of a fresh folder, too.
///
/// A new kind of edit needs a case in `Edit` and in `apply`. If it adds variants, `plan` and `variants` name them.
private final class SweepHistory {
    enum Edit: CaseIterable {
        case addSeed, addSample, changePrompt, replaceCheckpoint, replaceReference, conditioningFrames
        case addLevel, editModule, editLoadedModule, editDuringSweep, crashingSamples, trial, removeMetric
        case editReadFile, addOptionalFile
    }

    /// What a generated video depends on.
    private struct Video: Hashable {
        var variant: String
        var seed: Int
        var sample: String
        var prompt: String
    }

    private let project: Project
    private var metrics = [flicker, "psnr", fid, "ssim"]
    private var random: SplitMix64
    private var prompts: [String: String] = [:]
    private var seeds = [0]
    private var checkpoint = "first"
    private var conditioningFrames = 1
    /// The checkpoints of the model `old`; several are a factor.
    private var levels = ["old"]
    /// The values in the module that the script imports, and in the one that it imports for its first video.
    private var modules = ["net": 0, "decoder": 0]
    /// What the script reads without any option naming it. It looks for `local.json` too.
    private var readFiles = ["config.json": "1"]
    /// The videos in the results folder. Shards do not look there.
    private var merged: Set<Video> = []

    private var plan: String {
        """
        test_sets: [{ test_set: samples.csv, name: mine }]
        models:
          - { model: model.py, name: new, options: { ckpt: new.ckpt } }
          - { model: model.py, name: old, options: { ckpt: \(levels.count > 1 ? "\(levels.map { $0 + ".ckpt" })" : "old.ckpt") } }
        seeds: \(seeds)
        metrics: [\(metrics.joined(separator: ", "))]
        weights: demo
        conditioning_frames: \(conditioningFrames)
        paper: { folder: paper, formats: [latex, html, json], tables: [main, { table: summary, style: full }], figures: [frames] }
        """
    }

    /// A text for each variant of the plan, which changes whenever its videos do.
    private var variants: [String] {
        ([checkpoint] + levels).map {
            "\($0) \(modules.sorted { $0.key < $1.key }) \(readFiles.values.sorted())"
        }
    }

    /// It runs the code in `fault.txt` before each video, if there is any. Like a package, that is no part of it.
    private static let model = Project.generator.replacing("import random", with: "import os, random, net")
        .replacing("{request['seed']}", with: "{request['seed']} {net.VALUE} {decoder.VALUE} {read}")
        .replacing(
            "def make(request):",
            with: """
                def make(request):
                    import decoder
                    read = [open(name).read() for name in ("config.json", "local.json") if os.path.exists(name)]
                    print(os.getpid(), file=open("log.json", "a"))
                    open("log.json").read()
                    if os.path.exists("site-packages/fault.txt"): exec(open("site-packages/fault.txt").read())
                """)

    private var videos: Set<Video> {
        var videos: Set<Video> = []
        for variant in variants {
            for seed in seeds {
                for (sample, prompt) in prompts {
                    videos.insert(Video(variant: variant, seed: seed, sample: sample, prompt: prompt))
                }
            }
        }
        return videos
    }

    init(seed: UInt64) throws {
        project = try Project()
        random = SplitMix64(seed: seed)
        try project.write(Self.model, to: "model.py")
        try project.write("old", to: "old.ckpt")
        for _ in 0..<2 { try addSample() }
    }

    func play() throws {
        var history: [Edit] = []
        var isSharded = Bool.random(using: &random)
        try check(isSharded: isSharded, after: history)
        for edit in Edit.allCases.shuffled(using: &random) {
            try apply(edit)
            history.append(edit)
            isSharded.toggle()
            try check(isSharded: isSharded, after: history)
        }
    }

    private func apply(_ edit: Edit) throws {
        let name = try #require(prompts.keys.sorted().randomElement(using: &random))
        switch edit {
        case .addSeed: seeds.append(seeds.count)
        case .addSample: try addSample()
        case .changePrompt: prompts[name] = "a tree"
        case .replaceCheckpoint: checkpoint = "second"
        case .replaceReference: try project.put("real/\(name).npy", 1000)
        case .conditioningFrames: conditioningFrames = 2
        case .removeMetric: metrics.removeLast()
        case .trial:
            try run("sweep", ["--metrics", "subject_consistency", "--limit", "1", "--no-report"], out: "out")
        case .addLevel:
            levels.append("older")
            try project.write("older", to: "older.ckpt")
        case .editReadFile: readFiles["config.json"] = "2"
        case .addOptionalFile: readFiles["local.json"] = "3"
        case .editModule: modules["net"] = 1
        case .editLoadedModule: modules["decoder"] = 1
        case .editDuringSweep:
            // The files are written again before the next command, as by a user who undoes the edit.
            checkpoint = "trained"
            let file = try #require(["new.ckpt", "net.py", "decoder.py"].randomElement(using: &random))
            try addSample()
            try sweep(withFault: "open('\(file)', 'w').write('VALUE = 9')")
        case .crashingSamples:
            try addSample()
            try addSample()
            try sweep(withFault: "if request['prompt'] == '\(prompts.count - 1) balls': os._exit(1)")
        }
    }

    /// A sweep that cannot finish. Whatever it stores has to be right, which the next check shows.
    private func sweep(withFault fault: String) throws {
        try writeInputs()
        try project.write(fault, to: "site-packages/fault.txt")
        try project.run(["sweep", "plan.yaml", "--out", "out", "--threads", "1"], status: 2)
        try FileManager.default.removeItem(atPath: project.path("site-packages/fault.txt"))
        _ = project.takeCalls()
        let stored = try Store(path: project.path("out/store.sqlite"), access: .readOnly)
        let run = try #require(try stored.lastExperiment()?.testSets[0].run)
        for video in try stored.videos(run: run) where video.status == .finished {
            let prompt = try #require(prompts[video.sample])
            merged.insert(
                Video(
                    variant: variants[video.variantIndex], seed: video.seed, sample: video.sample,
                    prompt: prompt))
        }
    }

    private func writeInputs() throws {
        let rows = prompts.map { "\($0),images/\($0).png,\($1),real/\($0).npy\n" }.sorted()
        try project.write("id,image,prompt,reference\n" + rows.joined(), to: "samples.csv")
        try project.write(checkpoint, to: "new.ckpt")
        for (name, value) in modules { try project.write("VALUE = \(value)", to: "\(name).py") }
        for (name, text) in readFiles { try project.write(text, to: name) }
        // Files that are unread or written change before every command, and must never cost a video.
        for name in ["optimizer.bin", "train.yaml", "log.json"] {
            try project.write(UUID().uuidString, to: name)
        }
        try project.write(plan, to: "plan.yaml")
    }

    private func addSample() throws {
        let number = prompts.count
        prompts["v\(number)"] = "\(number) balls"
        try project.put("images/v\(number).png", 10 * number)
        try project.put("real/v\(number).npy", 10 * number + 1)
    }

    private func check(isSharded: Bool, after history: [Edit]) throws {
        let context = Comment(rawValue: "\(isSharded ? "in shards" : "in one piece") after \(history)")
        try writeInputs()

        if isSharded {
            let shards = (1...2).map { "shards/\(history.count)/\($0)" }
            for (index, folder) in shards.enumerated() {
                try run("sweep", ["--shard", "\(index + 1)/\(shards.count)"], out: folder)
            }
            try run("merge", shards, out: "out")
            #expect(project.takeCalls() == videos.count, context)
        } else {
            try run("sweep", out: "out")
            #expect(project.takeCalls() == videos.subtracting(merged).count, context)
        }
        merged.formUnion(videos)

        let freshFolder = "fresh/\(history.count)/out"
        try project.move("paper", to: "kept-paper")
        try run("sweep", out: freshFolder)
        try project.move("paper", to: "\(freshFolder)/paper")
        try project.move("kept-paper", to: "paper")
        let differences = try ChildProcess.run([
            "/usr/bin/env", "diff", "-r", project.path("paper"), project.path("\(freshFolder)/paper"),
        ])
        #expect(differences.status == 0, "\(context): \(differences.output)")
        #expect(project.takeCalls() == videos.count, context)
        let found = try project.printed(["show", "out"])
        let fresh = try project.printed(["show", freshFolder])
        #expect(found.metrics == metrics, context)
        // The hash covers the files that a script was known to read when the command began.
        let changed = try project.differences(between: "out", and: freshFolder)
        #expect(changed.filter { !$0.contains("provenance.plan_hash") } == [], context)
        for metric in metrics {
            #expect(found.numbers(metric).count == (metric == fid ? variants.count : videos.count), context)
            #expect(found.numbers(metric) == fresh.numbers(metric), "\(metric): \(context)")
        }
    }

    private func run(_ command: String, _ more: [String] = [], out: String) throws {
        try project.run([command, "plan.yaml"] + more + ["--out", out, "--threads", "1"])
    }
}

extension Project {
    /// The places in which the `report.json` of two folders differ, apart from times and from the names of experiments.
    fileprivate func differences(between one: String, and other: String) throws -> [String] {
        let ignored: Set = ["date", "run", "reference", "experiment", "command", "costs", "scoring_stages"]
        func leaves(of value: Any, at path: String) -> [String] {
            if let object = value as? [String: Any] {
                let fields = object.filter { !ignored.contains($0.key) }
                return fields.flatMap { leaves(of: $0.value, at: "\(path).\($0.key)") }
            }
            guard let list = value as? [Any] else { return ["\(path): \(value)"] }
            return list.enumerated().flatMap { leaves(of: $0.element, at: "\(path)[\($0.offset)]") }
        }
        let reports = try [one, other].map { folder in
            let json = try JSONSerialization.jsonObject(with: Data(text("\(folder)/report.json").utf8))
            return Set(leaves(of: json, at: ""))
        }
        return Array(reports[0].symmetricDifference(reports[1]).sorted().prefix(10))
    }

    fileprivate func exchange(_ one: String, _ other: String) throws {
        try move(one, to: "spare")
        try move(other, to: one)
        try move("spare", to: other)
    }
}

extension Project.Printed {
    /// The scores of videos, or for a distribution metric the value of each model.
    fileprivate func numbers(_ metric: String) -> [String: Double] {
        var numbers = values(metric)
        for set in content.setValues ?? [] where set.metric == metric { numbers[set.variant] = set.value }
        return numbers
    }
}
