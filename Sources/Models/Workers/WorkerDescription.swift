import Hashing
import Records

/// The JSON line with which a worker describes itself when it starts: its name, options, files and outputs. Fields that only
/// generators or only custom metrics (judges) have are nil in the others.
package struct WorkerDescription: Sendable, Hashable, Codable {
    package struct Option: Sendable, Hashable, Codable {
        package enum Kind: String, Sendable, Codable { case integer, number, text, flag, table }

        /// The declared type, if any. `kind` is the one that applies.
        private var type: Kind?
        package var `default`: OptionValue?
        /// The allowed values, or nil for any value of its type.
        package var values: [OptionValue]?
        package var help: String?
        /// Whether it names a file or folder that the program writes to, whose contents therefore decide nothing.
        package var output: Bool?
        /// Options of i2vbench that mean this one, such as `steps` for `num_inference_steps`.
        package var aliases: [String]?

        /// Without a declaration, an option has the type of its default.
        var kind: Kind {
            if let type { return type }
            switch self.default {
            case .integer?: return .integer
            case .number?: return .number
            case .flag?: return .flag
            case .table?: return .table
            case .text?, nil: return .text
            }
        }

        /// Returns a value's text for the keys of results.
        func keyText(of value: OptionValue) -> String {
            // Earlier versions passed an untyped flag to the script as the text `true` or `false`, and Python treats both as
            // true. Results under these spellings may be wrong, so keys now have capitals and do not find them.
            guard type == nil, case .flag(let isOn) = value else { return value.text }
            return isOn ? "True" : "False"
        }

        /// The value in the option's type; nil if it has another one.
        func accepted(_ value: OptionValue) -> OptionValue? {
            let typed: OptionValue? =
                switch (kind, value) {
                case (.integer, .integer), (.number, .number), (.flag, .flag), (.table, .table): value
                case (.number, .integer(let number)): .number(Double(number))
                case (.flag, .text(let text)): OptionValue.truthValue(of: text).map(OptionValue.flag)
                case (.text, _): .text(value.text)
                default: nil
                }
            return typed.flatMap { values?.contains($0) == false ? nil : $0 }
        }

        var expected: String {
            values.map { "one of " + $0.map(\.text).joined(separator: ", ") }
                ?? [
                    .integer: "a whole number", .number: "a number", .flag: "true or false",
                    .table: "values by name, such as {yes: 1, no: 0}",
                ][kind]
                ?? "text"
        }
    }

    package struct Component: Sendable, Hashable, Codable {
        var name: String
        /// The flag that switches the component. Its default is the full model's value.
        var option: String
    }

    package var `protocol`: Int
    package var name: String
    package var version: OptionValue?
    /// An identifier of its weights, such as a hash, a commit or a release.
    package var weights: String?
    package var options: [String: Option]?
    /// The files that `weights` stands for, by their names: a SHA-256, or the full path of a copy.
    var remoteFiles: [String: String]?
    /// The files of each stored value of `weights` that it was asked about, in the form of `remoteFiles`.
    var storedRemoteFiles: [String: [String: String]]?
    /// The options that only choose `weights`, such as a revision.
    var weightsOptions: [String]?
    /// Whether it reports the files that it reads.
    var seesReads: Bool?
    /// Paths of further files and folders that it consists of.
    package var files: [String]?
    /// Environment variables that count even if no read of them is seen, and patterns of those that never do.
    var variables: [String]?
    var ignoredVariables: [String]?
    /// The environment variables that it has read so far, or that its code names.
    var likelyVariables: [String]?
    /// Paths of the user's Python modules that it has imported, by their names.
    var modules: [String: String]?
    /// The paths of the modules that its code suggests it may import later, by their names.
    var laterModules: [String: String]?
    /// Where it would find the top-level modules that it was asked about; empty for one that it cannot find yet.
    var locations: [String: String]?
    /// Warnings to show before the first video. Pages and exports only say that there are some.
    package var warnings: [String]?
    package var namedWarnings: [String] { (warnings ?? []).map { "\(name): \($0)" } }
    /// The largest number of requests in one batch, or nil for one.
    package var batch: Int?
    /// The options that it reads only once, such as a checkpoint. It takes the others from each request. nil if it does not
    /// say; then any option may be read only once.
    package var restart: [String]?

    /// Length of a generator's videos; nil if it depends on the request.
    package var frames: Int?
    package var width: Int?
    package var height: Int?
    /// Frame rate of videos that do not state one.
    package var fps: Double?
    /// Whether `fps` is only a guess, which the option of that name replaces.
    package var guessedFps: Bool?
    /// The number of frames of a real video that one generated frame spans. An option of this name replaces it.
    package var frameStride: Double?
    /// How it brings an input image to the shape of its videos: `crop`, `stretch` or `pad`.
    package var imageFit: String?
    /// The values of black and white in floating-point frames.
    package var valueRange: [Double]?
    /// The fields of a request that it cannot use: `prompt`, `negative_prompt`.
    package var ignores: [String]?
    /// The parts that an ablation can switch off, in the order in which it removes them.
    var components: [Component]?

    /// The range of a judge's scores.
    package var range: [Double]?
    /// Whether higher or lower numbers are better: `higher`, `lower` or `neither`.
    package var direction: String?
    package var unit: String?
    /// The inputs that a judge needs in addition to the video: `prompt`, `image`.
    package var needs: [String]?
    /// Number of frames, evenly spaced, that a judge wants as pictures; nil for the video's file alone.
    package var pictures: Int?
    /// The metric family of a judge: `realism`, `input_image`, `motion` or `text`.
    package var family: String?

    static let current = 1
}

