import Foundation
import Tensor

/// A thread-safe lazy value. The first caller creates it, and a failure is not cached.
final class Shared<Value: Sendable>: @unchecked Sendable {
    private let lock = NSLock()
    private var made: Value?

    var isMade: Bool { lock.withLock { made != nil } }

    /// Forgets the value. Callers that hold it keep it alive.
    func release() { lock.withLock { made = nil } }

    func value(_ make: () throws -> Value) rethrows -> Value {
        try lock.withLock {
            if let made { return made }
            let value = try make()
            made = value
            return value
        }
    }
}

/// Limits how many videos are scored in parallel, by reserving the memory that their networks need.
final class MemoryRoom: @unchecked Sendable {
    /// The reservation of one video, which ends when the object is released.
    final class Place {
        private let room: MemoryRoom
        private let bytes: Int

        init(_ room: MemoryRoom, _ bytes: Int) { (self.room, self.bytes) = (room, bytes) }

        deinit { room.leave(bytes) }
    }

    private let condition = NSCondition()
    private var taken = 0
    private var videos = 0

    /// Reserves memory, waiting until enough is free. A video alone never waits, so the same videos are too large however many
    /// are scored in parallel.
    func place(for bytes: Int) -> Place {
        condition.withLock {
            while videos > 0, !fitsBesideOthers(bytes) { condition.wait() }
            videos += 1
            taken += bytes
        }
        return Place(self, bytes)
    }

    private func fitsBesideOthers(_ bytes: Int) -> Bool {
        // Videos that are at different networks would push each other's graphs off the device in every call.
        if DeviceGraph.isShortOfMemory { return false }
        return taken == 0 || bytes == 0 || bytes <= ProcessMemory.available - taken
    }

    private func leave(_ bytes: Int) {
        condition.withLock {
            videos -= 1
            taken -= bytes
            condition.broadcast()
        }
    }
}
