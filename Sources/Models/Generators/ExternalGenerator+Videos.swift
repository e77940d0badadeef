import Files
import Foundation
import Hashing
import Media
import Records
import Workers

extension ExternalGenerator {
    /// A request for one video.
    package struct Order: Sendable {
        var sample: String
        /// The input image as a PNG file.
        var image: [UInt8]
        var prompt: String
        var negativePrompt: String
        var seed: UInt64
        /// The folder of the `DeliveredVideo`.
        var destination: String

        package init(
            sample: String, image: [UInt8], prompt: String, negativePrompt: String, seed: UInt64,
            destination: String
        ) {
            self.sample = sample
            self.image = image
            self.prompt = prompt
            self.negativePrompt = negativePrompt
            self.seed = seed
            self.destination = destination
        }
    }

    /// What the program reads of a request.
    private struct Line: Encodable {
        var image: String
        var prompt: String
        var negativePrompt: String
        var seed: UInt64
        var seed31: UInt64
        var options: [String: OptionValue]
        var output: String
    }

    /// The frame rate of frames for which a model states none.
    private static let assumedRate = 8.0

    /// Has the process in one slot generate a batch. The videos are not read yet, so the process can go on right away.
    ///
    /// - Parameters:
    ///   - folder: takes the files of the requests while the process works.
    ///   - log: file for the messages of the first slot; the others get its name with their number.
    ///   - check: called several times a second; what it throws ends the process and is the result of unanswered orders.
    /// - Returns: a video, or the reason for none, for each order.
    /// - Throws: errors of writing the requests, which would hit every video.
    package func deliver(
        _ orders: [Order], in slot: Int, folder: String, log: String?, check: () throws -> Void
    ) throws -> [Result<DeliveredVideo, any Error>] {
        let worker = workers[slot]
        if let log {
            worker.log = slot == 0 ? log : "\((log as NSString).deletingPathExtension)-\(slot + 1).log"
        }
        let scratch = try PartialFile(for: "\(folder)/worker\(slot + 1)", isFolder: true)
        defer { withExtendedLifetime(scratch) {} }
        // Scripts may name their own files after these, so no two slots use the same names.
        let lines = orders.enumerated().map { place, order in
            line(for: order, number: slot * batchSize + place, in: scratch.path)
        }
        let requests = zip(orders, lines).map { order, line in
            Worker.Request(sample: order.sample) { try Self.prepare(line, image: order.image) }
        }

        let batch = pool.outputs.begin()
        let (reply, waiting) = pool.send(requests, as: worker, in: slot, check: check)
        let count = Double(max(reply.answers.count, 1))
        let times = GenerationTimes(
            waiting: waiting / count,
            loading: (reply.loading + (reply.includesLoading ? reply.working : 0)) / count,
            generating: reply.includesLoading ? nil : reply.working / count)
        let answered = lines.indices.map { place in
            Result { try answeredFile(place, of: reply, output: lines[place].output, scratch: scratch.path) }
        }
        let files = answered.compactMap { try? $0.get() }
        defer { pool.outputs.end(batch, paths: Set(files.compactMap(\.outsidePath))) }

        return zip(orders, answered).map { order, answered in
            Result {
                let file = try answered.get()
                guard files.count(where: { $0.realPath == file.realPath }) == 1 else {
                    throw WorkerError.sharedOutput(worker: title, path: file.realPath)
                }
                let receipt = DeliveredVideo.Receipt(
                    of: file.path, framesPerSecond: file.answer.fps, times: times, usage: file.answer.usage)
                let doubt = file.outsidePath.map { DeliveredVideo.Doubt(path: $0, batch: batch) }
                return try PartialFile.translating(MediaError.init) {
                    try DeliveredVideo(
                        taking: file.path, scratch: scratch.path, into: order.destination, receipt,
                        doubt: processes.count > 1 ? doubt : nil)
                }
            }
        }
    }

    private func line(for order: Order, number: Int, in folder: String) -> Line {
        Line(
            image: "\(folder)/image\(number).png", prompt: order.prompt, negativePrompt: order.negativePrompt,
            seed: order.seed, seed31: SampleSeed.narrow(order.seed), options: options,
            output: "\(folder)/video\(number)")
    }

    /// Writes the input image, and removes what a failed attempt has left.
    private static func prepare(_ line: Line, image: [UInt8]) throws -> Line {
        for path in files(at: line.output, separators: ".-") {
            try? FileManager.default.removeItem(atPath: path)
        }
        try PartialFile.translating(MediaError.init) { try PartialFile.write(image, to: line.image) }
        return line
    }

