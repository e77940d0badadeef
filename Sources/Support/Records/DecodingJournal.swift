/// A crash while a file was decoded.
package struct DecoderCrash: Sendable, Hashable {
    /// The signal that ended the process; nil if it was killed from outside, for example because memory ran out, or
    /// if it was decoding other files as well.
    package var signal: Int32?
    /// Version of the program.
    package var code: String

    package init(signal: Int32?, code: String) {
        self.signal = signal
        self.code = code
    }
}

/// Records which files are being decoded, so that the next process knows the one that caused a crash.
package protocol DecodingJournal: Sendable {
    /// The crashes of earlier processes, by the SHA-256 of the file.
    var crashes: [String: DecoderCrash] { get }

    /// Lists a file for as long as `body` decodes it.
    func noting<Result>(content: String, code: String, _ body: () throws -> Result) throws -> Result
}
