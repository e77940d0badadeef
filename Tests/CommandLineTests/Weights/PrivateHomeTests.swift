import Checkpoints
import Foundation
import I2VBenchKit
import TestSupport
import Testing

@Suite("Tests stay out of the user's home")
struct PrivateHomeTests {
    @Test func theLibraryUsesCachesInTheTestHome() {
        let locator = WeightLocator.standard
        #expect(locator.cache.path == TestHome.path + "/.cache/i2vbench/weights")
        #expect(locator.hub.folder.path == TestHome.path + "/.cache/huggingface/hub")
        #expect(locator.hub.tokenFile.path == TestHome.path + "/.cache/huggingface/token")
        #expect(FileManager.default.homeDirectoryForCurrentUser.path == TestHome.path)
    }

    @Test func theProgramUsesCachesInTheTestHome() throws {
        let status = try Tool.run(["weights", "status", "raft_things", "amt_s"])
        #expect(status.output.contains(TestHome.path + "/.cache/i2vbench/weights/raft-things.pth"))
        #expect(status.output.contains(TestHome.path + "/.cache/huggingface/hub/models--lalala125--AMT"))
    }

    /// Starts the two tests above in a new process that has a user's settings.
    @Test func theSettingsOfAUserDoNotReachTests() throws {
        let user = try Workspace()
        let variables = [
            "HOME", "XDG_CACHE_HOME", "HF_HOME", "HF_HUB_CACHE", "HF_TOKEN_PATH", "I2VBENCH_CACHE",
        ]
        let result = try ChildProcess.run(
            [
                CommandLine.arguments[0], "--testing-library", "swift-testing", "--filter",
                "UsesCachesInTheTestHome",
            ],
            environment: Dictionary(uniqueKeysWithValues: variables.map { ($0, user.folder) }))
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        #expect((result.output + result.errors).contains("2 tests"))
        #expect(try FileManager.default.contentsOfDirectory(atPath: user.folder) == [])
    }
}
