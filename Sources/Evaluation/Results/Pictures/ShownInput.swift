import Analysis
import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork

/// An input image as a report shows it. On a test set of videos, it is cropped like the sample's reference clip.
struct ShownInput: Sendable {
    /// The part of the reference video that a model was shown, and the size that it was scaled to.
    struct Window: Hashable {
        var reference: ReferenceWindow
        /// The size of the reference video after the user's crop. `size` is that of the clip.
        var realSize: ReferenceWindow.Size
        var size: ReferenceWindow.Size

        /// Returns nil if the sample has no reference video, or if it is unknown how the image was fitted to the model's size.
        init?(of video: RunVideo, in run: StoredRun, size: ReferenceWindow.Size) {
            guard let cuts = run.plan.hashed.cuts,
                let real = cuts.sources[run.ownNames[video.sample] ?? video.sample]?.header,
                let fit = run.referenceClips?.models[video.variantIndex].fit
                    ?? cuts.rules[video.variantIndex].fit
            else { return nil }
            reference = ReferenceWindow(crop: cuts.crop, fit: fit)
            realSize = real.size
            self.size = size
        }
    }

    /// The path of the copy of the whole image, which is named after its hash.
    let path: String
    let window: Window?

    /// A file name that identifies its pixels.
    var name: String {
        let whole = (path as NSString).lastPathComponent
        guard let window else { return whole }
        let parts = [
            whole, window.reference.fit.rawValue, window.reference.crop?.description ?? "", "\(window.size)",
        ]
        return "\(PictureSource.digest(parts)).png"
    }

    func image() throws -> RGBImage {
        var image = try MediaDecoder().image(at: path)
        guard let window else { return image }
        // A manifest's image need not be a frame of the real video, for which the crop is meant.
        if let part = try? image.cropped(to: window.reference.crop, of: path),
            .init(of: part) == window.realSize
        {
            image = part
        }
        return window.reference.fit.frame(image, size: window.size)
    }
}
