import Files
import Foundation
import Hashing
import Tensor

/// Which pictures of a folder are the frames of a video.
package enum FrameNames {
    /// Numbered pictures, without their masks and the few others that lie beside them, such as `thumb.png`.
    package static func split(_ names: [String]) -> (frames: [String], others: [String]) {
        let stems = names.map { ($0 as NSString).deletingPathExtension }
        let derived = derived(from: stems)
        let own = zip(names, stems).filter { !derived.contains($1) }
        let patterns = Dictionary(grouping: own) { pattern($0.1) }.filter { $0.key.contains("#") }
        let most = patterns.max { ($0.value.count, $1.key) < ($1.value.count, $0.key) }
        guard let most, most.value.count >= 5 * (own.count - most.value.count) else {
            return (own.map(\.0), names.filter { name in !own.contains { $0.0 == name } })
        }
        let frames = Set(most.value.map(\.0))
        return (names.filter(frames.contains), names.filter { !frames.contains($0) })
    }

    /// Which names are those of masks, depth maps and the like of others: `clip_mask` beside `clip`.
    package static func derived(from stems: [String]) -> Set<String> {
        let kinds = [
            "mask", "masks", "depth", "flow", "seg", "segmentation", "alpha", "matte", "normal", "edges",
        ]
        let all = Set(stems)
        return all.filter { stem in
            guard let mark = stem.lastIndex(where: { "_-.".contains($0) }) else { return false }
            return kinds.contains(stem[stem.index(after: mark)...].lowercased())
                && ["", "_rgb", "_color", "_image", "_frame"].contains { all.contains(stem[..<mark] + $0) }
        }
    }

    /// Frames that are called by their times, such as `0.125.png` and `0.5.png`, in this order; nil for other names.
    static func byTime(_ names: [String]) -> [String]? {
        // Made once: an expression takes longer to build than to match.
        let time = #/(.*?)([0-9]+\.([0-9]+))/#
        let times = names.compactMap {
            name -> (prefix: Substring, digits: Substring, time: Double, name: String)? in
            let stem = (name as NSString).deletingPathExtension
            guard let match = stem.wholeMatch(of: time), let seconds = Double(match.2) else { return nil }
            return (match.1, match.3, seconds, name)
        }.sorted { $0.time < $1.time }
        // What follows the point in versions 1.9 and 1.10 is a number of its own.
        let areVersions =
            Set(times.map(\.digits.count)).count > 1
            && times.contains { $0.digits.count > 1 && $0.digits.hasSuffix("0") }
        let steps = zip(times.dropFirst(), times).map { $0.time - $1.time }
        guard times.count == names.count, !areVersions, Set(times.map(\.prefix)).count == 1,
            let shortest = steps.min(), shortest > 0, steps.allSatisfy({ $0 < 2 * shortest })
        else { return nil }
        return times.map(\.name)
    }

    /// The last number of every name that has one, sorted.
    package static func numbers(_ names: [String]) -> [Int] {
        names.compactMap { name -> Int? in
            let digits = (name as NSString).deletingPathExtension.reversed()
                .drop { !("0"..."9").contains($0) }.prefix { ("0"..."9").contains($0) }
            return Int(String(digits.reversed()))
        }.sorted()
    }

    /// The numbers around the first gap in frames that otherwise follow each other in one step.
    static func gap(_ names: [String]) -> (before: Int, after: Int)? {
        let numbers = numbers(names)
        let steps = zip(numbers.dropFirst(), numbers).map { $0 - $1 }
        guard steps.count > 2, let usual = steps.min(), usual > 0,
            let place = steps.firstIndex(where: { $0 > usual }),
            2 * steps.count(where: { $0 == usual }) > steps.count
        else { return nil }
        return (numbers[place], numbers[place + 1])
    }

    /// Whether names differ in their numbers alone.
    package static func areNumbered(_ names: [String]) -> Bool {
        let patterns = Set(names.map(pattern))
        return patterns.count == 1 && patterns.first?.contains("#") == true
    }

    /// A name with `#` for every number.
    private static func pattern(_ name: String) -> String {
        var pattern = ""
        for character in name {
            let isDigit = ("0"..."9").contains(character)
            if !isDigit { pattern.append(character) } else if pattern.last != "#" { pattern.append("#") }
        }
        return pattern
    }
}

/// A folder of image files, one frame each, in natural order of their names (`frame2` before `frame10`).
final class FolderSource: FrameSource {
    let properties: MediaProperties
    private let path: String
    private let names: [String]
    /// The positions of the frames that are still to be decoded.
    private var waiting: ArraySlice<Int>
    /// An error is thrown only when its frame is asked for.
    private var decoded: [Result<RGBImage, any Error>] = []
    /// Frames that are decoded in parallel; few, since each takes memory.
    private let batch: Int

