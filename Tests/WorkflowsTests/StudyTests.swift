import Foundation
import HarnessTestSupport
import I2VBenchKit
import Reports
import Store
import Studies
import Testing

@Suite("Blind studies")
struct StudyTests {
    private func study(_ form: BlindStudy.Form, _ bench: Bench, ratings: Int = 3) throws -> (
        store: StudyStore, study: BlindStudy, folder: URL
    ) {
        try bench.run()
        let home = URL(fileURLWithPath: bench.folder, isDirectory: true)
        let run = try StoredRun(store: try bench.open(), run: 1)
        let folder = StoredRun.studyFolder(store: run.store, run: 1)
        var maker = StudyMaker(words: try StudyWords(form))
        (maker.form, maker.raters, maker.ratings) = (form, 5, ratings)
        let study = try maker.make([(run, home)], in: folder).study
        let file = folder.appendingPathComponent(StudyMaker.File.study)
        return (try StudyStore(path: file.path), study, folder)
    }

    /// An attentive rater who prefers one model.
    private func answer(_ study: BlindStudy, _ task: BlindStudy.Task, _ number: Int, favourite: String)
        -> StudyAnswer
    {
        let place =
            task.clips.firstIndex { $0 == task.check || study.clips[$0].variantID == favourite } ?? 0
        let choice =
            study.form == .scale ? task.clips.indices.map { $0 == place ? 5 : 2 } : [place]
        return StudyAnswer(task: number, choices: ["appearance": choice, "motion": choice], seconds: 3)
    }

    @Test("Every page goes to as many raters as planned, and the raters' work is even", arguments: [1, 3, 5])
    func balance(ratings: Int) throws {
        let (_, study, _) = try study(.best, Bench(samples: 6), ratings: ratings)
        let pages = study.raters.map { $0.filter { $0.check == nil && $0.repeats == nil } }
        let most = try #require(pages.map(\.count).max())
        let fewest = try #require(pages.map(\.count).min())
        #expect(most - fewest <= 1)
        let samples = pages.map { own in own.map { study.clips[$0.clips[0]].sample } }
        #expect(samples.allSatisfy { Set($0).count == $0.count })
        let counts = Dictionary(grouping: samples.joined()) { $0 }.mapValues(\.count)
        #expect(counts.count == 6 && counts.values.allSatisfy { $0 == ratings })
        #expect(study.raters.allSatisfy { $0.count { $0.check != nil } == 3 && $0.last?.repeats != nil })
    }

    @Test("Nothing in the files of a study tells the systems apart")
    func files() throws {
        let bench = try Bench()
        // Its folder goes with it.
        defer { withExtendedLifetime(bench) {} }
        let (_, study, folder) = try study(.best, bench)
        let media = folder.appendingPathComponent(StudyMaker.File.media)
        for together in Dictionary(grouping: study.clips, by: \.sample).values {
            let sizes = try together.map { clip in
                try media.appendingPathComponent(clip.file).resourceValues(forKeys: [.fileSizeKey]).fileSize
            }
            #expect(sizes.count > 1 && Set(sizes).count == 1)
        }
        #expect(study.clips.allSatisfy { $0.file.count == 30 && !$0.file.contains($0.variantID ?? "?") })
        let first = study.raters.joined().filter { $0.check == nil }.map {
            study.clips[$0.clips[0]].variantID
        }
        #expect(Set(first) == ["full", "bare"])
    }

