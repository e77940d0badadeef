import CKernels

/// Group normalisation of channels-last samples, with an optional activation.
///
/// Mean and biased variance are taken over the pixels and channels of a group. Sums are in double precision and do not
/// depend on the number of threads. With a residual, `y = max(0, activation(…) + residual)`.
/// Shapes: x and residual `[N, …, C]`, weight and bias `[C]`.
package final class GroupNorm: Sendable {
    package let groups: Int
    package let epsilon: Float
    let weight: Tensor
    let bias: Tensor
    /// Whether weights are 1 and biases 0.
    private let isPlain: Bool

    /// Sums are taken over stretches of this many pixels, and then added in order, so that threads do not change them.
    private static let stretch = 1024

    package init(groups: Int, epsilon: Float, weight: Tensor, bias: Tensor) {
        precondition(
            weight.count % groups == 0 && weight.count == bias.count,
            "\(weight.count) channels, \(groups) groups")
        (self.groups, self.epsilon, self.weight, self.bias) = (groups, epsilon, weight, bias)
        isPlain = false
    }

    /// Instance normalisation: every channel of every sample by itself, without parameters.
    package init(instancesOf channels: Int, epsilon: Float) {
        (groups, self.epsilon, isPlain) = (channels, epsilon, true)
        (weight, bias) = (Tensor([channels], filledWith: 1), Tensor([channels], filledWith: 0))
    }

    /// - Parameter activation: none or ReLU if there is a residual.
    package func callAsFunction(
        _ x: Tensor, activation: Activation = .none, residual: Tensor? = nil
    ) -> Tensor {
        let channels = x.width
        precondition(channels == weight.count, "group norm of \(weight.count) channels given \(x.shape)")
        precondition(
            residual == nil
                || (residual!.shape == x.shape && (activation == .none || activation == .relu)),
            "residual \(residual!.shape) onto \(x.shape) after \(activation)")
        if let graph = x.graph {
            let y = recorded(x, activation, in: graph)
            graph.compounds[graph.name(of: y)] = .groupNorm(
                Graph.Compound.GroupNorm(
                    input: graph.name(of: x), weight: graph.name(of: weight), bias: graph.name(of: bias),
                    groups: groups, epsilon: epsilon, activation: activation))
            return residual.map { graph.activated(graph.combined("Add", y, $0), .relu) } ?? y
        }
        let result = Tensor(x.shape)
        guard result.count > 0 else { return result }
        let (samples, pixels) = (x.shape[0], x.rows / x.shape[0])
        let stretches = (pixels + Self.stretch - 1) / Self.stretch
        let tier = Compute.current.tier.rawValue
        let (xs, ys, added) = (
            Elements(x.pointer), Elements(result.pointer), residual.map { Elements($0.pointer) }
        )
        let (scales, sums) = (
            Tensor([samples, 2, channels]), Doubles(count: samples * stretches * 2 * channels)
        )
        let factors = Elements(scales.pointer)
        /// Step 1: the sum and the sum of squares of every channel, over one stretch of a sample.
        @Sendable func addUp(_ sample: Int, _ index: Int) {
            let start = index * Self.stretch
            ck_channel_sums(
                tier, xs.base + (sample * pixels + start) * channels, min(Self.stretch, pixels - start),
                channels, sums.base + (sample * stretches + index) * 2 * channels)
        }
        /// Step 2: turns a sample's sums into a scale for each channel, followed in memory by a shift for each channel.
        @Sendable func finish(_ sample: Int) {
            let scale = factors.base + sample * 2 * channels
            ck_group_scale(
                sums.base + sample * stretches * 2 * channels, stretches, pixels, channels, groups,
                Double(epsilon), weight.pointer, bias.pointer, scale, scale + channels)
        }
        /// Step 3: y = activation(x · scale + shift) for a range of pixels.
        @Sendable func normalize(_ sample: Int, _ range: Range<Int>) {
            let (scale, start) = (
                factors.base + sample * 2 * channels, (sample * pixels + range.lowerBound) * channels
            )
            if let added {
                ck_scale_shift_add(
                    tier, xs.base + start, range.count, channels, scale, scale + channels,
                    activation.rawValue, added.base + start, ys.base + start)
            } else {
                ck_scale_shift(
                    tier, xs.base + start, range.count, channels, scale, scale + channels,
                    activation.rawValue, ys.base + start)
            }
        }
        // A sample that fits in cache is read from memory once: its second pass follows its first.
        let hasEnoughSamplesForAllThreads = samples >= 2 * Compute.current.threads
        if hasEnoughSamplesForAllThreads {
            Parallel.forEach(samples) { sample in
                for index in 0..<stretches { addUp(sample, index) }
                finish(sample)
                normalize(sample, 0..<pixels)
            }
        } else {
            for sample in 0..<samples {
                Parallel.forEach(stretches) { addUp(sample, $0) }
                finish(sample)
                Parallel.ranges(pixels, grain: 64) { normalize(sample, $0) }
            }
        }
        return withExtendedLifetime((x, residual, scales, sums)) { result }
    }
}

