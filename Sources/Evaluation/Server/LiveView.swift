import Workflows
import Files
import Foundation
import Harness
import Store
import Synchronization

/// The web pages of `i2vbench view`, which show the runs of one or more databases while they are in progress. It only reads.
///
/// There is a list of all runs, a page for each run with its progress and newest videos, the full report, a page for a sweep, and
/// a comparison of two runs. Browsers poll these pages. They are cached, so that building them takes little CPU time from the run
/// that is being watched.
public final class LiveView: Sendable {
    /// A cached page, with the time that it took to build and the time at which it expires.
    private struct CachedPage {
        var html: String
        var cost: Duration
        var expiry: ContinuousClock.Instant
    }

    private let folder: String
    /// The paths of the databases, in the order in which they were found. Links contain their indices, so the order must not
    /// change.
    private let databasePaths = Mutex<[String]>([])
    /// A random prefix of every path. Even on 127.0.0.1, the other users of a machine can reach the server.
    private let secret = StudyMaker.secret()
    private let pages = Mutex<[String: CachedPage]>([:])
    /// The combined results of unmerged shards, by the path of the database that they will be merged into.
    private let overviews = Mutex<[String: Results]>([:])

    /// The current results of a folder.
    private struct Results {
        var store: Store
        /// The unmerged shards that `store` includes, if any.
        var shards: UnmergedShards?
    }

    /// The largest fraction of one CPU core that is spent on building pages.
    private static let maxCPUFraction = 0.02
    private static let playable = [
        "mp4": "video/mp4", "m4v": "video/mp4", "webm": "video/webm", "gif": "image/gif",
        "webp": "image/webp", "png": "image/png", "apng": "image/apng",
    ]

    /// Returns the MIME type of a file, or nil for a format that browsers do not play.
    private static func mediaType(of path: String) -> String? {
        playable[(path as NSString).pathExtension.lowercased()]
    }

    /// - Parameter folder: a results folder, a folder of results folders, or a database.
    /// - Throws: `RunnerError.option` where there is no store.
    public init(folder: String) throws {
        self.folder = folder
        guard !stores.isEmpty else {
            throw RunnerError.option(
                "folder", expected: "results of `i2vbench sweep` or `score`", found: folder,
                advice: "Give the folder that was passed as --out.")
        }
    }

    private var stores: [String] {
        databasePaths.withLock { databasePaths in
            databasePaths += foundStores.filter { !databasePaths.contains($0) }
            return databasePaths
        }
    }

    /// The databases in the folder and its subfolders. A sweep that runs in shards is listed even before its merged database
    /// exists.
    private var foundStores: [String] {
        func exists(_ path: String) -> Bool { FileManager.default.fileExists(atPath: path) }
        guard !folder.hasSuffix(".sqlite") else { return [folder].filter(exists) }
        let names = FolderAlias.otherNames(in: folder)
        return ([folder] + names.map { "\(folder)/\($0)" })
            .filter { path in
                ["store.sqlite", "shards", "slurm/jobs.json"].contains { exists("\(path)/\($0)") }
            }
            .map { $0 + "/store.sqlite" }
    }

    /// Opens the results of a database and its shards. Returns nil if neither the database nor a shard's backup exists yet.
    private func results(at path: String) throws -> Results? {
        guard path.hasSuffix("/store.sqlite"), let shards = try UnmergedShards(in: path.parentFolder) else {
            guard FileManager.default.fileExists(atPath: path) else { return nil }
            return Results(store: try Store(path: path, access: .readOnly).withoutSecrets())
        }
        return try overviews.withLock { overviews in
            if overviews[path]?.shards != shards {
                overviews[path] = Results(store: try shards.open().withoutSecrets(), shards: shards)
            }
            return overviews[path]
        }
    }

    /// - Parameter started: called with the address of the page.
    /// - Throws: `ServerError`.
    public func run(_ server: WebServer, started: @escaping @Sendable (String) -> Void) async throws {
        try await server.run(
            started: { started("\($0)/\(self.secret)/") }, answer: answer)
    }

