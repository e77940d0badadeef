import Analysis
import Benchmarks
import Foundation
import Generators
import Media

/// The properties of a video that a conversion such as `consisti2v-256` does not equalise. The first 16 frames at two rates
/// span different times, and a lossless copy keeps the traces of a compression.
package struct OriginalFormat: Sendable, Hashable, Codable {
    /// The rate that the file or its manifest states.
    package var rate: Double?
    package var frames: Int?
    /// The compression, as `PixelEncoding` describes it.
    package var compression: String

    private enum CodingKeys: String, CodingKey { case rate, frames, compression }
}

// Records the format of each model's videos, as far as it is known before the first one is generated.
extension PlanResolver {
    /// Records how finished videos are stored. A model writes all its videos alike, so the first readable one tells.
    func addStorage(to plan: inout RunPlan, _ planner: FramePlanner) throws {
        var reader = VideoHeader.Reader(planner.makeDecoder)
        var storage: [Int: PixelStorage] = [:]
        for video in planner.videos where storage[video.address.variantIndex] == nil {
            guard let path = video.path else { continue }
            let variantIndex = video.address.variantIndex
            storage[variantIndex] =
                try PixelStorage(nameOf: path)
                ?? reader.fact("storage", of: path) {
                    PixelStorage(try MediaDecoder().head(of: path).properties)
                }
        }
        plan.findings.pixelStorage = storage.unlessEmpty
    }

    /// Records the original formats of the converted videos.
    ///
    /// - Parameter listed: the samples as the manifests have them, which may state rates.
    func addOriginals(to plan: inout RunPlan, _ planner: FramePlanner, listed: [Sample]) throws {
        var statedRates: [String: Double] = [:]
        for sample in listed { if let path = sample.video { statedRates[path] = sample.framesPerSecond } }

        var reader = VideoHeader.Reader(planner.makeDecoder)
        var originals: [String: OriginalFormat] = [:]
        for video in planner.videos {
            guard let path = video.original, let header = try reader.headerWithLength(of: path) else {
                continue
            }
            let compression = try reader.fact("compression", of: path) { () -> String in
                if let factor = RateFactor.of(path) { return PixelEncoding.text(ofRateFactor: factor) }
                let storage =
                    try PixelStorage(nameOf: path) ?? PixelStorage(MediaDecoder().head(of: path).properties)
                return storage.rawValue
            }
            guard let compression else { continue }
            originals[video.address.key] = OriginalFormat(
                rate: statedRates[path] ?? header.rate, frames: header.frames, compression: compression)
        }
        plan.findings.originals = originals.unlessEmpty
    }

    /// Warns of comparisons that will get no verdict because the videos' formats differ, before days are spent on generating.
    ///
    /// It predicts each variant's size, length, frame rate and compression: from the model's settings, or from its first
    /// finished video. `Doubt.foreseen` then applies the same rules as the report will.
    func foreseenDoubts(in plan: RunPlan, _ clips: PlannedClips) throws -> [Note] {
        guard plan.variants.contains(where: { $0.kind == .generated }),
            plan.variants.count(where: \.competes) > 1
        else {
            return []
        }
        var reader = VideoHeader.Reader(clips.frames.makeDecoder)
        var variants: [Variant] = []
        var formats: [String: ScoreConditions] = [:]
        for (position, planned) in clips.variants.variants.enumerated() {
            var variant = planned.variant
            variant.protocols = variant.comparisonProtocols(planned.videoForm)
            variants.append(variant)

            var header = planned.size.map {
                VideoHeader(
                    width: $0.width, height: $0.height, frames: $0.frames,
                    rate: planned.videoFormat?.framesPerSecond)
            }
            let first = clips.frames.videos.first { $0.address.variantIndex == position }
            if let path = first?.path { header = try reader.headerWithLength(of: path) }

            // A dry run has not converted the videos, so the size and length come from the protocol instead of the file.
            let conversion = variant.generator?.settings[Variant.protocolSetting]
            if let rule = ComparisonProtocol.all.first(where: { $0.id == conversion }) {
                header = VideoHeader(
                    width: rule.width, height: rule.height, frames: rule.frames, rate: header?.rate)
            }
            let original = first.flatMap { plan.findings.originals?[$0.address.key] }
            if let original { header?.rate = original.rate }

            var format = ScoreConditions()
            // The common protocol makes all of these equal.
            if let header, plan.hashed.frames?.common == nil {
                let selection = first.flatMap { plan.hashed.frames?.selection(of: $0.address) }
                // What a crop keeps is known only from the frames.
                if selection?.crop == nil { format.values[.size] = "\(header.width)×\(header.height)" }
                format.values[.length] = header.frames.map(String.init)
                format.values[.rate] = (selection?.rate ?? header.rate).map(ScoreConditions.text(ofRate:))
            }
            let rateFactor =
                first?.path.map(RateFactor.of) ?? Double(plan.encoding.trimmingPrefix("h264-crf"))
            format.values[.compression] =
                original?.compression
                ?? plan.compression(
                    ofVariant: position, file: first?.path, rateFactor: rateFactor)
            formats[variant.id] = format
        }
        return Doubt.foreseen(
            among: variants, formats: formats, metrics: plan.metrics.filter { $0.unavailable == nil },
            allowed: plan.hashed.reportSettings?.allowed ?? Allowances()
        ).map { Note($0.text.withoutFullStop, .warning, about: $0.topic) }
    }
}

extension PixelStorage {
    /// Infers the storage from a file's extension. Returns nil if the extension does not determine it.
    package init?(nameOf path: String) {
        switch path.split(separator: ".").last?.lowercased() {
        case "mp4", "m4v", "webm", "webp": self = .compressed
        case "npy", "npz", "png", "apng": self = .lossless
        case "gif": self = .palette
        default: return nil
        }
    }

    init(_ properties: MediaProperties) {
        let isYUV = properties.pixelFormat.hasPrefix("yuv") || ["mjpeg", "webp"].contains(properties.codec)
        self = isYUV ? .compressed : .lossless
    }
}

extension RunPlan {
    /// Returns the video's format before its conversion, or nil if no protocol has converted it.
    package func original(of video: RunVideo) -> OriginalFormat? {
        findings.originals?[PlannedFrames.Address(video).key]
    }

    package var encodesLosslessly: Bool { [VideoEncoding.ffv1, .pngFolder].map(\.label).contains(encoding) }

    /// How a model's videos keep their pixels, in the words of `PixelEncoding`; nil if that is unknown.
    ///
    /// - Parameter file: one of its videos. A script may return files of its own, which are kept as they are.
    package func compression(ofVariant position: Int, file: String?, rateFactor: Double?) -> String? {
        if let rateFactor { return PixelEncoding.text(ofRateFactor: rateFactor) }
        let ofGenerated = encodesLosslessly ? PixelStorage.lossless : .compressed
        let usual = variants[position].kind == .generated ? ofGenerated : findings.pixelStorage?[position]
        return (file.flatMap(PixelStorage.init(nameOf:)) ?? usual)?.rawValue
    }
}
