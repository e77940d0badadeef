import Foundation
import Tensor

/// Chooses the number of lanes, which is the number of videos that are read and scored in parallel.
package enum Lanes {
    /// Returns `jobs` (the value of `--jobs`, limited to 32), or else a number that suits the device, threads and memory.
    package static func count(jobs: Int? = nil, hasNetworks: Bool) -> Int {
        let most = 32
        if let jobs { return min(jobs, most) }
        if hasNetworks, Compute.current.device != .cpu {
            // While the device computes for one video, the others are decoded, resized and stored.
            return max(
                1,
                min(DeviceGraph.videosInFlight, Compute.current.threads, ProcessMemory.available / (2 << 30)))
        }
        // Without networks the time goes into decoding, which gains most from one thread a file.
        let threadsPerLane = hasNetworks ? 4 : 1
        let bytesPerLane = hasNetworks ? 4 << 30 : 2 << 30
        return max(
            1, min(most, Compute.current.threads / threadsPerLane, ProcessMemory.available / bytesPerLane))
    }
}
