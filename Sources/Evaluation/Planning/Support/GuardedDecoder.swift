import Benchmarks
import Foundation
import Media

/// Decodes files, but skips those that crashed an earlier process.
///
/// Each file is recorded in a journal next to the database before it is decoded, so the next process knows what caused a crash.
package struct GuardedDecoder {
    private let log: any DecodingJournal
    /// The version of i2vbench. A file that crashed another version is tried again.
    private let code: String

    private var crashes: [String: DecoderCrash] { log.crashes }

    package init(log: any DecodingJournal, code: String = I2VBenchVersion.text) {
        self.log = log
        self.code = code
    }

    /// Runs `body`, which decodes a file, while the journal lists that file.
    ///
    /// - Parameters:
    ///   - content: SHA-256 of the file; nil where it has none.
    ///   - pair: identifies the file together with another that `body` decodes. A crash is then laid to the pair.
    /// - Throws: that the file crashed the program before, and what `body` throws.
    package func decode<Result>(
        _ path: String, content: String?, pair: String? = nil, _ body: () throws -> Result
    )
        throws -> Result
    {
        guard let content else { return try body() }
        try check(path, content: content)
        return try log.noting(content: pair ?? content, code: code, body)
    }

    /// Throws if the file has crashed this version of i2vbench before.
    package func check(_ path: String, content: String) throws {
        guard let crash = crashes[content], let signal = crash.signal, crash.code == code else { return }
        throw Reason.about(path, .crashed(signal: String(cString: strsignal(signal))))
    }

    /// The image that a sample's video begins with: a file, or cut out of a video.
    package func firstFrame(of sample: Sample, in testSet: any TestSet) throws -> RGBImage {
        let video = sample.reference ?? sample.video
        let content = try? sample.image.map(FileHash.ofImage) ?? video.map(FileHash.of)
        return try decode(sample.image ?? video ?? sample.id, content: content) {
            try testSet.firstFrame(of: sample)
        }
    }

    /// Returns the sample's input image after checking that it still has the hash under which results are stored.
    ///
    /// - Parameter hash: what the plan has for it; nil for an image that could not be read then.
    /// - Throws: a `Reason` if it is another image by now.
    package func firstFrame(of sample: Sample, in testSet: any TestSet, hash: String?) throws -> RGBImage {
        let image = try firstFrame(of: sample, in: testSet)
        let found = sample.image.map(FileHash.identifying(imageAt:)) ?? image.contentHash
        guard found == hash else {
            throw Reason.about(
                sample.image ?? sample.id,
                .other("the input image has changed since this command began; run the command again"))
        }
        return image
    }

    /// Whether a process was killed from outside while it decoded the file, as for want of memory.
    package func hasKilled(_ content: String) -> Bool { crashes[content].map { $0.signal == nil } ?? false }

    /// Divides videos into rounds. Those during which a process was killed come last and one at a time, so that a video that
    /// needs too much memory does not block the others.
    ///
    /// - Parameter contents: returns the hashes under which a video is decoded. It is called only if a process was killed.
    package func rounds<Video>(of videos: [Video], in lanes: Int, contents: (Video) throws -> [String?])
        rethrows
        -> [(videos: [Video], lanes: Int)]
    {
        let wasAnyKilled = crashes.keys.contains(where: hasKilled)
        let groups = try Dictionary(grouping: videos) {
            try wasAnyKilled && contents($0).compactMap(\.self).contains(where: hasKilled)
        }
        return [(groups[false], lanes), (groups[true], 1)].compactMap { group, lanes in
            group.map { ($0, min(lanes, $0.count)) }
        }
    }
}
