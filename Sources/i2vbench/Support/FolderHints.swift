import Benchmarks
import Files
import Foundation
import I2VBenchKit
import Reports

/// Notices when the folders given to `score` were probably meant differently, and says what to type instead.
///
/// `score` takes each argument as a model, and its subfolders as categories. Hints cover four likely mistakes:
///
/// - `score out/`, where `out/A` and `out/B` are models;
/// - `score cats/ dogs/`, where both are parts of one model's videos;
/// - `score 1/ 2/ 3/`, where each folder is a sample with files such as `ours.mp4` and `baseline.mp4`;
/// - `score cfg1/ cfg4/ cfg7/`, where the numbers are values of a setting.
enum FolderHints {
    /// Returns the hint, or nil if the folders seem to be meant as they were scored.
    ///
    /// - Parameter words: the videos as the command line names them.
    static func hint(for report: Report, words: [String]) -> String? {
        let content = report.content
        guard words.allSatisfy(isFolder) else { return nil }
        if words.count == 1, content.variants.count == 1 { return severalModels(in: words[0], content) }
        let isEachAModel = words.count == content.variants.count
        if isEachAModel, let hint = oneModel(in: words, content) { return hint }

        let parents = Set(words.map(\.parentFolder))
        let files = Set(content.scores.map(\.video.sample))
        if isEachAModel, parents.count == 1, areSamples(words.map(\.fileName), holding: files) {
            return "each folder was scored as a model.\n"
                + samplesAdvice(words[0].parentFolder, words[0])
        }
        guard content.variants.count > 1, report.design.factors.isEmpty,
            let pattern = PatternSuggestion(words)
        else { return nil }
        return "the folders were scored as separate models, under their own names.\n"
            + "      To make \(pattern.factors.joined(separator: " and ")) \(pattern.factors.count == 1 ? "a factor" : "factors"): "
            + "i2vbench score \(ShellText.quoted(pattern.text))"
    }

    /// Subfolders are categories of one model. They look like models, checkpoints or samples if they have the same file names, or
    /// if their own names differ only in a number.
    private static func severalModels(in folder: String, _ content: ReportContent) -> String? {
        let paths = Set(content.scores.map(\.video.sample)).map { $0.split(separator: "/", maxSplits: 1) }
        let names = Dictionary(grouping: paths.filter { $0.count == 2 }) { String($0[0]) }
            .mapValues { Set($0.map { String($0[1]) }) }
        let haveSameNames = names.count > 1 && Set(names.values).count == 1
        let categories = content.testSet.categories.map(\.name)
        let areNumbered =
            categories.count > 1 && Set(categories.map { $0.filter { !$0.isNumber } }).count == 1
        guard haveSameNames || areNumbered else { return nil }
        let subfolders = haveSameNames ? names.keys.sorted() : categories
        guard !subfolders.isEmpty, subfolders.allSatisfy({ isFolder("\(folder)/\($0)") }) else { return nil }

        let note =
            "these values pool the \(subfolders.count) subfolders of \(folder) as categories of one model.\n"
        if haveSameNames, areSamples(subfolders, holding: names[subfolders[0]] ?? []) {
            return note + samplesAdvice(folder, "\(folder)/\(subfolders[0])")
        }
        return note
            + "      To compare them as models or checkpoints: i2vbench score \(pattern(folder, "*/"))"
    }

    /// Whether each folder seems to be a sample that holds one video of each model, as on the web page of a paper.
    ///
    /// That is so if the files have names such as `ours.mp4`, or if the folders are numbered 1, 2, 3, … and outnumber the files.
    private static func areSamples(_ folders: [String], holding files: Set<String>) -> Bool {
        guard files.count > 1, !files.contains(where: { $0.contains("/") }) else { return false }
        func namesModel(_ name: String) -> Bool {
            name.lowercased().split { !$0.isLetter }.contains {
                ["ours", "baseline", "full", "wo"].contains($0)
            }
        }
        if folders.contains(where: namesModel) { return false }
        if files.contains(where: namesModel) { return true }
        let numbers = folders.compactMap { Int($0) }
        let areNumberedInSequence =
            numbers.count == folders.count && numbers.allSatisfy { $0 <= numbers.count }
        return areNumberedInSequence && folders.count > files.count
    }

    private static func samplesAdvice(_ parent: String, _ example: String) -> String {
        let root = parent.isEmpty || parent.hasSuffix("/") ? parent : parent + "/"
        return "      If the folders are samples and their files are models: i2vbench score "
            + ShellText.quoted(root + "{sample}/{model}" + videoExtension(in: example))
    }

    /// Returns a hint if the folders have no sample in common, because they may be parts of one model's videos.
    private static func oneModel(in folders: [String], _ content: ReportContent) -> String? {
        let present = content.scores.filter { $0.cause?.isAbsence != true }.map(\.video)
        let models = Dictionary(grouping: present, by: \.sample).values.map { Set($0.map(\.variantID)).count }
        guard models.max() == 1 else { return nil }
        let patterns = folders.prefix(2).map { pattern($0, "*" + videoExtension(in: $0)) }
        return "the folders have no video in common, and each is scored as a separate model.\n"
            + "      To score them as one model, give the files: i2vbench score "
            + (patterns + (folders.count > 2 ? ["…"] : [])).joined(separator: " ")
    }

    private static func isFolder(_ path: String) -> Bool {
        (try? FileManager.default.contentsOfDirectory(atPath: path)) != nil
    }

    private static func pattern(_ folder: String, _ glob: String) -> String {
        ShellText.quoted(folder) + (folder.hasSuffix("/") ? "" : "/") + glob
    }

    /// Returns the extension of a folder's videos, such as `.mp4`, or an empty text if it has none.
    private static func videoExtension(in folder: String) -> String {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
        let endings = [".mp4", ".webm", ".mkv", ".mov", ".avi", ".gif", ".npy"]
        return endings.first { ending in names.contains { $0.hasSuffix(ending) } } ?? ""
    }
}
