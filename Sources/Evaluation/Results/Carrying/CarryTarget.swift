import Benchmarks
import Files
import Hashing
import Media
import Planning
import Store

/// A video of the run that rows are carried to, and the rule for which earlier scores are its.
///
/// A score fits if it is of the same file and was computed from the inputs that this command states. An input that the command
/// leaves out is taken from the earlier one, as long as its file is unchanged.
struct CarryTarget {
    let unit: RunUnit
    /// SHA-256 of its file.
    let content: String
    var inputs: VideoInputs
    /// The inputs that the command has given, or has said that there are none.
    var stated: Set<MetricInput>
    /// Those that it has taken from a row that is carried already; further rows must agree with them.
    private(set) var borrowed: Set<MetricInput> = []
    /// Whether its image is a picture beside it, which a command that reads images may take for a preview.
    var isImageGuessed = false

    /// - Parameter readsPrompts: whether a metric of the run has read the prompt.
    init?(_ unit: RunUnit, _ inputs: VideoInputs, plan: RunPlan, readsPrompts: Bool) {
        guard let file = unit.file else { return nil }
        self.unit = unit
        self.inputs = inputs
        content = file.sha256
        stated = Set(MetricInput.allCases.filter(inputs.has))
        // A prompt that is only the file's name gives way to a real one, but one that could not be read does not.
        if !readsPrompts, let prompt = inputs.prompt, PromptName(file.path)?.prompt == prompt {
            stated.remove(.prompt)
        }
        if plan.inputs.promptIssues?[unit.sample] != nil { stated.insert(.prompt) }
        if let reference = plan.reference, reference.kind != .statistics { stated.insert(.realClip) }
    }

    /// Whether a score that read these inputs of another run's video is also this one's.
    func accepts(_ theirs: RecordedInputs, reading read: [MetricInput], from source: CarrySource) -> Bool {
        read.allSatisfy { input in
            if input == .referenceSet { return true }
            if input == .firstFrame, isImageGuessed, theirs.values.image == nil { return true }
            if stated.contains(input) { return agree(input, inputs, theirs.values, source) }
            guard theirs.values.has(input) || input == .realClip else { return true }
            if borrowed.contains(input), !agree(input, inputs, theirs.values, source) { return false }
            // After two files have changed names, the inputs that go with this name are others.
            if let namesake = source.inputs(ofSample: unit.sample, preferring: content),
                namesake.restricted(to: [input]) != theirs.values.restricted(to: [input])
            {
                return false
            }
            return !source.hasChanged(input, of: theirs)
        }
    }

    private func agree(_ input: MetricInput, _ own: VideoInputs, _ theirs: VideoInputs, _ source: CarrySource)
        -> Bool
    {
        guard input == .realClip else { return own.restricted(to: [input]) == theirs.restricted(to: [input]) }
        guard let clip = own.clip, let other = theirs.clip else {
            // Earlier formats did not always record clips.
            return source.hasSameReference && (theirs.clip == nil || unit.inputs == nil)
        }
        // They kept the first 16 digits of a clip's hash, and those of all videos of a sample together.
        func isAbbreviated(_ clip: String) -> Bool {
            clip.prefix { $0.isHexDigit }.count == 16 && !clip.contains(" ")
        }
        return clip == other
            || (isAbbreviated(clip) || isAbbreviated(other)) && clip.prefix(16) == other.prefix(16)
    }

    /// Takes the inputs that a carried score has read and this command has left out. Returns them.
    mutating func borrow(_ read: [MetricInput], from theirs: VideoInputs) -> VideoInputs {
        let taken = read.filter { !stated.contains($0) && theirs.has($0) }
        for input in taken { inputs.take(input, from: theirs) }
        borrowed.formUnion(taken)
        return theirs.restricted(to: taken)
    }
}

extension StoredRun {
    /// What metrics have read beside a video. Earlier formats stored that for samples alone.
    func inputs(of unit: RunUnit) -> RecordedInputs {
        if let inputs = unit.inputs { return inputs }
        guard let sample = samplesByID[unit.sample] else { return RecordedInputs(VideoInputs()) }
        var values = VideoInputs(sample)
        values.movement =
            plan.movement(of: sample.sample) ?? CameraMovement(requestedBy: unit.file?.path ?? "")
        values.clip = plan.realClips?[sample.id]
        return RecordedInputs(values)
    }
}
