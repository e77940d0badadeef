import Foundation
import Media
import Records
import Store
import TestSupport
import Testing

@Suite("Prompts reach the generator", .slow)
struct GeneratorPromptTests {
    private let project: Project
    private let echo = "sweep --generator echo.py --weights demo --metrics flicker"
    private let lines = "a dark box slides\na grey box rises\na light box falls\n"
    private let prompts = [40: "a dark box slides", 120: "a grey box rises", 200: "a light box falls"]

    init() throws {
        project = try Project.withEcho()
        for (name, shade) in ["dark": 40, "grey": 120, "light": 200] as [String: UInt8] {
            try project.putImage("set/\(name).png", shade: shade)
        }
    }

    /// Expects a message before the first video and in the dry run, once in each.
    private func expectWarning(_ command: String, _ text: String) throws {
        #expect(try project.run(line: command + " --dry-run").output.ranges(of: text).count == 1)
        let result = try project.run(line: command)
        let early = result.errors.components(separatedBy: "generating video")[0]
        #expect(early.contains(text), "\(result.errors)")
        #expect((result.errors + result.output).ranges(of: text).count == 1)
    }

    @Test(arguments: ["", "dark: a\ngrey: b\nlight: c\n"])
    func anUnusedListStopsTheSweepAndItsAdviceWorks(usedList: String) throws {
        if !usedList.isEmpty { try project.write(usedList, to: "set/prompts.txt") }
        try project.write(lines, to: "set/test_prompts.txt")
        let errors = try project.run(line: echo + " set", status: 65).errors
        #expect(try project.takeRequests() == [])

        let advice = try #require(errors.firstMatch(of: #/add (--prompts .*?) \(/#)).1
        try project.run(
            echo.components(separatedBy: " ") + ["set"] + #require(ShellWords(parsing: String(advice))).words)
        #expect(try project.takePrompts() == prompts)
    }

    @Test func linesInOrderNeedTheOption() throws {
        try project.write(lines, to: "set/prompts.txt")
        #expect(try project.run(line: echo + " set", status: 65).errors.contains("add --match order"))
        try expectWarning(echo + " set --match order", "3 images have a prompt, by position")
        #expect(try project.takePrompts() == prompts)
    }

    @Test func theOrderDoesNotOverruleNamesBesideTheImages() throws {
        try project.write(
            prompts.sorted { $0.key > $1.key }.map { "\($1.split(separator: " ")[1]): \($1)\n" }.joined(),
            to: "set/prompts.txt")
        try project.run(line: echo + " set --match order")
        #expect(try project.takePrompts() == prompts)
    }

    @Test(arguments: ["", ", prompts: own.txt"])
    func plansTakeAFileOfPrompts(_ key: String) throws {
        try project.write(lines, to: "own.txt")
        try project.write("unusable", to: "set/prompts.txt")
        try project.write(
            "{test_sets: [{test_set: set\(key)}], models: [echo.py], metrics: [flicker], match: order}",
            to: "plan.yaml")
        try project.run(line: "sweep plan.yaml" + (key.isEmpty ? " --prompts own.txt" : ""))
        #expect(try project.takePrompts() == prompts)
    }

    @Test func aListOfImagesNamesTheImageOfEachLine() throws {
        for (number, shade) in [3: 40, 1: 120, 2: 200] as [Int: UInt8] {
            try project.putImage("listed/images/\(number).png", shade: shade)
        }
        try project.write("images/3.png\nimages/1.png\nimages/2.png\n", to: "listed/images.txt")
        try project.write(lines, to: "listed/prompts.txt")
        #expect(try project.run(line: echo + " listed --verbose").output.contains("0 skipped"))
        #expect(try project.takePrompts() == prompts)
    }

    @Test func fileNamesAreOfferedAsPrompts() throws {
        for (shade, prompt) in prompts {
            try project.putImage("named/\(300 - shade)_\(prompt).png", shade: UInt8(shade))
        }
        try expectWarning(echo + " named", "add --prompts filenames")
        _ = try project.takeRequests()
        try project.run(line: echo + " named --prompts filenames")
        #expect(try project.takePrompts() == prompts)
    }

    @Test func twoColumnsOfPromptsNeedAChoice() throws {
        try project.write(
            "image,prompt_de,prompt_en\nset/dark.png,eine Kiste gleitet weg,a dark box slides\n",
            to: "two.csv")
        #expect(try project.run(line: echo + " two.csv", status: 65).errors.contains("--prompt-column"))
        try project.run(line: echo + " two.csv --prompt-column prompt_en")
        #expect(try project.takePrompts() == [40: "a dark box slides"])
    }

    @Test func anImageMayHaveSeveralPrompts() throws {
        try project.write(
            #"[{"id": "a", "image": "set/dark.png", "prompt": ["up", "down"]}]"#, to: "list.json")
        try project.run(line: echo + " list.json")
        #expect(try project.takeRequests().map(\.prompt).sorted() == ["down", "up"])
    }

    @Test(.withReports) func theDryRunShowsWhatTheGeneratorGets() throws {
        try project.write("a dark box slides", to: "set/dark.txt")
        let command = echo + " set --limit 1 --negative-prompt blurry --seeds 12000000000000000001"
        let shown = try project.run(line: command + " --dry-run --verbose").output
        try project.run(line: command)
        let request = try #require(try project.takeRequests().first)
        #expect(
            shown.contains(
                "set/dark.png, prompt “\(request.prompt)”, negative prompt “blurry”, seed \(request.seed)"
            ))
        #expect(try project.text("runs/set/scores.csv").contains(",12000000000000000001,"))
    }

    @Test(arguments: [75, 76])
    func aPromptThatWillBeCutIsNamed(tokens: Int) throws {
        try project.write(Array(repeating: "box", count: tokens).joined(separator: " "), to: "set/dark.txt")
        let shown = try project.run(line: "sweep set --weights demo --metrics flicker --dry-run").output
        #expect(shown.contains("1 of 3 samples (dark) is too long") == (tokens > 75))
    }

    @Test func oneLineServesAllSeedsBeforeACommonSuffix() throws {
        for sample in 0..<3 {
            for seed in 0..<2 { try project.put("videos/\(sample)-\(seed)_regular.npy", 2 * sample + seed) }
        }
        try project.write(lines, to: "lines.txt")
        try project.run(line: "score videos --prompts lines.txt --metrics flicker --out out")
        let rows = try Store(path: project.path("out/store.sqlite"), access: .readOnly).rows(
            "SELECT path FROM current_scores WHERE sample = 'a grey box rises' ORDER BY path")
        #expect(rows.map { "\($0)" }.map { $0.contains(#/1-[01]_regular/#) } == [true, true])
    }

    @Test func aWideVideoHasBarsOnlyOnRequest() throws {
        let still = "generate --generator still --image set/light.png --width 32 --height 16 --frames 2 -o"
        try project.run(line: still + " bars --image-fit short-side")
        #expect(try !project.run(line: still + " filled").errors.contains("warning"))
        #expect(try MediaDecoder().image(at: project.path("bars")).pixels[0] == 0)
        #expect(try Set(MediaDecoder().image(at: project.path("filled")).pixels) == [200])
        try project.putImage("tall/a.png", shade: 9, width: 80, height: 144)
        let plan =
            "sweep tall --generator still --metrics flicker --width 40 --height 72 --image-fit short-side"
        try expectWarning(plan, "only the middle 31 %")
    }

    @Test(.withReports) func anUnreadableImageFailsWithItsCause() throws {
        try project.put("videos/dark.npy", 1)
        try project.write("", to: "set/dark.png")
        let result = try project.run(
            line: "score videos --images set --weights demo --metrics flicker,isim_first", status: 2)
        #expect(result.output.contains("an empty file"))
    }

    @Test(.withReports) func aFailedVideoIsExplainedOnce() throws {
        try project.put("videos/good.npy", 1)
        try project.write("no video", to: "videos/bad.mp4")
        let scored = try project.run(line: "score videos --metrics flicker", status: 2)
        #expect((scored.errors + scored.output).ranges(of: "no known format").count == 1)
        try project.write(
            "from i2vbench_worker import serve\nserve(lambda request: 1 / 0, name='Broken')", to: "broken.py")
        let made = try project.run(
            line: "sweep set --limit 1 --generator broken.py --metrics flicker", status: 2)
        #expect((made.errors + made.output).ranges(of: "division by zero").count == 1)
    }
}
