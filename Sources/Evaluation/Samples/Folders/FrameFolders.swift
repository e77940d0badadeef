import Files
import Foundation
import Hashing
import Media
import Records

// Detects folders whose images are the frames of one video. The images must be numbered and of one size. They must not be in a
// folder such as `previews` or `inputs`, or be stills of the videos around them.
//
// For example, `fox/0001.png` to `fox/0016.png` are the video `fox`. But `frames/fox/` next to `fox.mp4` was extracted from that
// file, and is no further video. The second half of this file applies these tests during a scan.
extension FolderContents {
    /// Returns the frame names of each folder that is a video.
    static func frames(_ listings: [Listing], of tree: FileTree) -> [String: [String]] {
        /// Videos and folders of frames below every folder.
        var around: [String: (videos: Int, frames: Int)] = [:]
        var candidates: [(String, [String])] = []
        for listing in listings {
            let isAmongVideos = listing.folder.isEmpty || !listing.videos.isEmpty
            let frames = isAmongVideos ? [] : FrameNames.split(listing.pictures).frames
            let isCandidate = areSequence(frames)
            if isCandidate { candidates.append((listing.folder, frames)) }
            for outer in FileTree.folders(around: listing.folder) {
                around[outer, default: (0, 0)].videos += listing.videos.count
                around[outer, default: (0, 0)].frames += isCandidate ? 1 : 0
            }
        }
        // `isAboutVideos` takes the path of a file, so a made-up name is added.
        let plain = candidates.filter { folder, _ in !FolderKind.isAboutVideos(folder + "frame") }
        // Frames may be in `clip/images`. Such a folder name marks inputs or previews only if there are other videos.
        let hasNoOtherVideos = plain.isEmpty && around[""]?.videos == 0
        let videoNames = Set(listings.flatMap(\.videos).map(\.withoutEnding))
        let found = (hasNoOtherVideos ? candidates : plain).filter { folder, frames in
            let outer = FileTree.folders(around: folder)
            // The last of `outer` is the folder itself.
            let parent = outer[outer.count - 2]
            let countsInParent = around[parent] ?? (0, 0)
            // Where video files outnumber frame folders, a folder counts as a video only if it is neither the frames of one of
            // those files nor a still of each. A few images may be stills, too.
            let fewestFrames = 8
            let isLikeVideos =
                frames.count >= fewestFrames && frames.count != countsInParent.videos
                && !videoNames.contains(folder.fileName)
                && videoNames.isDisjoint(with: frames.map(\.withoutEnding))
            return !areOfVideos(outer, around)
                && (countsInParent.frames > countsInParent.videos || isLikeVideos)
                && areFrames(frames, in: tree.absolute(folder))
        }
        return Dictionary(found) { first, _ in first }
    }

    /// Returns the frame names of the folders that the user names as videos, regardless of the files around them.
    static func statedFrames(_ listings: [Listing], of tree: FileTree, where isStated: (Listing) -> Bool)
        -> [String: [String]]
    {
        var found: [String: [String]] = [:]
        for listing in listings
        where !listing.folder.isEmpty && listing.pictures.count > 1 && isStated(listing) {
            let frames = FrameNames.split(listing.pictures).frames
            if areFrames(frames, in: tree.absolute(listing.folder)) { found[listing.folder] = frames }
        }
        return found
    }

    /// Whether frames were extracted from nearby videos: they are below a folder such as `frames` or `frames_cat`, next to at
    /// least as many videos.
    private static func areOfVideos(
        _ folders: [String], _ around: [String: (videos: Int, frames: Int)]
    ) -> Bool {
        zip(folders, folders.dropFirst()).contains { outer, inner in
            let words = inner.fileName.lowercased().split { "_- .".contains($0) }
            let videos = around[outer]?.videos ?? 0
            return words.contains("frames") && videos > 0 && around[inner]?.frames ?? 0 <= videos
        }
    }

    /// Whether pictures are the frames of one video: numbered, and of one size.
    static func areFrames(_ names: [String], in folder: String) -> Bool {
        guard areSequence(names) else { return false }
        return FileDigests.current.answer("frames", about: folder) {
            // Only the first and last sizes are compared; unrelated images rarely agree in them, and the decoder checks all.
            // Damaged images have no size, and are reported when they are decoded.
            let first = names.lazy.compactMap { size(folder + $0) }.first
            let last = names.reversed().lazy.compactMap { size(folder + $0) }.first
            return first == last && followEachOther(names.map { folder + $0 })
        }
    }

    /// Whether one of the first frames resembles the next, as in a video. Unrelated images differ by 60 or more in 8-bit
    /// values.
    private static func followEachOther(_ paths: [String]) -> Bool {
        // Decoding will name a damaged one.
        let frames = paths.prefix(4).compactMap { try? VideoReader(path: $0).next() }
        guard frames.count > 1 else { return true }
        let largestChange = 40.0
        return zip(frames, frames.dropFirst()).contains { frame, next in
            (frame.width, frame.height) == (next.width, next.height)
                && frame.meanAbsoluteDifference(to: next) < largestChange
        }
    }

