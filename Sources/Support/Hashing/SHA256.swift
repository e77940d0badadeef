import COpenSSL
import Foundation

/// Incremental SHA-256.
package final class SHA256 {
    private let context = EVP_MD_CTX_new()

    package init() {
        let status = EVP_DigestInit_ex(context, EVP_sha256(), nil)
        precondition(status == 1, "SHA-256 is not available in libcrypto")
    }

    deinit { EVP_MD_CTX_free(context) }

    /// Appends bytes to the hashed message.
    package func update(_ bytes: UnsafeRawBufferPointer) {
        EVP_DigestUpdate(context, bytes.baseAddress, bytes.count)
    }

    /// Returns the digest of all bytes in lower-case hexadecimal. Call it only once.
    package func hexDigest() -> String {
        var digest = [UInt8](repeating: 0, count: 32)
        EVP_DigestFinal_ex(context, &digest, nil)
        return digest.hex
    }

    /// Returns the digest of `bytes` in lower-case hexadecimal.
    package static func hex(of bytes: some Sequence<UInt8>) -> String {
        let hash = SHA256()
        Array(bytes).withUnsafeBytes { hash.update($0) }
        return hash.hexDigest()
    }

    /// Returns the digest of a file in lower-case hexadecimal. An unchanged file is read only once, in blocks of 1 MiB.
    ///
    /// - Parameter willBeDecoded: whether `FileDigests` may keep the bytes of a small file.
    ///
    /// Throws the file system's error, which names the file.
    package static func hex(ofFile path: String, willBeDecoded: Bool = false) throws -> String {
        guard let stamp = FileStamp(path: path) else { return try read(path) { _ in } }
        let digests = FileDigests.current
        return try digests.digest(stamp) {
            guard willBeDecoded, digests.hasRoom(for: stamp.size) else { return try read(path) { _ in } }
            var contents: [UInt8] = []
            contents.reserveCapacity(stamp.size)
            let digest = try read(path) { contents += $0 }
            if contents.count == stamp.size { digests.keep(contents, of: stamp) }
            return digest
        }
    }

    /// Hashes a small file that is about to be decoded and keeps its bytes, so that it is read only once.
    package static func keep(_ path: String, upTo limit: Int = .max) {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG, status.st_size <= limit,
            FileDigests.current.isNew(FileStamp(path: path, status))
        else { return }
        // Decoding names what is wrong with a file.
        _ = try? hex(ofFile: path, willBeDecoded: true)
    }

    /// Returns the digest of a file without asking or telling `FileDigests`. `body` gets each piece after it is hashed.
    package static func read(_ path: String, _ body: (UnsafeRawBufferPointer) throws -> Void) throws -> String
    {
        let hash = SHA256()
        try FileHandle.read(path) {
            hash.update($0)
            try body($0)
        }
        return hash.hexDigest()
    }
}

extension FileHandle {
    /// Hands over the bytes of a file in pieces of at most 1 MiB. Throws the file system's error, which names the file.
    package static func read(_ path: String, _ body: (UnsafeRawBufferPointer) throws -> Void) throws {
        let handle = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
        defer { try? handle.close() }
        try handle.readPieces(body)
    }

    /// The remaining bytes. Foundation's own `read(upToCount:)` asks the system for a page at a time.
    package func readPieces(_ body: (UnsafeRawBufferPointer) throws -> Void) throws {
        let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 20, alignment: 16)
        defer { buffer.deallocate() }
        while true {
            let count = Foundation.read(fileDescriptor, buffer.baseAddress, buffer.count)
            if count == 0 { return }
            if count < 0 {
                if errno == EINTR { continue }
                throw POSIXError(POSIXErrorCode(rawValue: errno) ?? .EIO)
            }
            try body(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
        }
    }
}

/// The git object id of a file: SHA-1 of `blob SIZE\0` and its bytes.
package enum GitBlobID {
    /// Returns the object id in lower-case hexadecimal. Throws the file system's error, which names the file.
    package static func hex(ofFile path: String) throws -> String {
        let handle = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
        defer { try? handle.close() }
        let size = try handle.seekToEnd()
        try handle.seek(toOffset: 0)
        let context = EVP_MD_CTX_new()
        defer { EVP_MD_CTX_free(context) }
        let status = EVP_DigestInit_ex(context, EVP_sha1(), nil)
        precondition(status == 1, "SHA-1 is not available in libcrypto")
        Array("blob \(size)\0".utf8).withUnsafeBytes {
            _ = EVP_DigestUpdate(context, $0.baseAddress, $0.count)
        }
        try handle.readPieces { EVP_DigestUpdate(context, $0.baseAddress, $0.count) }
        var digest = [UInt8](repeating: 0, count: 20)
        EVP_DigestFinal_ex(context, &digest, nil)
        return digest.hex
    }
}

extension [UInt8] {
    /// In lower-case hexadecimal.
    fileprivate var hex: String {
        String(unsafeUninitializedCapacity: 2 * count) { text in
            for place in text.indices.prefix(2 * count) {
                let digit = place % 2 == 0 ? self[place / 2] >> 4 : self[place / 2] & 15
                text[place] = digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10
            }
            return 2 * count
        }
    }
}
