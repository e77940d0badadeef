import ArgumentParser
import Files
import Foundation
import Media

/// A command that replaces files under the names that the user gives. `I2VBench` checks them before the command runs.
///
/// Reports need no such check: `ReportFolder` replaces only what it has written itself.
protocol WritingCommand: SendableMetatype {
    var inputs: [NamedPath] { get throws }
    var outputs: [NamedPath] { get }
}

extension WritingCommand {
    /// Rejects an output that would replace an input or another output.
    func checkOutputs() throws {
        var protectedPaths = try inputs
        for output in outputs {
            if let other = protectedPaths.first(where: output.replaces) {
                throw UsageError(
                    description:
                        "\(output.option) \(output.path) would replace the file of \(other.option). Choose another name."
                )
            }
            protectedPaths.append(output)
        }
    }
}

/// A file or folder that an option or argument names.
struct NamedPath {
    let option: String
    let path: String

    /// Without the paths that are not given.
    static func all(_ paths: KeyValuePairs<String, String?>) -> [NamedPath] {
        paths.compactMap { option, path in path.map { NamedPath(option: option, path: $0) } }
    }

    /// The same text for all spellings of a path, whether or not the file exists yet.
    private var location: String {
        let file = MediaPath(path).file
        let url = URL(fileURLWithPath: file)
        if PathKind(at: file) != nil { return url.resolvingSymlinksInPath().path }
        let folder = url.deletingLastPathComponent().resolvingSymlinksInPath()
        return folder.appendingPathComponent(url.lastPathComponent).path
    }

    /// Whether writing to this path could destroy the other one. If both exist, that is also so if one lies inside the other: any
    /// file in an input folder may be read, and a folder of frames is replaced as a whole.
    fileprivate func replaces(_ other: NamedPath) -> Bool {
        let destination = location
        let otherLocation = other.location
        guard PathKind(at: destination) != nil, PathKind(at: otherLocation) != nil else {
            return destination == otherLocation
        }
        return (destination + "/").hasPrefix(otherLocation + "/")
            || otherLocation.hasPrefix(destination + "/")
    }
}
