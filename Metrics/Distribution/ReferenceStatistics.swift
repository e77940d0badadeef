import Checkpoints
import Statistics
import Tensor

/// Mean and covariance of a reference set's features, stored in a file that replaces its videos.
///
/// Formats, told by content: `.npz` with `mu` and `sigma` (pytorch-fid, clean-fid, and what ``write(_:to:)`` makes)
/// or `mean` and `cov` (tgan2), and the pickled dictionary of StyleGAN-V and cd-fvd (`raw_mean`, `raw_cov`,
/// `num_items`). Files made here also say by which protocol, network and weights they came about; files from elsewhere
/// do not, and only their vector length can be checked.
///
/// Shapes: mean [D], covariance [D, D].
package struct ReferenceStatistics: Sendable, Equatable {
    /// How the statistics were computed, as far as known.
    package struct Origin: Sendable, Hashable, Codable {
        /// Id of the metric, `fvd@i3d-tats`.
        package var metric: String?
        /// The network and its preprocessing.
        package var extractor: String?
        package var preprocessing: String?
        /// SHA-256 of the network's weights.
        package var weights: String?
        /// Origin of the weights: `official`, `custom`, `demo` or `synthetic`.
        package var weightClass: String?
        package var vectors: Int?
        package var videos: Int?
        /// nil if unknown, or if videos differ in length.
        package var framesPerVideo: Int?
        /// Width and height, such as `256x256`; nil if unknown, or if videos differ in size.
        package var videoSize: String?
        /// Description of the videos: a variant of a run, or the real clips of a test set.
        package var source: String?
        /// Device and precision of the network, such as `fp32` or `fp32-cuda`.
        package var arithmetic: String?

        package init(
            metric: String? = nil, extractor: String? = nil, preprocessing: String? = nil,
            weights: String? = nil, weightClass: String? = nil, vectors: Int? = nil, videos: Int? = nil,
            framesPerVideo: Int? = nil, videoSize: String? = nil, source: String? = nil
        ) {
            (self.weightClass, self.source) = (weightClass, source)
            (self.metric, self.extractor, self.preprocessing) = (metric, extractor, preprocessing)
            (self.weights, self.vectors, self.videos) = (weights, vectors, videos)
            (self.framesPerVideo, self.videoSize) = (framesPerVideo, videoSize)
        }
    }

    package var name: String
    package var mean: [Double]
    package var covariance: [Double]
    /// The divisor of the covariance. Files that do not state it are assumed to use N − 1 (`mu` or `mean`) or N
    /// (pickles).
    package var divisor: CovarianceDivisor
    package var origin: Origin

    /// D.
    package var dimension: Int { mean.count }

    /// - Precondition: a covariance of the mean's length squared.
    package init(
        name: String, mean: [Double], covariance: [Double], divisor: CovarianceDivisor, origin: Origin
    ) {
        precondition(covariance.count == mean.count * mean.count, "[D] and [D, D]")
        (self.name, self.mean, self.covariance) = (name, mean, covariance)
        (self.divisor, self.origin) = (divisor, origin)
    }

    /// Creates the statistics from the moments of a set, which also give the number of vectors.
    ///
    /// - Throws: `StatisticsError` for fewer than two vectors, or weighted ones with N − 1.
    package init(_ moments: FeatureMoments, divisor: CovarianceDivisor, origin: Origin) throws {
        try self.init(
            name: moments.name, mean: moments.mean, covariance: moments.covariance(divisor),
            divisor: divisor, origin: origin)
        self.origin.vectors = moments.count
    }

    /// The fitted normal distribution, with its covariance converted to a protocol's divisor.
    ///
    /// - Throws: `MetricError.unusableStatistics` when the divisors differ and N is unknown, `StatisticsError` when
    ///   the numbers are no covariance.
    package func gaussian(divisor wanted: CovarianceDivisor) throws -> FittedGaussian {
        guard wanted != divisor else {
            return try FittedGaussian(
                name: name, mean: mean, covariance: covariance, count: origin.vectors, divisor: wanted)
        }
        guard let vectors = origin.vectors, vectors > 1 else {
            throw MetricError.unusableStatistics(
                file: name, expected: "a covariance divided by \(wanted.rawValue), or the number of vectors",
                found: "one divided by \(divisor.rawValue) that does not say of how many")
        }
        let count = Double(vectors)
        let factor = wanted == .count ? (count - 1) / count : count / (count - 1)
        return try FittedGaussian(
            name: name, mean: mean, covariance: covariance.map { $0 * factor }, count: vectors,
            divisor: wanted)
    }
}

