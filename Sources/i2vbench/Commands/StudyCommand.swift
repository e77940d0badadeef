import ArgumentParser
import Foundation
import I2VBenchKit
import Server
import Store
import Studies

/// `i2vbench study`: creates a blind user study, serves or exports it, and reports the answers.
struct StudyCommand: ExampleCommand {
    static let configuration = CommandConfiguration(
        commandName: "study", abstract: "Run a human evaluation (blind user study) in a browser.",
        discussion: """
            `study create` builds a study from finished experiments, and `study serve` shows it to raters in a \
            browser. `study report` adds the results to their report, with the correlation between \
            each metric and the ratings.
            """,
        subcommands: [
            Create.self, Serve.self, Export.self, Import.self, Results.self, Questions.self,
        ])

    /// The commands with which the examples of all subcommands begin. They create a study in `runs/two`.
    static let made = """
        i2vbench demo render --count 1 --out ours
        i2vbench demo render --count 1 --frames 8 --out theirs
        i2vbench score ours theirs --weights demo --metrics temporal_flickering --out runs/two
        i2vbench study create runs/two --samples 4 --raters 3
        """

    static let examples = """
        \(made)
        i2vbench study serve runs/two --stop-after 1
        i2vbench study report runs/two
        """

    /// The argument that names a study: its own folder, or that of the run it was made from.
    struct Folder: ParsableArguments {
        @Argument(help: .value("study", "Folder of the study, or of the results that it was made from."))
        var study: String

        func url() throws -> URL {
            func holds(_ folder: URL) -> Bool {
                FileManager.default.fileExists(
                    atPath: folder.appendingPathComponent(StudyMaker.File.study).path)
            }
            let folder = URL(fileURLWithPath: study, isDirectory: true)
            if holds(folder) { return folder }
            if let run = try? RunReference(argument: study)?.open(store: nil),
                let usual = try StoredRun.studies(store: run.store, run: run.id).first
            {
                return usual
            }
            throw RunnerError.option(
                "study", expected: "the folder of a study, or a results folder with one", found: study,
                advice: "Create one with `i2vbench study create RUN`.")
        }
    }
}

extension StudyCommand {
    struct Create: ExampleCommand {
        static let configuration = CommandConfiguration(
            commandName: "create", abstract: "Create a study from the videos of finished experiments.",
            discussion: """
                Samples are drawn evenly from all categories. Every page shows one sample. Its videos get \
                the same size and length, random names, and a different order for each rater. Attention \
                checks are mixed in: a good clip next to corrupted copies, and a repeated page.
                """)

        static let examples = """
            \(made)
            i2vbench study create runs/two --form pairs --samples 4 --raters 3 --out pairs
            """

        @Argument(help: .value("run", RunReference.help))
        var runs: [RunReference]

        @Option(help: .value("a,b", "Models to compare, separated by commas (default: all)."))
        var systems: String?

        @Option(help: "Number of samples.")
        var samples = 60

        @Option(
            help:
                "best: pick all best videos. pairs: pick the better of two. scale: rate each from 1 to 5."
        )
        var form = BlindStudy.Form.best

        @Option(help: "Number of raters, each of whom gets a personal link.")
        var raters = 10

        @Option(help: "Number of raters who see each page (default: 3, or all if there are fewer).")
        var ratings: Int?

        @Option(help: "Attention checks per rater.")
        var checks = 4

        @Option(
            help: .value(
                "folder",
                "Folder of good clips for the attention checks (default: the test set's reference videos, "
                    + "or else videos of the study)."))
        var real: String?

        @Option(
            help: .value(
                "file",
                "YAML file with custom questions and page text, in any language; `study questions` "
                    + "prints a template."))
        var questions: String?

        @Option(help: "Seed for choosing the samples and shuffling pages and videos.")
        var seed: UInt64 = 0

        @Option(
            help: .value("folder", "Folder of the study (default: in the same folder as the database).")
        )
        var out: String?

        @Option(help: .value("file", "SQLite database to use when runs are given by number."))
        var store: String?

        func validate() throws {
            if let ratings, ratings > raters {
                throw ValidationError(
                    "--ratings \(ratings): there are only \(CountText.text(raters, "rater")).")
            }
        }

