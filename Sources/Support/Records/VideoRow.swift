/// The facts about a finished video that the table of videos has, in addition to its sample's inputs.
///
/// A finished video is one that was made elsewhere, and is only scored. The table of videos lists each such file with the
/// sample, prompt, image and reference that it was matched with.
package struct VideoRow: Sendable, Hashable {
    /// Something that a video was matched with.
    package enum Link: String, Sendable, CaseIterable { case sample, prompt, image, reference }

    /// The evidence for a link.
    package enum Origin: String, Sendable {
        case stated
        case name = "equal name"
        /// The match was guessed from a counter, a position or a part of the name.
        case guessed
        /// A guess that the video's first frame has confirmed or corrected.
        case frames = "first frame"
    }

    /// How earlier versions named samples, the latest first. Stored results keep such ids, because their seeds come from them.
    package enum FormerNaming: Sendable, CaseIterable {
        /// The moments of a video were `film`, `film (2)` and so on.
        case numberedMoments
        /// Also, ids could be absolute paths.
        case absolutePaths
    }

    /// The sample's ids under earlier naming schemes, where they differ from the current id.
    package var formerIDs: [FormerNaming: String] = [:]
    /// The start and the end in its row.
    package var moment: ListedMoment?
    /// Its cell in a column such as `domain`, which is its category unless folders divide the samples.
    package var impliedCategory: String?
    /// The sample and the seed according to a manifest.
    package var sample: String?
    package var seed: Int?
    /// The levels of its variant's factors.
    package var settings: [VariantSetting] = []
    /// The VBench dimensions that it is scored in; nil if no list restricts them.
    package var dimensions: [String]?
    /// The name of its input image in a list of prompts. The file may be in another folder.
    package var imageName: String?
    /// The name of its sample in that list: an id, or the path of a source video.
    package var listedName: String?
    package var origins: [Link: Origin] = [:]

    package init() {}
}
