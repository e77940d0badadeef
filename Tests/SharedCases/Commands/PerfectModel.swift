import Foundation
import Media
import TestSupport
import Testing

/// A camera that pans over a texture. Any part of it can be drawn directly, so tests know the truth without the product's cutting.
package struct PanningScene: Sendable {
    package let id: String
    package let width: Int
    package let height: Int
    package let length: Int
    package let rate: Double
    /// Every row of the texture is a part of this line.
    private let line: [UInt8]

    package init(_ id: String, width: Int, height: Int, length: Int, rate: Double) {
        self.id = id
        self.width = width
        self.height = height
        self.length = length
        self.rate = rate
        let phase = Double(id.utf8.reduce(0) { $0 + Int($1) })
        line = (0..<3 * (width + height + length)).map { index in
            let position = Double(index / 3)
            let channel = Double(index % 3)
            return UInt8(
                128 + 70 * sin(position / 4.3 + phase + channel) + 50 * sin(position / 9.7 + 2 * phase))
        }
    }

    package var name: String { String(id.split(separator: "/").last ?? "") }

    package func frame(_ number: Int) -> RGBImage { centre(of: number, width: width, height: height) }

    /// The central square.
    package func square(_ number: Int) -> RGBImage {
        centre(of: number, width: min(width, height), height: min(width, height))
    }

    private func centre(of number: Int, width columns: Int, height rows: Int) -> RGBImage {
        let corner = number + (width - columns) / 2 + (height - rows) / 2
        var pixels: [UInt8] = []
        for start in corner..<corner + rows { pixels += line[3 * start..<3 * (start + columns)] }
        return RGBImage(width: columns, height: rows, pixels: pixels)
    }
}

/// A test set of uncut videos in `real`, their true continuations in `perfect`, frozen copies in `frozen`, and a script that
/// returns the true continuations.
package struct PerfectModel {
    package static let scenes = [
        PanningScene("land/field", width: 56, height: 32, length: 50, rate: 30),
        PanningScene("land/tower", width: 32, height: 48, length: 46, rate: 24),
        PanningScene("sea/waves", width: 48, height: 32, length: 61, rate: 25),
    ]
    package static let options = "--metrics fvd@i3d-tats,fid@inception-2015,psnr --weights demo"

    package let project: Project

    package init(scenes: [PanningScene] = scenes, stride: Int = 3) throws {
        project = try Project()
        for scene in scenes {
            try write((0..<scene.length).map(scene.frame), to: "real/\(scene.id).mkv", rate: scene.rate)
            try project.write(scene.id, to: "real/\(scene.id).txt")
            try writeAnswers(to: scene, as: scene.id, stride: stride)
        }
        try writeScript(declaring: "frame_stride=\(stride)")
    }

    package func writeAnswers(to scene: PanningScene, as name: String, first: Int = 0, stride: Int) throws {
        try write((0..<16).map { scene.square(first + stride * $0) }, to: "perfect/\(name).mkv")
        try write(Array(repeating: scene.square(first), count: 16), to: "frozen/\(name).mkv")
    }

    /// - Parameter folder: a Python expression for the folder of its videos.
    package func writeScript(declaring fields: String, folder: String = "'perfect'") throws {
        try project.write(
            """
            import shutil
            from i2vbench_worker import serve
            def make(request):
                print("generator", file=open("calls.txt", "a"))
                return shutil.copy(\(folder) + "/" + request["prompt"] + ".mkv", request["output"] + ".mkv")
            serve(make, name="perfect", \(fields))
            """, to: "model.py")
    }

    /// Without loss, and in Matroska whatever the file's extension.
    package func write(_ frames: [RGBImage], to file: String, rate: Double = 8) throws {
        let scratch = project.path("scratch.mkv")
        try VideoWriter.write(frames, to: scratch, frameRate: FrameRate(rate), encoding: .ffv1)
        try project.write(Data(contentsOf: URL(fileURLWithPath: scratch)), to: file)
        try FileManager.default.removeItem(atPath: scratch)
    }

    /// Runs a command whose words are separated by spaces.
    package func results(_ command: String, status: Int32 = 0) throws -> Results {
        let words = command.split(separator: " ").map(String.init)
        let output = Data(try project.run(words + ["--json"], status: status).output.utf8)
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        guard ["sweep", "merge"].contains(words[0]) else {
            return try decoder.decode(Results.self, from: output)
        }
        return try #require(decoder.decode([Results].self, from: output).first)
    }

    package struct Results: Decodable {
        package struct Mean: Decodable, Equatable {
            package struct Summary: Decodable, Equatable {
                package var mean: Double
                package var count: Int
            }

            package var variant: String
            package var metric: String
            package var category: String?
            package var summary: Summary
        }

        package struct Comparison: Decodable { package var metric: String }

        package var aggregates: [Mean]
        package var comparisons: [Comparison]?
        package var notes: [String]?

        package func hasNote(_ text: String) -> Bool { (notes ?? []).contains { $0.contains(text) } }

        package func summary(_ metric: String, of variant: String) throws -> Mean.Summary {
            let found = aggregates.first {
                $0.variant == variant && $0.metric.hasPrefix(metric) && $0.category == nil
            }
            return try #require(found, "\(metric) of \(variant) in \(aggregates)").summary
        }

        /// - Parameter psnr: the lowest value, where resizing limits it. Equal frames have 100.
        package func expectPerfect(
            _ model: String = "perfect", beside frozen: String = "frozen", psnr: Double = 100,
            sourceLocation: SourceLocation = #_sourceLocation
        ) throws {
            for metric in ["fvd", "fid"] {
                let ratio = try summary(metric, of: model).mean / summary(metric, of: frozen).mean
                #expect(abs(ratio) < 0.02, "\(metric)", sourceLocation: sourceLocation)
            }
            #expect(try summary("psnr", of: model).mean >= psnr, sourceLocation: sourceLocation)
            #expect(try summary("psnr", of: frozen).mean < 20, sourceLocation: sourceLocation)
        }
    }
}
