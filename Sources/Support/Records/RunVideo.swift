/// One video of a run: a sample, a variant and a seed.
package struct RunVideo: Sendable, Hashable {
    /// Progress of the video.
    package enum Status: String, Sendable, Codable { case planned, finished, failed }

    /// Row id of the video.
    package var id: Int64
    /// Position of the variant in the run.
    package var variantIndex: Int
    /// Id of the sample.
    package var sample: String
    package var seed: Int
    package var status: Status
    /// Why the video failed; nil otherwise.
    package var cause: Reason?
    /// The cause in words.
    package var reason: String? {
        get { cause?.description }
        set { cause = newValue.map(Reason.other) }
    }
    /// The video file; nil if there is none yet.
    package var file: VideoFile?
    /// Whether the variant never had this video, which is no failure of a file.
    package var isAbsent = false
    /// The inputs that metrics read with the video. It is nil in runs of earlier formats, whose videos have their samples'
    /// inputs. It is boxed, because it would take two thirds of this struct, and a run has several lists of all its videos.
    @Boxed package var inputs: RecordedInputs? = nil

    package init(
        id: Int64, variantIndex: Int, sample: String, seed: Int, status: Status, cause: Reason? = nil,
        file: VideoFile? = nil,
        isAbsent: Bool = false
    ) {
        self.id = id
        self.variantIndex = variantIndex
        self.sample = sample
        self.seed = seed
        self.status = status
        self.cause = cause
        self.file = file
        self.isAbsent = isAbsent
    }
}

/// Identifies a video of a run by variant, sample and seed, independently of its id in the database.
package struct VideoAddress: Sendable, Hashable, Codable {
    package var variantIndex: Int
    package var sample: String
    package var seed: Int

    private enum CodingKeys: String, CodingKey { case variantIndex = "variant", sample, seed }

    package init(variantIndex: Int, sample: String, seed: Int) {
        self.variantIndex = variantIndex
        self.sample = sample
        self.seed = seed
    }

    package init(_ video: RunVideo) {
        self.init(variantIndex: video.variantIndex, sample: video.sample, seed: video.seed)
    }
}

/// The inputs of one video in one run, and the files that they were read from.
package struct RecordedInputs: Sendable, Hashable {
    package var values: VideoInputs
    /// Full paths; nil where the input is no file.
    package var imagePath: String?
    package var clipPath: String?
    /// The test set's clip that the video was made from or is compared with, or else its input image.
    package var sourcePath: String?

    package init(_ values: VideoInputs, imagePath: String? = nil, clipPath: String? = nil) {
        self.values = values
        self.imagePath = imagePath
        self.clipPath = clipPath
    }
}

extension RunVideo {
    /// A video that is not stored yet, but that an earlier plan of the same command generates.
    ///
    /// - Parameter id: a negative number, which no row has.
    package init(expected sample: String, variantIndex: Int, seed: Int, id: Int64) {
        self.init(id: id, variantIndex: variantIndex, sample: sample, seed: seed, status: .finished)
    }

    /// A video that no run was asked for.
    package init(absent sample: String, variantIndex: Int, seed: Int, cause: Reason) {
        self.init(
            id: 0, variantIndex: variantIndex, sample: sample, seed: seed, status: .failed, cause: cause,
            isAbsent: true)
    }
}

/// A finished video file on disk.
package struct VideoFile: Sendable, Hashable, Codable {
    /// SHA-256 of the file's bytes.
    package var sha256: String
    /// Path, absolute or relative to the store's folder.
    package var path: String
    package var frames: Int
    package var width: Int
    package var height: Int
    package var framesPerSecond: Double
    /// Properties that affect the file's scores, such as a variable frame rate.
    package var traits: [FileTrait]

    private enum CodingKeys: String, CodingKey {
        case sha256, path, frames, width, height, framesPerSecond, traits = "notes"
    }

    package init(
        sha256: String, path: String, frames: Int, width: Int, height: Int, framesPerSecond: Double,
        traits: [FileTrait] = []
    ) {
        self.sha256 = sha256
        self.path = path
        self.frames = frames
        self.width = width
        self.height = height
        self.framesPerSecond = framesPerSecond
        self.traits = traits
    }
}

extension VideoFile {
    /// The record with the rate and length that the times of its frames give. A stored one may have its header's.
    package func corrected(by timing: FrameSelection.Timing?) -> VideoFile {
        var file = self
        file.framesPerSecond = timing?.rate ?? framesPerSecond
        file.frames = timing?.frames ?? frames
        return file
    }
}
