import Files

/// Finds equal names in folders that differ only in a number, as in `run0/cat` and `run1/cat`, or `42/cat` and `123/cat`.
///
/// They may be repeats of one prompt, whatever the names look like.
struct NumberedFolders {
    /// The indices of the names that belong together.
    private(set) var families: [[Int]] = []
    private let files: [FileName]

    init(_ paths: [String]) {
        let files = paths.map { FileName($0) }
        self.files = files
        let numbered = files.indices.filter { files[$0].folders.contains { $0.last?.isNumber == true } }
        // In `001/video.mp4`, the folder names the sample.
        guard numbered.grouped(by: { files[$0].stem }).allSatisfy({ 2 * $0.count <= paths.count }) else {
            return
        }
        families = numbered.twins { index in
            files[index].folders.map { $0.dropLast(Self.number(of: $0).count) } + [files[index].stem[...]]
        }.filter { family in family.contains { files[$0].folders != files[family[0]].folders } }
    }

    private static func number(of folder: String) -> Substring {
        folder.suffix(folder.reversed().prefix(while: \.isNumber).count)
    }

    /// Each name with the number of its folder spelled out as a seed; nil if no name is repeated.
    var spelledNames: [String?]? {
        var names = [String?](repeating: nil, count: files.count)
        for index in families.joined() {
            var folders = files[index].folders
            let sample = { ($0 + [files[index].stem]).joined(separator: "/") }
            guard let level = folders.lastIndex(where: { $0.last?.isNumber == true }) else { continue }
            let number = Self.number(of: folders.remove(at: level))
            names[index] = SeedReading.Seeded(sample: sample(folders), number: number).spelled
        }
        return families.isEmpty ? nil : names
    }
}
