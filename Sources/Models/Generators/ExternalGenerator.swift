import Files
import Foundation
import Media
import Synchronization
import Workers

/// Any model as a generator: a program of the user's that makes the videos, in one process or several.
///
/// `docs/custom-models-and-metrics.md` describes what the program reads and writes.
package final class ExternalGenerator: VideoGenerator {
    /// Id of all such generators in the store; settings and names tell them apart.
    package static let id = GeneratorIdentity.customID

    private let workers: [Worker]
    private let description: WorkerDescription
    package let identity: GeneratorIdentity
    package let optionFiles: OptionFiles

    /// - Parameters:
    ///   - program: the program and its options.
    ///   - count: number of processes. Where there are several, each gets a GPU of its own.
    ///   - timeLimit: seconds that one video may take, the first one with loading the model.
    /// - Throws: `WorkerError` for a program that does not start or describe itself, and for options that it does not have.
    package init(_ program: WorkerProgram, count: Int = 1, timeLimit: Double = defaultTimeLimit) throws {
        let first = try Worker(program, timeLimit: timeLimit)
        description = first.description
        workers = [first] + (1..<max(count, 1)).map { _ in Worker(like: first) }
        if count > 1 {
            let visible = ProcessInfo.processInfo.environment["CUDA_VISIBLE_DEVICES"] ?? ""
            let devices = visible.split(separator: ",").map(String.init)
            for (place, worker) in workers.enumerated() {
                worker.environment["CUDA_VISIBLE_DEVICES"] =
                    devices.isEmpty ? "\(place)" : devices[place % devices.count]
            }
        }
        optionFiles = try OptionFiles(of: first)
        var settings = optionFiles.settings
        // An option such as `weights` has the name of a key below, and must not be lost under it.
        for name in GeneratorIdentity.internalCustomKeys {
            let isDefault = first.options[name] == description.options?[name]?.default
            if !isDefault || optionFiles.paths[name] != nil { settings["option \(name)"] = settings[name] }
        }
        settings["program"] = program.sha256
        settings["name"] = description.name
        settings["version"] = description.version?.text
        settings["weights"] = description.weights
        identity = GeneratorIdentity(
            id: Self.id, version: description.protocol, settings: settings, weights: [])
    }

    /// An hour: a video of a large model takes minutes, and the first one waits for its weights.
    package static let defaultTimeLimit = 3600.0

    package var optionNames: [String] { (description.options ?? [:]).keys.sorted() }

    /// The values of all its options, with the defaults.
    package var options: [String: OptionValue] { workers[0].options }

    private var title: String { description.name }

    package var abilities: GeneratorAbilities {
        var abilities = GeneratorAbilities()
        abilities.title = title
        if let frames = description.frames, let width = description.width, let height = description.height,
            let pace = description.fps
        {
            abilities.format = VideoFormat(
                frames: frames, width: width, height: height, framesPerSecond: pace)
        }
        return abilities
    }

    /// Number of requests that keep all processes busy for a while.
    package var videosAtOnce: Int {
        let batch = max(description.batch ?? 1, 1)
        return workers.count == 1 ? batch : 4 * workers.count * batch
    }

    /// Ends the processes, which gives their memory free. The next video starts them again.
    package func rest() { for worker in workers { worker.rest() } }

    package func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        var made: Result<GeneratedVideo, any Error>?
        try withoutActuallyEscaping(progress) { progress in
            let context = GenerationContext(
                folder: FileManager.default.temporaryDirectory.path, check: { try progress(0, 1) },
                progress: progress)
            try generate([request], in: context) { made = $1 }
        }
        guard let made else { preconditionFailure("every request is answered") }
        return try made.get()
    }
}

extension ExternalGenerator {
    /// What the program reads of a request.
    private struct Line: Encodable {
        var image: String
        var prompt: String
        var negativePrompt: String
        var seed: UInt64
        var options: [String: OptionValue]
        var output: String
    }

    /// Requests that a process has worked on, its answers, and the seconds that it took.
    private typealias Answered = ([Int], Result<[Result<Worker.Answer, WorkerError>], any Error>, Double)

