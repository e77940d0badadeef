import Files

/// Applies a pattern that the user gave as a test set to the files that exist.
///
/// With `set/{category}/{sample}.png`, the file `set/boats/sea.png` gets the id `boats/sea` and the category `boats`. A *reading*
/// is the text that each field in braces stands for in one path.
struct InputPattern {
    let pattern: FieldPattern
    /// Whether it names folders and no files. Those that hold frames are videos.
    let namesFolders: Bool
    /// The field values of each file or folder that fits the pattern, by path.
    private var readings: [String: FieldPattern.Reading] = [:]

    /// - Throws: `TestSetError` if nothing fits.
    init(_ pattern: FieldPattern, in tree: FileTree, _ counts: inout FileCounts) throws {
        try pattern.requireSeparators()
        self.pattern = pattern
        let media = tree.files.filter { FileKind(path: $0).isMedia }
        var candidates = media.map {
            (path: $0, readings: pattern.readings(of: pattern.endsInField ? $0.withoutEnding : $0))
        }
        candidates.removeAll(where: \.readings.isEmpty)
        // `set/{sample}` also fits a logo beside the samples' folders.
        let mayNameFolders = candidates.isEmpty || pattern.endsInField || pattern.text.hasSuffix("/")
        let stems = Set(candidates.map(\.path.withoutEnding))
        let folders = (mayNameFolders ? tree.folders.dropFirst() : []).map { String($0.path.dropLast()) }
            .map { (path: $0, readings: pattern.readings(of: $0)) }.filter { !$0.readings.isEmpty }
        let asksForFolders = pattern.text.hasSuffix("/") && !folders.isEmpty
        // A folder with the name of a matching file, such as `sea/` next to `sea.png`, is no further sample.
        let sampleFolderCount = folders.count { !stems.contains($0.path) }
        namesFolders = asksForFolders || sampleFolderCount > candidates.count
        if namesFolders { candidates = folders }
        guard !candidates.isEmpty else {
            let example = media.first.map { ", such as \(tree.absolute($0))" } ?? ""
            throw TestSetError.unmatched(
                "\(pattern.text): the pattern fits none of the \(CountText.text(media.count, "file")) below "
                    + "\(pattern.root)\(example). A field stands for text within one name; write every folder of the path"
            )
        }
        for (candidate, reading) in zip(candidates, pattern.choose(among: candidates, &counts)) {
            readings[tree.absolute(candidate.path)] = reading
        }
    }

    /// Whether `{sample}` is in the name of a folder.
    var namesSampleFolders: Bool {
        (namesFolders ? pattern.text : pattern.text.parentFolder).contains("{\(FieldPattern.sample)}")
    }

    func fits(_ path: String) -> Bool { reading(ofFile: path) != nil }

    private func reading(ofFile path: String) -> FieldPattern.Reading? {
        guard namesFolders else { return readings[path] }
        let start = path.hasPrefix("/") ? "/" : ""
        let around = FileTree.folders(around: path + "/").map { start + $0.dropLast() }
        guard let folder = around.first(where: { readings[$0] != nil }) else { return nil }
        var reading = readings[folder]
        reading?.wildcards.append(String(path.dropFirst(folder.count + 1)).withoutEnding)
        return reading
    }

    /// Returns the field values of the sample's first file that fits, or nil if none does.
    func reading(of sample: Sample) -> FieldPattern.Reading? {
        sample.files.lazy.compactMap(reading(ofFile:)).first
    }

    /// Gives samples that fit the ids and categories that the fields say. Without fields, they keep those of their paths.
    ///
    /// - Throws: `TestSetError` if two get the same id.
    func name(_ samples: inout [Sample], where isFound: (Sample) -> Bool) throws {
        guard !pattern.fields.isEmpty else { return }
        let outerFields =
            [FieldPattern.category]
            + pattern.fields.filter { ![FieldPattern.category, FieldPattern.sample].contains($0) }
        for (index, sample) in samples.enumerated() {
            guard let reading = reading(of: sample) else { continue }
            let category = reading.values[FieldPattern.category]
            guard isFound(sample) else {
                samples[index].category = category ?? sample.category
                continue
            }
            let wildcards = reading.wildcards.filter { !$0.isEmpty }.joined(separator: "/")
            let unnamed = FileKind(path: wildcards).isMedia ? wildcards.withoutEnding : wildcards
            let parts =
                outerFields.compactMap { reading.values[$0] } + [
                    reading.values[FieldPattern.sample] ?? unnamed
                ]
            samples[index].id = parts.filter { !$0.isEmpty }.joined(separator: "/")
            samples[index].category = category ?? Manifest.defaultCategory
        }
        guard let twins = samples.twins(by: \.id).first else { return }
        throw TestSetError.unmatched(
            "\(pattern.text): \(twins[0].file ?? "") and \(twins[1].file ?? "") are both the sample “\(twins[0].id)”; "
                + "name only the input image, or add a field for what they differ in")
    }
}
