import Files
import Samples
import Testing

@Suite("Advice does not mix the editions of a test set")
struct EditionTests {
    private let data = Dataset()
    private var set: String { data.root + "/set" }

    /// Writes a sample's own folder. Its two images raise the question of which is the input.
    private func writeSample(_ folder: String, prompt: String, image: String? = nil) throws {
        try data.write(image ?? folder, to: "set/\(folder)/first_frame.jpg")
        try data.write("mask of \(folder)", to: "set/\(folder)/outline.jpg")
        try data.write(prompt, to: "set/\(folder)/prompt.txt")
    }

    /// Follows each line of advice, and returns the folders of the samples for those that select the first frames.
    private func advisedSamples() throws -> [[String]] {
        let readings = try PrintedAdvice.followed(at: set).map { $0.compactMap(\.image) }
        let ofFirstFrames = readings.filter { images in images.allSatisfy { $0.fileName == "first_frame.jpg" }
        }
        return ofFirstFrames.map { images in images.map { $0.parentFolder.replacing(set + "/", with: "") } }
    }

    @Test(arguments: ["current/", ""]) func eachEditionIsAdvisedByItself(current: String) throws {
        try writeSample("\(current)balls/s1", prompt: "a red ball rolls")
        try writeSample("\(current)balls/s2", prompt: "a blue ball falls")
        try writeSample("\(current)boats/s3", prompt: "a boat sails on")
        try writeSample("archive/balls/s1", prompt: "a red ball rolls")
        try writeSample("archive/boats/s3", prompt: "a boat sails")
        #expect(
            try advisedSamples() == [
                ["balls/s1", "balls/s2", "boats/s3"].map { current + $0 },
                ["archive/balls/s1", "archive/boats/s3"],
            ])
    }

    @Test func aListBesideTheEditionsIsNotGivenToTheOldOne() throws {
        for (edition, prompt) in ["new": "a boat sails on", "old": "a ship lies still"] {
            try writeSample("\(edition)/balls/s1", prompt: "a red ball rolls")
            try writeSample("\(edition)/boats/s2", prompt: prompt)
        }
        try data.write("id,prompt\ns1,a red ball rolls on\ns2,a boat sails on", to: "set/final_prompts.csv")
        let readings = try PrintedAdvice.followed(at: set)
        let old = readings.filter { samples in samples.allSatisfy { $0.image?.contains("/old/") == true } }
        #expect(Set(old.map { $0.compactMap(\.prompt) }) == [["a red ball rolls", "a ship lies still"]])
    }

    @Test func equalImagesShowEditionsWhosePromptsWereRewritten() throws {
        for edition in ["long", "short"] {
            try writeSample("\(edition)/balls/s1", prompt: "a \(edition) ball rolls", image: "ball")
            try writeSample("\(edition)/boats/s2", prompt: "a \(edition) boat sails", image: "boat")
        }
        #expect(
            try advisedSamples() == [
                ["long/balls/s1", "long/boats/s2"], ["short/balls/s1", "short/boats/s2"],
            ])
    }

    @Test func partsThatShareOnlyNamesAndACommonPromptAreAdvisedTogether() throws {
        let folders = ["easy", "hard"].flatMap { level in
            ["maze/s1", "maze/s2", "path/s1", "path/s2"].map { "\(level)/\($0)" }
        }
        for folder in folders { try writeSample(folder, prompt: "solve the puzzle") }
        #expect(try advisedSamples() == [folders])
    }

    @Test func theUsersOwnSelectionMayJoinEditions() throws {
        for edition in ["new", "old"] {
            try writeSample("\(edition)/balls/s1", prompt: "a red ball rolls")
            try writeSample("\(edition)/boats/s2", prompt: "a boat sails on")
        }
        var options = InputOptions()
        options.include = ["first_frame"]
        #expect(try TestSetFiles(at: set, options: options).samples.count == 4)
    }
}
