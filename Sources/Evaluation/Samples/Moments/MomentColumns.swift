import Files
import Records

/// The columns of a table that give each row a moment: the start and end of a section of a longer video.
///
/// For example, the columns `start_time` and `end_time` with the cells 12.5 and 15 give the moment from 12.5 s to 15 s. A *span*
/// column has both in one cell, such as `[100, 149]`.
///
/// The initialiser prefers columns that the user has *stated* with `--column`, then columns with suitable headers, then two
/// adjacent columns whose numbers behave like starts and ends. It records how certain the choice is, so that `MomentPlacement`
/// can later apply the moments or ask the user. If the unit is unknown, each row is read both as seconds and as frames.
struct MomentColumns {
    private struct Column {
        var header: String
        var words: MomentHeader
        var part: MomentHeader.Part
        var unit: MomentHeader.Unit?
        var isStated = false

        func cell(in record: ManifestRecord) -> ManifestValue? {
            record.field([ManifestColumns.normalized(header)])?.value
        }

        func pairs(in cell: ManifestValue) -> [[String]] {
            let areFrames = (unit ?? words.unit) == .frames
            return cell.pairs(areFrames: areFrames, areSpans: isStated && part == .span || words.namesSpan)
        }
    }

    /// The chosen columns: a span, a start, an end, or a start and an end.
    private let columns: [Column]
    private let units: [MomentHeader.Unit]
    private let template: ListedMoment

    /// The number of rows that are inspected to find out what a column holds.
    private static let inspectedRows = 50

    /// Returns nil for a table without such columns.
    ///
    /// - Parameter records: the rows with their own headers.
    /// - Throws: `TestSetError` if neither the role nor the header of a stated column gives its unit.
    init?(_ roles: ManifestRoles, records: [ManifestRecord]) throws {
        let rows = Array(records.prefix(Self.inspectedRows))
        let stated = ColumnRole.ofMoments.compactMap { Self.column(statedAs: $0, roles, rows) }
        let partsTurnedOff = Set(
            ColumnRole.ofMoments.filter { roles.isDecided($0) && roles.column(of: $0) == nil }.map(
                \.momentPart))
        if stated.isEmpty, partsTurnedOff.contains(.start) || partsTurnedOff.contains(.span) { return nil }

        let found = roles.columnsWithoutRole.compactMap { Self.column(foundIn: $0, rows) }
            .filter { !partsTurnedOff.contains($0.part) }
        let named = Self.chosen(stated: stated, found: found)
        columns = named.isEmpty ? Self.unnamedPair(among: roles.columnsWithoutRole, rows) : named
        guard let first = columns.first else { return nil }

        let file = roles.table.file
        let knownUnits = columns.compactMap(\.unit).uniqued()
        units = knownUnits.isEmpty ? [.seconds, .frames] : knownUnits
        let names =
            "the column\(columns.count > 1 ? "s" : "") "
            + columns.map { "“\($0.header)”" }.joined(separator: " and ")
        // Some datasets have frame numbers under `timestamps`.
        let mayBeFrames = first.part == .span && first.words.unit == .seconds
        let statements = Self.statements(of: columns, unit: mayBeFrames ? nil : knownUnits.first)
        let haveOneUnit = knownUnits.count == 1 && stated.count <= columns.count
        guard stated.isEmpty || haveOneUnit else {
            let problem =
                knownUnits.isEmpty
                ? "the unit of \(names) is unknown" : "expected one start and one end, in one unit"
            let roles = statements.map { $0.headers.keys.sorted().joined(separator: " and ") }
            throw TestSetError.definition(
                file: file,
                reason: "\(problem); the roles with a unit are \(roles.joined(separator: ", or "))")
        }

        let isStartByUnitAlone = first.part == .start && first.words.part == nil && !first.words.isPosition
        let certainty: ListedMoment.Certainty
        if !stated.isEmpty {
            certainty = .stated
        } else if named.isEmpty || isStartByUnitAlone {
            certainty = .faint
        } else {
            let namesEdge = first.part == .span || first.words.part != nil
            certainty = haveOneUnit && namesEdge && first.words.isAboutClip ? .plain : .doubtful
        }
        template = ListedMoment(certainty: certainty, table: file, columns: names, statements: statements)
    }

