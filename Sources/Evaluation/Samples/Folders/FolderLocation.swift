import Files
import Records

/// The folders around a sample, which give it its category unless a column states one.
struct FolderLocation: Sendable {
    /// Below the root, from the outside in. Only those whose names say more than `train` or `videos`.
    private(set) var folders: [String]
    let name: String
    /// The category if none of them does.
    private var fallback: String?
    /// The folder of the table that lists the sample, if it has such a name.
    private var plainTableFolder: String?

    /// For a file that a scan has found, by its path below the root.
    init(path: String) {
        let all = path.split(separator: "/").dropLast().map(String.init)
        folders = all.filter { FolderKind($0) == nil && $0 != "." && $0 != ".." && !SeededName.isSeed($0) }
        name = path.fileName
        fallback = all.last
    }

    /// For a file that a table names, by its path below the table.
    init(listedPath path: String) {
        self.init(path: path.hasPrefix("/") ? path.fileName : path)
        fallback = nil
    }

    /// The same place as seen from the root of a scan.
    ///
    /// - Parameter folder: that of the table, as `FileTree` writes it.
    func inside(_ folder: String) -> FolderLocation {
        let outer = FolderLocation(path: folder + name)
        var location = self
        location.folders = outer.folders + folders
        if outer.fallback.flatMap({ FolderKind($0) }) == .plain { location.plainTableFolder = outer.fallback }
        return location
    }

    private var path: String { (folders + [name]).joined(separator: "/") }

    /// The category of a sample that is alone.
    var category: String { folders.last ?? fallback ?? Manifest.defaultCategory }

    /// Gives the samples the innermost folders in which they differ.
    ///
    /// - Parameter places: by sample; nil keeps its category.
    /// - Parameter isSelected: by sample. The selected ones decide whether a folder is a sample's own.
    static func assignCategories(
        to samples: inout [Sample], at given: [FolderLocation?], isSelected: [Bool]? = nil
    ) {
        let indices = given.indices.filter { given[$0] != nil }
        var locations = given.compactMap(\.self)
        let depths = locations.map(\.folders.count)
        dropCommonInnerFolders(of: &locations)

        let selected = SampleFolders(zip(indices, locations).map { isSelected?[$0] == false ? nil : $1 })
        let areOwn =
            selected.haveOneFileEach
            && (selected.looksLikeSamples || SampleFolders(locations).looksLikeSamples
                || FramePairs(locations.map(\.path))?.haveOwnFolders == true)
        // In `fast/clip1/0.mp4`, the innermost folder names the sample, too.
        if areOwn || locations.count > 1 && Set(locations.map(\.name)).count == 1 {
            for (index, location) in locations.enumerated() {
                let isDirectlyInside = location.folders.count == 1 && depths[index] == 1
                guard location.folders.count > 1 || areOwn && isDirectlyInside else { continue }
                locations[index].folders.removeLast()
                locations[index].fallback = nil
            }
            dropCommonInnerFolders(of: &locations)
        }

        // `train` and `test` are categories with tables as they are without, but `train` alone divides nothing.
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
    /// The pattern under which one of the folders in its id is its category; nil if there is no such folder.
    package func pattern(withCategory name: String) -> String? {
        let folders = id.split(separator: "/").dropLast().map(String.init)
        guard let level = folders.firstIndex(of: name), let file, file.withoutEnding.hasSuffix("/" + id)
        else { return nil }
        let fields = folders.indices.map { $0 == level ? "{\(FieldPattern.category)}" : "{folder\($0 + 1)}" }
        return file.withoutEnding.dropLast(id.count)
            + (fields + ["{\(FieldPattern.sample)}"]).joined(separator: "/")
    }
}