    func answer(_ request: WebRequest) throws -> WebResponse {
        var parts = request.path.split(separator: "/").map(String.init)
        guard parts.first == secret else { return .notFound }
        parts.removeFirst()
        guard parts.count < 2 else { return .notFound }
        let page = parts.first ?? ""
        if page == "live.js" { return .text(Bundle.module.text("Pages/live.js"), type: "text/javascript") }
        if page.hasPrefix("video-") { return try video(page) }
        let key = ([page] + ["run", "first", "second"].map { request.query[$0] ?? "" }).joined(separator: " ")
        return try pages.withLock { pages in
            let clock = ContinuousClock()
            if let cached = pages[key], cached.expiry > clock.now { return .html(cached.html) }
            let begin = clock.now
            guard let html = try html(page, request.query) else { return .notFound }
            let cost = clock.now - begin
            // Keep the page long enough to stay within `maxCPUFraction`. If all cached pages together took 0.1 s to build, it is
            // kept for 5 s.
            pages = pages.filter { $0.key != key && $0.value.expiry > begin }
            let totalCost = pages.values.reduce(cost) { $0 + $1.cost }
            pages[key] = CachedPage(
                html: html, cost: cost, expiry: clock.now + totalCost / Self.maxCPUFraction)
            return .html(html)
        }
    }

    private func html(_ name: String, _ query: [String: String]) throws -> String? {
        switch name {
        case "": try overview()
        case "run": try shownRun(query["run"]).map(run)
        case "report": try shownRun(query["run"]).map(report)
        case "sweep": try shownRun(query["run"]).flatMap(sweep)
        case "compare": try comparison(query["first"], query["second"])
        default: nil
        }
    }

    /// A run as pages name it: `0:3` is run 3 of the first store.
    private struct ShownRun {
        var store: Store
        var run: Int64
        var name: String
        var folder: String
        /// Says that the results are those of shards.
        var note: String?
    }

    private func shownRun(_ name: String?) throws -> ShownRun? {
        let numbers = (name ?? "").split(separator: ":").compactMap { Int64($0) }
        // The name is put into links, so it must contain nothing but the two numbers.
        guard let name, numbers.count == 2, name == "\(numbers[0]):\(numbers[1])",
            stores.indices.contains(Int(numbers[0]))
        else { return nil }
        let path = stores[Int(numbers[0])]
        guard let results = try results(at: path),
            try results.store.runs().contains(where: { $0.id == numbers[1] })
        else { return nil }
        return ShownRun(
            store: results.store, run: numbers[1], name: name,
            folder: path.parentFolder,
            note: results.shards?.note)
    }

    /// `video-0-3-17.mp4` is video 17 of run 3 of the first store.
    private func video(_ page: String) throws -> WebResponse {
        let numbers = page.dropFirst("video-".count).prefix { $0 != "." }.split(separator: "-")
        guard numbers.count == 3, let shown = try shownRun("\(numbers[0]):\(numbers[1])"),
            let id = Int64(numbers[2]), let path = try shown.store.path(ofVideo: id, run: shown.run),
            let type = Self.mediaType(of: path), FileManager.default.fileExists(atPath: path),
            let file = try shown.store.outcome(video: id).file, try !shown.store.isOverwritten(file)
        else { return .notFound }
        return .file(URL(fileURLWithPath: path), type: type)
    }

    /// Returns the relative URL of a video. Its stem needs no escaping.
    private static func address(_ shown: ShownRun, _ video: Int64, _ path: String) -> String {
        "video-\(shown.name.replacing(":", with: "-"))-\(video).\((path as NSString).pathExtension)"
    }

    private static func status(_ shown: ShownRun, withPeople: Bool = false) throws -> RunStatus {
        try RunStatus(store: shown.store, run: shown.run, withPeople: withPeople) { id, path in
            mediaType(of: path) == nil ? path : address(shown, id, path)
        }
    }
}

