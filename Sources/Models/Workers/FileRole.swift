import Files
import Records

/// Says how a recorded file is found again in a later command.
///
/// A *record* (`ProgramRecord`) lists the files, with their hashes, that a custom model or metric has used for its stored
/// results. The role is a prefix of a file's name there. For example, `option ckpt` is whichever file the option `ckpt`
/// names, even if its path has changed. A name without a prefix is a module from the worker's description, or a path.
enum FileRole: String {
    /// A module that was first imported while the process worked, after it had described itself.
    case importedModule = "import "
    /// Such a module in a folder that the script adds to the search path while it works.
    case loadedModule = "load "
    /// The file or folder that an option names, as in `option ckpt`, or a file in it, as in `option model/vae/config.json`.
    case option = "option "
    /// The entry with the highest number in a folder that the program has listed, as in `newest runs/step_#.pt`.
    case newest = "newest "
    /// The most recently modified entry of such a series.
    case lastModified = "last modified "
    /// A file of the newest commit that the cache of the Hugging Face Hub has.
    case hub = "hub "
    /// One of the `RemoteFiles`.
    case remote = "remote "
    /// One of the `Variables`.
    case variable = "variable "

    func name(_ subject: some StringProtocol) -> String { rawValue + subject }

    /// Returns the file's name without this prefix, or nil if it has another role.
    func subject(of file: SourceFile) -> String? {
        file.name.hasPrefix(rawValue) ? String(file.name.dropFirst(rawValue.count)) : nil
    }
}

/// A fact that a `ProgramRecord` keeps in addition to file versions. It is stored like a file without a path or a hash.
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

    /// Whether the file is deleted and its path ends with `text`. A plan's relative path is made absolute only if it exists.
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

    /// Returns an option's key in `settings`. An option whose name is reserved, such as `weights`, has a prefix there.
    func key(ofOption option: String) -> String {
        settings["option \(option)"] == nil ? option : "option \(option)"
    }

    func values(ofOption option: String) -> [SourceFile] {
        let name = FileRole.option.name(option)
        return files.filter { $0.name == name }
    }
}
