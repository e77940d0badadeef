import Foundation
import Media
import Statistics
import TestSupport
import Testing

/// A user's folder with tiny videos, in which commands are run.
package final class Project {
    private let workspace: Workspace
    private var name = "project"

    /// A custom generator whose videos depend on the file that its option names.
    package static let generator = """
        import random
        from i2vbench_worker import serve
        def make(request):
            print("generator", file=open("calls.txt", "a"))
            draw = random.Random(f"{request['seed']} {open(request['options']['ckpt']).read()}")
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\\n"
            with open(request["output"] + ".npy", "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + draw.randbytes(4 * 16 * 16 * 3))
            return request["output"] + ".npy"
        serve(make, name="Model", fps=8, options={"ckpt": {}})
        """

    package init() throws {
        workspace = try Workspace()
        try FileManager.default.createDirectory(atPath: path(""), withIntermediateDirectories: true)
    }

    package func path(_ file: String) -> String { workspace.path("\(name)/\(file)") }

    package func write(_ data: Data, to file: String) throws {
        let url = URL(fileURLWithPath: path(file))
        try FileManager.default.createDirectory(
            at: url.deletingLastPathComponent(), withIntermediateDirectories: true)
        try data.write(to: url)
    }

    package func write(_ text: String, to file: String) throws { try write(Data(text.utf8), to: file) }

    package func text(_ file: String) throws -> String {
        try String(contentsOfFile: path(file), encoding: .utf8)
    }

    /// Writes frames of noise as a NumPy array, or one as a PNG file.
    package func put(_ file: String, _ seed: Int, frames: Int = 4) throws {
        var random = SplitMix64(seed: UInt64(seed))
        let top = UInt8.random(in: 40...255, using: &random)
        let pixels = (0..<frames * 16 * 16 * 3).map { _ in UInt8.random(in: 0...top, using: &random) }
        try write(Self.arrayHeader(shape: "\(frames), 16, 16, 3") + pixels, to: file)
        guard file.hasSuffix(".png") else { return }
        try PNGWriter.write(
            RGBImage(width: 16, height: 16, pixels: Array(pixels.prefix(16 * 16 * 3))), to: path(file))
    }

    package static func arrayHeader(shape: String) -> Data {
        let text = "{'descr': '|u1', 'fortran_order': False, 'shape': (\(shape)), }"
        return Data(
            [0x93] + "NUMPY".utf8 + [1, 0, 118, 0]
                + (text.padding(toLength: 117, withPad: " ", startingAt: 0) + "\n").utf8)
    }

    package func move(_ file: String, to other: String) throws {
        try FileManager.default.moveItem(atPath: path(file), toPath: path(other))
    }

    /// Renames the folder of the whole project.
    package func relocate() throws {
        let before = path("")
        name += "-moved"
        try FileManager.default.moveItem(atPath: before, toPath: path(""))
    }

    /// The number of requests that custom programs have answered since the last call.
    package func takeCalls() -> Int {
        defer { try? FileManager.default.removeItem(atPath: path("calls.txt")) }
        return ((try? text("calls.txt")) ?? "").split(separator: "\n").count
    }

    @discardableResult
    package func run(_ words: [String], status: Int32 = 0) throws -> ChildProcess {
        let result = try Tool.run(words, in: path(""))
        try #require(result.status == status, "\(words): \(result.output)\(result.errors)")
        return result
    }
}
