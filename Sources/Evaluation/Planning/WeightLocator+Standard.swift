import Benchmarks
import Checkpoints
import Files
import Foundation
import Metrics

extension WeightLocator {
    /// Finds weights where this user keeps them.
    public static var standard: WeightLocator {
        WeightLocator(
            environment: ProcessInfo.processInfo.environment,
            home: FileManager.default.homeDirectoryForCurrentUser, demoFolder: DemoWeights.folder)
    }

    /// The file that `--prompts` stands for.
    ///
    /// - Throws: `CheckpointError.unavailable` for a published list that is not on this machine.
    func path(ofPrompts prompts: String?) throws -> String? {
        try prompts.flatMap(OfficialFile.prompts).map { try requiredFile($0).path } ?? prompts
    }
}

extension OfficialFile {
    /// The published list of prompts with this name, unless the user has a file of that name.
    package static func prompts(_ name: String) -> OfficialFile? {
        name == VBenchPrompts.keyword && PathKind(at: name) != .file ? .vbenchPrompts : nil
    }
}
