import Workflows
import Files
import Foundation
import Harness
import Store
import Studies

/// Shows a human evaluation (a study) to its raters.
///
/// Each rater has a secret token, which is part of their link. `run` serves the pages and stores each answer as it arrives.
/// Alternatively, `export` writes the pages for a static web host. Raters then save their answers as a file, and `take` imports
/// it.
package struct StudyServer: Sendable {
    private let store: StudyStore
    private let study: BlindStudy
    private let tokens: [String]
    private let media: URL
    private let files: Set<String>

    /// Answers as the page of a static host saves them.
    private struct SavedAnswers: Decodable {
        var rater: String
        var answers: [StudyAnswer]
    }

    /// - Parameter folder: of the study.
    /// - Throws: `StoreError`.
    package init(folder: URL) throws {
        store = try StudyStore(path: folder.appendingPathComponent(StudyMaker.File.study).path)
        study = try CanonicalJSON.value(BlindStudy.self, store.plan())
        tokens = try store.tokens()
        media = folder.appendingPathComponent(StudyMaker.File.media)
        files = Set(study.clips.map(\.file))
    }

    /// The end of every rater's link.
    package var links: [String] { tokens.map { "?rater=\($0)" } }

    /// - Parameter started: called with the server's address.
    /// - Throws: `ServerError`.
    package func run(_ server: WebServer, started: @escaping @Sendable (String) -> Void) async throws {
        try await server.run(started: started, answer: answer)
    }

    func answer(_ request: WebRequest) throws -> WebResponse {
        let parts = request.path.split(separator: "/", omittingEmptySubsequences: true).map(String.init)
        switch (parts.count, parts.first ?? "index.html") {
        case (0, _), (1, "index.html"): return .html(Bundle.module.text("Pages/study.html"))
        case (1, "study.js"): return .text(Bundle.module.text("Pages/study.js"), type: "text/javascript")
        case (1, "study.css"): return .text(Bundle.module.text("Pages/study.css"), type: "text/css")
        case (2, "media") where files.contains(parts[1]):
            return .file(media.appendingPathComponent(parts[1]), type: "video/mp4")
        case (2, "raters") where parts[1].hasSuffix(".json"):
            guard let rater = tokens.firstIndex(of: String(parts[1].dropLast(5))) else { return .notFound }
            return .json(try CanonicalJSON.text(try pages(of: rater, isServed: true)))
        case (2, "answers"):
            guard let rater = tokens.firstIndex(of: parts[1]), let body = request.body else {
                return .notFound
            }
            guard let answer = try? JSONDecoder().decode(StudyAnswer.self, from: body),
                study.accepts(answer, of: rater)
            else { return .refused(400, "This is not an answer to one of the pages.") }
            try store.save([answer], of: rater)
            return .json("{}")
        default: return .notFound
        }
    }

    /// Returns the JSON for a rater's browser. Nothing in it tells which model made a video.
    ///
    /// - Parameter isServed: whether answers can be sent; else the browser keeps them.
    private func pages(of rater: Int, isServed: Bool) throws -> JSONObject {
        let tasks = study.raters[rater].map { $0.clips.map { study.clips[$0].file } }
        return [
            "form": study.form, "texts": study.words.texts, "questions": study.words.questions,
            "tasks": tasks, "answers": isServed ? try store.answers(of: rater) : [], "isServed": isServed,
        ]
    }

    /// Writes the study as files for any static host.
    ///
    /// - Throws: `RunnerError.unwritable`; `RunnerError.option` for a folder with somebody else's page.
    package func export(to folder: URL) throws {
        var texts: [String: String] = [:]
        for (name, target) in [
            ("study.html", "index.html"), ("study.js", "study.js"), ("study.css", "study.css"),
        ] {
            texts[target] = Bundle.module.text("Pages/\(name)")
        }
        for (rater, token) in tokens.enumerated() {
            texts["raters/\(token).json"] = try CanonicalJSON.text(pages(of: rater, isServed: false))
        }
        let videos = files.map { media.appendingPathComponent($0) }
        do {
            try StudySite(in: folder).replace(with: texts, videos: videos)
        } catch let error as CocoaError {
            throw RunnerError.unwritable(path: folder.path, found: error.systemReason)
        }
    }

    /// Imports the answers from a file that a rater has saved.
    ///
    /// - Returns: the rater's number from 1, and how many answers there were.
    /// - Throws: `RunnerError.option` for a file that does not belong to this study.
    package func take(_ file: String) throws -> (rater: Int, answers: Int) {
        func wrong(_ found: String) -> RunnerError {
            .option(
                file, expected: "an answer file saved from the study’s page", found: found,
                advice: "Ask the rater for the file again.")
        }
        guard let data = FileManager.default.contents(atPath: file) else { throw wrong("no readable file") }
        guard let saved = try? JSONDecoder().decode(SavedAnswers.self, from: data) else {
            throw wrong("a different format")
        }
        guard let rater = tokens.firstIndex(of: saved.rater) else { throw wrong("answers to another study") }
        guard saved.answers.allSatisfy({ study.accepts($0, of: rater) }) else {
            throw wrong("answers that match none of the pages")
        }
        try store.save(saved.answers, of: rater)
        return (rater + 1, saved.answers.count)
    }
}
