import Files
import Foundation
import TestSupport
import Testing

/// What we rely on in libarchive, and what we check beyond it.
@Suite("ZIP and tar files")
struct ArchiveTests {
    /// The long name needs an extended header in a tar file, and the last member several of libarchive's blocks.
    private static let members: [(name: String, bytes: [UInt8])] = [
        ("a.txt", [1, 2, 3]), ("empty", []), (String(repeating: "long", count: 40), [4]),
        ("large", (0..<600_000).map { UInt8(truncatingIfNeeded: $0 * 7 + $0 >> 9) }),
    ]

    private static func written(
        _ format: ArchiveWriter.Format, _ members: [(name: String, bytes: [UInt8])] = members
    ) throws -> [UInt8] {
        var file: [UInt8] = []
        let writer = try ArchiveWriter(format) { file += $0 }
        for member in members { try writer.add(member.name, member.bytes) }
        try writer.finish()
        return file
    }

    private func readAll(_ format: ArchiveReader.Format, _ bytes: [UInt8]) throws -> [[UInt8]] {
        let archive = try ArchiveReader(format, bytes: bytes)
        return try archive.entries.map(archive.contents)
    }

    /// Runs a script whose argument is a file with these bytes, and returns the file's bytes afterwards.
    @discardableResult
    private func python(_ script: String, on bytes: [UInt8] = []) throws -> [UInt8] {
        let folder = try ScratchFolder()
        defer { withExtendedLifetime(folder) {} }
        let path = try folder.write(bytes, as: "archive")
        let result = try ChildProcess.run([
            "/usr/bin/env", "python3", "-c", "import sys, tarfile, zipfile\npath = sys.argv[1]\n" + script,
            path,
        ])
        try #require(result.status == 0, "\(result.errors)")
        return Array(try Data(contentsOf: URL(fileURLWithPath: path)))
    }

    /// Mapped checkpoints use these ranges. libarchive does not document that its position is exact after a header.
    @Test func theRangesOfStoredMembersAreExact() throws {
        let files: [(ArchiveReader.Format, [UInt8])] = [
            (.zip, ZipFixture.archive(Self.members)), (.zip, ZipFixture.archive(Self.members, isLarge: true)),
            (.zip, try Self.written(.zip(isCompressed: false))), (.tar, try Self.written(.tar)),
        ]
        for (format, file) in files {
            let entries = try ArchiveReader(format, bytes: file).entries
            #expect(entries.map(\.name) == Self.members.map(\.name))
            #expect(entries.map { Array(file[$0.range]) } == Self.members.map(\.bytes))
        }
    }

    @Test(arguments: [false, true])
    func membersAreReadInAnyOrder(isCompressed: Bool) throws {
        let archive = try ArchiveReader(.zip, bytes: Self.written(.zip(isCompressed: isCompressed)))
        #expect(archive.entries.last?.isStored == !isCompressed)
        // A member that was left half read must not disturb the next one.
        try archive.open(archive.entries[0]).read(upTo: 1) { _ in }
        for index in [3, 0, 2, 2, 1, 3] {
            #expect(try archive.contents(of: archive.entries[index]) == Self.members[index].bytes)
        }
    }

