import Foundation

/// Whether a path is a file or a folder. Symbolic links are followed.
package enum PathKind: Sendable {
    /// Anything but a folder, such as a pipe.
    case file
    case folder

    /// Returns nil if nothing exists at the path.
    package init?(at path: String) {
        var isFolder: ObjCBool = false
        guard FileManager.default.fileExists(atPath: path, isDirectory: &isFolder) else { return nil }
        self = isFolder.boolValue ? .folder : .file
    }
}
