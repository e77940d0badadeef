/// Recognises credentials. Options are stored and published with the results, so they must not have any.
///
/// Only what is clearly a credential counts: models also have options such as `max_tokens`, `id_token` or a trigger word in `token`.
package enum Secrets {
    /// What results of earlier versions show in place of one.
    private static let mask = "***"

    private static let passwordWords: Set = [
        "password", "passwd", "passphrase", "secret", "apikey", "credential", "credentials", "authorization",
    ]
    private static let keyWords: Set = ["key", "token", "auth"]
    /// These make a credential of a key or token.
    private static let accessWords: Set = [
        "api", "access", "auth", "oauth", "bearer", "refresh", "session", "secret", "private", "subscription",
        "hf", "hub", "huggingface", "openai", "anthropic", "gemini", "google", "aws", "azure", "github",
        "wandb",
        "replicate", "fal", "runway", "kling", "luma", "stability", "dashscope",
    ]
    /// These make a part of a model of it.
    private static let modelWords: Set = [
        "id", "trigger", "placeholder", "special", "class", "start", "end", "bos", "eos", "pad", "max", "num",
        "dict", "ckpt", "checkpoint", "weight", "weights", "model", "ema", "cache", "prompt", "image",
        "video", "sort",
    ]
    private static let keyPrefixes = [
        "sk-", "sk_", "hf_", "ghp_", "github_pat_", "glpat-", "r8_", "xoxb-", "AKIA", "AIza",
    ]

    /// The credentials in the value of an option.
    package static func found(inOption name: String, value: String) -> [String] {
        isCredential(name, value: value) ? [value] : found(inText: value)
    }

    /// The passwords of URLs, values after names such as `api_key=` or after `Bearer`, and keys in the formats of well-known services.
    package static func found(inText text: String) -> [String] {
        var secrets: [String] = []
        if text.contains("://"), text.contains("@") {
            secrets += text.matches(of: #/://[^\s/:@]{0,200}:([^\s/]{1,500})@/#).map { String($0.1) }
        }
        if keyPrefixes.contains(where: text.contains) {
            let key =
                #/\b(?:sk-(?:proj-|ant-)[\w-]{20,}|(?:sk-|hf_|ghp_|r8_)[A-Za-z0-9]{30,}|github_pat_\w{30,}|AKIA[A-Z0-9]{16}\b|AIza[\w-]{35})/#
            secrets += text.matches(of: key.wordBoundaryKind(.simple)).map { String($0.0) }
        }
        let lowercase = text.lowercased()
        if lowercase.contains("bearer ") {
            secrets += text.matches(of: #/(?i)\bbearer ((?=[\w.~+\/-]{0,500}\d)[\w.~+\/=-]{16,})/#).map {
                String($0.1)
            }
        }
        if keyWords.union(passwordWords).contains(where: lowercase.contains) {
            let pair =
                #/(?i)([a-z0-9_-]{0,40}(?:key|token|secret|passw(?:or)?d|authorization))["']?\s?([=:])\s?["']?(?:bearer |basic )?([^\s"',&;}\]]+)/#
            for match in text.matches(of: pair) {
                let isProse = match.2 == ":" && match.1.lowercased() == "secret"
                if !isProse, isCredential(String(match.1), value: String(match.3)) {
                    secrets.append(String(match.3))
                }
            }
        }
        return secrets.filter { !isPlaceholder($0) }.uniqued()
    }

    /// Whether an environment variable holds a credential. Its value may change, so the name alone decides.
    package static func isCredential(variable name: String) -> Bool {
        let words = words(of: name)
        if words.contains(where: passwordWords.contains) || words.suffix(2) == ["key", "id"] { return true }
        guard let last = words.last, keyWords.contains(last) else { return false }
        return words.dropLast().last.map(modelWords.contains) != true
    }

    private static func isCredential(_ name: String, value: String) -> Bool {
        let words = words(of: name)
        guard let last = words.last, !isPlaceholder(value) else { return false }
        if passwordWords.contains(last) { return true }
        guard keyWords.contains(last) else { return false }
        if words.dropLast().last.map(accessWords.contains) == true { return true }

        if keyPrefixes.contains(where: value.hasPrefix), value.count >= 8, !value.contains(" ") {
            return true
        }
        let longestWord = value.split { !$0.isLetter && !$0.isNumber }.max { $0.count < $1.count } ?? ""
        return longestWord.count >= 20 && longestWord.contains(where: \.isNumber)
    }

    /// Whether a value stands for no credential, or only says where one is.
    private static func isPlaceholder(_ value: String) -> Bool {
        ["", "none", "null", "empty", "true", "false"].contains(value.lowercased())
            || value.hasPrefix(mask) || value.wholeMatch(of: #/\$\{?[A-Z_][A-Z0-9_]*\}?/#) != nil
            || ["./", "../", "~/"].contains(where: value.hasPrefix) || value.hasSuffix(".json")
    }

    /// `api` and `key` for `api_key`, `API-KEY` and `apiKey`.
    private static func words(of name: String) -> [String] {
        var spaced = ""
        for character in name {
            if character.isUppercase, spaced.last?.isLowercase == true { spaced.append(" ") }
            spaced.append(character)
        }
        return spaced.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }
}

extension Secrets {
    /// A shorter one may also be a part of a hash or of a word.
    private static let shortestUnique = 8

    /// The text without these secrets. Each has its own mask, so that variants which differ in one keep different names.
    package static func masking(_ secrets: [String], in text: String) -> String {
        var result = text
        // One secret may contain another.
        for (number, secret) in secrets.enumerated().sorted(by: { $0.element.count > $1.element.count }) {
            let replacement = number == 0 ? mask : "\(mask)\(number + 1)"
            for spelling in spellings(of: secret) {
                for range in result.ranges(of: spelling).reversed()
                where secret.count >= shortestUnique || isWholeValue(range, in: result) {
                    result.replaceSubrange(range, with: replacement)
                }
            }
        }
        return result
    }

    /// As it is, in JSON, and in a quoted command in JSON.
    package static func spellings(of secret: String) -> [String] {
        let inShell = secret.replacing("'", with: #"'\''"#)
        let inJSON = [secret, inShell].map { $0.replacing("\\", with: "\\\\").replacing("\"", with: "\\\"") }
        return (inJSON + [inShell, secret]).uniqued()
    }

    private static func isWholeValue(_ range: Range<String.Index>, in text: String) -> Bool {
        let before = text[..<range.lowerBound].last ?? " "
        let after = text[range.upperBound...].first ?? " "
        // After a colon, a number may be one of JSON.
        if before == ":" { return after == "@" }
        return "\"'= ".contains(before) && !after.isLetter && !after.isNumber && after != "_"
    }
}
