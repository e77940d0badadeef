import Statistics

/// The equivalence margins of a report: one for all metrics, and exceptions for single ones.
///
/// Absolute margins are in the units that tables print, so 0.5 is half a point of a metric that is shown as 97.4.
package struct Margins: Sendable, Hashable {
    package enum Choice: Sendable, Hashable {
        /// The metric's ``MetricInfo/automaticMargin``.
        case automatic
        case given(EquivalenceMargin)

        init?(_ text: Substring) {
            if text.filter({ !$0.isWhitespace }).lowercased() == "auto" {
                self = .automatic
            } else if let margin = EquivalenceMargin(String(text)) {
                self = .given(margin)
            } else {
                return nil
            }
        }

        var text: String { if case .given(let margin) = self { margin.text } else { "auto" } }
    }

    package var general = Choice.automatic
    /// The exceptions, by metric id.
    package var byMetric: [String: Choice] = [:]

    package static let expected =
        "a margin such as 1%, 0.5 or psnr=0.5, or several separated by commas; or auto"

    package init() {}

    /// Reads `auto`, `2%`, `psnr=0.5` or `2%,psnr=0.5`; nil for other text. Later entries replace earlier ones.
    ///
    /// - Parameter ids: returns the ids of the metrics that a name stands for.
    package init?(_ text: String, ids: (String) -> [String] = { [$0] }) {
        for entry in text.split(separator: ",", omittingEmptySubsequences: false) {
            let parts = entry.split(separator: "=", omittingEmptySubsequences: false)
            guard parts.count <= 2, let margin = Choice(parts[parts.count - 1]) else {
                return nil
            }
            if parts.count == 1 {
                general = margin
                continue
            }
            let name = parts[0].split(whereSeparator: \.isWhitespace).joined(separator: " ")
            guard !name.isEmpty else { return nil }
            for id in ids(name) { byMetric[id] = margin }
        }
    }

    /// The text that ``init(_:ids:)`` reads.
    package var text: String {
        let exceptions = byMetric.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value.text)" }
        return ([general.text] + exceptions).joined(separator: ",")
    }

    private func exception(for metric: MetricInfo) -> Choice? {
        byMetric[metric.id] ?? metric.standsFor.flatMap { byMetric[$0] }
    }

    /// Returns the margin of a metric in the units of the tables.
    private func shownMargin(of metric: MetricInfo) -> EquivalenceMargin {
        let choice = exception(for: metric) ?? general
        return if case .given(let margin) = choice { margin } else { metric.automaticMargin }
    }

    /// The margin of a metric's unscaled values.
    package func margin(of metric: MetricInfo) -> EquivalenceMargin {
        let margin = shownMargin(of: metric)
        guard case .absolute(let width) = margin else { return margin }
        return .absolute(width / metric.scale)
    }

    package func isShared(by metrics: [MetricInfo]) -> Bool {
        Set(metrics.uniqued(by: \.id).map(shownMargin)).count <= 1
    }

    /// `±1 %` if the metrics share a margin, otherwise `±1 % (PSNR: ±0.5)`.
    package func words(for metrics: [MetricInfo]) -> String {
        func words(_ margin: EquivalenceMargin) -> String { "±" + margin.text.replacing("%", with: " %") }
        let metrics = metrics.uniqued(by: \.id)
        let used = metrics.map(shownMargin)
        let general = if case .given(let margin) = general { margin } else { used.first ?? .standard }
        guard !isShared(by: metrics) else { return words(used.first ?? general) }
        let common = used.contains(general) ? general : used[0]
        let exceptions = zip(metrics, used).filter { $1 != common }.map { "\($0.title): \(words($1))" }
        return "\(words(common)) (\(exceptions.joined(separator: ", ")))"
    }
}

/// Files hold the text, as it is given on the command line.
extension Margins: Codable {
    package init(from decoder: any Decoder) throws {
        let text = try String(from: decoder)
        guard let margins = Margins(text) else {
            throw DecodingError.dataCorrupted(
                .init(
                    codingPath: decoder.codingPath,
                    debugDescription: "expected \(Self.expected), found “\(text)”"))
        }
        self = margins
    }

    package func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
}
