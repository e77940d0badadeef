import Files
import Samples
import Testing

@Suite("Categories are the innermost folders in which samples differ")
struct CategoryTests {
    private let data = Dataset()

    @Test(arguments: [
        (["fast/a", "slow/b"], ["fast", "slow"]),
        (["fast/rendered/a", "slow/rendered/b"], ["fast", "slow"]),
        (["v2/fast/rendered/x264/a", "v2/slow/rendered/x264/b"], ["fast", "slow"]),
        (["fast/rendered/a", "medium/b", "slow/rendered/c"], ["fast", "medium", "slow"]),
        (["fast/one/video", "fast/two/video", "slow/three/video"], ["fast", "fast", "slow"]),
        (["animals/cats/a", "animals/dogs/b", "zoo/cats/c"], ["cats", "dogs", "cats"]),
        (["animals/cats/a", "animals/cats/b"], ["cats", "cats"]),
        (["train/cats/a", "val/cats/b"], ["cats", "cats"]),
    ])
    func everyRouteFindsTheSame(names: [String], categories: [String]) throws {
        for name in names { try data.write(name, to: "set/\(name).mp4") }
        #expect(
            try TestSetFiles(at: data.root + "/set", options: InputOptions()).samples.map(\.category)
                == categories
        )
        #expect(try data.scored().map(\.category) == categories)

        let table = "video,prompt\n" + names.map { "\($0).mp4,it moves\n" }.joined()
        for route in [Dataset.Route.data, .prompts, .manifest, .asMetadata] {
            #expect(try data.read(table, route).samples.map(\.category) == categories, "\(route)")
        }
    }

    @Test(arguments: ["metadata.csv", "manifest.csv", "prompts.csv", "scenes.csv"])
    func aTableInAFolderDoesNotHideIt(table: String) throws {
        for category in ["fast", "slow"] {
            try data.write(category, to: "set/\(category)/rendered/a.mp4")
            try data.write("video,prompt\nrendered/a.mp4,it is \(category)", to: "set/\(category)/\(table)")
        }
        let set = try TestSetFiles(at: data.root + "/set", options: InputOptions())
        #expect(
            data.rows(set.samples) == [
                "fast/rendered/a.mp4|it is fast|fast", "slow/rendered/a.mp4|it is slow|slow",
            ])
        #expect(try data.scored().map(\.category) == ["fast", "slow"])
    }

    @Test func aColumnStatesItAndASelectionChangesNone() throws {
        try data.write(to: "set/fast/rendered/a.mp4", "set/slow/rendered/b.mp4", "set/mixed/c.mp4")
        try data.write("video,category\nc.mp4,stated", to: "set/mixed/manifest.csv")
        var options = InputOptions()
        options.exclude = ["slow"]
        #expect(
            try TestSetFiles(at: data.root + "/set", options: options).samples.map(\.category).sorted() == [
                "fast", "stated",
            ])
    }
}
