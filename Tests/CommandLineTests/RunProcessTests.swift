import Foundation
import Statistics
import Store
import TestSupport
import Testing

/// Real processes on real stores: what remains after whatever ends them.
@Suite("A run as a process", .serialized, .slow, .withReports)
struct RunProcessTests {
    @Test("kill -9 at any moment loses only the unit in hand")
    func killed() throws {
        let (_, expected, files) = try DemoRun.undisturbedScript.get()
        let workspace = try Workspace()
        let out = workspace.path("out")
        var generator = SplitMix64(seed: 1)
        var finished = 0
        for _ in 0..<40 {
            let process = try Tool.start(DemoRun.scriptArguments(out))
            let store = out + "/store.sqlite"
            // Wait for progress beyond the last attempt's, then for a random moment after it.
            let deadline = Date().addingTimeInterval(600)
            var count = finished
            while try process.isRunning(), Date() < deadline, count <= finished {
                Thread.sleep(forTimeInterval: 0.02)
                count = DemoRun.done(store)
            }
            finished = max(finished, count)
            Thread.sleep(forTimeInterval: Double.random(in: 0..<0.3, using: &generator))
            try process.send(SIGKILL)
            if try process.wait() == 0 { break }
            // Whatever was finished when the process was killed is there and whole.
            let left = try Store(path: store, access: .readOnly)
            #expect(try left.problems().isEmpty)
            #expect(DemoRun.done(store) >= finished)
            finished = DemoRun.done(store)
        }
        #expect(try Tool.run(DemoRun.scriptArguments(out)).status == 0)
        #expect(try DemoRun.contents(out) == expected)
        #expect(try DemoRun.files(out) == files)
    }

    @Test("Two processes on one store share the work")
    func shared() throws {
        let (_, expected, files) = try DemoRun.undisturbedScript.get()
        let workspace = try Workspace()
        let out = workspace.path("out")
        let processes = [
            try Tool.start(DemoRun.scriptArguments(out)), try Tool.start(DemoRun.scriptArguments(out)),
        ]
        for process in processes {
            #expect(try process.wait() == 0)
        }
        #expect(try DemoRun.contents(out) == expected)
        #expect(try DemoRun.files(out) == files)
    }

    @Test("The number of threads changes no byte")
    func threads() throws {
        let (_, expected, _) = try DemoRun.undisturbed.get()
        let workspace = try Workspace()
        let out = workspace.path("out")
        var arguments = DemoRun.arguments(out)
        arguments[arguments.firstIndex(of: "--threads")! + 1] = "3"
        #expect(try Tool.run(arguments).status == 0)
        #expect(try DemoRun.contents(out) == expected)
    }
}
