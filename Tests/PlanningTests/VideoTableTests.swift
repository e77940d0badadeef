import Benchmarks
import Files
import Foundation
import Harness
import Media
import Statistics
import Testing

@Suite("The table of videos and their first frames")
struct VideoTableTests {
    private let outputs = Outputs()

    @Test func theAdvisedCommandKeepsTheOtherOptions() throws {
        try outputs.writeInputs()
        for sample in animals.indices { try outputs.video("a/ComfyUI_0000\(sample + 1)_", of: sample) }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(
                ["@a"], images: "@in", command: "i2vbench score --metrics flicker @a --images @in --out o")
        }
        let advised = outputs.full("i2vbench score @runs/videos-corrected.csv --metrics flicker --out o")
        #expect(error?.description.hasSuffix(advised) == true)
    }

    enum Evidence: CaseIterable { case otherModel, images, rows, testSet }

    @Test(arguments: Evidence.allCases, 0..<12)
    func anyDisorderGivesTheTruthOrATableOfIt(evidence: Evidence, seed: Int) throws {
        var random = SplitMix64(seed: UInt64(seed))
        var jobs = Array(animals.indices)
        if seed % 3 == 0 { jobs.shuffle(using: &random) }
        if seed % 4 < 2 { jobs.remove(at: random.index(below: jobs.count)) }
        if seed % 2 == 0 {
            jobs.insert(jobs[random.index(below: jobs.count)], at: random.index(below: jobs.count))
        }
        let form = ["#", "ComfyUI_0000#_", "video_#", "job#7"][random.index(below: 4)]
        let start = random.index(below: 2)
        try outputs.writeInputs { "\($0 + 1)" }
        for sample in animals.indices { try outputs.video("a/\(sample + 1)", of: sample) }
        for (counter, sample) in jobs.enumerated() {
            let barred = Outputs.picture(sample).window(x: 0, y: -8, width: 16, height: 32)
            try outputs.video(
                "b/" + form.replacing("#", with: "\(start + counter)"), of: sample,
                showing: seed % 5 == 0 ? barred : nil)
        }

        let testSet = evidence == .testSet ? "@list.csv" : nil
        do {
            let resolved = try outputs.resolve(
                ["@a", "@b"], prompts: evidence == .rows ? "@list.csv" : "@list.txt",
                images: evidence == .images ? "@in" : nil,
                testSet: testSet, metric: "clipsim")
            let isSound = resolved.plan.findings.wrongStarts == nil
            outputs.expectTruth(
                in: isSound
                    ? resolved : try outputs.resolve([outputs.offeredTable(resolved)], testSet: testSet))
        } catch let error as TestSetError {
            outputs.expectTruth(in: try outputs.resolve([outputs.advisedTable(error)], testSet: testSet))
        }
    }

    @Test(arguments: [
        ["a", "b", "c"], ["a/seed_1", "a/seed_2", "a/seed_3", "b/seed_1", "b/seed_2", "b/seed_3"],
    ])
    func theMajorityOfModelsAndSeedsDecidesThePrompts(folders: [String]) throws {
        try outputs.writeInputs()
        for (position, folder) in folders.enumerated() {
            let jobs = position % 3 == 0 ? [0, 1, 3, 4, 5, 6, 7, 2] : Array(animals.indices)
            for (counter, sample) in jobs.enumerated() {
                try outputs.video("\(folder)/\(counter)", of: sample)
            }
        }
        let models = folders.map { "@\($0.prefix(1))" }.uniqued()
        let resolved = try outputs.resolve(models, prompts: "@list.txt")
        outputs.expectTruth(in: try outputs.resolve([outputs.offeredTable(resolved)]))
    }

    @Test func promptsDoNotGoToTrainingSteps() throws {
        try outputs.writeInputs()
        for job in 0..<64 {
            try outputs.video("out/validation_step_\(job / 8 + 1)00_video_\(job % 8)", of: job % 8)
        }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(["@out"], prompts: "@list.txt", by: .order, metric: "clipsim")
        }
        let pattern = try #require(error?.description.firstMatch(of: #/pattern '([^']*)'/#)).1
        outputs.expectTruth(in: try outputs.resolve([String(pattern)], prompts: "@list.txt", by: .order))
    }

    @Test func aPlanFindsRowsByTheirImagesAndNamesTheirUnusedPrompts() throws {
        try outputs.writeInputs()
        for sample in animals.indices { try outputs.video("out/\(sample)", of: sample) }
        let rows = animals.indices.map { "out/\($0).npy,job\($0),in/\(animals[$0]).png,longer \(prompt($0))" }
        try outputs.lines(["video,sample,image,prompt"] + rows, to: "mine.csv")
        let resolved = try outputs.resolve(["@mine.csv"], testSet: "@list.csv")
        outputs.expectTruth(in: resolved)
        #expect(resolved.plan.noteTexts(at: .note).contains { $0.contains("another prompt") })
    }

    @Test func anImportStopsWithATableThatItAccepts() throws {
        try outputs.writeInputs()
        for sample in animals.indices.dropFirst() { try outputs.video("out/\(sample)", of: sample) }
        let importer = ModelImport(
            testSet: try TestSetRegistry().testSet("folder", files: outputs.full("@list.csv")))
        func samples(_ videos: String) throws -> [String] {
            try importer.run(name: "mine", videos: videos, folder: outputs.full("@systems")).importedModel
                .videos
                .map { "\($0.file.fileName) \($0.sample)" }
        }
        let error = #expect(throws: TestSetError.self) { try samples(outputs.full("@out")) }
        #expect(try samples(outputs.advisedTable(error)) == (1..<8).map { "\($0).npy \(animals[$0])" })
    }

    @Test(arguments: [nil, "@list.csv"]) func misnamedVideosAreOfferedForTheSampleThatLacksThem(
        testSet: String?
    ) throws {
        try outputs.writeInputs()
        for job in 0..<16 {
            try outputs.video("out/\(job < 2 ? "retry" : animals[job / 2])_seed\(42 + job % 2)", of: job / 2)
        }
        let partial = try outputs.resolve(["@out"], prompts: "@list.csv", testSet: testSet)
        #expect(partial.videoTable.rows.count { $0.sample.image != nil } == 14)
        let whole = try outputs.resolve(["@runs/videos-corrected.csv"], testSet: testSet)
        outputs.expectTruth(in: whole)
        #expect(whole.plan.variants.map(\.seeds) == [[42, 43]])
    }

    @Test(arguments: [nil, "@list.csv"]) func aRenamedVideoTakesTheMissingSeed(testSet: String?) throws {
        try outputs.writeInputs()
        for job in 0..<16 {
            try outputs.video(
                job == 5 ? "out/retry" : "out/\(animals[job / 2])_seed\(42 + job % 2)", of: job / 2)
        }
        _ = try outputs.resolve(["@out"], prompts: "@list.csv", testSet: testSet)
        let whole = try outputs.resolve(["@runs/videos-corrected.csv"], testSet: testSet)
        outputs.expectTruth(in: whole)
        #expect(whole.videoTable.rows.first { $0.video.fileName == "retry.npy" }?.seed == 43)
    }

    @Test func aRetryAtTheEndCorrectsThePromptsBeforeIt() throws {
        try outputs.writeInputs { "\($0)" }
        for sample in animals.indices { try outputs.video("out/\(sample == 2 ? 8 : sample)", of: sample) }
        let first = try outputs.resolve(["@out"], prompts: "@list.txt", images: "@in")
        #expect(first.videoTable.rows.compactMap(\.sample.prompt) == [prompt(0), prompt(1)])
        outputs.expectTruth(in: try outputs.resolve(["@runs/videos-corrected.csv"]))
    }

    @Test(arguments: ["png", "txt"], [0, 4]) func filesBesideVideosExposePromptsByPosition(
        ending: String, repeated: Int
    ) throws {
        try outputs.writeInputs()
        let jobs = Array(animals.indices) + animals.indices.filter { $0 != repeated } + [repeated]
        for (job, sample) in jobs.enumerated() {
            let name = "\(job < 8 ? "a" : "b")/job_\(job % 8)"
            try outputs.video(name, of: sample)
            let bytes =
                ending == "png" ? PNGWriter.encode(Outputs.picture(sample)) : Array(prompt(sample).utf8)
            try outputs.write(bytes, to: "\(name).\(ending)")
        }
        var resolved = try outputs.resolve(["@a", "@b"], prompts: "@list.txt")
        if ending == "png", resolved.plan.findings.wrongStarts != nil {
            resolved = try outputs.resolve([outputs.offeredTable(resolved)])
        }
        outputs.expectTruth(in: resolved)
    }

    @Test func aCorrectedTableHasTheIDsOfTheTestSetAndMayStayUndecided() throws {
        try outputs.writeInputs()
        let images = [0, 1, 2, 3, 3, 3]
        try outputs.lines(
            ["image,prompt"] + images.indices.map { "in/\(animals[images[$0]]).png,\(prompt($0))" },
            to: "list.csv")
        for (job, sample) in (Array(0..<6) + [1, 0, 2, 3, 4, 5]).enumerated() {
            try outputs.video(
                "\(job < 6 ? "a" : "b")/job_\(job % 6)", of: sample, showing: Outputs.picture(images[sample]))
        }
        let table = try outputs.offeredTable(outputs.resolve(["@a", "@b"], prompts: "@list.csv"))
        let rows = try outputs.resolve([table], testSet: "@list.csv").videoTable.rows
        #expect(rows.filter { $0.model == "a" }.map(\.sample.prompt) == (0..<6).map(prompt))
        #expect(try outputs.resolve([table]).samples.count == 9)
        #expect(PathKind(at: outputs.full("@runs/videos-corrected-2.csv")) == nil)
    }

    @Test(arguments: ["-", "_seed"]) func aPromptInAFileNameHasNoSeed(mark: String) throws {
        for job in 0..<8 { try outputs.video("out/\(prompt(job / 2))\(mark)\(job % 2)", of: job / 2) }
        outputs.expectTruth(in: try outputs.resolve(["@out"], prompts: "filenames"))
    }

    @Test func aStrayVideoDoesNotHideAMovedCounter() throws {
        try outputs.writeInputs { "\($0)" }
        for sample in animals.indices {
            try outputs.video(sample == 0 ? "a/retry" : "a/\(sample)", of: sample)
            try outputs.video("b/\(7 - sample)", of: sample)
        }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(["@a", "@b"], prompts: "@list.csv", metric: "clipsim")
        }
        outputs.expectTruth(in: try outputs.resolve([outputs.advisedTable(error)]))
    }

    @Test func anImportedModelHasATable() throws {
        try outputs.writeInputs()
        for sample in animals.indices { try outputs.video("out/\(animals[sample])_seed7", of: sample) }
        let imported = try ModelImport(
            testSet: TestSetRegistry().testSet("folder", files: outputs.full("@list.csv"))
        )
        .run(name: "mine", videos: outputs.full("@out"), folder: outputs.full("@systems"))
        let resolved = try outputs.resolve([], testSet: "@list.csv", imported: [imported.file])
        try outputs.lines([resolved.videoTable.text(in: outputs.root)], to: "videos.csv")
        outputs.expectTruth(in: try outputs.resolve(["@videos.csv"]))
        #expect(resolved.videoTable.rows.allSatisfy { $0.seed == 7 })
    }

    @Test func aVideoWithoutARowLeavesTheOthersTheirReferences() throws {
        try outputs.writeInputs()
        try outputs.video("out/warmup", of: 99)
        for sample in animals.indices {
            try outputs.video("out/\(sample)_\(prompt(sample))", of: sample)
            try outputs.video("real/\(animals[sample])", of: sample)
        }
        let rows = try outputs.resolve(["@out"], prompts: "@list.csv", reference: "@real").videoTable.rows
        #expect(rows.compactMap(\.sample.reference?.fileName) == animals.map { "\($0).npy" })
    }

    @Test func rightPairsAreScoredAlthoughAnUnneededListDoesNotFit() throws {
        try outputs.writeInputs()
        let rows = animals.indices.map { "\(animals[$0]),in/\(animals[$0]).png,\(prompt($0))" }
        try outputs.lines(["id,image,prompt"] + rows, to: "ids.csv")
        for job in 0..<16 { try outputs.video("\(job < 8 ? "a" : "b")/\(job % 8)", of: job % 8) }
        outputs.expectTruth(in: try outputs.resolve(["@a", "@b"], prompts: "@ids.csv"), hasPrompts: false)
        outputs.expectTruth(in: try outputs.resolve(["@runs/videos-corrected.csv"]))
    }

    @Test func aStatedLinkGetsOnlyAWarning() throws {
        for sample in animals.indices {
            try outputs.video("a/\(sample)", of: sample)
            try outputs.video("b/\(sample)", of: 7 - sample)
        }
        let rows = ["a", "b"].flatMap { model in animals.indices.map { "\(model)/\($0).npy,\(model),\($0)" } }
        try outputs.lines(["video,model,sample"] + rows, to: "all.csv")
        #expect(try outputs.resolve(["@all.csv"]).plan.findings.wrongStarts == [1])
        #expect(try outputs.resolve(["@a", "@b"], by: .name).plan.findings.wrongStarts == [1])
    }

    @Test(arguments: [nil, "@list.csv"]) func aMovedCounterStopsOnlyAGuessThatAMetricReads(testSet: String?)
        throws
    {
        try outputs.writeInputs { "\($0)" }
        for sample in animals.indices {
            try outputs.video("a/\(sample)", of: sample)
            if sample != 2 { try outputs.video("b/\(sample < 2 ? sample : sample - 1)", of: sample) }
        }
        func warned(_ models: [String], _ metric: String) throws -> [Int]? {
            try outputs.resolve(models, images: "@in", testSet: testSet, metric: metric).plan.findings
                .wrongStarts
        }
        #expect(throws: TestSetError.self) { try warned(["@a", "@b"], "isim") }
        #expect(try warned(["@a", "@b"], "flicker") == [1])
        #expect(try warned(["a=@a/{sample}.npy", "b=@b/{sample}.npy"], "isim") == [1])
        try outputs.video("b/7", of: 2)
        #expect(try warned(["@a", "@b"], "isim") == [1])
    }

    @Test(arguments: [nil, "@list.csv"]) func redrawingIsNoMixUp(testSet: String?) throws {
        let names = animals.indices.map { "flower\($0 / 2)_\($0.isMultiple(of: 2) ? "wilts" : "grows")" }
        try outputs.writeInputs { names[$0] }
        for (sample, name) in names.enumerated() {
            let image = Outputs.picture(sample / 2)
            try outputs.write(PNGWriter.encode(image), to: "in/\(name).png")
            try outputs.video("exact/\(name)", of: sample, showing: image)
            try outputs.video(
                "loose/\(name)", of: sample, showing: sample < 5 ? image : Outputs.picture(100 + sample))
        }
        let resolved = try outputs.resolve(["@loose", "@exact"], testSet: testSet)
        #expect(resolved.samples.count == 8)
        #expect(resolved.plan.findings.wrongStarts == nil)
    }

    enum Blindness: CaseIterable { case textToVideo, black, oneImage, afterACut }

    @Test(arguments: Blindness.allCases) func framesThatTellNothingDecideNothing(kind: Blindness) throws {
        for sample in animals.indices {
            var frame = Outputs.picture(
                kind == .textToVideo ? 100 + sample : kind == .oneImage ? 0 : max(1, sample))
            if kind == .black { frame.pixels = frame.pixels.map { _ in 0 } }
            if kind == .afterACut, sample == 0 {
                frame.pixels = zip(frame.pixels, Outputs.picture(99).pixels).map { $0 - 50 + $1 / 4 }
            }
            try outputs.video("a/\(sample)", of: sample)
            try outputs.video("b/\(sample)", of: sample, showing: frame)
        }
        outputs.expectTruth(in: try outputs.resolve(["@a", "@b"]), hasPrompts: false)
    }

    @Test func aShortCounterBorrowsNoPromptsWithoutEvidence() throws {
        try outputs.writeInputs()
        for sample in animals.indices {
            try outputs.video("a/\(sample)", of: sample)
            if sample < 7 {
                try outputs.video("b/\(sample)", of: sample, showing: Outputs.picture(100 + sample))
            }
        }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(["@a", "@b"], prompts: "@list.txt", metric: "clipsim")
        }
        #expect(error?.description.contains("--match name") == true)
        outputs.expectTruth(in: try outputs.resolve(["@a", "@b"], prompts: "@list.txt", by: .name))
    }

    @Test(arguments: [nil, "@list.csv"]) func rowsKeepTheirOrder(testSet: String?) throws {
        try outputs.writeInputs()
        for sample in animals.indices { try outputs.video("out/video_\(sample)", of: sample) }
        outputs.expectTruth(
            in: try outputs.resolve(["@out"], prompts: "@list.csv", testSet: testSet, by: .order))
    }

    @Test(arguments: [nil, "@in"]) func aPromptInTheNameBringsItsWholeRow(images: String?) throws {
        try outputs.writeInputs()
        for sample in animals.indices {
            try outputs.video("out/\(90 - sample)_seed0_\(prompt(sample))", of: sample)
        }
        let resolved = try outputs.resolve(["@out"], prompts: "@list.csv", images: images, by: .order)
        outputs.expectTruth(in: resolved)
        #expect(resolved.samples.map(\.image?.fileName) == animals.reversed().map { "\($0).png" })
    }

    @Test(arguments: [nil, SampleMatching.Choice.order])
    func oneMatchBringsThePromptTheImageAndTheReference(choice: SampleMatching.Choice?) throws {
        try outputs.writeInputs()
        try outputs.lines(
            ["id,prompt"] + animals.indices.map { "\(animals[$0]),\(prompt($0))" }, to: "ids.csv")
        for sample in animals.indices {
            try outputs.video(
                choice == nil ? "out/\(sample)_\(prompt(sample))" : "out/video_\(sample)", of: sample)
            try outputs.video("real/\(animals[sample])", of: sample)
        }
        let resolved = try outputs.resolve(
            ["@out"], prompts: "@ids.csv", images: "@in", by: choice, reference: "@real")
        let rows = resolved.videoTable.rows.map(\.sample)
        #expect(rows.map(\.prompt) == animals.indices.map(prompt))
        #expect(rows.map(\.image?.fileName) == animals.map { "\($0).png" })
        #expect(rows.map(\.reference?.fileName) == animals.map { "\($0).npy" })
    }

    @Test func aPromptOfSeveralRowsChoosesNoneOfThem() throws {
        try outputs.writeInputs { "img\($0)" }
        try outputs.lines(
            ["image,prompt"] + animals.indices.map { "in/img\($0).png,\(prompt($0 % 7))" }, to: "list.csv")
        for sample in animals.indices { try outputs.video("out/\(sample)_\(prompt(sample % 7))", of: sample) }
        let resolved = try outputs.resolve(["@out"], prompts: "@list.csv", images: "@in")
        outputs.expectTruth(in: resolved, hasPrompts: false)
        #expect(resolved.samples.map(\.image?.fileName) == animals.indices.map { "img\($0).png" })
    }

    @Test func modelsThatDisagreeOnThePromptsOrderLeaveThemOpen() throws {
        try outputs.writeInputs()
        for sample in animals.indices {
            try outputs.video("a/video_\(sample)", of: sample)
            try outputs.video("b/\(animals[sample])", of: sample)
        }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(
                ["@a", "@b"], prompts: "@list.txt", images: "@in", by: .order, metric: "clipsim")
        }
        let resolved = try outputs.resolve([outputs.advisedTable(error)])
        outputs.expectTruth(in: resolved, hasPrompts: false)
        #expect(resolved.samples.allSatisfy { $0.prompt == nil })
    }

    @Test func anIntervalNeedsTheRightGroups() throws {
        try outputs.writeInputs { "00\($0)" }
        for job in 0..<16 { try outputs.video("out/00\(job / 2)/\(job % 2)", of: job / 2) }
        let resolved = try outputs.resolve(["@out"], images: "@in")
        outputs.expectTruth(in: try outputs.resolve([outputs.offeredTable(resolved)]), hasPrompts: false)
    }

    @Test(arguments: 0...1, 0...1) func referencesAreComparedAtTheOffset(offset: Int, start: Int) throws {
        var rows: [VideoTable.Row] = []
        for sample in animals.indices {
            try outputs.video("out/\(sample)", of: sample + start)
            try outputs.video("real/\(sample)", of: sample, then: Outputs.picture(sample + 1))
            rows.append(.init(unmatched: outputs.full("@out/\(sample).npy"), model: "mine"))
            rows[sample].sample.link(.reference, to: outputs.full("@real/\(sample).npy"), .guessed)
        }
        var reader = TableCheck.Reader()
        reader.offset = { _ in offset }
        var check = TableCheck(VideoTable(rows), reader: reader)
        try check.compare(inputs: [], references: rows.compactMap(\.sample.reference))
        #expect(check.faults.isEmpty == (offset == start))
    }

    @Test func aMissingVideoDoesNotSeparateLinesFromTheirImages() throws {
        try outputs.writeInputs { "\($0)" }
        for sample in animals.indices where sample != 2 { try outputs.video("out/\(sample)", of: sample) }
        outputs.expectTruth(in: try outputs.resolve(["@out"], prompts: "@list.txt", images: "@in"))
    }

    @Test func aCorrectedTableKeepsThePromptsOfAPlainList() throws {
        try outputs.writeInputs()
        for sample in animals.indices { try outputs.video("out/\(sample)", of: sample) }
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(["@out"], prompts: "@list.txt", images: "@in")
        }
        outputs.expectTruth(in: try outputs.resolve([outputs.advisedTable(error)]))
    }

    @Test(arguments: [
        ("tune_e00000K_0N_202605041K1N07_42", 3), ("validation_step_K000_inference_steps_50_video_N", 3),
        ("P_81K5N7_2026-05-04_1N-1K-NK", 1), ("my_lora_K50_N", 3),
    ])
    func theOfferedPatternExplainsTheNames(form: String, variants: Int) throws {
        for (sample, round) in animals.indices.flatMap({ [($0, 1), ($0, 2), ($0, 3)] }).prefix(18) {
            let name = form.replacing("K", with: "\(round)").replacing("N", with: "\(sample)")
            try outputs.video("out/" + name.replacing("P", with: prompt(sample)), of: sample)
        }
        let pooled = try outputs.resolve(["@out"])
        outputs.expectTruth(in: pooled, hasPrompts: false)
        let pattern = try #require(pooled.plan.files?.notes.joined().firstMatch(of: #/pattern '([^']*)'/#)).1
        let stated = try outputs.resolve([String(pattern)])
        outputs.expectTruth(in: stated, hasPrompts: false)
        #expect(stated.samples.count == 6)
        #expect(stated.plan.variants.count == variants)
        #expect(stated.samples.allSatisfy { $0.prompt?.contains("2026") != true })
    }

    @Test(arguments: [1, 4]) func bothAdvisedPatternsDoWhatTheySay(models: Int) throws {
        for job in 0..<8 * models {
            try outputs.video(
                "m\(job / 8)/\(prompt(job % 4))/\(job / 4 % 2)", of: job % 4, showing: Outputs.picture(job))
        }
        let notes = try outputs.resolve((0..<models).map { "@m\($0)" }).plan.files?.notes.joined()
        let words = try #require(notes).matches(of: #/'([^' ]*)'/#).map { String($0.1) }
        let form = try #require(notes?.firstMatch(of: #/ write (\S+) in it/#)).1
        #expect(form == "{category}/{sample}")
        let seeded = try outputs.resolve(words)
        outputs.expectTruth(in: seeded, hasPrompts: false)
        #expect(seeded.samples.count == 4)
        let independent = try outputs.resolve(words.map { $0.replacing("{sample}/{seed}", with: form) })
        #expect(
            independent.samples.count == 8
                && independent.videoTable.rows.allSatisfy { $0.sample.group == nil })
    }

    @Test func thePatternThatAPlanPrintsGivesTheSameSeeds() throws {
        try outputs.writeInputs()
        for folder in ["a/run3", "a/run4", "b/run3", "b/run4"] {
            for sample in animals.indices { try outputs.video("\(folder)/\(animals[sample])", of: sample) }
        }
        let guessed = try outputs.resolve(["@a", "@b"], testSet: "@list.csv")
        let words = guessed.plan.noteTexts(at: .note).joined().matches(of: #/'([^' ]*\{seed\}[^']*)'/#).map {
            String($0.1)
        }
        let stated = try outputs.resolve(words, testSet: "@list.csv")
        outputs.expectTruth(in: stated)
        #expect(stated.videoTable.importedModels == guessed.videoTable.importedModels)
    }

    @Test(arguments: [nil, "@list.txt"]) func aMissingVideoDoesNotHideThePattern(prompts: String?) throws {
        try outputs.writeInputs()
        for job in 1..<32 {
            let name = "\(prompt(job / 2 % 8))_\(42 + job % 2)_2026-05-04_10-\(10 + job)-30"
            try outputs.video("\(job < 16 ? "a" : "b")/\(name)", of: job / 2 % 8)
        }
        let notes = try #require(outputs.resolve(["@a", "@b"], prompts: prompts).plan.files).notes.joined()
        let stated = try outputs.resolve(
            notes.matches(of: #/'([^' ]*)'/#).map { String($0.1) }, prompts: "filenames")
        outputs.expectTruth(in: stated)
        #expect(stated.plan.variants.map(\.seeds) == [[42, 43], [42, 43]])
    }

    @Test(arguments: ["sample", "prompt"]) func aManifestStatesSeedsAndFactorsAndIsWrittenAgain(key: String)
        throws
    {
        var rows = ["video,\(key),seed,cfg,seconds,objects"]
        for job in 0..<32 {
            try outputs.video("job\(job)", of: job / 4)
            rows.append(
                "job\(job).npy,\"=\(prompt(job / 4)), \"\"fast\"\"\",\(7 + job % 2),\(3 + job / 2 % 2),\(job).5,cat;dog"
            )
        }
        try outputs.lines(rows, to: "jobs.csv")
        let first = try outputs.resolve(["@jobs.csv"])
        outputs.expectTruth(in: first, hasPrompts: false)
        #expect(first.plan.variants.map(\.id) == ["cfg 3", "cfg 4"])
        #expect(first.plan.variants.map(\.seeds) == [[7, 8], [7, 8]])
        #expect(first.plan.files?.notes.contains { $0.contains("{seconds}") } == true)

        try outputs.lines([first.videoTable.text(in: outputs.full("@runs"))], to: "runs/videos.csv")
        #expect(try outputs.resolve(["@runs/videos.csv"]).plan.hash == first.plan.hash)
    }

    @Test func theListOfVBenchI2VKeepsItsDimensions() throws {
        let dimensions = [#""i2v_subject", "temporal_flickering""#, #""camera_motion""#]
        for sample in 0..<4 { try outputs.video("out/\(prompt(sample))-0", of: sample) }
        let rows = (0..<4).map { #"{"prompt_en": "\#(prompt($0))", "dimension": [\#(dimensions[$0 % 2])]}"# }
        try outputs.lines(["[", rows.joined(separator: ","), "]"], to: "info.json")
        let resolved = try outputs.resolve(["@out"], prompts: "@info.json")
        #expect(resolved.samples.map(\.prompt) == [prompt(2), prompt(0)])
        #expect(!resolved.testSet.definition.computes("i2v_subject", on: "camera_motion"))

        try outputs.lines(["[", rows[1], ",", rows[3], "]"], to: "info.json")
        let error = #expect(throws: TestSetError.self) {
            try outputs.resolve(["@out"], prompts: "@info.json")
        }
        #expect(error?.description.contains("camera_motion") == true)
    }

    @Test func aSamplesFolderIsNoCategory() throws {
        for sample in 0..<4 {
            try outputs.video("out/\(animals[sample / 2])/00\(sample % 2)/videos/output", of: sample)
        }
        #expect(try outputs.resolve(["@out"]).samples.map(\.category) == ["kite", "kite", "tram", "tram"])
    }
}
