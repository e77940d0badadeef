import Foundation
import TestSupport
import Testing

@Suite("A report as one page", .slow, .withReports)
struct StandalonePageTests {
    private let clips: ClipsProject

    init() throws {
        clips = try ClipsProject(samples: 4)
        try sweep()
    }

    private func sweep() throws {
        let options = "\(ClipsProject.quick) --metrics flicker".components(separatedBy: " ")
        try clips.project.run(["sweep", clips.project.path("clips")] + options)
    }

    private func files() throws -> [String: Data] {
        let folder = clips.project.path("repo")
        var found: [String: Data] = [:]
        for path in try FileManager.default.subpathsOfDirectory(atPath: folder) {
            let type =
                try FileManager.default.attributesOfItem(atPath: "\(folder)/\(path)")[.type]
                as? FileAttributeType
            #expect(type != .typeSymbolicLink)
            if type == .typeRegular {
                found[path] = FileManager.default.contents(atPath: "\(folder)/\(path)")
            }
        }
        return found
    }

    @Test func itHasItsPicturesAndNothingElse() throws {
        try clips.run("report runs/clips --out repo/results.md")
        let written = try files()
        let page = try clips.project.text("repo/results.md")
        let links = page.matches(of: #/\]\(([^)#][^)]*)\)/#).map { String($0.1) }.filter {
            !$0.contains("://")
        }
        #expect(!links.isEmpty)
        #expect(Set(written.keys) == Set(links + ["results.md"]))
        #expect(!page.contains(clips.project.path("")))

        try sweep()
        try clips.run("report runs/clips --out repo/results.md")
        #expect(try files() == written)
    }

    @Test func theUsersTextIsKept() throws {
        try clips.project.write("mine", to: "README.md")
        try clips.run("report runs/clips --out README.md", status: 65)
        #expect(try clips.project.text("README.md") == "mine")

        try clips.run("report runs/clips --out results.md")
        let edited = "Mine\n" + (try clips.project.text("results.md"))
        try clips.project.write(edited, to: "results.md")
        try clips.run("report runs/clips --out results.md")
        #expect(try clips.project.text("results.md.edited") == edited)
    }

    @Test func theWorstCasesOfOneModelAreItsLowestScores() throws {
        let table = try clips.run("report runs/clips --table worst-cases --formats csv").output
        let files = table.split(whereSeparator: \.isNewline).dropFirst().compactMap { row in
            row.split(separator: ",").first { $0.hasPrefix("videos/") }.map(String.init)
        }
        #expect(try files == clips.column("SELECT path FROM current_scores ORDER BY value", in: "runs/clips"))
    }
}
