import Files
import Records

/// The beginnings of the names in a `ProgramRecord`. A name says how a file is found again; one without a role is that of a
/// module in the description, or a path.
enum FileRole: String {
    /// A module that only a working process has shown.
    case importedModule = "import "
    /// The same in a folder that the script adds to the search path while it works.
    case loadedModule = "load "
    /// What an option names, as in `option ckpt`, or a file in it, as in `option model/vae/config.json`.
    case option = "option "
    /// The one with the highest number in a folder that the program has listed, as in `newest runs/step_#.pt`.
    case newest = "newest "
    /// The same for the one that was modified last.
    case lastModified = "last modified "
    /// A file of the newest commit that the cache of the Hugging Face Hub has.
    case hub = "hub "
    /// One of the `RemoteFiles`.
    case remote = "remote "
    /// One of the `Variables`.
    case variable = "variable "

    func name(_ subject: some StringProtocol) -> String { rawValue + subject }

    /// The rest of the file's name; nil if it has another role.
    func subject(of file: SourceFile) -> String? {
        file.name.hasPrefix(rawValue) ? String(file.name.dropFirst(rawValue.count)) : nil
    }
}

/// What a `ProgramRecord` knows besides the versions of files. It is stored like a file without a path or a hash.
enum Remark: String {
    /// The program writes the file of this name.
    case written = "(written) "
    /// The program also runs without the file of this name.
    case optional = "(optional) "
    /// The program has listed the folder of the file of this name.
    case listed = "(listed) "
    /// This value of the description's `weights` means the same as the one in the key.
    case weights = "(weights) "
    /// These values of the options that choose `weights` have led to the same files as those in the key.
    case weightsChoice = "(weights choice) "
    /// A process has reported its reads.
    case readsSeen = "(reads seen)"
    /// The record has the program's environment variables.
    case variablesSeen = "(variables seen)"

    func about(_ subject: String = "") -> SourceFile {
        SourceFile(name: rawValue + subject, path: "", fullPath: "", sha256: SourceFile.absent)
    }
}

extension SourceFile {
    var isRemark: Bool { fullPath.isEmpty && isAbsent }

    package var isAbsent: Bool { sha256 == Self.absent }

    /// The option that names it or its folder.
    package var option: String? { FileRole.option.subject(of: self).map { String($0.prefix { $0 != "/" }) } }

    /// Whether it is the very file or folder that an option names.
    package var isValueOfOption: Bool { option.map(FileRole.option.name) == name }

    var isRemote: Bool { name.hasPrefix(FileRole.remote.rawValue) }

    package var isVariable: Bool { name.hasPrefix(FileRole.variable.rawValue) }

    /// Whether all variants of a script mean the same file by its name.
    var isShared: Bool { option == nil && !isRemote }

    /// Whether it is deleted, and the text is the end of its path. A plan's relative path is completed only if it exists.
    func wasNamed(by text: String) -> Bool {
        let tail = text.split(separator: "/").drop { $0 == "." || $0 == ".." }.joined(separator: "/")
        return text.contains("/") && fullPath.hasSuffix("/" + tail) && PathKind(at: fullPath) == nil
    }

    package var isCode: Bool { path.hasSuffix(".py") || path.hasSuffix(".so") }

    func with(sha256: String) -> SourceFile {
        SourceFile(name: name, path: path, fullPath: fullPath, sha256: sha256)
    }
}

extension ProgramRecord {
    func has(_ remark: Remark, about subject: String = "") -> Bool { files.contains(remark.about(subject)) }

    func subjects(of remark: Remark) -> [String] {
        let names = files.map(\.name).filter { $0.hasPrefix(remark.rawValue) }
        return names.map { String($0.dropFirst(remark.rawValue.count)) }
    }

    /// Every version of the files that it has read or looked for, and has not written.
    package var inputs: [SourceFile] { files.filter { !$0.isRemark && !has(.written, about: $0.name) } }

    var hasRemoteFiles: Bool { files.contains(where: \.isRemote) }

    /// Where `settings` has an option. One such as `weights` has a prefix there.
    func key(ofOption option: String) -> String {
        settings["option \(option)"] == nil ? option : "option \(option)"
    }

    func values(ofOption option: String) -> [SourceFile] {
        let name = FileRole.option.name(option)
        return files.filter { $0.name == name }
    }
}
