import ArgumentParser
import Files
import Foundation
import I2VBenchKit

/// `i2vbench licences`: prints the licences of i2vbench and of the libraries that are packaged with it.
struct LicencesCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "licences",
        abstract: "Show the licences of i2vbench and its bundled libraries.",
        discussion: "For licences of weights, see `i2vbench weights list`.")

    static let examples = """
        i2vbench licences
        i2vbench licences i2vbench
        """

    @Argument(help: "In a package, print the full licence of one component.")
    var component: String?

    func run() throws {
        let notice = Bundle.module.text("NOTICE")
        // Only the packages have this folder. For a build from source, the notice says where each text is.
        let folder = try ProgramFile.folder().appendingPathComponent("licences")
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []
        guard !names.isEmpty else {
            print(notice, terminator: "")
            return
        }

        let name = component ?? "README"
        try require(
            names.contains(name), "unknown component “\(name)”. `i2vbench licences` lists the components.")
        if component == nil { print(notice + "\n") }
        print(try String(contentsOf: folder.appendingPathComponent(name), encoding: .utf8), terminator: "")
    }
}
