import Foundation
import I2VBenchKit
import Reports

/// Notices when the folders given to `score` were probably meant differently, and says what to type instead.
enum FolderHints {
    /// - Parameter words: the videos as the command line names them.
    static func hint(for content: ReportContent, words: [String]) -> String? {
        guard words.allSatisfy(isFolder) else { return nil }
        if words.count == 1, content.systems.count == 1 { return severalModels(in: words[0], content) }
        return words.count == content.systems.count ? oneModel(in: words, content) : nil
    }

    /// Subfolders are categories of one model. They look like models or checkpoints if they have the same file names, or if
    /// their own names differ only in a number.
    private static func severalModels(in folder: String, _ content: ReportContent) -> String? {
        let paths = Set(content.scores.map(\.video.sample)).map { $0.split(separator: "/", maxSplits: 1) }
        let names = Dictionary(grouping: paths.filter { $0.count == 2 }) { String($0[0]) }
            .mapValues { Set($0.map { $0[1] }) }
        let haveSameNames = names.count > 1 && Set(names.values).count == 1
        let categories = content.suite.categories.map(\.name)
        let areNumbered =
            categories.count > 1 && Set(categories.map { $0.filter { !$0.isNumber } }).count == 1
        let subfolders = (haveSameNames ? Array(names.keys) : areNumbered ? categories : [])
        guard !subfolders.isEmpty, subfolders.allSatisfy({ isFolder("\(folder)/\($0)") }) else { return nil }
        return
            "note: these values pool the \(subfolders.count) subfolders of \(folder) as categories of one model.\n"
            + "      To compare them as models or checkpoints: i2vbench score \(pattern(folder, "*/"))"
    }

    /// Folders without a sample in common may be parts of one model's videos.
    private static func oneModel(in folders: [String], _ content: ReportContent) -> String? {
        let scored = content.scores.filter { $0.value != nil }.map(\.video)
        let models = Dictionary(grouping: scored, by: \.sample).values.map { Set($0.map(\.system)).count }
        guard models.max() == 1 else { return nil }
        let patterns = folders.prefix(2).map { pattern($0, "*" + videoExtension(in: $0)) }
        return "note: the folders have no video in common, and each is scored as a separate model.\n"
            + "      To score them as one model, give the files: i2vbench score "
            + (patterns + (folders.count > 2 ? ["…"] : [])).joined(separator: " ")
    }

    private static func isFolder(_ path: String) -> Bool {
        (try? FileManager.default.contentsOfDirectory(atPath: path)) != nil
    }

    private static func pattern(_ folder: String, _ glob: String) -> String {
        ShellText.quoted(folder) + (folder.hasSuffix("/") ? "" : "/") + glob
    }

    /// Such as `.mp4`; empty if the folder has no video file.
    private static func videoExtension(in folder: String) -> String {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let endings = [".mp4", ".webm", ".mkv", ".mov", ".avi", ".gif"]
        return endings.first { ending in names.contains { $0.hasSuffix(ending) } } ?? ""
    }
}