    var headers: [String] { columns.map(\.header) }

    /// Returns a row's moment, or nil if its cells are empty.
    func moment(in record: ManifestRecord) -> ListedMoment? {
        var listed = template
        listed.line = record.line
        listed.framesPerSecond = try? record.text(ColumnRole.fps.headers).flatMap {
            FrameSelection.rate(from: $0.text)
        }

        var edges: [MomentHeader.Part: String] = [:]
        for column in columns {
            guard let cell = column.cell(in: record) else { continue }
            let pairs = column.part == .span ? column.pairs(in: cell) : []
            if let pair = pairs.first {
                edges = [.start: pair[0], .end: pair[1]]
                // Nothing says which of them the prompt describes.
                if pairs.count > 1 { listed.certainty = min(listed.certainty, .doubtful) }
            } else if column.part != .span, let text = cell.singleText {
                edges[column.part] = text
            } else if cell.singleText != nil || cell.isCompound && cell != .list([]) {
                listed.unreadableCell = cell.singleText
                return listed
            }
        }
        guard !edges.isEmpty else { return nil }
        listed.readings = units.compactMap { Self.moment(from: edges[.start], to: edges[.end], in: $0) }
        listed.unreadableCell = [edges[.start], edges[.end]].compactMap(\.self).first { text in
            units.allSatisfy { MomentCell(text)?.number(in: $0) == nil }
        }
        return listed
    }

    private static func moment(from startText: String?, to endText: String?, in unit: MomentHeader.Unit)
        -> Moment?
    {
        guard let start = MomentCell(startText ?? "0")?.number(in: unit),
            let end = MomentCell(endText ?? "-1")?.number(in: unit)
        else { return nil }
        // Tables write an open end as -1, and some repeat the start.
        let isOpen = end < 0 || end == start
        return Moment(
            unit: unit == .frames ? .frames : .milliseconds, start: max(0, start), end: isOpen ? nil : end)
    }

    /// Returns the `--column` options with which the user could state these columns: one set for each possible unit.
    ///
    /// - Parameter unit: nil if it is unknown.
    private static func statements(of columns: [Column], unit: MomentHeader.Unit?) -> [ListedMoment.Statement]
    {
        let units: [MomentHeader.Unit] = unit.map { [$0] } ?? [.seconds, .frames]
        return units.map { unit in
            var headers: [String: String] = [:]
            for column in columns { headers[ColumnRole(column.part, in: unit).rawValue] = column.header }
            return ListedMoment.Statement(unit: unit == .frames ? "frame numbers" : "times", headers: headers)
        }
    }
}

// Finds the columns of starts and ends.
extension MomentColumns {
    private static func column(statedAs role: ColumnRole, _ roles: ManifestRoles, _ rows: [ManifestRecord])
        -> Column?
    {
        guard let header = roles.column(of: role)?.header, let part = role.momentPart else { return nil }
        var column = Column(header: header, words: MomentHeader(header), part: part, isStated: true)
        let written = writtenUnit(of: column, rows)
        let refinesRole = role.momentUnit == .seconds && written == .milliseconds
        column.unit = refinesRole ? written : role.momentUnit ?? written
        return column
    }

    /// Returns nil unless most cells are numbers under a suitable header, or ascending pairs.
    private static func column(foundIn candidate: ColumnTable.Column, _ rows: [ManifestRecord]) -> Column? {
        let words = MomentHeader(candidate.header)
        var column = Column(header: candidate.header, words: words, part: words.part ?? .start)
        let cells = rows.compactMap(column.cell)

        let spans = cells.count { cell in
            let edges = column.pairs(in: cell).first?.compactMap(MomentCell.init) ?? []
            return edges.count == 2 && edges[0].value < edges[1].value
        }
        let texts = cells.compactMap(\.singleText)
        let numbers = texts.count { MomentCell($0) != nil }
        // A column that is just called `frames` holds frame counts.
        let isNamedLikeEdge = words.part != nil || words.unit == .seconds || words.isPosition
        let areMostSpans = 2 * spans > cells.count
        let areMostNumbers = 2 * numbers > texts.count
        if areMostSpans, !words.isAboutSize {
            column.part = .span
        } else if !areMostNumbers || !isNamedLikeEdge {
            return nil
        }
        column.unit = writtenUnit(of: column, rows)
        return column
    }

