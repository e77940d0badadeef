import Files

/// Tells the user which numbers were taken for seeds, and the pattern that would state it.
struct SeedNote {
    private let guess: SeedReading.Guess
    private let example: String
    private let arguments: String

    init?(_ models: [SystemFolder], _ readings: [SeedReading]) {
        let guessed = zip(models, readings).compactMap { model, reading in
            reading.guess.map { (model: model, guess: $0) }
        }
        guard let first = guessed.first else { return nil }
        guess = first.guess
        example = first.model.videos[guess.example].id

        let patterns = guessed.map { Self.pattern(of: $0.model, $0.guess) }
        let shared = zip(guessed, patterns).map { entry, pattern in
            "/\(pattern)".replacing("/\(entry.model.name)/", with: "/{model}/", maxReplacements: 1)
                .dropFirst()
        }
        var words = zip(guessed, patterns).map { "\($0.model.name)=\($1)" }
        if Set(patterns).count == 1, guessed.count > 1 || !first.model.isNamed {
            words = [patterns[0]]
        } else if Set(shared).count == 1, guessed.count > 1 {
            words = [String(shared[0])]
        }
        let shown = words.prefix(Self.shownPatterns).map { "'\($0)'" }
        arguments = (shown + (words.count > shown.count ? ["…"] : [])).joined(separator: " ")
    }

    private static let shownPatterns = 3

    private static func pattern(of model: SystemFolder, _ guess: SeedReading.Guess) -> String {
        let video = model.videos[guess.example]
        if let pattern = model.pattern, pattern.contains("{sample}") {
            if let folder = guess.folderForm { return pattern.replacing("{category}", with: folder) }
            return pattern.replacing("{sample}", with: guess.form)
        }
        let path = video.video ?? video.id
        var folders = path.split(separator: "/", omittingEmptySubsequences: false).dropLast().map(String.init)
        if let folder = guess.folderForm, !folders.isEmpty {
            folders[folders.count - 1] = folder
        } else if video.id.contains("/"), let index = folders.lastIndex(of: video.category) {
            folders[index] = "{category}"
        }
        let ending = FileKind(path: path).isMedia ? path.dropFirst(path.withoutEnding.count) : ""
        return (folders + [guess.form + ending]).joined(separator: "/")
    }

    /// For videos that a test set has shown to be seeds.
    var textForTestSet: String {
        "guessed that names such as \(example) contain a seed; to state the seeds, use the pattern \(arguments)"
    }

    var text: String {
        let form = [guess.folderForm, guess.form].compactMap(\.self).joined(separator: "/")
        let independent = form.replacing("{sample}", with: "{category}").replacing("{seed}", with: "{sample}")
        let reading =
            guess.areSeeds
            ? "guessed that names such as \(example) end in a seed"
            : "names such as \(example) may contain a seed, so they count as related samples"
        let advice = "\(reading); to state the seeds, use the pattern \(arguments)"
        // A pattern has only one category.
        guard guess.form.contains("{seed}"), !arguments.contains("{category}") else { return advice }
        return "\(advice); for independent samples, write \(independent) in it"
    }
}
