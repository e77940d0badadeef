import TestSupport
import Testing

@Suite("A baseline that is run elsewhere", .slow)
struct ExportImportTests {
    @Test(.withReports) func twoTestSetsKeepTheirImportsAndAWarningReachesTheReport() throws {
        let project = try Project()
        // An image is the first frame of the video with its seed.
        for (file, seed) in [
            "A/boat.png": 1, "A/fox.png": 2, "B/boat.png": 3,
            "swapped/boat.npy": 2, "swapped/fox.npy": 1, "right/boat.npy": 3,
        ] {
            try project.put(file, seed)
        }
        try project.write("boat: a boat\nfox: a fox\n", to: "texts.txt")

        try project.run(line: "suite export A --prompts texts.txt -o inputs")
        #expect(try project.text("inputs/prompts.csv").hasSuffix("fox,all,images/fox.png,a fox\n"))

        let swapped = try project.run(line: "import Mine swapped --suite A --prompts texts.txt")
        #expect(swapped.output.contains("swapped/boat.npy: starts from the input image of “fox”"))
        #expect(try !project.run(line: "import Mine right --suite B").errors.contains("warning"))

        try project.run(
            line: "sweep A --prompts texts.txt --model runs/folder/systems/Mine.json --metrics flicker")
        #expect(try project.text("runs/A/report.md").contains("videos of “Mine” do not start"))
    }
}
