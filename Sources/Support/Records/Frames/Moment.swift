/// A part of a longer video, such as the scene that a row of a table describes.
package struct Moment: Sendable, Hashable {
    /// Frame 0 is the first that the video shows. Times count from the start of the file, whose sound may begin earlier.
    package enum Unit: String, Sendable {
        case frames
        case milliseconds = "ms"
    }

    package var unit: Unit
    package var start: Int
    /// The last frame, or the time at which the moment is over; nil for the end of the video.
    package var end: Int?

    package init(unit: Unit, start: Int, end: Int?) {
        self.unit = unit
        self.start = start
        self.end = end
    }

    /// Reads a `fragment`; nil for any other text.
    package init?(fragment: some StringProtocol) {
        let sides = fragment.split(separator: "=", omittingEmptySubsequences: false)
        guard sides.count == 2, let unit = Unit(rawValue: String(sides[0])) else { return nil }

        let numbers = sides[1].split(separator: "-", omittingEmptySubsequences: false)
        guard numbers.count == 2, let start = Self.number(numbers[0]) else { return nil }
        let end = Self.number(numbers[1])
        guard end != nil || numbers[1].isEmpty else { return nil }
        self.init(unit: unit, start: start, end: end)
    }

    /// Far beyond any video, and far from overflowing.
    package static let largestValue = 1_000_000_000_000

    private static func number(_ text: some StringProtocol) -> Int? {
        guard let number = Int(text), number <= largestValue else { return nil }
        return number
    }

    /// The text that follows `#` in the path of a moment: `frames=100-149`, `ms=12500-15000`, or `ms=12500-` without an end.
    package var fragment: String { "\(unit.rawValue)=\(start)-\(end?.description ?? "")" }

    /// The first value after the moment; nil without an end.
    package var stop: Int? { end.map { unit == .frames ? $0 + 1 : $0 } }
}

/// The start and end of a clip as a row of a table gives them. The row's video may be cut to them already.
package struct ListedMoment: Sendable, Hashable {
    /// How sure it is that the columns mean a moment, and in which unit.
    package enum Certainty: Sendable, Comparable {
        /// The row has a single number under a header such as `time`.
        case faint
        /// The headers are vague, such as `start` and `end`, or the row just has a pair of rising numbers.
        case doubtful
        /// The headers are clear, such as `start_time`.
        case plain
        /// The user has named the columns with `--column`.
        case stated
    }

    /// One way to declare the columns with `--column`.
    package struct Statement: Sendable, Hashable {
        /// The unit of the columns, such as `seconds`.
        package var unit: String
        /// The header of each column, by the name of its role.
        package var headers: [String: String]

        package init(unit: String, headers: [String: String]) {
            self.unit = unit
            self.headers = headers
        }
    }

    /// The possible moments, one for each unit that the cells may have. The list is empty if they cannot be read.
    package var readings: [Moment] = []
    /// The text of a cell that is no number or time.
    package var unreadableCell: String?
    package var certainty: Certainty
    package var table: String
    package var line = 0
    /// The columns, as a message names them.
    package var columns: String
    /// The ways to state them with `--column`, one for each unit that they may have.
    package var statements: [Statement]
    /// The row's frame rate, for arrays and folders of frames.
    package var framesPerSecond: Double?

    package init(certainty: Certainty, table: String, columns: String, statements: [Statement]) {
        self.certainty = certainty
        self.table = table
        self.columns = columns
        self.statements = statements
    }
}