extension ReferenceStatistics {
    /// The statistics that a metric needs.
    package struct Expectation: Sendable, Hashable {
        package var origin: Origin
        /// D.
        package var dimension: Int

        /// - Parameter origin: the expected properties. Those that are nil are not compared, nor are the numbers of vectors and
        ///   videos.
        package init(origin: Origin, dimension: Int) { (self.origin, self.dimension) = (origin, dimension) }

        package var description: String { origin.description(dimension: dimension) }
    }

    /// In one line: `fvd@i3d-tats, i3d_k400 with preprocessing tats, weights 0a0a0a0a0a0a, vectors of length 400, …`.
    package var description: String { origin.description(dimension: dimension) }

    /// The statistics in a file that fit the metric: by metric id if stated, otherwise by vector length.
    ///
    /// - Throws: `MetricError.mismatchedStatistics` with both descriptions when none fits.
    package static func matching(
        _ all: [ReferenceStatistics], _ expectation: Expectation
    ) throws -> ReferenceStatistics {
        let named = all.filter { $0.origin.metric == expectation.origin.metric }
        let unnamed = all.filter { $0.origin.metric == nil && $0.dimension == expectation.dimension }
        guard let found = named.first ?? unnamed.first else {
            throw MetricError.mismatchedStatistics(
                file: all.first?.name ?? "the reference statistics", differences: ["metric"],
                expected: expectation.description,
                found: all.isEmpty ? "nothing" : all.map(\.description).joined(separator: "; "))
        }
        try found.check(against: expectation)
        return found
    }

    /// - Throws: `MetricError.mismatchedStatistics` naming everything that is known on both sides and differs.
    package func check(against expectation: Expectation) throws {
        let differences = zip(expectation.origin.compared, origin.compared)
            .filter { expected, stated in
                expected.text != nil && stated.text != nil && expected.text != stated.text
            }
            .map { expected, _ in expected.name }
        let length = dimension == expectation.dimension ? [] : ["vector length"]
        guard differences.isEmpty, length.isEmpty else {
            throw MetricError.mismatchedStatistics(
                file: name, differences: differences + length, expected: expectation.description,
                found: description)
        }
    }

    /// Expected properties that the file does not state, for a warning.
    package func unstated(of expectation: Expectation) -> [String] {
        zip(expectation.origin.compared, origin.compared)
            .filter { expected, stated in expected.text != nil && stated.text == nil }
            .map { expected, _ in expected.name }
    }
}

extension ReferenceStatistics.Origin {
    /// The properties that have to agree, with their names in messages.
    fileprivate var compared: [(name: String, text: String?)] {
        [
            ("metric", metric), ("network", extractor), ("preprocessing", preprocessing),
            ("weights", weights),
            ("frames per video", framesPerVideo.map(String.init)), ("video size", videoSize),
        ]
    }

    /// Texts and numbers by their names in files.
    fileprivate static var texts: [(name: String, field: WritableKeyPath<Self, String?>)] {
        [
            ("metric", \.metric), ("extractor", \.extractor), ("preprocessing", \.preprocessing),
            ("weights", \.weights), ("weights_class", \.weightClass), ("video_size", \.videoSize),
            ("source", \.source), ("arithmetic", \.arithmetic),
        ]
    }
    fileprivate static var numbers: [(name: String, field: WritableKeyPath<Self, Int?>)] {
        [("vectors", \.vectors), ("videos", \.videos), ("frames_per_video", \.framesPerVideo)]
    }

    func description(dimension: Int) -> String {
        let network = extractor.map { extractor in
            extractor + (preprocessing.map { " with preprocessing \($0)" } ?? "")
        }
        let size = (vectors.map { CountText.text($0, "vector") } ?? "vectors") + " of length \(dimension)"
        let parts = [
            metric ?? "unnamed statistics", network,
            weights.map { "\(weightClass.map { "\($0) " } ?? "")weights \($0.prefix(12))" },
            size, videos.map { CountText.text($0, "video") }, framesPerVideo.map { "\($0) frames per video" },
            videoSize, arithmetic, source.map { "of \($0)" },
        ]
        return parts.compactMap { $0 }.joined(separator: ", ")
    }
}

