import Foundation
import TestSupport
import Testing

@Suite("Downloads behind a firewall", .serialized, .slow)
struct FirewallTests {
    private let workspace: Workspace
    private let hub: LoopbackServer

    init() throws {
        workspace = try Workspace()
        hub = try LoopbackServer { _ in .init(403) }
    }

    private func run(_ arguments: [String], proxy: LoopbackServer, hub: LoopbackServer? = nil) throws
        -> ChildProcess
    {
        try Tool.run(
            arguments,
            environment: [
                "HF_ENDPOINT": (hub ?? self.hub).address, "HF_HUB_OFFLINE": "0", "https_proxy": proxy.address,
                "no_proxy": "127.0.0.1",
                "HF_HOME": workspace.path("hub"), "I2VBENCH_CACHE": workspace.path("weights"),
            ])
    }

    @Test(arguments: [403, 407])
    func aRefusalOfTheProxyIsNamedAndNotRetried(status: Int) throws {
        let proxy = try LoopbackServer { _ in .init(status) }
        let result = try run(["weights", "fetch", "alexnet"], proxy: proxy)
        #expect(result.status == 69)
        #expect(
            result.errors.contains("the proxy refuses download.pytorch.org (\(status))"), "\(result.errors)")
        #expect(proxy.requests.count == 1)
    }

    @Test func theHubIsAskedForCopiesAndOtherBytesAreRejected() throws {
        let proxy = try LoopbackServer { _ in .init(403) }
        let sizes = [
            "pt_inception-2015-12-05-6726825d.pth": 95_628_359, "raft-things.pth": 21_108_000,
            "i3d_torchscript.pt": 51_235_320,
        ]
        let copies = try LoopbackServer { request in
            let name = (request.target as NSString).lastPathComponent
            guard request.method == "GET", let size = sizes[name] else { return .init(404) }
            return .init(200, body: Array(repeating: 0, count: size))
        }
        let result = try run(
            ["weights", "fetch", "--metrics", "fvd,fid,dynamic_degree"], proxy: proxy, hub: copies)
        #expect(result.status == 69)
        #expect(result.errors.contains("expected SHA-256"), "\(result.errors)")

        let asked = copies.requests.filter { $0.method == "GET" }.map {
            ($0.target as NSString).lastPathComponent
        }
        #expect(asked.sorted() == sizes.keys.sorted())
        let kept = try FileManager.default.contentsOfDirectory(atPath: workspace.path("weights"))
        #expect(kept.filter { !$0.hasPrefix(".") } == [])
    }

    /// The download is refused, so the warning can only have come before it.
    @Test func tooLittleMemoryIsNamedBeforeTheDownload() throws {
        let command = [
            "sweep", "demo", "--limit", "1", "--weights", "official", "--metrics", "temporal_flickering",
            "--threads", "1",
            "--out", workspace.path("out"),
        ]
        let result = try ChildProcess.run(
            ["/bin/sh", "-c", "ulimit -v 4000000; exec \"$@\"", "sh", Tool.path] + command,
            environment: [
                "HF_ENDPOINT": hub.address, "HF_HUB_OFFLINE": "0", "HF_HOME": workspace.path("hub"),
                "I2VBENCH_CACHE": workspace.path("weights"),
            ])
        #expect(result.status == 69)
        #expect(result.errors.contains(#/warning: .* GiB of memory/#), "\(result.errors)")
    }

    @Test func aRunStopsAtItsGeneratorUnlessThatHasAnotherSource() throws {
        let proxy = try LoopbackServer { _ in .init(403) }
        let command = [
            "sweep", "demo", "--limit", "1", "--steps", "1", "--frames", "4", "--out", workspace.path("out"),
            "--weights", "official", "--metrics", "subject_consistency,temporal_flickering",
        ]
        let stopped = try run(command, proxy: proxy)
        #expect(stopped.status == 69)
        #expect(hub.requests.allSatisfy { $0.target == "/" || $0.target.contains("/unet/") })
        for advice in ["weights import", "I2VBENCH_MIRROR", "--model small"] {
            #expect(stopped.errors.contains(advice), "\(stopped.errors)")
        }
        #expect(try run(command + ["--weights", "small"], proxy: proxy).status == 0)

        let partial = try run(command + ["--generator-weights", "official,demo"], proxy: proxy)
        #expect(partial.status == 2, "\(partial.errors)")
        #expect(partial.errors.contains("the proxy refuses dl.fbaipublicfiles.com"))
    }
}
