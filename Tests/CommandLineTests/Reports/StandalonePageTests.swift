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
        #expect(Set(written.keys) == Set(links + ["results.md", ".i2vbench-paper"]))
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

    /// By their paths from the page's folder.
    private func pictures(of page: String) throws -> [String: Data] {
        let paths = try clips.project.text("repo/" + page).matches(of: #/!\[[^\]]*\]\(([^)]*)\)/#)
        let all = try files()
        return try Dictionary(
            uniqueKeysWithValues: paths.map { (String($0.1), try #require(all[String($0.1)])) })
    }

    private func changeResults() throws {
        for number in [0, 2] { try clips.project.put("clips/boats/\(number).npy", 50 + number) }
        try sweep()
    }

    @Test(arguments: [true, false]) func anEditedPictureIsKept(hasRecord: Bool) throws {
        try clips.run("report runs/clips --out repo/results.md")
        let original = try pictures(of: "results.md")
        let edited = try #require(original.keys.min())
        try clips.project.write("my drawing", to: "repo/" + edited)
        if !hasRecord {
            try FileManager.default.removeItem(atPath: clips.project.path("repo/.i2vbench-paper"))
        }

        try clips.run("report runs/clips --out repo/results.md")
        #expect(try clips.project.text("repo/\(edited).edited") == "my drawing")
        #expect(try pictures(of: "results.md") == original)
    }

    @Test(arguments: [true, false]) func anEditedPageKeepsItsPictures(hasRecord: Bool) throws {
        try clips.run("report runs/clips --out repo/results.md")
        let before = try pictures(of: "results.md")
        try clips.project.write("Mine\n" + (try clips.project.text("repo/results.md")), to: "repo/results.md")
        if !hasRecord {
            try FileManager.default.removeItem(atPath: clips.project.path("repo/.i2vbench-paper"))
        }

        try changeResults()
        for _ in 1...2 { try clips.run("report runs/clips --out repo/results.md") }
        #expect(try pictures(of: "results.md.edited") == before)
        #expect(try pictures(of: "results.md") != before)
    }

    @Test func outdatedPicturesGoAndTheUsersOwnStay() throws {
        try clips.project.write("mine", to: "repo/results-assets/3-videos.gif")
        try clips.run("report runs/clips --out repo/results.md")
        try changeResults()
        try clips.run("report runs/clips --out repo/results.md")

        let others = try Set(files().keys).subtracting(pictures(of: "results.md").keys)
        #expect(others == ["results.md", ".i2vbench-paper", "results-assets/3-videos.gif"])
    }

    @Test func anEditedReportOfAResultsFolderKeepsItsPictures() throws {
        func pictures(of page: String) throws -> [Data?] {
            try clips.project.text("runs/clips/" + page).matches(of: #/!\[[^\]]*\]\(([^)]*)\)/#).map {
                FileManager.default.contents(atPath: clips.project.path("runs/clips/\($0.1)"))
            }
        }
        let before = try pictures(of: "report.md")
        try #require(!before.isEmpty)
        try clips.project.write(
            "Mine\n" + (try clips.project.text("runs/clips/report.md")), to: "runs/clips/report.md")

        try changeResults()
        #expect(try pictures(of: "report.md.edited") == before)
    }

    @Test func aCopyOfThePageKeepsItsPictures() throws {
        try clips.run("report runs/clips --out repo/results.md")
        let before = try pictures(of: "results.md")
        try clips.project.write(try clips.project.text("repo/results.md"), to: "repo/README.md")

        try changeResults()
        try clips.run("report runs/clips --out repo/results.md")
        #expect(try pictures(of: "README.md") == before)
    }

    @Test func otherLineEndingsAreNoEdit() throws {
        let export = "report runs/clips --table main --out repo/table.tex"
        try clips.run(export)
        let written = try files()
        for path in written.keys.map({ "repo/" + $0 }) {
            try clips.project.write(try clips.project.text(path).replacing("\n", with: "\r\n"), to: path)
        }

        try clips.run(export)
        #expect(try files() == written)
    }

    @Test func anEditedFigureKeepsItsFrames() throws {
        func frames(of file: String) throws -> [Data?] {
            let all = try files()
            return try clips.project.text("repo/" + file).matches(of: #/src="([^"]*)"/#).map {
                all[String($0.1)]
            }
        }
        let export = "report runs/clips --figure frames --sample boats/0 --out repo/shown.md"
        try clips.run(export)
        let before = try frames(of: "shown.md")
        try #require(!before.isEmpty)
        try clips.project.write("Mine\n" + (try clips.project.text("repo/shown.md")), to: "repo/shown.md")

        try changeResults()
        try clips.run(export)
        #expect(try frames(of: "shown.md.edited") == before)
        #expect(try frames(of: "shown.md") != before)
    }

    @Test func aLinkStaysALink() throws {
        try clips.project.write("", to: "site/page.md")
        let link = clips.project.path("results.md")
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "site/page.md")

        try clips.run("report runs/clips --out results.md")
        #expect(try FileManager.default.destinationOfSymbolicLink(atPath: link) == "site/page.md")
        #expect(try clips.project.text("site/page.md").contains("](page-assets/"))
    }
}
