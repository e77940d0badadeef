import Files
import Samples
import Testing

@Suite("Files become the right samples, or reading them asks")
struct LayoutReadingTests {
    private let data = Dataset()
    private static let folders = ["chess/c1", "chess/c2", "maze/m1", "maze/m2"]

    private func write(_ names: [String], in folders: [String] = folders) throws {
        for folder in folders {
            for name in names { try data.write("solve \(folder)", to: "set/\(folder)/\(name)") }
        }
    }

    private func read(_ path: String = "set", _ change: (inout InputOptions) -> Void = { _ in }) throws
        -> [String]
    {
        var options = InputOptions()
        options.needsPrompts = true
        change(&options)
        return try TestSetFiles(at: "\(data.root)/\(path)", options: options).samples.map { sample in
            [sample.id, sample.category, sample.image?.fileName, sample.reference?.fileName, sample.prompt]
                .map { $0 ?? "-" }.joined(separator: "|")
        }
    }

    private func expected(id suffix: String, reference: String = "-") -> [String] {
        Self.folders.map { "\($0)\(suffix)|\($0.parentFolder)|first_frame.jpg|\(reference)|solve \($0)" }
    }

    /// Reads the set again with each option that the question names.
    private func followingAdvice() throws -> [[String]] {
        let error = try #require(throws: TestSetError.self) { try read() }
        let readings = "\(error)".split(separator: "\n").map { line in
            line.matches(of: #/--include '([^']+)'/#).map { String($0.1) }
        }
        return try readings.filter { !$0.isEmpty }.map { patterns in try read { $0.include = patterns } }
    }

    @Test func severalImagesInASamplesFolderAreAQuestion() throws {
        try write(["first_frame.jpg", "final_frame.jpg", "prompt.txt", "ground_truth.mp4"])
        let right = expected(id: "/first_frame", reference: "ground_truth.mp4")
        #expect(try followingAdvice().first == right)
        #expect(try read { $0.exclude = ["final_frame*"] } == right)
        #expect(try read("set/**").count == 12)
    }

    @Test(arguments: [
        (["walk/0", "walk/65", "cat1", "cat2"], ["cat1|all", "walk/0|all"]),
        (["a_frame1", "a_frame21", "b_frame1", "b_frame3"], ["a_frame1|all", "b_frame1|all"]),
        (["cats/x0", "cats/x9", "dogs/y0", "dogs/y7"], ["cats/x0|cats", "dogs/y0|dogs"]),
    ])
    func firstAndLastFramesAreAQuestion(files: [String], samples: [String]) throws {
        for file in files { try data.write(file, to: "set/\(file).jpg") }
        let found = try followingAdvice().joined().map {
            $0.split(separator: "|").prefix(2).joined(separator: "|")
        }
        #expect(found.sorted() == samples)
    }

    @Test func aListForTheFirstFramesNeedsOneAdvice() throws {
        for name in ["a_frame1", "a_frame3", "b_frame1", "b_frame3"] {
            try data.write(name, to: "set/\(name).jpg")
        }
        try data.write("it walks\nit flies\n", to: "set/prompts.txt")
        let first = try #require(try PrintedAdvice.followed(at: data.root + "/set").first)
        #expect(first.map(\.id) == ["a_frame1", "b_frame1"])
        #expect(first.map(\.prompt) == ["it walks", "it flies"])
    }

    @Test(arguments: [["cat1", "cat2", "dog1", "dog2"], ["cats/7", "cats/93", "dogs/5", "dogs/8"]])
    func otherNumbersCountSamples(files: [String]) throws {
        for file in files { try data.write(file, to: "set/\(file).jpg") }
        #expect(try read().count == 4)
    }

    @Test func oneImageAndOneVideoAreInputAndReference() throws {
        try write(["first_frame.jpg", "prompt.txt", "ground_truth.mp4"])
        #expect(try read() == expected(id: "/first_frame", reference: "ground_truth.mp4"))
        #expect(try read { $0.exclude = ["*.mp4"] } == expected(id: "/first_frame"))
        #expect(try read("set/maze").map { $0.split(separator: "|")[1] } == ["all", "all"])
    }

    @Test(arguments: [
        ["a_first.jpg", "a_last.jpg", "b_first.jpg", "b_last.jpg"],
        ["first_frames/a.jpg", "first_frames/b.jpg", "last_frames/a.jpg", "last_frames/b.jpg"],
        ["1/1_input.jpg", "1/1_target.jpg", "2/2_input.jpg", "2/2_target.jpg"],
        ["01/0.jpg", "01/1.jpg", "02/0.jpg", "02/1.jpg"],
    ])
    func otherLayoutsWithSolutionsAreQuestions(files: [String]) throws {
        for file in files { try data.write(to: "set/\(file)") }
        let images = (try followingAdvice().first ?? []).map { $0.split(separator: "|")[2] }
        #expect(images.count == 2)
        #expect(!images.contains { $0.contains("last") || $0.contains("target") })
    }

    @Test(arguments: [
        ["1.jpg", "2.jpg"], ["cat.jpg", "dog.jpg"], ["cat.jpg", "cat.txt", "dog.mp4", "dog.txt"],
    ])
    func namesThatRecurInCategoriesAreSamples(names: [String]) throws {
        for folder in ["drawn", "filmed"] {
            for name in names { try data.write("a \(name)", to: "set/\(folder)/\(name)") }
        }
        #expect(try read().map { $0.split(separator: "|")[1] } == ["drawn", "drawn", "filmed", "filmed"])
    }

    @Test func aPatternNamesInputsAndCategories() throws {
        try write(["first_frame.jpg", "final_frame.jpg", "task.txt", "ground_truth.mp4"])
        let found = try read("set/{category}/{sample}/first_frame.jpg") {
            $0.prompts = data.root + "/set/{category}/{sample}/task.txt"
        }
        #expect(found == expected(id: "", reference: "ground_truth.mp4"))
        #expect(throws: TestSetError.self) { try read("set/{category}/{sample}/*.jpg") }
        #expect(throws: TestSetError.self) { try read("set/{sample}/first_frame.jpg") }
    }

    @Test func aPatternChoosesTheLevelOfCategories() throws {
        try write(["ant.jpg", "ant.txt"], in: ["drawn/wide"])
        try write(["bee.jpg", "bee.txt"], in: ["filmed/tall"])
        #expect(
            try read("set/{category}/*/{sample}.jpg") == [
                "drawn/ant|drawn|ant.jpg|-|solve drawn/wide", "filmed/bee|filmed|bee.jpg|-|solve filmed/tall",
            ])
    }

