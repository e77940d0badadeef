import ArgumentParser
import Benchmarks
import Generators
import I2VBenchKit
import Reports

/// The command-line form of one group of `PlanOption`s, which are the options that are also keys of plan files.
///
/// A command declares `@OptionGroup var margin: PlanArguments<Groups.Margin>` to take all options of that group.
typealias PlanArguments<Group: PlanGroup> = DeclaredOptions<Group>

protocol PlanGroup: OptionSelection {
    static var group: PlanOption.Group { get }
}

extension PlanGroup {
    static var options: [OptionDeclaration] {
        PlanOption.all.filter { $0.group == group }.map(OptionDeclaration.init)
    }
}

/// One type for each `PlanOption.Group`, because the parser creates its arguments from their types alone.
enum Groups {
    enum Common: PlanGroup { static let group = PlanOption.Group.common }
    enum Generating: PlanGroup {
        static let group = PlanOption.Group.generating
        static let isCheckedByParser = false
    }
    enum References: PlanGroup { static let group = PlanOption.Group.references }
    enum Frames: PlanGroup { static let group = PlanOption.Group.frames }
    enum Rate: PlanGroup { static let group = PlanOption.Group.rate }
    enum RateOfPlan: PlanGroup {
        static let group = PlanOption.Group.rate
        static let isCheckedByParser = false
    }
    enum Margin: PlanGroup { static let group = PlanOption.Group.margin }
    enum Stopping: PlanGroup { static let group = PlanOption.Group.stopping }
    enum Baseline: PlanGroup { static let group = PlanOption.Group.baseline }
    enum Files: PlanGroup { static let group = PlanOption.Group.files }
    enum Prompts: PlanGroup { static let group = PlanOption.Group.prompts }
    enum Images: PlanGroup { static let group = PlanOption.Group.images }
    enum Arithmetic: PlanGroup { static let group = PlanOption.Group.arithmetic }
}

extension DeclaredOptions<Groups.Margin> {
    /// The report settings of these options. Only those that were given have values.
    var settings: ReportSettings { given.configuration.reportSettings }
}

/// The options of `sweep` that decide the samples of the user's own test set, for commands that need the same samples.
struct TestSetArguments: ParsableArguments {
    @OptionGroup var prompts: PlanArguments<Groups.Prompts>
    @OptionGroup var files: PlanArguments<Groups.Files>

    static let title = "Your own test set, as in `sweep`"

    var given: PlanValues { files.given.replaced(by: prompts.given) }
    var options: InputOptions { given.configuration.input }
}

/// `--match` for the commands that match nothing but a test set's prompts with its files.
struct PromptMatchOption: ParsableArguments {
    @Option(help: "How to match the test set's prompts to its files. name: by file name. order: by position.")
    var match: SampleMatching.Choice?
}

extension SampleMatching.Choice: ExpressibleByArgument {}