    @Test(
        "What all raters prefer wins in every form, in the run's own report",
        arguments: BlindStudy.Form.allCases)
    func results(form: BlindStudy.Form) throws {
        let bench = try Bench(samples: 8)
        let (store, study, _) = try study(form, bench)
        for (rater, tasks) in study.raters.enumerated() {
            let answers = tasks.enumerated().map { answer(study, $1, $0, favourite: "bare") }
            #expect(answers.allSatisfy { study.accepts($0, of: rater) })
            try store.save(answers, of: rater)
        }
        let people = try #require(
            try StoredRun(store: try bench.open(), run: 1).report().content.people)
        #expect(people.form == form && people.raters == 5 && people.samples == 8 && people.excluded.isEmpty)
        let question = try #require(people.questions.first)
        #expect(question.results.map(\.variantID) == ["bare", "full"])
        #expect(question.results.map(\.isBest) == [true, false] && question.needs.first?.answers == 0)
        #expect(question.results[0].value == (form == .scale ? 5 : 1))
        let text = MarkdownRenderer().render(Document(PeopleSection(people, in: try content(bench)).blocks))
        #expect(text.contains("Which metrics agree with people"))
    }

    @Test("Videos that are scored again keep what people said of them")
    func scoredAgain() throws {
        let bench = try Bench(samples: 8)
        bench.metrics = [.brightness]
        let (store, study, _) = try study(.best, bench)
        for (rater, tasks) in study.raters.enumerated() {
            try store.save(
                tasks.enumerated().map { answer(study, $1, $0, favourite: "bare") }, of: rater)
        }
        bench.metrics = [.spread]
        try bench.run()
        let last = try #require(bench.open().runs().last).id
        let people = try StoredRun(store: try bench.open(), run: last).report().content.people
        #expect(last == 2 && people?.raters == 5)
        #expect(people?.questions.first?.correlations.contains { $0.metric.contains("spread") } == true)
    }

    private func content(_ bench: Bench) throws -> ReportContent {
        try StoredRun(store: try bench.open(), run: 1).report().content
    }

    @Test("Who fails the checks is named and left out")
    func inattention() throws {
        let bench = try Bench(samples: 8)
        let (store, study, _) = try study(.best, bench)
        for (rater, tasks) in study.raters.enumerated() {
            try store.save(
                tasks.enumerated().map { number, task in
                    var answer = answer(study, task, number, favourite: "full")
                    guard rater == 1, task.check != nil else { return answer }
                    let wrong = task.clips.indices.filter { task.clips[$0] != task.check }
                    for question in answer.choices.keys { answer.choices[question] = wrong }
                    return answer
                }, of: rater)
        }
        let people = try #require(try content(bench).people)
        #expect(people.excluded.map(\.rater) == ["rater 2"] && people.raters == 4)
    }

    @Test("Answers that fit no page are refused")
    func refusals() throws {
        let (_, study, _) = try study(.best, Bench())
        func accepts(_ task: Int, _ choice: [Int], questions: [String] = ["appearance", "motion"]) -> Bool {
            let choices = Dictionary(uniqueKeysWithValues: questions.map { ($0, choice) })
            return study.accepts(StudyAnswer(task: task, choices: choices, seconds: 1), of: 0)
        }
        #expect(accepts(0, [1]) && accepts(0, [0, 1]))
        #expect(!accepts(0, []) && !accepts(0, [2]) && !accepts(0, [1, 1]) && !accepts(99, [0]))
        #expect(!accepts(0, [0], questions: ["appearance"]))
    }

    @Test("Words may be translated; what is missing stays, what is unknown is named")
    func words() throws {
        let file = NSTemporaryDirectory() + "/words \(UUID().uuidString).yaml"
        defer { try? FileManager.default.removeItem(atPath: file) }
        try "language: de\nquestions:\n  schaerfe: Welche Videos sind am schärfsten?\n"
            .write(toFile: file, atomically: true, encoding: .utf8)
        let words = try StudyWords(.best, file: file)
        #expect(words.questions.map(\.id) == ["schaerfe"] && words.texts["language"] == "de")
        #expect(words.texts["next"] == "Next")
        try "nxt: Weiter\n".write(toFile: file, atomically: true, encoding: .utf8)
        let error = #expect(throws: (any Error).self) { try StudyWords(.best, file: file) }
        #expect("\(error as Any)".contains("nxt"))
    }

    @Test("A run can be watched from outside: stages, newest videos, failures")
    func status() throws {
        let bench = try Bench()
        bench.unreadable = ["sample 1"]
        try bench.run()
        let status = try RunStatus(store: try Store(path: bench.storePath, access: .readOnly), run: 1)
        #expect(status.stages.map(\.name) == ["Generate", "Score"])
        #expect(status.stages.allSatisfy { $0.done == 16 && $0.total == 16 && $0.secondsLeft == 0 })
        #expect(status.newest.count == 8 && status.newest[0].scores.count == 2)
        let failed = status.report.content.allFailures.map(\.video.sample)
        #expect(failed == Array(repeating: "sample 1", count: 4))
    }

    @Test("What a run has not come to yet is no failure, and a video has no value of a set")
    func unfinished() throws {
        let bench = try Bench()
        defer { withExtendedLifetime(bench) {} }
        bench.sets = [MeanOfSet(needsReference: false)]
        let interruption = Interruption()
        bench.generators[0].before = { if $0 == 2 { interruption.request() } }
        try bench.run(interruption: interruption)
        let store = try bench.open()
        try store.finish(run: 1, state: .running)
        let content = try StoredRun(store: store, run: 1).content()
        #expect(content.allFailures.isEmpty && content.scores.contains { $0.status == .skipped })
        try bench.run()
        let newest = try RunStatus(store: store, run: try #require(store.runs().last).id).newest
        #expect(newest.allSatisfy { $0.scores.count == bench.metrics.count })
    }
}
