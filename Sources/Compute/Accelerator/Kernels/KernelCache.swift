import Foundation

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

    /// Named by FNV-1a, since Swift's own hashes differ between processes.
    private func file(of source: String) -> URL {
        let hash = source.utf8.reduce(UInt64(0xCBF2_9CE4_8422_2325)) { ($0 ^ UInt64($1)) &* 0x100_0000_01B3 }
        return folder.appending(path: String(hash, radix: 16))
    }
}
