import Foundation
import TestSupport
import Testing

@Suite("Every form of a table reaches every command", .slow)
struct TableFormTests {
    struct Form: CustomTestStringConvertible, Sendable {
        var testDescription: String
        /// What the commands are given.
        var argument: String
        var files: [String: String]

        init(_ name: String, _ file: String, _ text: String) { self.init(name, file, [file: text]) }

        init(_ name: String, _ argument: String, _ files: [String: String]) {
            testDescription = name
            self.argument = argument
            self.files = files
        }
    }

    private static let parts = [
        "tables/part1.csv": "image,prompt,category\nimg_1.png,it runs,x",
        "tables/part2.csv": "image,prompt,category\nimg_2.png,it sits,y",
    ]
    private static let forms = [
        Form(
            "semicolons", "t.csv",
            "Test set\nImage;Prompt;Category\nimg_1.png;it runs;x\n\nimg_2.png;it sits;y"),
        Form(
            "pandas", "t.json",
            #"{"id": {"0": "img_1", "1": "img_2"}, "prompt": {"0": "it runs", "1": "it sits"}, "category": {"0": "x", "1": "y"}}"#
        ),
        Form(
            "pandas with an index", "t.json",
            #"{"prompt": {"img_1": "it runs", "img_2": "it sits"}, "category": {"img_1": "x", "img_2": "y"}}"#
        ),
        Form(
            "a list for each column", "t.json",
            #"{"name": ["img_1", "img_2"], "prompt_en": ["it runs", "it sits"], "class": ["x", "y"]}"#),
        Form(
            "a header and rows", "t.json",
            #"{"columns": ["image", "prompt", "category"], "data": [["img_1.png", "it runs", "x"], ["img_2.png", "it sits", "y"]]}"#
        ),
        Form(
            "a list for each category", "t.json",
            #"{"x": [{"image": "img_1.png", "prompt": "it runs"}], "y": [{"image": "img_2.png", "prompt": "it sits"}]}"#
        ),
        Form("a folder", "tables", parts), Form("a wildcard", "tables/*.csv", parts),
        Form(
            "a table for each category", "tables",
            [
                "tables/x.csv": "image,prompt\nimg_1.png,it runs",
                "tables/y.csv": "image,prompt\nimg_2.png,it sits",
            ]),
    ]

    private let clips: ClipsProject

    init() throws {
        clips = try ClipsProject(samples: 0)
        for number in 1...2 {
            try clips.project.putImage("set/img_\(number).png", shade: UInt8(60 * number))
            try clips.project.put("videos/img_\(number).npy", number)
        }
    }

    private func rows(in folder: String) throws -> [String] {
        try clips.column(
            "SELECT sample || '|' || prompt || '|' || category FROM current_scores ORDER BY 1", in: folder)
    }

    @Test(arguments: forms) func promptsAndCategoriesArrive(form: Form) throws {
        for (file, text) in form.files { try clips.project.write(text, to: file) }
        try clips.project.write("video,beauty\nimg_1,3\nimg_2,4", to: "scores.csv")
        let still = "--model still --frames 2 --metrics flicker"
        let commands = [
            "sweep set --prompts \(form.argument) \(still)", "sweep \(form.argument) --data set \(still)",
            "score videos --prompts \(form.argument) --metrics flicker",
            "import-scores scores.csv --suite \(form.argument) --data set",
        ]
        for (number, command) in commands.enumerated() {
            try clips.run("\(command) --out out\(number)")
            #expect(try rows(in: "out\(number)") == ["img_1|it runs|x", "img_2|it sits|y"], "\(command)")
        }
    }

    @Test(arguments: [
        "suite export plain -o out", "import model videos --suite plain --out out",
        "import-scores scores.csv --suite plain --out out",
    ])
    func everyCommandTakesTheAdviceAboutATestSet(command: String) throws {
        for (number, name) in ["ant", "bee"].enumerated() {
            try clips.project.putImage("plain/\(name).png", shade: UInt8(60 * number))
        }
        try clips.project.write("a box runs off\na box sits down", to: "plain/test_prompts.txt")
        try clips.project.write("video,beauty\nant,3\nbee,4", to: "scores.csv")
        let errors = try clips.run(command, status: 65).errors
        let advice = try #require(errors.firstMatch(of: #/add (--prompts .*) \(2 samples, 2 prompts/#))
        try clips.run("\(command) \(advice.1)")
    }

    @Test func aVideoTakesTheFirstOfItsImagesRows() throws {
        try clips.project.write(
            "image,prompt\nimg_1.png,it runs\nimg_1.png,it digs\nimg_2.png,it sits", to: "videos/t.csv")
        for option in ["", " --prompts videos/t.csv"] {
            try clips.run("score videos --metrics flicker --out out" + option)
            #expect(try rows(in: "out") == ["img_1|it runs|all", "img_2|it sits|all"])
        }
    }

    @Test(.withReports, arguments: ["RUN", "grid/RUN/out.npy", "RUN/out"])
    func aRowThatNamesAVideoHasItsVariant(cell: String) throws {
        var table = "video,model,guidance,error\n"
        for (run, error) in ["a_g5": 0.001, "b_g5": 0.002, "a_g9": 0.002, "b_g9": 0.003] {
            try clips.project.put("grid/\(run)/out.npy", Int(run.utf8.first ?? 0) + Int(1000 * error))
            table += "\(cell.replacing("RUN", with: run)),wan,\(run.suffix(1)),\(error)\n"
        }
        try clips.project.write(table, to: "errors.csv")
        let pattern = "grid/{sample}_g{guidance}/*.npy"
        let commands = [
            "import-scores errors.csv --suite \(pattern)", "score \(pattern) --metrics errors.csv",
        ]
        for (number, command) in commands.enumerated() {
            let output = try clips.run("\(command) --out out\(number)").output
            #expect(
                try clips.scores(in: "out\(number)") == [
                    "guidance 5 all a 0.001", "guidance 5 all b 0.002", "guidance 9 all a 0.002",
                    "guidance 9 all b 0.003",
                ])
            #expect(output.contains(#/0\.0015 +0\.0025/#), "\(output)")
        }
    }

