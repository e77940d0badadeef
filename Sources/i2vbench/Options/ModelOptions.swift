import ArgumentParser
import Generators
import I2VBenchKit

/// The options of all commands that generate the videos of test sets.
struct ModelOptions: ParsableArguments {
    @Option(
        name: .customLong("generator-option"),
        help: .value("name=value", "Option for a custom model; can be repeated."))
    var customOptions: [String] = []

    @Option(
        help: .value(
            "name=a,b",
            "Run a variant for each value of a setting, such as text-guidance=1,4,7.5. "
                + "Repeat it to combine several settings."))
    var vary: [String] = []

    @OptionGroup var shared: PlanArguments<Groups.Generating>

    func validate() throws {
        if let malformed = customOptions.first(where: { !$0.contains("=") || $0.hasPrefix("=") }) {
            throw ValidationError("--generator-option: expected name=value, found “\(malformed)”.")
        }
    }
}

extension NameSpecification {
    /// `--generator` is another name of `--model`.
    static var model: NameSpecification { [.customLong("model"), .customLong("generator")] }
}

/// The option `--batch`, which sets the batch size of the U-Net.
struct BatchOptions: ParsableArguments {
    @Option(
        help: .value(
            "auto|n",
            "Batch size of the U-Net: auto (as memory allows) or a number. Guidance needs two or three "
                + "entries per video. Results do not depend on it."))
    var batch = BatchSize.automatic
}

extension BatchSize: ExpressibleByArgument {
    public init?(argument: String) { self.init(argument) }

    public var defaultValueDescription: String {
        switch self {
        case .automatic: "auto"
        case .copies(let count): "\(count)"
        }
    }
}
