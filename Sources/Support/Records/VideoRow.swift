/// The facts about a finished video that the table of videos has, in addition to its sample's inputs.
///
/// A finished video is one that was made elsewhere, and is only scored. The table of videos lists each such file with the
/// sample, prompt, image and reference that it was matched with. A sample is one test case: a prompt, an input image, or
/// both. Several facts come from a list of prompts or a manifest, which are tables that the user supplies with the videos.
package struct VideoRow: Sendable, Hashable {
    /// Something that a video was matched with.
    package enum Link: String, Sendable, CaseIterable { case sample, prompt, image, reference }

    /// The evidence for a link.
    package enum Origin: String, Sendable {
        /// The user has stated the link, for example in a manifest.
        case stated
        /// The video has the same name as what it was matched with.
        case name = "equal name"
        /// The match was guessed from a counter, a position or a part of the name.
        case guessed
        /// A guess that the video's first frame has confirmed or corrected.
        case frames = "first frame"
    }

    /// How earlier versions named samples, the latest first. Stored results keep such ids, because their seeds come from them.
    package enum FormerNaming: Sendable, CaseIterable {
        /// Several rows that cut different clips from `film.mp4` were numbered: `film`, `film (2)` and so on.
        case numberedMoments
        /// Clips were numbered in the same way, and an id could be an absolute path.
        case absolutePaths
    }

    /// The sample's ids under earlier naming schemes, where they differ from the current id.
    package var formerIDs: [FormerNaming: String] = [:]
    /// Where the sample's clip starts and ends within a longer video, if the user's table has columns such as `start_time`.
    package var moment: ListedMoment?
    /// The value in a column of the user's table that groups the samples, such as `domain`. It becomes the sample's category if
    /// the samples have no different categories yet, for example from their folders.
    package var impliedCategory: String?
    /// The sample and the seed according to a manifest.
    package var sample: String?
    package var seed: Int?
    /// The settings that the video was made with and that the experiment compares, such as `steps` = 10.
    package var settings: [VariantSetting] = []
    /// The VBench dimensions that it is scored in; nil if no list restricts them.
    package var dimensions: [String]?
    /// The name of its input image in a list of prompts. The file may be in another folder.
    package var imageName: String?
    /// The name of its sample in that list: an id, or the path of a source video.
    package var listedName: String?
    /// How each of its links was found.
    package var origins: [Link: Origin] = [:]

    package init() {}
}
