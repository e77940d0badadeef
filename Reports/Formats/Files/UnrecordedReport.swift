import Analysis
import Foundation

/// Recognises the files of a report in a results folder without a record: one of an earlier version, or a copy without hidden files.
///
/// The record is the hidden file that lists what i2vbench has written. Without it, a file is recognised by its name and by
/// typical text, such as the header of `scores.csv`. That is no proof, so the next report moves such files aside instead of
/// deleting them. In any other folder, an unrecorded file is the user's.
struct UnrecordedReport {
    private typealias Entry = ReportFolder.Entry

    let folder: URL

    var entries: [ReportFolder.Entry] {
        guard isOfResults else { return [] }
        let pages = pages
        let pictures = pages.isEmpty ? [] : pictures
        return (pages + pictures + tables + exports).compactMap { entry in
            let file = folder.appendingPathComponent(entry.path).path
            guard (try? FileManager.default.attributesOfItem(atPath: file)) != nil else { return nil }
            return Entry(path: entry.path, group: entry.group, isUnproven: true)
        }
    }

    /// Whether this folder or its parent has a database. The report of a test set may be in a subfolder of the results folder.
    private var isOfResults: Bool {
        ["", ".."].contains { names(in: $0).contains { $0.hasSuffix(".sqlite") } }
    }

    private var pages: [Entry] {
        let hasJSON = contains("report.json", "\"i2vbench.report\"")
        let hasHTML =
            starts("report.html", "<!DOCTYPE html>")
            && contains("report.html", "</style>\n</head>\n<body>\n<main>")
        let isSweep = starts("details.md", "# ") && contains("details.md", "\n## Suites\n")
        let hasCompanion = hasJSON || hasHTML || isSweep || names(in: "tables").contains(".written-markdown")

        var recognised: [Entry] = []
        if hasJSON { recognised.append(Entry(path: "report.json", group: .json)) }
        if contains("compare.json", "\"i2vbench.comparison\"") {
            recognised += entries(["compare.json"], .json)
        }
        if hasHTML { recognised.append(Entry(path: "report.html", group: .html)) }
        for name in ["report.md", "details.md"] where starts(name, "# ") {
            let isOurs = hasCompanion || contains(name, "**Code:** i2vbench")
            if isOurs { recognised.append(Entry(path: name, group: .markdown)) }
        }
        if hasJSON || !latexTables.isEmpty { recognised.append(Entry(path: "report.tex", group: .latex)) }
        if starts("scores.csv", "suite,suite_version,variant,") {
            recognised += entries(["scores.csv", "scores.xlsx"], .csv)
        }
        if starts("aggregates.csv", "variant,metric,category,") {
            recognised += entries(["aggregates.csv"], .csv)
        }
        if starts(EventSummary.fileName, "variant,sample,seed,kind,") {
            recognised += entries([EventSummary.fileName], .csv)
        }
        if isSweep || names(in: "").contains("store.sqlite") {
            // These are the tables of the ConsistI2V paper that a sweep can fill.
            let tables = names(in: "").filter { $0.wholeMatch(of: #/table-[1235]\.(md|tex)/#) != nil }
            recognised += entries(tables.filter { contains($0, "ConsistI2V") }, .paperTables)
        }
        return recognised
    }

    private var pictures: [Entry] {
        paths(in: "assets").compactMap { path in
            if path.hasSuffix(".svg") {
                let isOurs = contains(path, #"<rect class="surface" width="100%" height="100%" rx="8"/>"#)
                return isOurs ? Entry(path: path, group: .charts) : nil
            }
            guard path.contains(#/-[0-9a-f]{12}\.(png|gif)$/#) else { return nil }
            if path.hasPrefix("assets/" + SideBySide.filePrefix) {
                return Entry(path: path, group: .animation)
            }
            return Entry(path: path, group: path.hasPrefix("assets/worst-") ? .worstFrames : .contactSheets)
        }
    }

    private var latexTables: [String] {
        paths(in: "tables").filter { $0.hasSuffix(".tex") && starts($0, LaTeXTable.mark) }
    }

    private var tables: [Entry] {
        func listed(in list: String) -> [String] {
            let names = String(decoding: contents("tables/\(list)"), as: UTF8.self).split(separator: "\n")
            return ([list] + names.map(String.init)).filter { !$0.contains("/") }.map { "tables/\($0)" }
        }
        // A Markdown table has the name of its LaTeX version, or was listed.
        let markdownVersions = latexTables.map { "\($0.dropLast(3))md" }.filter { contains($0, "\n| ") }
        return entries(latexTables, .latex) + entries(listed(in: ".written"), .tables)
            + entries(listed(in: ".written-markdown") + markdownVersions, .markdownTables)
    }

    private var exports: [Entry] {
        var recognised = entries([FramesCSV.fileName].filter { starts($0, FramesCSV.header) }, .frames)
        let statistics = paths(in: "statistics").filter { $0.contains(#//[0-9]{1,3}-.*-f[iv]d-.*\.npz$/#) }
        recognised += entries(statistics, .npz)

        let ending = "_eval_results.json"
        for results in paths(in: "vbench")
        where results.hasSuffix(ending) && results.starts(with: #/vbench/[0-9]+-/#) {
            let stem = String(results.dropLast(ending.count))
            let links = paths(in: stem).filter { path in
                let file = folder.appendingPathComponent(path).path
                return path.contains(#/-[0-9]+(\.[^.]+)?$/#)
                    && (try? FileManager.default.destinationOfSymbolicLink(atPath: file)) != nil
            }
            recognised += entries(
                [results, "\(stem)_full_info.json", "\(stem)_submission.zip"] + links, .vbench)
        }
        return recognised
    }

    private func entries(_ paths: [String], _ group: ReportFolder.Group) -> [Entry] {
        paths.map { Entry(path: $0, group: group) }
    }

    private func names(in subfolder: String) -> [String] {
        (try? FileManager.default.contentsOfDirectory(atPath: "\(folder.path)/\(subfolder)")) ?? []
    }

    private func paths(in subfolder: String) -> [String] { names(in: subfolder).map { "\(subfolder)/\($0)" } }

    private func contents(_ path: String) -> Data {
        (try? Data(contentsOf: folder.appendingPathComponent(path), options: .alwaysMapped)) ?? Data()
    }

    private func starts(_ path: String, _ text: String) -> Bool { contents(path).starts(with: text.utf8) }

    private func contains(_ path: String, _ text: String) -> Bool {
        contents(path).range(of: Data(text.utf8)) != nil
    }
}
