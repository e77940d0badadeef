import Files
import Records

/// The folders around a sample, which give it its category unless a column states one.
///
/// For example, `train/boats/sea.png` has the category `boats`. In `boats/clip1/0.png` and `boats/clip2/0.png`, each sample has a
/// folder of its own, so the category is the folder above it, again `boats`.
struct FolderLocation: Sendable {
    /// The folders below the root, outermost first, without generic names such as `train` or `videos`.
    private(set) var folders: [String]
    let name: String
    /// The category to use if `folders` is empty.
    private var fallback: String?
    /// The folder of the table that lists the sample, if it has a generic name such as `train`.
    private var plainTableFolder: String?

    /// Creates the location of a scanned file from its path below the root.
    init(path: String) {
        let all = path.split(separator: "/").dropLast().map(String.init)
        folders = all.filter { FolderKind($0) == nil && $0 != "." && $0 != ".." && !SeededName.isSeed($0) }
        name = path.fileName
        fallback = all.last
    }

    /// Creates the location of a listed file from its path below the table.
    init(listedPath path: String) {
        self.init(path: path.hasPrefix("/") ? path.fileName : path)
        fallback = nil
    }

    /// Returns this location relative to the root of a scan instead of the table.
    ///
    /// - Parameter folder: the table's folder, in the form of `FileTree.Folder.path`.
    func inside(_ folder: String) -> FolderLocation {
        let outer = FolderLocation(path: folder + name)
        var location = self
        location.folders = outer.folders + folders
        if outer.fallback.flatMap({ FolderKind($0) }) == .plain { location.plainTableFolder = outer.fallback }
        return location
    }

    private var path: String { (folders + [name]).joined(separator: "/") }

    /// The category, without regard to other samples: the innermost meaningful folder.
    var category: String { folders.last ?? fallback ?? Manifest.defaultCategory }

    /// Sets each sample's category to the innermost folder in which the samples differ.
    ///
    /// - Parameter given: the location of each sample. With nil, the sample keeps its category.
    /// - Parameter isSelected: a flag for each sample. Only selected samples decide whether each sample has a folder of its
    ///   own.
    static func assignCategories(
        to samples: inout [Sample], at given: [FolderLocation?], isSelected: [Bool]? = nil
    ) {
        let indices = given.indices.filter { given[$0] != nil }
        var locations = given.compactMap(\.self)
        let depths = locations.map(\.folders.count)
        dropCommonInnerFolders(of: &locations)

        let selected = SampleFolders(zip(indices, locations).map { isSelected?[$0] == false ? nil : $1 })
        let haveOwnFolders =
            selected.haveOneFileEach
            && (selected.looksLikeSamples || SampleFolders(locations).looksLikeSamples
                || FramePairs(locations.map(\.path))?.haveOwnFolders == true)
        // In `fast/clip1/0.mp4`, the innermost folder names the sample, too.
        let haveOneName = locations.count > 1 && Set(locations.map(\.name)).count == 1
        if haveOwnFolders || haveOneName {
            for (index, location) in locations.enumerated() {
                let isDirectlyInside = location.folders.count == 1 && depths[index] == 1
                guard location.folders.count > 1 || haveOwnFolders && isDirectlyInside else { continue }
                locations[index].folders.removeLast()
                locations[index].fallback = nil
            }
            dropCommonInnerFolders(of: &locations)
        }

        // Folders such as `train` and `test` are categories, whether or not they have tables. A single such folder is not.
        let tableFolders = Set(locations.map(\.plainTableFolder))
        let areSplits = tableFolders.count > 1 && !tableFolders.contains(nil)
        for (index, var location) in zip(indices, locations) {
            if areSplits { location.fallback = location.plainTableFolder }
            samples[index].category = location.category
        }
    }

    /// Drops `mp4` from `fast/mp4` and `slow/mp4`, but not `cats` from `data_v2/cats` alone.
    private static func dropCommonInnerFolders(of locations: inout [FolderLocation]) {
        while let depth = locations.map(\.folders.count).max(), depth > 1 {
            let deepest = locations.indices.filter { locations[$0].folders.count == depth }
            let names = Set(deepest.map { locations[$0].folders[depth - 1] })
            let hasSeveralPaths = Set(deepest.map { locations[$0].folders }).count > 1
            guard names.count == 1, hasSeveralPaths else { return }
            for index in deepest { locations[index].folders.removeLast() }
        }
    }
}

extension Sample {
    /// Returns the path pattern that would make the folder `name` this sample's category, or nil if its id has no such folder.
    package func pattern(withCategory name: String) -> String? {
        let folders = id.split(separator: "/").dropLast().map(String.init)
        guard let level = folders.firstIndex(of: name), let file, file.withoutEnding.hasSuffix("/" + id)
        else { return nil }
        let fields = folders.indices.map { $0 == level ? "{\(FieldPattern.category)}" : "{folder\($0 + 1)}" }
        return file.withoutEnding.dropLast(id.count)
            + (fields + ["{\(FieldPattern.sample)}"]).joined(separator: "/")
    }
}
