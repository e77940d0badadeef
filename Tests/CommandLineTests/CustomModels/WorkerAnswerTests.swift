import Foundation
import TestSupport
import Testing

/// What a script gets, and how its answers are read.
@Suite("Requests and answers of custom models", .slow) struct WorkerAnswerTests {
    private let script: ScriptProject

    init() throws { script = try ScriptProject() }

    /// Only sample 1 has dark pixels, so the others look like 0…1 in either range.
    private static let shades =
        "shades = [v if number(request) == 1 else 128 + v // 2 for v in noise(number(request))]"

    private func writeModel(floats value: String, fields: String = "") throws {
        try script.writeModel(
            Self.shades, result: "save(output, floats([\(value) for v in shades]), '<f4')", fields: fields)
    }

    private func videosInBytes() throws -> [String] {
        try script.writeModel(Self.shades, result: "save(output, bytes(shades))")
        return try script.freshVideos()
    }

    @Test(.withReports, arguments: [("v / 255", "(0, 1)"), ("v / 127.5 - 1", "(-1, 1)"), ("v", "(0, 255)")])
    func aDeclaredRangeHoldsForEveryVideo(value: String, range: String) throws {
        let expected = try videosInBytes()
        try writeModel(floats: value, fields: "value_range=\(range)")
        #expect(try script.sweep().calls == 3)
        #expect(try script.videos() == expected)
        // The only remark is true: this noise does not start from the input image.
        #expect(try script.notes().allSatisfy { $0.contains("input image") })
    }

    /// With `--limit 1`, an earlier command has misread the bright video.
    @Test(arguments: [false, true]) func aVideoThatWasMisreadIsGeneratedAgain(inEarlierCommand: Bool) throws {
        let expected = try videosInBytes()
        try writeModel(floats: "v / 127.5 - 1")
        if inEarlierCommand { #expect(try script.sweep("--limit 1").messages.contains("0…1")) }
        #expect(try script.sweep().messages.contains("−1…1"))
        #expect(try script.videos() == expected)
        let ranges: [String] = try script.column(
            "SELECT value FROM video, json_each(notes) WHERE is_current AND value LIKE '%range'")
        #expect(ranges == Array(repeating: "signed_range", count: 3))
    }

    @Test func valuesOutsideTheDeclaredRangeFail() throws {
        try writeModel(floats: "v / 127.5 - 1", fields: "value_range=(0, 1)")
        try script.sweep(status: 2)
        #expect(try script.column("SELECT DISTINCT sample FROM failures") == ["1"])
    }

    @Test func declaringAnotherRangeIsNoHarmlessEdit() throws {
        try writeModel(floats: "v / 127.5 - 1")
        try script.sweep("--limit 1")
        try writeModel(floats: "v / 127.5 - 1", fields: "value_range=(-1, 1)")
        #expect(try script.sweep("--limit 1 --keep-videos").calls == 1)
    }

    /// A script that read the worker's input would wait until the time limit.
    @Test func theScriptHasAnEmptyInput() throws {
        try script.writeModel("assert sys.stdin.read() == ''")
        #expect(try script.sweep("--time-limit 20").calls == 3)
    }

    @Test(.withReports) func anAssumedFrameRateIsNamed() throws {
        try script.writeModel(fields: "fps=None")
        #expect(try script.sweep().messages.contains("8 fps"))
        #expect(try script.notes().contains { $0.contains("8 fps") })
    }

    @Test func theViewsShowTheSeedsThatTheModelGot() throws {
        try script.writeModel("print(request['seed'], request['seed31'], file=open('seeds.txt', 'a'))")
        try script.sweep("--seeds 0,18446744073709551615")
        let received = try script.project.text("seeds.txt").split(separator: "\n").map(String.init).sorted()
        let shown: [String] = try script.column(
            "SELECT model_seed || ' ' || model_seed31 FROM current_scores ORDER BY 1")
        #expect(shown.count == 6)
        #expect(shown == received)
        #expect(try script.column("SELECT max(model_seed31) < 2147483648 FROM scores_long") == [true])
    }

    /// The errors of NumPy, and the warning of Lightning 1.9.
    @Test(arguments: [
        "raise ValueError('Seed must be between 0 and 2**32 - 1')",
        "import warnings; warnings.warn(f\"{request['seed']} is not in bounds, numpy accepts from 0 to 4294967295\")",
    ])
    func aFailureOnTheLongSeedNamesTheShortOne(line: String) throws {
        try script.writeModel(line)
        try script.sweep("--limit 1", status: 2)
        #expect(try script.column("SELECT instr(reason, 'seed31') > 0 FROM failures") == [true])
    }

    @Test(arguments: [
        ("", "--steps 3", "3"), ("options: {count: 5}", "--steps 3", "3"),
        ("options: {count: 5, steps: 4}", "", "5"),
    ])
    func anAliasSetsItsOption(plan: String, line: String, expected: String) throws {
        try script.writeModel(
            "open('count.txt', 'w').write(str(request['options']['count']))",
            options: "'count': {'type': 'integer', 'aliases': ['steps']}")
        try script.plan(plan)
        try script.sweep("--limit 1 \(line)")
        #expect(try script.project.text("count.txt") == expected)
        #expect(
            try script.column("SELECT value FROM variant_settings WHERE setting IN ('count', 'steps')") == [
                expected
            ])
    }

    @Test func anOptionThatOneVariantLacksStopsTheCommand() throws {
        try script.writeModel(options: "**({'extra': {}} if given['ckpt'].endswith('a.ckpt') else {})")
        try script.plan("options: {ckpt: [a.ckpt, b.ckpt], extra: 1}")
        #expect(try script.sweep(status: 64).calls == 0)
    }

    @Test func aNegativePromptThatTheModelIgnoresIsNotListed() throws {
        try script.writeModel(fields: "ignores=['negative_prompt']")
        try script.plan("negative_prompt: blurry")
        #expect(try script.sweep().messages.contains("blurry"))
        #expect(try script.column("SELECT count(*) FROM variant_settings WHERE value = 'blurry'") == [0])
    }
}
