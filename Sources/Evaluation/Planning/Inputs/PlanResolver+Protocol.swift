import Benchmarks
import Files
import Media
import Tensor

// Brings finished videos to one size, length and frame rate.
extension PlanResolver {
    /// Replaces the selected videos of folders and manifests with converted copies. A video that cannot be converted counts as
    /// missing. A dry run converts nothing and uses the originals.
    func convert(_ sources: inout RunSources, toProtocol name: String?) throws {
        guard let name, name != Variant.nativeProtocol, name != FrameReduction.protocolName else { return }
        let rule = try ComparisonProtocol.named(name)
        let samples = sources.samples.map(\.id)
        for (index, model) in sources.finished.models.enumerated() {
            // `import` has converted its models.
            guard case .files(let files) = model.producer,
                model.variant.generator?.settings[Variant.protocolSetting] != name
            else { continue }

            let originals = files.readable(of: samples)
            let copies = PlanningProgress.map(originals, "converting video") { video in
                Result { try copy(of: video, following: rule) }
            }
            var videos: [ImportedModel.Video] = []
            var reasons: [String] = []
            for copy in copies {
                do { videos.append(try copy.get()) } catch  where !error.endsRun {
                    reasons.append(error.readableDescription)
                }
            }
            if let first = reasons.first {
                guard !videos.isEmpty else {
                    throw TestSetError.definition(file: model.variant.id, reason: first)
                }
                let problem =
                    "\(CountText.text(reasons.count, "video")) of \(model.variant.id) cannot be converted to \(name)"
                sources.notes.append(
                    .changing(
                        nil, of: [model.variant.id], "\(problem): \(first.withoutFullStop)", brief: problem))
            }
            sources.finished.models[index].producer = .files(VariantVideos(model.variant.id, videos))
            sources.finished.models[index].variant.generator?.settings[Variant.protocolSetting] = name
        }
    }

    private func copy(of video: ImportedModel.Video, following rule: ComparisonProtocol) throws
        -> ImportedModel.Video
    {
        guard let file = try host.copy(of: video, following: rule) else { return video }
        return ImportedModel.Video(
            sample: video.sample, index: video.index, file: file, sha256: try FileHash.of(file),
            original: video.file,
            originalSHA256: video.sha256)
    }
}
