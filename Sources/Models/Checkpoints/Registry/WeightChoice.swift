import Files
import Foundation

/// Which weights the user chose.
public enum WeightChoice: Sendable, Hashable, CustomStringConvertible {
    case official
    /// The small weights included in this package.
    case demo
    /// The small ConsistI2V included in this package, which preserves any input image. It supplies no network of a metric.
    case small
    /// Pseudorandom weights computed from tensor names and a salt.
    case synthetic(salt: String)
    /// A file, or a folder that contains files under their official names.
    case path(String)
    /// Several sources in order of preference. Each network comes from the first source that has it.
    case list([WeightChoice])

    /// Parses `official`, `demo`, `small`, `synthetic`, `synthetic:SALT`, a path, or several of these separated by commas.
    ///
    /// A comma is part of a path if that path exists. A salt extends to the end of the text. `small` is a path if
    /// it holds weights.
    public init(_ text: String) {
        self.init(text, resolvingPaths: { $0 })
    }

    /// - Parameter resolve: turns a path as it was written into the one to open, for example relative to a plan.
    package init(_ text: String, resolvingPaths resolve: (String) -> String) {
        var pieces = text.components(separatedBy: ",")[...]
        var sources: [WeightChoice] = []
        while !pieces.isEmpty {
            // A shell expands a tilde only at the start of an argument.
            if !sources.isEmpty, let first = pieces.first, first.hasPrefix("~/"),
                let home = HubCache.home(ProcessInfo.processInfo.environment)
            {
                pieces[pieces.startIndex] = home.path + first.dropFirst()
            }
            let length = Self.lengthOfSource(startingAt: pieces, resolve)
            sources.append(Self.source(pieces.prefix(length).joined(separator: ","), resolve))
            pieces = pieces.dropFirst(length)
        }
        self = sources.count == 1 ? sources[0] : .list(sources)
    }

    private static let saltPrefix = "synthetic:"

    /// How many of the comma-separated pieces belong to the first source.
    private static func lengthOfSource(startingAt pieces: ArraySlice<String>, _ resolve: (String) -> String)
        -> Int
    {
        if pieces.first?.hasPrefix(saltPrefix) == true { return pieces.count }
        let longestPath = stride(from: pieces.count, to: 1, by: -1).first { length in
            PathKind(at: resolve(pieces.prefix(length).joined(separator: ","))) != nil
        }
        return longestPath ?? 1
    }

    private static func source(_ text: String, _ resolve: (String) -> String) -> WeightChoice {
        switch text {
        case "official": .official
        case "demo": .demo
        case "small" where !holdsWeights(resolve(text)): .small
        case "synthetic": .synthetic(salt: "")
        case "": .path("")
        case _ where text.hasPrefix(saltPrefix): .synthetic(salt: String(text.dropFirst(saltPrefix.count)))
        default: .path(resolve(text))
        }
    }

    private static func holdsWeights(_ path: String) -> Bool {
        guard let kind = PathKind(at: path) else { return false }
        return kind == .file || WeightFolder(path).files.contains(where: WeightLocator.isRecognised)
    }

    /// The sources as the user has named them, in order of preference.
    package var entries: [WeightChoice] {
        guard case .list(let choices) = self else { return [self] }
        return choices.flatMap(\.entries)
    }

    /// The sources of the metrics' networks.
    ///
    /// - Parameter standard: applies if the choice names nothing but the small model.
    package func forMetrics(otherwise standard: WeightChoice = .official) -> WeightChoice {
        guard entries.contains(.small) else { return self }
        let others = entries.filter { $0 != .small }
        return others.count > 1 ? .list(others) : others.first ?? standard
    }

    /// The sources in order of preference. None of them is a list. Like `demo`, `small` supplies a whole built-in model, so it is
    /// listed as that.
    package var sources: [WeightChoice] { entries.map { $0 == .small ? .demo : $0 } }

    /// Whether `small` is listed before any `demo`.
    package var prefersSmall: Bool { entries.first { $0 == .small || $0 == .demo } == .small }

    /// Whether the official weights are among the sources.
    package var includesOfficial: Bool { sources.contains(.official) }

    public var description: String {
        switch self {
        case .official: "official"
        case .demo: "demo"
        case .small: "small"
        case .synthetic(let salt): salt.isEmpty ? "synthetic" : Self.saltPrefix + salt
        case .path(let path): path
        case .list(let choices): choices.map(\.description).joined(separator: ",")
        }
    }
}
