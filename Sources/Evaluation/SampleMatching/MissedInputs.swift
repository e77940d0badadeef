import Benchmarks
import Media
import Records
import Samples

extension TableCheck.Reader {
    /// Whether none of a model's videos starts from its input image, as with inverted colours.
    ///
    /// Cost: reads first frames only until one resembles its image, and nothing in later commands.
    ///
    /// - Parameter testSet: has the input images; nil if the rows have their own.
    package func missesAllInputs(_ rows: [VideoTable.Row], of testSet: (any TestSet)?) throws -> Bool {
        // With an offset, the user has said that the model's videos do not begin at the input image.
        guard let model = rows.first?.model, offset(model) == 0 else { return false }
        let hash = try testSet?.hash
        let samples = Dictionary((testSet?.samples ?? []).map { ($0.id, $0) }) { first, _ in first }
        let pairs = rows.compactMap { row -> (video: FirstFrames.Source, input: FirstFrames.Source)? in
            let video = source(row.video, crop: crop(model))
            if let testSet, let hash, let sample = samples[row.sample.id] {
                let input = FirstFrames.Source(path: sample.id, content: "\(hash) \(sample.id)") {
                    try testSet.firstFrame(of: sample)
                }
                return (video, input)
            }
            guard row.sample.imageGuess == nil, let image = row.sample.image else { return nil }
            return (video, source(image))
        }

        return try FirstFrames().remembered(
            "misses all inputs", about: pairs.flatMap { [$0.video, $0.input] }
        ) {
            var hasCompared = false
            for (video, input) in pairs {
                // A file that cannot be read fails with its reason when it is scored.
                guard let frame = try? video.crop(video.read()), let image = try? input.read() else {
                    continue
                }
                guard GreyImage(image).isUnlike(GreyImage(frame)) else { return false }
                hasCompared = true
            }
            return hasCompared
        }
    }
}