    init(path: String, _ pace: DecodingPace) throws {
        self.path = path
        batch = pace == .hasty ? min(Compute.current.threads, 8) : 1
        (names, properties) = try FileDigests.current.once("frames", aboutFolder: path) {
            try Self.list(path)
        }
        waiting = ArraySlice(names.indices)
    }

    private static func list(_ path: String) throws -> (names: [String], MediaProperties) {
        let all: [String]
        do {
            all = try FileManager.default.contentsOfDirectory(atPath: path)
        } catch {
            throw MediaError.unreadable(path: path, reason: error.systemReason)
        }
        let images = all.filter { name in
            let suffix = name.split(separator: ".").last.map { $0.lowercased() } ?? ""
            return !name.hasPrefix(".") && name.contains(".")
                && MediaContents.imageExtensions.contains(suffix)
        }.sorted(by: NaturalOrder.precedes)
        let (frames, others) = FrameNames.split(images)
        let names = FrameNames.byTime(frames) ?? frames
        guard let first = names.first else {
            throw MediaError.noFrames(
                path: path,
                found: "a folder of \(all.count) entries without an image ("
                    + MediaContents.imageExtensions.sorted().joined(separator: ", ") + ")")
        }
        let opened = try VideoReader(path: path + "/" + first).properties
        var properties = MediaProperties(
            width: opened.width, height: opened.height, declaredFrames: names.count, codec: opened.codec,
            pixelFormat: opened.pixelFormat)
        properties.compression = Compression(opened.compression.storage, codec: opened.codec)
        if !others.isEmpty {
            properties.traits.append("pictures other than the numbered frames were ignored")
        }
        if FrameNames.gap(frames) != nil { properties.traits.append("some frame numbers are missing") }
        return (names, properties)
    }

    /// Skips all other frames. Call it before the first frame is read.
    func keepFrames(at positions: Set<Int>) { waiting.removeAll { !positions.contains($0) } }

    /// Call it before the first frame is read.
    func skipFrames(_ count: Int) { waiting = waiting.dropFirst(count) }

    func nextFrame() throws -> VideoFrame? {
        if decoded.isEmpty { decodeBatch() }
        guard !decoded.isEmpty else { return nil }
        return VideoFrame(image: try decoded.removeFirst().get(), seconds: nil)
    }

    private func decodeBatch() {
        let positions = Array(waiting.prefix(batch))
        waiting = waiting.dropFirst(batch)
        let digests = FileDigests.current
        decoded = Parallel.map(positions.count) { [path, names, properties] index in
            let position = positions[index]
            return FileDigests.$current.withValue(digests) {
                Result { try Self.frame(position, in: path + "/" + names[position], properties) }
            }
        }
    }

    private static func frame(_ index: Int, in file: String, _ properties: MediaProperties) throws -> RGBImage
    {
        guard let image = try VideoReader(path: file).next() else {
            throw MediaError.noFrames(path: file, found: "none")
        }
        guard image.width == properties.width, image.height == properties.height else {
            throw MediaError.sizeChanges(
                path: file, frame: index, expected: "\(properties.width)×\(properties.height)",
                found: "\(image.width)×\(image.height)")
        }
        guard try MediaContents(of: file) != .video else {
            throw MediaError.unsupported(
                path: file, found: "an animation among the frames of a video",
                advice: "Score it as a video of its own, or keep its folder to still images.")
        }
        return image
    }
}

/// Sorts names in natural order, so that `frame2` comes before `frame10`.
package enum NaturalOrder {
    /// Whether `left` comes before `right`. This is a strict total order: names that differ only in leading zeros are
    /// compared by their bytes.
    package static func precedes(_ left: String, _ right: String) -> Bool {
        let (a, b) = (Array(left.utf8), Array(right.utf8))
        var (i, j) = (0, 0)
        while i < a.count, j < b.count {
            if isDigit(a[i]), isDigit(b[j]) {
                let (runA, runB) = (digits(a, from: &i), digits(b, from: &j))
                if runA.count != runB.count { return runA.count < runB.count }
                if !runA.elementsEqual(runB) { return runA.lexicographicallyPrecedes(runB) }
            } else {
                if a[i] != b[j] { return a[i] < b[j] }
                (i, j) = (i + 1, j + 1)
            }
        }
        if (a.count - i == 0) != (b.count - j == 0) { return a.count - i == 0 }
        return a.lexicographicallyPrecedes(b)
    }

    private static func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }

    /// The digits at `index` without leading zeros; moves `index` behind them.
    private static func digits(_ bytes: [UInt8], from index: inout Int) -> ArraySlice<UInt8> {
        let start = index
        while index < bytes.count, isDigit(bytes[index]) { index += 1 }
        return bytes[start..<index].drop { $0 == 0x30 }
    }
}
