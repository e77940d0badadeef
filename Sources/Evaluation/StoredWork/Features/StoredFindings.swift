import Benchmarks
import Media
import Planning
import Store

/// Stores and reads the findings from decoding a video, such as its bars. They are kept by content hash with the traits of
/// files, so a report has the same notes when its scores are reused.
package struct StoredFindings {
    package let store: Store

    package init(store: Store) {
        self.store = store
    }

    /// Returns the key under which the fits of a video are stored, or nil if its first frame is not checked against its real
    /// video. A fit is a way to resize the real frame, such as cropping or stretching; those that match the first frame are
    /// stored.
    package static func key(ofFits video: RunVideo, in plan: RunPlan) -> String? {
        guard let cuts = plan.hashed.cuts, cuts.rules[video.variantIndex].checksWindow, let file = video.file,
            let real = cuts.sources[video.sample]
        else { return nil }
        let first = cuts.firstFrame(of: video.sample, variantIndex: video.variantIndex)
        return
            "fits \(plan.view(of: video).content(file.sha256)) \(real.content) \(first) \(cuts.crop?.description ?? "whole")"
    }

    package func fits(_ key: String) throws -> [ReferenceWindow.Fit]? { try read(key) }

    /// Stores the findings, unless they equal the stored ones. Those of an earlier version of the detection are replaced.
    package func keep(_ findings: PictureFindings, of content: String) throws {
        let stored = try picture(content) ?? PictureFindings()
        if findings != stored {
            try keep(findings, under: PictureFindings.key(of: content))
        }
    }

    package func picture(_ content: String) throws -> PictureFindings? {
        try read(PictureFindings.key(of: content))
    }

    /// Returns the findings of all videos and input images, by content hash.
    package func pictures() throws -> [String: PictureFindings] {
        try store.traits(withPrefix: PictureFindings.key(of: "")).compactMapValues { traits in
            try traits.first.map { try CanonicalJSON.value(PictureFindings.self, $0.description) }
        }
    }

    /// The view with the picture that `FrameCrop.auto` found when the file was decoded.
    package func completed(_ view: FrameView, sha256: String) throws -> FrameView {
        var view = view
        if view.removesBars { view.foundPicture = try picture(view.content(sha256))?.croppedTo }
        return view
    }

    package func keep(_ findings: some Encodable, under key: String) throws {
        try store.keep([], extractors: [], traits: [key: [.other(try CanonicalJSON.text(findings))]])
    }

    private func read<Findings: Decodable>(_ key: String) throws -> Findings? {
        try store.traits(content: key).first.map { try CanonicalJSON.value(Findings.self, $0.description) }
    }
}

extension ClipTable {
    package init?(_ plan: RunPlan, videos: [RunVideo], store: Store) throws {
        let findings = StoredFindings(store: store)
        try self.init(plan, runVideos: videos) { video, file in
            (
                store.absolute(file.path), try findings.completed(plan.view(of: video), sha256: file.sha256),
                try StoredFindings.key(ofFits: video, in: plan).flatMap(findings.fits)
            )
        }
    }
}
