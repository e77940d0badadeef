import Foundation
import Harness
import Reports
import Statistics
import Testing

@Suite("The comparison table of a paper")
struct ComparisonTableTests {
    private var request = ExcerptRequest(.table, "main")

    init() { request.style = .plain(hasIntervals: false, hasMarks: false) }

    /// Four variants of `M` with three seeds, and `Rival` with one seed and fixed settings.
    ///
    /// A score is 50, plus 10 for each row, plus twice the seed, plus 4 for cars.
    private static func report(testSet: String) throws -> Report {
        var variants: [Variant] = []
        for cfg in ["4", "7.5"] {
            for steps in ["4", "25"] {
                var variant = Variant(id: "M (cfg \(cfg), num-inference-steps \(steps))", seeds: [0, 1, 2])
                variant.model = "M"
                variant.settings = [
                    VariantSetting("cfg", cfg, level: cfg),
                    VariantSetting("num-inference-steps", steps, level: steps),
                ]
                variants.append(variant)
            }
        }
        variants.append(Variant(id: "Rival", seeds: [0]))
        variants[4].settings = [VariantSetting("cfg", "7.5"), VariantSetting("num-inference-steps", "25")]

        var scores: [ReportContent.Score] = []
        for (row, variant) in variants.enumerated() {
            for seed in variant.seeds {
                for (category, base) in [("cats", 50), ("cars", 54)] {
                    let video = ReportContent.VideoKey(
                        sample: category, category: category, variantID: variant.id, seed: seed)
                    let points: Int = base + 10 * row + 2 * Int(seed)
                    scores.append(.init(video: video, metric: "clipsim", value: Double(points) / 100))
                }
            }
        }
        var metric = MetricInfo(
            id: "clipsim", version: 1, title: "CLIPSIM", direction: .higher, scale: 100, source: "")
        metric.decimals = 1
        var content = ReportContent(
            title: "",
            testSet: .init(
                id: testSet, version: "1", title: "Set",
                categories: ["cats", "cars"].map { .init(name: $0, samples: 1) }),
            variants: variants, metrics: [metric], scores: scores,
            costs: [.init(variantID: variants[3].id, videos: 6, secondsPerVideo: 12.34)],
            provenance: .init(weights: [], codeVersion: "", machine: "", seeds: [], date: "", command: ""))
        content.hasRecordedFactors = true
        return try Report(content, bootstrap: ClusterBootstrap(resamples: 100))
    }

    private func file(_ format: OutputFormat, testSets: [String] = ["folder"]) throws -> ExcerptFiles {
        var request = request
        request.formats = [format]
        try request.check()
        let results = try testSets.map {
            ExcerptMaker.TestSet($0, try Self.report(testSet: $0)) { throw CancellationError() }
        }
        return try ExcerptMaker(results).files(for: request)[0]
    }

    /// The heading and the rows, with the marks of Markdown.
    private func rows(testSets: [String] = ["folder"]) throws -> [[String]] {
        let lines = try file(.markdown, testSets: testSets).text.split(separator: "\n").filter {
            $0.hasPrefix("|") && !$0.contains("--")
        }
        return lines.map { line in
            line.split(separator: "|").map {
                $0.trimmingCharacters(in: .whitespaces).replacing("\\", with: "").replacing(
                    "\u{A0}", with: " ")
            }
        }
    }

    @Test func fixedSettingsAndSeedsArePrinted() throws {
        #expect(try rows().last == ["Rival", "7.5", "25", "**92.0**"])
        #expect(try file(.markdown).text.contains("2 samples and 3 seeds (1 seed for Rival)."))
    }

    @Test mutating func oursStandsBesideAQuotedRowWithSpreadAndTime() throws {
        request.variants = ["Rival", "cfg=7.5,steps=25"]
        request.renamings = [.text("cfg=7.5,steps=25=Ours")]
        request.hidden = ["cfg", "steps"]
        request.quoted = [try Quotation(argument: "SEINE:clipsim=99.10,seconds=30")]
        request.showsSeedDeviation = true
        request.showsSeconds = true
        let expected = [
            ["Method", "CLIPSIM ↑", "Time (s) ↓"], ["SEINE*", "99.10", "30"], ["Rival", "**92.0**", "–"],
            ["Ours", "84.0 ±2.0", "12.3"],
        ]
        #expect(try rows() == expected)
    }