    /// Generates videos, shared among the processes. The file of a video lies in the context's folder and is removed after it was
    /// handed on. Several processes write to several logs.
    package func generate(
        _ requests: [GenerationRequest], in context: GenerationContext,
        finished: (Int, Result<GeneratedVideo, any Error>) throws -> Void
    ) throws {
        for folder in [context.folder, context.log?.parentFolder].compactMap(\.self) {
            try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        }
        let scratch = try PartialFile(for: "\(context.folder)/worker", isFolder: true)
        let lines = try requests.enumerated().map { place, request in
            let output = "\(scratch.path)/video\(place)"
            let image = "\(scratch.path)/image\(place).png"
            try PNGWriter.write(request.firstFrame, to: image)
            return Line(
                image: image, prompt: request.prompt, negativePrompt: request.negativePrompt,
                seed: request.seed,
                options: workers[0].options, output: output)
        }
        let size = max(description.batch ?? 1, 1)
        let groups = stride(from: 0, to: lines.count, by: size).map {
            Array($0..<min($0 + size, lines.count))
        }
        let events = Events()
        let left = Mutex(groups[...])
        let busy = Array(workers.prefix(groups.count))
        for (place, worker) in busy.enumerated() {
            if let log = context.log {
                worker.log = place == 0 ? log : "\((log as NSString).deletingPathExtension)-\(place + 1).log"
            }
            Thread.detachNewThread {
                while !events.areStopped, let group = left.withLock({ $0.popFirst() }) {
                    let begin = ContinuousClock.now
                    let answers = Result {
                        try worker.answer(group.map { lines[$0] }, check: events.check)
                    }
                    events.add((group, answers, (.now - begin) / .seconds(1)))
                }
                events.add(nil)
            }
        }
        var (working, failure): (Int, (any Error)?) = (busy.count, nil)
        while working > 0 {
            do {
                if failure == nil { try context.check() }
                for event in events.next() {
                    guard let (group, answers, seconds) = event else {
                        working -= 1
                        continue
                    }
                    guard failure == nil else { continue }
                    for (position, place) in group.enumerated() {
                        let made = Result {
                            var video = try video(answers.get()[position].get(), at: lines[place].output)
                            video.duration = seconds / Double(group.count)
                            video.seconds = [Self.id: video.duration]
                            return video
                        }
                        try finished(place, made)
                    }
                }
            } catch {
                failure = failure ?? error
                events.stop()
            }
        }
        if let failure { throw failure }
    }

    /// What the processes' threads tell the calling one; nil from one that has nothing left to do.
    private final class Events: Sendable {
        private let waiting = Mutex<[Answered?]>([])
        private let signal = DispatchSemaphore(value: 0)
        private let isStopped = Atomic(false)

        var areStopped: Bool { isStopped.load(ordering: .relaxed) }
        func stop() { isStopped.store(true, ordering: .relaxed) }
        func check() throws { if areStopped { throw CancellationError() } }

        func add(_ event: Answered?) {
            waiting.withLock { $0.append(event) }
            signal.signal()
        }

        /// Waits a moment for news.
        func next() -> [Answered?] {
            _ = signal.wait(timeout: .now() + 0.2)
            return waiting.withLock { events in
                defer { events = [] }
                return events
            }
        }
    }

    /// Reads the whole video, so that a broken one is told now.
    private func video(_ answer: Worker.Answer, at output: String) throws -> GeneratedVideo {
        func wrong(_ expected: String, _ found: String) -> WorkerError {
            .wrongVideo(worker: title, expected: expected, found: found)
        }
        guard let path = answer.video ?? Self.file(at: output), FileManager.default.fileExists(atPath: path)
        else {
            throw wrong("a video", answer.video.map { "no file \($0)" } ?? "none")
        }
        let reader: VideoReader
        // Containers are kept as they are. Frames without one get the encoding of other generators' videos.
        let isKept = MediaPath(path).canStateFrameRate
        var frames: [RGBImage] = []
        do {
            reader = try VideoReader(path: path)
            while let frame = try reader.next() { if !isKept { frames.append(frame) } }
        } catch let error as MediaError {
            // Where the file was on its way, and what to do with a user's own, help nobody here.
            throw wrong("a complete video", error.parts.matter)
        }
        let (width, height) = (reader.properties.width, reader.properties.height)
        if let wanted = description.frames, wanted != reader.frameCount {
            throw wrong("\(wanted) frames", "\(reader.frameCount)")
        }
        for (side, wanted, found) in [
            ("width", description.width, width), ("height", description.height, height),
        ] {
            if let wanted, wanted != found { throw wrong("a \(side) of \(wanted)", "\(found)") }
        }
        let pace = answer.fps ?? description.fps ?? 8
        guard isKept else { return GeneratedVideo(frames: frames, framesPerSecond: pace) }
        var video = GeneratedVideo(frames: [], framesPerSecond: reader.properties.frameRate?.value ?? pace)
        video.file = .init(path: path, frames: reader.frameCount, width: width, height: height)
        return video
    }

    /// What lies at the requested place: a folder of frames, or a file with any ending.
    private static func file(at output: String) -> String? {
        let (folder, place) = (output.parentFolder, (output as NSString).lastPathComponent)
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        return names.sorted().first { $0 == place || $0.hasPrefix(place + ".") }.map { "\(folder)/\($0)" }
    }
}
