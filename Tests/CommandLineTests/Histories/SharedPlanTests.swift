import Foundation
import GRDB
import TestSupport
import Testing

/// `PlanOptionTests` has the table of options. This adds the parser, and the settings of generators.
@Suite("An option gives a plan file and a test set the same plan", .slow) struct SharedPlanTests {
    private static let small =
        "--limit 1 --metrics flicker --weights demo --steps 1 --frames 2 --width 32 --height 32"

    /// Each is a model, then options that go together.
    private static let lines = [
        "model.py --metrics flicker --generator-option ckpt=b.ckpt --vary level=x,y --baseline level=y --margin 5% "
            + "--until-decided flicker --seeds 3 --limit 1 --skip 1 --categories all --negative-prompt blurry --lossless",
        "model.py --metrics flicker --include [01]* --exclude 1 --prompts texts.csv --key-column name --prompt-column de "
            + "--column category=en --crf 30 --row Model --allow bars",
        "model.py --metrics psnr --reference real --match order --match-size --match-length --crop left --align index "
            + "--conditioning-frames 2 --last-conditioning-frames 1 --reference-offset 1 --reference-fit stretch "
            + "--reference-fps 16 --reference-stride 2 --reference-crop right",
        "consisti2v \(small) --preset paper --eta 0.5 --text-guidance 2 --guidance-rescale 0.5 --frame-stride 2 "
            + "--noise progressive --alpha 0.5 --frameinit-filter butterworth --filter-order 2 --tau 700 --ds 0.4 --dt 0.3 "
            + "--fps 12 --image-fit crop --chunks 2 --no-chunk-frameinit --exact --precision fp32 --device cpu",
        "consisti2v \(small) --sampler dpm++2m --image-guidance 2 --no-temporal-conditioning --no-spatial-conditioning "
            + "--no-frameinit --first-frame generate --first-frame-weights demo --first-frame-steps 1 --first-frame-guidance 2",
        "consisti2v \(small) --camera perspective --points 0,0>4,2_32,0>32,0_32,32>32,32_0,32>4,30",
        "consisti2v \(small) --layout-video layout.npy --layout-first-frame --d0 0.5",
        "lookback \(small.replacing("--weights", with: "--generator-weights")) --initialization add_noise",
        "still --metrics flicker --frames 2 --width 16 --height 16 --real-clips",
    ]

    @Test(arguments: lines) func theStoredPlansAreEqual(line: String) throws {
        let script = try ScriptProject()
        let project = script.project
        for number in 0..<3 { try project.put("real/\(number + 1).npy", number, frames: 12) }
        try project.put("layout.npy", 9, frames: 2)
        try project.write("name,en,de\n0,a ball,ein Ball\n", to: "texts.csv")

        // The value of --points has spaces.
        let words = line.components(separatedBy: " ").map {
            $0.contains(">") ? $0.replacing("_", with: " ") : $0
        }
        let testSet = words.contains("--real-clips") ? "real" : "A"
        try project.write("{test_sets: [\(testSet)], models: [still]}", to: "plan.yaml")
        try project.run(["sweep", "plan.yaml", "--out", "swept", "--model"] + words)
        try project.run(["sweep", testSet, "--out", "single", "--model"] + words)

        // A sweep makes the paths of its options absolute.
        let plan = """
            SELECT fullkey || ' ' || replace(atom, '\(project.path(""))', '') FROM run, json_tree(
                json_remove(plan, '$.command', '$.request', '$.planText', '$.planValues', '$.reportFolder'))
            WHERE atom NOTNULL
            """
        let swept = Set<String>(try script.column(plan, in: "swept"))
        let single = Set<String>(try script.column(plan, in: "single"))
        #expect(swept.symmetricDifference(single).sorted() == [])
        #expect(try !script.videos(in: "swept").isEmpty)
        #expect(try script.videos(in: "swept") == script.videos(in: "single"))
    }
}
