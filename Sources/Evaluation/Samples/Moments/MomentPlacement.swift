import Files
import Media
import Records

/// Decides whether a row's start and end select a section of a longer video, or describe a file that is already cut to them.
///
/// It compares them with the file's length. For example, 60 s to 64 s selects a section of a ten-minute video, but not of a
/// four-second clip.
///
/// Such a section is a *moment*. Each row gets one of three decisions: apply the moment to the sample's path, leave the file
/// whole, or ask the user. The decision depends on how the row fits its file, on how the table's other rows fit theirs, and on
/// the certainty of the columns: `stated` by the user, `plain` from a header such as `start_time`, `doubtful`, or `faint`.
package struct MomentPlacement {
    private struct Row {
        var sample: Int
        var field: WritableKeyPath<Sample, String?>
        var file: String
        var listed: ListedMoment
        /// The row's moment in each possible unit. It is converted to frames if the row has a frame rate and the file has none.
        var readings: [Moment]
        /// The length of the file, or nil if it was not needed or cannot be read.
        var extent: VideoExtent?
        /// Whether other rows give the file other moments, which shows that it is cut to none of them.
        var sharesFile = false

        /// How each reading fits the file, or nil where the file's length in that unit is unknown.
        var fits: [MomentFit?] {
            readings.map { moment in
                guard let extent, let fit = MomentFit(moment, in: extent) else { return nil }
                guard sharesFile, fit != .whole else { return fit }
                return Double(moment.start) < extent.length(in: moment.unit) ?? 0 ? .longer : .contradicting
            }
        }

        var fit: MomentFit? { fits.first ?? nil }

        /// Whether the file contains the row's moment in some unit, and is cut to it in none.
        var mayBeMoment: Bool { fits.contains(.longer) && !fits.contains(.cut) }

        /// Whether the moment starts at 0, so that the input image is the same whatever the columns mean.
        var startsAtZero: Bool { !readings.isEmpty && readings.allSatisfy { $0.start == 0 } }
    }

    private enum Decision { case apply, leave, ask }

    package private(set) var notes: [Note] = []
    /// Warnings about the rows that will fail.
    package private(set) var warnings: [Note] = []
    package private(set) var hasMoments = false

    /// Gives the samples the paths of their moments.
    ///
    /// Cost: reads each file once that a row with a start names, without decoding it.
    ///
    /// - Parameter fields: the properties of a sample that hold reference videos.
    /// - Throws: `TestSetError` for columns that may be moments, and for a cell of a stated column that cannot be used.
    package init(in samples: inout [Sample], fields: [WritableKeyPath<Sample, String?>]) throws {
        for table in Self.rows(of: samples, fields).grouped(by: \.listed.table) {
            for row in table where row.listed.certainty == .stated { try Self.check(row) }
            let evidence = Evidence(table)
            let decisions = Dictionary(grouping: table, by: evidence.decision)
            let doubtful = decisions[.ask, default: []].filter { !$0.startsAtZero }
            // No answer could use such a row.
            for row in table where !doubtful.isEmpty && row.listed.certainty > .faint {
                try Self.requireReading(row)
            }
            try Self.requireAnswer(about: doubtful)
            let applied = decisions[.apply] ?? []
            for row in applied {
                samples[row.sample][keyPath: row.field] = MediaPath.of(row.readings[0], in: row.file)
            }
            describe(applied)
        }
    }

    private static func rows(of samples: [Sample], _ fields: [WritableKeyPath<Sample, String?>]) -> [Row] {
        var rows: [Row] = []
        for (index, sample) in samples.enumerated() {
            guard let listed = sample.row.moment else { continue }
            for field in fields {
                guard let file = sample[keyPath: field], case let path = MediaPath(file), path.exists,
                    path.moment == nil
                else { continue }
                rows.append(
                    Row(sample: index, field: field, file: file, listed: listed, readings: listed.readings))
            }
        }
        for indices in rows.indices.grouped(by: { rows[$0].file }) {
            let sharesFile = Set(indices.map { rows[$0].readings }.filter { !$0.isEmpty }).count > 1
            let needsLength = indices.contains { rows[$0].listed.certainty > .faint }
            let extent = needsLength ? try? VideoExtent.of(rows[indices[0]].file) : nil
            for index in indices {
                rows[index].sharesFile = sharesFile
                rows[index].extent = extent
                guard let extent, extent.seconds == nil, let rate = rows[index].listed.framesPerSecond else {
                    continue
                }
                rows[index].readings = rows[index].readings.map { $0.inFrames(at: rate) }
            }
        }
        return rows
    }

    private static func requireReading(_ row: Row) throws {
        guard row.readings.isEmpty else { return }
        let listed = row.listed
        let found = listed.unreadableCell.map { ", found “\($0.prefix(60))”" } ?? ""
        throw TestSetError.syntax(
            file: listed.table, line: listed.line,
            reason: "\(listed.columns): expected frame numbers, or times such as 12.5 or 00:01:02.50\(found)")
    }

    private static func check(_ row: Row) throws {
        let listed = row.listed
        try requireReading(row)
        if row.extent != nil, row.fit == nil {
            throw TestSetError.syntax(
                file: listed.table, line: listed.line,
                reason:
                    "\(row.file) has no frame rate, so times select none of its frames; add a column “fps”")
        }
    }

    /// Counts how the rows of a table fit their files, so that the clear rows can decide the unclear ones.
    private struct Evidence {
        private let longer: Int
        private let cut: Int
        private let contradicting: Int
        /// Whether more files are cut to their rows, in some unit, than may contain a moment.
        private let areMostCut: Bool

        init(_ rows: [Row]) {
            // A start at 0 fits under any unit.
            let fits = rows.filter { $0.readings.first?.start != 0 }.map(\.fit)
            longer = fits.count { $0 == .longer }
            cut = fits.count { $0 == .cut || $0 == .shorter }
            contradicting = fits.count { $0 == .contradicting }
            areMostCut = rows.count { $0.fits.contains(.cut) } > rows.count(where: \.mayBeMoment)
        }

        /// Where most starts lie outside their files, the columns mean something else than their headers say.
        private var areColumnsTrusted: Bool { longer >= contradicting }

        func decision(for row: Row) -> Decision {
            switch row.listed.certainty {
            case .stated: return .apply
            case .plain: return decision(forPlain: row)
            case .faint: return row.sharesFile ? .ask : .leave
            case .doubtful:
                return row.sharesFile || row.mayBeMoment && !areMostCut ? .ask : .leave
            }
        }

        private func decision(forPlain row: Row) -> Decision {
            let areMostMoments = areColumnsTrusted && longer > cut
            switch row.fit {
            case .longer: return areColumnsTrusted ? .apply : .ask
            case .cut, .shorter, .whole: return .leave
            case .ambiguous:
                if areMostMoments { return .apply }
                return cut > 0 ? .leave : .ask
            case .contradicting:
                if areMostMoments { return .apply }
                return cut > longer + contradicting && !row.sharesFile ? .leave : .ask
            case nil:
                // A file that cannot be read fails later, with its reason.
                let isUnreadable = row.extent == nil && !row.readings.isEmpty
                if isUnreadable, areMostMoments { return .apply }
                return isUnreadable && !row.sharesFile ? .leave : .ask
            }
        }
    }

    private mutating func describe(_ applied: [Row]) {
        guard let first = applied.first else { return }
        hasMoments = true
        let listed = first.listed
        let rows = CountText.text(Set(applied.map(\.sample)).count, "row is a moment", "rows are moments")
        notes.append(.routine("\(listed.table): \(rows) of a longer video, by \(listed.columns)"))

        let empty = applied.filter { row in
            let moment = row.readings[0]
            let length = row.extent?.length(in: moment.unit) ?? .infinity
            return Double(moment.start) >= min(length, moment.stop.map(Double.init) ?? .infinity)
        }.uniqued(by: \.sample)
        guard let example = empty.first else { return }
        warnings.append(
            .routine(
                "\(listed.table): \(CountText.text(empty.count, "row starts", "rows start")) after the end of the video or of the row, "
                    + "and will fail, such as line \(example.listed.line) (\(example.file.fileName))"))
    }

    /// Throws a question about doubtful rows. Otherwise they would get the beginning of their videos, and their prompts would
    /// describe other scenes.
    private static func requireAnswer(about doubtful: [Row]) throws {
        guard let example = doubtful.first else { return }
        let listed = example.listed
        let rows = CountText.text(Set(doubtful.map(\.sample)).count, "row")
        let lacksRate = example.extent != nil && example.extent?.seconds == nil && example.fits == [nil]
        let statements = lacksRate ? [] : listed.statements
        let atMoments = statements.map { statement in
            let changes = ColumnRole.allCases.compactMap { role in
                statement.headers[role.rawValue].map { InputQuestion.Change.column(role, $0) }
            }
            return InputQuestion.Answer(if: "the moments are given in \(statement.unit)", changes)
        }
        let atBeginnings = InputQuestion.Answer(
            if: "each video is used from its beginning", [.column(.start, "none")])
        // Rows with different moments of one file must not get the same input.
        let mayBeIgnored = listed.certainty == .faint || !doubtful.contains(where: \.sharesFile)
        throw TestSetError.question(
            InputQuestion(
                "\(listed.table): \(listed.columns) may give moments of longer videos in \(rows), such as line "
                    + "\(listed.line) (\(example.file.fileName))",
                answers: atMoments + (mayBeIgnored ? [atBeginnings] : []),
                otherwise: lacksRate ? "add a column “fps”" : nil))
    }
}

