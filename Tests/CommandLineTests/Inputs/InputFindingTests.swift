import Foundation
import Media
import TestSupport
import Testing

@Suite("The first page says what the models were not given", .slow)
struct InputFindingTests {
    private let project: Project

    /// A custom model that shows its input image, or the negative of it.
    private static let model = """
        from i2vbench_worker import serve
        def make(request):
            pixels = open(f"pixels/{request['prompt']}", "rb").read()
            if request["options"]["invert"]: pixels = bytes(255 - value for value in pixels)
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (2, 32, 32, 3), }".ljust(117) + "\\n"
            with open(request["output"] + ".npy", "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + 2 * pixels)
            return request["output"] + ".npy"
        serve(make, name="Copy", fps=8, options={"invert": {"type": "integer", "default": 0}})
        """

    init() throws {
        project = try Project.withEcho()
        try project.write(Self.model, to: "copy_model.py")
        for (number, name) in ["ant", "bee"].enumerated() {
            let pixels = (0..<32 * 32).flatMap { position -> [UInt8] in
                let block = position % 32 / 4 + 31 * (position / 32 / 4) + 997 * number
                return Array(repeating: UInt8((block * block * 7919 + block * 104_729) % 251), count: 3)
            }
            try project.write(Data(pixels), to: "pixels/\(name)")
            try project.write(
                Data(PNGWriter.encode(RGBImage(width: 32, height: 32, pixels: pixels))), to: "set/\(name).png"
            )
            for (model, frame) in ["faithful": pixels, "negative": pixels.map { 255 - $0 }] {
                let array = Project.arrayHeader(shape: "2, 32, 32, 3") + Data(frame + frame)
                try project.write(array, to: "\(model)/\(name).npy")
            }
        }
    }

    /// The findings above the first table.
    private func findings(after command: String) throws -> [String] {
        try project.run(line: command + " --metrics flicker --out out")
        let lines = try project.text("out/report.md").split(separator: "\n").prefix { !$0.hasPrefix("|") }
        return lines.filter { $0.hasPrefix("- ") }.map(String.init)
    }

    @Test(.withReports) func aSweepWithoutPromptsRunsAndSaysSo() throws {
        #expect(try findings(after: "sweep set --model echo.py").count { $0.contains("empty text") } == 1)
        #expect(try project.takeRequests().map(\.prompt) == ["", ""])
        #expect(
            try findings(after: "sweep set --model still --frames 2").count { $0.contains("empty text") } == 0
        )
    }

    @Test(.withReports) func aFileWithoutARowIsNamedBeforeTheFirstVideoAndOnThePage() throws {
        try project.write("image,prompt\nant.png,it crawls", to: "set/info.csv")
        let errors = try project.run(line: "sweep set --model echo.py --metrics flicker --out out").errors
        #expect(errors.components(separatedBy: "generating video")[0].contains("bee.png"))
        #expect(try project.takeRequests().map(\.prompt) == ["it crawls"])
        #expect(try findings(after: "sweep set --model echo.py").count { $0.contains("bee.png") } == 1)
    }

    @Test(
        .withReports,
        arguments: [
            ("score faithful negative --images set", "negative", "faithful"),
            ("sweep set --model faithful,negative", "negative", "faithful"),
            ("sweep set --prompts filenames --model copy_model.py --vary invert=0,1", "invert 1", "invert 0"),
        ])
    func aModelThatNeverStartsFromItsImageIsNamed(command: String, named: String, spared: String) throws {
        let about = try findings(after: command).filter { $0.contains("input image") }
        #expect(about.count == 1)
        #expect(about.allSatisfy { $0.contains(named) })
        #expect(!about.contains { $0.contains(spared) })
    }
}
