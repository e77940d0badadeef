/// The largest input that is accepted. All lie far above real use, and keep a typing error from filling the memory.
package enum Limits {
    /// Of a prompt or negative prompt, in UTF-8. Prompts that a language model has rewritten take a few thousand.
    package static let promptBytes = 50_000
    /// Of a text file that lists prompts.
    package static let promptFileBytes = 32_000_000
    /// Of the name of a model, metric, test set or category, in UTF-8.
    package static let nameBytes = 1_000
    /// What a script says about a failure is cut after so many characters. `i2vbench_worker.py` has the same number.
    package static let reasonLength = 2_000
    /// Of one run, over all models, factors and ablations.
    package static let variants = 2_500
    package static let seeds = 100_000
    /// Of one run, over all variants and seeds.
    package static let videos = 5_000_000
    package static let videosInArray = 200_000
    /// Of one video; more than two hours at 60 frames a second. Sets of images may be larger.
    package static let frames = 500_000
    /// The width or height that a custom generator declares, in pixels.
    package static let side = 16_384
    /// Processes of a custom generator.
    package static let workers = 256
}