extension Moment {
    /// The frames that are shown from the start until the end.
    fileprivate func inFrames(at rate: Double) -> Moment {
        guard unit == .milliseconds else { return self }
        func firstFrame(from time: Int) -> Int {
            // Tables round times to milliseconds.
            let frame = ((Double(time) - 0.999) * rate / 1000).rounded(.up)
            return Int(min(max(0, frame), Double(Moment.largestValue)))
        }
        return Moment(
            unit: .frames, start: firstFrame(from: start), end: end.map { max(0, firstFrame(from: $0) - 1) })
    }
}

/// Groups the moments of one source video, because they are related samples.
package enum SourceVideoGroup {
    private static let prefix = "moments of "

    package static func isLabel(_ group: String?) -> Bool { group?.hasPrefix(prefix) == true }

    /// Groups the samples of each video that has several, unless the table has given them groups.
    ///
    /// - Parameter video: names the longer video of a sample; nil if it is no moment.
    static func join(_ samples: inout [Sample], video: (Sample) -> String?) {
        let videos = samples.map(video)
        for indices in samples.indices.filter({ videos[$0] != nil }).twins(by: { videos[$0] }) {
            let label = prefix + (indices.map { samples[$0].id }.min() ?? "")
            for index in indices
            where samples[index].group == nil || PresumedGroup.isLabel(samples[index].group) {
                samples[index].group = label
            }
        }
    }

    /// Groups the samples whose reference videos are moments of the same file.
    static func join(_ samples: inout [Sample]) {
        let longer = Set(samples.filter { $0.moment != nil }.compactMap(\.realVideo?.wholeVideo))
        guard !longer.isEmpty else { return }
        join(&samples) { sample in
            sample.realVideo.flatMap { longer.contains($0.wholeVideo) ? $0.wholeVideo : nil }
        }
    }
}

extension Sample {
    /// The reference video of a test set's sample.
    fileprivate var realVideo: MediaPath? { (reference ?? video).map(MediaPath.init) }

    /// The moment that a test set's sample is, in the unit of its row; nil if it has whole videos.
    var moment: Moment? {
        guard let listed = row.moment else { return nil }
        let isPlaced = [video, reference].contains { $0.map(MediaPath.init)?.moment != nil }
        return isPlaced ? listed.readings.first : nil
    }
}
