import ArgumentParser
import I2VBenchKit
import Server

/// `i2vbench view`: serves `LiveView`, the web pages that show running experiments.
struct ViewCommand: ExampleCommand, AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "view", abstract: "Watch running experiments in a browser.",
        discussion: """
            Shows the progress and remaining time, the newest videos, the scores so far, failures, \
            comparisons of any two runs, and the reports. It does not change any results. Only the link that it \
            prints, which has a secret, opens the pages. For a sweep on \
            another machine, start `i2vbench view` there and forward the port: ssh -L 8420:localhost:8420 \
            HOST.
            """)

    static let examples = """
        i2vbench demo render --count 1 --out my-videos
        i2vbench score my-videos --weights demo --metrics clipsim
        i2vbench view --stop-after 1
        i2vbench view runs/my-videos --port 0 --stop-after 1
        """

    @Argument(help: .value("folder", "Results folder, or a folder that contains several."))
    var folder = "runs"

    @OptionGroup var server: ServerOptions

    func run() async throws {
        let view = try LiveView(folder: folder)
        try await view.run(server.server) { printNow("open \($0)") }
    }
}
