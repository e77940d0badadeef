import Files
import Foundation
import Media
import Samples
import Testing

@Suite("A folder is read as its tables say, or reading it asks")
struct UnderstoodFolderTests {
    private let data = Dataset()
    private var set: String { data.root + "/set" }

    private static let prompts = ["a": "a red ball rolls", "b": "a boat sails on"]
    private static let table = "image,prompt\na.png,a red ball rolls\nb.png,a boat sails on"
    private static let described = ["a: a red ball rolls", "b: a boat sails on"]

    private func read(_ path: String = "", _ change: (inout InputOptions) -> Void = { _ in }) throws
        -> TestSetFiles
    {
        var options = InputOptions()
        options.needsPrompts = true
        change(&options)
        return try TestSetFiles(at: set + path, options: options)
    }

    private func prompts(_ samples: [Sample]) -> [String] {
        samples.map { "\($0.id.fileName): \($0.prompt ?? "")" }
    }

    private func facts(_ found: TestSetFiles) -> [ScoreFact.Kind] {
        found.counts.typedNotes.facts.map(\.kind)
    }

    /// A field of random blocks. Images of one scene are its frames if their shifts rise.
    private func image(ofScene scene: Int, shift: Int, contrast: Int = 120) -> RGBImage {
        let pixels = (0..<32 * 32).flatMap { position -> [UInt8] in
            let block = (position % 32 + shift) / 8 + 31 * (position / 32 / 8) + 997 * scene
            let level = (block &* block &* 7919 &+ block &* 104_729) % 1009 * contrast / 1009
            return Array(repeating: UInt8(60 + level), count: 3)
        }
        return RGBImage(width: 32, height: 32, pixels: pixels)
    }

    private func writeImage(_ file: String, scene: Int, shift: Int = 0, contrast: Int = 120) throws {
        try data.write(to: file)
        try PNGWriter.write(
            image(ofScene: scene, shift: shift, contrast: contrast), to: "\(data.root)/\(file)")
    }

    private func writeFrames(in folder: String, scene: Int) throws {
        for frame in 0..<4 { try writeImage("\(folder)/\(frame).png", scene: scene, shift: frame) }
    }

    // MARK: - Tables define the samples

    @Test(
        arguments: ["info.csv", "prompts.csv", "prompts/all.csv", "meta/v1/list.csv"], ["stills", "images"])
    func theOnlyTableThatNamesTheImagesDefinesTheSamples(table: String, folder: String) throws {
        try data.write(to: "set/\(folder)/a.png", "set/\(folder)/b.png")
        try data.write(Self.table, to: "set/\(table)")
        let ids = try read().samples.map(\.id)

        try data.write(to: "set/assets/logo.png", "set/assets/demo.mp4")
        try data.write(
            #"[{"question": "Does the ball move?"}]"#, to: "set/questions/a.json", "set/questions/b.json")
        try data.write("image,score\na.png,3", to: "set/results.csv")
        let found = try read()
        #expect(prompts(found.samples) == Self.described)
        #expect(found.samples.map(\.id) == ids)
        #expect(
            facts(found) == [.filesWithoutRow(count: 2, examples: ["assets/demo.mp4", "assets/logo.png"])])
    }

    @Test(arguments: ["a.png,it runs\nb.png,\nc.png,it sits", "1_a,it runs\n2_b,"])
    func aRowWithoutAPromptStaysAndARowWithoutAFileGoes(rows: String) throws {
        let names = rows.hasPrefix("a") ? ["a", "b"] : ["still_1_a", "still_2_b"]
        for name in names + ["logo"] { try data.write(to: "set/\(name).png") }
        try data.write("name,prompt\n" + rows, to: "set/prompts.csv")
        let found = try read()
        #expect(found.samples.map(\.id) == names)
        #expect(facts(found).contains(.withoutPrompts(samples: 1, total: 2)))
    }

