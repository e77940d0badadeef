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