extension LiveView {
    private func overview() throws -> String {
        var rows: [String] = []
        var options: [String] = []
        var sweeps: [String] = []
        for (number, path) in stores.enumerated() {
            let folder = (path as NSString).deletingLastPathComponent
            guard let results = try results(at: path) else {
                sweeps.append("<li>\(HTMLText.escaped(folder)): no shard has saved results yet.</li>")
                continue
            }
            let store = results.store
            let last = try store.lastExperiment()
            if let last, last.isSweep {
                let experiment = try ExperimentResults(in: store, experiment: last)
                let latest = experiment.leadingRun.id
                let title = HTMLText.escaped("\(experiment.title) (\(folder)@\(last.id))")
                let testSets = HTMLText.escaped(experiment.statusText)
                let note = results.shards.map { ". " + HTMLText.escaped($0.note) } ?? ""
                sweeps.append(
                    "<li><a href=\"sweep?run=\(number):\(latest)\">\(title)</a>: \(testSets)\(note)</li>")
            }
            for run in try store.runs().reversed() {
                let videos = try store.videos(run: run.id)
                let bar = Self.bar(
                    videos.count { $0.status == .finished }, videos.count,
                    failed: videos.count { $0.status == .failed })
                let title = ExperimentName.of(run: run.id, in: try store.experiment(with: run.id), at: folder)
                let state = Self.state(of: run, isUnmerged: results.shards != nil)
                let status = last?.testSets.first { $0.run == run.id }?.status.label ?? "earlier"
                let name = "\(number):\(run.id)"
                rows.append(
                    """
                    <tr><td><a href="run?run=\(name)">\(HTMLText.escaped(title))</a></td>\
                    <td>\(HTMLText.escaped(Self.testSetTitle(of: run)))</td><td>\(state)</td>\
                    <td>\(bar)</td><td>\(HTMLText.escaped(run.started))</td><td>\(status)</td></tr>
                    """)
                options.append("<option value=\"\(name)\">\(HTMLText.escaped(title))</option>")
            }
        }
        let choices = options.joined()
        let second = options.count > 1 ? options.dropFirst().joined() + options[0] : choices
        return Self.page(
            "Runs",
            """
            <h1>Runs</h1>\(sweeps.isEmpty ? "" : "<ul data-live>\(sweeps.joined())</ul>")
            <div class="table" data-live><table><thead><tr><th>Run</th><th>Test set</th><th>State</th><th>Videos</th>\
            <th>Started</th><th>Status</th></tr></thead><tbody>\(rows.joined(separator: "\n"))</tbody></table></div>
            <h2>Compare two runs</h2>
            <form action="compare"><select name="first" aria-label="First run">\(choices)</select>
            <select name="second" aria-label="Second run">\(second)</select> <button>Compare</button></form>
            """)
    }

    private func run(_ shown: ShownRun) throws -> String {
        let status = try Self.status(shown)
        let stages = status.stages.map { stage in
            let end = stage.failed > 0 ? "" : "done"
            let timeLeft =
                stage.secondsLeft.map { $0 > 0 ? "about \(AgeText.text(seconds: $0)) left" : end } ?? ""
            let bar = Self.bar(stage.done - stage.failed, stage.total, failed: stage.failed)
            return "<tr><td>\(stage.name)</td><td>\(bar)</td><td>\(timeLeft)</td></tr>"
        }
        let videos = status.newest.map { video in
            let address = Self.address(shown, video.id, video.path)
            let picture =
                switch Self.mediaType(of: video.path) {
                case nil: "<div class=\"none\">Browsers cannot play this format.</div>"
                case let type? where type.hasPrefix("image"): "<img src=\"\(address)\" alt=\"\">"
                default: "<video src=\"\(address)\" autoplay loop muted playsinline></video>"
                }
            let scores = video.scores.map {
                "<dt>\(HTMLText.escaped($0.metric))</dt><dd>\(HTMLText.escaped($0.value))</dd>"
            }
            return """
                <div class="clip" id="video-\(video.id)"><div class="title">\(HTMLText.escaped(video.key.variantID))</div>\
                \(picture)<div>\(HTMLText.escaped(video.key.name))</div><dl>\(scores.joined())</dl></div>
                """
        }
        let problems = status.report.content.withoutScriptMessages.failureGroups.map { group -> [Span] in
            let videos = group.videos.isEmpty ? "" : " (\(group.names(atMost: 5)))"
            return [
                .text(
                    "\(group.stages.joined(separator: ", ")) of \(group.variantID): \(group.reason)\(videos)")
            ]
        }
        let renderer = try HTMLRenderer(title: "", anchors: "report?run=\(shown.name)")
        let summary = renderer.part(
            Document(status.report.overview).marked(status.report.content.provenance.testSetStatus).blocks)
        let record = status.record
        let ended = record.finished.map { ", ended " + HTMLText.escaped($0) } ?? ""
        return Self.page(
            Self.testSetTitle(of: record),
            """
            <p><a href="./">All runs</a></p><h1>\(HTMLText.escaped(Self.testSetTitle(of: record)))</h1>
            <p>\(HTMLText.escaped(Self.reference(shown)))</p>
            <div data-live><p>\(Self.state(of: record, isUnmerged: shown.note != nil)), started \(HTMLText.escaped(record.started))\
            \(shown.note.map { ". " + HTMLText.escaped($0) } ?? ended + ".")</p>
            <table><tbody>\(stages.joined())</tbody></table></div>
            <h2>Newest videos</h2><div class="row" data-live>\(videos.joined(separator: "\n"))</div>
            <h2>Scores so far</h2><div data-live>\(summary)</div>
            <div data-live>\(renderer.part(problems.isEmpty ? [] : [.heading(2, "Failures"), .list(problems)]))</div>
            <p><a href="report?run=\(shown.name)">Full report</a></p>
            """)
    }

