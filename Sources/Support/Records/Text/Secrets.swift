import Foundation

/// Recognises credentials. Options are stored and published with the results, so they must not have any.
///
/// Only what is clearly a credential counts: models also have options such as `max_tokens`, `id_token` or a trigger word in `token`.
///
/// A value is judged together with its name, which is split into words. After a clear name such as `api_key` or `password`,
/// nearly any value counts, except placeholders and references such as `$API_KEY`. After a vague name such as `token`, the
/// value must also have a known prefix such as `sk-`, or a long run of letters and digits.
package enum Secrets {
    /// The text that is shown in place of a credential.
    package static let mask = "***"
    /// The least length at which a secret is masked anywhere. A shorter one may also be part of a hash or of a word.
    static let shortestUnique = 8

    private static let passwordWords: Set = [
        "password", "passwd", "passphrase", "secret", "apikey", "credential", "credentials", "authorization",
    ]
    private static let keyWords: Set = ["key", "token", "auth"]
    /// Words that mark a key or token as a credential, as in `api_key`.
    private static let accessWords: Set = [
        "api", "access", "auth", "oauth", "bearer", "refresh", "session", "secret", "private", "subscription",
        "hf", "hub", "huggingface", "openai", "anthropic", "gemini", "google", "aws", "azure", "github",
        "wandb",
        "replicate", "fal", "runway", "kling", "luma", "stability", "dashscope",
    ]
    /// Words that mark a key or token as part of a model, as in `eos_token`.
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
        var passwords: [String] = []
        if mentions(["://"], in: text), mentions(["@"], in: text) {
            passwords = text.matches(of: #/://[^\s/:@]{0,200}:([^\s/]{1,500})@/#).map { String($0.1) }
        }

        var keys: [String] = []
        if mentions(keyPrefixes, in: text) {
            let key =
                #/\b(?:sk-(?:proj-|ant-)[\w-]{20,}|(?:sk-|hf_|ghp_|r8_)[A-Za-z0-9]{30,}|github_pat_\w{30,}|AKIA[A-Z0-9]{16}\b|AIza[\w-]{35})/#
            keys += text.matches(of: key.wordBoundaryKind(.simple)).map { String($0.0) }
        }
        if mentions(["bearer "], in: text) {
            keys += text.matches(of: #/(?i)\bbearer ((?=[\w.~+\/-]{0,500}\d)[\w.~+\/=-]{16,})/#).map {
                String($0.1)
            }
        }

        let assigned = assignments(in: text).filter { isCredential($0.name, value: $0.value) }
        return (passwords.filter(isPassword) + keys.filter(isKey) + assigned.map(\.value)).uniqued()
    }

    /// The queries of the links in a message or a command that may be signed, without their question marks.
    package static func linkQueries(in text: String) -> [String] {
        guard text.utf8.contains(UInt8(ascii: "?")) else { return [] }
        // A query may have commas and brackets. It ends with its word, or where the next link of a list begins.
        let link = #//[^\s/?"']*+\?((?:(?!,\w{1,20}://)[^\s"'`\\“”])++)/#
        let queries = text.matches(of: link).map { match in
            var query = match.1
            while let last = query.last, ",.;:)]}>".contains(last) { query.removeLast() }
            return String(query)
        }
        return queries.uniqued().filter(mayBeSigned)
    }

    /// The same for the value of one option, in which a query reaches to the end.
    package static func linkQueries(inValue value: String) -> [String] {
        guard let query = value.firstMatch(of: #/(?s)://[^\s?]*+\?(.+)/#)?.1 else {
            return linkQueries(in: value)
        }
        return [String(query)].filter(mayBeSigned)
    }

    /// Signatures have many names, so every query with a long value counts: `sv=2020&sig=Zm9vYmFy` does, and `download=true`
    /// does not.
    private static func mayBeSigned(_ query: String) -> Bool {
        let values = query.split(separator: "&").map { $0.drop { $0 != "=" }.dropFirst() }
        return values.contains { $0.count >= shortestUnique }
    }

    /// Whether an environment variable holds a credential. Its value may change, so the name alone decides.
    package static func isCredential(variable name: String) -> Bool {
        let words = words(of: name)
        if words.contains(where: passwordWords.contains) || words.suffix(2) == ["key", "id"] { return true }
        // Further keys have names such as `API_KEY_2` and `API_KEYS`.
        let singulars = words.map { $0.hasSuffix("s") ? String($0.dropLast()) : $0 }
        let hasAccessKey = zip(words, singulars.dropFirst()).contains { word, next in
            accessWords.contains(word) && next == "key"
        }
        if hasAccessKey { return true }
        guard let last = words.last, keyWords.contains(last) else { return false }
        return words.dropLast().last.map(modelWords.contains) != true
    }

    /// Whether a text has any of these words, in any letter case. Most texts have none, and regular expressions are slow.
    private static func mentions(_ words: some Sequence<String>, in text: String) -> Bool {
        let lowercase = text.lowercased()
        return words.contains { strstr(lowercase, $0.lowercased()) != nil }
    }

    private struct Assignment {
        var name: String
        var value: String
    }

    /// The values after the names that may be those of credentials: `api_key=…`, `"token": "…"`, `--api-key …` and `'--api-key', '…'`.
    private static func assignments(in text: String) -> [Assignment] {
        guard mentions(keyWords.union(passwordWords), in: text) else { return [] }

        let nameEnding = #/(?i)key|token|secret|passw(?:or)?d|authorization/#
        let separatorAndValue =
            #/(?i)(["']?\s?[=:]\s?|["'],\s?|\s)["']?(?:bearer |basic )?([^\s"',&;}\]]+)( [a-z])?/#
        return text.ranges(of: nameEnding).compactMap { end in
            guard
                let (_, separator, value, nextWord) = text[end.upperBound...].prefixMatch(
                    of: separatorAndValue)?.output
            else { return nil }
            let name = String(
                text[..<end.upperBound].reversed().prefix { $0.isLetter || $0.isNumber || "_-".contains($0) }
                    .reversed())
            let isFlag = name.hasPrefix("--") && !value.hasPrefix("-")
            let isSentence = separator.contains(":") && nextWord != nil && value.allSatisfy(\.isLetter)
            guard isFlag || separator.contains(where: "=:".contains), !isSentence else { return nil }
            return Assignment(name: name, value: String(value))
        }
    }

    /// Whether the words of a name leave no doubt, as those of `api_key` and `password` do.
    private static func namesCredential(_ words: [String]) -> Bool {
        guard let last = words.last else { return false }
        let isForAccess = words.dropLast().last.map(accessWords.contains) == true
        return passwordWords.contains(last) || (keyWords.contains(last) && isForAccess)
    }

    private static func isCredential(_ name: String, value: String) -> Bool {
        let words = words(of: name)
        guard let last = words.last else { return false }
        if namesCredential(words) { return last.hasPrefix("pass") ? isPassword(value) : isKey(value) }
        guard keyWords.contains(last), isKey(value) else { return false }

        if keyPrefixes.contains(where: value.hasPrefix), value.count >= 8, !value.contains(" ") {
            return true
        }
        let isOfModel = words.dropLast().last.map(modelWords.contains) == true
        let longestRun = runs(of: value).max { $0.count < $1.count } ?? ""
        return !isOfModel && longestRun.count >= 20 && longestRun.contains(where: \.isNumber)
    }

    /// Whether a value looks like a service's key, which has random characters. Numbers and words such as `not-needed` do not.
    private static func isKey(_ value: String) -> Bool {
        let isNumber = value.wholeMatch(of: #/[+-]?[0-9]*\.?[0-9]+(e[+-]?[0-9]{1,2})?/#) != nil
        return !isReference(value) && !isNumber && !runs(of: value).allSatisfy { isWord($0) || isFiller($0) }
    }

    /// Whether a value may be a password. People choose these, so any text may be one unless it is a placeholder like
    /// `your-password`.
    private static func isPassword(_ value: String) -> Bool {
        let runs = runs(of: value)
        let isPlaceholder =
            runs.allSatisfy(isWord)
            && runs.contains { $0.lowercased().hasPrefix("pass") || keyWords.contains($0.lowercased()) }
        return !isReference(value) && !isPlaceholder && !runs.allSatisfy(isFiller)
    }

    /// Whether a value stands for no credential, or only says where one is or what belongs there.
    private static func isReference(_ value: String) -> Bool {
        ["", "none", "null", "empty", "true", "false"].contains(value.lowercased())
            || [mask, "<", "[", "{", "${", "$(", "./", "../", "~/"].contains(where: value.hasPrefix)
            || ["...", "…"].contains(where: value.contains) || value.hasSuffix(".json")
            || value.wholeMatch(of: #/\$[A-Z_][A-Z0-9_]*/#) != nil
    }

    /// The runs of letters and digits.
    private static func runs(of value: String) -> [Substring] { value.split { !$0.isLetter && !$0.isNumber } }

    private static func isWord(_ run: Substring) -> Bool {
        let hasOneCase = run.allSatisfy(\.isUppercase) || run.dropFirst().allSatisfy(\.isLowercase)
        return run.count < 16 && run.allSatisfy(\.isLetter) && hasOneCase
    }

    private static func isFiller(_ run: Substring) -> Bool { run.lowercased().allSatisfy { $0 == "x" } }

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
