import Foundation

/// Replaces credentials in texts with a mask, before these are stored or shown.
extension Secrets {
    /// The text without these secrets. Each has its own mask, so that variants which differ in one keep different names.
    package static func masking(_ secrets: [String], in text: String) -> String {
        var result = text
        // One secret may contain another.
        for (number, secret) in secrets.enumerated().sorted(by: { $0.element.count > $1.element.count }) {
            result = replacing(secret, with: number == 0 ? mask : "\(mask)\(number + 1)", in: result)
        }
        return result
    }

    /// The text with a mask in place of each query that may be signed.
    package static func maskingLinks(in text: String) -> String {
        maskingAlike(linkQueries(in: text), in: text)
    }

    /// The value of one option with a mask in place of a query that may be signed.
    package static func maskingLinks(inValue value: String) -> String {
        maskingAlike(linkQueries(inValue: value), in: value)
    }

    /// The text with the same mask for each of these secrets.
    private static func maskingAlike(_ secrets: [String], in text: String) -> String {
        var result = text
        for secret in secrets.sorted(by: { $0.count > $1.count }) {
            result = replacing(secret, with: mask, in: result)
        }
        return result
    }

    private static func replacing(_ secret: String, with replacement: String, in text: String) -> String {
        var result = text
        for spelling in spellings(of: secret) {
            for range in result.ranges(of: spelling).reversed()
            where secret.count >= shortestUnique || isWholeValue(range, in: result) {
                result.replaceSubrange(range, with: replacement)
            }
        }
        return result
    }

    /// Returns the ways in which a secret may be written: as it is, quoted for a shell, and each of these escaped for JSON.
    package static func spellings(of secret: String) -> [String] {
        let inShell = secret.replacing("'", with: #"'\''"#)
        let inJSON = [secret, inShell].map { $0.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") }
        return (inJSON + [inShell, secret]).uniqued()
    }

    private static func isWholeValue(_ range: Range<String.Index>, in text: String) -> Bool {
        let before = text[..<range.lowerBound].last ?? " "
        let after = text[range.upperBound...].first ?? " "
        // After a colon, only a password in a URL is masked, because the value could be a number in JSON.
        if before == ":" { return after == "@" }
        return "\"'= ".contains(before) && !after.isLetter && !after.isNumber && after != "_"
    }
}

/// The values of the credential variables. A script inherits them, and its exceptions and logs may repeat them.
package struct KnownSecrets: Sendable {
    package static let ofProcess = KnownSecrets(environment: ProcessInfo.processInfo.environment)

    /// Every way in which a message may write one of them, the longest first.
    package let spellings: [String]

    package init(environment: [String: String]) {
        var values: [String] = []
        for (name, value) in environment where Secrets.isCredential(variable: name) {
            // The variable may only name the file that has the credential.
            if value.contains("/"), FileManager.default.fileExists(atPath: value) { continue }
            // A script may take it apart, as it does with `ID:SECRET` or a list of keys.
            values += [value] + value.split { $0.isWhitespace || ",;:".contains($0) }.map(String.init)
        }
        spellings = values.filter { $0.count >= Secrets.shortestUnique }.flatMap(Self.spellings).uniqued()
            .sorted { ($0.count, $0) > ($1.count, $1) }
    }

    private static func spellings(of secret: String) -> [String] {
        let inPython = secret.replacing("\\", with: "\\\\").replacing("'", with: "\\'")
        let inLinks = ["-._~", "-._~/"].compactMap { kept in
            secret.addingPercentEncoding(
                withAllowedCharacters: .alphanumerics.union(.init(charactersIn: kept)))
        }
        return Secrets.spellings(of: secret) + [inPython] + inLinks
    }

    /// Whether a text has one of these values.
    package func appear(in text: String) -> Bool {
        spellings.contains { text.range(of: $0, options: .literal) != nil }
    }

    /// A script's message without these values, and without the signatures of links.
    package func masking(_ message: String) -> String {
        var result = message
        for spelling in spellings {
            result = result.replacingOccurrences(of: spelling, with: Secrets.mask, options: .literal)
        }
        return maskingCutValues(in: Secrets.maskingLinks(in: result))
    }

    /// A long message may have been cut in the middle of a value.
    private func maskingCutValues(in message: String) -> String {
        guard message.contains("…") else { return message }
        var result = message
        for spelling in spellings {
            for length in (Secrets.shortestUnique..<spelling.count).reversed() {
                result = result.replacingOccurrences(
                    of: spelling.prefix(length) + "…", with: Secrets.mask + "…", options: .literal)
            }
        }
        return result
    }
}
