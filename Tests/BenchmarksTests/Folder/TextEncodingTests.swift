import Benchmarks
import Foundation
import Testing

/// Text files give the same prompt however editors and spreadsheets save them, or an error that says how to save them.
struct TextEncodingTests {
    private static let prompt = "a naïve cat"
    private static let files = [
        ("set.csv", "image,prompt\r\na.png,\(prompt)\r\n"),
        ("set.csv", "image;prompt\r\na.png;\(prompt)\r\n"),
        ("a.txt", prompt),
    ]

    private func prompts(in file: (name: String, text: String), _ encoding: String.Encoding, mark: String)
        throws -> [String?]
    {
        let folder = try TemporaryFolder()
        try folder.image("a.png")
        let bytes = try #require((mark + file.text).data(using: encoding))
        let path = try folder.write(Array(bytes), to: file.name)
        let files = file.name.hasSuffix(".csv") ? path : folder.path
        return try TestSetRegistry().testSet("folder", files: files).samples.map(\.prompt)
    }

    @Test(arguments: files)
    func unicodeGivesTheSamePrompt(file: (name: String, text: String)) throws {
        #expect(try prompts(in: file, .utf8, mark: "") == [Self.prompt])
        for encoding in [String.Encoding.utf8, .utf16LittleEndian, .utf16BigEndian] {
            #expect(try prompts(in: file, encoding, mark: "\u{feff}") == [Self.prompt])
        }
    }

    @Test(arguments: files, [String.Encoding.windowsCP1252, .utf16LittleEndian, .utf16BigEndian])
    func otherBytesAreRejected(file: (name: String, text: String), encoding: String.Encoding) throws {
        let error = #expect(throws: TestSetError.self) { try prompts(in: file, encoding, mark: "") }
        #expect(error?.exitCode == 65)
        #expect(error?.description.contains(file.name) == true)
        #expect(error?.description.contains("save the file as UTF-8") == true)
    }

    @Test func aDefinitionMayBeInUTF16() throws {
        let original = try UCF101Tree.testSetFolder() + "/suite.yaml"
        let text = try "\u{feff}" + String(contentsOfFile: original, encoding: .utf8)
        let bytes = try #require(text.data(using: .utf16LittleEndian))
        let copy = try TemporaryFolder().write(Array(bytes), to: "suite.yaml")
        #expect(try TestSetDefinition(file: copy) == TestSetDefinition(file: original))
    }
}
