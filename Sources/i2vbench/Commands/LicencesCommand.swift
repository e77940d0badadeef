import ArgumentParser
import Foundation
import I2VBenchKit

struct LicencesCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "licences",
        abstract: "Show the licences of i2vbench and its bundled libraries.",
        discussion: "For licences of weights, see `i2vbench weights list`.")

    static let examples = """
        i2vbench licences
        i2vbench licences i2vbench
        """

    @Argument(help: "Print the full licence of one component.")
    var component: String?

    func run() throws {
        let folder = try ProgramFile.folder().appendingPathComponent("licences")
        let names = ((try? FileManager.default.contentsOfDirectory(atPath: folder.path)) ?? []).sorted()
        guard !names.isEmpty else {
            print(
                """
                i2vbench: MIT, see LICENSE in its sources.
                DejaVu Sans, the font of contact sheets: Bitstream Vera, see Packaging/licence-dejavu.txt.
                It was built on this machine and uses the machine's libraries. Their licences are in \
                /usr/share/doc/*/copyright.
                """)
            return
        }
        guard let component else {
            print(
                try String(contentsOf: folder.appendingPathComponent("README"), encoding: .utf8),
                terminator: "")
            return
        }
        try require(
            names.contains(component),
            "unknown component “\(component)”. `i2vbench licences` lists the components.")
        print(
            try String(contentsOf: folder.appendingPathComponent(component), encoding: .utf8), terminator: "")
    }
}
