import Tensor

/// One of the files in `CUDA`, with the sizes of one operation.
///
/// It reads its inputs through functions, so whatever has an `ElementRule` is computed on the way in.
struct KernelTemplate {
    struct Launch {
        let entry: String
        let blocks: Int
        /// The shape of its result, which later launches can read.
        let shape: [Int]
    }

    let file: [UInt8]
    /// The values that it reads, with the names that the file calls them by.
    let inputs: [(name: String, value: String)]
    let threads: Int
    let sizes: KeyValuePairs<String, Int>
    /// Further lines in front of the file.
    var declarations: [String] = []
    let launches: [Launch]
}

/// Chooses the sizes of kernels. A function returns nil if its kernel does not serve an operation.
struct KernelTemplates {
    let graph: RecordedValues
    let elementBytes: Int

    private static let warp = 32
    /// What a block may declare on every GPU.
    private static let sharedBytes = 48 << 10

    /// The elements of the widest load or store, which has 16 bytes.
    var widest: Int { 16 / elementBytes }

    func template(for node: Graph.Node) -> KernelTemplate? {
        let shape = graph.shape(of: node.output)
        guard !shape.contains(0) else { return nil }
        switch graph.compounds[node.output] {
        case .groupNorm(let norm): return groupNorm(norm, shape: shape)
        case .temporalAttention(let attention): return temporalAttention(attention, shape: shape)
        case nil: return node.operation == "LayerNormalization" ? layerNorm(node, shape: shape) : nil
        }
    }

    /// Stores a value that has an `ElementRule`.
    func pointwise(_ value: String) -> KernelTemplate {
        let threads = 256
        let vectorsOfThread = 2
        let shape = graph.shape(of: value)
        let wide = greatestCommonDivisor(graph.count(of: value), widest)
        let vectors = graph.count(of: value) / wide
        return KernelTemplate(
            file: PackageResources.pointwise_cu, inputs: [("x", value)], threads: threads,
            sizes: ["WIDE": wide, "VECTORS": vectors, "EACH_THREAD": vectorsOfThread],
            launches: [
                .init(entry: "pointwise", blocks: vectors.parts(of: vectorsOfThread * threads), shape: shape)
            ])
    }

    private func layerNorm(_ node: Graph.Node, shape: [Int]) -> KernelTemplate? {
        let threads = 128
        let mostRegisters = 64
        let width = shape[shape.count - 1]
        let rows = shape.dropLast().reduce(1, *)
        let wide = greatestCommonDivisor(width, widest)
        let lanes = greatestCommonDivisor(width / wide, Self.warp)
        guard case .real(let epsilon) = node["epsilon"], epsilon.isFinite, width / lanes <= mostRegisters
        else {
            return nil
        }
        return KernelTemplate(
            file: PackageResources.layer_norm_cu, inputs: Array(zip(["x", "weight", "bias"], node.inputs)),
            threads: threads, sizes: ["WIDE": wide, "VECTORS": width / wide, "ROWS": rows, "LANES": lanes],
            declarations: ["constexpr float EPSILON = \(epsilon)f;"],
            launches: [.init(entry: "layer_norm", blocks: (rows * lanes).parts(of: threads), shape: shape)])
    }

    private func groupNorm(_ norm: Graph.Compound.GroupNorm, shape: [Int]) -> KernelTemplate? {
        let activations: [Activation: String] = [.none: "Identity", .relu: "Relu", .silu: "Silu"]
        let mostThreads = 512
        let mostChunks = 64
        let inFlight = 4
        let channels = shape[shape.count - 1]
        let pixels = shape.dropFirst().dropLast().reduce(1, *)
        let wide = greatestCommonDivisor(channels, widest)
        let vectors = channels / wide
        guard let activation = activations[norm.activation], norm.epsilon.isFinite,
            vectors <= mostThreads, norm.groups <= mostThreads
        else { return nil }

        // The U-Net's widths are multiples of 320, which then fill their warps.
        let rows = min(max(1, (vectors.isMultiple(of: 5) ? 320 : 256) / vectors), pixels)
        let chunk = inFlight * rows * max(2, pixels.parts(of: mostChunks * inFlight * rows))
        let blocks = shape[0] * pixels.parts(of: chunk)
        // The sums are in Float32, in a tensor of the graph's type.
        let sums = [blocks, 2 * norm.groups * MemoryLayout<Float>.size / elementBytes]
        return KernelTemplate(
            file: PackageResources.group_norm_cu,
            inputs: [("x", norm.input), ("weight", norm.weight), ("bias", norm.bias)],
            threads: vectors * rows,
            sizes: [
                "WIDE": wide, "VECTORS": vectors, "PIXELS": pixels, "GROUPS": norm.groups, "ROWS": rows,
                "CHUNK": chunk, "IN_FLIGHT": inFlight,
            ],
            declarations: [
                "constexpr float EPSILON = \(norm.epsilon)f;",
                "INLINE Numbers<WIDE> activated(Numbers<WIDE> y) { return \(activation)(y); }",
            ],
            launches: [
                .init(entry: "group_sums", blocks: blocks, shape: sums),
                .init(entry: "group_norm", blocks: blocks, shape: shape),
            ])
    }

    private func temporalAttention(_ attention: Graph.Compound.TemporalAttention, shape: [Int])
        -> KernelTemplate?
    {
        let mostVectorsOfThread = 5
        let threadsOfFrame = 8
        let frames = shape[1]
        let size = shape[4] / attention.heads
        let neighbours = attention.hasNeighbours ? 8 : 0
        let vectorsOfHead = size / widest
        let lanes = [1, 2, 4, 8].first {
            vectorsOfHead.isMultiple(of: $0) && vectorsOfHead / $0 <= mostVectorsOfThread
        }
        guard size.isMultiple(of: widest), let lanes else { return nil }

        let headsOfBlock = greatestCommonDivisor(attention.heads, threadsOfFrame / lanes)
        let threads = headsOfBlock * frames * lanes
        let slab = headsOfBlock * vectorsOfHead
        let sharedVectors = frames * (slab | 1) + 2 * (frames + neighbours) * slab
        // Shuffles need whole warps, and a thread has a register for each key.
        guard threads.isMultiple(of: Self.warp), frames <= 2 * Self.warp,
            sharedVectors * widest * elementBytes <= Self.sharedBytes
        else { return nil }
        let blocks = shape[0] * shape[2] * shape[3] * attention.heads / headsOfBlock
        return KernelTemplate(
            file: PackageResources.temporal_attention_cu,
            inputs: [("queries", attention.queries), ("keys", attention.keys), ("values", attention.values)],
            threads: threads,
            sizes: [
                "WIDE": widest, "VECTORS": shape[4] / widest, "FRAMES": frames, "HEIGHT": shape[2],
                "WIDTH": shape[3], "NEIGHBOURS": neighbours, "LANES": lanes, "OWNED": vectorsOfHead / lanes,
            ],
            declarations: ["constexpr float SCALE = \(1 / Float(size).squareRoot())f;"],
            launches: [.init(entry: "temporal_attention", blocks: blocks, shape: shape)])
    }
}

extension Int {
    /// How many parts of a size hold this many.
    fileprivate func parts(of size: Int) -> Int { (self + size - 1) / size }
}
