import Foundation
import TestSupport
import Testing

@Suite("No command writes over its input", .slow)
struct OverwrittenInputTests {
    private let project: Project

    init() throws {
        project = try Project()
        try project.run(line: "demo render --count 2 --category balls --frames 2 --format npz --out real")
        try FileManager.default.createSymbolicLink(atPath: project.path("link"), withDestinationPath: "real")
    }

    private static let video = "real/balls/balls-0000.npz"

    @Test(arguments: [
        "stats build \(video) --for fid --weights demo -o \(video)",
        "stats build real --for fid --weights demo -o link/balls/balls-0000.npz",
        "convert \(video) ./\(video)",
        "extract --network dino_vitb16 --weights synthetic --input \(video) --output \(video)",
        "generate --model still --image \(video) -o real/balls",
        "suite prepare ucf-101 --data real -o \(video)",
    ])
    func theInputStays(_ command: String) throws {
        let before = FileManager.default.contents(atPath: project.path(Self.video))
        #expect(try project.run(line: command, status: 64).errors.contains("would replace"))
        #expect(FileManager.default.contents(atPath: project.path(Self.video)) == before)
    }

    @Test func anEarlierOutputCanBeReplaced() throws {
        for _ in 0..<2 {
            try project.run(line: "stats build real --for fid --weights demo -o real/statistics.npz")
        }
    }
}
