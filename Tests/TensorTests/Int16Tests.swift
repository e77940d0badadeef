import KernelCases
import SharedCases
import Tensor
import TestSupport
import Testing

/// Products in int16: the same bits however they are computed, and inputs at the limits of the format.
@Suite struct Int16Tests {
    private static let instructions = KernelTier.runnable.flatMap { tier in
        Int16Instructions.available(for: tier).map { forced in
            var compute = Compute(threads: 2, precision: .int16, tier: tier)
            compute.forcedInt16Instructions = forced
            return compute
        }
    }

    private func bits(of item: KernelCase, _ compute: Compute) -> [UInt32] {
        Compute.$current.withValue(compute) {
            let work = item.prepare()
            return work.run(0..<work.batch).values.map(\.bitPattern)
        }
    }

    /// The portable tier has no fused multiply-add, so its last digits differ as they do in Float32.
    @Test(.slow, arguments: KernelTable.smallInt16)
    func instructionsDoNotChangeABit(_ item: KernelCase) {
        let results = Self.instructions.filter { $0.tier != .portable }.map { bits(of: item, $0) }
        for result in results.dropFirst() { #expect(result.elementsEqual(results[0]), "\(item.description)") }
    }

    @Test(.slow, arguments: KernelTable.smallInt16)
    func threadsDoNotChangeABit(_ item: KernelCase) {
        let results = [1, 2, 5].map { bits(of: item, Compute(threads: $0, precision: .int16)) }
        for result in results.dropFirst() { #expect(result.elementsEqual(results[0]), "\(item.description)") }
    }

    @Test(.slow, arguments: KernelTable.smallInt16)
    func theBatchDoesNotChangeABit(_ item: KernelCase) {
        Compute.$current.withValue(Compute(threads: 2, precision: .int16)) {
            let work = item.prepare()
            let whole = work.run(0..<work.batch).values
            let parts = [0..<1, 1..<work.batch].filter { !$0.isEmpty }
            #expect(parts.flatMap { work.run($0).values }.elementsEqual(whole), "\(item.description)")
        }
    }

    @Test func everyKindOfProductIsRounded() {
        let x = Tensor.noise([2, 8, 8, 96], key: 1)
        let video = Tensor.noise([1, 6, 8, 8, 32], key: 2)
        func convolved(_ kernel: Int, stride: Int = 1) -> Tensor {
            let weight = Tensor.noise([32, 96, kernel, kernel], key: 3)
            return Convolution2D(weight: weight, bias: nil, stride: stride, padding: .all(kernel / 2))(x)
        }
        let operations: [String: () -> Tensor] = [
            "linear": { Linear(weight: .noise([5, 96], key: 4), bias: nil)(x) },
            "pointwise": { convolved(1) },
            "Winograd": { convolved(3) },
            "strided": { convolved(3, stride: 2) },
            "3-D": {
                Convolution3D(weight: .noise([32, 32, 3, 3, 3], key: 5), bias: nil, padding: .same)(video)
            },
            "attention": { selfAttention(x.reshaped([1, 128, 96]), heads: 1) },
        ]
        for (name, operation) in operations {
            let rounded = Compute.$current.withValue(Compute(precision: .int16), operation: operation)
            #expect(rounded.values != operation().values, "\(name)")
        }
    }

    /// Equal and opposite vectors reach the bound of the Cauchy-Schwarz inequality. A sum that overflowed would change its sign.
    @Test(arguments: instructions, [1, 2, 8, 9, 320, 1000])
    func theLargestSumsDoNotOverflow(_ compute: Compute, depth: Int) {
        let shapes = [Tensor([1, depth], filledWith: 3), Tensor.noise([1, depth], key: 1)]
        for vector in shapes {
            let both = Tensor([2, depth], vector.values + vector.values.map { -$0 })
            let found = Compute.$current.withValue(compute) { Linear(weight: both, bias: nil)(both).values }
            let squaredLength = vector.values.reduce(0) { $0 + $1 * $1 }
            for (value, sign) in zip(found, [1, -1, -1, 1] as [Float]) {
                #expect(abs(value / squaredLength - sign) < 1e-3)
            }
        }
    }

    @Test(arguments: instructions)
    func zerosGiveExactlyTheBias(_ compute: Compute) {
        let bias = Tensor.noise([40], key: 1)
        let (zeroRow, row) = (Tensor([1, 400], filledWith: 0), Tensor.noise([1, 400], key: 2))
        Compute.$current.withValue(compute) {
            #expect(Linear(weight: .noise([40, 400], key: 3), bias: bias)(zeroRow).values == bias.values)
            #expect(Linear(weight: Tensor([40, 400], filledWith: 0), bias: bias)(row).values == bias.values)
        }
    }

    /// The squares of these values overflow or vanish in Float32.
    @Test(arguments: instructions, [Float(0x1p-90), 0x1p120])
    func theScaleOfAFactorDoesNotMatter(_ compute: Compute, scale: Float) {
        let x = Tensor.noise([3, 400], key: 1)
        let weight = Tensor.noise([40, 400], key: 2)
        func scaled(_ tensor: Tensor) -> Tensor { Tensor(tensor.shape, tensor.values.map { $0 * scale }) }
        Compute.$current.withValue(compute) {
            let expected = scaled(Linear(weight: weight, bias: nil)(x)).values
            #expect(Linear(weight: weight, bias: nil)(scaled(x)).values == expected)
            #expect(Linear(weight: scaled(weight), bias: nil)(x).values == expected)
        }
    }

    @Test(arguments: instructions, [Float(1e3), -1e10, 1e37])
    func anOutlierKeepsItsRowCloseAndChangesNoOther(_ compute: Compute, outlier: Float) {
        let layer = Linear(weight: .noise([40, 400], key: 1), bias: nil)
        let plain = Tensor.noise([3, 400], key: 2)
        let x = plain.copy()
        x.pointer[417] = outlier
        let exact = layer(x).entry(1).values
        let (found, undisturbed) = Compute.$current.withValue(compute) { (layer(x), layer(plain)) }
        for (value, expected) in zip(found.entry(1).values, exact) {
            #expect(abs(value - expected) < 1e-3 * abs(outlier))
        }
        for row in [0, 2] { #expect(found.entry(row).values == undisturbed.entry(row).values) }
    }

    @Test(arguments: instructions, [Float.nan, .infinity, -.infinity])
    func resultsAreFiniteWhereThoseOfFloat32Are(_ compute: Compute, value: Float) {
        func spoiled(_ shape: [Int], at index: Int) -> Tensor {
            let tensor = Tensor.noise(shape, key: 1)
            tensor.pointer[index] = value
            return tensor
        }
        let kernel = Tensor.noise([32, 32, 3, 3], key: 2)
        let operations: [() -> Tensor] = [
            { Linear(weight: .noise([40, 400], key: 2), bias: nil)(spoiled([20, 400], at: 799)) },
            { Linear(weight: spoiled([40, 400], at: 405), bias: nil)(.noise([20, 400], key: 2)) },
            {
                Convolution2D(weight: kernel, bias: nil, padding: .all(1))(
                    spoiled([2, 12, 12, 32], at: 1700))
            },
            // In a query, and in a value.
            { selfAttention(spoiled([2, 70, 192], at: 200), heads: 2) },
            { selfAttention(spoiled([2, 70, 192], at: 190), heads: 2) },
        ]
        for (index, operation) in operations.enumerated() {
            let expected = operation().values.map(\.isFinite)
            let found = Compute.$current.withValue(compute, operation: operation).values.map(\.isFinite)
            #expect(Set(expected) == [true, false], "operation \(index)")
            #expect(found.elementsEqual(expected), "operation \(index)")
        }
    }

    @Test func aHiddenKeyChangesNothing() {
        let tokens = Tensor.noise([1, 70, 192], key: 1)
        let withOtherEnd = Tensor.stacked([tokens.entry(0)[0..<69], .noise([1, 192], key: 2, scale: 100)])
        let mask = Tensor([1, 1, 1, 70], [Float](repeating: 0, count: 69) + [-.infinity])
        Compute.$current.withValue(Compute(precision: .int16)) {
            for bias in [nil, AttentionBias(mask)] {
                let results = [tokens, withOtherEnd.reshaped(tokens.shape)].map {
                    selfAttention($0, heads: 1, causal: bias == nil, bias: bias).entry(0)[0..<69].values
                }
                #expect(results[0] == results[1])
            }
        }
    }

    /// A small image is convolved directly, and a larger one by Winograd's algorithm.
    @Test func releasingTheFloatWeightsChangesNoBit() {
        func results(releasing: Bool, sides: [Int]) -> [Int: [Float]] {
            var compute = Compute(precision: .int16)
            compute.releasesFloatWeights = releasing
            let layer = Convolution2D(weight: .noise([40, 1024, 3, 3], key: 1), bias: nil, padding: .all(1))
            return Compute.$current.withValue(compute) {
                Dictionary(
                    uniqueKeysWithValues: sides.map { ($0, layer(.noise([1, $0, $0, 1024], key: 2)).values) })
            }
        }
        #expect(results(releasing: true, sides: [4, 8]) == results(releasing: false, sides: [8, 4]))
    }

    @Test func halfPrecisionIsRejectedOnTheProcessor() {
        #expect(throws: Never.self) { try Compute(precision: .int16, tier: .portable).checked() }
        #expect(throws: ComputeError.precisionUnavailable(.float16, device: "cpu")) {
            try Compute(precision: .float16).checked()
        }
    }
}
