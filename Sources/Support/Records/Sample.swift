/// One row of a test set: something to generate or score.
package struct Sample: Sendable, Hashable, Codable {
    /// Stable id, unique in the test set. Seeds are derived from it.
    package var id: String
    package var category: String
    package var prompt: String?
    /// Where the prompt comes from if the manifest has none. `caption` is a description of the clip, not the text
    /// that it was generated from.
    package var promptSource: String?
    /// Path of the input image, if there is one.
    package var image: String?
    /// How the input image of a finished video was found; nil if it was specified.
    package var imageGuess: ImageGuess?
    /// The reason why there is no prompt although a prompt file was found.
    package var promptIssue: String?
    /// The model that made the video, if a manifest lists the videos of several models.
    package var model: String?
    /// Finished video file.
    package var video: String?
    /// The real video of the same input, for comparison.
    package var reference: String?
    /// Labels for the object and scene metrics.
    package var objects: [String]
    package var scene: String?
    /// Labels for the colour, spatial relationship, style and action metrics; nil without any.
    package var labels: SemanticLabels?
    /// Expected motion: `left`, `right`, `up`, `down`, `zoom in`, `zoom out`, `rotate`.
    package var motion: [String]
    /// The frame rate of `video` according to a manifest.
    package var framesPerSecond: Double?
    /// The cells of a manifest that set something for the generator, such as a negative prompt or a seed, by column.
    package var generatorColumns: [String: String] = [:]
    /// The manifest's name for the group of samples that come from one source. No video or score depends on it.
    package var group: String?
    package var row = VideoRow()

    /// The stored fields. They omit the frame rate, which plans record only where it changes a score, and also the generator's
    /// columns, the group and the row.
    private enum CodingKeys: String, CodingKey {
        case id, category, prompt, promptSource, image, imageGuess, promptIssue, model = "system", video,
            reference,
            objects,
            scene, labels, motion
    }

    package init(
        id: String, category: String, prompt: String? = nil, promptSource: String? = nil,
        image: String? = nil, video: String? = nil, reference: String? = nil, objects: [String] = [],
        scene: String? = nil, motion: [String] = []
    ) {
        self.id = id
        self.category = category
        self.prompt = prompt
        self.promptSource = promptSource
        self.image = image
        self.video = video
        self.reference = reference
        self.objects = objects
        self.scene = scene
        self.motion = motion
    }
}

/// Why an image is assumed to be the input image of a video. It could also have been extracted from the video.
package enum ImageGuess: String, Sendable, Hashable, Codable {
    /// It has the same name as the video.
    case sameName = "same_name"
    /// Its name or folder says that it is a first frame.
    case firstFrame = "first_frame"
}

/// A movement of the camera, as VBench-I2V asks for it in prompts.
package enum CameraMovement: String, Sendable, Codable, CaseIterable {
    case panLeft = "pan_left"
    case panRight = "pan_right"
    case tiltUp = "tilt_up"
    case tiltDown = "tilt_down"
    case zoomIn = "zoom_in"
    case zoomOut = "zoom_out"
    case still = "static"

    /// The words in a prompt or file name that ask for the movement.
    package var phrase: String {
        switch self {
        case .panLeft: "camera pans left"
        case .panRight: "camera pans right"
        case .tiltUp: "camera tilts up"
        case .tiltDown: "camera tilts down"
        case .zoomIn: "camera zooms in"
        case .zoomOut: "camera zooms out"
        case .still: "camera static"
        }
    }

    /// The movement that a prompt, or a file named after one, asks for; nil if it asks for none.
    ///
    /// Case matters. If there are several phrases, the movement that is declared first here wins.
    package init?(requestedBy text: String) {
        // Most texts ask for none, and one search is quicker than seven.
        guard text.contains("camera "),
            let movement = Self.allCases.first(where: { text.contains($0.phrase) })
        else { return nil }
        self = movement
    }
}

/// A sample with its position in the test set and the hashes of its files.
@dynamicMemberLookup
package struct SampleRecord: Sendable, Hashable {
    /// Position in the test set.
    package var position: Int
    package var sample: Sample
    /// SHA-256 over everything that scores depend on.
    package var hash: String
    /// Hash of the input image.
    package var imageHash: String?
    /// Hash of the finished or reference video file.
    package var videoHash: String?

    package init(
        position: Int, sample: Sample, hash: String, imageHash: String? = nil, videoHash: String? = nil
    ) {
        self.position = position
        self.sample = sample
        self.hash = hash
        self.imageHash = imageHash
        self.videoHash = videoHash
    }

    package subscript<Value>(dynamicMember field: KeyPath<Sample, Value>) -> Value { sample[keyPath: field] }
}