    @Test(arguments: [("imgs/lift/1", "imgs/walk/1"), ("imgs/p", "imgs/q")])
    func eachCategoryMayHaveItsTable(first: String, second: String) throws {
        for (category, image) in ["lift": first, "walk": second] {
            try writeImage("set/\(image).png", scene: Int(category.utf8.first ?? 0))
            try data.write(
                "image,prompt\n\(image.fileName).png,they \(category) it", to: "set/lists/\(category)_en.csv")
        }
        let expected = ["\(first).png|they lift it|lift", "\(second).png|they walk it|walk"]
        let found = data.rows(try read().samples)
        #expect(found == expected)
        for tables in ["/lists", "/lists/*.csv"] {
            #expect(try data.rows(read { $0.prompts = set + tables }.samples) == expected)
            #expect(try data.rows(read { $0.table = set + tables }.samples) == expected)
        }
    }

    @Test func aTableNamesFoldersOfFramesBesideTheirPreviews() throws {
        for (scene, name) in ["a", "b"].enumerated() {
            try writeFrames(in: "set/\(name)", scene: scene)
            try data.write(to: "set/\(name)/preview.mp4")
        }
        try data.write("clip,prompt\na,a red ball rolls\nb,a boat sails on", to: "set/info.csv")
        #expect(try prompts(read().samples) == Self.described)
        #expect(try read("/{sample}/").samples.map(\.video) == [set + "/a", set + "/b"])
    }

    @Test func aCopyOfTheTableOrOfTheCaptionsIsNoRival() throws {
        try data.write(to: "set/a.png", "set/b.png")
        try data.write(Self.table, to: "set/all_prompts.csv", "set/backup/all_prompts.csv")
        try data.write("blurry and badly drawn", to: "set/negative_prompt.txt")
        #expect(try prompts(read().samples) == Self.described)
        for (name, prompt) in Self.prompts { try data.write(prompt, to: "set/\(name).txt") }
        #expect(try prompts(read().samples) == Self.described)
    }

    @Test func tablesThatRepeatARowStillDescribeTheFolder() throws {
        try data.write(to: "set/images/a.png", "set/images/b.png")
        try data.write(Self.table, to: "set/gentle.csv")
        try data.write(Self.table + "\na.png,a red ball rolls", to: "set/strong.csv")
        #expect(try prompts(read().samples) == Self.described)
    }

    @Test func aSamplesFolderMayHaveItsPromptInARecord() throws {
        for (name, prompt) in Self.prompts {
            try data.write(to: "set/\(name)/start.png")
            try data.write(#"{"prompt": "\#(prompt)", "tools": ["x", "y"]}"#, to: "set/\(name)/prompt.json")
        }
        #expect(try prompts(read("/{sample}/start.png").samples) == Self.described)
    }

    @Test(arguments: [Dataset.Route.data, .prompts, .inFolder, .asMetadata])
    func aFileWithoutARowIsNamedHoweverTheTableIsGiven(route: Dataset.Route) throws {
        try data.write(to: "set/a.png", "set/b.png", "set/logo.png")
        #expect(
            try facts(data.read(Self.table, route)) == [.filesWithoutRow(count: 1, examples: ["logo.png"])])
    }

    @Test func aFileThatAManifestOmitsIsNamed() throws {
        try data.write(to: "set/a.png", "set/b.png", "set/logo.png")
        try data.write(Self.table, to: "set/manifest.csv")
        #expect(try facts(read()) == [.filesWithoutRow(count: 1, examples: ["logo.png"])])
    }

    // MARK: - Columns that group the rows

    private func groupedTable(of files: [String], by cells: [String] = ["toys", "toys", "sea", "sea"])
        -> String
    {
        "file,prompt,domain\n" + zip(files, cells).map { "\($0),it moves on,\($1)\n" }.joined()
    }

    @Test(arguments: Dataset.Route.allCases) func aColumnThatGroupsTheRowsGivesTheCategories(
        route: Dataset.Route
    ) throws {
        let files = ["a.mp4", "b.mp4", "c.mp4", "d.mp4"]
        for file in files { try data.write(file, to: "set/\(file)") }
        let samples = try data.read(groupedTable(of: files), route).samples
        #expect(samples.map(\.id) == ["a", "b", "c", "d"])
        #expect(samples.map(\.category) == ["toys", "toys", "sea", "sea"])
        #expect(try data.scored(prompts: groupedTable(of: files)).map(\.category) == samples.map(\.category))
    }

