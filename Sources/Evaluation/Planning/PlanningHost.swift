import Benchmarks
import Workers

/// The access to a results folder that planning needs. Planning itself opens no database and writes no file.
package protocol PlanningHost: Sendable {
    /// Which code has made the stored results of custom models and metrics.
    func programHistory() throws -> ProgramHistory
    /// The samples of all stored runs.
    func storedSamples() throws -> [(id: String, imageHash: String?, prompt: String?)]
    /// The stored videos of a generator, with their full paths.
    func storedVideos(generatedBy generator: String) throws -> [GenerationKey: [VideoFile]]
    /// The variants that ran a checkpoint of the user's, the latest first, in all databases whose videos the command may take. Each
    /// has the checkpoint's recorded path, and those that it may have after a move of the project.
    func storedCheckpoints() throws -> [(variant: Variant, paths: [String])]
    /// The videos of a generator whose files are intact in one of those databases.
    func availableVideos(generatedBy generator: String) throws -> Set<GenerationKey>
    /// The versions of a test set that stored runs have, oldest first.
    func storedVersions(ofTestSet id: String) throws -> [String]
    /// The ids that an experiment has selected with its limit; nil unless it is being reproduced.
    func reproducedSamples() throws -> [String]?
    /// Returns the plan of the last run in a folder, or nil if the folder has no results.
    func lastPlan(inResults folder: String) -> RunPlan?

    /// Returns a decoder that records crashes, or nil in a dry run.
    func guardedDecoder() throws -> GuardedDecoder?
    /// Saves a corrected table of videos and returns its path, or nil in a dry run.
    func save(correction: VideoTable) throws -> String?
    /// The path of a copy of a video that follows the protocol; nil in a dry run.
    func copy(of video: ImportedModel.Video, following rule: ComparisonProtocol) throws -> String?
}
