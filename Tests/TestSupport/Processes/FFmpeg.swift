import Testing

/// The `ffmpeg` command, which makes files as people's programs do. Tests that use it need `Requirement.ffmpeg`.
package enum FFmpeg {
    package static var isInstalled: Bool { Requirement.ffmpeg.works }

    /// - Parameters:
    ///   - before: the options of the input, separated by spaces.
    ///   - options: those of the output.
    package static func convert(_ input: String, before: String = "", _ options: String, to output: String)
        throws
    {
        func words(_ text: String) -> [String] { text.split(separator: " ").map(String.init) }
        let command = ["/usr/bin/env", "ffmpeg", "-v", "error", "-y"] + words(before) + ["-i", input]
        let result = try ChildProcess.run(command + words(options) + [output])
        try #require(result.status == 0, "\(result.errors)")
    }
}
