import Files

/// Keeps a table's row from being matched with a file of the same name in another category's folder. For example, the row `001`
/// of the category `dog` must not get `cat/001.mp4`.
struct CategoryFolders {
    private struct Folder: Hashable {
        var path: [String]
        /// Folders of images and of videos are kept apart, because a folder of input images next to `dog/` is no other category.
        var holdsImages: Bool
    }

    private let foldersByFile: [String: [String]]
    private let categories: Set<String>
    private var folders: Set<Folder> = []

    /// - Parameter foldersByFile: the folders between the root and each file.
    /// - Parameter categories: the categories of all rows.
    init(_ foldersByFile: [String: [String]], categories: Set<String>) {
        self.foldersByFile = foldersByFile.mapValues { $0.map(Self.key) }
        self.categories = Set(categories.map(Self.key))
        for (file, path) in self.foldersByFile {
            let isImage = FileKind(path: file) == .image
            for end in path.indices {
                folders.insert(Folder(path: Array(path[...end]), holdsImages: isImage))
            }
        }
    }

    /// Whether a file is in the folder of another category, or in a sibling of the folder of `category`.
    ///
    /// - Parameter cell: the cell that names the file. A folder that the cell mentions is always accepted.
    func isForeign(_ file: String, to category: String?, cell: String) -> Bool {
        guard let categoryKey = category.map(Self.key), let path = foldersByFile[file],
            !path.contains(categoryKey)
        else {
            return false
        }
        let named = Set(cell.split { "/\\".contains($0) }.dropLast().map { Self.key(String($0)) })
        let isImage = FileKind(path: file) == .image
        return path.indices.contains { depth in
            guard !named.contains(path[depth]) else { return false }
            let ownFolder = Folder(path: path[..<depth] + [categoryKey], holdsImages: isImage)
            return categories.contains(path[depth])
                || FolderKind(path[depth]) == nil && folders.contains(ownFolder)
        }
    }

    /// The words of a name in lower case, joined by underscores.
    static func key(_ name: String) -> String {
        name.lowercased().split { !$0.isLetter && !$0.isNumber }.joined(separator: "_")
    }
}

extension CategoryFolders {
    /// Takes the folders from the samples' ids, which must be paths. Returns nil if the rows have no categories.
    init?(of samples: [Sample], _ reading: PromptReading) {
        let categories = Set(reading.entries.compactMap { try? $0.record?.category() })
        guard !categories.isEmpty else { return nil }
        var folders: [String: [String]] = [:]
        for sample in samples {
            folders[sample.id] = sample.id.split(separator: "/").dropLast().map(String.init)
        }
        self.init(folders, categories: categories)
    }
}