    /// PyTorch orders its records as text, and a network asks for them by number.
    @Test func manyMembersNeedFewPasses() throws {
        let names = (0..<1200).map(String.init)
        let file = ZipFixture.archive(names.sorted().map { ($0, [0]) })
        var bytesRead = 0
        let archive = try ArchiveReader(.zip, size: file.count) { target, offset in
            let count = file.dropFirst(offset).prefix(target.count).copyBytes(to: target)
            bytesRead += count
            return count
        }
        let byName = Dictionary(uniqueKeysWithValues: archive.entries.map { ($0.name, $0) })
        for name in names { _ = try archive.contents(of: #require(byName[name])) }
        #expect(bytesRead < 10 * file.count)
    }

    @Test func pythonReadsOurFiles() throws {
        let members: [(name: String, bytes: [UInt8])] = [("größe/猫.txt", [1, 2, 3])]
        let name = #"name = "gr\u00f6\u00dfe/\u732b.txt""#
        for isCompressed in [false, true] {
            try python(
                """
                \(name)
                archive = zipfile.ZipFile(path)
                assert archive.read(name) == bytes([1, 2, 3])
                assert archive.getinfo(name).date_time == (1980, 1, 1, 0, 0, 0)
                """, on: Self.written(.zip(isCompressed: isCompressed), members))
        }
        try python(
            """
            \(name)
            archive = tarfile.open(path)
            assert archive.extractfile(name).read() == bytes([1, 2, 3])
            assert archive.getmember(name).mtime == 0
            """, on: Self.written(.tar, members))
    }

    /// Like the program, the tests run in the locale "C".
    @Test func namesLinksAndMethodsOfPythonsFiles() throws {
        let file = try python(
            #"""
            with zipfile.ZipFile(path, "w") as archive:
                archive.writestr("gr\u00f6\u00dfe/\u732b.txt", "cat", zipfile.ZIP_DEFLATED)
                link = zipfile.ZipInfo("link")
                link.external_attr = 0o120777 << 16
                archive.writestr(link, "../outside")
                archive.writestr("packed", "cat", zipfile.ZIP_BZIP2)
                archive.comment = b"a comment"
            """#)
        let archive = try ArchiveReader(.zip, bytes: file)
        try #require(archive.entries.map(\.name) == ["größe/猫.txt", "link", "packed"])
        #expect(try archive.contents(of: archive.entries[0]) == Array("cat".utf8))
        #expect(archive.entries[1].kind == .symbolicLink(target: "../outside"))
        #expect(try archive.contents(of: archive.entries[1]) == Array("../outside".utf8))
        #expect(throws: Damage.self) { try archive.contents(of: archive.entries[2]) }
    }

    @Test(arguments: [false, true])
    func aChangedByteIsNoticed(isCompressed: Bool) throws {
        var file = try Self.written(.zip(isCompressed: isCompressed))
        let large = try #require(ArchiveReader(.zip, bytes: file).entries.last)
        file[large.range.lowerBound + 500] ^= 1
        let archive = try ArchiveReader(.zip, bytes: file)
        #expect(throws: Damage.self) { try archive.contents(of: archive.entries[3]) }
        #expect(try archive.contents(of: archive.entries[0]) == Self.members[0].bytes)
    }

    /// Limits against ZIP bombs look at the declared sizes.
    @Test func aMemberGivesNoMoreThanItDeclares() throws {
        var file = try Self.written(.zip(isCompressed: true), [("a", [UInt8](repeating: 0, count: 1 << 20))])
        let directory = try #require(file.firstRange(of: Array("PK\u{1}\u{2}".utf8))).lowerBound
        for sizeField in [22, directory + 24] {
            file.replaceSubrange(sizeField..<sizeField + 4, with: ZipFixture.little(UInt32(100)))
        }
        let archive = try ArchiveReader(.zip, bytes: file)
        var received = 0
        #expect(throws: Damage.self) { try archive.open(archive.entries[0]).read { received += $0.count } }
        #expect(received <= 100)
    }

    @Test func contradictoryDirectoriesAreRejected() throws {
        let sound = ZipFixture.archive([("a", [1, 2, 3]), ("b", [1, 2, 3])])
        #expect(try readAll(.zip, sound).count == 2)
        // Two directory entries of 47 bytes are followed by the end record.
        let firstEntry = sound.count - 22 - 2 * 47
        var sameHeader = sound
        sameHeader[firstEntry + 47 + 42] = 0
        var overlapping = sound
        for sizeField in [20, 24] { overlapping[firstEntry + sizeField] = 36 }
        var encrypted = sound
        encrypted[6] = 1
        for file in [sameHeader, overlapping, encrypted, ZipFixture.archive([("a", [1]), ("a", [2])])] {
            #expect(throws: Damage.self) { try ArchiveReader(.zip, bytes: file) }
        }
    }

    @Test func truncatedFilesAreRejected() throws {
        let members = Array(Self.members.prefix(3))
        let zip = try Self.written(.zip(isCompressed: true), members)
        for length in 0..<zip.count {
            #expect(throws: ArchiveReader.noEnd) { try readAll(.zip, Array(zip.prefix(length))) }
        }
        // Two blocks of zeros end a tar file.
        let tar = try Self.written(.tar, members)
        for length in stride(from: 0, through: tar.count - 1024, by: 128) {
            #expect(throws: Damage.self) { try readAll(.tar, Array(tar.prefix(length))) }
        }
    }

    @Test(arguments: [2, 4])
    func aMemberOfAnotherSizeIsNotWritten(declared: Int) throws {
        let writer = try ArchiveWriter(.tar) { _ in }
        #expect(throws: ArchiveWriter.Failure.self) {
            try writer.add("a", size: declared) { write in
                try [UInt8](repeating: 1, count: 3).withUnsafeBytes(write)
            }
        }
    }

    @Test func errorsOfTheFileSystemArePassedOn() throws {
        struct DiskError: Error {}
        #expect(throws: DiskError.self) {
            try ArchiveWriter(.zip(isCompressed: true)) { _ in throw DiskError() }.add("a", [1])
        }
        #expect(throws: DiskError.self) { try ArchiveReader(.tar, size: 2048) { _, _ in throw DiskError() } }
    }
}
