/// The rules for how a difference in format or scoring, such as another frame rate, changes each kind of metric.
extension ConditionDifference {
    /// The effect of a difference on the score of the `Confound.suspect`. `flatters` improves that score, and `handicaps`
    /// worsens it.
    package enum Effect: Sendable {
        case none
        /// It moves the score by less than the metric's automatic margin, so it explains no equivalence.
        case withinMargin
        /// It moves the score by at most `slightBound` of the metric's automatic margins.
        case slight
        case flatters
        case handicaps
        /// It changes the score in either direction.
        case distorts

        static let slightBound = 2.5
    }

    /// Returns the effect of this difference on a metric. The rules follow measurements on real clips; see "Defects" in
    /// `Benchmarks/Performance/Calibration/README.md`.
    ///
    /// A loss of quality is no confound: smaller frames do show less detail, and frozen ones do move less.
    func effect(on metric: MetricInfo) -> Effect {
        let reading = metric.reading
        switch kind {
        case .version, .weights, .frames, .crop, .images, .prompts, .labels, .reference, .cut, .parts:
            return .distorts
        case .defect(let defect): return defect.effect(on: metric)
        case .rate: return Self.effectOfRate(on: reading)
        case .size: return effectOfSize(on: reading)
        case .length: return effectOfLength(on: reading)
        case .compression: return effectOfCompression(on: reading)
        case .resampling: return .withinMargin
        }
    }

    static func effectOfRate(on reading: MetricReading) -> Effect {
        switch reading {
        case .pixelChange, .consistency, .inputImage: .flatters
        // Optical flow thins the frames to about 8 a second, but many models write an arbitrary rate into their files.
        case .motion, .clipDistribution, .unknown: .distorts
        case .referencePixels, .content, .frameDistribution: .none
        }
    }

    private func effectOfSize(on reading: MetricReading) -> Effect {
        switch reading {
        case .pixelChange, .referencePixels: .flatters
        case .motion, .unknown: .distorts
        case .consistency, .inputImage, .content, .clipDistribution, .frameDistribution: .none
        }
    }

    private func effectOfLength(on reading: MetricReading) -> Effect {
        switch reading {
        case .consistency, .inputImage, .referencePixels: .flatters
        case .pixelChange: .slight
        // The bias of FID depends on the number of frames, whereas FVD reads a fixed number.
        case .frameDistribution, .unknown: .distorts
        case .motion, .content, .clipDistribution: .none
        }
    }

    private func effectOfCompression(on reading: MetricReading) -> Effect {
        switch reading {
        // A palette may be dithered, which adds flicker.
        case .pixelChange:
            [value, baselineValue].contains(PixelStorage.palette.rawValue) ? .distorts : .flatters
        case .consistency, .inputImage: .slight
        case .referencePixels, .clipDistribution, .frameDistribution, .unknown: .distorts
        case .motion, .content: .none
        }
    }
}

/// The property of a video that a metric measures. It decides which confounds can change the metric.
package enum MetricReading {
    /// Differences between the pixels of neighbouring frames, as in flickering and motion smoothness.
    case pixelChange
    /// The similarity of a frame's features to those of earlier frames.
    case consistency
    /// The similarity of a frame's features to those of the input image.
    case inputImage
    /// Optical flow.
    case motion
    /// The pixels, compared with those of the reference video.
    case referencePixels
    /// The content of the frames, as in CLIPSIM.
    case content
    /// The distribution of features of clips, as in FVD, or of single frames, as in FID.
    case clipDistribution, frameDistribution
    /// A custom metric may read anything.
    case unknown

    fileprivate init(_ metric: MetricInfo) {
        let traits = metric.traits
        let isOfSets = traits.quantity == .inceptionScore || traits.rewards.contains(.copies)
        switch traits.quantity {
        case _ where metric.isExternal: self = .unknown
        case .pixelChange: self = .pixelChange
        case .motion: self = .motion
        case .peakSignalToNoise, .structuralSimilarity, .perceptualDistance: self = .referencePixels
        case _ where traits.rewards.contains(.staticVideos):
            self = metric.inputs?.contains(.firstFrame) == true ? .inputImage : .consistency
        case _ where isOfSets: self = traits.reads == .video ? .clipDistribution : .frameDistribution
        default: self = .content
        }
    }
}

extension MetricInfo {
    package var reading: MetricReading { MetricReading(self) }
}
