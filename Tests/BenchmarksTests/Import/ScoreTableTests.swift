import Benchmarks
import Testing

/// Ratings as people, spreadsheets and statistics programs write them.
struct ScoreTableTests {
    let folder: TemporaryFolder
    private let samples = ["fox", "owl"].map { Sample(id: $0, category: "animals") }

    init() throws { folder = try TemporaryFolder() }

    private func table(_ text: String) throws -> ScoreTable {
        try ScoreTable(Ratings(file: folder.write(text, to: "ratings.csv")), samples: samples)
    }

    @Test(arguments: [
        "video,metric,value,judge\nfox.mp4,Beauty,4.5,Ann\nowl.mp4,Beauty,2,Ann\n",
        "video;metric;value;judge\nfox.mp4;Beauty;4,5;Ann\nowl.mp4;Beauty;2;Ann\n",
        "video,metric,value,judge\nfox.mp4,Beauty,4.5,Ann\nowl.mp4,beauty ,2,ann\n",
        "Ratings, May\nvideo,judge,Beauty\nfox.mp4,Ann,\"4,5\"\nowl.mp4,Ann,２\n",
    ])
    func valuesAreThoseThatWereMeant(_ text: String) throws {
        let entries = try table(text).entries
        #expect(entries.map(\.value) == [4.5, 2] && entries.map(\.sample) == ["fox", "owl"])
        #expect(Set(entries.map(\.metric)) == ["Beauty"] && Set(entries.map(\.judge)) == ["Ann"])
    }

    @Test(arguments: ["", "NA", "n/a"]) func aMissingValueIsToldAndNoZero(_ cell: String) throws {
        let found = try table("video,metric,value\nfox.mp4,Beauty,4\nowl.mp4,Beauty,\(cell)\n")
        #expect(found.entries.map(\.sample) == ["fox"])
        #expect(found.strays.map(\.reason) == ["no value for “Beauty”"])
    }

    /// 1,234 may be a thousand and more, or a little above one.
    @Test(arguments: ["\"1,234\"", "good", "0x10", "inf", "4/5"]) func whatMayBeTwoNumbersIsRefused(
        _ cell: String
    ) throws {
        let error = #expect(throws: TestSetError.self) {
            _ = try table("video,metric,value\nfox.mp4,Beauty,\(cell)\n")
        }
        #expect("\(String(describing: error))".contains("a number such as 4.5"))
    }

    @Test func aSecondValueOfOneJudgeIsRefused() throws {
        #expect(throws: TestSetError.self) {
            _ = try table("video,metric,value,judge\nfox.mp4,Beauty,4,Ann\nfox.mp4,BEAUTY,2,ANN\n")
        }
    }
}
