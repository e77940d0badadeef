import Benchmarks
import Files

/// Finds and opens the test set that a name on the command line stands for.
extension TestSetOptions {
    /// A test set's id, and the user's files that it is made of.
    struct Choice {
        var id: String
        var files: String?
        /// The table that selects the samples among the files of a folder.
        var table: String?
    }

    /// Which test set the user means. Its name may be in any letter case, and a folder or manifest is a test set by itself.
    func choice(named name: String, data: String?) throws -> Choice {
        let testSetRegistry = try registry()
        let known = testSetRegistry.ids.spelt(like: name)
        let isDataset = try known.map { try testSetRegistry.definition($0).source == .dataset } ?? false
        if known == nil, let data, ManifestText.namesTables(name) {
            return Choice(id: "folder", files: data, table: name)
        }
        // A path of the user's takes precedence over a test set that is only spelt like it, unless that is a dataset.
        let mayBePath = known != name && !isDataset && data == nil
        if mayBePath, PathKind(at: FieldPattern.root(ofTestSet: name)) != nil {
            return Choice(id: "folder", files: name)
        }
        return Choice(id: known ?? name, files: data)
    }

    /// Reads the samples of a test set, as `sweep` does with the same options.
    func open(_ choice: Choice, annotations: String?, input: InputOptions = InputOptions()) throws
        -> any TestSet
    {
        var testSetRegistry = try registry()
        testSetRegistry.inputOptions = input
        return try testSetRegistry.testSet(
            choice.id, files: choice.files, annotations: annotations ?? choice.table)
    }
}
