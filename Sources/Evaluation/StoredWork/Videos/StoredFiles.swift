import Foundation
import Hashing
import Media
import Planning
import Store
import Tensor

/// Checks whether the files of stored videos are still there and unchanged.
extension Store {
    /// Whether a video's file now holds another video of this store. Merging shards did that in earlier versions.
    ///
    /// Any other change to the file was the user's, and is no reason to generate the video again.
    package func isOverwritten(_ file: VideoFile) throws -> Bool {
        guard let found = try? FileHash.of(absolute(file.path)), found != file.sha256 else { return false }
        return try self.file(sha256: found) != nil
    }

    /// Whether a video has to be generated. A finished one has to if its file was deleted, or overwritten with another video.
    package func lacksFile(of video: RunVideo) throws -> Bool {
        guard video.status == .finished, let file = video.file else { return true }
        return try !FileManager.default.fileExists(atPath: absolute(file.path)) || isOverwritten(file)
    }
}

extension WatchedFile {
    /// Whether the file now has other contents. A deleted file has not changed.
    package func hasChanged(asSeenFrom store: Store) -> Bool {
        (try? FileHash.of(store.absolute(path))).map { $0 != sha256 } ?? false
    }
}

extension GuardedDecoder {
    package init(_ store: Store, code: String = I2VBenchVersion.text) throws {
        self.init(log: try DecodingLog(store), code: code)
    }
}

extension StoreError: UserFacingError {
    package var endsRun: Bool { true }

    package var exitCode: Int32 {
        switch self {
        case .notWritable, .notReadable, .longPath, .usedElsewhere, .otherExperiment, .withoutLocks, .locked,
            .full, .failed:
            1
        case .absent, .notAStore, .newerVersion, .damaged, .noSuchRun, .differs: 65
        }
    }
}
