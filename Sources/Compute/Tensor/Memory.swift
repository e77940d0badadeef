import CKernels
import Foundation

/// Reuses 64-byte aligned Float32 memory and tracks its size.
///
/// Newly mapped memory costs a page fault for every 4 KiB, so a network that has run once should be able to reuse all
/// its blocks. A request gets the smallest free block that fits. This block may be a quarter larger than the request,
/// or twice as large if memory is short.
///
/// Used and idle blocks together take at most the highest use so far plus an allowance: 64 MiB and half of the part
/// that varies (at most 1 GiB). Idle blocks alone take at most as much as is in use, or 1 GiB if that is more, plus the
/// same allowance. The largest idle blocks are returned to the system first.
///
/// The whole process shares one pool.
package final class MemoryPool: @unchecked Sendable {
    package static let shared = MemoryPool()

    private static let slack = 64 << 18
    private static let keptWithoutUse = 1 << 28

    private let lock = NSLock()
    private var free: [Int: [UnsafeMutablePointer<Float>]] = [:]
    private var freeSizes: [Int] = []
    private var used = 0
    private var idle = 0
    private var peak = 0
    private var mostUsed = 0
    /// The least in use since `mostUsed` was reached: what stays, such as weights.
    private var leastUsed = 0
    private var requests = 0
    private var allocations = 0

    package init() {}

    /// Bytes in live tensors, bytes in idle blocks, and the highest total of both so far.
    package var statistics: (used: Int, idle: Int, peak: Int) {
        lock.withLock { (used * 4, idle * 4, peak * 4) }
    }

    /// Number of blocks handed out, and how many of them were newly allocated by the system.
    package var counts: (requests: Int, allocations: Int) { lock.withLock { (requests, allocations) } }

    /// Returns all idle blocks to the system and resets the highest use.
    package func trim() {
        lock.withLock {
            release(downTo: 0)
            (mostUsed, leastUsed) = (used, used)
        }
        ck_return_memory()
    }

    /// Returns one idle block for `count` values to the system, because no such block will be needed again. The other idle blocks stay.
    package func discardBlock(count: Int) {
        let wanted = Self.rounded(max(count, 1))
        lock.withLock {
            guard let (pointer, size) = reuse(wanted, waste: wanted) else { return }
            Foundation.free(pointer)
            mostUsed = max(used, mostUsed - size)
            leastUsed = min(leastUsed, mostUsed)
        }
    }

    package func take(count: Int) -> (UnsafeMutablePointer<Float>, Int) {
        let wanted = Self.rounded(max(count, 1))
        return lock.withLock {
            requests += 1
            let block = reuse(wanted, waste: wanted / 4) ?? fresh(wanted)
            used += block.1
            if used > mostUsed { (mostUsed, leastUsed) = (used, used) }
            peak = max(peak, used + idle)
            return block
        }
    }

    package func give(_ pointer: UnsafeMutablePointer<Float>, capacity: Int) {
        lock.withLock {
            used -= capacity
            leastUsed = min(leastUsed, used)
            idle += capacity
            if free[capacity, default: []].isEmpty {
                let position = freeSizes.firstIndex { $0 > capacity } ?? freeSizes.endIndex
                freeSizes.insert(capacity, at: position)
            }
            free[capacity, default: []].append(pointer)
            release(downTo: idleLimit)
        }
    }

    private var slack: Int { Self.slack + min((mostUsed - leastUsed) / 2, Self.keptWithoutUse) }

    private var idleLimit: Int { min(mostUsed - used, max(used, Self.keptWithoutUse)) + slack }

    private func reuse(_ wanted: Int, waste: Int) -> (UnsafeMutablePointer<Float>, Int)? {
        guard let index = freeSizes.firstIndex(where: { $0 >= wanted }), freeSizes[index] <= wanted + waste
        else { return nil }
        let size = freeSizes[index]
        let pointer = free[size]!.removeLast()
        if free[size]!.isEmpty { freeSizes.remove(at: index) }
        idle -= size
        return (pointer, size)
    }

    /// A block from the system, for which idle ones that do not fit make room.
    private func fresh(_ wanted: Int) -> (UnsafeMutablePointer<Float>, Int) {
        let room = max(mostUsed - used - wanted, 0) + slack
        if idle > room, let block = reuse(wanted, waste: wanted) { return block }
        release(downTo: room)
        allocations += 1
        if let block = Self.allocate(wanted) { return (block, wanted) }
        release(downTo: 0)
        guard let block = Self.allocate(wanted) else {
            fatalError("out of memory: \(wanted * 4) bytes wanted, \(used * 4) in use")
        }
        return (block, wanted)
    }

    private func release(downTo limit: Int) {
        while idle > limit, let size = freeSizes.last {
            Foundation.free(free[size]!.removeLast())
            if free[size]!.isEmpty { freeSizes.removeLast() }
            idle -= size
        }
    }

    /// Whole cache lines below 64 KiB, whole 16 KiB above, so that nearly equal requests share blocks.
    private static func rounded(_ count: Int) -> Int {
        let step = count < 1 << 14 ? 16 : 1 << 12
        return (count + step - 1) / step * step
    }

    /// Nil where the system has no more.
    private static func allocate(_ count: Int) -> UnsafeMutablePointer<Float>? {
        let bytes = count * MemoryLayout<Float>.stride
        let hugePageBytes = 1 << 21
        let cacheLineBytes = 64
        let isLarge = bytes >= 2 * hugePageBytes
        var raw: UnsafeMutableRawPointer?
        guard posix_memalign(&raw, isLarge ? hugePageBytes : cacheLineBytes, bytes) == 0 else { return nil }
        if isLarge { madvise(raw, bytes, Int32(MADV_HUGEPAGE)) }
        return raw?.assumingMemoryBound(to: Float.self)
    }
}

