import Foundation
import Store
import TestSupport
import Testing

@Suite("Messages are compared as values", .slow)
struct MessageValueTests {
    @Test func similarFailuresStayApart() throws {
        let project = try Project()
        let failing = "    if request['prompt'] != 'fine': raise RuntimeError(request['prompt'])\n    draw ="
        try project.write(Project.generator.replacing("    draw =", with: failing), to: "model.py")
        try project.put("image.png", 1)
        let rows = ["fine", "returned 137", "returned 1", "no face"].enumerated().map {
            "s\($0),image.png,\($1)\n"
        }
        try project.write("id,image,prompt\n" + rows.joined(), to: "set.csv")

        let result = try project.run(
            [
                "sweep", "set.csv", "--generator", "model.py", "--generator-option", "ckpt=set.csv",
                "--metrics", "flicker",
            ],
            status: 2)
        for text in [result.errors, result.output] {
            #expect(text.matches(of: #/returned ([0-9–]+)/#).map(\.1).sorted() == ["1", "137"])
        }
        #expect(result.output.contains("1 file seen, 1 sample used, 3 skipped"))
    }

    @Test func verboseOutputHasTheSameDecimals() throws {
        let project = try Project()
        for number in 0..<8 { try project.put("\(number < 4 ? "A" : "B")/v\(number % 4).npy", number) }
        let rows = try [[], ["--verbose"]].map { options in
            let output = try project.run(["score", "A", "B", "--metrics", "flicker"] + options).output
            let row = try #require(output.split(separator: "\n").first { $0.contains("↑") })
            return row.replacing(#/\[.*?\]/#, with: "").matches(of: #/[0-9]+\.[0-9]+/#).map { String($0.0) }
        }
        #expect(rows[0].count == 2)
        #expect(rows[0] == rows[1])
    }

    @Test func foundationErrorsHaveAPathAndAReason() throws {
        let error = try #require(throws: (any Error).self) {
            try Data(contentsOf: URL(fileURLWithPath: "/no/file"))
        }
        #expect(Reason(error).description == "/no/file: No such file or directory")
    }
}
