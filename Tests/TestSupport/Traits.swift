import Foundation
import Testing

extension Trait where Self == SlowTrait {
    /// For tests that take seconds or wait.
    package static var slow: Self { SlowTrait() }
}

extension Trait where Self == ConditionTrait {
    /// For tests that read `SharedParity`.
    package static var needsThirdPartyFiles: Self {
        .enabled(
            if: SharedParity.isAvailable, "needs third-party files in the folder “shared” beside the checkout"
        )
    }

    /// For tests that start a program that not every machine has.
    package static func needs(_ requirement: Requirement) -> Self {
        .enabled(if: requirement.works, "needs \(requirement.name)")
    }
}

/// What some tests need of the machine. A test that lacks it is listed as skipped, with its name.
package struct Requirement: Sendable {
    let name: String
    let works: Bool

    private init(_ name: String, _ attempt: String...) {
        self.name = name
        works = (try? ChildProcess.run(["/usr/bin/env"] + attempt).status) == 0
    }

    package static let ffmpeg = Requirement("ffmpeg", "ffmpeg", "-version")
    package static let strace = Requirement(
        "strace, and the right to use it", "strace", "-o", "/dev/null", "true")
    /// A file system that only one process sees, such as a full one.
    package static let privateMounts = Requirement(
        "private mounts, which this machine forbids", "unshare", "-rm", "mount", "-t", "tmpfs", "none", "/tmp"
    )
    /// A host name that only one process sees.
    package static let privateHostNames = Requirement(
        "private host names, which this machine forbids", "unshare", "-ru", "hostname", "elsewhere")
}
