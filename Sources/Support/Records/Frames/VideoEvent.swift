/// Something that goes visibly wrong at a certain time of a video. Frames count from 0.
package struct VideoEvent: Sendable, Hashable, Codable {
    package enum Kind: String, Sendable, Codable, CaseIterable {
        /// The picture stops moving. The first frame is the first one that repeats its predecessor. A video that
        /// is one image with a digital zoom is frozen, too.
        case freeze
        /// Another picture begins, and stays.
        case cut
        /// A few frames differ from those before and after them, or every frame of a stretch does.
        case glitch
        /// Frames of one plain colour.
        case blank
        /// The colours of the same content move away from those of the input image or the start of the shot.
        case colourDrift = "colour_drift"

        /// The name in running text.
        package var title: String { self == .colourDrift ? "colour drift" : rawValue }
    }

    package var kind: Kind
    package var frame: Int
    package var lastFrame: Int
    /// For a freeze and for blank frames, the duration in seconds. For the others, the change in 8-bit pixel values.
    package var strength: Double
    /// Whether a freeze is a steady zoom into one image. It is not stored, because it follows from the video's motion.
    package var isZoom = false

    private enum CodingKeys: String, CodingKey { case kind, frame, lastFrame, strength }

    package init(_ kind: Kind, frames: ClosedRange<Int>, strength: Double) {
        self.kind = kind
        frame = frames.lowerBound
        lastFrame = frames.upperBound
        self.strength = (strength * 100).rounded() / 100
    }

    package var frames: ClosedRange<Int> { frame...lastFrame }

    /// `cut at frame 11`, `freeze in frames 9–15`.
    package var text: String {
        if isZoom { return "only a steady zoom" }
        return kind.title + (frame == lastFrame ? " at frame \(frame)" : " in frames \(frame)–\(lastFrame)")
    }
}

/// What the pixels of one video show over time.
package struct VideoTimeline: Sendable, Hashable, Codable {
    /// Raise it when the detection changes, so that stored videos are inspected again.
    package static let version = 3

    /// In the order of their first frames.
    package var events: [VideoEvent]
    /// For each frame from 1 on, the mean absolute difference from the previous frame, 0…255.
    package var motion: [Double]

    package init(events: [VideoEvent], motion: [Double]) {
        self.events = events
        self.motion = motion
    }
}
