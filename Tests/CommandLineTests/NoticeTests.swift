import Foundation
import TestSupport
import Testing

@Suite(.slow) struct NoticeTests {
    private let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
        .deletingLastPathComponent().deletingLastPathComponent()

    private func text(_ file: String) throws -> String {
        try String(contentsOf: root.appendingPathComponent(file), encoding: .utf8)
    }

    @Test func theProgramPrintsTheNotice() throws {
        #expect(try Tool.run(["licences"]).output == text("NOTICE"))
    }

    @Test func everySwiftPackageIsNamedWithItsVersion() throws {
        let rows = try text("NOTICE").split(separator: "\n").map { $0.split(separator: " ") }
        let packages = try text("Package.swift").matches(of: #//([\w.-]+)", from: "([\d.]+)"/#)
        #expect(!packages.isEmpty)
        for package in packages {
            let (_, name, version) = package.output
            #expect(rows.contains { $0.starts(with: [name, version]) }, "\(name) \(version)")
        }
    }

    @Test(arguments: ["Tokenizers", "Networks"])
    func everyEmbeddedFileOfOthersIsNamed(module: String) throws {
        let notice = try text("NOTICE")
        let folder = root.appendingPathComponent("Sources/Models/\(module)/Resources")
        for file in try FileManager.default.contentsOfDirectory(atPath: folder.path) where file.first != "." {
            #expect(notice.contains(file), "\(file)")
        }
    }

    @Test func theCitationHasTheProgramsVersion() throws {
        let version = try Tool.run(["--version"]).output.prefix { $0 != " " }
        #expect(try text("CITATION.cff").contains("\nversion: \(version)\n"))
    }
}
