import Files
import Foundation
import Hashing

/// The folder that `scripts/animate.py` of ConsistI2V writes.
///
/// The videos are `sample/<number>-<prompt>.mp4`, or `<number>-<repetition>-<prompt>.mp4` if a prompt has several. `config.yaml`
/// lists the prompts and input images by that number, and `sample.mp4` shows all videos side by side.
///
/// Source: https://github.com/TIGER-AI-Lab/ConsistI2V
struct ConsistI2VOutput {
    struct Video {
        /// The name without the repetition.
        var name: String
        /// The repetition, counted from 1. It is nil if the prompt has one video.
        var repetition: Int?
        var prompt: String
        /// The input image as the configuration names it: relative to the folder in which the script ran.
        var image: String?
    }

    static let videoFolder = "sample"
    static let configurationName = "config.yaml"

    private let file: String
    private let prompts: [ManifestValue]
    private let images: [ManifestValue]

    /// Returns nil if the file is missing or was not written by that script. Many other programs write a `config.yaml`.
    init?(configuration file: String) {
        guard PathKind(at: file) == .file, case .record(let root)? = try? ManifestDocument(file: file).root,
            case .record(let lists)? = root.field(["prompt_kwargs"])?.value,
            case .list(let prompts)? = lists.field(["prompts"])?.value,
            case .list(let images)? = lists.field(["first_frame_paths"])?.value
        else { return nil }
        self.file = file
        self.prompts = prompts
        self.images = images
    }

    /// Looks up the prompt and the input image of a video.
    ///
    /// - Parameter name: the name of a file in `sample/`, without its extension.
    /// - Returns: nil if the script gave no video this name.
    func video(named name: String) -> Video? {
        let parts = name.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2, let number = Int(parts[0]), let prompt = Self.text(in: prompts, at: number)
        else {
            return nil
        }
        let words = prompt.replacing("/", with: "").split(separator: " ", omittingEmptySubsequences: false)
        let title = words.prefix(10).joined(separator: "-").replacing(":", with: "")
        var video = Video(
            name: "\(number)-\(title)", prompt: prompt, image: Self.text(in: images, at: number))
        if name == video.name { return video }
        guard let repetition = Int(parts[1].prefix { $0 != "-" }), parts[1] == "\(repetition)-\(title)" else {
            return nil
        }
        video.repetition = repetition
        return video
    }

    /// Looks for an image from the working directory and from each folder above the output, one of which the script ran in.
    func path(ofImage image: String) -> String? {
        var candidates: [String] = []
        var folder = file.standardizedPath
        while folder != "/", !image.hasPrefix("/") {
            folder = folder.parentFolder
            candidates.append("\(folder)/\(image)".standardizedPath)
        }
        if let found = (candidates + [image]).first(where: { PathKind(at: $0) == .file }) { return found }
        for path in candidates + [image] { FileDigests.current.see(path) }
        return nil
    }

    private static func text(in values: [ManifestValue], at index: Int) -> String? {
        guard values.indices.contains(index) else { return nil }
        switch values[index] {
        case .text(let text), .literal(let text): return text
        case .null, .list, .record: return nil
        }
    }
}

extension FolderScan {
    /// Gives the videos of ConsistI2V's script their prompts and input images, and leaves out its contact sheets.
    mutating func readConsistI2VOutputs() {
        let byFolder = samples.indices.grouped { samples[$0].video?.parentFolder }
        var videoFolders: Set<String> = []
        for indices in byFolder {
            guard let folder = samples[indices[0]].video?.parentFolder,
                folder.standardizedPath.fileName == ConsistI2VOutput.videoFolder
            else { continue }
            let file = "\(folder.standardizedPath.parentFolder)/\(ConsistI2VOutput.configurationName)"
            guard let output = ConsistI2VOutput(configuration: file),
                describe(indices, by: output, in: folder)
            else {
                continue
            }
            videoFolders.insert(folder)
            used.insert(tree.relative(folder.parentFolder + "/" + ConsistI2VOutput.configurationName))
        }
        guard !videoFolders.isEmpty else { return }
        /// Whether a video is the contact sheet `sample.mp4` next to a folder `sample`.
        func isSheet(_ sample: Sample) -> Bool {
            sample.video.map { videoFolders.contains($0.withoutEnding) } ?? false
        }
        for sheet in samples.filter(isSheet).compactMap(\.video) {
            counts.leaveOut(tree.relative(sheet), .preview)
        }
        samples.removeAll(where: isSheet)
    }

    /// - Returns: whether any of the videos is one of the script's.
    private mutating func describe(_ indices: [Int], by output: ConsistI2VOutput, in folder: String) -> Bool {
        var described = 0
        var missingImages: [String] = []
        for index in indices {
            guard let path = samples[index].video,
                let video = output.video(named: path.fileName.withoutEnding)
            else {
                continue
            }
            described += 1
            // The folder `sample` is no category.
            samples[index].category = FolderLocation(path: tree.relative(folder)).category
            samples[index].prompt = video.prompt
            if let repetition = video.repetition {
                let parent = tree.relative(path).dropLast(path.fileName.count)
                samples[index].id = "\(parent)\(video.name)-seed\(repetition)"
            }
            guard let written = video.image else { continue }
            if let image = output.path(ofImage: written) {
                samples[index].image = image
                samples[index].imageGuess = nil
            } else {
                missingImages.append(written)
            }
        }
        guard described > 0 else { return false }
        counts.note(.routine("prompts and input images are read from the config.yaml of ConsistI2V's script"))
        if let first = missingImages.first {
            counts.note(
                .routine(
                    "\(folder): \(CountText.text(missingImages.count, "input image")) of config.yaml not found, such as "
                        + "\(first); score from the folder in which the script ran"))
        }
        return true
    }
}
