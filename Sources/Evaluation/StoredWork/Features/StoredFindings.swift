import Benchmarks
import Media
import Planning
import Store

/// What was found in a video's pixels while it was decoded. It is kept by content, next to the traits of files, so a report
/// has the same notes when its scores are reused.
package struct StoredFindings {
    package let store: Store

    package init(store: Store) {
        self.store = store
    }

    /// nil for a video whose first frame is not checked against its real video.
    package static func key(ofFits video: RunVideo, in plan: RunPlan) -> String? {
        guard let cuts = plan.hashed.cuts, cuts.rules[video.variantIndex].checksWindow, let file = video.file,
            let real = cuts.sources[video.sample]
        else { return nil }
        let first = cuts.firstFrame(of: video.sample, variantIndex: video.variantIndex)
        return
            "fits \(plan.view(of: video).content(file.sha256)) \(real.content) \(first) \(cuts.crop?.description ?? "whole")"
    }

    package func fits(_ key: String) throws -> [ReferenceWindow.Fit]? { try read(key) }

    /// Replaces what an earlier version of the detection has found.
    package func keep(_ findings: PictureFindings, of content: String) throws {
        if try findings != picture(content) ?? PictureFindings() {
            try keep(findings, under: PictureFindings.key(of: content))
        }
    }

    func picture(_ content: String) throws -> PictureFindings? { try read(PictureFindings.key(of: content)) }

    /// Those of all videos and input images, by their content.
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
