import Foundation
import Reports
import Testing

@Suite("The record of a report's files")
final class ReportFolderTests {
    private let root = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    private var url: URL { root.appendingPathComponent("report") }
    private var notes: [String] = []

    deinit { try? FileManager.default.removeItem(at: root) }

    private func write(_ paths: String...) throws {
        try ReportFolder.update(url, replacing: [.charts], note: { self.notes.append($0.line) }) { folder in
            for path in paths { try folder.write("ours", as: path, in: .charts) }
        }
    }

    private func put(_ text: String, _ path: String) throws {
        try Report.write(text, to: url.appendingPathComponent(path))
    }
    private func text(_ path: String) -> String? {
        try? String(contentsOf: url.appendingPathComponent(path), encoding: .utf8)
    }

    @Test func supersededFilesAreRemovedAndOthersStay() throws {
        try write("assets/a.svg", "assets/b.svg")
        try put("mine", "assets/c.svg")
        try write("assets/b.svg", "assets/c.svg")
        #expect(["a", "b", "c"].map { text("assets/\($0).svg") } == [nil, "ours", "mine"])
        #expect(notes.count == 1)
    }

    @Test func aUsersPageIsAnError() throws {
        try put("# Mine", "report.md")
        #expect(throws: ReportError.self) { try self.write("report.md") }
        #expect(text("report.md") == "# Mine")
    }

    @Test func editsAreKept() throws {
        try write("report.md", "a.svg")
        try put("first", "report.md")
        try put("drawn", "a.svg")
        try write("report.md")
        try put("second", "report.md")
        try write("report.md")
        let names = ["report.md", "report.md.edited", "report.md.edited-2", "a.svg.edited"]
        #expect(names.map(text) == ["ours", "first", "second", "drawn"])
    }

    @Test func filesOfAnInterruptedUpdateAreStillOurs() throws {
        #expect(throws: CancellationError.self) {
            try ReportFolder.update(self.url, replacing: [], subject: "new") { folder in
                try folder.write("half", as: "a.svg", in: .charts)
                throw CancellationError()
            }
        }
        #expect(ReportFolder(url).subject == nil)
        try write("b.svg")
        #expect(text("a.svg") == nil)
    }

    @Test func anEditAfterAFailedUpdateIsKept() throws {
        try write("a.svg", "b.svg")
        #expect(throws: CancellationError.self) {
            try ReportFolder.update(self.url, replacing: []) { folder in
                for path in ["a.svg", "b.svg"] { try folder.write("new", as: path, in: .charts) }
                throw CancellationError()
            }
        }
        try put("mine", "a.svg")
        try write("a.svg", "b.svg")
        #expect(["a.svg.edited", "b.svg.edited"].map(text) == ["mine", nil])
    }

    @Test func aRecordCannotRemoveFilesOutsideOfItsFolder() throws {
        let lines = ["../outside", "up/outside"].map { #"{"group":"charts","path":"\#($0)"}"# }
        try put((["{}"] + lines).joined(separator: "\n"), ReportFolder.recordName)
        try put("mine", "../outside")
        try FileManager.default.createSymbolicLink(
            at: url.appendingPathComponent("up"), withDestinationURL: root)
        try write("a.svg")
        #expect(text("../outside") == "mine")
    }
}
