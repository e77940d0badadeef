import Checkpoints
import Tensor

// Layers take their tensors from a scope by the names that state dicts use (`weight`, `bias`).

extension Linear {
    /// `weight` `[output, input]` and, where there is one, `bias` `[output]`.
    /// - Parameter gated: see `Linear.init(weight:bias:gated:)`; the layer then yields `output / 2` columns.
    convenience init(
        _ scope: WeightScope, input: Int, output: Int, bias: Bool = true, gated: Bool = false
    ) throws {
        self.init(
            weight: try scope.tensor("weight", [output, input]),
            bias: bias ? try scope.tensor("bias", [output]) : nil, gated: gated)
    }

    /// The same with each output multiplied by its factor, which is folded into weight and bias.
    convenience init(_ scope: WeightScope, input: Int, output: Int, scaledBy factors: Tensor?) throws {
        func scaled(_ tensor: Tensor) -> Tensor {
            factors.map { tensor.scalingEntries(by: $0.doubles) } ?? tensor
        }
        self.init(
            weight: scaled(try scope.tensor("weight", [output, input])),
            bias: scaled(try scope.tensor("bias", [output])))
    }

    /// `x · P` with P `[input, output]` called `name`, without bias.
    convenience init(inputFirst scope: WeightScope, _ name: String, input: Int, output: Int) throws {
        self.init(weight: try scope.tensor(name, [input, output]).transposed([1, 0]), bias: nil)
    }

    /// Several layers over the same input as one product; the results stand side by side.
    convenience init(
        joining scopes: [WeightScope], input: Int, outputEach output: Int, bias: Bool = true
    ) throws {
        func joined(_ name: String, _ shape: [Int]) throws -> Tensor {
            let parts = try scopes.map { try $0.tensor(name, shape) }
            return parts.count == 1 ? parts[0] : .stacked(parts)
        }
        self.init(
            weight: try joined("weight", [output, input]), bias: bias ? try joined("bias", [output]) : nil)
    }
}

extension Convolution2D {
    /// `weight` `[output, input, kernel, kernel]` and, where there is one, `bias` `[output]`.
    /// - Parameter padding: half the kernel on all sides when nil.
    convenience init(
        _ scope: WeightScope, input: Int, output: Int, kernel: Int = 3, stride: Int = 1,
        padding: Padding2D? = nil, bias: Bool = true, slopes: Tensor? = nil, keepsTransform: Bool = false
    ) throws {
        self.init(
            weight: try scope.tensor("weight", [output, input, kernel, kernel]),
            bias: bias ? try scope.tensor("bias", [output]) : nil, stride: stride,
            padding: padding ?? .all(kernel / 2), slopes: slopes, keepsTransform: keepsTransform)
    }

    /// 3×3 taps and PReLU: the convolution is entry 0 of the scope, the slopes entry 1.
    convenience init(leaking scope: WeightScope, input: Int, output: Int, stride: Int = 1) throws {
        try self.init(
            scope(0), input: input, output: output, stride: stride,
            slopes: scope(1).tensor("weight", [output]))
    }
}

extension GroupNorm {
    convenience init(_ scope: WeightScope, groups: Int, channels: Int, epsilon: Float) throws {
        self.init(
            groups: groups, epsilon: epsilon, weight: try scope.tensor("weight", [channels]),
            bias: try scope.tensor("bias", [channels]))
    }
}

extension LayerNorm {
    convenience init(_ scope: WeightScope, width: Int, epsilon: Float) throws {
        self.init(
            epsilon: epsilon, weight: try scope.tensor("weight", [width]),
            bias: try scope.tensor("bias", [width]))
    }
}

/// How the result of a convolution is normalised.
enum ConvolutionNormalization {
    /// Every image by itself, without parameters.
    case instance
    /// Learned statistics, folded into the weights.
    case batch
}

/// A convolution with its normalisation: `activation(norm(conv(x)))`, with a residual `relu(activation(…) + residual)`.
struct NormalizedConvolution: Sendable {
    private let convolution: Convolution2D
    private let norm: GroupNorm?

    init(
        _ scope: WeightScope, norm normScope: WeightScope, _ normalization: ConvolutionNormalization,
        input: Int, output: Int, kernel: Int, stride: Int = 1
    ) throws {
        var weight = try scope.tensor("weight", [output, input, kernel, kernel])
        var bias = try scope.tensor("bias", [output])
        switch normalization {
        case .instance: norm = GroupNorm(instancesOf: output, epsilon: 1e-5)
        case .batch:
            norm = nil
            (weight, bias) = try normScope.batchNormFolded(weight, bias: bias, epsilon: 1e-5)
        }
        convolution = Convolution2D(weight: weight, bias: bias, stride: stride, padding: .all(kernel / 2))
    }

    func callAsFunction(_ x: Tensor, activation: Activation = .none, residual: Tensor? = nil) -> Tensor {
        if let norm { return norm(convolution(x), activation: activation, residual: residual) }
        return convolution(
            x, activation: activation, residual: residual, outer: residual == nil ? .none : .relu)
    }
}

extension WeightScope {
    /// A convolution's weight `[O, …]` and bias with the batch normalisation of this scope taken in.
    ///
    /// The norm of x is `(x - running_mean) / √(running_var + ε) · weight + bias`.
    func batchNormFolded(_ weight: Tensor, bias: Tensor? = nil, epsilon: Double) throws
        -> (weight: Tensor, bias: Tensor)
    {
        let channels = weight.shape[0]
        func values(_ name: String) throws -> [Double] { try tensor(name, [channels]).doubles }
        let (mean, variance) = (try values("running_mean"), try values("running_var"))
        let (scale, term) = (try values("weight"), try values("bias"))
        ignore("num_batches_tracked")
        let factors = zip(scale, variance).map { $0 / ($1 + epsilon).squareRoot() }
        let before = bias?.doubles ?? Array(repeating: 0, count: channels)
        let shift = (0..<channels).map { (channel: Int) -> Float in
            let centred: Double = before[channel] - mean[channel]
            return Float(centred * factors[channel] + term[channel])
        }
        return (weight.scalingEntries(by: factors), Tensor([channels], shift))
    }
}
