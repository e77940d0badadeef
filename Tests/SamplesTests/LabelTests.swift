import Foundation
import Samples
import Testing

@Suite struct LabelTests {
    private func record(_ value: ManifestValue) -> ManifestRecord {
        ManifestRecord(file: "list.csv", line: 2, fields: [.init(name: "label", line: 2, value: value)])
    }

    @Test(arguments: [
        "boat; teddy bear", "['boat' 'teddy bear']", #"["boat", "teddy bear"]"#, "('boat', 'teddy_bear')",
        "[boat, teddy bear]", "['boat'\n 'teddy bear' 'nan']", "boat|teddy bear",
        "array(['boat', 'teddy bear'], dtype=object)",
    ])
    func listsInCells(_ cell: String) throws {
        #expect(try record(.text(cell)).labels(["label"]) == ["boat", "teddy bear"])
    }

    @Test(arguments: ["N/A", "none", "NaN", "-", "[]", "<NA>", " "])
    func wordsForNoLabel(_ cell: String) throws {
        #expect(try record(.text(cell)).labels(["label"]) == [])
        #expect(try record(.text(cell)).scene(["label"]) == nil)
    }

    @Test func aSceneIsOneLabelInLowerCase() throws {
        for value in [.text("Sea"), .text("['sea']"), .list([.text("SEA")])] as [ManifestValue] {
            #expect(try record(value).scene(["label"]) == "sea")
        }
        #expect(throws: TestSetError.self) { try record(.text("['sea', 'beach']")).scene(["label"]) }
    }
}