    private struct AnsweredFile {
        var answer: Worker.Answer
        var path: String
        var realPath: String
        /// Where the script has written it, if other workers may write there too.
        var outsidePath: String?
    }

    private func answeredFile(_ place: Int, of reply: Worker.Reply, output: String, scratch: String) throws
        -> AnsweredFile
    {
        guard let answer = try reply.answers[place]?.get() else {
            throw reply.failure ?? wrong("an answer", "none")
        }
        guard let path = answer.video ?? Self.files(at: output, separators: ".").first else {
            throw wrong("a video", "none")
        }
        guard PathKind(at: path) != nil else { throw WorkerError.missingVideo(worker: title, path: path) }
        let realPath = DeliveredVideo.resolved(path)
        let isOutside = !realPath.hasPrefix(DeliveredVideo.resolved(scratch) + "/")
        return AnsweredFile(
            answer: answer, path: path, realPath: realPath,
            outsidePath: answer.copiedFrom ?? (isOutside ? realPath : nil))
    }

    /// What lies at the requested place: a folder of frames, or files whose names go on after one of the separators.
    private static func files(at output: String, separators: String) -> [String] {
        let folder = output.parentFolder
        let place = output.fileName
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let own = names.filter { name in
            name == place || separators.contains { name.hasPrefix("\(place)\($0)") }
        }
        return own.sorted().map { "\(folder)/\($0)" }
    }

    private func wrong(_ expected: String, _ found: String) -> WorkerError {
        .wrongVideo(worker: title, expected: expected, found: found)
    }
}

extension ExternalGenerator {
    /// A video that an interrupted command has left, if the present code has made it.
    package func delivery(leftIn folder: String) -> DeliveredVideo? {
        guard let delivered = DeliveredVideo(at: folder) else { return nil }
        guard let usage = delivered.receipt.usage else { return delivered }
        return code.add(usage) == nil ? delivered : nil
    }

    /// Reads the whole video, so that a broken one is told now. May be called from any thread.
    ///
    /// - Parameter keepsFile: whether a video file is passed on as it is. Frames without a container are always passed on as
    ///   frames, and get the encoding of other generators' videos.
    package func read(_ delivered: DeliveredVideo, keepsFile: Bool = true) throws -> GeneratedVideo {
        if let doubt = delivered.doubt, pool.outputs.isShared(doubt.path, besides: doubt.batch) {
            throw WorkerError.sharedOutput(worker: title, path: doubt.path)
        }
        do {
            // The file is deleted in a moment. The command's own digests would keep its bytes and its hash to the end.
            return try FileDigests.$current.withValue(FileDigests()) {
                try decode(delivered, keepsFile: keepsFile)
            }
        } catch let error as MediaError {
            // Where the file was on its way, and what to do with a user's own, help nobody here.
            throw WorkerError.unreadableVideo(worker: title, reason: error.parts.matter)
        }
    }

    private func decode(_ delivered: DeliveredVideo, keepsFile: Bool) throws -> GeneratedVideo {
        let path = delivered.path
        let range = try FloatValues(ofVideoAt: path).map(floats.range)
        let reader =
            try range.map { try VideoReader(path: path, floats: $0.range) } ?? VideoReader(path: path)
        let isKept = keepsFile && MediaPath(path).canStateFrameRate
        var frames: [RGBImage] = []
        while let frame = try reader.next() { if !isKept { frames.append(frame) } }

        let width = reader.properties.width
        let height = reader.properties.height
        if let wanted = description.frames, wanted != reader.frameCount {
            throw wrong("\(wanted) frames", "\(reader.frameCount)")
        }
        if let wanted = description.width, wanted != width { throw wrong("a width of \(wanted)", "\(width)") }
        if let wanted = description.height, wanted != height {
            throw wrong("a height of \(wanted)", "\(height)")
        }

        let ofFile = isKept ? reader.properties.frameRate?.value : nil
        let found = ofFile ?? delivered.receipt.framesPerSecond
        if let wanted = expectedRate, let found, FrameSelection.areDifferent(wanted, found) {
            throw wrong(String(format: "%.4g fps", wanted), String(format: "%.4g", found))
        }
        let stated = found ?? description.fps
        var video = GeneratedVideo(frames: frames, framesPerSecond: stated ?? Self.assumedRate)
        if isKept { video.file = .init(path: path, frames: reader.frameCount, width: width, height: height) }
        if let assumption = range?.assumption { video.assumptions.append(assumption) }
        if stated == nil {
            video.assumptions.append(
                .init(
                    trait: "the model states no frame rate, so 8 fps are assumed",
                    warning:
                        "\(title) states no frame rate, so 8 fps are assumed, and motion metrics depend on that; "
                        + "add fps to its description"))
        }
        return video
    }
}
