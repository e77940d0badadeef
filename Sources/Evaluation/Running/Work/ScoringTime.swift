/// The time that scoring has taken and will still take. A sweep adds it to the time left for generating.
package struct ScoringTime: Sendable, Equatable {
    /// The seconds of scoring in which nothing was generated.
    package var secondsAlone = 0.0
    package var secondsLeft: Double
    /// Whether videos are generated during the scoring, as those of a custom model are.
    package var overlapsGeneration = false

    package init(secondsLeft: Double) { self.secondsLeft = secondsLeft }

    /// Estimates the seconds until all videos are generated and scored.
    ///
    /// - Parameters:
    ///   - elapsed: the seconds since generation began, including those of scoring.
    ///   - generated: the videos that were generated in that time; more than 0.
    ///   - remaining: the videos that are still to be generated.
    package func totalSecondsLeft(elapsed: Double, generated: Double, remaining: Double) -> Double {
        let generating = max(0, elapsed - secondsAlone) / generated * remaining
        return overlapsGeneration ? max(generating, secondsLeft) : generating + secondsLeft
    }
}

/// Measures the speed of scoring over all rounds of a run.
struct ScoringClock {
    private var time = ScoringTime(secondsLeft: 0)
    private var seconds = 0.0
    private var videos = 0

    /// Records some scored videos, and returns the new estimate.
    mutating func add(videos count: Int, seconds spent: Double, unscored: Int, overlapsGeneration: Bool)
        -> ScoringTime
    {
        seconds += spent
        videos += count
        if !overlapsGeneration { time.secondsAlone += spent }
        time.overlapsGeneration = overlapsGeneration
        time.secondsLeft = seconds / Double(videos) * Double(unscored)
        return time
    }
}
