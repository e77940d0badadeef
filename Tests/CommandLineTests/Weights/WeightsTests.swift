import Checkpoints
import Foundation
import Hashing
import Media
import Tensor
import TestSupport
import Testing

@Suite("weights", .slow)
struct WeightsTests {
    private static let commit = "0123456789abcdef0123456789abcdef01234567"

    /// A hub that gives one small checkpoint as ConsistI2V's U-Net, whose hash is not known, and as AMT's, when `isReady` says so.
    private func hub(_ bytes: [UInt8], isReady: @escaping @Sendable () -> Bool = { true }) throws
        -> LoopbackServer
    {
        let name = SHA256.hex(of: bytes)
        return try LoopbackServer { request in
            let repositories = ["/TIGER-Lab/ConsistI2V/resolve/", "/lalala125/AMT/resolve/"]
            guard repositories.contains(where: request.target.hasPrefix) else { return .init(404) }
            var answer = LoopbackServer.Response.file(bytes, for: request, etag: name)
            answer.headers.append(("X-Repo-Commit", Self.commit))
            for _ in 0..<60_000 where request.method == "GET" && !isReady() { usleep(10_000) }
            return answer
        }
    }

    private func checkpoint(_ folder: ScratchFolder) throws -> [UInt8] {
        let path = folder.path("w.safetensors")
        try SafetensorsWriter.write([SafetensorsEntry("w", Tensor([2], [1, 2]))], to: path)
        return [UInt8](try Data(contentsOf: URL(fileURLWithPath: path)))
    }

    private func environment(_ folder: ScratchFolder, _ hub: LoopbackServer? = nil) -> [String: String] {
        [
            "HF_HOME": folder.path("hf"), "I2VBENCH_CACHE": folder.path("weights"), "HF_TOKEN": "",
            "HF_HUB_CACHE": "", "HF_HUB_OFFLINE": "", "TRANSFORMERS_OFFLINE": "", "I2VBENCH_MIRROR": "",
            "HF_ENDPOINT": hub?.address ?? "http://127.0.0.1:9",
        ]
    }

