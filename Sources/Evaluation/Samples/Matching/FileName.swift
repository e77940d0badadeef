import Files

/// A path split into its folders and its name without the extension, for matching files by name.
package struct FileName {
    private(set) var folders: [String] = []
    /// The name without the extension of a video, an image or a text. If a part of the path is only a seed, it includes one
    /// folder: `seed_7/cat` or `cat/seed_7`.
    private(set) var leaf = ""
    /// Whether an image's path marks it as an input image: `cat_first_frame.png`, `inputs/cat.png`.
    private(set) var isInput = false

    /// - Parameter isPicture: whether to remove the marks of an input image, such as `_first_frame` or the folder `inputs`.
    init(_ path: String, isPicture: Bool = false) {
        let parts = path.utf8.split { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "\\") }
            .map { String(Substring($0)) }.filter { $0 != "." }
        guard let file = parts.last else { return }
        folders = Array(parts.dropLast())
        leaf = Self.withoutEnding(file)
        defer { joinSeed() }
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

/// A name split into its stem and its seed: `cat` and `7` for `cat_seed7`.
struct SeededName: Hashable {
    var stem: String
    /// Digits as they are written; nil for a name without a seed.
    var seed: String?
    /// Whether the number is surely a seed: `cat_seed7`, or `a cat runs-7` as VBench asks for. In `cat-7` it may be another sample's.
    var isCertain = false
    /// Whether a word before the number says that it counts the videos of one prompt, as in `cat_sample0`.
    var isMarked = false

    /// Parses a seed. Seeds have 64 bits, but the numbers of videos only 63, so the top bit is dropped.
    static func number(_ digits: String) -> Int? { UInt64(digits).map { Int($0 & UInt64(Int64.max)) } }

    init(_ name: String) {
        let letters = Array(name.utf8)
        self = Self.spelled(letters) ?? Self.counted(letters) ?? SeededName(stem: name)
    }

    private init(stem: String, seed: String? = nil, isCertain: Bool = false) {
        (self.stem, self.seed, self.isCertain) = (stem, seed, isCertain)
    }

    private static let zero = UInt8(ascii: "0")
    private static func isDigit(_ letter: UInt8) -> Bool { letter &- zero < 10 }
    private static func isMark(_ letter: UInt8) -> Bool {
        letter == UInt8(ascii: "-") || letter == UInt8(ascii: "_") || letter == UInt8(ascii: " ")
    }
    private static func text(_ letters: ArraySlice<UInt8>) -> String {
        String(decoding: letters, as: UTF8.self)
    }
    /// Returns `end`, moved back over the separators (or other bytes that satisfy `isMark`) directly before it.
    private static func end(_ letters: [UInt8], before end: Int, _ isMark: (UInt8) -> Bool = isMark) -> Int {
        var end = end
        while end > 0, isMark(letters[end - 1]) { end -= 1 }
        return end
    }

    private static let word = Array("seed".utf8)

    /// Whether a part of a path says nothing but a seed, such as `seed_7`.
    static func isSeed(_ part: String) -> Bool {
        part.prefix(word.count).lowercased() == "seed" && SeededName("x/\(part)").stem == "x"
    }

    /// The number at the very end of a name, with or without the word `seed`, whatever comes before it.
    static func trailing(_ name: String) -> (stem: String, seed: Int)? {
        let letters = Array(name.utf8)
        let first = end(letters, before: letters.count, isDigit)
        var stem = end(letters, before: first)
        if text(letters[..<stem].suffix(word.count)).lowercased() == "seed" {
            stem = end(letters, before: stem - word.count)
        }
        guard stem > 0, stem < first, isMark(letters[stem]), let seed = number(text(letters[first...])) else {
            return nil
        }
        return (text(letters[..<stem]), seed)
    }

    /// Whether a part of a sample's own name would be taken for a seed, as in `apple_seed_1` or `seed_001`.
    static func isMistakable(_ name: String) -> Bool { spelled(Array("x_\(name)".utf8)) != nil }

    /// Parses names with the word `seed`, such as `cat_seed7` and `cat-seed-7_out`.
    private static func spelled(_ letters: [UInt8]) -> SeededName? {
        guard letters.count > word.count else { return nil }
        for start in 0..<letters.count - word.count where letters[start] | 0x20 == word[0] {
            guard word.indices.allSatisfy({ letters[start + $0] | 0x20 == word[$0] }),
                !text(letters[..<start]).endsInLetter
            else { continue }
            var first = start + word.count
            if isMark(letters[first]) || letters[first] == UInt8(ascii: "=") { first += 1 }
            let seed = letters[first...].prefix(while: isDigit)
            guard !seed.isEmpty else { continue }
            let before = end(letters, before: start) { isMark($0) || "./".utf8.contains($0) }
            let after = letters[seed.endIndex...].drop { before == 0 && $0 == UInt8(ascii: "/") }
            let stem = text(letters[..<before]) + text(after)
            // A seed alone names no sample.
            guard stem.contains(where: { $0.isLetter || $0.isNumber }) else { return nil }
            return SeededName(stem: stem, seed: text(seed), isCertain: true)
        }
        return nil
    }

    private static let signs = ["", "s", "sample", "rep", "repeat", "run", "take", "trial"].map {
        Array($0.utf8)
    }

    /// Parses names that end in a number, such as `cat-1`, `0007_42`, `cat_s42`, `id__7` and `cat_00001_`.
    private static func counted(_ letters: [UInt8]) -> SeededName? {
        let isOpen = letters.last == UInt8(ascii: "_")
        let last = letters.count - (isOpen ? 1 : 0)
        let first = end(letters, before: last, isDigit)
        guard first < last else { return nil }
        for sign in signs where letters[..<first].suffix(sign.count).elementsEqual(sign) {
            let mark = first - sign.count
            let stem = end(letters, before: mark)
            guard stem > 0, stem < mark else { continue }
            // A prompt that was cut off may end in a space.
            let isPrompt =
                letters[..<stem].contains(UInt8(ascii: " "))
                && ["-", " -"].contains(text(letters[stem..<mark]))
            var name = SeededName(
                stem: text(letters[..<stem]), seed: text(letters[first..<last]),
                isCertain: isPrompt && !isOpen && !TimeStamp.ends(text(letters[...])))
            name.isMarked = !sign.isEmpty
            return name
        }
        return nil
    }
}

extension String {
    fileprivate var endsInLetter: Bool { unicodeScalars.last?.properties.isAlphabetic == true }
}

/// A prompt that is a file's name, and the number of the video, as VBench asks for: `a cat on a sofa-0`.
package struct PromptName: Sendable {
    package var prompt: String
    package var index: Int

    /// Returns nil for names of another form, such as `video-01`.
    package init?(_ path: String) {
        let name = FileName(path).leaf
        let seeded = SeededName(name)
        guard seeded.isCertain, let seed = seeded.seed, let index = Int(seed),
            ["\(seeded.stem)-\(index)", "\(seeded.stem) -\(index)"].contains(name)
        else { return nil }
        (prompt, self.index) = (seeded.stem, index)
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
