import CArchive
import Foundation

/// Writes a ZIP or tar file. It has no times or owners, so the same members give the same bytes.
package final class ArchiveWriter {
    package enum Format {
        /// Members of an uncompressed ZIP file can be memory-mapped.
        case zip(isCompressed: Bool)
        case tar
    }

    package typealias Sink = (UnsafeRawBufferPointer) throws -> Void

    /// Why a member cannot be written, unless the sink is the cause.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
    }

    private final class Output {
        let sink: Sink
        /// The error that the sink threw. It is kept here because it cannot pass through C.
        var error: (any Error)?

        init(_ sink: @escaping Sink) { self.sink = sink }
    }

    private let output: Output
    private let handle: OpaquePointer = archive_write_new()

    /// - Parameter sink: receives the file's bytes in order. All methods throw its errors, and `Failure`.
    package init(_ format: Format, to sink: @escaping Sink) throws {
        output = Output(sink)
        switch format {
        case .zip(let isCompressed):
            try check(archive_write_set_format_zip(handle))
            let options = "hdrcharset=UTF-8,compression=\(isCompressed ? "deflate" : "store")"
            try check(withUTF8Names { archive_write_set_options(handle, options) })
        case .tar:
            // Plain ustar, with extended headers only for the names and sizes that need them.
            try check(archive_write_set_format_pax_restricted(handle))
        }
        // Blocks are for tapes: without them, nothing is copied or padded.
        try check(archive_write_set_bytes_per_block(handle, 0))
        let write: @convention(c) (OpaquePointer?, UnsafeMutableRawPointer?, UnsafeRawPointer?, Int) -> Int =
            {
                _, context, start, count in
                let output = Unmanaged<Output>.fromOpaque(context!).takeUnretainedValue()
                do {
                    try output.sink(UnsafeRawBufferPointer(start: start, count: count))
                    return count
                } catch {
                    output.error = error
                    return Int(ARCHIVE_FATAL)
                }
            }
        try check(archive_write_open(handle, Unmanaged.passUnretained(output).toOpaque(), nil, write, nil))
    }

    deinit {
        // Freeing alone would complete an abandoned archive.
        archive_write_fail(handle)
        archive_write_free(handle)
    }

    /// Adds a file of `size` bytes, which `body` writes.
    package func add(_ name: String, size: Int, _ body: (Sink) throws -> Void) throws {
        let header = archive_entry_new()
        defer { archive_entry_free(header) }
        archive_entry_set_pathname(header, name)
        archive_entry_set_mode(header, S_IFREG | 0o644)
        archive_entry_set_size(header, Int64(size))
        try check(withUTF8Names { archive_write_header(handle, header) })

        // libarchive would cut or pad the contents to the declared size.
        let wrongSize = Failure(description: "\(name) does not have the expected \(size) bytes")
        var missing = size
        try body { bytes in
            guard bytes.count <= missing else { throw wrongSize }
            missing -= bytes.count
            var rest = bytes
            while !rest.isEmpty {
                let written = archive_write_data(handle, rest.baseAddress, rest.count)
                guard written > 0 else { throw failure }
                rest = UnsafeRawBufferPointer(rebasing: rest.dropFirst(written))
            }
        }
        guard missing == 0 else { throw wrongSize }
    }

    package func add(_ name: String, _ contents: [UInt8]) throws {
        try add(name, size: contents.count) { write in try contents.withUnsafeBytes(write) }
    }

    /// Writes what follows the last member.
    package func finish() throws { try check(archive_write_close(handle)) }

    /// The bytes of a compressed ZIP file of texts.
    package static func zip(_ members: [(name: String, text: String)]) throws -> [UInt8] {
        var file: [UInt8] = []
        let writer = try ArchiveWriter(.zip(isCompressed: true)) { file += $0 }
        for member in members { try writer.add(member.name, Array(member.text.utf8)) }
        try writer.finish()
        return file
    }

    private func check(_ status: Int32) throws {
        guard status == ARCHIVE_OK, output.error == nil else { throw failure }
    }

    private var failure: any Error { output.error ?? Failure(description: libarchiveMessage(handle)) }
}
