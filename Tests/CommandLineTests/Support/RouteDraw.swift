import Foundation
import Harness
import Media
import Statistics
import TestSupport

/// A random test set with two models, and random options. `perfect` is the true continuation, and `bright` the same plus a constant.
///
/// The videos are windows of one canvas for each sample, so the truth owes nothing to the product's cutting.
struct RouteDraw: CustomStringConvertible {
    struct Scene {
        var category: String
        var name: String
        var width: Int
        var height: Int
        var length: Int
        var brightening: Int

        var id: String { "\(category)/\(name)" }
    }

    enum RateSource: CaseIterable { case file, option, manifest }

    /// How the real videos are stored. All but the first have a header with a wrong number of frames.
    enum Container: CaseIterable { case plain, trimmed, fragmented, miscounted }

    static let models = ["perfect", "bright"]
    private static let side = 32
    private static let frames = 16

    let seed: Int
    let stride: Int
    let offset: Int
    let limit: Int?
    let skip: Int?
    let rateSource: RateSource
    /// Whether the models' folders have further videos, which a pattern excludes.
    let hasDrafts: Bool
    /// Whether `references` also has a video of no sample.
    let hasSpareReference: Bool
    /// Whether the script declares its stride, instead of the option.
    let declaresStride: Bool
    let readsImages: Bool
    private(set) var scenes: [Scene] = []
    let container: Container
    /// The number of frames before a scene in its film.
    let leadIn: Int
    let listsTimes: Bool

    init(seed: Int) {
        var random = SplitMix64(seed: UInt64(seed))
        func pick<Value>(_ values: [Value]) -> Value { values[random.index(below: values.count)] }
        self.seed = seed
        let count = pick([3, 4, 5, 7])
        stride = pick([1, 2, 3, 3])
        offset = pick([0, 0, stride])
        limit = pick([nil, 2, count - 1])
        skip = pick([nil, nil, 1])
        rateSource = pick(RateSource.allCases)
        hasDrafts = pick([true, false])
        hasSpareReference = pick([true, false])
        declaresStride = pick([true, false])
        readsImages = pick([true, false, false])

        let food = pick(Array(1..<count))
        for (index, name) in ["ant", "bee", "cat", "dog", "elk", "fox", "gnu"].prefix(count).enumerated() {
            let margin = pick([0, 16, 24])
            let isWide = pick([true, true, false])
            scenes.append(
                Scene(
                    category: index < food ? "Food" : "Sports", name: name,
                    width: Self.side + (isWide ? margin : 0),
                    height: Self.side + (isWide ? 0 : margin),
                    length: offset + (Self.frames - 1) * stride + pick([1, 2, 6]),
                    brightening: pick([3, 5, 8])))
        }
        container = FFmpeg.isInstalled ? Container.allCases[seed % Container.allCases.count] : .plain
        leadIn = pick([27, 48, 75])
        listsTimes = pick([true, false])
    }

    var description: String { "draw \(seed)" }
    var rate: Int { rateSource == .file ? 8 : 12 }

    /// Which samples are drawn is arbitrary, so this alone is taken from the product.
    var selected: [Scene] {
        let ids = SampleOrder.of(scenes.map { Sample(id: $0.id, category: $0.category) }, seed: 0)
        let order = ids.compactMap { id in scenes.first { $0.id == id } }
        return Array(order.dropFirst(skip ?? 0).prefix(limit ?? order.count))
    }

    var psnrOfBright: Double {
        selected.map { 20 * log10(255 / Double($0.brightening)) }.reduce(0, +) / Double(selected.count)
    }

    /// `some` has the models' videos of the selected samples alone, and `truth` their clips under other names.
    func write(into project: Project) throws {
        func write(_ frames: [RGBImage], rate: Double = 8, to files: [String]) throws {
            let scratch = URL(fileURLWithPath: project.path("scratch.mkv"))
            try VideoWriter.write(frames, to: scratch.path, frameRate: FrameRate(rate), encoding: .ffv1)
            for file in files { try project.write(Data(contentsOf: scratch), to: file) }
            try FileManager.default.removeItem(at: scratch)
        }
        for (index, scene) in scenes.enumerated() {
            let canvas = canvas(of: scene, number: index, brightening: 0)
            let real = (0..<scene.length).map {
                canvas.window(x: $0, y: 0, width: scene.width, height: scene.height)
            }
            let file = try realVideo(real, in: project)
            for name in ["real/\(scene.id).mkv", "references/\(scene.id).mkv", "dataset/\(scene.id).mp4"] {
                try project.write(file, to: name)
            }
            let others = (0..<leadIn).map { real[real.count - 1 - $0 % real.count] }
            try project.write(
                realVideo(others + real + others, in: project), to: "films/\(scene.name)-film.mkv")
            try project.write(Data(PNGWriter.encode(real[0])), to: "images/\(scene.id).png")
            for folder in ["real", "images"] { try project.write(scene.id, to: "\(folder)/\(scene.id).txt") }
            if hasSpareReference, index == 0 {
                try write(real.reversed(), rate: 24, to: ["references/Sports/yak.mkv"])
            }

            let isSelected = selected.contains { $0.name == scene.name }
            for (model, brightening) in zip(Self.models, [0, scene.brightening]) {
                let clip = clip(
                    of: scene, in: self.canvas(of: scene, number: index, brightening: brightening))
                var files = ["\(model)/\(scene.id).mkv"]
                if isSelected { files.append("some/\(model)/\(scene.id).mkv") }
                if isSelected, brightening == 0 {
                    files.append("truth/x\(String(scene.name.reversed())).mkv")
                }
                try write(clip, to: files)
                if hasDrafts { try write([clip[0], clip[0]], to: ["\(model)/\(scene.id)_seed1.mkv"]) }
            }
        }
        try writeTexts(into: project)
    }

