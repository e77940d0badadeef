import Benchmarks
import Checkpoints
import Files
import Foundation
import Harness
import Media
import Statistics
import Store
import Testing

let animals = ["tram", "kite", "otter", "wheel", "ferry", "moth", "crane", "sled"]

func prompt(_ sample: Int) -> String { "the \(animals[sample]) moves to the left" }

/// Videos whose true samples are known. `@` stands for their folder.
final class Outputs {
    let root =
        FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID().uuidString)/a/b").path + "/"
    private var truth: [String: Int] = [:]

    deinit { try? FileManager.default.removeItem(atPath: root.parentFolder.parentFolder) }

    static func picture(_ scene: Int) -> RGBImage {
        var random = SplitMix64(seed: UInt64(scene))
        let blocks = (0..<64).map { _ in UInt8(60 + random.index(below: 160)) }
        return RGBImage(width: 16, height: 16, pixels: (0..<768).map { blocks[$0 / 96 * 8 + $0 % 48 / 6] })
    }

    func write(_ bytes: [UInt8], to file: String) throws {
        try FileManager.default.createDirectory(
            atPath: (root + file).parentFolder, withIntermediateDirectories: true)
        try Data(bytes).write(to: URL(fileURLWithPath: root + file))
    }

    func lines(_ lines: [String], to file: String) throws {
        try write(Array(lines.joined(separator: "\n").utf8), to: file)
    }

    func video(_ name: String, of sample: Int, showing frame: RGBImage? = nil, then next: RGBImage? = nil)
        throws
    {
        let first = frame ?? Self.picture(sample)
        let header =
            "{'descr': '|u1', 'fortran_order': False, 'shape': (2, \(first.height), \(first.width), 3), }\n"
        let start: [UInt8] = [0x93] + "NUMPY".utf8 + [1, 0, UInt8(header.utf8.count), 0]
        let second = next?.pixels ?? [UInt8](repeating: UInt8(truth.count), count: first.pixels.count)
        try write(start + header.utf8 + first.pixels + second, to: name + ".npy")
        truth[root + name + ".npy"] = sample
    }

    /// Writes the images to `in/`, their table to `list.csv`, and the prompts alone to `list.txt`.
    func writeInputs(named name: (Int) -> String = { animals[$0] }) throws {
        for sample in animals.indices {
            try write(PNGWriter.encode(Self.picture(sample)), to: "in/\(name(sample)).png")
        }
        try lines(
            ["image,prompt"] + animals.indices.map { "in/\(name($0)).png,\(prompt($0))" }, to: "list.csv")
        try lines(animals.indices.map(prompt), to: "list.txt")
    }

    func full(_ word: String) -> String { word.replacing("@", with: root) }

    /// - Parameter testSet: makes it a plan of these models instead of `score`.
    func resolve(
        _ words: [String], prompts: String? = nil, images: String? = nil, testSet: String? = nil,
        by choice: SampleMatching.Choice? = nil, command: String? = nil, reference: String? = nil,
        imported: [String] = [], metric: String = "temporal_flickering"
    ) throws -> ResolvedPlan {
        var configuration = RunConfiguration(
            .score(videos: words.map(full), prompts: prompts.map(full), images: images.map(full)))
        if let testSet {
            configuration = RunConfiguration(.generate(testSet: "folder", files: full(testSet)))
            configuration.generators = []
            configuration.importedModels = imported
            configuration.folders = words.map(full)
        }
        configuration.metrics = [reference == nil ? metric : "psnr"]
        configuration.reference = reference.map { [full($0)] } ?? []
        configuration.match = choice
        if let command {
            configuration.request = RecordedCommand(words: command.components(separatedBy: " ").map(full))
        }
        let locator = WeightLocator(environment: [:], home: URL(fileURLWithPath: root))
        return try PlanResolver(
            suites: TestSetRegistry(), locator: locator, store: root + "runs/store.sqlite"
        )
        .resolve(configuration)
    }

    /// The table that a plan offers together with its warning.
    func offeredTable(_ resolved: ResolvedPlan) throws -> String {
        try #require(resolved.plan.findings.wrongStarts != nil)
        return full("@runs/videos-corrected.csv")
    }

    /// The table that a refusal ends with.
    func advisedTable(_ error: TestSetError?) throws -> String {
        let last = try #require(error?.description.split(separator: " ").last)
        try #require(last.hasSuffix(".csv"), "\(error?.description ?? "")")
        return String(last)
    }

    func expectTruth(
        in resolved: ResolvedPlan, hasPrompts: Bool = true, sourceLocation: SourceLocation = #_sourceLocation
    ) {
        let rows = resolved.videoTable.rows
        let samples = rows.map { truth[$0.video.standardizedPath] ?? 0 }
        #expect(rows.count == truth.count, sourceLocation: sourceLocation)
        #expect(
            rows.indices.grouped { rows[$0].sample.group ?? rows[$0].sample.id }
                == rows.indices.grouped { samples[$0] }, sourceLocation: sourceLocation)
        if hasPrompts {
            #expect(rows.map(\.sample.prompt) == samples.map(prompt), sourceLocation: sourceLocation)
        }
        #expect(resolved.plan.findings.wrongStarts == nil, sourceLocation: sourceLocation)
    }
}