    @Test mutating func levelsAreRenamedAndHidden() throws {
        request.renamings = [.text("steps=Steps"), .text("steps=4=few")]
        request.hidden = ["cfg=7.5"]
        #expect(
            try rows().map { $0.prefix(3).joined(separator: " ") } == [
                "Method cfg Steps", "M 4 few", "M 4 25", "Rival 7.5 25",
            ])
        request.subject = "categories-clipsim"
        #expect(try rows()[1][0] == "M (cfg 4, Steps few)")
    }

    @Test mutating func aSubsetHasItsOwnMeansAndIsNamedInAnyCaption() throws {
        request.categories = ["cars"]
        request.options.caption = "Mine"
        #expect(try rows()[1].last == "56.0")
        #expect(try file(.latex).text.contains("from the category cars only"))
    }

    @Test mutating func aSubsetNamesWhatItCannotLimit() throws {
        request.categories = ["cars"]
        request.showsSeconds = true
        let set = try Self.report(testSet: "folder")
        let testSets = [("set", set), ("pets", try set.limited(toCategories: ["cats"]))].map { name, report in
            ExcerptMaker.TestSet(name, report) { throw CancellationError() }
        }
        let file = try ExcerptMaker(testSets).files(for: request)[0]
        #expect(file.text.contains("over all categories"))
        #expect(file.warnings.count == 1 && file.warnings[0].hasPrefix("pets "))
    }

    @Test mutating func aHiddenFactorStaysHiddenBesideARenamedRow() throws {
        request.variants = ["cfg=4,steps=25", "cfg=7.5,steps=25"]
        request.renamings = [.text("cfg=7.5,steps=25=Ours")]
        request.hidden = ["steps"]
        #expect(
            try rows().map { Array($0.dropLast()) } == [["Method", "cfg"], ["M", "4"], ["Ours", "7.5"]])
    }

    @Test mutating func onlyExplicitLaTeXIsNotEscaped() throws {
        request.quoted = [try Quotation(argument: "A_$x$:clipsim=20")]
        request.renamings = [.text("Rival=R&D")]
        request.citations = [.text("A_$x$=a_2024"), .text("Rival=b,c")]
        request.latexNames = [.text("cfg=$w=1$"), .text("M=\\textsc{M}")]
        request.options.latex.caption = "See \\ref{x}"
        let text = try file(.latex).text
        for part in [
            #"A\_\$x\$~\cite{a_2024}*"#, #"R\&D~\cite{b,c} &"#, "{$w=1$}", #"{\textsc{M}} &"#,
            #"\caption{See \ref{x}. 2"#,
        ] {
            #expect(text.contains(part))
        }
        #expect(try rows()[0].prefix(2) == ["Method", "cfg"])
    }

    @Test mutating func bundledResultsAreQuotedInOurUnitsOnTheirOwnTestSet() throws {
        request.quoted = [try Quotation(argument: "ConsistI2V:published")]
        #expect(try rows(testSets: ["folder", "msr-vtt"])[1].suffix(2) == ["–", "26.74"])
        #expect(throws: RunnerError.self) { try rows() }
    }

    @Test mutating func aQuotedValueNeedsItsTestSetAndOurScale() throws {
        request.quoted = [try Quotation(argument: "A:clipsim=0.29")]
        #expect(try file(.markdown).warnings.count == 1)
        #expect(throws: RunnerError.self) { try rows(testSets: ["one", "two"]) }
        request.quoted = [try Quotation(argument: "A:two/clipsim=29")]
        #expect(try rows(testSets: ["one", "two"])[1].suffix(2) == ["–", "29"])
    }

    @Test func mistakesAreRefused() throws {
        let mistakes: KeyValuePairs<String, (inout ExcerptRequest) throws -> Void> = [
            "a number": { $0.quoted = [try Quotation(argument: "A:clipsim=nan")] },
            "fvd": { $0.quoted = [try Quotation(argument: "A:fvd=1")] },
            "NAME:METRIC": { $0.quoted = [try Quotation(argument: "A")] },
            "Nobody": { $0.citations = [.text("Nobody=x")] },
            "BibTeX": { $0.citations = [.text("Rival=\\cite{x}")] },
            "braces": { $0.latexNames = [.text("Rival=\\emph{x")] },
            "bare %": { $0.options.latex.caption = "5% better" },
            "steps=99": { $0.variants = ["cfg=4,steps=99"] },
            "steps=98": { $0.renamings = [.text("steps=98=Ours")] },
            "each level": { $0.renamings = [.text("steps=4=25")] },
            "dogs": { $0.categories = ["dogs"] },
            "lora": { $0.hidden = ["lora"] },
        ]
        for (words, make) in mistakes {
            var wrong = self
            do {
                try make(&wrong.request)
                _ = try wrong.file(.latex)
                Issue.record("accepted: \(words)")
            } catch {
                #expect("\(error)".contains(words))
            }
        }
    }
}
