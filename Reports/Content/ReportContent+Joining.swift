import Statistics

extension ReportContent {
    /// What a report of several runs calls their systems, so that different ones have different names: by their folders, with as
    /// much of the paths as tells them apart.
    ///
    /// - Parameter rows: the systems of all runs, each with the place of its store and the number of its run.
    package static func names(of rows: [(system: System, store: String, run: Int64)]) -> [String] {
        // Where a run made the videos, its own folder says more.
        let folders = rows.map { system, store, _ -> [String] in
            let own = system.weights == nil ? system.folder : nil
            return (own ?? store).split(separator: "/").map(String.init)
        }
        var names = rows.map(\.system.id)
        func places(_ name: String) -> [Int] { names.indices.filter { names[$0] == name } }
        func areDifferent(_ name: String) -> Bool {
            Set(places(name).compactMap { rows[$0].system.contents }).count > 1
        }
        // The default name of a single system of imported videos says nothing beside others.
        let unnamed = System.unnamed
        if Set(names).count > 1 || areDifferent(unnamed) {
            for place in places(unnamed) { names[place] = folders[place].last ?? unnamed }
        }
        for name in Set(names).sorted() where areDifferent(name) {
            let places = places(name)
            let enough = (1...max(1, places.map { folders[$0].count }.max() ?? 1)).first { length in
                Set(places.map { folders[$0].suffix(length) }).count == places.count
            }
            for place in places {
                // Two runs over the same folder differ in what it held.
                let run = enough == nil ? ["run \(rows[place].run)"] : []
                let folder = (folders[place].suffix(enough ?? 1) + run).joined(separator: "-")
                names[place] = folders[place].last == name ? folder : "\(name) (\(folder))"
            }
        }
        return names
    }

    /// Joins several runs over the same samples into one report, with all their systems and metrics.
    ///
    /// A system that is in several runs has the scores of all of them. Different systems have different names.
    /// - Returns: nil for runs over different samples.
    /// - Throws: ``ReportError/incomparable(what:expected:found:advice:)`` for a metric that was computed in different ways.
    public static func joined(_ contents: [ReportContent]) throws -> ReportContent? {
        guard var joined = contents.first,
            contents.allSatisfy({
                ($0.suite.id, $0.suite.samplesHash) == (joined.suite.id, joined.suite.samplesHash)
            })
        else { return nil }
        if contents.count > 1 { try joined.take(contents) }
        var counts = joined.valueCounts
        joined.sources = contents.flatMap { content in
            let own = content.valueCounts
            return content.systems.map { system in
                // The first run with any of the values has them all, or no run is their source.
                let whole = own[system.id]?.filter { metric, count in
                    counts[system.id]?.removeValue(forKey: metric) == count
                }
                return Source(
                    run: content.provenance.reference ?? "", title: system.title, system: system.id,
                    metrics: whole?.keys.sorted() ?? [])
            }
        }
        return joined
    }

    /// Numbers of values by system and metric.
    private var valueCounts: [String: [String: Int]] {
        var counts: [String: [String: Int]] = [:]
        for score in scores where score.value != nil {
            counts[score.video.system, default: [:]][score.metric, default: 0] += 1
        }
        for value in setValues { counts[value.system, default: [:]][value.metric, default: 0] += 1 }
        return counts
    }

