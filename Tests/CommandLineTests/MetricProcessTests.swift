import Checkpoints
import Foundation
import Store
import TestSupport
import Testing

@Suite("All metrics as processes", .slow)
struct MetricProcessTests {
    let workspace: Workspace

    init() throws { workspace = try Workspace() }

    @Test(
        "Twelve real clips: one decode a clip, one forward for every input and network, none the second time",
        .needsThirdPartyFiles)
    func sharedWork() throws {
        let arguments = [
            "score", SharedParity.path("data/consisti2v_samples"), "--weights", "demo", "--verbose",
            "--metrics",
            "temporal_flickering,temporal_flickering@static,motion_smoothness,dynamic_degree,dynamic_degree@flow,"
                + "background_consistency,subject_consistency,overall_consistency,i2v_subject,clipsim,isim",
            "--out", workspace.path("out"),
        ]
        let first = try Tool.run(arguments)
        #expect(first.status == 0, "\(first.errors)")
        // A clip of 16 frames at 8 a second: 7 interpolations; 15 pairs and the two ends; 16 frames in two sizes,
        // the input image and the prompt; 16 frames in two sizes and the image; a clip and its prompt.
        // Eight clips move so much that their ends are not compared.
        #expect(
            first.errors.contains(
                "12 decoded, 156 scores; network inputs processed: amt_s 84, clip_vit_b32 408, dino_vitb16 396, "
                    + "raft_things 188, viclip_l14 24"), "\(first.errors)")
        let second = try Tool.run(arguments)
        #expect(second.errors.contains("0 decoded, 0 scores; network inputs processed: none"))
        // The first command gave some of its warnings before the videos instead.
        let tables = [first, second].map { $0.output.components(separatedBy: "\nmetric ").last }
        #expect(tables[0] == tables[1])
    }

    @Test(
        "What does not fit into memory fails by name of the network, and the rest is computed, every time")
    func largeFrames() throws {
        try FileManager.default.createDirectory(
            atPath: workspace.path("clips"), withIntermediateDirectories: true)
        _ = try workspace.clip("clips/a.mp4", frames: 6)
        _ = try workspace.clip("clips/b.mp4", frames: 3, width: 3840, height: 2160)
        _ = try workspace.clip("clips/c.mp4", frames: 6)
        let command =
            "ulimit -v 2500000; '\(Tool.path)' score '\(workspace.path("clips"))' --weights demo "
            + "--verbose --metrics temporal_flickering,motion_smoothness --out '\(workspace.path("out"))'"
        for _ in 0..<2 {
            let result = try ChildProcess.run(["/bin/bash", "-c", command])
            #expect(result.status == 2, "\(result.errors)")
            #expect(result.output.contains("not enough memory: amt_s needs about"), "\(result.output)")
            let lines = result.output.split(separator: "\n")
            #expect(lines.contains { $0.hasPrefix("temporal_flickering") && $0.hasSuffix("3") })
            #expect(lines.contains { $0.hasPrefix("motion_smoothness") && $0.hasSuffix("2") })
        }
    }

    @Test(
        "A network or a statistic for which there is no memory is refused with its need, and the rest is computed"
    )
    func littleMemory() throws {
        let clips = workspace.path("clips")
        try FileManager.default.createDirectory(atPath: clips, withIntermediateDirectories: true)
        for name in ["a", "b"] { _ = try workspace.clip("clips/\(name).mp4", frames: 6) }
        for (weights, metrics, need) in [
            ("synthetic", "subject_consistency", "not enough memory: dino_vitb16 needs about 0.5 GiB"),
            ("demo", "fid --reference '\(clips)'", "not enough memory: the statistic needs about"),
        ] {
            let out = workspace.path("out \(weights)")
            let result = try ChildProcess.run([
                "/bin/bash", "-c",
                "ulimit -v 600000; '\(Tool.path)' score '\(clips)' --weights \(weights) --out '\(out)' "
                    + "--verbose --metrics temporal_flickering,\(metrics)",
            ])
            #expect(result.status == 2 && result.output.contains(need), "\(result.output)\(result.errors)")
            let lines = result.output.split(separator: "\n")
            #expect(lines.contains { $0.hasPrefix("temporal_flickering") && $0.hasSuffix("2") })
        }
    }

    @Test("The order of a manifest's lines changes no value of a set")
    func manifestOrder() throws {
        let order = Array(0..<12)
        for index in order { _ = try workspace.clip("v\(index).mp4", frames: 4, start: index * 17) }
        let others: [[Int]] = [order, order.reversed(), order.sorted { $0 % 5 < $1 % 5 }]
        let values: [[Double]] = try others.map { (order: [Int]) -> [Double] in
            try workspace.write(
                "id,video\n" + order.map { "v\($0),v\($0).mp4\n" }.joined(), to: "manifest.csv")
            let out = workspace.path("out \(order[0])-\(order[1])")
            let result = try Tool.run([
                "score", workspace.path("manifest.csv"), "--reference", workspace.path("manifest.csv"),
                "--metrics", "inception_score@inception-v3,kid", "--weights", "demo", "--out", out,
            ])
            #expect(result.status == 0, "\(result.errors)")
            let store = try Store(path: out + "/store.sqlite", access: .readOnly)
            defer { try? store.close() }
            return try store.setScores(run: 1).sorted { $0.metric < $1.metric }.map(\.value)
        }
        #expect(values[0].count == 2 && values[0] == values[1] && values[0] == values[2])
    }

    @Test("An array of images is a set of images, for the videos as for the reference", .withReports)
    func arraysOfImages() throws {
        for (name, scale) in [("made", 1.0), ("real", 0.5)] {
            let count = 24 * 32 * 32 * 3
            let values: [Double] = (0..<count).map { (index: Int) -> Double in
                Double(index * 7 % 256) / 255 * scale
            }
            try NumpyArchiveWriter.write(
                [NumpyArchiveEntry("arr_0", values, shape: [24, 32, 32, 3])],
                to: workspace.path(name + ".npz"))
        }
        let result = try Tool.run([
            "score", workspace.path("made.npz"), "--reference", workspace.path("real.npz"), "--metrics",
            "fid,fvd,precision,temporal_flickering", "--weights", "demo", "--out", workspace.path("images"),
            "--verbose",
        ])
        #expect(result.status == 0, "\(result.errors)")
        let lines = result.output.split(separator: "\n")
        for id in ["fid@", "precision@"] {
            #expect(lines.contains { $0.hasPrefix(id) && $0.hasSuffix(" 24") }, "\(result.output)")
        }
        #expect(lines.contains { $0.contains("temporal_flickering") && $0.contains("skipped") })
        #expect(result.output.contains("the input is images, not videos"))
    }

    @Test("The program ends under a narrow limit of address space")
    func narrowAddressSpace() throws {
        let result = try ChildProcess.run(["/bin/bash", "-c", "ulimit -v 400000; '\(Tool.path)' --version"])
        #expect(result.status == 0, "\(result.errors)")
    }

    @Test("Statistics are built once, and refused where they do not fit")
    func statistics() throws {
        for folder in ["real", "made"] {
            try FileManager.default.createDirectory(
                atPath: workspace.path(folder), withIntermediateDirectories: true)
        }
        for index in 0..<4 { _ = try workspace.clip("real/\(index).mp4", frames: 16, start: index * 9) }
        for index in 0..<3 { _ = try workspace.clip("made/\(index).mp4", frames: 16, start: index * 5 + 40) }
        _ = try workspace.clip("made/short.mp4", frames: 5)
        let file = workspace.path("real.npz")
        let built = try Tool.run(
            ["stats", "build", workspace.path("real"), "--for", "fvd,fid", "--weights", "demo", "-o", file])
        #expect(built.status == 0, "\(built.errors)")
        #expect(built.output.contains("fvd@i3d-tats, i3d_k400 with preprocessing tats_16"))
        let shown = try Tool.run(["stats", "show", file])
        #expect(shown.output.contains("fid@inception-2015") && shown.output.contains("64 vectors"))
        let score = [
            "score", workspace.path("made"), "--verbose", "--metrics", "fvd,fid", "--reference",
        ]
        let videos = try Tool.run(
            score + [workspace.path("real"), "--weights", "demo", "--out", workspace.path("videos")])
        let kept = try Tool.run(score + [file, "--weights", "demo", "--out", workspace.path("kept")])
        #expect(videos.status == 2 && kept.status == 2, "\(videos.errors)")
        // A row up to its value. The intervals differ: statistics do not tell how the reference videos vary.
        func line(_ result: ChildProcess, _ id: String) -> ArraySlice<Substring>? {
            result.output.split(separator: "\n").first { $0.hasPrefix(id + " ") }?.split(separator: " ")
                .prefix(3)
        }
        for id in ["fvd@i3d-tats", "fvd@i3d-styleganv", "fid@inception-2015"] {
            #expect(line(videos, id) != nil && line(videos, id) == line(kept, id), "\(id)")
        }
        #expect(videos.output.contains("short") && videos.output.contains("at least 16 frames"))
        let kernel = try Tool.run([
            "score", workspace.path("made"), "--metrics", "kid@inception-2015", "--reference", file,
            "--weights", "demo", "--out", workspace.path("kernel"),
        ])
        #expect(kernel.status == 64, "KID needs the videos themselves")
        let other = try Tool.run(
            score + [file, "--weights", "synthetic:salt", "--limit", "2", "--out", workspace.path("other")])
        #expect(other.status == 2 && other.output.contains("weights"), "\(other.output)")
        try checkRoundTrip(of: workspace.path("videos"))
        try workspace.write("broken", to: "real/broken.mp4")
        let partial = try Tool.run([
            "stats", "build", workspace.path("real"), "--for", "fid", "--weights", "demo", "-o",
            workspace.path("partial.npz"),
        ])
        #expect(partial.status == 2 && partial.output.contains("4 videos used"), "\(partial.output)")
        #expect(partial.output.contains("1 skipped: 1 video that cannot be read (broken.mp4)"))
        #expect(try Tool.run(["stats", "build", "real", "--for", "fid", "-o", "real.txt"]).status == 64)
    }

    /// A report's own statistics are those of its videos: the run's videos are no distance away from them.
    private func checkRoundTrip(of run: String) throws {
        let report = workspace.path("report")
        let written = try Tool.run(["report", run, "--formats", "npz", "--out", report])
        #expect(written.status == 0, "\(written.errors)")
        let files = ["fvd-i3d-tats", "fvd-i3d-styleganv", "fid-inception-2015"].map {
            "\(report)/statistics/1-videos-\($0).npz"
        }
        let shown = try Tool.run(["stats", "show", files[2]])
        // Three videos of 16 frames and one of 5.
        #expect(shown.output.contains("53 vectors") && shown.output.contains("demo weights"))
        let itself = try Tool.run(
            [
                "score", workspace.path("made"), "--verbose", "--metrics", "fvd,fid", "--weights", "demo",
                "--out",
            ]
                + [workspace.path("itself"), "--reference"] + files)
        for id in ["fvd@i3d-tats", "fvd@i3d-styleganv", "fid@inception-2015"] {
            let cells = itself.output.split(separator: "\n").first { $0.hasPrefix(id + " ") }?
                .split(separator: " ")
            #expect(cells?.contains { $0.hasPrefix("0.00") } == true, "\(itself.output)")
        }
        let explained = try Tool.run([
            "explain", "\(workspace.path("itself")):1:summary:videos/fid@inception-2015",
        ])
        #expect(explained.status == 0 && explained.output.contains("identical to the stored value"))
    }
}