    /// Whether numbered pictures of one size show a scene that goes on. Photographs in one style are alike too, but no more like
    /// their neighbours than like any other.
    static func showOneScene(_ names: [String], in folder: String) -> Bool {
        guard names.count > 2, areFrames(names, in: folder) else { return false }
        return FileDigests.current.answer("one scene", about: folder) {
            let frames = names.prefix(8).compactMap { try? VideoReader(path: folder + $0).next() }
            guard frames.count > 2, Set(frames.map { [$0.width, $0.height] }).count == 1,
                !frames.allSatisfy({ GreyImage($0).pattern.isPlain })
            else { return false }
            let steps = zip(frames, frames.dropFirst()).map { $0.meanAbsoluteDifference(to: $1) }
            let leaps = zip(frames, frames.dropFirst(2)).map { $0.meanAbsoluteDifference(to: $1) }
            // In a video, changes add up: a leap over two frames is nearly the sum of its two steps. For photos it is half of it.
            let clearlyOverHalf = 0.55
            let growing = leaps.indices.count { leaps[$0] > clearlyOverHalf * (steps[$0] + steps[$0 + 1]) }
            // The change that noise and compression cause in a static scene, in 8-bit values.
            let noise = 2.0
            let isStatic = steps.allSatisfy { $0 < noise }
            // It is enough that three quarters of the leaps grow.
            let changesAddUp = 4 * growing >= 3 * leaps.count
            return isStatic || changesAddUp
        }
    }

    /// Whether pictures can be frames of one video at all. A damaged one fits any others.
    static func haveOneSize(_ names: [String], in folder: String) -> Bool {
        FileDigests.current.answer("one size", about: folder) {
            let sizes = names.compactMap { size(folder + $0) }
            return !names.isEmpty && Set(sizes).count <= 1 && (sizes.count != 1 || names.count == 1)
        }
    }

    /// Returns the width and height, or nil for a damaged image, which is reported when it is decoded.
    private static func size(_ path: String) -> [Int]? {
        let found = try? VideoReader(path: path).properties
        return found.flatMap { $0.width > 0 ? [$0.width, $0.height] : nil }
    }

    private static func areSequence(_ names: [String]) -> Bool {
        let stems = names.map(\.withoutEnding)
        guard let first = stems.first, FrameNames.areNumbered(stems), severalSequences(names) == nil else {
            return false
        }
        // Frame numbers mostly rise by a constant step, as in 0, 5, 10. The numbers of photos are irregular.
        let steps = steps(stems)
        let haveStep = steps.count < 3 || 2 * steps.count { $0 == steps[steps.count / 2] } >= steps.count
        // One picture with a number may be anything.
        return haveStep && (names.count > 1 || Int(first) != nil || first.lowercased().contains("frame"))
    }

    private static func steps(_ stems: [String]) -> [Int] {
        let numbers = FrameNames.numbers(stems)
        return zip(numbers.dropFirst(), numbers).map { $0 - $1 }.sorted()
    }

    /// Returns why images cannot be the frames of one video, as with `a_001.png` and `b_001.png` or every frame in two formats.
    /// Returns nil if there is no such reason.
    static func severalSequences(_ names: [String]) -> String? {
        let stems = names.map(\.withoutEnding)
        guard Set(stems).count == stems.count else {
            return "the same frames in several formats (\(names.prefix(2).joined(separator: ", ")))"
        }
        // Names that are equal up to their last number form a group, which may be one video: `a_001` and `a_002`.
        let groups = Dictionary(grouping: stems) { stem in
            let end = stem.lastIndex { ("0"..."9").contains($0) } ?? stem.startIndex
            return String(stem[..<end].reversed().drop { ("0"..."9").contains($0) }.reversed())
        }
        // Photos may be called `class_number`, too, but their numbers follow no common step.
        let medianSteps = groups.values.map { stems in
            let steps = steps(stems)
            return steps.isEmpty ? nil : steps[steps.count / 2]
        }
        let groupsWithCommonStep =
            Dictionary(grouping: medianSteps, by: \.self).values.map(\.count).max() ?? 0
        guard groups.count > 1, groups.values.allSatisfy({ $0.count > 1 }),
            2 * groupsWithCommonStep > groups.count
        else {
            return nil
        }
        let examples = groups.keys.sorted().prefix(2).map { $0 + "…" }.joined(separator: ", ")
        return "the frames of \(groups.count) videos (\(examples))"
    }
}

