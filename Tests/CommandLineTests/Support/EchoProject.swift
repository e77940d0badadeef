import Foundation
import Media
import TestSupport

extension Project {
    /// What a custom model was given for one video.
    struct Request: Decodable, Equatable {
        /// The first byte of its image's first pixel.
        var shade: Int
        var prompt: String
        var negative: String
        var seed: UInt64
        var steps: Int
    }

    /// A custom model that writes what it was given to `requests.jsonl`.
    private static let echo = """
        import json, zlib
        from i2vbench_worker import serve
        def make(request):
            data = open(request["image"], "rb").read()
            shade = zlib.decompressobj().decompress(data[data.index(b"IDAT") + 4:], 2)[1]
            given = dict(shade=shade, prompt=request["prompt"], negative=request["negative_prompt"], seed=request["seed"])
            print(json.dumps(given | request["options"]), file=open("requests.jsonl", "a"))
            header = "{'descr': '|u1', 'fortran_order': False, 'shape': (4, 16, 16, 3), }".ljust(117) + "\\n"
            with open(request["output"] + ".npy", "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + bytes([shade]) * (4 * 16 * 16 * 3))
            return request["output"] + ".npy"
        serve(make, name="Echo", fps=8, options={"steps": {"type": "integer", "default": 25}})
        """

    /// A project with the custom model `echo.py`.
    static func withEcho() throws -> Project {
        let project = try Project()
        try project.write(echo, to: "echo.py")
        return project
    }

    /// Writes a grey image.
    func putImage(_ file: String, shade: UInt8, width: Int = 16, height: Int = 16) throws {
        try write("", to: file)
        let pixels = [UInt8](repeating: shade, count: width * height * 3)
        try PNGWriter.write(RGBImage(width: width, height: height, pixels: pixels), to: path(file))
    }

    /// The requests since the last call.
    func takeRequests() throws -> [Request] {
        defer { try? FileManager.default.removeItem(atPath: path("requests.jsonl")) }
        return try ((try? text("requests.jsonl")) ?? "").split(separator: "\n").map {
            try JSONDecoder().decode(Request.self, from: Data($0.utf8))
        }
    }

    /// The prompts since the last call, by the shades of their images.
    func takePrompts() throws -> [Int: String] {
        Dictionary(try takeRequests().map { ($0.shade, $0.prompt) }) { $1 }
    }

    @discardableResult
    func run(line: String, status: Int32 = 0) throws -> ChildProcess {
        try run(line.components(separatedBy: " "), status: status)
    }
}
