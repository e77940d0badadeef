/// Decides how many independent entries, such as frames or pairs of frames, go to a device in one call of a network.
///
/// A call takes as many entries as fit into a budget of working memory, rounded down to a power of two. The budget follows from
/// the device's total memory and not from what is free, so a repeated command computes alike.
///
/// Graphs have fixed shapes, and each takes about a second to prepare. So there are only two sizes of calls: the full batch, and
/// a quarter of it for a short remainder. With a batch of 16, for example, 17 frames take calls of 16 and 4, and 14 frames one of
/// 16. The last entry fills up a call.
package struct DeviceBatch: Sendable {
    let bytesPerEntry: Int
    private let largest: Int

    /// A GPU is busy with this much, so larger calls would only take more memory and more padding.
    private static let largestBudget = 2 << 30
    /// Several networks run at the same time, and their weights need room too.
    private static let budgetsPerDevice = 16
    private static let budgetInMainMemory = 512 << 20

    /// - Parameters:
    ///   - bytesPerEntry: the working memory that one entry needs on a device.
    ///   - largest: the most entries in a call, a power of two. By default, these are the frames of a usual video.
    package init(bytesPerEntry: Int, largest: Int = 16) {
        self.bytesPerEntry = max(1, bytesPerEntry)
        self.largest = largest
    }

    /// The batch of a network that embeds images, such as a vision transformer.
    package static func images(pixels: Int) -> DeviceBatch { DeviceBatch(bytesPerEntry: 256 * pixels) }

    /// The same for images `[B, H, W, C]`.
    package static func images(like images: Tensor) -> DeviceBatch {
        .images(pixels: images.shape[1] * images.shape[2])
    }

    /// The bytes of working memory that one call may take, until the device runs out of memory.
    static func budget(on device: Device) -> Int {
        guard let total = device.runner?.totalMemory else { return budgetInMainMemory }
        return min(total / budgetsPerDevice, largestBudget)
    }

    /// The entries of a full call.
    func size(within budget: Int) -> Int {
        var size = largest
        while size > 1, size * bytesPerEntry > budget { size /= 2 }
        return size
    }

    /// The size of the next call, including its padding.
    func sizeOfCall(remaining: Int, within budget: Int) -> Int {
        let full = size(within: budget)
        let short = max(1, full / 4)
        return remaining <= short ? short : full
    }

    /// The sizes of the calls for `count` entries on a device, including their padding.
    package func calls(for count: Int, on device: Device) -> [Int] {
        let budget = Self.budget(on: device)
        return stride(from: count, to: 0, by: -size(within: budget)).map { remaining in
            sizeOfCall(remaining: remaining, within: budget)
        }
    }
}

extension Array {
    /// Repeats the last element until there are `count`.
    package func padded(toEntries count: Int) -> [Element] {
        guard let last, count > self.count else { return self }
        return self + Array(repeating: last, count: count - self.count)
    }
}
