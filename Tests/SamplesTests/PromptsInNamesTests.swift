import Samples
import Testing

/// File names that generators make from the prompt, against a list with one prompt per line.
struct PromptsInNamesTests {
    private static let prompts = [
        "a red ball rolls to the left", "a red ball rolls to the right", "two cars drive along a road",
    ]

    /// The line of each name.
    private func lines(_ names: [String], _ prompts: [String] = prompts) throws -> [[Int]] {
        try SampleMatching([names.map { .init($0) }, prompts.map { .init(nil, prompt: $0) }], for: .prompts)
            .partners
    }

    @Test(arguments: [
        "i2v-14B_1280*720_1_%_20260301_10#512.mp4", "2026-03-01-10:1#:07_seed42_%.mp4", "%-0.mp4",
    ])
    func aPromptInsideANameBeatsItsPosition(_ form: String) throws {
        let names = Self.prompts.reversed().enumerated().map { number, prompt in
            form.replacing("%", with: prompt.replacing(" ", with: "_")).replacing("#", with: "\(number)")
        }
        #expect(try lines(names) == [[2], [1], [0]])
    }

    @Test func aBeginningThatFitsTwoPromptsGetsNeither() throws {
        let names = ["val-500-a-red-ball-rolls-to-1772301.mp4", "val-500-two-cars-drive-along-1772302.mp4"]
        #expect(try lines(names) == [[], [2]])
    }

    @Test func aRepeatedLineCountsOnceByName() throws {
        let names = Self.prompts.map { $0 + "-0.mp4" }
        #expect(try lines(names, [Self.prompts[2]] + Self.prompts) == [[1], [2], [0]])
    }

    @Test func aRepeatedLineKeepsItsPosition() throws {
        #expect(try lines(["0.mp4", "1.mp4", "2.mp4"], ["a fox", "a fox", "a cow"]) == [[0], [1], [2]])
    }

    @Test func allSeedsOfASampleShareItsLine() throws {
        let names = (0..<3).flatMap { sample in (0..<2).map { "sample_000\(sample)_\($0).mp4" } }
        #expect(try lines(names) == [[0], [0], [1], [1], [2], [2]])
    }
}
