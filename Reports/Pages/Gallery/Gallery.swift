import Analysis
import Files
import Foundation

/// The videos of a run, side by side.
package struct Gallery: Sendable, Equatable {
    package struct Clip: Sendable, Equatable {
        package var variantID: String
        package var seed: UInt64?
        /// Path of the file, relative to the page if possible.
        package var path: String

        package init(variantID: String, seed: UInt64?, path: String) {
            self.variantID = variantID
            self.seed = seed
            self.path = path
        }
    }

    /// A sample with the videos of all variants.
    package struct Item: Sendable, Equatable {
        package var sample: String
        package var category: String
        package var prompt: String?
        package var input: String?
        package var clips: [Clip]

        package init(sample: String, category: String, prompt: String?, input: String?, clips: [Clip]) {
            self.sample = sample
            self.category = category
            self.prompt = prompt
            self.input = input
            self.clips = clips
        }
    }

    /// The samples, in the test set's order.
    package var items: [Item]
    /// The number of videos that need a preview for browsers, but are beyond the budget for previews.
    package var omittedPreviews = 0

    package init(items: [Item]) { self.items = items }

    /// Adds the videos of another run over the same samples.
    package mutating func add(_ other: Gallery) {
        let indicesBySample = Dictionary(
            items.enumerated().map { ($1.sample, $0) }, uniquingKeysWith: { first, _ in first })
        for item in other.items {
            guard let index = indicesBySample[item.sample] else {
                items.append(item)
                continue
            }
            let known = items[index].clips
            items[index].clips += item.clips.filter { clip in
                !known.contains { ($0.variantID, $0.seed) == (clip.variantID, clip.seed) }
            }
            items[index].prompt = items[index].prompt ?? item.prompt
            items[index].input = items[index].input ?? item.input
        }
    }
}

extension Gallery {
    /// Returns the JSON that the page's script reads: the names once, then a short entry for each sample. `<` is escaped, so
    /// that the text cannot end its script element.
    func json(_ report: Report) throws -> String {
        let content = report.shown
        let variants = content.variants
        let scores = Dictionary(grouping: content.scores.filter { $0.value != nil }, by: \.video)
        let scored = Set(scores.values.joined().map(\.metric))
        let metrics = content.metrics.filter { scored.contains($0.id) }
        let categories = content.testSet.categories.map(\.name)
        // A warning that all numbers share stands at the top of the page.
        let kinds = metrics.compactMap(\.weights).map { Provenance.warning([$0]) }
        let isMixed = Set(kinds).count > 1
        let timelines = Dictionary(content.timelines.map { ($0.video, $0) }) { first, _ in first }
        let measures = metrics.map { metric in report.frameMeasures.first { $0.metric.id == metric.id } }
        let positions = Dictionary(zip(variants.map(\.id), 0...)) { first, _ in first }
        let worstCases = report.worstCases
        func entry(_ clip: Clip, of item: Item) -> JSONObject? {
            guard let index = positions[clip.variantID] else { return nil }
            let video = ReportContent.VideoKey(
                sample: item.sample, category: item.category, variantID: clip.variantID, seed: clip.seed)
            let videoScores = scores[video] ?? []
            return [
                // Seeds are strings, because JavaScript's numbers have too few digits.
                "system": index, "seed": clip.seed.map { "\($0)" }, "path": HTMLText.address(clip.path),
                "values": metrics.map { metric in videoScores.first { $0.metric == metric.id }?.value },
                "marks": metrics.map {
                    isMixed ? Provenance.warning([$0.weights])?.mark ?? "" : ""
                },
                "loss": worstCases.losses[video].map { ($0.deviations * 1000).rounded() / 1000 },
                "timeline": timelines[video].map { GalleryTimeline($0, measures: measures) },
            ]
        }
        let indicesByCategory = Dictionary(zip(categories, 0...)) { first, _ in first }
        let entries = items.map { item -> JSONObject in
            [
                "sample": item.sample, "category": indicesByCategory[item.category] ?? 0,
                "prompt": item.prompt, "input": item.input.map(HTMLText.address),
                "clips": item.clips.compactMap { entry($0, of: item) },
            ]
        }
        let columns = zip(metrics, measures).map { metric, measure -> JSONObject in
            let isHigherBetter = metric.direction == .neither ? nil : metric.direction == .higher
            return [
                "title": metric.title, "higher": isHigherBetter, "decimals": metric.decimals,
                "scale": metric.scale, "line": measure?.metric.title,
            ]
        }
        // Only these variants compare with each other, so that a mean may hold their values.
        let ranked = Set(report.ranked)
        let runs = content.runs.map(ShellText.quoted).joined(separator: " ")
        let record: JSONObject = [
            "systems": variants.map { variant -> JSONObject in
                let baseline = worstCases.baselines[variant.id].flatMap { positions[$0] }
                return ["title": variant.title, "baseline": baseline]
            },
            "comparable": variants.indices.filter { ranked.contains(variants[$0].id) }, "metrics": columns,
            "categories": categories, "items": [String](),
            "bundle": runs.isEmpty ? nil : "i2vbench report \(runs) --bundle --out report-to-send",
        ]
        let encoder = CanonicalJSON.encoder()
        let text = String(decoding: try encoder.encode(record), as: UTF8.self)
        return try JSONPieces.filling("items", with: entries, in: text, depth: nil, by: encoder)
            .replacingASCII("<", with: "\\u003c")
    }
}

extension SideBySide {
    /// One row as HTML, with the input images and the prompts of its samples.
    ///
    /// - Parameter tiles: the HTML of its videos.
    func html(of row: Row, tiles: [String], _ items: [Gallery.Item]) -> String {
        func line(_ tiles: [String]) -> String { "<div class=\"tiles\">\(tiles.joined())</div>" }
        func prompt(_ item: Gallery.Item?) -> String {
            item?.prompt.map { "<span>“\(HTMLText.escaped(Phrase.start(of: $0, words: 60)))”</span>" } ?? ""
        }
        func image(_ item: Gallery.Item?) -> String? {
            item?.input.map { "<span>input image</span><img src=\"\(HTMLText.address($0))\" alt=\"\">" }
        }
        let samples = row.videos.map { video in items.first { $0.sample == video?.sample } }
        guard hasSamplesInColumns else {
            let item = samples.compactMap(\.self).first
            return prompt(item) + line((image(item).map { ["<div>\($0)</div>"] } ?? []) + tiles)
        }
        let inputs = samples.map { prompt($0) + (image($0) ?? "") }
        return line(tiles) + (inputs.allSatisfy(\.isEmpty) ? "" : line(inputs.map { "<div>\($0)</div>" }))
    }
}
