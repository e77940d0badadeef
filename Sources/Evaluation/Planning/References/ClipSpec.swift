import Benchmarks

/// Which frames and pixels of a real video one variant's video of a sample is compared with. `ClipReader` reads them.
package struct ClipSpec: Sendable, Hashable {
    /// How a real frame gets the size of the video. Released numbers depend on each of these ways.
    package enum Resampler: Sendable, Hashable {
        /// The window that the model saw, cropped and then resized. With nil, the video's first frame decides.
        case window(ReferenceWindow.Fit?)
        /// The frame is scaled until it covers this format and then cropped, as a public dataset prescribes. A video of another
        /// shape gets `otherwise`.
        case published(TestSetProtocol, otherwise: FrameSelection.Fit?)
        /// The fit that the user has requested, for a reference that is not the sample's own video. With nil, the sizes have to
        /// be equal.
        case requested(FrameSelection.Fit?)
    }

    /// The frames that a public dataset selects. The other numbers then count only those.
    var published: PublishedClip?
    /// The number of the frame that is the input image.
    package var inputFrame = 0
    /// The offset from there, the stride, and the user's crop.
    package var pairing = FramePairing()
    package var resampler: Resampler
    /// The length and size of the clip. It is nil if the clip is read together with its video, and takes them from that.
    package var format: TestSetProtocol?

    package init(
        published: PublishedClip? = nil, inputFrame: Int = 0, pairing: FramePairing = FramePairing(),
        resampler: Resampler, format: TestSetProtocol? = nil
    ) {
        self.published = published
        self.inputFrame = inputFrame
        self.pairing = pairing
        self.resampler = resampler
        self.format = format
    }

    var crop: FrameCrop? { pairing.selection.referenceCrop }

    /// Returns the number of the reference frame for frame `index` of the clip. Negative numbers become 0.
    func number(ofFrame index: Int) -> Int {
        max(0, inputFrame + pairing.offset + Int((Double(index) * pairing.step).rounded()))
    }

    /// The length of the shortest real video that has so many frames of the clip.
    func neededFrames(for frames: Int) -> Int { number(ofFrame: frames - 1) + 1 }

    /// Identifies the pixels of a clip with a format. Databases have this text in their keys, so it must not change.
    package var storedID: String {
        var parts = [format.map { ComparisonProtocol($0).id }, published?.id]
        if let format, case .window(let fit?) = resampler {
            parts.append("\(format.frames)f-stride\(pairing.step)-from\(inputFrame + pairing.offset)")
            parts.append("window \(fit.rawValue)")
            parts.append(crop.map { "of \($0)" })
        }
        return parts.compactMap(\.self).joined(separator: " ")
    }
}

extension ClipSpec {
    /// The clip that a dataset's protocol prescribes. Without published frames, it has the first ones.
    init(prescribed format: TestSetProtocol, frames: PublishedClip? = nil) {
        self.init(published: frames, resampler: .published(format, otherwise: nil), format: format)
    }
}
