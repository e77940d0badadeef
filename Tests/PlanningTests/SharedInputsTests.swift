import Benchmarks
import Files
import Foundation
import Harness
import Media
import Statistics
import Testing

@Suite("Models that are paired by their inputs")
struct SharedInputsTests {
    private let outputs = Outputs()

    /// The first frames tell nothing here.
    @Test(arguments: [["png"], ["txt"], ["png", "txt"]], 0..<12)
    func inputsDecideTheSamplesWhateverTheNames(inputs: [String], seed: Int) throws {
        var random = SplitMix64(seed: UInt64(seed))
        for (number, model) in ["a", "b", "c"].enumerated() {
            let form = ["job_#", "W_seed42", "\(model)_W", "xR_seedR", "26050\(number)_R"][
                random.index(below: 5)]
            let jobs = animals.indices.shuffled(using: &random).dropFirst(random.index(below: 2))
            for (counter, sample) in jobs.enumerated() {
                let name =
                    "\(model)/"
                    + form.replacing("#", with: "\(counter)").replacing("W", with: animals[sample])
                    .replacing("R", with: "\(random.index(below: 1_000_000))")
                try outputs.video(name, of: sample, showing: Outputs.picture(100 + 8 * number + sample))
                if inputs.contains("png") {
                    try outputs.write(PNGWriter.encode(Outputs.picture(sample)), to: name + ".png")
                }
                let rewriting = inputs.count > 1 && number == seed % 4 ? ", cinematic" : ""
                if inputs.contains("txt") {
                    try outputs.lines([prompt(sample) + rewriting], to: name + ".txt")
                }
            }
        }
        if seed % 2 == 0 { try outputs.video("b/warmup", of: 99) }
        let resolved = try outputs.resolve(["@a", "@b", "@c"])
        outputs.expectTruth(in: resolved, hasPrompts: false)
    }

    @Test(arguments: [false, true]) func aCounterPairsTwoImagesOnlyIfTheyShowOneScene(isResaved: Bool) throws
    {
        for (model, failed) in [("a", 2), ("b", isResaved ? 2 : 3)] {
            for (counter, sample) in animals.indices.filter({ $0 != failed }).enumerated() {
                var image = Outputs.picture(sample)
                if model == "b", counter == 2 { image.pixels[0] += 1 }
                try outputs.video("\(model)/job_\(counter)", of: sample)
                try outputs.write(PNGWriter.encode(image), to: "\(model)/job_\(counter).png")
            }
        }
        outputs.expectTruth(in: try outputs.resolve(["@a", "@b"]), hasPrompts: false)
    }

    @Test func equalImagesDoNotJoinStatedSamples() throws {
        try outputs.writeInputs()
        for sample in animals.indices {
            try outputs.video("a/\(sample)", of: sample % 7)
            if sample < 7 { try outputs.video("b/\(animals[sample])", of: sample) }
        }
        let rows = animals.indices.map { "a/\($0).npy,s\($0),in/\(animals[$0 % 7]).png" }
        try outputs.lines(["video,sample,image"] + rows, to: "a.csv")
        let table = try outputs.resolve(["a=@a.csv", "@b"], images: "@in").videoTable
        #expect(table.rows.prefix(8).map(\.sample.id) == animals.indices.map { "s\($0)" })
    }

    @Test func oneImageWithTwoPromptsDoesNotOverruleNames() throws {
        let names = [
            "a": ["cat_left", "dog_left", "dog_right", "owl"],
            "b": ["cat_right", "dog_left", "dog_right", "owl"],
        ]
        for (model, own) in names {
            for (name, image) in zip(own, [0, 1, 1, 2]) {
                try outputs.video("\(model)/\(name)", of: image)
                try outputs.write(PNGWriter.encode(Outputs.picture(image)), to: "\(model)/\(name).png")
            }
        }
        #expect(
            try outputs.resolve(["@a", "@b"]).samples.map(\.id) == [
                "cat_left", "cat_right", "dog_left", "dog_right", "owl",
            ])
    }

    @Test func equalInputImagesPairModels() throws {
        for (job, sample) in (Array(animals.indices) + animals.indices.reversed()).enumerated() {
            let name = "\(job < 8 ? "a" : "b")/260504_1\(10 + job)07_\(977 * job)"
            try outputs.video(name + "_37", of: sample)
            try outputs.write(PNGWriter.encode(Outputs.picture(sample)), to: name + ".png")
        }
        outputs.expectTruth(in: try outputs.resolve(["@a", "@b"]), hasPrompts: false)
    }
}
