import Files
import Foundation
import Hashing

/// The script or executable of a custom model or metric, with its options.
package struct WorkerProgram: Sendable, Hashable {
    package let path: String
    package private(set) var options: [String: OptionValue]
    /// Options that are given to several programs. It takes those that it has.
    package private(set) var shared: [String: OptionValue]
    /// How values were written, by option. An option that takes text gets `0500` as it is, not the number 500.
    package var spellings: [String: String] = [:]
    /// Identifies the script in the keys of its videos and scores.
    package let sha256: String
    /// The real hash of the file. `sha256` may differ from it for a bundled adapter.
    let contents: String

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
        self.sha256 = Self.storedHash(of: full, contents: sha256)
        contents = sha256
    }

    /// The folder that its files move with. The bundled adapters do not move with a project.
    var folder: String {
        path.hasPrefix(Self.adapters) ? FileManager.default.currentDirectoryPath : path.parentFolder
    }

    /// All options that the user has given. The program finds them in its environment.
    var given: [String: OptionValue] { shared.merging(options) { $1 } }

    package var name: String { URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent }

    /// Returns the program with the written form of each value that it takes as text.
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
