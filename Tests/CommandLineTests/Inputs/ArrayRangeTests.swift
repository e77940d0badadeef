import Foundation
import TestSupport
import Testing

@Suite("One range for the float arrays of a model", .slow)
struct ArrayRangeTests {
    private let project: Project

    /// Writes the same two videos as bytes and in −1…1. The bright one has no negative value.
    init() throws {
        project = try Project()
        let header = Project.arrayHeader(shape: "4, 16, 16, 3")
        var floatHeader = header
        floatHeader.replace(Data("|u1".utf8), with: Data("<f4".utf8))
        for (name, darkest, step) in [("dark", 10, 7), ("bright", 140, 11)] {
            let pixels = (0..<4 * 16 * 16 * 3).map { UInt8(darkest + $0 * step % 97) }
            let floats = pixels.map { Float($0) / 127.5 - 1 }
            try project.write(header + pixels, to: "bytes/\(name).npy")
            try project.write(floatHeader + floats.withUnsafeBytes { Data($0) }, to: "signed/\(name).npy")
        }
    }

    private func values(_ command: String, _ metric: String, of model: String? = nil) throws -> [String:
        Double]
    {
        let words = command.split(separator: " ").map(String.init)
        return try project.evaluate(words, metric).values(metric, of: model)
    }

    @Test func aBrightVideoHasTheRangeOfTheOthers() throws {
        // On its own it is read as 0…1. That score must not be reused.
        _ = try values("score signed/bright.npy", "temporal_flickering")
        let expected = try values("score bytes signed", "temporal_flickering", of: "bytes")
        #expect(expected.count == 2)
        #expect(try values("score bytes signed", "temporal_flickering", of: "signed") == expected)
        #expect(
            try values("score bytes signed --limit 1", "temporal_flickering", of: "signed").allSatisfy {
                expected[$0.key] == $0.value
            })
    }

    @Test(arguments: [
        "score signed --reference bytes", "score bytes --reference signed", "score signed --reference signed",
    ])
    func referencesHaveOneRangeToo(_ command: String) throws {
        #expect(Array(try values(command, "psnr").values) == [100, 100])
    }

    @Test(arguments: ["sweep signed --model bytes", "sweep bytes --model signed"])
    func soDoATestSetAndTheModelsOfASweep(_ command: String) throws {
        let output = try project.run(line: "\(command) --metrics psnr --out out --json --per-video").output
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        let printed = try decoder.decode([Project.Printed].self, from: Data(output.utf8))
        #expect(Array(printed[0].values("psnr").values) == [100, 100])
    }
}
