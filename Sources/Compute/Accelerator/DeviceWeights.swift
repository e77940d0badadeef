import Tensor

/// Uploads the constants of a graph to a GPU, unless an earlier graph has done so.
struct DeviceWeights {
    struct Request: Hashable {
        let name: String
        /// See `DeviceCopy.Form`.
        let isChannelsLast: Bool

        init(_ name: String, isChannelsLast: Bool = false) {
            self.name = name
            self.isChannelsLast = isChannelsLast
        }
    }

    private struct Upload: Sendable {
        let request: Request
        let tensor: Tensor
        let offset: Int
    }

    let gpu: Int
    let isHalf: Bool

    /// What cudaMalloc guarantees, and NVIDIA's libraries assume.
    private static let alignment = 256
    /// Threads that convert weights. Each holds a copy of one tensor meanwhile.
    private static let mostLanes = 8

    private var elementBytes: Int { isHalf ? 2 : 4 }

    func copies(of requests: [Request], among constants: [String: Tensor]) throws -> [Request: DeviceCopy] {
        var copies: [Request: DeviceCopy] = [:]
        var uploads: [Upload] = []
        var bytes = 0
        var seen: Set<Request> = []
        for request in requests where seen.insert(request).inserted {
            guard let tensor = constants[request.name] else { continue }
            if let copy = tensor.deviceCopy(in: form(of: request)) {
                copies[request] = copy
            } else {
                uploads.append(Upload(request: request, tensor: tensor, offset: bytes))
                bytes += (tensor.count * elementBytes + Self.alignment - 1) / Self.alignment * Self.alignment
            }
        }
        guard bytes > 0 else { return copies }

        // One block for all, because CUDA rounds every large allocation up to 2 MiB.
        let block = try GPUMemory.block(on: gpu, bytes: bytes)
        _ = try Parallel.map(uploads.count, lanes: min(Compute.current.threads, Self.mostLanes)) {
            [uploads] in
            let upload = uploads[$0]
            try upload.tensor.withBytes(in: form(of: upload.request)) { source in
                try block.write(source, bytes: upload.tensor.count * elementBytes, at: upload.offset)
            }
        }
        for upload in uploads {
            let copy = DeviceCopy(in: block, offset: upload.offset)
            upload.tensor.keep(copy, in: form(of: upload.request))
            copies[upload.request] = copy
        }
        return copies
    }

    private func form(of request: Request) -> DeviceCopy.Form {
        DeviceCopy.Form(gpu: gpu, isHalf: isHalf, isChannelsLast: request.isChannelsLast)
    }
}
