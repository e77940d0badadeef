import Analysis
import Benchmarks
import Foundation
import Generators
import Hashing
import Media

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
                ?? reader.fact("pixel storage", of: path) {
                    try MediaDecoder().head(of: path).properties.compression.storage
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
            guard let conversion = video.conversion, let path = conversion.original else { continue }
            var format = try conversion.originalFormat ?? Self.formatOfOriginal(of: conversion, &reader)
            format.rate = statedRates[path] ?? format.rate
            originals[video.address.key] = format
        }
        plan.findings.originals = originals.unlessEmpty
    }

    /// Reads an original whose format `import` has not recorded. The results folder remembers it, also if the file goes.
    private static func formatOfOriginal(
        of conversion: ImportedModel.Video, _ reader: inout VideoHeader.Reader
    )
        throws -> OriginalFormat
    {
        guard let path = conversion.original, let content = conversion.originalSHA256 else { return .unknown }
        let format = try? FileDigests.current.fact(
            FileStamp(path: "\(content)?original format", text: content)
        ) {
            guard (try? FileHash.of(path)) == content,
                let format = try reader.fact("format", of: path, read: { try OriginalFormat(of: path) })
            else { throw MediaError.missing(path: path) }
            return format
        }
        return format ?? .unknown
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
            format.metricsLostToCommon = plan.findings.metricsLostToCommon
            // The common protocol makes all of these equal.
            if let header, plan.hashed.frames?.common == nil {
                let selection = first.flatMap { plan.hashed.frames?.selection(of: $0.address) }
                // What a crop keeps is known only from the frames.
                if selection?.crop == nil { format.values[.size] = "\(header.width)×\(header.height)" }
                format.values[.length] = header.frames.map(String.init)
                format.values[.rate] = (selection?.rate ?? header.rate).map(ScoreConditions.text(ofRate:))
            }
            let found = try first?.path.flatMap { path in
                try reader.fact("codec", of: path) { try Compression.of(path) }
            }
            format.values[.compression] =
                original?.compression ?? found?.text
                ?? plan.compression(ofVariant: position, file: first?.path)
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
}

extension RunPlan {
    /// Returns the video's format before its conversion, or nil if no protocol has converted it.
    package func original(of video: RunVideo) -> OriginalFormat? {
        findings.originals?[PlannedFrames.Address(video).key]
    }

    package var encodesLosslessly: Bool { [VideoEncoding.ffv1, .pngFolder].map(\.label).contains(encoding) }

    /// How a model's videos keep their pixels, as far as the plan tells, in the words of `Compression.text`.
    ///
    /// - Parameter file: one of its videos. A script may return files of its own, which are kept as they are.
    package func compression(ofVariant position: Int, file: String?) -> String? {
        let byName = file.flatMap(PixelStorage.init(nameOf:))
        guard variants[position].kind == .generated else {
            return (byName ?? findings.pixelStorage?[position])?.rawValue
        }
        let usual = encodesLosslessly ? PixelStorage.lossless : .compressed
        guard byName ?? usual == .compressed, let factor = Double(encoding.trimmingPrefix("h264-crf")) else {
            return (byName ?? usual).rawValue
        }
        return Compression(rateFactor: factor).text
    }
}