extension GroupNorm {
    private func recorded(_ x: Tensor, _ activation: Activation, in graph: Graph) -> Tensor {
        let (samples, channels) = (x.shape[0], x.width)
        // The kernel of GPU providers wants an even number of channels a group.
        if graph.isFused, !isPlain, channels / groups % 2 == 0, activation == .none || activation == .silu {
            let image = x.reshaped([samples, 1, x.rows / samples, channels])
            let parameters = [weight, bias].map { graph.name(of: $0, isSingle: true) }
            return graph.add(
                "GroupNorm", [image] + parameters, shape: image.shape, domain: "com.microsoft",
                [
                    "groups": .integer(groups), "epsilon": .real(epsilon), "channels_last": .integer(1),
                    "activation": .integer(activation == .silu ? 1 : 0),
                ]
            ).reshaped(x.shape)
        }
        // A group of channels is a channel of an instance norm.
        let planes = x.reshaped([samples, x.rows / samples, channels]).transposed([0, 2, 1])
        let grouped = planes.reshaped([samples, groups, planes.count / samples / groups])
        let (one, zero) = (Tensor([groups], filledWith: 1), Tensor([groups], filledWith: 0))
        var y = graph.add(
            "InstanceNormalization", [grouped, one, zero], shape: grouped.shape, ["epsilon": .real(epsilon)])
        y = y.reshaped(planes.shape).transposed([0, 2, 1]).reshaped(x.shape)
        if !isPlain { y = graph.combined("Add", graph.combined("Mul", y, weight), bias) }
        return graph.activated(y, activation)
    }
}

/// Layer normalisation over the last axis, with biased variance. Mean and variance are computed in double precision.
package final class LayerNorm: Sendable {
    package let epsilon: Float
    let weight: Tensor
    let bias: Tensor

    package init(epsilon: Float, weight: Tensor, bias: Tensor) {
        precondition(weight.count == bias.count, "layer norm weight \(weight.shape), bias \(bias.shape)")
        (self.epsilon, self.weight, self.bias) = (epsilon, weight, bias)
    }

    package func callAsFunction(_ x: Tensor) -> Tensor {
        let width = x.width
        precondition(width == weight.count, "layer norm of width \(weight.count) given \(x.shape)")
        if let graph = x.graph {
            return graph.add(
                "LayerNormalization", [x, weight, bias], shape: x.shape,
                ["axis": .integer(-1), "epsilon": .real(epsilon)])
        }
        return .computed(x.shape, from: x, over: x.rows, of: width) { [weight, bias, epsilon] job, rows in
            let start = rows.lowerBound * width
            ck_layer_norm(
                job.tier, job.x + start, rows.count, width, Double(epsilon), weight.pointer, bias.pointer,
                job.y + start)
        }
    }
}

extension Tensor {
    /// Means over the last axis, summed in double precision: `[…, A]` to `[…]`.
    package func meanOfLastAxis() -> Tensor {
        if let graph {
            return graph.add(
                "ReduceMean", [self, [rank - 1]], shape: shape.dropLast(), ["keepdims": .integer(0)])
        }
        let result = Tensor(shape.dropLast())
        for row in 0..<rows {
            let values = UnsafeBufferPointer(start: pointer + row * width, count: width)
            result.pointer[row] = Float(values.reduce(0.0) { $0 + Double($1) } / Double(width))
        }
        return withExtendedLifetime(self) { result }
    }
}

/// Double-precision sums that several threads fill, each its own range.
final class Doubles: @unchecked Sendable {
    let base: UnsafeMutablePointer<Double>

    init(count: Int) { base = .allocate(capacity: count) }

    deinit { base.deallocate() }
}
