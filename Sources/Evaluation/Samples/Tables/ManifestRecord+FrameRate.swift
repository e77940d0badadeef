import Media

extension ManifestRecord {
    private static let rateColumns = ColumnRole.fps.headers

    /// Returns the frame rate in the column `fps`, or nil if the cell is empty or the row has no video.
    ///
    /// - Throws: `TestSetError` for a cell that is no rate, unless the video states its own. Lists of scraped videos
    ///   have all kinds of placeholders there.
    func frameRate(of video: String?) throws -> Double? {
        guard let video, let field = field(Self.rateColumns) else { return nil }
        let text = (try? text(Self.rateColumns))?.text.filter { !$0.isWhitespace }
        if let rate = text.flatMap(FrameSelection.rate(from:)) { return rate }
        if MediaPath(video).canStateFrameRate || ["", "nan"].contains(text?.lowercased()) { return nil }
        throw TestSetError.syntax(
            file: file, line: field.line,
            reason:
                "“\(field.name)”: expected a frame rate such as 16 or 30000/1001, found \(field.value.kind)")
    }
}
