import Checkpoints
import Downloads
import Foundation
import TestSupport
import Testing

@Suite("Expired logins, mirrors and the shared store of the hub")
struct TodaysHubTests {
    private static let bytes = Array("{}".utf8)

    private func machine(_ hub: LoopbackServer) throws -> Machine {
        try Machine(["HF_ENDPOINT": hub.address, "HF_TOKEN": "hf_expired"])
    }

    @Sendable private static func publicFile(_ request: LoopbackServer.Request) -> LoopbackServer.Response {
        guard request.headers["authorization"] == nil else { return .init(401) }
        var answer = LoopbackServer.Response.file(bytes, for: request, etag: FakeHub.gitBlob(bytes))
        answer.headers.append(("X-Repo-Commit", FakeHub.commit))
        return answer
    }

    @Test func anExpiredTokenDoesNotBlockAPublicFile() throws {
        let hub = try LoopbackServer(Self.publicFile)
        #expect(try machine(hub).fetch(.hub("config.json")).sha256 == Payload.sha256(Self.bytes))
    }

    @Test func aMirrorMayRedirectToTheHubWithoutTheToken() throws {
        let hub = try LoopbackServer(Self.publicFile)
        let mirror = try LoopbackServer { [address = hub.address] in
            .init(308, [("Location", address + $0.target)])
        }
        #expect(try machine(mirror).fetch(.hub("config.json")).sha256 == Payload.sha256(Self.bytes))
        #expect(hub.requests.allSatisfy { $0.headers["authorization"] == nil })
    }

    @Test func theSizeMayBeUnknown() throws {
        let storage = try LoopbackServer { .file(Self.bytes, for: $0) }
        let fields = [
            ("X-Repo-Commit", FakeHub.commit), ("X-Linked-Etag", FakeHub.gitBlob(Self.bytes)),
            ("Location", storage.address),
        ]
        let hub = try LoopbackServer { _ in .init(302, fields) }
        #expect(try machine(hub).fetch(.hub("config.json")).size == Self.bytes.count)
    }

    @Test func anErrorHasTheHubsMessage() throws {
        let hub = try LoopbackServer { _ in .init(402, [("X-Error-Message", "Your allowance is used up")]) }
        let error = #expect(throws: DownloadError.self) { try machine(hub).fetch(.hub("config.json")) }
        #expect(error?.description.contains("Your allowance is used up") == true)
    }

    @Test func aBlobMayBeALinkIntoTheSharedStore() throws {
        let weights = try Payload.checkpoint()
        let hub = try FakeHub(large: ["w.safetensors": weights])
        let machine = try machine(hub.server)
        let file = OfficialFile.hub("w.safetensors")
        let blob = URL(fileURLWithPath: try machine.fetch(file).path).resolvingSymlinksInPath()
        let shared = "blobs/7c/" + String(repeating: "7c", count: 32)
        let place = machine.locator.hub.folder.appendingPathComponent(shared)
        try FileManager.default.createDirectory(
            at: place.deletingLastPathComponent(), withIntermediateDirectories: true)
        try FileManager.default.moveItem(at: blob, to: place)
        try FileManager.default.createSymbolicLink(atPath: blob.path, withDestinationPath: "../../" + shared)

        #expect(try WeightVerification(file, locator: machine.locator).verdict == .hub)
        #expect(
            try WeightExport(locator: machine.locator).write([file], to: machine.path("sent"))
                == weights.count)
    }
}
