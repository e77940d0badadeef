import Files
import Foundation
import Hashing

/// A program of the user's that makes videos or judges them, with its options.
package struct WorkerProgram: Sendable, Hashable {
    package let path: String
    package private(set) var options: [String: OptionValue]
    /// Options that are given to several programs. It takes those that it has.
    package private(set) var shared: [String: OptionValue]
    /// How values were written, by option. An option that takes text gets `0500` as it is, not the number 500.
    package var spellings: [String: String] = [:]
    /// Identifies the script in the keys of its videos and scores.
    package let sha256: String
    /// The hash of the file as it is, which `sha256` need not be.
    let contents: String

    /// Bundled adapters that were edited without changing their videos, and users' copies of them: the hash of the file, and
    /// the hash under which the videos are stored. Any further edit makes an adapter another model again.
    private static let formerHashes = [
        "3f5fe0f67df57e5efb9c12d906894a12d07711e6e6db5573502d7c062e0d8eed": diffusersHash,
        "b9f67dd5e75a7c51eca1aac3c14692804ee476463b91aadbcdf8e8e18a8d9600": templateHash,
        "07b0cd074b88a9892c22dfa1a27d976c947abf5946c065790fc2c50e0808e817": templateHash,
        "bd0ca7af3fc67a26db153be5c4abb083a664c09fb391dbd5514dc915a0eabbd9": judgeHash,
    ]
    private static let judgeHash = "65312c48c9260bbe9eaec564df4483c1a7d851d22292b5ac85f1ac79ba36ffac"
    private static let templateHash = "10baa6a9533f2e715e72b58391f96df1abd50cfa6317f90e3ba2760fc56518ce"
    /// The bundled `diffusers_i2v` always has this hash, because its videos take days. An edit that changes them must raise the
    /// `version` in its description.
    private static let diffusersHash = "363dd9f473d200320d7b7a67564b3b727ba8990f44a2c065e3c3a7e15293a489"
    private static var diffusersPath: String { "\(adapters)/diffusers_i2v.py" }

    package init(path: String, options: [String: OptionValue] = [:], shared: [String: OptionValue] = [:])
        throws
    {
        let full = URL(fileURLWithPath: path).standardizedFileURL.path
        guard let sha256 = try? SHA256.hex(ofFile: full) else {
            throw WorkerError.unusable(
                path: full, expected: "a program", found: "no readable file", advice: "")
        }
        guard full.hasSuffix(".py") || access(full, X_OK) == 0 else {
            throw WorkerError.unusable(
                path: full, expected: "an executable, or a name that ends in .py",
                found: "a file that is not executable", advice: "Run `chmod +x \(full)`.")
        }
        self.path = full
        self.options = options
        self.shared = shared
        self.sha256 = full == Self.diffusersPath ? Self.diffusersHash : Self.formerHashes[sha256] ?? sha256
        contents = sha256
    }

    /// Whether the videos that earlier versions stored for these options are wrong: `diffusers_i2v` took 0 for "not given".
    package func droppedZeros(among options: [String: OptionValue]) -> Bool {
        path == Self.diffusersPath && options.values.contains { $0 == .integer(0) || $0 == .number(0) }
    }

    /// The folder that its files move with. The bundled adapters do not move with a project.
    var folder: String {
        path.hasPrefix(Self.adapters) ? FileManager.default.currentDirectoryPath : path.parentFolder
    }

    /// All options that the user has given. The program finds them in its environment.
    var given: [String: OptionValue] { shared.merging(options) { $1 } }

    package var name: String { URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent }

    /// The same with the written form of each value that the program takes as text.
    func withSpellings(for description: WorkerDescription) -> WorkerProgram {
        var program = self
        for (name, text) in spellings {
            guard let option = description.options?[name], option.kind == .text else { continue }
            if let value = options[name], value.text != text { program.options[name] = .text(text) }
            if let value = shared[name], value.text != text { program.shared[name] = .text(text) }
        }
        return program
    }

    var command: [String] { path.hasSuffix(".py") ? ["python3", path] : [path] }

    /// The folder of the adapters that come with this program, and of the Python module that they share.
    package static var adapters: String {
        Bundle.module.bundleURL.appendingPathComponent("adapters").path
    }

    /// The path of a program that somebody names: a file, or an adapter by its name. nil for neither.
    package static func path(named name: String, in folder: String? = nil) -> String? {
        let base = folder.map { URL(fileURLWithPath: $0.isEmpty ? "." : $0, isDirectory: true) }
        let own = URL(fileURLWithPath: name, relativeTo: base).standardizedFileURL.path
        let adapter = "\(adapters)/\(name).py"
        return [own, adapter].first { PathKind(at: $0) == .file }
    }

    package static var adapterNames: [String] {
        let files = (try? FileManager.default.contentsOfDirectory(atPath: adapters)) ?? []
        return files.filter { $0.hasSuffix(".py") && !$0.hasPrefix("i2vbench_") && $0 != "sitecustomize.py" }
            .map { String($0.dropLast(3)) }.sorted()
    }
}

/// The value of an option: a number, a text, true or false, or several of them by name.
public indirect enum OptionValue: Sendable, Hashable, Codable {
    case integer(Int), number(Double), text(String), flag(Bool), table([String: OptionValue])

    /// Reads what is given as `name=value`.
    package init(parsing text: String) {
        let number = Double(text).flatMap { $0.isFinite ? $0 : nil }
        self =
            Int(text).map(Self.integer) ?? number.map(Self.number) ?? Bool(text).map(Self.flag)
            ?? .text(text)
    }

    /// Reads the words that YAML has for true and false.
    package static func truthValue(of text: String) -> Bool? {
        ["true": true, "yes": true, "on": true, "false": false, "no": false, "off": false][text.lowercased()]
    }

    public init(from decoder: any Decoder) throws {
        let value = try decoder.singleValueContainer()
        self =
            if let flag = try? value.decode(Bool.self) {
                .flag(flag)
            } else if let number = try? value.decode(Int.self) {
                .integer(number)
            } else if let number = try? value.decode(Double.self) {
                .number(number)
            } else if let text = try? value.decode(String.self) { .text(text) } else {
                .table(try value.decode([String: OptionValue].self))
            }
    }

    public func encode(to encoder: any Encoder) throws {
        var value = encoder.singleValueContainer()
        switch self {
        case .integer(let number): try value.encode(number)
        case .number(let number): try value.encode(number)
        case .text(let text): try value.encode(text)
        case .flag(let flag): try value.encode(flag)
        case .table(let table): try value.encode(table)
        }
    }

    public var text: String {
        switch self {
        case .integer(let number): "\(number)"
        case .number(let number): "\(number)"
        case .text(let text): text
        case .flag(let flag): "\(flag)"
        case .table(let table):
            table.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value.text)" }.joined(separator: ", ")
        }
    }
}