    @Test(arguments: Dataset.Route.allCases) func foldersGoBeforeSuchAColumn(route: Dataset.Route) throws {
        let files = ["fast/a.png", "slow/b.png", "fast/c.png", "slow/d.png"]
        for file in files { try data.write(to: "set/\(file)") }
        #expect(
            try Set(data.read(groupedTable(of: files), route).samples.map(\.category)) == ["fast", "slow"])
    }

    @Test(arguments: [
        (["w", "x", "y", "z"], nil), (["1", "1", "2", "2"], nil), (["x", "x", "y", "y"], "none"),
    ])
    func namesNumbersAndADeclinedColumnGiveNoCategories(cells: [String], stated: String?) throws {
        let files = ["a.png", "b.png", "c.png", "d.png"]
        for file in files { try data.write(to: "set/\(file)") }
        let columns: [ColumnRole: String] = stated.map { [.category: $0] } ?? [:]
        let samples = try data.read(groupedTable(of: files, by: cells), .data, columns: columns).samples
        #expect(Set(samples.map(\.category)) == [Manifest.defaultCategory])
    }

    @Test func aListOfCategoriesIsAQuestionWhoseAnswersWork() throws {
        try data.write(to: "set/a.png")
        try data.write(
            #"[{"image": "a.png", "prompt": "it runs", "category": ["x", "y"], "shelf": "toys"}]"#,
            to: "set/manifest.json")
        #expect(try PrintedAdvice.followed(at: set).map(\.[0].category) == ["toys", "x+y", "all"])
    }

    // MARK: - Unexplained evidence

    @Test(arguments: [[], ["images"]])
    func aLogoWithTheTablesNameDoesNotHideIt(include: [String]) throws {
        try data.write(to: "set/images/a.png", "set/images/b.png", "set/bench.png")
        let rows = Self.prompts.map { name, prompt in
            #"{"image": "images/\#(name).png", "text_before": "\#(name) is at rest", "text_after": "\#(prompt)"}"#
        }
        try data.write("[\(rows.joined(separator: ","))]", to: "set/bench.json")
        var options = InputOptions()
        options.needsPrompts = true
        options.include = include
        let readings = try PrintedAdvice.followed(at: set, options: options).map(prompts)
        #expect(readings == [["a: a is at rest", "b: b is at rest"], Self.described])
    }

    @Test func descriptionsThatFitOneOfSeveralFoldersAreNotPassedOver() throws {
        for (scene, name) in ["01_#_ball", "02_#_boat"].enumerated() {
            try writeImage("set/stills/\(name.replacing("#", with: "still")).png", scene: scene)
            for kind in ["before", "after"] {
                try data.write(to: "set/\(kind)/\(name.replacing("#", with: kind)).mp4")
            }
        }
        try data.write(
            "scenario,description\n01_ball.mp4,a red ball rolls\n02_boat.mp4,a boat sails on",
            to: "set/about/all.csv")
        let first = try #require(try PrintedAdvice.followed(at: set).first)
        #expect(prompts(first) == ["01_still_ball: a red ball rolls", "02_still_boat: a boat sails on"])
    }

    @Test func theAdviceOnOneOfSeveralFoldersNamesTheVideosThatStartWithItsImages() throws {
        for (scene, name) in ["01_#_ball", "02_#_boat"].enumerated() {
            try writeImage("set/stills/\(name.replacing("#", with: "still")).png", scene: scene)
            for (kind, shift) in ["earlier": 3, "later": 0] {
                let file = "set/\(kind)/\(name.replacing("#", with: kind)).gif"
                try data.write(to: file)
                let frames = (0..<2).map { image(ofScene: scene, shift: shift + $0) }
                try GIFWriter.write(frames, to: "\(data.root)/\(file)", framesPerSecond: 10)
            }
        }
        try data.write(
            "scenario,description\n01_ball.mp4,a red ball rolls\n02_boat.mp4,a boat sails on",
            to: "set/about/all.csv")
        var options = InputOptions()
        options.checksFrames = true
        let advice = try #require(try PrintedAdvice.all { try TestSetFiles(at: set, options: options) }.first)
        let advised = try advice.applied(to: options)
        #expect(advised.references == [set + "/later"])

        let samples = try TestSetFiles(at: #require(advice.testSet), options: advised).samples
        let names = try VideoSet(references: advised.references).samples.map(\.matchingNames[0])
        #expect(try SampleMatching(samples, with: names, for: .clips).partners == [[0], [1]])
    }

    @Test func thePromptInTheFolderOfAnExcludedSampleIsNoEvidence() throws {
        for (name, prompt) in Self.prompts {
            try data.write(to: "set/\(name)/start.png")
            try data.write(#"{"prompt": "\#(prompt)"}"#, to: "set/\(name)/prompt.json")
        }
        try data.write(to: "set/c/other.png")
        try data.write(#"{"prompt": "a kite flies away"}"#, to: "set/c/prompt.json")
        #expect(
            try read { $0.include = ["start"] }.samples.map(\.prompt) == [
                "a red ball rolls", "a boat sails on",
            ])
    }

    @Test(arguments: [
        ["test_prompts.txt": "a red ball rolls\na boat sails on"],
        ["story.txt": "b: a boat sails on\na: a red ball rolls"],
        ["texts/a.txt": "a red ball rolls", "texts/b.txt": "a boat sails on"],
        ["a_long.txt": "a red ball rolls", "b_long.txt": "a boat sails on"],
        ["a.json": #"{"task": "a red ball rolls"}"#, "b.json": #"{"task": "a boat sails on"}"#],
        ["t.csv": "image,prompt_1,prompt_2\na.png,a red ball rolls,x y z\nb.png,a boat sails on,x y z"],
        ["en.csv": table, "de.csv": "image,prompt\na.png,ein Ball rollt\nb.png,ein Boot segelt"],
        ["prompts.txt": "a: a ball\nb: a boat", "prompts_long.txt": "a red ball rolls\na boat sails on"],
    ])
    func unusedPromptsStopAndOneAdviceReadsThem(files: [String: String]) throws {
        try data.write(to: "set/a.png", "set/b.png")
        for (file, text) in files { try data.write(text, to: "set/\(file)") }
        #expect(try PrintedAdvice.followed(at: set).map(prompts).contains(Self.described))
    }

    @Test(arguments: [
        ("list.xlsx", "PK"), ("data.parquet", "PAR1"), ("prompts_t2v.txt", "one\ntwo\nthree"),
        ("b.json", #"{"v": 1, "x": {"y": [{"prompt": "it is so"}, {"prompt": "it is not"}]}}"#),
    ])
    func promptsThatCannotBeReadStopUntilTheyAreExcluded(file: String, text: String) throws {
        try data.write(to: "set/a.png", "set/b.png")
        try data.write(text, to: "set/\(file)")
        #expect(try PrintedAdvice.followed(at: set).map(prompts) == [["a: ", "b: "]])
    }

    @Test func aFolderThatReallyHasNoPromptsIsReadAndSaysSo() throws {
        for number in 0..<8 {
            try writeImage("set/\(number).png", scene: number, contrast: 50)
            try data.write("0 0.5 0.5 0.2 0.2", to: "set/boxes/\(number).txt")
            try data.write(#"{"license": "free for any use"}"#, to: "set/\(number).json")
        }
        try data.write("Use them as you like.", to: "set/LICENSE.txt", "set/notes.txt")
        try data.write("prompt: a photo of something\nsteps: 3", to: "set/config.yaml")
        #expect(try facts(read()) == [.withoutPrompts(samples: 8, total: 8)])
    }

    @Test func aDamagedOneOfLikeTablesIsNoReasonToSkipItsFiles() throws {
        try data.write(to: "set/a.png", "set/b.png")
        try data.write(#"[{"image": "a.png", "prompt": "a red ball rolls"}]"#, to: "set/one.json")
        try data.write(#"[{"image": "b.png", "prompt": "a boat"#, to: "set/two.json")
        #expect(throws: TestSetError.self) { try read() }
        #expect(throws: TestSetError.self) { try read { $0.prompts = set + "/*.json" } }
    }

    @Test(arguments: ["[CUP FILL]", "== Cup fill ==", "CUP FILL", "**cup fill**", "Cup fill"])
    func headingsAreNoPromptsInAnyCommand(heading: String) throws {
        let other = heading.replacing(#/(?i)cup/#) { $0.output == "CUP" ? "ICE" : "ice" }
        let list = "\(heading)\nWater pours into the cup.\n\(other)\nThe ice covers the lake."
        try data.write(to: "set/cup_fill_00.mp4", "set/cup_fill_01.mp4", "set/ice_fill_00.mp4")
        #expect(throws: TestSetError.self) { try data.scored(prompts: list, ending: "txt") }
        #expect(throws: TestSetError.self) { try data.read(list, .prompts, ending: "txt") }
    }

    @Test(arguments: ["", "val_"]) func aGuessMayNotLeaveRowsOver(prefix: String) throws {
        try data.write(to: "set/test_1.png", "set/test_2.png")
        try data.write("id,prompt\n" + (1...4).map { "\(prefix)\($0),scene \($0)\n" }.joined(), to: "val.csv")
        var options = InputOptions()
        options.table = data.root + "/val.csv"
        let followed = try PrintedAdvice.followed(at: set, options: options)
        #expect(followed.map(prompts) == [["test_1: scene 1", "test_2: scene 2"]])
    }

    @Test func aListForEachCategoryIsNotOnePrompt() throws {
        for category in ["cat", "dog"] {
            try data.write(to: "set/\(category)/1.png", "set/\(category)/2.png")
            try data.write("a \(category) runs\na \(category) sits", to: "set/prompts/\(category).txt")
        }
        let first = try #require(try PrintedAdvice.followed(at: set).first)
        #expect(first.map(\.prompt) == ["a cat runs", "a cat sits", "a dog runs", "a dog sits"])
    }

    @Test(arguments: ["NAME", "animals/NAME/frames"]) func framesAreNoSamplesUnasked(layout: String) throws {
        for (scene, name) in ["a", "b"].enumerated() {
            try writeFrames(in: "set/" + layout.replacing("NAME", with: name), scene: scene)
        }
        try data.write("a: a red ball rolls\nb: a boat sails on", to: "set/prompts.txt")
        let readings = try PrintedAdvice.followed(at: set)
        #expect(readings.last?.count == 8)
        #expect(readings.first.map(prompts) == Self.described)
    }

    @Test func equalNamesInNumberedFoldersAreAQuestion() throws {
        for folder in 1...3 {
            for file in 1...3 { try data.write(to: "set/\(folder)/\(file).png") }
        }
        #expect(try PrintedAdvice.followed(at: set).map(\.count) == [3, 3, 3, 9])
        // The lines also fit the numbers of the files.
        try data.write("one\ntwo\nthree", to: "set/prompts.txt")
        #expect(try PrintedAdvice.followed(at: set).first?.map(\.prompt) == ["one", "two", "three"])

        try FileManager.default.removeItem(atPath: set + "/prompts.txt")
        for folder in 1...3 {
            for file in 1...3 { try data.write("scene \(file)", to: "set/\(folder)/\(file).txt") }
        }
        #expect(try read().samples.count == 9)
    }

    @Test func groundTruthAmongScoredVideosIsAQuestion() throws {
        for name in ["ant_gt", "ant_pred", "bee_gt", "bee_pred"] {
            try data.write(name, to: "set/\(name).mp4")
        }
        let readings = try PrintedAdvice.all { try VideoSet(models: [set]) }.map {
            try VideoSet(models: [set], options: $0.applied(to: InputOptions())).samples.map(\.id)
        }
        #expect(readings == [["ant_pred", "bee_pred"], ["ant_gt", "ant_pred", "bee_gt", "bee_pred"]])
    }

    @Test(arguments: [2, 3]) func theOrderOfImagesIsAdvisedOnlyIfItMatchesThem(imageCount: Int) throws {
        for name in ["ant", "bee"] { try data.write(name, to: "set/\(name).mp4") }
        for (scene, name) in ["x", "y", "z"].prefix(imageCount).enumerated() {
            try writeImage("images/\(name).png", scene: scene)
        }
        let images = data.root + "/images"
        let error = try #require(throws: TestSetError.self) { try VideoSet(models: [set], images: images) }
        let works = (try? VideoSet(models: [set], images: images, by: .order)) != nil
        #expect(works == (imageCount == 2))
        #expect("\(error)".contains("--match order") == works)
    }

    // MARK: - What the user states

    @Test(arguments: [#"{"runs": [{"run": "a", "steps": 5}]}"#, #"{"version": 2}"#, #"["a", "b"]"#])
    func aForeignManifestKeepsNoPatternOrTableFromMatching(manifest: String) throws {
        try data.write(manifest, to: "set/manifest.json")
        for name in ["a", "b"] { try data.write(name, to: "set/\(name).mp4") }
        #expect(try read("/{sample}.mp4").samples.map(\.id) == ["a", "b"])
        #expect(try VideoSet(models: [set + "/{sample}.mp4"]).samples.map(\.id) == ["a", "b"])
        #expect(try prompts(data.read(Self.table, .prompts).samples) == Self.described)
        #expect(try prompts(data.scored(prompts: Self.table)) == Self.described)
        #expect(
            try read { $0.exclude = ["manifest.json"] }.counts.notes.count { $0.contains("manifest") } == 0)
    }

    @Test func theFaultsOfTheUsersManifestAreNotBypassed() throws {
        try data.write(to: "set/a.png", "set/b.png")
        try data.write("id,image,prompt\nx,a.png,it runs\nx,b.png,it sits", to: "set/manifest.csv")
        try data.write(Self.table, to: "set/old.csv")
        #expect(throws: TestSetError.self) { try read() }
    }

    @Test(arguments: ["/frames", ""]) func aPatternNamesFramesBesideAPreview(inner: String) throws {
        for run in ["a_g5", "a_g9", "b_g5", "b_g9"] {
            try writeFrames(in: "set/\(run)\(inner)", scene: 1)
            try data.write(run, to: "set/\(run)/preview.mp4")
        }
        let rows = try VideoSet(models: [set + "/{sample}_g{guidance}" + inner]).table.rows
        #expect(
            rows.map(\.video).sorted() == ["a_g5", "a_g9", "b_g5", "b_g9"].map { "\(set)/\($0)\(inner)" })
    }

    @Test(arguments: [("apple_seed_", "_seed"), ("seed_00", "-")])
    func aRowsNameIsWholeAndOnlyTheRestIsASeed(start: String, mark: String) throws {
        for name in ["1\(mark)0", "1\(mark)1", "2\(mark)0", "2\(mark)1"] {
            try data.write(name, to: "set/\(start)\(name).mp4")
        }
        try data.write("image,prompt\n\(start)1.png,it sprouts\n\(start)2.png,it grows", to: "list.csv")
        let expected = ["\(start)1 0", "\(start)1 1", "\(start)2 0", "\(start)2 1"]

        let scored = try VideoSet(models: [set], prompts: data.root + "/list.csv")
        #expect(scored.table.rows.map { "\($0.sample.id) \($0.seed)" } == expected)
        #expect(
            scored.table.rows.map(\.sample.prompt) == ["it sprouts", "it sprouts", "it grows", "it grows"])
        let matched = try VideoMatch([set], of: scored.samples, by: nil).matched
        #expect(matched.map { "\($0.sample.id) \($0.seed)" } == expected)
    }
}
