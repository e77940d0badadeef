import Foundation
import GRDB
import TestSupport
import Testing

@Suite("A sweep beside an open query", .slow)
struct OpenReaderTests {
    @Test(arguments: [false, true]) func itWaitsUntilTheQueryEndsOrItIsInterrupted(isInterrupted: Bool) throws
    {
        let project = try Project()
        for number in 0..<2 { try project.put("A/\(number).png", number) }
        let sweep = "sweep A --model still --frames 2 --width 16 --height 16 --metrics flicker --out out"
        try project.run(line: sweep + " --limit 1")

        var configuration = Configuration()
        configuration.allowsUnsafeTransactions = true
        let reader = try DatabaseQueue(path: project.path("out/store.sqlite"), configuration: configuration)
        try reader.inDatabase { try $0.execute(sql: "BEGIN; SELECT count(*) FROM video") }
        let child = try RunningChild(
            ["/usr/bin/env", "-C", project.path(""), Tool.path] + sweep.components(separatedBy: " "),
            errors: project.path("errors.txt"))
        while try child.isRunning(), try !project.text("errors.txt").contains("another program") {
            usleep(50_000)
        }

        // Other processes can still read. Connections of this one would share the lock of the open query.
        try project.run(line: "runs out")

        if isInterrupted {
            try child.send(SIGINT)
            #expect(try child.wait() == 130)
        } else {
            try reader.inDatabase { try $0.execute(sql: "COMMIT") }
            #expect(try child.wait() == 0)
            #expect(try reader.read { try Int.fetchOne($0, sql: "SELECT count(*) FROM current_scores") } == 2)
        }
        #expect(try project.text("errors.txt").ranges(of: "another program").count == 1)
    }
}
