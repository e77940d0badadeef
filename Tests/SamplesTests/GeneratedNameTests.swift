import Samples
import Testing

/// Videos that i2vbench has generated have hashes in their names.
struct GeneratedNameTests {
    private func partners(_ videos: [String], _ files: [String], for use: SampleMatching.Use) throws
        -> [[Int]]
    {
        try SampleMatching([videos, files].map { $0.map { .init($0) } }, for: use).partners
    }

    @Test(arguments: [SampleMatching.Use.images, .prompts, .clips, .models])
    func theyAreMatchedWithTheFilesOfTheirSamples(use: SampleMatching.Use) throws {
        let videos = ["boat-5d41402a-seed0.mp4", "fox-12345678-seed0.mp4"]
        #expect(try partners(videos, ["fox", "boat"], for: use) == [[1], [0]])
    }

    @Test func anIDThatIsNoFileNameIsFoundByItsHash() throws {
        let videos = ["pets_cat-6421fb05-5d41402a-seed0.mp4", "_-a810bf84-7d793037-seed0.mp4"]
        #expect(try partners(videos, ["images/猫.png", "images/pets/cat.png"], for: .images) == [[1], [0]])
    }

    @Test func samplesWithCategoriesAreMatchedWithAFlatFolder() throws {
        let videos = [
            "pets_cat-6421fb05-5d41402a-seed0.mp4", "wild_life_red_fox-65f10349-7d793037-seed0.mp4",
        ]
        #expect(try partners(videos, ["red_fox.mp4", "cat.mp4"], for: .models) == [[1], [0]])
    }

    @Test func hashesThatNameTheSamplesStay() throws {
        let videos = ["clip-5d41402a-seed0.mp4", "clip-7d793037-seed0.mp4", "fox-9e107d9d-seed0.mp4"]
        let images = ["clip-7d793037.png", "clip-5d41402a.png", "fox-9e107d9d.png", "fox.png"]
        #expect(try partners(videos, images, for: .images) == [[1], [0], [2]])
    }
}
