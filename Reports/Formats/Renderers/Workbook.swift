import Analysis
import Files
import Foundation
import Statistics

/// Writes `scores.xlsx`, the results for a spreadsheet. Unlike CSV, it keeps non-ASCII letters, numbers and names such as
/// `=SUM(A1:A9)` intact in every locale. Programs should read the CSV files.
///
/// Source: ECMA-376. The ZIP file has only the parts that a workbook requires.
struct Workbook {
    let fileName = "scores.xlsx"

    private enum Cell {
        case text(String), number(Double)

        init(_ value: Double?) { self = value.map(Cell.number) ?? .text("") }
    }

    private var sheets: [(title: String, rows: [[Cell]])] = []

    /// Every mean, then a row for each video with all its scores. Values are unscaled.
    init(_ report: Report) {
        let content = report.content
        let titles = Dictionary(uniqueKeysWithValues: content.variants.map { ($0.id, $0.title) })
        let names = Dictionary(uniqueKeysWithValues: content.metrics.map { ($0.id, $0.title) })
        add(
            "Means", ["system", "metric", "category", "videos", "mean", "lower", "upper"],
            report.aggregates.all.map { group in
                [
                    .text(titles[group.variantID] ?? group.variantID),
                    .text(names[group.metric] ?? group.metric),
                    .text(group.category ?? ""), .number(Double(group.summary.count)),
                    .number(group.summary.mean), Cell(group.interval?.lower), Cell(group.interval?.upper),
                ]
            })
        let scores = Dictionary(uniqueKeysWithValues: content.scores.map { ($0.address, $0.value) })
        let scored = Set(content.scores.lazy.filter { $0.value != nil }.map(\.metric))
        let metrics = content.metrics.filter { scored.contains($0.id) }
        /// Spreadsheets keep 15 digits of a number.
        func seed(_ seed: UInt64?) -> Cell {
            if let seed, seed >= 1_000_000_000_000_000 {
                .text("\(seed)")
            } else {
                Cell(seed.map(Double.init))
            }
        }
        add(
            "Videos", ["sample", "category", "system", "seed"] + metrics.map(\.title),
            Set(content.scores.map(\.video)).sorted().map { video in
                [
                    .text(video.sample), .text(video.category),
                    .text(titles[video.variantID] ?? video.variantID),
                    seed(video.seed),
                ] + metrics.map { Cell(scores[.init(video: video, metric: $0.id)] ?? nil) }
            })
    }

    /// The most rows of one sheet. Spreadsheet programs read little more than a million.
    private static let mostRows = 1_000_000

    private mutating func add(_ title: String, _ header: [String], _ rows: [[Cell]]) {
        for start in stride(from: 0, to: max(1, rows.count), by: Self.mostRows) {
            let part = rows[start..<min(rows.count, start + Self.mostRows)]
            sheets.append(
                (start == 0 ? title : "\(title) \(start / Self.mostRows + 1)", [header.map(Cell.text)] + part)
            )
        }
    }

    func bytes() throws -> [UInt8] {
        let main = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
        let office = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
        let package = "http://schemas.openxmlformats.org/package/2006"
        let type = "application/vnd.openxmlformats-officedocument.spreadsheetml"
        let numbers = sheets.indices.map { $0 + 1 }
        func relation(_ id: Int, _ kind: String, _ target: String) -> String {
            "<Relationship Id=\"r\(id)\" Type=\"\(office)/\(kind)\" Target=\"\(target)\"/>"
        }
        func relations(_ content: String) -> String {
            "<Relationships xmlns=\"\(package)/relationships\">\(content)</Relationships>"
        }
        let sheetTypes: String = numbers.map {
            "<Override PartName=\"/sheet\($0).xml\" ContentType=\"\(type).worksheet+xml\"/>"
        }.joined()
        let types: String =
            "<Types xmlns=\"\(package)/content-types\"><Default Extension=\"rels\" "
            + "ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/>"
            + "<Override PartName=\"/workbook.xml\" ContentType=\"\(type).sheet.main+xml\"/>\(sheetTypes)</Types>"
        let sheetNames: String = Swift.zip(numbers, sheets).map {
            "<sheet name=\"\($1.title)\" sheetId=\"\($0)\" r:id=\"r\($0)\"/>"
        }.joined()
        let sheetRelations: String = numbers.map { relation($0, "worksheet", "sheet\($0).xml") }.joined()
        let parts: [(String, String)] = [
            ("[Content_Types].xml", types),
            ("_rels/.rels", relations(relation(1, "officeDocument", "workbook.xml"))),
            (
                "workbook.xml",
                "<workbook xmlns=\"\(main)\" xmlns:r=\"\(office)\"><sheets>\(sheetNames)</sheets></workbook>"
            ),
            ("_rels/workbook.xml.rels", relations(sheetRelations)),
        ]
        let bodies: [(String, String)] = Swift.zip(numbers, sheets).map { number, sheet in
            let rows: String = sheet.rows.map(Self.row).joined()
            return (
                "sheet\(number).xml",
                "<worksheet xmlns=\"\(main)\"><sheetData>\(rows)</sheetData></worksheet>"
            )
        }
        let declaration = "<?xml version=\"1.0\" encoding=\"UTF-8\" standalone=\"yes\"?>\n"
        return try ArchiveWriter.zip((parts + bodies).map { name, text in (name, declaration + text) })
    }

    private static func row(_ cells: [Cell]) -> String {
        "<row>"
            + cells.map { cell in
                switch cell {
                case .number(let value): "<c><v>\(NumberFormat.exact(value))</v></c>"
                case .text(""): "<c/>"
                case .text(let text):
                    "<c t=\"inlineStr\"><is><t xml:space=\"preserve\">\(HTMLText.escaped(text))</t></is></c>"
                }
            }.joined() + "</row>"
    }
}
