/// The time, memory and operations of one stage of the work on a video, or their means over several videos.
public struct Timing: Sendable, Hashable, Codable {
    /// Name of the stage, such as `generate.denoise`, `decode` or `extract.clip_vit_b32`.
    public var stage: String
    /// Number of videos behind the means.
    public var videos: Int
    /// Wall-clock time.
    public var seconds: Double
    /// Peak memory of the process at the end of the stage, in bytes.
    public var peakMemory: Int?
    /// Floating-point operations of one forward pass of the network, two per multiply-add.
    public var flops: Double?
    /// Floating-point operations of one forward pass, as counted by the profiler of the generator's paper.
    public var profiledFlops: Double?
    /// Number of repetitions within the stage, such as denoising steps or decoded frames.
    public var repetitions: Int?
    /// Floating-point operations of the whole stage.
    public var operations: Double?

    // `flops` and `profiledFlops` are omitted, because reports list them beside the stages.
    private enum CodingKeys: String, CodingKey {
        case stage = "name", videos, seconds, peakMemory, repetitions, operations
    }

    package init(
        stage: String, videos: Int = 1, seconds: Double, peakMemory: Int? = nil, flops: Double? = nil,
        profiledFlops: Double? = nil, repetitions: Int? = nil, operations: Double? = nil
    ) {
        self.stage = stage
        self.videos = videos
        self.seconds = seconds
        self.peakMemory = peakMemory
        self.flops = flops
        self.profiledFlops = profiledFlops
        self.repetitions = repetitions
        self.operations = operations
    }

    /// Operations a second that were reached; nil without a time or operations.
    public var rate: Double? { operations.flatMap { seconds > 0 ? $0 / seconds : nil } }
}
