import Testing

/// Lets the commands of a test write their reports. Otherwise `Tool.run` adds `--no-report`, which saves about a third of a
/// small command.
package struct ReportsTrait: TestTrait, SuiteTrait, TestScoping {
    @TaskLocal static var isActive = false

    package var isRecursive: Bool { true }

    package func provideScope(
        for test: Test, testCase: Test.Case?, performing function: @Sendable () async throws -> Void
    ) async throws {
        try await Self.$isActive.withValue(true) { try await function() }
    }

    /// For results that tests share, which must not depend on the test that happens to ask first.
    package static func apply<Value>(to body: () throws -> Value) rethrows -> Value {
        try $isActive.withValue(true, operation: body)
    }
}

extension Trait where Self == ReportsTrait {
    /// For tests that read a report or expect a file of it to be absent, and for histories, crashes and odd videos, which
    /// reports have to cope with.
    package static var withReports: Self { ReportsTrait() }
}