    private func report(_ shown: ShownRun) throws -> String {
        let status = try Self.status(shown, withPeople: true)
        return try ReportPages(status.report).html(gallery: status.gallery)
    }

    /// All test sets of the sweep that a store holds; nil if it holds none.
    private func sweep(_ shown: ShownRun) throws -> String? {
        let results = try ExperimentResults(in: shown.store)
        guard results.isSweep else { return nil }
        let store = shown.name.prefix { $0 != ":" }
        let document = try results.document { ReportPages(try $0.report().report()) }.details { name in
            "report?run=\(store):\(results.runs.first { $0.name == name }?.id ?? shown.run)"
        }
        let note = shown.note.map { [Block.paragraph([.text($0)])] } ?? []
        let body = try HTMLRenderer(title: "").part(note + document.blocks)
        return Self.page(results.title, "<p><a href=\"./\">All runs</a></p><div data-live>\(body)</div>")
    }

    /// Returns the title of a run's test set. Custom test sets, and those that a plan has named, are shown by their names.
    private static func testSetTitle(of run: RunRecord) -> String {
        let name = (try? run.decodedPlan())?.testSetName ?? run.testSet.name
        return name == run.testSet.name ? run.testSet.title : name
    }

    private func comparison(_ first: String?, _ second: String?) throws -> String? {
        guard let one = try shownRun(first), let other = try shownRun(second) else { return nil }
        let title = "Comparison of \(Self.reference(one)) with \(Self.reference(other))"
        var blocks: [Block] = []
        do {
            let runs = try JoinedReport.united(
                [one, other].map { try StoredRun(store: $0.store, run: $0.run) }
            ).reports
            blocks += try RunComparison(runs[0], with: runs[1], pairs: Self.pairs(runs)).document.blocks
                .dropFirst()
        } catch let error as ReportError {
            // Numbers that cannot be tested against each other can still be looked at.
            blocks = [.paragraph([.strong("Not tested against each other:"), .text(" \(error)")])]
            for shown in [one, other] {
                blocks += [.heading(2, Self.reference(shown))] + (try Self.status(shown).report.overview)
            }
        }
        return Self.page(
            title,
            "<p><a href=\"./\">All runs</a></p><h1>\(HTMLText.escaped(title))</h1>"
                // A metric is described in the report.
                + (try HTMLRenderer(title: "", anchors: "report?run=\(one.name)").part(blocks)))
    }

    /// Returns pairs of all variants of two runs. The list is empty if `RunComparison` can pair them itself, by title or
    /// because each run has only one.
    private static func pairs(_ runs: [Report]) -> [RunComparison.Pair] {
        let titles = runs.map { $0.content.variants.filter(\.competes).map(\.title) }
        guard titles.contains(where: { $0.count > 1 }), Set(titles[0]).isDisjoint(with: titles[1]) else {
            return []
        }
        let allPairs = titles[0].flatMap { one in
            titles[1].map { RunComparison.Pair(variantID: one, baseline: $0) }
        }
        return Array(allPairs.prefix(mostPairs))
    }

    private static let mostPairs = 12

    private static func reference(_ shown: ShownRun) -> String {
        "\(shown.folder):\(shown.run)"
    }

    private static func page(_ title: String, _ body: String) -> String {
        HTMLRenderer.page(title: title, body: body, scripts: "<script src=\"live.js\"></script>\n")
    }

    /// Returns the state to show. A shard's backup says “interrupted” even while the shard is still working, so that is shown as
    /// “not merged”.
    private static func state(of run: RunRecord, isUnmerged: Bool) -> String {
        isUnmerged && run.state == .interrupted ? "not merged" : run.state.rawValue
    }

    private static func bar(_ done: Int, _ total: Int, failed: Int) -> String {
        "<progress max=\"\(max(1, total))\" value=\"\(done)\"></progress> \(done) of \(total)"
            + (failed > 0 ? ", \(failed) failed" : "")
    }
}
