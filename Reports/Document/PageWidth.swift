/// The room for a table or a figure in a paper.
package struct PageWidth: Sendable, Equatable {
    package let points: Double
    /// Whether it takes both columns of a paper that has two.
    let spansColumns: Bool

    /// The width of one column in CVPR's style, which ICCV and WACV share.
    package static let column = PageWidth(points: 237, spansColumns: false)
    package static let full = PageWidth(points: 496, spansColumns: true)
    package static let neurips = PageWidth(points: 397, spansColumns: false)

    /// The height that a page of these styles leaves for a table or a figure, beside its caption.
    static let tallest = 540.0

    package static let expected = "column, full, neurips, or a number of points from 150 to 1000"

    /// Parses a width. Returns nil unless the text has one of the forms in `expected`.
    package static func named(_ text: String) -> PageWidth? {
        if let known = ["column": column, "full": full, "neurips": neurips][text.lowercased()] {
            return known
        }
        guard let points = Double(text.hasSuffix("pt") ? text.dropLast(2) : text[...]),
            (150...1000).contains(points)
        else {
            return nil
        }
        // No style has columns of more than 255 points.
        return PageWidth(points: points, spansColumns: points > 255)
    }

    /// `table` or `table*`
    func environment(_ name: String) -> String { spansColumns ? name + "*" : name }
}

/// Estimates the widths of texts in Times, the font of the paper styles in `PageWidth`.
enum TimesWidth {
    private static let widths: [Character: Double] = {
        let classes: KeyValuePairs<String, Double> = [
            " .,\u{A0}": 0.25, "ijlt/:;'": 0.278, "frI-()[]!": 0.333, "sJ°": 0.4, "acez?": 0.444,
            "FPS": 0.556,
            "ELTZ": 0.611, "BCR": 0.667, "ADGHKNOQUVXYw": 0.722, "m&×±−=≠≡<>+": 0.778, "%✓": 0.833,
            "M@▲▼": 0.92,
            "W△▽→…": 1,
        ]
        return classes.reduce(into: [:]) { widths, entry in
            for character in entry.key { widths[character] = entry.value }
        }
    }()

    /// Returns the width of a text in ems. Digits take half an em, also in bold, and so do most small letters.
    static func ems(_ text: String, isBold: Bool = false) -> Double {
        text.reduce(0) { sum, character in
            let regular = widths[character] ?? ems(ofOther: character)
            return sum + (isBold && character.isLetter ? 1.1 * regular : regular)
        }
    }

    private static func ems(ofOther character: Character) -> Double {
        guard !character.isASCII else { return 0.5 }
        // pdfLaTeX prints the number of a character that it lacks.
        let foreign = LaTeXText.foreignCharacters(in: LaTeXText.escaped(String(character)))
        return foreign.isEmpty ? 0.6 : 3 * Double(foreign.count)
    }
}
