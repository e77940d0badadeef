import Foundation
import Tensor

/// Keeps the machine code of kernels between processes, for one compiler and one kind of GPU.
///
/// A file holds the source in front of the code, so two sources with the same hash never get each other's code.
package struct KernelCache: Sendable {
    private let folder: URL

    package init(folder: URL) { self.folder = folder }

    package func code(of source: String) -> Data? {
        guard let content = try? Data(contentsOf: file(of: source)), content.starts(with: heading(source))
        else {
            return nil
        }
        // A copy is aligned as the driver expects it.
        return Data(content.dropFirst(heading(source).count))
    }

    /// Where the folder cannot be written, later processes compile again.
    package func keep(_ code: Data, of source: String) {
        try? FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        try? (heading(source) + code).write(to: file(of: source), options: .atomic)
    }

    private func heading(_ source: String) -> Data { Data(source.utf8) + [0] }

    private func file(of source: String) -> URL {
        folder.appending(path: String(source.stableHash, radix: 16))
    }
}
