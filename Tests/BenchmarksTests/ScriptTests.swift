import Foundation
import Media
import TestSupport
import Testing

/// The shell scripts that carry the two commands.
@Suite(.serialized) struct ScriptTests {
    let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .deletingLastPathComponent()

    private func script(_ name: String) -> String { root.appendingPathComponent(name).path }

    @Test(arguments: [
        "scripts/setup.sh", "scripts/demo.sh", "scripts/check-report.sh", ".ci/run",
    ])
    func syntaxIsValid(name: String) throws {
        #expect(FileManager.default.isExecutableFile(atPath: script(name)))
        let result = try ChildProcess.run(["/bin/bash", "-n", script(name)])
        #expect(result.status == 0, "\(result.errors)")
    }

    /// Programs of our own in front of the real ones.
    private func toolbox(_ programs: [String: String], without absent: String? = nil) throws -> (
        TemporaryFolder, [String: String]
    ) {
        let folder = try TemporaryFolder()
        // The set-up only looks for these.
        let list = try String(contentsOfFile: script("scripts/debian-programs.txt"), encoding: .utf8)
        for line in list.split(separator: "\n") where !line.hasPrefix("#") {
            let name = String(line.prefix { $0 != " " })
            guard name != absent else { continue }
            try FileManager.default.createSymbolicLink(
                atPath: "\(folder.path)/\(name)", withDestinationPath: "/bin/false")
        }
        for (name, body) in programs {
            // Written by a process of its own: a child that another test starts meanwhile would inherit the open file,
            // and a file that is open for writing cannot be run.
            let source = try folder.write("#!/bin/bash\n\(body)\n", to: name + ".source")
            let made = try ChildProcess.run([
                "/usr/bin/install", "-m", "755", source, "\(folder.path)/\(name)",
            ])
            try #require(made.status == 0, "\(made.errors)")
        }
        // Nothing else may be found, such as a Swift in /usr/bin.
        for name in ["bash", "cat", "dirname", "env", "head", "mkdir", "sed"] {
            let path = ["/usr/bin", "/bin"].map { "\($0)/\(name)" }
                .first { FileManager.default.isExecutableFile(atPath: $0) }
            try FileManager.default.createSymbolicLink(
                atPath: "\(folder.path)/\(name)", withDestinationPath: #require(path))
        }
        return (folder, ["PATH": folder.path, "LOG": folder.path + "/log"])
    }

    private let swift63 = "echo 'Swift version 6.3.1 (swift-6.3.1-RELEASE)'"

    /// With everything there, neither the network nor root is needed.
    @Test func setUpLeavesACompleteMachineAlone() throws {
        let (folder, environment) = try toolbox([
            "swift": swift63, "dpkg-query": "echo installed", "apt-get": "echo \"$@\" >> \"$LOG\"",
            "sudo": "echo sudo >> \"$LOG\"",
        ])
        let result = try ChildProcess.run(
            ["/bin/bash", script("scripts/setup.sh")], environment: environment)
        #expect(result.status == 0, "\(result.errors)")
        #expect(!FileManager.default.fileExists(atPath: folder.path + "/log"))
    }

    /// Exactly the missing packages are installed, by name.
    @Test func setUpInstallsWhatIsMissing() throws {
        let (folder, environment) = try toolbox([
            "swift": swift63,
            "dpkg-query": #"[[ "$*" == *libfftw3-dev* && ! -e "$LOG" ]] && exit 1; echo installed"#,
            "apt-get": #"echo "$@" >> "$LOG""#, "sudo": "exec \"$@\"",
        ])
        let result = try ChildProcess.run(
            ["/bin/bash", script("scripts/setup.sh")], environment: environment)
        #expect(result.status == 0, "\(result.errors)")
        let log = try String(contentsOfFile: folder.path + "/log", encoding: .utf8)
        #expect(log == "install --yes --no-install-recommends libfftw3-dev\n")
    }

    /// As in a conda environment on a Debian machine without root.
    @Test(arguments: [true, false])
    func setUpAcceptsWhatPkgConfigFinds(hasRecentSQLite: Bool) throws {
        let (folder, environment) = try toolbox([
            "swift": swift63, "dpkg-query": "exit 1", "apt-get": #"echo "$@" >> "$LOG""#,
            "pkg-config": #"[[ "$*" != "--atleast-version=3.37 sqlite3" ]] || \#(hasRecentSQLite)"#,
        ])
        let result = try ChildProcess.run(
            ["/bin/bash", script("scripts/setup.sh")], environment: environment)
        #expect(result.status == (hasRecentSQLite ? 0 : 1), "\(result.errors)")
        #expect(result.errors.contains("SQLite 3.37 or newer") == !hasRecentSQLite)
        #expect(result.errors.contains("Packaging/environment.yml") == !hasRecentSQLite)
        #expect(!FileManager.default.fileExists(atPath: folder.path + "/log"))
    }

    @Test(.slow) func setUpAgreesWithTheProgramOnFFmpeg() throws {
        let result = try ChildProcess.run([script("scripts/setup.sh"), "--check", "--build-only"])
        #expect(!result.errors.contains("test program"), "\(result.errors)")
        #expect(result.errors.contains("cannot read AVIF") == !FFmpegLibrary.readsAVIF)
        #expect((result.status == 0) == FFmpegLibrary.writesH264, "\(result.errors)")
    }

    @Test func setUpCoversWhatThePackagesNeed() throws {
        let (folder, environment) = try toolbox(
            [
                "swift": swift63, "dpkg-query": "echo installed", "uname": "echo aarch64",
                "sudo": "exec \"$@\"",
                "apt-get": #"echo "$@" >> "$LOG"; /bin/ln -s /bin/false "$PATH/zstd""#,
            ], without: "zstd")
        func run(_ name: String, _ options: String...) throws -> ChildProcess {
            try ChildProcess.run(["/bin/bash", script(name)] + options, environment: environment)
        }
        #expect(try run("scripts/setup.sh", "--build-only").status == 0)
        let rejected = try run("Packaging/check-machine.sh")
        #expect(rejected.status == 1)
        #expect(rejected.errors.contains("these packages are missing: zstd\n"), "\(rejected.errors)")

        #expect(try run("scripts/setup.sh").status == 0)
        let log = try String(contentsOfFile: folder.path + "/log", encoding: .utf8)
        #expect(log == "install --yes --no-install-recommends zstd\n")
        #expect(try run("Packaging/check-machine.sh").status == 0)
    }

    @Test func theManualAndTheSetUpAskForTheSwiftOfTheManifest() throws {
        func text(_ name: String) throws -> String {
            try String(contentsOfFile: script(name), encoding: .utf8)
        }
        let version = try #require(
            try text("Package.swift").firstMatch(of: #/swift-tools-version:(\d+)\.(\d+)/#))
        for page in ["README.md", "docs/installation.md"] {
            #expect(try text(page).contains("[Swift \(version.1).\(version.2) or newer]"), "\(page)")
        }
        let setUp = try text("scripts/setup.sh")
        #expect(setUp.contains("required_swift_major=\(version.1)\n"))
        #expect(setUp.contains("required_swift_minor=\(version.2)\n"))
    }

    @Test func setUpRefusesAnOldSwift() throws {
        for (swift, found) in [
            ("echo 'Swift version 5.10.1 (swift-5.10.1-RELEASE)'", "5.10"), ("true", "no version"),
        ] {
            let (folder, environment) = try toolbox(["swift": swift, "dpkg-query": "echo installed"])
            let result = try ChildProcess.run(
                ["/bin/bash", script("scripts/setup.sh")], environment: environment)
            #expect(result.status == 1)
            #expect(result.errors.contains(found), "\(result.errors)")
            withExtendedLifetime(folder) {}
        }
        let (folder, environment) = try toolbox(["dpkg-query": "echo installed"])
        let result = try ChildProcess.run(
            ["/bin/bash", script("scripts/setup.sh")], environment: environment)
        #expect(result.status == 1 && result.errors.contains("swiftly"), "\(result.errors)")
        withExtendedLifetime(folder) {}
    }

    @Test func setUpSaysWhatStaysMissing() throws {
        let (folder, environment) = try toolbox([
            "swift": swift63, "dpkg-query": "exit 1", "apt-get": "exit 0", "sudo": "exec \"$@\"",
        ])
        let result = try ChildProcess.run(
            ["/bin/bash", script("scripts/setup.sh")], environment: environment)
        #expect(result.status == 1 && result.errors.contains("still missing"), "\(result.errors)")
        withExtendedLifetime(folder) {}
    }

    @Test(arguments: [0, 7]) func aStagePrintsOnlyTheCauseOfAFailure(status: Int32) throws {
        let result = try ChildProcess.run([
            script("scripts/stage.sh"), "trial", "Trying", "sh", "-c",
            "echo 'a.swift:1:2: error: broken'; seq 1000; exit \(status)",
        ])
        let lines = result.errors.split(separator: "\n")
        #expect(result.status == status)
        #expect(lines.count == (status == 0 ? 1 : 3))
        guard status != 0 else { return }
        #expect(lines[1] == "a.swift:1:2: error: broken")
        #expect(
            try String(contentsOfFile: String(lines[2].trimmingPrefix("Log: ")), encoding: .utf8).hasSuffix(
                "1000\n"))
    }

    /// Each argument is what the fake SwiftPM does in its calls, with the expected number of calls and exit code.
    @Test(arguments: [("crash 0", 2, 0), ("crash 1 0", 2, 1), ("1 0", 1, 1), ("crash crash crash 0", 3, 139)])
    func onlyACrashOfSwiftPMRepeatsTheBuild(outcomes: String, calls: Int, status: Int) throws {
        let (folder, _) = try toolbox([
            "swift": """
            [[ $1 == build ]] || exit 0
            [[ $* != *--show-bin-path ]] || exec echo "$PWD/.build/machine/release"
            echo call >> "$LOG"
            outcomes=(\(outcomes))
            outcome="${outcomes[$(wc -l < "$LOG") - 1]}"
            [[ $outcome == crash ]] || exit "$outcome"
            ulimit -c 0
            kill -SEGV $$
            """
        ])
        let log = folder.path + "/log"
        let result = try ChildProcess.run(
            [try copyOfBuildScript(in: folder), "build", "release"],
            environment: ["PATH": folder.path + ":/usr/bin:/bin", "LOG": log])
        #expect(result.status == status, "\(result.errors)")
        #expect(try String(contentsOfFile: log, encoding: .utf8).split(separator: "\n").count == calls)
    }

    /// Swift Build fails with the flags for incremental compilation, and makes no link to its products.
    @Test(arguments: [
        ("x86_64-unknown-linux-gnu/release", "", ""), ("x86_64-unknown-linux-gnu/release", "1", "1"),
        ("out/Products/Release-linux", "1", ""),
    ])
    func theBuildFollowsTheBuildSystem(products: String, asked: String, incremental: String) throws {
        let (folder, _) = try toolbox([
            "swift": """
            [[ $1 == build ]] || exit 0
            [[ $* != *--show-bin-path ]] || exec echo "$PWD/.build/\(products)"
            mkdir -p ".build/\(products)"
            printf %s "${I2VBENCH_INCREMENTAL:-}" > ".build/\(products)/i2vbench"
            """
        ])
        let result = try ChildProcess.run(
            [try copyOfBuildScript(in: folder), "build", "release"],
            environment: ["PATH": folder.path + ":/usr/bin:/bin", "I2VBENCH_INCREMENTAL": asked])
        #expect(result.status == 0, "\(result.errors)")
        let program = folder.path + "/checkout/.build/release/i2vbench"
        #expect(try String(contentsOfFile: program, encoding: .utf8) == incremental)
    }

    /// The script replaces a link in its checkout, so it must not run in the real one.
    private func copyOfBuildScript(in folder: TemporaryFolder) throws -> String {
        let checkout = folder.path + "/checkout"
        try FileManager.default.createDirectory(
            atPath: checkout + "/.build", withIntermediateDirectories: true)
        try FileManager.default.copyItem(atPath: script("scripts"), toPath: checkout + "/scripts")
        return checkout + "/scripts/swift.sh"
    }

    @Test func aTestThatNeverEndsCountsAsFailed() throws {
        let events =
            ["good", "bad", "crashed", "skipped"].map { #""kind": "function", "id": "\#($0)""# } + [
                #""kind": "testEnded", "testID": "good""#,
                #""kind": "issueRecorded", "testID": "bad", "issue": {"isKnown": false}"#,
                #""kind": "testEnded", "testID": "bad""#,
                #""kind": "testSkipped", "testID": "skipped", "messages": [{"text": "Test skipped."}]"#,
            ]
        let folder = try TemporaryFolder()
        let lines = events.map { #"{"payload": {\#($0)}}"# + "\n" }
        try folder.write(lines.joined(), to: "first program")
        try folder.write(lines[0].replacing("good", with: "other"), to: "second program")
        let result = try ChildProcess.run([script("scripts/test-summary.py"), folder.path])
        #expect(result.status == 1)
        #expect(result.output.hasSuffix("1 passed, 3 failed, 1 skipped\n"))
        withExtendedLifetime(folder) {}
    }

    /// The check that continuous integration makes of a report accepts a complete one and nothing less.
    @Test func reportCheck() throws {
        let folder = try TemporaryFolder()
        let head = "# Demo (synthetic weights)\nN = 32\n![a](a.png)\n![b](b.svg)\n![c](c.svg)\n\n"
        let table = "| Metric | full | w/o A | w/o A & B |"
        let report = try folder.write(head + table + " w/o A, B & C | real clips |\n", to: "report.md")
        try folder.write("![d](d.gif)\n", to: "details.md")
        try folder.write("GIF89a", to: "d.gif")
        try folder.write("{}", to: "report.json")
        for name in ["main", "summary", "ablation", "categories"] {
            try folder.write(table, to: "tables/\(name).md")
        }
        try folder.write(String(repeating: "1,2\n", count: 40), to: "scores.csv")
        try folder.image("a.png")
        try folder.write("<svg></svg>", to: "b.svg")
        try folder.write("<svg></svg>", to: "c.svg")
        func check() throws -> ChildProcess {
            try ChildProcess.run(["/bin/bash", script("scripts/check-report.sh"), report])
        }
        #expect(try check().status == 0)

        try folder.write(head + table + String(repeating: "\n", count: 100), to: "report.md")
        #expect(try check().errors.contains("2 removals, expected 3"))
        #expect(try check().errors.contains("lines, expected at most 100"))
        try folder.write("<svg>", to: "c.svg")
        #expect(try check().errors.contains("c.svg is no complete SVG"))
        try folder.write("PNG", to: "a.png")
        #expect(try check().errors.contains("a.png is no complete PNG"))
        try FileManager.default.removeItem(atPath: folder.path + "/scores.csv")
        let missing = try check()
        #expect(missing.status == 1 && missing.errors.contains("scores.csv is missing"))
    }
}
