import Files
import Foundation
import Testing

@Suite("Files of the user's in a results folder")
struct UsersFilesTests {
    @Test func onlyOurOwnHalfWrittenFilesAreRemoved() throws {
        let folder = try PlanFolder()
        let theirs = [".notes.partial", ".partial", ".results.partially-done", "video.partial"]
        for name in theirs + [".report.md.i2vbench-partial", ".report.md.i2vbench-partial-2"] {
            try "text".write(toFile: "\(folder.folder)/\(name)", atomically: false, encoding: .utf8)
        }
        PartialFile.removeAbandoned(in: folder.folder)
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.folder).sorted() == theirs)
    }
}
