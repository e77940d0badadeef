import Checkpoints
import Downloads
import Foundation
import Hashing
import Synchronization
import TestSupport
import Testing

struct DatasetFetcherTests {
    private static let clip = (0..<5000).map { UInt8(truncatingIfNeeded: $0 * 7) }
    /// With ZIP64 records, as an archive of more than 4 GiB has them.
    private static let zip = ZipFixture.archive(
        [("Videos/", []), ("Videos/a.avi", clip), ("list.txt", Array("a\n".utf8))], isLarge: true)

    private let machine: Machine
    private var folder: String { machine.path("data") }

    init() throws { machine = try Machine() }

    private static func answer(_ request: LoopbackServer.Request, with zip: [UInt8])
        -> LoopbackServer.Response
    {
        var response = LoopbackServer.Response.file(zip, for: request, etag: SHA256.hex(of: zip))
        response.headers.append(("X-Repo-Commit", String(repeating: "0", count: 40)))
        return response
    }

    private func hub(_ zip: [UInt8] = zip) throws -> LoopbackServer {
        try LoopbackServer { Self.answer($0, with: zip) }
    }

    @discardableResult
    private func fetch(
        from server: LoopbackServer, sha256: String? = nil,
        adjust: (inout DownloadSettings) -> Void = { _ in }
    ) throws -> FetchedArchive {
        var settings = try machine.settings()
        settings.endpoint = server.address
        adjust(&settings)
        let connection = WeightFetcher(locator: machine.locator, settings: settings)
        defer { withExtendedLifetime(server) {} }
        return try DatasetFetcher(folder: folder, connection: connection)
            .fetch(DatasetArchive(HubFile("owner/set", kind: .dataset, "data/set.zip"), sha256: sha256))
    }

    private func failure(_ body: () throws -> FetchedArchive) -> String {
        do {
            _ = try body()
            return "(no error)"
        } catch {
            return "\(error)"
        }
    }

    private func contents(_ name: String) -> [UInt8]? {
        FileManager.default.contents(atPath: "\(folder)/\(name)").map { [UInt8]($0) }
    }