        func run() throws {
            let found = try runs.map { try $0.open(store: store) }
                .map { (report: try $0.report(), home: $0.home) }
            guard let first = found.first else { return }
            var maker = StudyMaker(words: try StudyWords(form, file: questions))
            maker.form = form
            maker.samples = samples
            maker.raters = raters
            maker.ratings = ratings ?? min(3, raters)
            maker.checks = checks
            maker.seed = seed
            maker.real = real
            maker.variantNames = systems.map(ScoreOptions.list) ?? []
            let folder =
                out.map { URL(fileURLWithPath: $0, isDirectory: true) }
                ?? StoredRun.studyFolder(store: first.report.store, run: first.report.record.id)
            let (study, notes) = try maker.make(found, in: folder)
            notes.forEach { printToStandardError(.routine($0)) }
            let shown = Set(study.clips.filter { $0.variantID != nil }.map(\.sample)).count
            let pages = study.raters.map(\.count)
            let range = Set([pages.min() ?? 0, pages.max() ?? 0]).sorted().map(String.init)
            print(
                "\(study.variantIDs.count) models, \(CountText.text(shown, "sample")), "
                    + "\(CountText.text(pages.count, "rater")), pages per rater: "
                    + "\(range.joined(separator: " to "))")
            print("study: \(folder.relativePath)")
            print("Start it with: i2vbench study serve \(ShellText.quoted(folder.relativePath))")
        }
    }

    struct Serve: ExampleCommand, AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "serve", abstract: "Serve a study to raters and record their answers.",
            discussion: """
                Prints a link for every rater. Raters can stop and resume later. Answers are saved \
                immediately. Ctrl-C stops the server.
                """)

        static let examples = """
            \(made)
            i2vbench study serve runs/two --stop-after 1
            i2vbench study serve runs/two --listen 0.0.0.0 --port 0 --stop-after 1
            """

        @OptionGroup var folder: Folder
        @OptionGroup var server: ServerOptions

        func run() async throws {
            let study = try StudyServer(folder: try folder.url())
            try await study.run(server.server) { address in
                for (number, link) in study.links.enumerated() {
                    printNow("rater \(number + 1): \(address)/\(link)")
                }
            }
        }
    }

    struct Export: ExampleCommand {
        static let configuration = CommandConfiguration(
            commandName: "export", abstract: "Write a study as files for any static web host.",
            discussion: """
                Prints every rater's link, relative to the uploaded folder. At the end, raters save their answers \
                as a file and send it to you; `study import` reads it.
                """)

        static let examples = """
            \(made)
            i2vbench study export runs/two --out site
            i2vbench study export runs/two --out public_html/study
            """

        @OptionGroup var folder: Folder

        @Option(help: .value("folder", "Folder to upload."))
        var out: String

        func run() throws {
            let study = try StudyServer(folder: try folder.url())
            try study.export(to: URL(fileURLWithPath: out, isDirectory: true))
            for (number, link) in study.links.enumerated() {
                print("rater \(number + 1): index.html\(link)")
            }
        }
    }

    struct Import: ExampleCommand {
        static let configuration = CommandConfiguration(
            commandName: "import", abstract: "Import the answer files of an exported study.")

        static let examples = """
            \(made)
            i2vbench study export runs/two --out site
            rater=$(ls site/raters | head -n 1 | cut -d . -f 1)
            echo "{\\"rater\\": \\"$rater\\", \\"answers\\": []}" > answers.json
            i2vbench study import runs/two answers.json
            i2vbench study import runs/two answers*.json
            """

        @OptionGroup var folder: Folder

        @Argument(help: .value("file", "Files that raters sent."))
        var files: [String]

        func run() throws {
            let study = try StudyServer(folder: try folder.url())
            for file in files {
                let found = try study.take(file)
                print("\(file): rater \(found.rater), \(CountText.text(found.answers, "answer"))")
            }
        }
    }

    struct Questions: ExampleCommand {
        static let configuration = CommandConfiguration(
            commandName: "questions",
            abstract: "Print the questions and page text as YAML, to edit or translate.")

        static let examples = """
            i2vbench study questions > questions.yaml
            i2vbench study questions --form scale
            """

        @Option(help: "Question type: best, pairs or scale.")
        var form = BlindStudy.Form.best

        func run() { print(StudyWords.template(form), terminator: "") }
    }
}

extension BlindStudy.Form: ExpressibleByArgument {}

/// The options of the commands that start a web server: `view` and `study serve`.
struct ServerOptions: ParsableArguments {
    @Option(help: "IP address to listen on; 0.0.0.0 allows connections from other machines.")
    var listen = "127.0.0.1"

    @Option(help: "Port to listen on; 0 picks a free one (default: 8420, or the next one that is free).")
    var port: UInt16?

    @Option(help: .value("seconds", "Stop after this time (default: run until Ctrl-C)."))
    var stopAfter: Double?

    var server: WebServer {
        var server = WebServer()
        server.address = listen
        server.port = port ?? server.port
        server.triesNextPorts = port == nil
        server.lifetime = stopAfter
        return server
    }
}

/// Prints a line without buffering, so that other programs can read it while the process goes on.
func printNow(_ line: String) { FileHandle.standardOutput.write(Data((line + "\n").utf8)) }
