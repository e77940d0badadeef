import Benchmarks

// Rejects plans that exceed the limits, before anything is hashed, loaded or started.
extension Limits {
    static func check(_ configuration: RunConfiguration) throws {
        try require(configuration.seeds.count, atMost: seeds, "seeds", of: "--seeds", advice: "Use fewer.")
        try require(
            configuration.workers, atMost: workers, "processes", of: "--workers",
            advice: "Start one for each GPU.")
        try checkNames(configuration.generators.compactMap(\.name), of: "a model")
        try checkNames([configuration.reportFolder].compactMap(\.self), of: "a test set")
        let settings = configuration.generators.flatMap(SettingResolver(configuration).winners)
        for prompt in settings.filter({ $0.name == VariantSetting.negativePrompt }).flatMap(\.values).map(
            \.text)
        {
            try require(
                prompt.utf8.count, atMost: promptBytes, "bytes", of: "--negative-prompt",
                advice: "Shorten it.")
        }
    }

    static func checkNames(_ names: [String], of subject: String) throws {
        for name in names {
            try require(
                name.utf8.count, atMost: nameBytes, "bytes",
                of: "the name of \(subject), “\(name.prefix(30))…”",
                advice: "Shorten it.")
        }
    }

    static func checkTexts(of testSet: any TestSet) throws {
        try checkNames(testSet.samples.map(\.category), of: "a category")
        try checkNames(testSet.finished?.importedModels.map(\.name) ?? [], of: "a model")
        for sample in testSet.samples + (testSet.finished?.table.rows.map(\.found) ?? []) {
            try require(
                sample.prompt?.utf8.count ?? 0, atMost: promptBytes, "bytes",
                of: "the prompt of “\(sample.id)”",
                advice: "Check that the right file or column is read as prompts.")
        }
    }

    static func checkVideos(samples: Int, _ variants: [Variant], seeds: Int) throws {
        let perSample = variants.reduce(0) { $0 + ($1.kind == .generated ? seeds : max(1, $1.seeds.count)) }
        try require(
            samples * perSample, atMost: videos, "videos over all samples, models and seeds", of: "the run",
            advice: "Use --limit or fewer seeds.")
    }

    package static func require(
        _ count: Int, atMost limit: Int, _ noun: String, of subject: @autoclosure () -> String, advice: String
    )
        throws
    {
        guard count > limit else { return }
        throw RunnerError.option(
            subject(), expected: "at most \(limit) \(noun)", found: "\(count)", advice: advice)
    }
}
