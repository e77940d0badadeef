import Foundation
import GRDB
import TestSupport
import Testing

/// A project with the test set `A`, and a custom model whose code is spread over modules. It needs no NumPy.
///
/// `model.py` imports `net` at the top, `decoder` in `load`, and `../library/plugin.py` by a computed name while it generates.
struct ScriptProject {
    let project: Project

    private static let helpers = """
        import os, random, struct
        def note(event):
            print(event, file=open("calls.txt", "a"))
        def number(request):
            return int(request["prompt"].split()[1])
        def save(path, data, kind="|u1"):
            header = str({"descr": kind, "fortran_order": False, "shape": (4, 16, 16, 3)}).ljust(117) + "\\n"
            with open(path, "wb") as file:
                file.write(b"\\x93NUMPY\\x01\\x00\\x76\\x00" + header.encode() + data)
            return path
        def noise(*causes):
            return random.Random(repr(causes)).randbytes(4 * 16 * 16 * 3)
        def floats(values):
            return struct.pack(f"<{len(values)}f", *values)
        """

    /// The files whose contents decide the videos, apart from the script.
    static let modules = ["net.py", "decoder.py", "../library/plugin.py"]

    init(samples: Int = 3) throws {
        project = try Project()
        for number in 0..<samples {
            try project.put("A/\(number).png", number)
            try project.write("scene \(number)", to: "A/\(number).txt")
        }
        try project.write(Self.helpers, to: "helpers.py")
        for module in Self.modules { try project.write("VALUE = 1\n", to: module) }
        for name in ["a", "b"] { try project.write(name, to: "\(name).ckpt") }
        try writeModel()
        try plan()
    }

    /// - Parameters:
    ///   - body: runs first for each request.
    ///   - result: may use `pixels` and `output`.
    ///   - fields: further arguments of `serve`.
    func writeModel(
        _ body: String = "pass", result: String = "save(output, pixels)", fields: String = "restart=['ckpt']",
        options: String = ""
    ) throws {
        try project.write(
            """
            import importlib, sys, time
            import net
            from helpers import *
            from i2vbench_worker import given, serve, tell
            state = {}
            def load(options):
                import decoder
                print("load", file=open("loads.txt", "a"))
                state["weights"] = open(options["ckpt"]).read(), decoder.VALUE
            def make(request):
                \(body.replacing("\n", with: "\n    "))
                sys.path.append(os.path.abspath("../library"))
                plugin = importlib.import_module("plug" + "in")
                image = open(request["image"], "rb").read()
                pixels = noise(request["seed"], image, request["options"]["level"], net.VALUE, state["weights"], plugin.VALUE)
                output = request["output"] + ".npy"
                note("video")
                return \(result)
            options = {"ckpt": {"default": "a.ckpt"}, "level": {"default": "x"}, \(options)}
            serve(make, load=load, name="Model", options=options, **{"fps": 8, **dict(\(fields))})
            """, to: "model.py")
    }

    /// - Parameter body: runs first for each request.
    func writeJudge(_ body: String = "pass") throws {
        try project.write("VALUE = 1\n", to: "scale.py")
        try project.write(
            """
            import importlib
            from helpers import *
            from i2vbench_worker import serve
            def judge(request):
                \(body.replacing("\n", with: "\n    "))
                note("score")
                return importlib.import_module("sca" + "le").VALUE
            serve(judge, name="Judge")
            """, to: "judge.py")
    }

    func plan(_ more: String = "", metrics: String = "flicker") throws {
        try project.write(
            "{test_sets: [A], models: [model.py], metrics: [\(metrics)], \(more)}", to: "plan.yaml")
    }

    func append(_ line: String, to file: String) throws {
        try project.write(project.text(file) + "\n\(line)\n", to: file)
    }

    struct Outcome {
        /// The requests that custom programs have answered.
        var calls: Int
        var loads: Int
        var messages: String
    }

    @discardableResult
    func sweep(_ options: String = "", out: String = "out", status: Int32 = 0) throws -> Outcome {
        try run("sweep plan.yaml --out \(out) \(options)", status: status)
    }

    @discardableResult
    func run(_ line: String, status: Int32 = 0) throws -> Outcome {
        try project.write("", to: "loads.txt")
        let result = try project.run(line.split(separator: " ").map(String.init), status: status)
        return Outcome(
            calls: project.takeCalls(), loads: try project.text("loads.txt").split(separator: "\n").count,
            messages: result.errors)
    }

    func column<Value: DatabaseValueConvertible>(_ sql: String, in out: String = "out") throws -> [Value] {
        try DatabaseQueue(path: project.path("\(out)/store.sqlite")).read { try Value.fetchAll($0, sql: sql) }
    }

    /// The finished videos of the last experiment: variant, sample and hash.
    func videos(in out: String = "out") throws -> [String] {
        try column(
            """
            SELECT DISTINCT variant || ' ' || sample || ' ' || sha256 FROM scores_long JOIN runs USING (run)
            WHERE is_current AND sha256 IS NOT NULL ORDER BY 1
            """, in: out)
    }

    /// The same of the present plan in an empty folder.
    func freshVideos(status: Int32 = 0) throws -> [String] {
        let folder = "fresh/\(UUID().uuidString)/out"
        try sweep("--no-report", out: folder, status: status)
        return try videos(in: folder)
    }

    /// The notes of the last report.
    func notes(in out: String = "out") throws -> [String] {
        struct Report: Decodable {
            struct Content: Decodable { var notes: [String] }
            var content: Content
        }
        return try JSONDecoder().decode(Report.self, from: Data(project.text("\(out)/report.json").utf8))
            .content.notes
    }
}
