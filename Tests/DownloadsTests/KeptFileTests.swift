import Checkpoints
import Downloads
import Foundation
import TestSupport
import Testing

@Suite("Pinned files, and files that must not be lost")
struct KeptFileTests {
    private static let bytes = (try? Payload.checkpoint(100)) ?? []
    private static let unknownFormat = Array("a format of the future".utf8)

    private func contents(_ path: String) -> [UInt8]? {
        FileManager.default.contents(atPath: path).map(Array.init)
    }

    @Test func aFileWithThePublishedHashIsKeptEvenIfItCannotBeParsed() throws {
        let machine = try Machine()
        let server = try LoopbackServer { .file(Self.unknownFormat, for: $0) }
        let file = OfficialFile.web(server.address, sha256: Payload.sha256(Self.unknownFormat))
        #expect(contents(try machine.fetch(file).path) == Self.unknownFormat)
        #expect(try WeightVerification(file, locator: machine.locator).verdict == .published)
    }

    @Test func aFileWithTheHubsHashIsKeptEvenIfItCannotBeParsed() throws {
        let hub = try FakeHub(large: ["w.pth": Self.unknownFormat])
        let machine = try Machine(["HF_ENDPOINT": hub.server.address])
        #expect(contents(try machine.fetch(.hub("w.pth")).path) == Self.unknownFormat)
    }

    @Test func aGitBlobIDVerifiesAFile() throws {
        let server = try LoopbackServer { .file(Self.bytes, for: $0) }
        var file = OfficialFile.web(server.address)
        file.gitBlobID = FakeHub.gitBlob(Self.bytes)
        let machine = try Machine()
        let path = try machine.fetch(file).path
        #expect(try WeightVerification(file, locator: machine.locator).verdict == .published)
        #expect(file.isPublished(try Checkpoint.open(path), sha256: ""))

        try Data(Payload.checkpoint(100, seed: 1)).write(to: URL(fileURLWithPath: path), options: .atomic)
        let altered = try WeightVerification(file, locator: machine.locator)
        #expect(altered.problem?.contains("git blob") == true)
        #expect(!file.isPublished(try Checkpoint.open(path), sha256: ""))
    }

    @Test func aMirrorWithoutThePinnedCommitIsAskedForTheMainBranch() throws {
        let server = try LoopbackServer { request in
            guard !request.target.contains("/resolve/aaaa") else { return .init(404) }
            var answer = LoopbackServer.Response.file(
                Self.bytes, for: request, etag: Payload.sha256(Self.bytes))
            answer.headers.append(("X-Repo-Commit", FakeHub.commit))
            return answer
        }
        let machine = try Machine(["HF_ENDPOINT": server.address])
        let file = OfficialFile.hub("w.safetensors", revision: String(repeating: "a", count: 40))
        let path = try machine.fetch(file).path
        #expect(machine.locator.officialFile(for: file)?.path == path)
    }

    @Test func downloadingAgainKeepsEveryFileThatTheUserPutThere() throws {
        let machine = try Machine()
        let server = try LoopbackServer { .file(Self.bytes, for: $0) }
        let file = OfficialFile.web(server.address)
        let path = try machine.fetch(file).path
        #expect(try machine.fetch(file, again: true).displacedFile == nil)
        for (seed, suffix) in [(Float(1), ".replaced"), (2, ".replaced-2")] {
            let tuned = try Payload.checkpoint(100, seed: seed)
            try Data(tuned).write(to: URL(fileURLWithPath: path))
            #expect(try machine.fetch(file, again: true).displacedFile == path + suffix)
            #expect(contents(path + suffix) == tuned)
            #expect(contents(path) == Self.bytes)
        }
    }

    @Test func aLinkToADiskThatIsNotMountedIsKept() throws {
        let machine = try Machine()
        let server = try LoopbackServer { .file(Self.bytes, for: $0) }
        let file = OfficialFile.web(server.address)
        let target = machine.path("unmounted/weights.safetensors")
        try FileManager.default.createDirectory(at: machine.locator.cache, withIntermediateDirectories: true)
        try FileManager.default.createSymbolicLink(
            atPath: machine.path("weights/\(file.location)"), withDestinationPath: target)
        let displaced = try #require(try machine.fetch(file).displacedFile)
        #expect(try FileManager.default.destinationOfSymbolicLink(atPath: displaced) == target)
    }

    @Test func anUnreadableDownloadKeepsTheFileThatHasItsName() throws {
        let machine = try Machine()
        let server = try LoopbackServer { .file(Self.unknownFormat, for: $0) }
        let file = OfficialFile.web(server.address)
        let kept = machine.path("weights/\(file.location).unreadable")
        #expect(throws: DownloadError.self) { try machine.fetch(file) }
        try Data(Self.bytes).write(to: URL(fileURLWithPath: kept))
        #expect(throws: DownloadError.self) { try machine.fetch(file) }
        #expect(contents(kept + ".replaced") == Self.bytes)
    }

    @Test func addingAFileKeepsTheOneThatWasInItsPlace() throws {
        let machine = try Machine()
        let addition = WeightAddition(locator: machine.locator)
        let download = machine.path("mean2.npz")
        try Data(Self.bytes).write(to: URL(fileURLWithPath: download))
        #expect(try addition.add(download).map(\.verdict) == [.unverified])
        try Data(Payload.checkpoint(7)).write(to: URL(fileURLWithPath: download))
        let displaced = try #require(try addition.add(download)[0].displacedFile)
        #expect(contents(displaced) == Self.bytes)
    }
}
