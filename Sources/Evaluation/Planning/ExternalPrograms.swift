import Benchmarks
import Files
import Foundation
import Generators
import Metrics
import Synchronization
import Workers
import Yams

/// A cache of the user's scripts for custom models and metrics. A plan is resolved several times, but each script is asked for
/// its description only once.
public final class ExternalPrograms: Sendable {
    private struct GeneratorKey: Hashable {
        var program: WorkerProgram
        var processes: ExternalGenerator.Processes
    }

    private struct CustomMetricKey: Hashable {
        var program: WorkerProgram
        var timeLimit: Double
    }

    private let pool = WorkerPool()
    private let generators = Mutex<[GeneratorKey: ExternalGenerator]>([:])
    /// One generator for each model that a script can load. Further variants of that model reuse its description.
    private let described = Mutex<[ExternalGenerator]>([])
    private let customMetrics = Mutex<[CustomMetricKey: CustomMetric]>([:])

    private let history = Mutex<ProgramHistory?>(nil)

    public init() {}

    /// Returns the records of the code that made the stored results. They are read once, and only if a command uses a script.
    private func history(of host: any PlanningHost) throws -> ProgramHistory {
        try history.withLock { history in
            let known = try history ?? host.programHistory()
            history = known
            return known
        }
    }

    /// Returns the generator for a script, from the cache if possible.
    ///
    /// - Throws: `WorkerError`.
    func generator(
        _ program: WorkerProgram, _ processes: ExternalGenerator.Processes, _ host: any PlanningHost,
        reference: ReferenceSetup? = nil
    )
        throws
        -> ExternalGenerator
    {
        let key = GeneratorKey(program: program, processes: processes)
        if let known = generators.withLock({ $0[key] }) { return known }
        let others = described.withLock { $0 }
        let generator = try ExternalGenerator(
            program, processes, pool: pool, history: history(of: host), others: others,
            reference: reference)
        if !others.contains(where: { $0.model == generator.model }) {
            described.withLock { $0.append(generator) }
        }
        generators.withLock { $0[key] = generator }
        return generator
    }

    /// Returns the code of the cached scripts whose `ProgramRecord.key` is `key`.
    package func codes(withKey key: String) -> [ProgramCode] {
        let codes =
            generators.withLock { $0.values.map(\.code) } + customMetrics.withLock { $0.values.map(\.code) }
        return codes.filter { $0.key == key }
    }

    /// Returns the custom metric that a name on the command line stands for: a script, an adapter's name, or a YAML file with
    /// `program` and its options. Returns nil for any other name.
    ///
    /// - Throws: `TestSetError` for a file that is no such YAML, `WorkerError`.
    func customMetric(_ name: String, timeLimit: Double, _ host: any PlanningHost) throws -> CustomMetric? {
        guard let path = WorkerProgram.path(named: name) else { return nil }
        let program =
            ["yaml", "yml"].contains((path as NSString).pathExtension.lowercased())
            ? try Self.program(settings: path) : try WorkerProgram(path: path)
        let key = CustomMetricKey(program: program, timeLimit: timeLimit)
        if let known = customMetrics.withLock({ $0[key] }) { return known }
        let full = URL(fileURLWithPath: name).standardizedFileURL.path
        let customMetric = try CustomMetric(
            program, named: FileManager.default.fileExists(atPath: full) ? full : name, timeLimit: timeLimit,
            history: history(of: host))
        customMetrics.withLock { $0[key] = customMetric }
        return customMetric
    }

    /// Reads `program: NAME` and the options beside it.
    private static func program(settings file: String) throws -> WorkerProgram {
        func wrong(_ line: Int, _ field: String, _ expected: String, _ found: String) -> TestSetError {
            .badField(file: file, line: line, column: field, expected: expected, found: found)
        }
        let root = try YAMLReader.compose(ManifestText.read(file), file: file)
        guard case .mapping(let fields) = root else {
            throw wrong(1, "program", "“program: NAME”", root.kind)
        }
        var options: [String: OptionValue] = [:]
        var spellings: [String: String] = [:]
        for (key, value) in fields {
            let line = key.mark?.line ?? 1
            guard case .scalar(let name) = key, let option = OptionValue(value, in: file.parentFolder) else {
                throw wrong(line, key.kind, "a number, a text, or true or false", value.kind)
            }
            options[name.string] = option
            spellings[name.string] = GivenSetting.Value(option, written: value.scalar?.string).text
        }
        guard let name = options.removeValue(forKey: "program")?.text else {
            throw wrong(1, "program", "the judge's program", "none")
        }
        guard let path = WorkerProgram.path(named: name, in: file.parentFolder)
        else {
            throw wrong(
                1, "program", "a file, or one of \(WorkerProgram.adapterNames.joined(separator: ", "))", name)
        }
        var program = try WorkerProgram(path: path, options: options)
        program.spellings = spellings
        return program
    }
}