extension FrechetMetric {
    /// The mean and covariance of a set.
    ///
    /// - Throws: `StatisticsError.tooFewVectors` for fewer than two vectors.
    package func statistics(of set: any FeatureSet) throws -> ReferenceStatistics {
        try ReferenceStatistics(
            set.moments(descriptor.features[0], of: 0..<set.count), divisor: divisor,
            origin: try origin(of: set))
    }

    /// The distance to the reference whose statistics fit the metric.
    func value(of set: any FeatureSet, against all: [ReferenceStatistics]) throws -> SetValue {
        let features = try SetFeatures(set, descriptor.features[0])
        let expectation = ReferenceStatistics.Expectation(
            origin: try origin(of: set), dimension: features.columns)
        let statistics = try ReferenceStatistics.matching(all, expectation)
        var value = try value(of: features, against: try statistics.gaussian(divisor: divisor))
        value.referenceVideos = statistics.origin.videos
        let unstated = statistics.unstated(of: expectation)
        if !unstated.isEmpty {
            value.warnings.append(
                "The reference statistics do not state their \(unstated.joined(separator: ", ")); "
                    + "this was not checked.")
        }
        return value
    }

    /// Describes how the statistics of a set are computed. A size or length that differs between its videos stays nil.
    private func origin(of set: any FeatureSet) throws -> ReferenceStatistics.Origin {
        let key = descriptor.features[0]
        let sizes = Set((0..<set.count).map(set.metadata).map { "\($0.width)x\($0.height)" })
        let rows = try Set((0..<set.count).map { try set.features(key, of: $0).rows })
        return ReferenceStatistics.Origin(
            metric: descriptor.id, extractor: key.extractor, preprocessing: key.preprocessing,
            weights: set.weights(key), videos: set.count,
            framesPerVideo: rows.count == 1 && set.count > 1 ? rows.first : nil,
            videoSize: sizes.count == 1 ? sizes.first : nil)
    }
}

extension ReferenceStatistics {
    /// Longest vectors that are read; the covariance of longer ones would not fit.
    private static let largestDimension = 1 << 14

    /// Reads every set of statistics that a file holds.
    ///
    /// - Throws: `MetricError.unusableStatistics` for a file without a mean and covariance, `CheckpointError` for one
    ///   that cannot be read. Nothing in the file is executed.
    package static func read(path: String) throws -> [ReferenceStatistics] {
        let file = try Checkpoint.open(path)
        if file.container != .npz, file.tensorDescription(at: "raw_mean") != nil { return [try sums(file)] }
        let found = try file.tensors.map(\.path).compactMap { tensorPath -> ReferenceStatistics? in
            // A mean is called `mu` or, in a file with several sets, `fvd@i3d-tats/mu`. Its covariance has the same prefix.
            for (mean, covariance) in [("mu", "sigma"), ("mean", "cov")] {
                let hasNoPrefix = tensorPath == mean
                guard hasNoPrefix || tensorPath.hasSuffix("/" + mean) else { continue }
                let prefix = String(tensorPath.dropLast(mean.count))
                guard file.tensorDescription(at: prefix + covariance) != nil else { continue }
                return try moments(file, prefix: prefix, mean: mean, covariance: covariance)
            }
            return nil
        }
        guard !found.isEmpty else {
            throw MetricError.unusableStatistics(
                file: path,
                expected: "a mean and covariance (mu and sigma, mean and cov, or raw_mean and raw_cov)",
                found: file.tensors.isEmpty
                    ? "no arrays" : file.tensors.prefix(8).map(\.path).joined(separator: ", "))
        }
        return found
    }

    /// Writes sets of statistics as `.npz`. A single set uses the names `mu` and `sigma`, which pytorch-fid and
    /// clean-fid can read. With several sets, the metric's id and a slash come first.
    ///
    /// - Throws: `CheckpointError.unwritable`.
    package static func write(_ all: [ReferenceStatistics], to path: String) throws {
        precondition(!all.isEmpty, "something to write")
        precondition(
            all.count == 1 || Set(all.compactMap(\.origin.metric)).count == all.count,
            "several sets are told apart by their metrics")
        try NumpyArchiveWriter.write(
            all.flatMap { $0.entries(prefix: all.count == 1 ? "" : ($0.origin.metric ?? "") + "/") }, to: path
        )
    }