    @Test func theRegistryIsListed() throws {
        let json = try Tool.run(["weights", "list", "--json"])
        let rows = try #require(
            try JSONSerialization.jsonObject(with: Data(json.output.utf8)) as? [[String: Any]])
        #expect(rows.compactMap { $0["name"] as? String } == OfficialFile.all.map(\.id))
        for key in ["source", "revision", "size", "sha256", "licence", "citation", "location"] {
            #expect(rows.allSatisfy { $0[key] != nil }, "\(key) is missing")
        }
        let table = try Tool.run(["weights", "list"])
        #expect(table.status == 0 && table.output.contains("lalala125/AMT"))
        #expect(try Tool.run(["weights", "list", "--verbose"]).output.contains("citation: Teed and Deng"))
    }

    @Test func fetchVerifyExportImport() throws {
        let folder = try ScratchFolder()
        let bytes = try checkpoint(folder)
        let hub = try hub(bytes)
        let variables = environment(folder, hub)
        let fetched = try Tool.run(["weights", "fetch", "consisti2v_unet"], environment: variables)
        #expect(fetched.status == 0)
        #expect(fetched.errors.contains("MIT") && fetched.errors.contains("complete"))
        let path = fetched.output.trimmingCharacters(in: .whitespacesAndNewlines)
        #expect(
            path
                == folder.path(
                    "hf/hub/models--TIGER-Lab--ConsistI2V/snapshots/\(Self.commit)/unet/diffusion_pytorch_model.safetensors"
                ))
        #expect([UInt8](try Data(contentsOf: URL(fileURLWithPath: path))) == bytes)
        let status = try Tool.run(["weights", "status", "consisti2v_unet"], environment: variables)
        #expect(status.output.contains("present") && status.output.contains(path))
        #expect(try Tool.run(["doctor"], environment: variables).output.contains(path))
        let verified = try Tool.run(["weights", "verify"], environment: variables)
        #expect(verified.status == 0 && verified.output.contains("unverified, matches the hub's hash"))

        let bundle = folder.path("unet.tar")
        #expect(try Tool.run(["weights", "export", bundle], environment: variables).status == 0)
        let other = try ScratchFolder()
        var offline = environment(other)
        offline["HF_HUB_OFFLINE"] = "1"
        let imported = try Tool.run(["weights", "import", bundle, "--json"], environment: offline)
        #expect(imported.status == 0 && imported.output.contains("\"was_present\" : false"))
        #expect(try Tool.run(["weights", "fetch", "consisti2v_unet"], environment: offline).status == 0)
        #expect(try Tool.run(["weights", "verify", "consisti2v_unet"], environment: offline).status == 0)

        try Data(bytes.map { $0 ^ 1 }).write(to: URL(fileURLWithPath: path).resolvingSymlinksInPath())
        let wrong = try Tool.run(["weights", "verify", "--json"], environment: variables)
        #expect(wrong.status == 65 && wrong.output.contains("\"wrong\""))
        #expect(wrong.errors.contains("weights fetch --again consisti2v_unet"))
        #expect(
            try Tool.run(["weights", "fetch", "--again", "consisti2v_unet"], environment: variables).status
                == 0)
        #expect(try Tool.run(["weights", "verify"], environment: variables).status == 0)
    }

    @Test func scoringDownloadsWhatItNeeds() throws {
        let folder = try ScratchFolder()
        let workspace = try Workspace()
        let clip = try workspace.clip("clip.mp4")
        let hub = try hub(try checkpoint(folder))
        func score(_ arguments: [String], _ variables: [String: String]) throws -> ChildProcess {
            try Tool.run(
                [
                    "score", clip, "--metrics", "temporal_flickering,motion_smoothness", "--out",
                    workspace.path("out"),
                ]
                    + arguments, environment: variables)
        }
        let offline = try score(["--offline"], environment(folder, hub))
        #expect(offline.status == 2 && offline.errors.contains("weights fetch --metrics motion_smoothness"))
        #expect(hub.requests.isEmpty)
        // Without a network the rest is scored.
        let alone = try score([], environment(folder))
        #expect(
            alone.status == 2 && alone.errors.split(separator: "\n").count { $0.contains("weights") } == 1,
            "\(alone.errors)")
        // The hub's file is not the published one, which its hash shows.
        let found = try score([], environment(folder, hub))
        #expect(found.errors.contains("downloading weights for motion_smoothness: 1 file"), "\(found.errors)")
        #expect(found.errors.contains("CC BY-NC-SA 4.0") && found.errors.contains("amt-s.pth"))
        #expect(found.errors.contains("differs from the official one"))
        #expect(hub.requests.count { $0.method == "GET" } == 1)
    }

    @Test func twoProcessesFetchOnce() throws {
        let folder = try ScratchFolder()
        let logs = (0..<2).map { folder.path("errors\($0)") }
        let isAnnounced = { @Sendable in
            logs.contains { path in
                let bytes = FileManager.default.contents(atPath: path) ?? Data()
                return String(decoding: bytes, as: UTF8.self).contains("waiting for another process")
            }
        }
        // Answers when the other one waits for the lock.
        let hub = try hub(try checkpoint(folder), isReady: isAnnounced)
        let variables = environment(folder, hub)
        let children = try logs.map {
            try RunningChild(
                [Tool.path, "weights", "fetch", "consisti2v_unet"], environment: variables, errors: $0)
        }
        for child in children { #expect(try child.wait() == 0) }
        #expect(hub.requests.filter { $0.method == "GET" }.count == 1 && isAnnounced())
    }

    @Test func failuresHaveTheirExitCodes() throws {
        let folder = try ScratchFolder()
        let hub = try hub(try checkpoint(folder))
        let variables = environment(folder, hub)
        let unknown = try Tool.run(["weights", "fetch", "consisti2v_unot"], environment: variables)
        #expect(unknown.status == 64 && unknown.errors.contains("consisti2v_unet"))
        #expect(try Tool.run(["weights", "fetch"], environment: variables).status == 64)
        let gone = try Tool.run(["weights", "fetch", "cotracker2"], environment: variables)
        #expect(gone.status == 69 && gone.errors.contains("404"))
        let partly = try Tool.run(
            ["weights", "fetch", "cotracker2", "consisti2v_unet"], environment: variables)
        #expect(partly.status == 2)
        let absent = try Tool.run(["weights", "verify", "dino_vitb16"], environment: variables)
        #expect(absent.status == 69 && absent.errors.contains("weights fetch dino_vitb16"))
        var offline = variables
        offline["HF_HUB_OFFLINE"] = "1"
        let off = try Tool.run(["weights", "fetch", "viclip_l14"], environment: offline)
        #expect(off.status == 69 && off.errors.contains("HF_HUB_OFFLINE"))
        let nothing = try Tool.run(["weights", "import", folder.path("none.tar")], environment: variables)
        #expect(nothing.status == 65 && nothing.errors.contains("none.tar"))
    }

    @Test func interruptedDownloadsEndWith130AndGoOn() throws {
        let folder = try ScratchFolder()
        let bytes = try checkpoint(folder)
        let stalled = try LoopbackServer { request in
            var answer = LoopbackServer.Response.file(bytes, for: request, etag: SHA256.hex(of: bytes))
            answer.headers.append(("X-Repo-Commit", Self.commit))
            answer.ending = .stalled(after: 10)
            return answer
        }
        let child = try RunningChild(
            [Tool.path, "weights", "fetch", "consisti2v_unet"], environment: environment(folder, stalled),
            errors: folder.path("errors"))
        while try child.isRunning(), stalled.requests.count < 2 { usleep(20_000) }
        // Each machine has an incomplete file of its own.
        let blobs = folder.path("hf/hub/models--TIGER-Lab--ConsistI2V/blobs")
        func arrived() -> Int {
            let names = (try? FileManager.default.contentsOfDirectory(atPath: blobs)) ?? []
            return names.filter { $0.hasSuffix(".incomplete") }
                .compactMap { FileManager.default.contents(atPath: "\(blobs)/\($0)")?.count }.max() ?? 0
        }
        while try child.isRunning(), arrived() != 10 { usleep(20_000) }
        try child.send(SIGINT)
        #expect(try child.wait() == 130)
        #expect(try String(contentsOfFile: folder.path("errors"), encoding: .utf8).contains("interrupted"))
        let hub = try hub(bytes)
        #expect(
            try Tool.run(["weights", "fetch", "consisti2v_unet"], environment: environment(folder, hub))
                .status == 0)
        #expect(hub.requests.last?.headers["range"] == "bytes=10-")
    }

    @Test func whoeverLacksWeightsIsToldTheCommand() throws {
        let folder = try ScratchFolder()
        let variables = environment(folder)
        let image = folder.path("image.png")
        try PNGWriter.write(
            RGBImage(width: 40, height: 30, pixels: [UInt8](repeating: 90, count: 3600)), to: image)
        let generate = try Tool.run(
            ["generate", "--image", image, "--prompt", "x", "-o", folder.path("o.mp4")],
            environment: variables)
        #expect(generate.status == 69)
        #expect(generate.errors.contains("i2vbench weights fetch consisti2v"))
    }
}
