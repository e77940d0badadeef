/// The largest input that is accepted. All lie far above real use, and keep a typing error from filling the memory.
package enum Limits {
    /// The size of a prompt or negative prompt, in UTF-8. Prompts that a language model has rewritten take a few thousand
    /// bytes.
    package static let promptBytes = 50_000
    /// The size of a text file that lists prompts.
    package static let promptFileBytes = 32_000_000
    /// The size of the name of a model, metric, test set or category, in UTF-8.
    package static let nameBytes = 1_000
    /// The number of characters after which a script's failure message is cut. `i2vbench_worker.py` has the same number.
    package static let reasonLength = 2_000
    /// The number of variants in one run, over all models, factors and ablations.
    package static let variants = 2_500
    package static let seeds = 100_000
    /// The number of videos in one run, over all variants and seeds.
    package static let videos = 5_000_000
    package static let videosInArray = 200_000
    /// The number of frames in one video, which is over two hours at 60 frames a second. Sets of images may be larger.
    package static let frames = 500_000
    /// The width or height that a custom generator declares, in pixels.
    package static let side = 16_384
    /// The number of processes of a custom generator.
    package static let workers = 256
}