    @Test(arguments: [
        "Ball_drop:\nThe ball falls down.\n\nIce_melt:\nThe ice turns into water.",
        "Ball drop\nThe ball falls down.\n\nIce melt\nThe ice turns into water.",
    ])
    func headingsAreNoPrompts(list: String) throws {
        try data.write(to: "set/ball_drop_00.jpg", "set/ball_drop_01.jpg", "set/ice_melt_00.jpg")
        try data.write(list, to: "set/prompts.txt")
        #expect(throws: TestSetError.self) { try read() }
    }

    @Test(
        arguments: ["/", "_"],
        [
            ("csv", "Category;Prompt\nBall drop;it falls\nice_melt;it melts"),
            ("txt", "Ball_drop: it falls\nIce_melt: it melts"),
        ])
    func aCategoryHasOnePrompt(separator: String, list: (ending: String, text: String)) throws {
        for name in ["ball_drop 00", "ball_drop 01", "ice_melt 00"] {
            try data.write(to: "set/\(name.replacing(" ", with: separator)).jpg")
        }
        try data.write(list.text, to: "set/prompts.\(list.ending)")
        #expect(try read().map { $0.split(separator: "|")[4] } == ["it falls", "it falls", "it melts"])
    }

    @Test(arguments: [Dataset.Route.manifest, .data, .prompts])
    func creditsAreNoPrompts(route: Dataset.Route) throws {
        try data.write(to: "set/a.jpg", "set/b.jpg")
        let rows = "\na.jpg,a red ball rolls,Photo by A. B.\nb.jpg,a boat sails away,Photo by C. D."
        #expect(
            try data.read("file,label,credit" + rows, route).samples.map(\.prompt) == [
                "a red ball rolls", "a boat sails away",
            ])
        #expect(throws: TestSetError.self) { try data.read("file,label,byline" + rows, route) }
    }

    @Test(arguments: ["ant", "ANT.MP4", "ant.mp4", "clips\\ant"], [Dataset.Route.manifest, .data, .prompts])
    func everyRouteAcceptsTheSameCells(cell: String, route: Dataset.Route) throws {
        try data.write(to: "set/clips/ant.mp4")
        let samples = try data.read("video,prompt\n\(cell),it crawls", route).samples
        #expect(samples.map { [$0.video, $0.prompt] } == [[data.root + "/set/clips/ant.mp4", "it crawls"]])
    }

    @Test(arguments: [["A", "B", "C"], ["C", "B", "A"]])
    func aModelWithoutPartnersCostsTheOthersNothing(models: [String]) throws {
        for (name, other) in [("ant", "job-17x"), ("bee", "job-933x"), ("cat", "job-4x")] {
            for path in ["A/\(name)", "B/\(name)", "C/\(other)"] { try data.write(path, to: path + ".mp4") }
        }
        let set = try VideoSet(models: models.map { "\(data.root)/\($0)" })
        #expect(set.samples.map(\.id) == ["C/job-4x", "C/job-17x", "C/job-933x", "ant", "bee", "cat"])
    }

    @Test func digitsComeBeforeLetters() {
        #expect(SampleMatching.order(of: ["Japan_2", "74906", "Japan_10"]) == [1, 0, 2])
    }

    @Test func aListMayNameWhatAPatternCallsTheSamples() throws {
        for path in ["one/K1_one", "one/K2_one", "two/K1_ant_two", "two/K2_bee_two"] {
            try data.write(path, to: "set/\(path).mp4")
        }
        try data.write("ID,Prompt\nK2,second\nK1,first", to: "set/prompts.csv")
        #expect(
            try VideoSet(models: [data.root + "/set/{model}/{sample}_*.mp4"]).samples.map(\.prompt) == [
                "first", "second",
            ])
    }

    @Test(arguments: [("xlsx", "x"), ("csv", "video,prompt\nother.mp4,it moves\nthird.mp4,it rests")])
    func namedPromptsThatYieldNothingAreAnError(ending: String, text: String) throws {
        try data.write(to: "set/ant.mp4")
        #expect(throws: TestSetError.self) { try data.scored(prompts: text, ending: ending) }
    }
}