    /// Takes what several runs have, of which this is the first.
    private mutating func take(_ contents: [ReportContent]) throws {
        for (place, other) in contents.enumerated() {
            for one in contents[..<place] { try one.requireSameReference(as: other) }
        }
        metrics = try Self.metrics(of: contents)
        systems = contents.flatMap(\.systems).uniqued(by: \.id)
        // A value goes before the lack of one, whichever run has it.
        var places = Dictionary(uniqueKeysWithValues: scores.enumerated().map { ($1.place, $0) })
        for score in contents.dropFirst().lazy.flatMap(\.scores) {
            if let known = places[score.place] {
                if scores[known].value == nil, score.value != nil { scores[known] = score }
            } else {
                places[score.place] = scores.count
                scores.append(score)
            }
        }
        let scored = Set(scores.lazy.filter { $0.value != nil }.map(\.place))
        failures = contents.flatMap(\.failures).uniqued().filter {
            !scored.contains(Place(video: $0.video, metric: $0.stage))
        }
        setValues = contents.flatMap(\.setValues).uniqued { [$0.system, $0.metric] }
        setGaps = contents.flatMap(\.setGaps).uniqued().filter { set($0.system, $0.metric) == nil }
        costs = contents.flatMap(\.costs).uniqued(by: \.system)
        curves = contents.flatMap(\.curves).uniqued { Place(video: $0.video, metric: $0.id) }
        timelines = Self.joinedTimelines(of: contents)
        reference = contents.lazy.compactMap(\.reference).first
        referenceHash = contents.lazy.compactMap(\.referenceHash).first
        margins = contents.lazy.compactMap(\.margins).first
        notes = contents.flatMap(\.notes).uniqued()
        let haveSameFiles = contents.allSatisfy { $0.files == files }
        files = contents.flatMap { content in
            (content.files ?? []).map { files in
                var files = files
                if !haveSameFiles, let run = content.provenance.reference { files.subject += " of \(run)" }
                return files
            }
        }.uniqued()
        // One run that stopped early makes all tests sequential. What it waited for concerns that run alone.
        stopping = contents.lazy.compactMap(\.stopping).first
        stopping?.pairs = []
        published = PublishedResults.bundled.selecting(
            contents.flatMap { $0.published?.tables.map(\.id) ?? [] })
        if stopping != nil { published = nil }
        provenance.weights = contents.flatMap(\.provenance.weights).uniqued()
        provenance.deviations = contents.flatMap(\.provenance.deviations).uniqued()
        provenance.codeVersion = contents.map(\.provenance.codeVersion).uniqued().joined(separator: "; ")
        provenance.machine = contents.map(\.provenance.machine).uniqued().joined(separator: "; ")
        provenance.seeds = contents.flatMap(\.provenance.seeds).uniqued()
        provenance.command = contents.map(\.provenance.command).joined(separator: "\n")
        let earlier = contents.flatMap { $0.provenance.earlierCommands ?? [] }.uniqued()
        provenance.earlierCommands = earlier.isEmpty ? nil : earlier
        (provenance.run, provenance.reference) = (nil, nil)
    }

    /// Metrics of sets that both have, computed against different real videos.
    func metricsWithOtherReference(than other: ReportContent) -> [String] {
        guard let referenceHash, let hash = other.referenceHash, referenceHash != hash else { return [] }
        return setValues.filter { value in
            value.referenceVideos != nil && other.setValues.contains { $0.metric == value.metric }
        }.map(\.metric)
    }

    private func requireSameReference(as other: ReportContent) throws {
        guard let metric = metricsWithOtherReference(than: other).first else { return }
        throw ReportError.incomparable(
            what: metric, expected: "one set of reference videos in all runs",
            found: "“\(reference ?? "")” and “\(other.reference ?? "")”, which differ",
            advice: "Score all systems with the same --reference.")
    }

    /// Each metric once. Only runs that have values of it must agree in version and weights.
    private static func metrics(of contents: [ReportContent]) throws -> [MetricInfo] {
        let computed = contents.flatMap { content in
            let ids = Set(content.valueCounts.values.flatMap(\.keys))
            return content.metrics.filter { ids.contains($0.id) }
        }
        return try contents.flatMap(\.metrics).grouped(by: \.id).map { alike in
            let rivals = computed.filter { $0.id == alike[0].id }
            let own = (rivals + alike).first { $0.unavailable == nil } ?? alike[0]
            guard let odd = rivals.first(where: { ($0.version, $0.identity) != (own.version, own.identity) })
            else { return own }
            throw ReportError.incomparable(
                what: own.id, expected: "one version and one set of weights in all runs",
                found: "versions \(own.version) and \(odd.version), weights "
                    + "\(own.identity?.prefix(12) ?? "none") and \(odd.identity?.prefix(12) ?? "none")",
                advice: "Score all systems with the same weights.")
        }
    }
}
