import ArgumentParser
import I2VBenchKit
import Reports

/// The equivalence margin of the commands that compare models.
struct MarginOption: ParsableArguments {
    @Option(
        name: .customLong("margin"),
        help: .value(
            "margin",
            "Largest difference that counts as equivalent: a percentage of the baseline (2%), a number in the "
                + "units of the tables (0.5), auto for one that fits each metric, or any of these for one metric "
                + "(psnr=0.5); can be repeated (default: auto in reports, otherwise 1%)."
        ))
    var entries: [String] = []

    /// nil if the option was not given.
    var text: String? { entries.isEmpty ? nil : entries.joined(separator: ",") }

    var margins: Margins? { text.flatMap(Margins.reading) }

    func validate() throws {
        if let invalid = entries.first(where: { Margins($0) == nil }) {
            throw ValidationError("--margin: expected \(Margins.expected), found “\(invalid)”.")
        }
    }
}
