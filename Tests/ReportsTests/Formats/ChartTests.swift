import AnalysisTestSupport
import Foundation
import FoundationXML
import Reports
import Statistics
import Testing

/// The texts of a drawing with their places.
private final class DrawnTexts: NSObject, XMLParserDelegate {
    struct Item {
        var text: String
        var x: Double
        var y: Double
        var anchor: String
    }

    private(set) var items: [Item] = []
    private var current: Item?

    init(_ svg: String) {
        super.init()
        let parser = XMLParser(data: Data(svg.utf8))
        parser.delegate = self
        #expect(parser.parse())
    }

    func parser(
        _ parser: XMLParser, didStartElement name: String, namespaceURI: String?,
        qualifiedName: String?, attributes: [String: String] = [:]
    ) {
        guard name == "text" else { return }
        current = Item(
            text: "", x: Double(attributes["x"] ?? "") ?? .nan, y: Double(attributes["y"] ?? "") ?? .nan,
            anchor: attributes["text-anchor"] ?? "start")
    }

    func parser(_ parser: XMLParser, foundCharacters string: String) { current?.text += string }

    func parser(
        _ parser: XMLParser, didEndElement name: String, namespaceURI: String?, qualifiedName: String?
    ) {
        guard name == "text", let item = current else { return }
        items.append(item)
        current = nil
    }

    /// Everything drawn, without spaces: names may be broken anywhere.
    var joined: String { items.map(\.text).joined().filter { $0 != " " } }
}

@Suite struct LongNameTests {
    private let longNames = [
        "ConsistI2V with its published weights, 50 steps, guidance 7.5 and FrameInit at 0.25 of the spectrum",
        "consisti2v_without_frameinit_without_temporal_conditioning_without_spatial_conditioning_seed_1234",
        "short",
        String(repeating: "unbroken", count: 20),
    ]

    private func charts() throws -> [Chart] {
        var content = SampleContent.demo
        for index in content.variants.indices { content.variants[index].title = longNames[index] }
        let report = try Report(content)
        return report.charts + report.chartsOnRequest.filter { $0.path.contains("categories") }
    }

    @Test func nothingOfALongNameIsLost() throws {
        for chart in try charts() {
            let drawn = DrawnTexts(chart.svg)
            for name in longNames {
                #expect(drawn.joined.contains(name.filter { $0 != " " }), "\(name) in \(chart.path)")
            }
            #expect(!drawn.joined.contains("…"))
        }
    }

    @Test func namesStayOnTheDrawingAndApart() throws {
        for chart in try charts() {
            let drawn = DrawnTexts(chart.svg)
            let width = 0.56 * 13
            let starts = drawn.items.filter { $0.anchor == "start" && !$0.text.isEmpty }
            for item in starts where item.x > 300 || item.y > 55 {
                #expect(item.x + Double(item.text.count) * width <= 866, "\(item.text) in \(chart.path)")
            }
            for (index, item) in starts.enumerated() {
                for other in starts.dropFirst(index + 1) where other.x == item.x {
                    #expect(abs(other.y - item.y) >= 14, "\(item.text) and \(other.text) in \(chart.path)")
                }
            }
        }
    }

    @Test func longCategoriesAreWhole() throws {
        let category = "Scenery of mountains, rivers and cities at night_time"
        let content = SampleContent.make(
            categories: ["Food": 1, "Scenery of mountains, rivers and cities at night_time": 1],
            metrics: Array(SampleContent.metrics.prefix(1)))
        let chart = try #require(try Report(content).chartsOnRequest.last)
        #expect(DrawnTexts(chart.svg).joined.contains(category.filter { $0 != " " }))
    }
}
