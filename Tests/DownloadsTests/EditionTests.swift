import Checkpoints
import Downloads
import Foundation
import TestSupport
import Testing

@Suite("Weights that are published in two files")
struct EditionTests {
    private let original: [UInt8]
    private let edition: [UInt8]
    private let publisher: LoopbackServer
    private let hub: FakeHub
    private let machine: Machine
    private var file: OfficialFile

    init() throws {
        original = try Payload.checkpoint(100)
        edition = try Payload.checkpoint(200)
        publisher = try LoopbackServer { [original] in .file(original, for: $0) }
        hub = try FakeHub(large: ["w.safetensors": edition])
        machine = try Machine(["HF_ENDPOINT": hub.server.address])
        file = .web(publisher.address, sha256: Payload.sha256(original), size: original.count)
        file.editions = [
            .init(
                "other.safetensors", HubFile("Lab/Model", "w.safetensors"), size: edition.count,
                sha256: Payload.sha256(edition))
        ]
    }

    private func putIntoCache(_ bytes: [UInt8]) throws {
        try FileManager.default.createDirectory(at: machine.locator.cache, withIntermediateDirectories: true)
        try Data(bytes).write(to: machine.locator.cache.appendingPathComponent(file.location))
    }

    @Test func theEditionIsAnnouncedAndDownloaded() throws {
        #expect(file.downloadSize == edition.count)
        #expect(try machine.fetch(file).sha256 == Payload.sha256(edition))
        #expect(publisher.requests.isEmpty)
    }

    @Test func thePublisherIsAskedIfTheHubRefuses() throws {
        let refusing = try LoopbackServer { _ in .init(403) }
        machine.environment["HF_ENDPOINT"] = refusing.address
        #expect(try machine.fetch(file).sha256 == Payload.sha256(original))
    }

    @Test func thePublishersFileNeedsNoDownload() throws {
        try putIntoCache(original)
        #expect(try machine.fetch(file).wasPresent)
        #expect(hub.server.requests.isEmpty)
    }

    @Test func aNewDownloadIsUsedInsteadOfADamagedFileOfAnotherName() throws {
        let damaged = Array(original.dropLast())
        try putIntoCache(damaged)
        let fetched = try machine.fetch(file, again: true)
        #expect(machine.locator.officialFile(for: file)?.path == fetched.path)
        #expect(FileManager.default.contents(atPath: try #require(fetched.displacedFile)) == Data(damaged))
    }

    @Test(arguments: ["clip_vit_b32", "clip_vit_l14", "dino_vitb16"])
    func timmsFileComesFirstAndCountsAsThePublishers(network: String) throws {
        let file = try OfficialFile.file(for: network)
        #expect(file.firstDownload.url.contains("/timm/"))
        #expect(file.matches(sha256: try #require(file.firstDownload.sha256)) == true)
    }
}
