import Files
import Samples
import Testing

/// One line of advice in an error, read as a user would type it.
struct PrintedAdvice {
    private(set) var testSet: String?
    private var words: [String] = []
    /// What the line says that it gives.
    private(set) var samples = 0
    private(set) var prompts = 0

    /// All lines of the error that `read` throws.
    static func all(of read: () throws -> Any) throws -> [PrintedAdvice] {
        let error = try #require(throws: TestSetError.self) { _ = try read() }
        let syntax =
            #/  if .*?, (?:give ('.*') as the test set)?(?: and )?(?:add (--.*?))? \((\d+) \w+, (\d+) prompt.*/#
        return "\(error)".split(separator: "\n").compactMap { $0.wholeMatch(of: syntax) }.map { match in
            PrintedAdvice(
                testSet: match.1.flatMap { ShellWords(parsing: String($0))?.words.first },
                words: match.2.flatMap { ShellWords(parsing: String($0))?.words } ?? [],
                samples: Int(match.3) ?? 0, prompts: Int(match.4) ?? 0)
        }
    }

    func applied(to given: InputOptions) throws -> InputOptions {
        var options = given
        for index in stride(from: 0, to: words.count, by: 2) {
            let value = words[index + 1]
            switch words[index] {
            case "--include": options.include.append(value)
            case "--exclude": options.exclude.append(value)
            case "--prompts": options.prompts = value
            case "--reference": options.references = [value]
            case "--prompt-column": options.promptColumn = value
            case "--key-column": options.keyColumn = value
            case "--match": options.match = SampleMatching.Choice(rawValue: value)
            default:
                let parts = value.split(separator: "=").map(String.init)
                options.columns[try #require(ColumnRole(rawValue: parts[0]))] = parts[1]
            }
        }
        return options
    }

    /// Follows each line of advice about a test set, and expects the numbers that it has promised.
    static func followed(at path: String, options: InputOptions = InputOptions()) throws -> [[Sample]] {
        try all { try TestSetFiles(at: path, options: options) }.map { advice in
            let samples = try TestSetFiles(at: advice.testSet ?? path, options: advice.applied(to: options))
                .samples
            #expect(samples.count == advice.samples)
            #expect(samples.count(where: \.hasPrompt) == advice.prompts)
            return samples
        }
    }
}