    private static let hasPandas =
        (try? ChildProcess.run(["/usr/bin/env", "python3", "-c", "import pandas, pyarrow"]).status) == 0

    @Test(
        .enabled(if: hasPandas, "pandas cannot be imported: the conversion of Parquet needs it and pyarrow"))
    func theAdvisedConversionKeepsEmbeddedImages() throws {
        let project = clips.project
        try project.write("", to: "hub/README.md")
        let writing = """
            import pandas, sys
            images = [{"bytes": open(f"{sys.argv[1]}/set/img_{n}.png", "rb").read(), "path": None} for n in (1, 2)]
            pandas.DataFrame({"image": images, "prompt": ["it runs", "it sits"]}).to_parquet(f"{sys.argv[1]}/hub/test.parquet")
            """
        #expect(
            try ChildProcess.run(["/usr/bin/env", "python3", "-c", writing, project.path("")]).status == 0)

        let sweep = "sweep hub --model still --frames 2 --metrics flicker --out out"
        let advice = try #require(
            try clips.run(sweep, status: 65).errors.firstMatch(of: #/(?s)python3 -c .*\.parquet/#))
        #expect(try ChildProcess.run(["/bin/sh", "-c", String(advice.output)]).status == 0)
        try clips.run(sweep)
        #expect(try rows(in: "out") == ["images/test-0-0|it runs|images", "images/test-1-0|it sits|images"])
        #expect(
            FileManager.default.contentsEqual(
                atPath: project.path("hub/images/test-1-0.png"), andPath: project.path("set/img_2.png")))
    }
}