    /// The bytes of a file that shows exactly these frames. Its type is found by its content, so it may have any name.
    private func realVideo(_ frames: [RGBImage], in project: Project) throws -> Data {
        let plain = project.path("scratch/plain.mkv")
        let encoded = project.path("scratch/encoded.mp4")
        let copied = project.path(container == .miscounted ? "scratch/copied.avi" : "scratch/copied.mp4")
        try FileManager.default.createDirectory(
            atPath: project.path("scratch"), withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: project.path("scratch")) }

        let hidden = container == .trimmed ? Array(repeating: frames[frames.count - 1], count: 12) : []
        try VideoWriter.write(hidden + frames, to: plain, frameRate: FrameRate(24), encoding: .ffv1)
        guard container != .plain else { return try Data(contentsOf: URL(fileURLWithPath: plain)) }

        try FFmpeg.convert(
            plain, "-c:v libx264rgb -qp 0 -preset ultrafast -g \(Self.frames) -sc_threshold 0", to: encoded)
        try FFmpeg.convert(
            encoded, before: container == .trimmed ? "-ss 0.5" : "",
            "-c copy" + (container == .fragmented ? " -movflags frag_keyframe" : ""), to: copied)
        return try Data(contentsOf: URL(fileURLWithPath: copied))
    }

    private func writeMoments(into project: Project) throws {
        let rows = scenes.map { scene in
            let end = leadIn + scene.length
            let moment = listsTimes ? "\(Double(leadIn) / 24),\(Double(end) / 24)" : "\(leadIn),\(end - 1)"
            return "\(scene.id),\(scene.category),\(scene.id),films/\(scene.name)-film.mkv,\(moment)\n"
        }
        let headers = listsTimes ? "start_time,end_time" : "start_frame,end_frame"
        try project.write("id,category,prompt,video,\(headers)\n" + rows.joined(), to: "moments.csv")
    }

    private func writeTexts(into project: Project) throws {
        try writeMoments(into: project)
        let annotations = scenes.map { "\($0.name).mp4,\($0.category),\($0.id)\n" }
        try project.write("video,category,caption\n" + annotations.joined(), to: "dataset/annotation.csv")
        for model in Self.models where rateSource == .manifest {
            let rows = scenes.map { "\($0.id).mkv,\($0.id),\($0.category),\(rate)\n" }
            try project.write("video,prompt,category,fps\n" + rows.joined(), to: "\(model)/manifest.csv")
        }
        try project.write(
            """
            import shutil
            from i2vbench_worker import serve
            def make(request):
                return shutil.copy("\(project.path("perfect"))/" + request["prompt"] + ".mkv", request["output"] + ".mkv")
            serve(make, name="perfect"\(declaresStride ? ", frame_stride=\(stride)" : ""))
            """, to: "model.py")
    }

    /// Smooth noise, over which the camera pans by one pixel a frame.
    private func canvas(of scene: Scene, number: Int, brightening: Int) -> RGBImage {
        var random = SplitMix64(seed: UInt64(100 * seed + number))
        let width = scene.width + scene.length
        let cells = (0..<3 * (width / 12) * (scene.height / 6)).map { _ in
            UInt8(60 + random.index(below: 130) + brightening)
        }
        let coarse = RGBImage(width: width / 12, height: scene.height / 6, pixels: cells)
        return Resize.pilBicubic(coarse, width: width, height: scene.height)
    }

    private func clip(of scene: Scene, in canvas: RGBImage) -> [RGBImage] {
        (0..<Self.frames).map { frame in
            canvas.window(
                x: offset + stride * frame + (scene.width - Self.side) / 2, y: (scene.height - Self.side) / 2,
                width: Self.side, height: Self.side)
        }
    }
}
