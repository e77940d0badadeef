import Checkpoints
import Foundation
import Tensor
import TestSupport
import Testing

@Suite("Safetensors")
struct SafetensorsTests {
    private static let entries = [
        SafetensorsEntry("b.weight", Tensor([2, 3], [1, -2, 3.5, 0, 1e-30, 7])),
        SafetensorsEntry(halves: "a \"quoted\"\n", [0.5, 65504, -0.1]),
        SafetensorsEntry("steps", [1, -1 << 62], shape: [2]),
        SafetensorsEntry("flag", RawTensor(type: .uint8, shape: [3], bytes: [1, 0, 255])),
        SafetensorsEntry("count", RawTensor(type: .int32, shape: [], bytes: [7, 0, 0, 0])),
        SafetensorsEntry("empty", Tensor([0, 4])),
    ]

    @Test func whatWasWrittenIsReadBack() throws {
        let folder = try ScratchFolder()
        let path = folder.path("all.safetensors")
        try SafetensorsWriter.write(Self.entries, to: path, metadata: ["made by": "a test"])
        let checkpoint = try Checkpoint.open(path)
        #expect(checkpoint.metadata == ["made by": "a test"])
        #expect(
            checkpoint.tensors.map(\.name) == [
                "steps", "b.weight", "count", "empty", "a \"quoted\"\n", "flag",
            ])
        #expect(try checkpoint.tensor("b.weight").values == [1, -2, 3.5, 0, 1e-30, 7])
        #expect(try checkpoint.tensor("a \"quoted\"\n").values == [0.5, 65504, -0.099975586])
        #expect(try checkpoint.integers("steps") == [1, -1 << 62])
        #expect(try checkpoint.integers("count") == [7])
        #expect(try checkpoint.raw("flag").bytes == [1, 0, 255])
        #expect(try checkpoint.tensor("empty").shape == [0, 4])
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path) == ["all.safetensors"])
    }

    /// A training job may save a checkpoint again between the planning of a sweep and the loading of its network.
    @Test func otherWeightsAreNeverReadThroughAnOpenFile() throws {
        let folder = try ScratchFolder()
        for (name, value) in [("replaced", Float(1)), ("overwritten", 1), ("new", 2)] {
            try SafetensorsWriter.write([SafetensorsEntry("w", Tensor([1], [value]))], to: folder.path(name))
            try FileManager.default.setAttributes(
                [.modificationDate: Date() - 60], ofItemAtPath: folder.path(name))
        }
        let replaced = try Checkpoint.open(folder.path("replaced"))
        let overwritten = try Checkpoint.open(folder.path("overwritten"))
        let new = try Data(contentsOf: URL(fileURLWithPath: folder.path("new")))
        try new.write(to: URL(fileURLWithPath: folder.path("replaced")), options: .atomic)
        try FileHandle(forWritingTo: URL(fileURLWithPath: folder.path("overwritten"))).write(contentsOf: new)

        #expect(try replaced.tensor("w").values == [1])
        #expect(throws: CheckpointError.self) { try overwritten.tensor("w") }
    }

    @Test func theOrderOfEntriesDoesNotChangeTheBytes() throws {
        let folder = try ScratchFolder()
        try SafetensorsWriter.write(Self.entries, to: folder.path("1"))
        try SafetensorsWriter.write(Self.entries.reversed(), to: folder.path("2"))
        #expect(FileManager.default.contentsEqual(atPath: folder.path("1"), andPath: folder.path("2")))
    }

    @Test func aFailedWriteLeavesTheOldFileAlone() throws {
        struct Stop: Error {}
        let folder = try ScratchFolder()
        let path = try folder.write("old".utf8, as: "x.safetensors")
        let broken = SafetensorsEntry("w", type: .float32, shape: [2]) { _ in throw Stop() }
        #expect(throws: Stop.self) { try SafetensorsWriter.write([broken], to: path) }
        #expect(try String(contentsOfFile: path, encoding: .utf8) == "old")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.url.path) == ["x.safetensors"])
    }

    @Test func aFullDiskIsSaidToBeFull() throws {
        let folder = try ScratchFolder()
        // The partial file's name leads to a device that is always full.
        try FileManager.default.createSymbolicLink(
            atPath: folder.path(".out.safetensors.i2vbench-partial"), withDestinationPath: "/dev/full")
        do {
            try SafetensorsWriter.write(Self.entries, to: folder.path("out.safetensors"))
            Issue.record("writing to a full device succeeded")
        } catch let error as CheckpointError {
            #expect(
                error.description.contains("out.safetensors") && error.description.contains("disk is full"))
            #expect(error.exitCode == 1)
        }
    }

    @Test func aMissingFolderIsNamed() throws {
        let path = "/nonexistent-folder/out.safetensors"
        do {
            try SafetensorsWriter.write(Self.entries, to: path)
            Issue.record("writing into a missing folder succeeded")
        } catch let error as CheckpointError {
            #expect(error.description.contains(path) && error.exitCode == 1)
        }
    }

    @Test func conversionKeepsTypesAndDropsTheWrapper() throws {
        let folder = try ScratchFolder()
        for (wrapped, plain) in [
            ("zip_wrapped.pth", "basic.safetensors"), ("legacy_wrapped.pth", "basic.safetensors"),
        ] {
            try Checkpoint.open(Fixtures.path(wrapped)).convert(to: folder.path(wrapped))
            #expect(try readEverything(folder.path(wrapped)) == readEverything(Fixtures.path(plain)))
        }
        let strided = try Fixtures.path("zip_strided.pth")
        try Checkpoint.open(strided).convert(to: folder.path("strided"))
        #expect(try readEverything(folder.path("strided")) == readEverything(strided))
    }

    @Test func eightBitFloatsAreNamed() throws {
        let header = Array(#"{"w":{"dtype":"F8_E4M3","shape":[4],"data_offsets":[0,4]}}"#.utf8)
        let length = withUnsafeBytes(of: UInt64(header.count).littleEndian) { Array($0) }
        let folder = try ScratchFolder()
        let error = try failure(folder.write(length + header + [1, 2, 3, 4], as: "w.safetensors"))
        withExtendedLifetime(folder) {}
        #expect(error?.description.contains("F8_E4M3, which is not supported") == true)
        #expect(error?.description.contains("damaged") == false && error?.exitCode == 65)
    }

    /// Of two entries with one name only one is seen, so the other one's bytes belong to no tensor.
    @Test func twoTensorsOfOneNameAreRejected() throws {
        let entries = [0, 1].map { #""w":{"dtype":"U8","shape":[1],"data_offsets":[\#($0),\#($0 + 1)]}"# }
        let header = Array("{\(entries.joined(separator: ","))}".utf8)
        let folder = try ScratchFolder()
        let path = try folder.write(
            ZipFixture.little(UInt64(header.count)) + header + [1, 2], as: "w.safetensors")
        #expect(failure(path)?.exitCode == 65)
        withExtendedLifetime(folder) {}
    }

    @Test func halvesWidenExactly() throws {
        let patterns = (0...UInt16.max).map { $0 }
        let raw = RawTensor(
            type: .float16, shape: [patterns.count], bytes: patterns.withUnsafeBytes { Array($0) })
        let widened = try #require(raw.floats).values
        for (pattern, value) in zip(patterns, widened) {
            let expected = Float(Float16(bitPattern: pattern))
            #expect(value == expected || (value.isNaN && expected.isNaN))
            #expect(value.sign == expected.sign)
        }
    }
}