extension WorkerDescription.Option {
    private enum CodingKeys: String, CodingKey { case type, `default`, values, help, output, aliases }

    /// Reads the fields, or a bare default such as `25`.
    package init(from decoder: any Decoder) throws {
        guard let fields = try? decoder.container(keyedBy: CodingKeys.self) else {
            self.default = try OptionValue?(from: decoder)
            return
        }
        type = try fields.decodeIfPresent(Kind.self, forKey: .type)
        self.default = try fields.decodeIfPresent(OptionValue.self, forKey: .default)
        values = try fields.decodeIfPresent([OptionValue].self, forKey: .values)
        help = try fields.decodeIfPresent(String.self, forKey: .help)
        output = try fields.decodeIfPresent(Bool.self, forKey: .output)
        aliases = try fields.decodeIfPresent([String].self, forKey: .aliases)
    }
}

extension WorkerDescription {
    /// The option that a name such as `steps` stands for; nil if it is no alias.
    package func option(withAlias alias: String) -> String? {
        let known = options ?? [:]
        guard known[alias] == nil else { return nil }
        return known.keys.sorted().first { known[$0]?.aliases?.spelt(like: alias) != nil }
    }

    /// Returns an option's default, converted to the option's type.
    package func defaultValue(of name: String) -> OptionValue? {
        guard let option = options?[name], let value = option.default else { return nil }
        return option.accepted(value) ?? value
    }

    /// Whether two processes are the same model. Their source files are compared by their contents instead.
    func agrees(with other: WorkerDescription) -> Bool {
        var other = other
        other.files = files
        if other.weights != weights, remoteFiles != nil, RemoteFiles(other).files == RemoteFiles(self).files {
            other.weights = weights
        }
        other.remoteFiles = remoteFiles
        other.storedRemoteFiles = storedRemoteFiles
        other.modules = modules
        other.likelyVariables = likelyVariables
        other.locations = locations
        other.laterModules = laterModules
        return self == other
    }

    /// The values of all options: the given ones, checked, over the defaults.
    ///
    /// - Throws: `WorkerError.option`.
    func values(for program: WorkerProgram) throws -> [String: OptionValue] {
        let known = options ?? [:]
        let shared = resolvingAliases(in: program.shared).filter { known[$0.key] != nil }
        let given = shared.merging(resolvingAliases(in: program.options)) { $1 }
        var values: [String: OptionValue] = [:]
        for name in known.keys { values[name] = defaultValue(of: name) }
        // A default may be a credential too, as with `os.environ["API_KEY"]`.
        for (name, value) in values.merging(given, uniquingKeysWith: { $1 }).sorted(by: { $0.key < $1.key }) {
            try WorkerError.rejectSecret(inOption: name, value: value.text)
        }
        for (name, value) in given.sorted(by: { $0.key < $1.key }) {
            guard let option = known[name] else {
                throw WorkerError.option(
                    name, worker: self.name,
                    expected: known.isEmpty
                        ? "no options" : "one of \(known.keys.sorted().joined(separator: ", "))", found: name)
            }
            guard let accepted = option.accepted(value) else {
                throw WorkerError.option(
                    name, worker: self.name, expected: option.expected, found: value.text)
            }
            values[name] = accepted
        }
        return values
    }

    private func resolvingAliases(in values: [String: OptionValue]) -> [String: OptionValue] {
        var resolved = values
        for (alias, value) in values {
            guard let name = option(withAlias: alias) else { continue }
            resolved[alias] = nil
            resolved[name] = values[name] ?? value
        }
        return resolved
    }
}

extension WorkerDescription {
    /// Identifies a custom metric with these options, at a revision of its code.
    package func hash(revision: String, options: [String: String]) -> String {
        let settings = options.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
        let lines = [revision, version?.text ?? "", weights ?? ""] + settings
        return SHA256.hex(of: lines.joined(separator: "\n").utf8)
    }
}
