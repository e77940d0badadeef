import AnalysisTestSupport
import Foundation
import Reports
import Testing

@Suite struct HTMLTests {
    private func gallery(_ content: ReportContent) -> Gallery {
        let samples = Set(content.scores.map(\.video.sample)).sorted()
        return Gallery(
            items: samples.map { sample in
                let videos = Set(content.scores.map(\.video).filter { $0.sample == sample })
                return .init(
                    sample: sample, category: videos.first?.category ?? "", prompt: "a <b>cat</b>",
                    input: "assets/inputs/\(sample).png",
                    clips: content.variants.compactMap { variant in
                        videos.first { $0.variantID == variant.id }.map {
                            .init(variantID: variant.id, seed: $0.seed, path: "videos/50% \(sample).mp4")
                        }
                    })
            })
    }

    private func page(_ content: ReportContent, gallery: Gallery? = nil) throws -> String {
        let report = try Report(content)
        return try HTMLRenderer(title: content.title, gallery: gallery, report: report) {
            $0.hasSuffix(".svg") ? Data("<svg/>".utf8) : nil
        }.render(report.document)
    }

    /// Everything between the data element's tags.
    private func record(_ page: String) throws -> [String: Any] {
        let start = try #require(page.range(of: "id=\"gallery-data\">"))
        let end = try #require(page.range(of: "</script>", range: start.upperBound..<page.endIndex))
        let text = page[start.upperBound..<end.lowerBound]
        return try #require(
            try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    }

    @Test func thePageNeedsNothingFromElsewhere() throws {
        let page = try page(SampleContent.small, gallery: gallery(SampleContent.small))
        for reference in ["src=\"http", "<link", "@import", "url(", "<script src"] {
            #expect(!page.contains(reference), "\(reference)")
        }
        #expect(page.contains("data:image/svg+xml;base64,PHN2Zy8+"))
        #expect(page.contains("IntersectionObserver") && page.contains("prefers-color-scheme: dark"))
        var plain = SampleContent.small
        plain.provenance.reference = nil
        let bare = try self.page(plain)
        #expect(!bare.contains("<script"))
    }

    @Test func theGalleryHoldsEveryVideoWithItsScores() throws {
        let content = SampleContent.small
        let found = try record(try page(content, gallery: gallery(content)))
        let metrics = try #require(found["metrics"] as? [[String: Any]])
        #expect(
            metrics.compactMap { $0["title"] as? String } == ["Subject consistency", "Temporal flickering"])
        #expect(metrics[0]["higher"] as? Bool == true)
        #expect((found["categories"] as? [String]) == content.testSet.categories.map(\.name))
        let items = try #require(found["items"] as? [[String: Any]])
        #expect(items.count == 4)
        let item = try #require(items.first { $0["sample"] as? String == "animal-1" })
        #expect(item["prompt"] as? String == "a <b>cat</b>")
        let clips = try #require(item["clips"] as? [[String: Any]])
        #expect(clips.count == 4 && clips.map { $0["system"] as? Int } == [0, 1, 2, 3])
        #expect(clips[0]["path"] as? String == "videos/50%25%20animal-1.mp4")
        #expect(clips[0]["marks"] as? [String] == ["", ""], "the top of the page warns for all numbers")
        let value = try #require((clips[1]["values"] as? [Any])?.first as? Double)
        let score = content.scores.first {
            $0.video.sample == "animal-1" && $0.video.variantID == "no-frameinit"
                && $0.metric == "subject_consistency"
        }
        // Foundation's reader of untyped JSON loses a last bit that its writer keeps.
        let expected = try #require(score?.value)
        #expect(abs(value - expected) <= 1e-15)
        #expect(try page(content, gallery: gallery(content)).contains("[\(expected),"))
    }

    /// Names end neither the script element nor a tag nor an attribute.
    @Test func namesCannotBreakThePage() throws {
        var content = SampleContent.small
        let odd = "</script><img src=x onerror=alert(1)>\"'&"
        content.title = odd
        content.variants[0].title = odd
        content.scores = content.scores.map { score in
            var score = score
            score.video.sample += odd
            return score
        }
        content.failures = []
        let page = try page(content, gallery: gallery(content))
        #expect(!page.contains("<img src=x"))
        #expect(page.components(separatedBy: "</script>").count == 4)
        let variants = try #require(try record(page)["systems"] as? [[String: Any]])
        #expect(variants[0]["title"] as? String == odd)
        #expect(
            page.contains("<title>&lt;/script&gt;&lt;img src=x onerror=alert(1)&gt;&quot;&#39;&amp;</title>"))
    }

    @Test func tablesKeepEmphasisAndGroups() throws {
        let table = Table(
            "t", title: ["c"],
            columns: [.init("A"), .init("B", .trailing)],
            rows: [
                ["x", Table.Cell("1", emphasis: .best, suffix: "†")],
                ["y", Table.Cell("2", emphasis: .second)],
            ],
            groupStarts: [1])
        let text = try HTMLRenderer(title: "t").render(Document([.table(table)]))
        #expect(text.contains("<th>A</th><th class=\"r\">B</th>"))
        #expect(text.contains("<tr><td>x</td><td class=\"r\"><strong>1</strong><small>†</small></td></tr>"))
        #expect(text.contains("<tr class=\"group\"><td>y</td><td class=\"r\"><em>2</em></td></tr>"))
    }
}