package enum ProcessMemory {
    package static var resident: Int { kibibytes("VmRSS", in: "/proc/self/status") ?? 0 }

    /// Its peak since the process started or `resetPeak` was called.
    package static var peak: Int { kibibytes("VmHWM", in: "/proc/self/status") ?? 0 }

    /// Resets the peak to the current size. Some kernels do not allow this; the old peak then remains as an upper bound.
    package static func resetPeak() {
        guard let handle = FileHandle(forWritingAtPath: "/proc/self/clear_refs") else { return }
        try? handle.write(contentsOf: Data("5".utf8))
        try? handle.close()
    }

    /// Bytes that this process can still allocate without swapping, including the pool's idle blocks.
    ///
    /// It is limited by the machine's free memory, the control group and the address space (`ulimit -v`).
    package static var available: Int {
        let machine =
            kibibytes("MemAvailable", in: "/proc/meminfo") ?? Int(ProcessInfo.processInfo.physicalMemory / 4)
        let left = [machine, controlGroup, addressSpace].compactMap(\.self).min() ?? machine
        return max(left, 0) + MemoryPool.shared.statistics.idle
    }

    /// What a limit of the address space leaves; nil without one.
    private static var addressSpace: Int? {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &limit) == 0, limit.rlim_cur < 1 << 60,
            let used = kibibytes("VmSize", in: "/proc/self/status")
        else { return nil }
        return Int(limit.rlim_cur) - used
    }

    /// What the control group (of a container or a batch job) leaves, in version 2 or 1; nil without a limit. Pages of
    /// files that are only cached can be had.
    private static var controlGroup: Int? {
        func number(_ path: String) -> Int? {
            (try? String(contentsOfFile: path, encoding: .utf8)).flatMap {
                Int($0.trimmingCharacters(in: .whitespacesAndNewlines))
            }
        }
        let groups = (try? String(contentsOfFile: "/proc/self/cgroup", encoding: .utf8)) ?? ""
        let limits = groups.split(separator: "\n").flatMap { line -> [Int] in
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3, fields[1].isEmpty || fields[1].split(separator: ",").contains("memory")
            else { return [] }
            let isNew = fields[1].isEmpty
            let root = isNew ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory"
            let names =
                isNew
                ? ("memory.max", "memory.current", "inactive_file ")
                : ("memory.limit_in_bytes", "memory.usage_in_bytes", "total_inactive_file ")
            // Inside a container, the group's own folder is the root.
            return Set([root + fields[2], root]).compactMap { folder in
                guard let limit = number("\(folder)/\(names.0)"), limit < 1 << 60,
                    let used = number("\(folder)/\(names.1)")
                else { return nil }
                let statistics = (try? String(contentsOfFile: "\(folder)/memory.stat", encoding: .utf8)) ?? ""
                let cached = statistics.split(separator: "\n").first { $0.hasPrefix(names.2) }
                return limit - used + (cached?.split(separator: " ").last.flatMap { Int($0) } ?? 0)
            }
        }
        return limits.min()
    }

    /// A field of a file such as `/proc/meminfo`, in bytes.
    private static func kibibytes(_ name: String, in file: String) -> Int? {
        // By bytes: this is asked for every video.
        guard let text = try? String(contentsOfFile: file, encoding: .utf8) else { return nil }
        return text.withCString { text in
            strstr(text, name + ":").map { 1024 * strtol($0 + name.utf8.count + 1, nil, 10) }
        }
    }
}
