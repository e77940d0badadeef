import AnalysisTestSupport
import Reports
import TestSupport
import Testing

/// Runs over the same samples become one table.
@Suite struct JoiningTests {
    /// A run that scored one folder of finished videos in one metric.
    private func run(_ metric: String, folder: String, value: Double) -> ReportContent {
        var content = SampleContent.demo
        var variant = Variant(id: "videos")
        (variant.folder, variant.contents) = (folder, folder)
        content.variants = [variant]
        content.metrics = [SampleContent.metric(metric, metric, .higher, weights: nil)]
        content.testSet.categories = [.init(name: "all", samples: 3)]
        content.scores = (0..<3).map { place in
            .init(
                video: .init(sample: "\(place)", category: "all", variantID: "videos"), metric: metric,
                value: value)
        }
        (content.costs, content.curves, content.setValues, content.failures) = ([], [], [], [])
        return content
    }

    /// Joins runs whose variants were given names that tell them apart.
    private func joined(_ runs: [ReportContent]) throws -> ReportContent? {
        let names = ReportContent.names(
            of: runs.map { run in
                let parts = (run.provenance.reference ?? "runs/all:1").split(separator: ":")
                return ReportContent.RunVariant(
                    run.variants[0], store: String(parts[0]), run: Int64(parts[1]) ?? 0, experiment: nil)
            }, areScoredAlike: { _, _ in true })
        return try ReportContent.joined(
            zip(runs, names).map { run, name in
                var run = run
                run.variants[0].id = name
                for place in run.scores.indices { run.scores[place].video.variantID = name }
                return run
            })
    }

    @Test func modelsWithoutACommonMetricStayApart() throws {
        let joined = try #require(
            try self.joined([run("a", folder: "/x/mine", value: 1), run("b", folder: "/x/theirs", value: 2)]))
        #expect(joined.variants.map(\.id) == ["mine", "theirs"] && joined.metrics.map(\.id) == ["a", "b"])
        #expect(Set(joined.scores.map { "\($0.video.variantID) \($0.metric)" }) == ["mine a", "theirs b"])
    }

    @Test func onlyRunsWithValuesMustAgreeInWeights() throws {
        var runs = [run("a", folder: "/x/mine", value: 1), run("a", folder: "/x/theirs", value: 2)]
        runs[0].metrics[0].identity = "trial"
        runs[1].metrics[0].identity = "published"
        #expect(throws: ReportError.self) { try joined(runs) }
        runs[0].scores = runs[0].scores.map {
            .init(video: $0.video, metric: "a", status: .skipped, cause: .lacks(.prompt))
        }
        for order in [runs, runs.reversed()] {
            #expect(try joined(order)?.metrics.map(\.identity) == ["published"])
        }
    }

    @Test func everyVersionAndMachineIsNamed() throws {
        var runs = [run("a", folder: "/x/mine", value: 1), run("a", folder: "/x/theirs", value: 2)]
        (runs[1].provenance.codeVersion, runs[1].provenance.machine) = ("later", "larger")
        let provenance = try #require(try joined(runs)).provenance
        #expect(provenance.codeVersion == runs[0].provenance.codeVersion + "; later")
        #expect(provenance.machine == runs[0].provenance.machine + "; larger")
    }

    /// Every number leads to the run that it comes from.
    @Test func numbersKnowTheirRuns() throws {
        var runs = [run("a", folder: "/x/mine", value: 1), run("a", folder: "/x/theirs", value: 2)]
        (runs[0].provenance.reference, runs[1].provenance.reference) = ("runs/one:1", "runs/two:3")
        let joined = try #require(try self.joined(runs))
        #expect(joined.sources?.map(\.run) == ["runs/one:1", "runs/two:3"])
        let page = try HTMLRenderer(title: "").render(Report(joined).document)
        for cell in ["runs/one:1:summary:videos/a", "runs/two:3:summary:videos/a"] {
            #expect(page.contains("data-explain=\"i2vbench explain \(cell)\""))
        }
        // No run alone has a mean over the videos of two.
        runs[1] = run("a", folder: "/x/mine", value: 1)
        for place in runs[1].scores.indices { runs[1].scores[place].video.sample = "\(place + 1)" }
        for place in runs.indices { runs[place].testSet.samplesHash = "both" }
        #expect(try self.joined(runs)?.sources?.flatMap(\.metrics) == [])
    }

    /// Two runs of one generator with other steps.
    @Test func variantsWithTheSamePartsAreNoAblation() throws {
        var content = SampleContent.demo
        for place in content.variants.indices {
            content.variants[place].title = "ConsistI2V (\(place))"
            content.variants[place].toggles = Ablation()
        }
        let text = MarkdownRenderer().render(try Report(content).document).withoutPadding
        #expect(!text.contains("## Ablation"))
        #expect(!text.prefix { $0 != "|" }.contains("blation"))
        #expect(try Report(content).namedTables.tablesByName.allSatisfy { $0.name != "ablation" })
    }

    @Test func reportsForOthersNameNoPathsOfThisMachine() {
        #expect(run("a", folder: "/x/mine", value: 1).withoutPaths.variants.map(\.folder) == ["mine"])
    }

    @Test func galleriesAreJoined() {
        func gallery(_ variantID: String, _ path: String) -> Gallery {
            Gallery(items: [
                .init(
                    sample: "s", category: "c", prompt: nil, input: nil,
                    clips: [.init(variantID: variantID, seed: nil, path: path)])
            ])
        }
        var both = gallery("videos", "a.mp4")
        for _ in 0..<2 { both.add(gallery("theirs", "b.mp4")) }
        #expect(both.items.count == 1 && both.items[0].clips.map(\.variantID) == ["videos", "theirs"])
    }

    @Test func foldersOfOneNameAreToldApart() throws {
        let joined = try #require(
            try self.joined([run("a", folder: "/x/out", value: 1), run("a", folder: "/y/out", value: 1)]))
        #expect(joined.variants.map(\.id) == ["x-out", "y-out"])
    }

    @Test func laterMetricsOfTheSameVideosJoinTheirVariant() throws {
        let joined = try #require(
            try self.joined([run("a", folder: "/x/mine", value: 1), run("b", folder: "/x/mine", value: 2)]))
        #expect(joined.variants.map(\.id) == ["videos"] && joined.scores.count == 6)
    }

    @Test func runsOfSetsAloneAreJoinedOnlyOverTheSameSamples() throws {
        var runs = [run("a", folder: "/x/mine", value: 1), run("b", folder: "/x/theirs", value: 2)]
        for place in runs.indices {
            runs[place].scores = []
            runs[place].testSet.samplesHash = "\(place)"
        }
        #expect(try self.joined(runs) == nil)
        runs[1].testSet.samplesHash = runs[0].testSet.samplesHash
        #expect(try self.joined(runs)?.variants.map(\.id) == ["mine", "theirs"])
    }
}
