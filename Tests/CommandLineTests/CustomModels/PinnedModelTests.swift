import Checkpoints
import Downloads
import Foundation
import Hashing
import Networks
import Tensor
import TestSupport
import Testing

@Suite("The pinned ConsistI2V", .slow)
struct PinnedModelTests {
    /// What a hub has under the pinned commit.
    enum Pin {
        /// The hub announces the expected hashes. It cannot deliver such weights, only the other files.
        case confirmed
        case unknown
        case otherHash
        case incomplete
    }

    private static let pinned = "9ad9773423096924dad5ed2cc801db248b91966f"
    private static let newest = String(repeating: "1", count: 40)
    private static let files = OfficialFile.all.filter { $0.collection == "consisti2v" }

    private let workspace: Workspace
    /// The contents of every file.
    private let bytes: [UInt8]

    init() throws {
        workspace = try Workspace()
        try SafetensorsWriter.write([SafetensorsEntry("w", Tensor([1], [1]))], to: workspace.path("w"))
        bytes = Array(try Data(contentsOf: URL(fileURLWithPath: workspace.path("w"))))
    }

    private func hub(_ pin: Pin) throws -> LoopbackServer {
        try LoopbackServer { [bytes] request in
            let path = request.target.components(separatedBy: "/").dropFirst(5).joined(separator: "/")
            guard let file = Self.files.first(where: { $0.location == "ConsistI2V/\(path)" }) else {
                return .init(404)
            }
            let isPinned = request.target.contains(Self.pinned)
            var etag = SHA256.hex(of: bytes)
            if isPinned {
                switch pin {
                case .unknown: return .init(404, [("X-Error-Code", "RevisionNotFound")])
                case .incomplete where path == "tokenizer/vocab.json":
                    return .init(404, [("X-Error-Code", "EntryNotFound")])
                case .confirmed, .incomplete: etag = file.unconfirmedSHA256 ?? etag
                case .otherHash: break
                }
            }
            var answer = LoopbackServer.Response.file(bytes, for: request, etag: etag)
            answer.headers.append(("X-Repo-Commit", isPinned ? Self.pinned : Self.newest))
            return answer
        }
    }

    private var caches: [String: String] {
        ["HF_HOME": workspace.path("hf"), "I2VBENCH_CACHE": workspace.path("weights")]
    }

    private var locator: WeightLocator {
        WeightLocator(environment: caches, home: URL(fileURLWithPath: workspace.folder))
    }

    @discardableResult
    private func fetch(_ name: String, _ pin: Pin) throws -> ChildProcess {
        let hub = try hub(pin)
        defer { withExtendedLifetime(hub) {} }
        var environment = caches
        environment["HF_ENDPOINT"] = hub.address
        environment["HF_HUB_OFFLINE"] = ""
        let result = try Tool.run(["weights", "fetch", name], environment: environment)
        try #require(result.status == 0, "\(result.errors)")
        return result
    }

    private func snapshots() throws -> [String] {
        try FileManager.default.contentsOfDirectory(
            atPath: workspace.path("hf/hub/models--TIGER-Lab--ConsistI2V/snapshots"))
    }

    @Test func aConfirmedCommitIsUsedAlthoughTheMainBranchHasMoved() throws {
        try fetch("consisti2v_unet_config", .confirmed)
        #expect(try snapshots() == [Self.pinned])
    }

    @Test func weightsWithTheExpectedHashAreOfficial() throws {
        let hub = try hub(.confirmed)
        var file = try OfficialFile.file(for: "sd_vae_encoder")
        file.unconfirmedSHA256 = SHA256.hex(of: bytes)
        let settings = try DownloadSettings(environment: ["HF_ENDPOINT": hub.address], hub: locator.hub)
        #expect(try WeightFetcher(locator: locator, settings: settings).fetch(file).warnings == [])
        #expect(try WeightVerification(file, locator: locator).verdict == .published)
        #expect(hub.requests.allSatisfy { $0.target.contains(Self.pinned) })
    }

    @Test(arguments: [Pin.unknown, .otherHash, .incomplete])
    func otherwiseTheWholeModelComesFromTheMainBranch(pin: Pin) throws {
        let warnings = try fetch("consisti2v", pin).errors.split(separator: "\n").filter {
            $0.hasPrefix("warning")
        }
        #expect(warnings.contains { $0.contains(Self.pinned) })
        #expect(warnings.contains { $0.contains(SHA256.hex(of: bytes)) })
        #expect(try snapshots() == [Self.newest])
        for network in ["consisti2v_unet", "sd_text_encoder"] {
            #expect(try locator.weights(for: network, .official).identity.provenance == .unverified)
        }
    }

    @Test func aModelThatWasBegunFromTheMainBranchIsCompletedFromThere() throws {
        try fetch("consisti2v_unet", .unknown)
        try fetch("consisti2v_unet_config", .confirmed)
        #expect(try snapshots() == [Self.newest])
    }

    /// The file was rebuilt from the parameters of the authors' constructor, as diffusers 0.21.2 writes them.
    /// It has the 79 lines of the published file, but its `_name_or_path` is a guess.
    @Test func theRebuiltConfigurationIsThatOfTheFullSizeModel() throws {
        let file = try Parity.data("consisti2v/unet_rebuilt_config.json")
        let configuration = try JSONDecoder().decode(ConsistI2VConfig.self, from: file)
        try configuration.validate()
        #expect(configuration == ConsistI2VConfig())
    }
}
