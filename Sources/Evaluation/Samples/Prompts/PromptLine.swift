import Foundation

/// A line in a text file of prompts, split into the prompt, and the image and settings that inference scripts put on the same
/// line.
struct PromptLine {
    private(set) var prompt: String
    /// The input image, from `prompt@@image.png`, `prompt --i image.png` or `prompt{"reference_path": "image.png"}`.
    private(set) var image: String?
    /// Settings after the prompt, such as `--w 640 --n blurry`.
    private(set) var settings: String?

    init(_ line: String) {
        prompt = line.trimmed
        if let mark = prompt.range(of: "@@") {
            let sides = [prompt[..<mark.lowerBound].trimmed, prompt[mark.upperBound...].trimmed]
            let isImageFirst = FileKind(path: sides[0]).isMedia && !FileKind(path: sides[1]).isMedia
            prompt = sides[isImageFirst ? 1 : 0]
            image = sides[isImageFirst ? 0 : 1]
        }
        if prompt.hasSuffix("}"), let start = prompt.range(of: "{\"")?.lowerBound, start > prompt.startIndex,
            case .record(let record)? = try? JSONReader.parse(String(prompt[start...]), file: "line.json")
        {
            image = (try? record.text(["reference_path"]))?.text ?? image
            cut(at: start)
        }
        guard prompt.contains(" --"), let option = prompt.firstMatch(of: #/\s--[A-Za-z][A-Za-z0-9_-]*[\s=]/#)
        else { return }
        if let named = prompt.firstMatch(of: #/\s--(?:i|image|image_path)[\s=]+(.+?)(?:\s--|$)/#) {
            image = PromptTable.plain(named.1)
        }
        cut(at: option.range.lowerBound)
    }

    private mutating func cut(at start: String.Index) {
        settings = prompt[start...].trimmed
        prompt = prompt[..<start].trimmed
    }

    /// Whether a line is a comment, as `# made by …` is and `#1 fox` is not.
    static func isComment(_ line: String) -> Bool {
        let text = line.drop(while: \.isWhitespace)
        return text.first == "#" && text.dropFirst().first?.isNumber != true
    }

    /// The lines of a text as records with an image and a prompt; nil if no line names an image.
    static func records(_ text: String, file: String) -> [ManifestRecord]? {
        let lines = ManifestText.lines(text).enumerated()
            .filter { !isComment($1) && !$1.allSatisfy(\.isWhitespace) }
            .map { (number: $0 + 1, line: PromptLine($1)) }
        guard lines.contains(where: { $0.line.image != nil }) else { return nil }
        return lines.map { number, line in
            ManifestRecord(
                file: file, line: number,
                fields: [
                    .init(name: "image", line: number, value: line.image.map { .text($0) } ?? .null),
                    .init(name: "prompt", line: number, value: .text(line.prompt)),
                ])
        }
    }
}