    private func entries(prefix: String) -> [NumpyArchiveEntry] {
        let texts =
            [("format", "i2vbench.statistics.1"), ("divisor", divisor.rawValue)]
            + Origin.texts.map { ($0.name, origin[keyPath: $0.field]) }
        return [
            NumpyArchiveEntry(prefix + "mu", mean, shape: [dimension]),
            NumpyArchiveEntry(prefix + "sigma", covariance, shape: [dimension, dimension]),
        ] + texts.compactMap { name, text in text.map { NumpyArchiveEntry(prefix + name, $0) } }
            + Origin.numbers.compactMap { name, field in
                origin[keyPath: field].map { NumpyArchiveEntry(prefix + name, $0) }
            }
    }

    private static func moments(
        _ file: Checkpoint, prefix: String, mean: String, covariance: String
    ) throws -> ReferenceStatistics {
        let numbers = try arrays(file, mean: prefix + mean, covariance: prefix + covariance)
        let stated = file.text(prefix + "divisor")
        guard let divisor = CovarianceDivisor(rawValue: stated ?? CovarianceDivisor.countMinusOne.rawValue)
        else {
            throw MetricError.unusableStatistics(
                file: file.path, expected: "the divisor n or n-1", found: stated ?? "")
        }
        var origin = Origin()
        for (name, field) in Origin.texts { origin[keyPath: field] = file.text(prefix + name) }
        for (name, field) in Origin.numbers { origin[keyPath: field] = try file.count(prefix + name) }
        return ReferenceStatistics(
            name: file.path, mean: numbers.mean, covariance: numbers.covariance, divisor: divisor,
            origin: origin)
    }

    /// Running sums of x and xxᵀ: mean = sum/N, covariance = sum/N − mean·meanᵀ.
    private static func sums(_ file: Checkpoint) throws -> ReferenceStatistics {
        var (mean, covariance) = try arrays(file, mean: "raw_mean", covariance: "raw_cov")
        guard let vectors = try file.count("num_items"), vectors > 0 else {
            throw MetricError.unusableStatistics(
                file: file.path, expected: "sums over num_items vectors", found: "no number of vectors")
        }
        FeatureMoments.centre(sums: &mean, products: &covariance, of: vectors)
        return ReferenceStatistics(
            name: file.path, mean: mean, covariance: covariance, divisor: .count,
            origin: Origin(vectors: vectors))
    }

    private static func arrays(
        _ file: Checkpoint, mean: String, covariance: String
    ) throws -> (mean: [Double], covariance: [Double]) {
        let meanShape = file.tensorDescription(at: mean)?.shape ?? []
        let covarianceShape = file.tensorDescription(at: covariance)?.shape ?? []
        guard let order = meanShape.first, meanShape == [order], covarianceShape == [order, order], order > 0,
            order <= largestDimension
        else {
            throw MetricError.unusableStatistics(
                file: file.path,
                expected: "\(mean) of shape [D] and \(covariance) of [D, D], D at most \(largestDimension)",
                found: "\(meanShape) and \(covarianceShape)")
        }
        return (try file.doubles(mean), try file.doubles(covariance))
    }
}

extension Checkpoint {
    fileprivate func tensorDescription(at path: String) -> TensorDescription? {
        tensors.first { $0.path == path }
    }

    fileprivate func doubles(_ path: String) throws -> [Double] {
        guard let array = tensorDescription(at: path), let numbers = try raw(array.name).doubles else {
            throw MetricError.unusableStatistics(
                file: self.path, expected: "real numbers in \(path)", found: "complex ones")
        }
        return numbers
    }

    fileprivate func text(_ path: String) -> String? {
        guard case .text(let text)? = value(path) else { return nil }
        return text
    }

    private func value(_ path: String) -> PlainValue? {
        values.first { $0.path.joined(separator: "/") == path }?.value
    }

    /// A whole number, plain or as an array of one.
    fileprivate func count(_ path: String) throws -> Int? {
        if case .integer(let number)? = value(path) { return Int(number) }
        guard let array = tensorDescription(at: path), array.count == 1, array.type.isInteger else {
            return nil
        }
        return try integers(array.name).first.map { Int($0) }
    }
}
