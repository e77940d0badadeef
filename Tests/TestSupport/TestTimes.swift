import Foundation
import Testing

/// The file in which scripts/test.sh collects the times of tests. Each line has a kind, seconds and a test.
enum TestTimes {
    enum Kind: String {
        case wall
        /// The CPU time of a child process, with that of the descendants that it has waited for.
        case child
    }

    /// Appending keeps the lines of several threads and processes apart.
    private static let file = ProcessInfo.processInfo.environment["I2VBENCH_TEST_TIMES"].map { path in
        FileHandle(fileDescriptor: open(path, O_WRONLY | O_APPEND | O_CLOEXEC))
    }

    static func record(_ kind: Kind, _ duration: Duration, of test: Test?) throws {
        let names = test.map { [$0.id.moduleName] + $0.id.nameComponents } ?? ["outside of tests"]
        let line = "\(kind.rawValue)\t\(duration / .seconds(1))\t\(names.joined(separator: "."))\n"
        try file?.write(contentsOf: Data(line.utf8))
    }
}
