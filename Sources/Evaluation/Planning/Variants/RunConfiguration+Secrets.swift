import Records
import Workers

extension RunConfiguration {
    /// Throws if anything that is recorded contains a key or password, including unused values and the comments of the plan.
    ///
    /// - Throws: `WorkerError.secret`, `RunnerError.option`.
    package func rejectSecrets() throws {
        let ofModels = generators.flatMap(SettingResolver(self).all)
        for setting in settings + ofModels {
            for value in setting.values {
                try WorkerError.rejectSecret(inOption: setting.name, value: value.text)
            }
        }
        let lines = planText?.split(separator: "\n", omittingEmptySubsequences: false) ?? []
        let line = lines.map(String.init).firstIndex {
            !Secrets.found(inText: $0).isEmpty || KnownSecrets.ofProcess.appear(in: $0)
        }
        guard let line else { return }
        throw RunnerError.option(
            "the plan", expected: "no key or password, because it is stored and published with the results",
            found: "one in line \(line + 1)", advice: "Remove it, and pass it in an environment variable.")
    }
}
