import Files

/// A path split into its folders and its name without the extension, for matching files by name.
///
/// For example, `out/pets/cat.mp4` has the folders `out` and `pets`, and the *leaf* `cat`. Read as an image,
/// `inputs/cat_first_frame.png` has the same leaf, so the two can be matched.
package struct FileName {
    private(set) var folders: [String] = []
    /// The name without the extension of a video, an image or a text. If a part of the path is only a seed, it includes one
    /// folder: `seed_7/cat` or `cat/seed_7`.
    private(set) var leaf = ""
    /// Whether an image's path marks it as an input image: `cat_first_frame.png`, `inputs/cat.png`.
    private(set) var isInput = false

    /// - Parameter isPicture: whether to remove the marks of an input image, such as `_first_frame` or the folder `inputs`.
    /// - Parameter sampleNames: names that look like seeds, but are known to be those of samples.
    init(_ path: String, isPicture: Bool = false, sampleNames: Set<String> = []) {
        let parts = path.utf8.split { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "\\") }
            .map { String(Substring($0)) }.filter { $0 != "." }
        guard let file = parts.last else { return }
        folders = Array(parts.dropLast())
        leaf = Self.withoutEnding(file)
        defer { if !sampleNames.contains(leaf) { joinSeed() } }
        guard isPicture else { return }
        let (plain, depth) = (leaf, folders.count)
        leaf = Self.withoutFrame(leaf)
        folders.removeAll { Self.inputFolders.contains($0.lowercased()) }
        isInput = leaf != plain || folders.count < depth
    }

    /// A sample's id without its seed.
    package static func withoutSeed(_ id: String) -> String {
        var name = FileName("")
        name.folders = id.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
        name.leaf = name.folders.popLast() ?? ""
        name.joinSeed()
        return (name.folders + [SeededName(name.leaf).stem]).joined(separator: "/")
    }

    /// Joins a folder to `leaf` if the seed is a part of the path by itself, such as `seed_7`. Other names stay as they are.
    private mutating func joinSeed() {
        guard let index = (folders + [leaf]).lastIndex(where: SeededName.isSeed), !folders.isEmpty,
            index == folders.count || !SeededName(leaf).isCertain
        else { return }
        leaf = "\(folders.remove(at: min(index, folders.count - 1)))/\(leaf)"
    }

    /// The name without the `-audio` that ComfyUI adds to the copy with sound.
    var stem: String {
        leaf.utf8.count > 6 && leaf.hasSuffix("-audio") ? String(leaf.dropLast(6)) : leaf
    }

    /// Endings of videos, arrays of videos included.
    package static let videoEndings: Set<String> = [
        "mp4", "m4v", "mov", "mkv", "webm", "avi", "mpg", "mpeg", "ts", "m2ts", "mts", "wmv", "flv", "ogv",
        "3gp", "3g2", "y4m", "mxf", "m2v", "asf", "vob", "f4v", "divx", "nut", "h264", "h265", "hevc", "ivf",
        "obu", "qt", "rm", "rmvb", "dv", "wtv", "mpe", "m1v", "npy", "npz",
    ]
    private static let otherEndings: Set<String> = [
        "png", "apng", "jpg", "jpeg", "webp", "bmp", "tif", "tiff", "ppm", "pgm", "pnm", "gif", "avif",
        "heic",
        "jp2", "jxl", "txt",
    ]

    /// The usual names of folders with input images.
    package static let inputFolders: Set<String> = [
        "images", "first_frame", "first_frames", "input", "inputs", "input_image", "input_images",
        "condition", "conditions", "conditioning",
    ]

    private static func isEnding(_ text: some StringProtocol) -> Bool {
        let ending = text.lowercased()
        return videoEndings.contains(ending) || otherEndings.contains(ending)
    }

    private static func withoutEnding(_ file: String) -> String {
        guard let dot = file.lastIndex(of: "."), dot > file.startIndex,
            isEnding(file[file.index(after: dot)...])
        else { return file }
        return String(file[..<dot])
    }

    /// Removes the mark of a first frame: `cat_first_frame` and `cat.mp4_00` both become `cat`.
    private static func withoutFrame(_ name: String) -> String {
        let lower = name.lowercased()
        for end in ["first_frame", "first-frame", "first frame", "firstframe"]
        where lower.hasSuffix(end) && lower.count == name.count {
            let rest = name.dropLast(end.count)
            if rest.count > 1, let mark = rest.last, "-_ ".contains(mark) { return String(rest.dropLast()) }
        }
        guard let mark = name.lastIndex(of: "_"), let dot = name[..<mark].lastIndex(of: "."),
            dot > name.startIndex, mark < name.index(before: name.endIndex),
            name[name.index(after: mark)...].allSatisfy({ $0 == "0" }),
            isEnding(name[name.index(after: dot)..<mark])
        else { return name }
        return String(name[..<dot])
    }
}

extension Sample {
    /// The two names under which other files may refer to this sample: its id, and the path of its file.
    package var matchingNames: [SampleMatching.Name] {
        let file = file ?? reference?.withoutRange ?? id
        // Names in two Unicode forms were told apart by a number behind the path.
        if id.hasPrefix(file) { return [.init(file), .init(file)] }
        let name = file.fileName
        let ending = name.lastIndex(of: ".").flatMap { $0 > name.startIndex ? name[$0...] : nil } ?? ""
        let isFile = "/\(file.dropLast(ending.count))".hasSuffix("/\(id)")
        return [.init(isFile ? id + ending : id), .init(file)]
    }
}