extension FolderScan {
    /// Throws a question if images that would become samples look like the frames of clips. Frames would count as independent
    /// samples, so that chance could look significant.
    ///
    /// - Parameter described: the files with a row or a caption of their own.
    func requireNoFrames(among samples: [Sample], described: Set<String>) throws {
        let images = samples.filter { $0.video == nil && $0.reference == nil && $0.group == nil }
        let folders = images.grouped { $0.image?.parentFolder }
        let repeatedPrompts = Set(folders.twins { $0.map(\.prompt) }.map { $0[0].map(\.prompt) })
        let clips = folders.filter { images in
            // Photographs have prompts of their own. Frames may get those of clips that are numbered like them.
            let prompts = images.map(\.prompt)
            let haveOwnPrompts =
                Set(prompts).count > 1 && !prompts.contains(nil) && !repeatedPrompts.contains(prompts)
            let paths = images.compactMap(\.image)
            return !haveOwnPrompts && !described.isSuperset(of: paths)
                && FolderContents.showOneScene(paths.map(\.fileName), in: paths[0].parentFolder + "/")
        }
        let paths = clips.compactMap { $0[0].image.map { tree.relative($0).parentFolder } }
        guard let example = paths.first else { return }

        let ofClips = Self.pattern(ofFolders: paths).map { answers(namingClips: "\(tree.root)/\($0)") } ?? []
        throw TestSetError.question(
            InputQuestion(
                "\(clips.joined().count) images look like the frames of \(CountText.text(clips.count, "clip")), "
                    + "such as those in \(tree.absolute(example))",
                answers: ofClips + [everyFileIsASample],
                otherwise: ofClips.isEmpty ? "put the frames of each clip into a subfolder" : nil))
    }

    /// Prompts are looked for only below the fixed beginning of a pattern, so the lists outside it are proposed with it.
    private func answers(namingClips pattern: String) -> [InputQuestion.Answer] {
        let start = FieldPattern.root(ofTestSet: pattern) + "/"
        let lists = tree.texts(options).filter { file in
            options.prompts == nil && !file.hasPrefix(start)
                && (PromptCandidate.isNamedLikePrompts(file) || ManifestText.isTable(file))
        }
        let condition = "each folder is one clip"
        let withPrompts = lists.prefix(3).map { list in
            InputQuestion.Answer(
                if: "\(condition), and the prompts are in \(tree.relative(list))",
                [.testSet(pattern), .prompts(list)])
        }
        return withPrompts + [.init(if: condition, [.testSet(pattern)])]
    }

    /// Returns a pattern for the folders, such as `{category}/{sample}/frames/` if they differ at two levels. The root gives
    /// nil.
    private static func pattern(ofFolders paths: [String]) -> String? {
        let byDepth = paths.map { $0.split(separator: "/") }.grouped(by: \.count)
        guard let folders = byDepth.max(by: { $0.count < $1.count }), !folders[0].isEmpty else { return nil }
        var names = folders[0].map(String.init)
        let varying = names.indices.filter { level in Set(folders.map { $0[level] }).count > 1 }
        let levels =
            varying.isEmpty ? [names.lastIndex { FolderKind($0) == nil } ?? names.count - 1] : varying
        let fields = [FieldPattern.sample, FieldPattern.category]
        for (position, level) in levels.reversed().enumerated() {
            names[level] = "{\(position < fields.count ? fields[position] : "folder\(level + 1)")}"
        }
        return names.joined(separator: "/") + "/"
    }

    /// Collects the images of a scan that found no videos. Each folder of images becomes one video, unless their sizes differ.
    mutating func collectFrames(_ pictures: [FolderContents.Item]) throws {
        let groups = Dictionary(grouping: pictures) { $0.path.parentFolder }
        for (folder, pictures) in groups.sorted(by: { $0.value[0].path < $1.value[0].path }) {
            guard let found = FolderContents.severalSequences(pictures.map(\.path.fileName)) else { continue }
            throw TestSetError.definition(
                file: tree.absolute(folder),
                reason:
                    "expected the frames of one video, found \(found). Put the frames of each video into "
                    + "a separate folder.")
        }
        var guesses: [(folder: String, frames: Int)] = []
        for (folder, pictures) in groups.sorted(by: { NaturalOrder.precedes($0.key, $1.key) })
        where folder.isEmpty || groups[""] == nil {
            let frames = FrameNames.split(pictures.map(\.path.fileName)).frames
            let path = folder.isEmpty ? tree.root : tree.absolute(folder)
            let isSequence = FolderContents.areFrames(frames, in: path + "/")
            if !isSequence, !FolderContents.haveOneSize(frames, in: path + "/") {
                // Photos are no video; each counts alone, for metrics of images.
                for picture in pictures { append(picture, id: picture.id, image: nil, video: picture.path) }
                used.formUnion(pictures.map(\.path))
                continue
            }
            samples.append(
                Sample(
                    id: folder.isEmpty ? tree.root.standardizedPath.fileName : folder,
                    category: Manifest.defaultCategory, video: path))
            locations.append(folder.isEmpty ? nil : FolderLocation(path: pictures[0].path))
            used.formUnion(frames.map { folder.isEmpty ? $0 : "\(folder)/\($0)" })
            if !isSequence { guesses.append((path, frames.count)) }
        }
        guard let first = guesses.first else { return }
        counts.note(
            .routine(
                guesses.count > 1
                    ? "the images in each of \(guesses.count) folders, such as \(first.folder), are read "
                        + "as the frames of one video"
                    : "the \(first.frames) images in \(first.folder) are read as the frames of one video"))
    }
}
