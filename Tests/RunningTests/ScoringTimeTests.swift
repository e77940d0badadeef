import Running
import Testing

@Suite("The time left includes scoring")
struct ScoringTimeTests {
    @Test func stagesThatTakeTurnsAddUp() {
        var scoring = ScoringTime(secondsLeft: 600)
        #expect(scoring.totalSecondsLeft(elapsed: 20, generated: 4, remaining: 6) == 630)

        // Four minutes of scoring shorten the time left by as much, although nothing was generated meanwhile.
        scoring.secondsAlone = 240
        scoring.secondsLeft = 360
        #expect(scoring.totalSecondsLeft(elapsed: 260, generated: 4, remaining: 6) == 390)
    }

    @Test(arguments: [(600.0, 600.0), (10, 30)])
    func theSlowerOfTwoOverlappingStagesDecides(scoringSeconds: Double, expected: Double) {
        var scoring = ScoringTime(secondsLeft: scoringSeconds)
        scoring.overlapsGeneration = true
        #expect(scoring.totalSecondsLeft(elapsed: 20, generated: 4, remaining: 6) == expected)
    }
}
