import ArgumentParser
import Benchmarks
import Checkpoints
import Foundation
import Generators
import I2VBenchKit
import Store
import Tensor

/// The options that add custom test sets and select earlier versions of test sets.
struct TestSetOptions: ParsableArguments {
    @Option(
        help: .value(
            "folder",
            "Folder with custom test sets, each in ID/suite.yaml; can be repeated. You can also set "
                + "I2VBENCH_SUITES (folders separated by colons)."))
    var suites: [String] = []

    @Option(
        name: .customLong("suite-version"),
        help: .value(
            "id@version", "Use an earlier version of a test set, such as ucf-101@1.0; can be repeated.")
    )
    var versions: [String] = []

    /// The options that select the same versions in another command.
    var versionOptions: [RecordedCommand.Option] { .init("--suite-version", each: versions) }

    /// Full paths of all such folders.
    var folders: [String] {
        Self.fullPaths(Self.environmentFolders + suites).uniqued()
    }

    /// The options for a recorded command. They include the folders of `I2VBENCH_SUITES`, so that it can be repeated without
    /// that variable.
    var recorded: [RecordedCommand.Option] {
        .init("--suites", each: Self.fullPaths(Self.environmentFolders) + suites) + versionOptions
    }

    private static var environmentFolders: [String] {
        (ProcessInfo.processInfo.environment["I2VBENCH_SUITES"] ?? "").split(separator: ":").map(String.init)
    }

    private static func fullPaths(_ paths: [String]) -> [String] {
        paths.map { URL(fileURLWithPath: $0).standardizedFileURL.path }
    }

    /// Returns the built-in and custom test sets.
    ///
    /// - Throws: `TestSetError` saying which folder or definition is wrong.
    func registry() throws -> TestSetRegistry {
        var registry = try TestSetRegistry(own: folders)
        for name in versions {
            let parts = name.split(separator: "@").map(String.init)
            try require(
                parts.count == 2,
                "--suite-version: expected ID@VERSION, such as ucf-101@1.0, found “\(name)”.")
            try registry.select(version: parts[1], of: parts[0])
        }
        return registry
    }
}
