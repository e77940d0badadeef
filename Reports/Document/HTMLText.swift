/// Escapes text and paths for HTML and XML.
package enum HTMLText {
    package static func escaped(_ text: String) -> String {
        var result = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "<": result += "&lt;"
            case ">": result += "&gt;"
            case "&": result += "&amp;"
            case "\"": result += "&quot;"
            case "'": result += "&#39;"
            case "\n", "\t": result.unicodeScalars.append(scalar)
            // XML cannot hold these.
            case "\u{FFFE}", "\u{FFFF}": result += " "
            default:
                result.unicodeScalars.append(scalar.properties.generalCategory == .control ? " " : scalar)
            }
        }
        return result
    }

    /// Returns the percent-encoded address of a file. An absolute path becomes a `file://` address.
    static func address(_ path: String) -> String {
        let encoded = MarkdownText.destination(path)
        return path.hasPrefix("/") ? "file://" + encoded : encoded
    }
}
