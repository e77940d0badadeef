import Files
import Foundation
import Hashing
import Media
import Records
import Synchronization
import Workers

/// A program of the user's as a metric: it gets the video, the input image and the prompt, and answers a number.
///
/// Range: as the program tells. Differs: values are the program's own; the store keeps them with its hash and options.
package final class CustomMetric: Metric {
    package let descriptor: MetricDescriptor
    /// What values depend on, as weights do for other metrics.
    package let component: NetworkWeights
    package let code: ProgramCode
    private let worker: Worker
    private let streak = Mutex(Streak())

    /// The failures since the last score. A video that has failed before does not count, so a repeated command gets past it.
    private struct Streak {
        var crashes = 0
        var errors = 0
        var hasScored = false
        /// Why it cannot go on in this command.
        var change: WorkerError?

        var isGivenUp: Bool { crashes >= (hasScored ? 20 : 5) }
        /// Many errors in a row are rather the videos' fault, and loading a model for each would take hours.
        var isWorthRestart: Bool { errors < 20 || errors % 20 == 0 }
    }

    /// - Parameters:
    ///   - name: what chooses the judge on the command line.
    ///   - timeLimit: seconds that the program may be silent while it scores a video.
    /// - Throws: `WorkerError` for a program that does not start or describe itself as a judge.
    package init(_ program: WorkerProgram, named name: String, timeLimit: Double, history: ProgramHistory)
        throws
    {
        worker = try Worker(program, timeLimit: timeLimit, history: history)
        let about = worker.description
        func wrong(_ expected: String, _ found: String) -> WorkerError {
            .unusable(path: program.path, expected: expected, found: found, advice: "")
        }
        let ends = about.range ?? [-.greatestFiniteMagnitude, .greatestFiniteMagnitude]
        guard ends.count == 2, ends[0] < ends[1] else {
            throw wrong("a range of two numbers", "\(ends)")
        }
        guard let direction = Direction(rawValue: about.direction ?? "higher") else {
            throw wrong("a direction: higher, lower or neither", about.direction ?? "")
        }
        let inputs = try (about.needs ?? []).map { need in
            guard let input = ["prompt": MetricInput.prompt, "image": .firstFrame][need] else {
                throw wrong("needs: prompt or image", need)
            }
            return input
        }
        guard let family = MetricFamily(rawValue: about.family ?? "realism") else {
            throw wrong(
                "a family: \(MetricFamily.allCases.map(\.rawValue).joined(separator: ", "))",
                about.family ?? "")
        }
        guard Self.id(about.name) != Self.id("") else {
            throw wrong("a name with letters or digits", "“\(about.name)”")
        }
        var descriptor = MetricDescriptor(
            id: Self.id(about.name), version: about.protocol, family: family,
            title: "\(about.name) (external)",
            unit: about.unit ?? "1", range: ends[0]...ends[1], direction: direction, inputs: inputs,
            features: [],
            source: "an external program: \(program.name)", scale: 1, decimals: 2)
        descriptor.info = descriptor.info.withRegisteredTraits
        code = try history.code(of: worker) { [worker] in Self.settings(of: worker, options: $0) }
        worker.code = code
        let options = ProgramHistory.Settings(code.settings).metricOptions
        component = Self.component(of: worker, revision: code.revision, options: options)
        descriptor.info.program = name
        self.descriptor = descriptor
    }

    private static func settings(of worker: Worker, options: [String: String]) -> ProgramHistory.Settings {
        let about = worker.description
        var settings = ProgramHistory.Settings(["name": about.name])
        settings.values["metric"] = id(about.name)
        settings.values["version"] = about.version?.text
        settings.values["weights"] = about.weights
        for (name, value) in options {
            settings.values[ProgramHistory.Settings.optionPrefix + name] = value
            if worker.options[name] == about.defaultValue(of: name) {
                settings.defaults.insert(ProgramHistory.Settings.optionPrefix + name)
            }
        }
        return settings
    }

    private static func component(of worker: Worker, revision: String, options: [String: String])
        -> NetworkWeights
    {
        let program = worker.program
        let about = worker.description
        return NetworkWeights(
            extractor: program.name, version: about.protocol,
            weights: WeightIdentity(
                provenance: .custom, name: about.weights ?? program.name,
                sha256: about.hash(revision: revision, options: options)))
    }

    /// The warnings in the script's own words.
    package var scriptWarnings: [String] { worker.description.namedWarnings }

    /// `Motion quality` as `motion_quality@external`.
    package static func id(_ name: String) -> String {
        let words = name.lowercased().split { !$0.isLetter && !$0.isNumber }
        return words.joined(separator: "_") + MetricInfo.externalSuffix
    }

    /// Refuses another judge of the same name, whose values nobody could tell from this one's.
    package func tell(from other: any Metric) throws {
        guard let other = other as? CustomMetric, other.component != component else { return }
        throw WorkerError.unusable(
            path: worker.program.path, expected: "a name that no other judge has",
            found: "“\(worker.description.name)” like \(other.worker.program.name)",
            advice: "Change `name` in one of them.")
    }

    /// Ends the program, which gives its memory free. The next video starts it again.
    package func rest() { worker.rest() }

    private struct Line: Encodable {
        var video: String
        var pictures: [String]?
        var image: String?
        var prompt: String?
        var options: [String: OptionValue]
    }

    /// - Parameters:
    ///   - video: path of the file.
    ///   - image: the input image, if there is one.
    ///   - folder: holds pictures on their way; the program's messages stay in `logs` beside it.
    ///   - hasFailedBefore: whether an earlier command got no score for this video.
    ///   - check: called several times a second; what it throws ends the program.
    /// - Throws: `WorkerError` without a number in the range.
    package func score(
        video: String, image: RGBImage?, prompt: String?, folder: String, hasFailedBefore: Bool,
        check: () throws -> Void
    ) throws -> VideoScore {
        let streak = streak.withLock { $0 }
        if let change = streak.change { throw change }
        guard !streak.isGivenUp else {
            throw WorkerError.givenUp(worker: worker.description.name, failures: streak.crashes)
        }
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let scratch = try PartialFile(for: "\(folder)/judge", isFolder: true)
        var line = Line(video: MediaPath(video).path(withRange: nil), prompt: prompt, options: worker.options)
        if let image {
            let path = "\(scratch.path)/image.png"
            try PNGWriter.write(image, to: path)
            line.image = path
        }
        if let count = worker.description.pictures {
            line.pictures = try Self.pictures(of: video, count: count, in: scratch.path)
        }
        worker.log = "\(folder)/\(worker.program.name).log"
        var request = Worker.Request(sample: video) { [line] in line }
        request.isWorthRestart = streak.isWorthRestart
        defer { withExtendedLifetime(scratch) {} }
        let answer = try ask(request, isKnownToFail: hasFailedBefore, check)
        let (name, range) = (worker.description.name, descriptor.range)
        guard let value = answer.value else {
            throw WorkerError.wrongValue(worker: name, expected: "a number as “value”", found: "none")
        }
        guard value.isFinite, range.contains(value) else {
            throw WorkerError.wrongValue(
                worker: name, expected: "\(range.lowerBound) to \(range.upperBound)", found: "\(value)")
        }
        return VideoScore(value: value, parts: answer.parts)
    }

    private func ask(_ request: Worker.Request, isKnownToFail: Bool, _ check: () throws -> Void) throws
        -> Worker.Answer
    {
        do {
            let answer = try worker.answer(request, check: check)
            streak.withLock { $0 = Streak(hasScored: true) }
            return answer
        } catch let error as WorkerError {
            streak.withLock { streak in
                switch error {
                case .changed: streak.change = error
                case .refused: streak.errors += 1
                default: if !isKnownToFail { streak.crashes += 1 }
                }
            }
            throw error
        }
    }

    /// Writes frames, evenly spaced and with the first and the last, as PNG files.
    private static func pictures(of video: String, count: Int, in folder: String) throws -> [String] {
        // In two passes, so that a long video is never in memory as a whole.
        let counter = try VideoReader(path: video)
        while try counter.next() != nil {}
        let total = counter.frameCount
        let count = min(max(count, 1), total)
        let chosen = Set((0..<count).map { count == 1 ? 0 : $0 * (total - 1) / (count - 1) })
        let reader = try VideoReader(path: video)
        var paths: [String] = []
        while let frame = try reader.next() {
            guard chosen.contains(reader.frameCount - 1) else { continue }
            paths.append("\(folder)/frame\(paths.count).png")
            try PNGWriter.write(frame, to: paths[paths.count - 1])
        }
        return paths
    }
}
