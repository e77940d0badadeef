import Foundation
import Tensor

/// Limits how many videos are scored in parallel, by reserving the memory that their networks need.
final class MemoryRoom: @unchecked Sendable {
    /// The reservation of one video, which ends when the object is released.
    final class Reservation {
        private let room: MemoryRoom
        private let bytes: Int

        init(_ room: MemoryRoom, _ bytes: Int) {
            self.room = room
            self.bytes = bytes
        }

        deinit { room.release(bytes) }
    }

    private let condition = NSCondition()
    private var reservedBytes = 0
    private var videos = 0

    /// Reserves memory, and waits until enough is free. A video never waits if no other is being scored. Whether a video is
    /// too large therefore does not depend on how many are scored in parallel.
    func reserve(bytes: Int) -> Reservation {
        condition.withLock {
            while videos > 0, !fitsBesideOthers(bytes) { condition.wait() }
            videos += 1
            reservedBytes += bytes
        }
        return Reservation(self, bytes)
    }

    private func fitsBesideOthers(_ bytes: Int) -> Bool {
        // Videos that are at different networks would push each other's graphs off the device in every call.
        if DeviceGraph.isShortOfMemory { return false }
        return reservedBytes == 0 || bytes == 0 || bytes <= ProcessMemory.available - reservedBytes
    }

    private func release(_ bytes: Int) {
        condition.withLock {
            videos -= 1
            reservedBytes -= bytes
            condition.broadcast()
        }
    }
}