    /// Two neighbouring columns of any names whose numbers behave like starts and ends; empty if there are none.
    private static func unnamedPair(among candidates: [ColumnTable.Column], _ rows: [ManifestRecord])
        -> [Column]
    {
        for (left, right) in zip(candidates, candidates.dropFirst()) {
            var pair = [
                Column(header: left.header, words: MomentHeader(left.header), part: .start),
                Column(header: right.header, words: MomentHeader(right.header), part: .end),
            ]
            let numbers = pair.map { column in
                rows.compactMap { column.cell(in: $0)?.singleText.flatMap(MomentCell.init)?.value }
            }
            guard numbers.allSatisfy({ $0.count == rows.count }), !pair.contains(where: \.words.isAboutSize),
                areSpans(starts: numbers[0], ends: numbers[1])
            else { continue }
            for index in pair.indices { pair[index].unit = writtenUnit(of: pair[index], rows) }
            return pair
        }
        return []
    }

    /// Whether numbers behave like starts and ends: each end follows its start, and a later start mostly has a later end. A row
    /// counter does not qualify.
    private static func areSpans(starts: [Double], ends: [Double]) -> Bool {
        let later = starts.indices.dropFirst().filter { starts[$0] > starts[$0 - 1] }
        let isCounter = later.allSatisfy { starts[$0] == starts[$0 - 1] + 1 }
        let agreeing = later.count { ends[$0] > ends[$0 - 1] }
        let doFourFifthsAgree = 5 * agreeing >= 4 * later.count
        return !isCounter && doFourFifthsAgree
            && zip(starts, ends).allSatisfy { 0 <= $0 && $0 < $1 }
    }

    /// The unit of the header, of the names in a record, or of cells that are written as times.
    private static func writtenUnit(of column: Column, _ rows: [ManifestRecord]) -> MomentHeader.Unit? {
        let cells = rows.compactMap(column.cell)
        if case .record(let record)? = cells.first {
            return record.fields.map { MomentHeader($0.name) }.first { $0.part == .start }?.unit
                ?? column.words.unit
        }
        if let unit = column.words.unit { return unit }
        let texts = cells.compactMap { column.part == .span ? column.pairs(in: $0).first?[1] : $0.singleText }
        return !texts.isEmpty && texts.allSatisfy { MomentCell($0)?.isTime == true } ? .seconds : nil
    }

    private static func chosen(stated: [Column], found: [Column]) -> [Column] {
        let statedEnd = stated.first { $0.part == .end }
        var beginning = stated.first { $0.part != .end }
        if beginning == nil, let statedEnd {
            beginning = partner(of: statedEnd, as: .start, among: found)
        } else if beginning == nil {
            beginning = found.filter { $0.part != .end }.min { rank($0).lexicographicallyPrecedes(rank($1)) }
        }
        guard let beginning else { return [statedEnd].compactMap(\.self) }
        guard beginning.part == .start else { return [beginning] }
        return [beginning, statedEnd ?? partner(of: beginning, as: .end, among: found)].compactMap(\.self)
    }

    /// Lower is better. Times come before frames, because they still hold for a copy with another frame rate.
    private static func rank(_ column: Column) -> [Int] {
        let flaws = [
            column.part == .start && column.words.part == nil, !column.words.isAboutClip, column.unit == nil,
            column.unit == .frames,
        ]
        return flaws.map { $0 ? 1 : 0 }
    }

    private static func partner(of column: Column, as part: MomentHeader.Part, among found: [Column])
        -> Column?
    {
        var partner = found.first { other in
            other.words.part == part && other.words.subject == column.words.subject
                && other.words.unit == column.words.unit
        }
        // A role also overrides the unit in the partner's header.
        if column.isStated, column.unit != nil { partner?.unit = column.unit }
        return partner
    }
}
