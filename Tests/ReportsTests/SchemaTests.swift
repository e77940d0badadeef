import AnalysisTestSupport
import Foundation
import Reports
import Testing

@Suite("The manual's list of the fields of report.json")
struct SchemaTests {
    @Test func namesEveryPartOfTheContent() throws {
        let manual = URL(fileURLWithPath: #filePath).appendingPathComponent(
            "../../../docs/reference/result-files.md"
        )
        .standardized
        let blocks = try String(contentsOf: manual, encoding: .utf8).components(separatedBy: "```")
        let list = try #require(blocks.first { $0.hasPrefix("\nformat, format_version") })
        // Parts of the content are indented once, in the first column.
        let listed = list.matches(of: /\n  (\S+(?: \S+)*)/).flatMap { $0.1.split(separator: ",") }
            .map { String($0.filter(\.isLetter)) }
        // The file has only what follows from the timelines and the sequences, and nothing about the first page.
        let fields = Mirror(reflecting: SampleContent.small).children.compactMap(\.label)
            .filter {
                ![
                    "timelines", "sequences", "mainMetrics", "videoForms", "chosenCategories",
                    "metricsOutsideSubset", "hasTimesOfWholeSet", "paperTable", "facts", "addedDefaults",
                    "leftOutDefaults",
                    "projectFolders",
                ].contains($0)
            }
            .filter { !["sampleGroups", "groupingNotes", "storedVideos", "hasRecordedFactors"].contains($0) }
            .filter {
                !["referenceCuts", "hasOtherReferences", "omissions", "defects", "networks"].contains($0)
            }
            // The file has these among the notes.
            .filter { $0 != "scriptWarnings" }
            .map { $0 == "testSet" ? "suite" : $0.lowercased() }
        #expect(listed.sorted() == fields.sorted())
    }
}