    private func write(_ bytes: [UInt8], to name: String) throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        try Data(bytes).write(to: URL(fileURLWithPath: "\(folder)/\(name)"))
    }

    private var unpackedFiles: [String] { machine.tree().filter { !$0.contains(".i2vbench-downloads") } }

    @Test func anArchiveIsUnpackedAndNotDownloadedAgain() throws {
        let server = try hub()
        #expect(try fetch(from: server, sha256: SHA256.hex(of: Self.zip)).verification == .pinned)
        #expect(server.requests[0].target == "/datasets/owner/set/resolve/main/data/set.zip")
        #expect(unpackedFiles == ["data/Videos/a.avi", "data/list.txt"])
        #expect(contents("Videos/a.avi") == Self.clip)
        #expect(contents(".i2vbench-downloads/set.zip") == nil)
        let requests = server.requests.count
        #expect(try fetch(from: server).wasPresent)
        #expect(server.requests.count == requests)
    }

    @Test func aLostFileIsRestored() throws {
        try fetch(from: hub())
        try FileManager.default.removeItem(atPath: folder + "/Videos/a.avi")
        #expect(try fetch(from: hub()).conflicts.isEmpty)
        #expect(contents("Videos/a.avi") == Self.clip)
    }

    @Test func aLaterCallResumes() throws {
        let isBroken = Atomic(true)
        let server = try LoopbackServer { request in
            var response = Self.answer(request, with: Self.zip)
            guard request.method == "GET", isBroken.load(ordering: .relaxed) else { return response }
            if request.headers["range"] != nil { return LoopbackServer.Response(404) }
            response.ending = .dropped(after: 3000)
            return response
        }
        #expect(failure { try fetch(from: server) }.contains("again to resume"))
        isBroken.store(false, ordering: .relaxed)
        #expect(try fetch(from: server).verification == .hub)
        #expect(server.requests.last?.headers["range"] == "bytes=3000-")
        #expect(contents("Videos/a.avi") == Self.clip)
    }

    @Test func aServerOfPlainFilesGivesAnUnverifiedArchive() throws {
        let server = try LoopbackServer { .file(Self.zip, for: $0) }
        #expect(try fetch(from: server).verification == .unverified)
    }

    @Test func anArchiveWithAnotherHashIsNotUnpacked() throws {
        let expected = String(repeating: "a", count: 64)
        #expect(failure { try fetch(from: hub(), sha256: expected) }.contains("expected SHA-256 \(expected)"))
        #expect(unpackedFiles.isEmpty)
    }

    @Test(arguments: [
        "../outside", "a/../../outside", "../\u{301}outside", "/absolute", "..\\outside",
        ".i2vbench-downloads/x",
    ])
    func anArchiveWithAnUnsafePathIsNotUnpacked(name: String) throws {
        let zip = ZipFixture.archive([("fine.txt", [1]), (name, [2])])
        #expect(failure { try fetch(from: hub(zip)) }.contains("paths inside the dataset's folder"))
        #expect(unpackedFiles.isEmpty)
    }

    @Test func aBombIsNotUnpacked() throws {
        var zip = ZipFixture.archive([("a", [0])])
        // The directory's only entry follows 32 bytes of header and contents. Both now say: deflated, 1 GiB.
        for methodField in [8, 32 + 10] { zip[methodField] = 8 }
        zip.replaceSubrange(32 + 24..<32 + 28, with: ZipFixture.little(UInt32(1 << 30)))
        #expect(failure { try fetch(from: hub(zip)) }.contains("at most 64 MiB of files"))
    }

    @Test func aLinkBecomesAFileWithTheNameOfItsTarget() throws {
        let target = Array("../outside".utf8)
        var zip = ZipFixture.archive([("größe", target)])
        // The directory's entry now says: made on Unix, with the mode of a link.
        let entry = try #require(zip.firstRange(of: Array("PK\u{1}\u{2}".utf8))).lowerBound
        zip[entry + 5] = 3
        zip.replaceSubrange(entry + 40..<entry + 42, with: ZipFixture.little(UInt16(0o120777)))
        try fetch(from: hub(zip))
        #expect((try? FileManager.default.destinationOfSymbolicLink(atPath: folder + "/größe")) == nil)
        #expect(contents("größe") == target)
    }

    @Test func aDamagedMemberGetsNoName() throws {
        var zip = Self.zip
        zip[1000] ^= 1
        #expect(failure { try fetch(from: hub(zip)) }.contains("checksum"))
        #expect(unpackedFiles.isEmpty)
    }

    @Test func existingFilesAndLinksAreKept() throws {
        try write(Array("b\n".utf8), to: "list.txt")
        try FileManager.default.createDirectory(atPath: folder + "/Videos", withIntermediateDirectories: true)
        try FileManager.default.createSymbolicLink(
            atPath: folder + "/Videos/a.avi", withDestinationPath: "gone")
        #expect(try fetch(from: hub()).conflicts == ["Videos/a.avi", "list.txt"])
        #expect(contents("list.txt") == Array("b\n".utf8))
        #expect(unpackedFiles == ["data/Videos/a.avi -> gone", "data/list.txt"])
    }

    @Test func offlineOnlyTheUsersArchiveIsUnpackedAndItStays() throws {
        let server = try hub()
        let error = failure { try fetch(from: server) { $0.offlineVariable = "HF_HUB_OFFLINE" } }
        #expect(error.contains("HF_HUB_OFFLINE disables downloads"))
        try write(Self.zip, to: "set.zip")
        try fetch(from: server) { $0.offlineVariable = "HF_HUB_OFFLINE" }
        #expect(unpackedFiles == ["data/Videos/a.avi", "data/list.txt", "data/set.zip"])
        #expect(server.requests.isEmpty)
    }

    @Test func spaceForTheArchiveAndItsFilesIsCheckedFirst() throws {
        let server = try hub()
        let error = failure { try fetch(from: server) { $0.availableBytes = { _ in Self.zip.count + 100 } } }
        #expect(error.contains("not enough disk space"))
        #expect(server.requests.map(\.method) == ["HEAD"])
    }
}
