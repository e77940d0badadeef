import Files
import Foundation
import Hashing
import Media

/// Sorts the files below a folder into videos and still images.
///
/// A video is a video file, an animated image, a folder of frames, or one entry of an array file. For example, `a.mp4`,
/// `b/0001.png` to `b/0016.png` and `c.png` give the videos `a.mp4` and `b`, and the image `c.png`. Videos in folders such as
/// `previews` or `masks` are dropped, unless the user's table lists them or there are no others.
struct FolderContents {
    struct Item {
        /// The path below the root. A folder of frames has no trailing `/`, and a video in an array file has its number
        /// appended.
        var path: String
        var files: [String]

        init(_ path: String, files: [String]? = nil) {
            self.path = path
            self.files = files ?? [path]
        }

        // The path without the extension: `boats/sea` for `boats/sea.mp4`.
        var id: String {
            guard files.count == 1, path.hasPrefix(files[0]) else { return path }
            return files[0].withoutEnding + path.dropFirst(files[0].count)
        }
    }

    private(set) var videos: [Item] = []
    private(set) var images: [Item] = []

    /// The names in one folder.
    struct Listing {
        /// The folder's path, in the form of `FileTree.Folder.path`.
        var folder: String
        var videos: [String]
        var pictures: [String]
    }

    /// - Parameters:
    ///   - findsFrames: whether to detect folders of frames. Otherwise, every image is a separate item.
    ///   - leavesOutReal: whether reference videos in folders such as `gt` are skipped if there are other videos.
    ///   - listed: the videos and folders of frames that the user's table names.
    ///   - pattern: the user's pattern, if it may name folders of frames.
    init(
        _ folders: [FileTree.Folder], of tree: FileTree, findsFrames: Bool, leavesOutReal: Bool = false,
        listed: Set<String> = [], pattern: FieldPattern? = nil
    ) {
        let listings = folders.map { folder in
            ReadingCache.value(for: [tree.root, folder.path] + folder.files) {
                Self.listing(folder, in: tree)
            }
        }
        func isListed(_ path: String) -> Bool { !listed.isEmpty && listed.contains(tree.absolute(path)) }
        let framesNamedByUser = Self.statedFrames(listings, of: tree) { listing in
            let path = String(listing.folder.dropLast())
            // Without `{sample}`, a folder with videos is a model or a category.
            let mayBeVideo = listing.videos.isEmpty || pattern?.fields.contains(FieldPattern.sample) == true
            return isListed(path) || mayBeVideo && pattern?.readings(of: path).isEmpty == false
        }
        let frames = framesNamedByUser.merging(findsFrames ? Self.frames(listings, of: tree) : [:]) {
            named, _ in named
        }
        for listing in listings {
            let derived = FrameNames.derived(from: listing.videos.map(\.withoutEnding))
            // If the user has named a folder as a video, a video file among its frames is only a preview.
            for name in listing.videos where framesNamedByUser[listing.folder] == nil {
                let path = listing.folder + name
                if derived.contains(name.withoutEnding), !isListed(path) { continue }
                videos += Self.videos(in: tree.absolute(path)).map { Item(path + $0, files: [path]) }
            }
            if let frames = frames[listing.folder] {
                let files = frames.map { listing.folder + $0 }
                videos.append(Item(String(listing.folder.dropLast()), files: files))
            } else {
                images += listing.pictures.map { Item(listing.folder + $0) }
            }
        }
        let ordinaryVideos = videos.filter {
            isListed($0.path)
                || !FolderKind.isFromVideos($0.path) && !(leavesOutReal && FolderKind.real.holds($0.path))
        }
        if !ordinaryVideos.isEmpty { videos = ordinaryVideos }

        // Of `a.png` and `a.jpg`, the table says which one is meant.
        func withoutNamesakes(_ items: [Item]) -> [Item] {
            let listedIDs = Set(items.filter { isListed($0.path) }.map(\.id))
            return items.filter { isListed($0.path) || !listedIDs.contains($0.id) }
        }
        guard !listed.isEmpty else { return }
        videos = withoutNamesakes(videos)
        images = withoutNamesakes(images)
    }

    private static func listing(_ folder: FileTree.Folder, in tree: FileTree) -> Listing {
        let animations = animations(folder, in: tree)
        return Listing(
            folder: folder.path,
            videos: folder.files.filter { FileKind(path: $0) == .video || animations.contains($0) },
            pictures: folder.files.filter { FileKind(path: $0) == .image && !animations.contains($0) })
    }

    static let arrayEndings = ["npy", "npz"]

    /// Replaces the videos by some of them.
    mutating func keep(_ named: [Item]) { videos = named }

    /// Returns the path suffix of each video in a file: a single empty one, or the numbers in an array file with several
    /// videos.
    static func videos(in file: String) -> [String] {
        // A file that cannot be read fails later, with its reason, when it is scored.
        guard arrayEndings.contains(file.fileEnding), holdsSeveralVideos(file),
            case .videos(let count)? = try? MediaContents(of: file), count <= Limits.videosInArray
        else { return [""] }
        return (0..<count).map { String(MediaPath.of(video: $0, in: file).dropFirst(file.count)) }
    }

    /// The answer is cached until the file changes, so that a repeated command does not open thousands of arrays.
    private static func holdsSeveralVideos(_ file: String) -> Bool {
        FileDigests.current.answer("batch", about: file) {
            if case .videos? = try? MediaContents(of: file) { true } else { false }
        }
    }

    /// Returns the names of animated images. If the first of many numbered images is still, all are assumed to be, so that long
    /// folders of frames are scanned quickly.
    private static func animations(_ folder: FileTree.Folder, in tree: FileTree) -> Set<String> {
        func isAnimation(_ name: String) -> Bool {
            FileKind(reading: tree.absolute(folder.path + name)) == .video
        }
        let names = folder.files.filter { FileKind.animatedEndings.contains($0.fileEnding) }
        let isLong = names.count > 100 && FrameNames.areNumbered(names)
        guard let first = names.first, !isLong || isAnimation(first) else { return [] }
        return Set(names.filter(isAnimation))
    }
}
