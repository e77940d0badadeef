import Checkpoints
import Downloads
import Foundation
import I2VBenchKit
import Synchronization

/// Shows the progress and remaining time of a long job on standard error. A terminal gets a bar that is redrawn, a log gets an
/// occasional line, and `--quiet` gets nothing.
final class ProgressReporter: @unchecked Sendable {
    private enum Style { case bar, lines, silent }

    private let title: String
    private var total: Int
    private let doneAtStart: Int
    private let style: Style
    private let started = ContinuousClock.now
    private let lock = NSLock()
    private var lastShown: ContinuousClock.Instant?
    private var lastDone: Int?
    private var barIsOnScreen = false
    private var scoring = ScoringTime(secondsLeft: 0)

    /// - Parameter doneAtStart: units finished by an earlier run; they count as done, not into the speed.
    init(_ title: String, total: Int, doneAtStart: Int, isQuiet: Bool) {
        self.title = title
        self.total = total
        self.doneAtStart = doneAtStart
        style =
            if isQuiet { .silent } else if Self.redraws && !MessageRecord.isWanted { .bar } else { .lines }
    }

    /// Clears the bar, so that an error's text starts on a line of its own.
    deinit { stop() }

    private static let environment = ProcessInfo.processInfo.environment
    /// Whether standard error is a terminal that can draw a line again.
    private static let redraws = isatty(STDERR_FILENO) == 1 && environment["TERM"] != "dumb"

    /// Reports that `done` of all units are finished. May be called from any thread and as often as wanted.
    ///
    /// - Parameters:
    ///   - begun: the work on unfinished units, as a number of whole ones. It counts for the bar and the time left.
    ///   - total: number of all units where it was not known before.
    func update(done: Int, begun: Double = 0, of total: Int? = nil, note: String = "") {
        lock.withLock {
            self.total = total ?? self.total
            guard style != .silent, isDue(done: done) else { return }
            lastShown = .now
            lastDone = done
            let work = min(Double(done) + begun, Double(self.total))
            let remaining = done < self.total ? remainingSeconds(after: work) : nil
            let text =
                "\(title) \(done)/\(self.total)" + (note.isEmpty ? "" : " " + note)
                + (remaining.map { ", \(Self.duration($0)) left" } ?? "")
            if style == .bar {
                // Only one line is erased, so the terminal must cut a longer text instead of wrapping it.
                let noWrap = "\u{1B}[?7l"
                let wrap = "\u{1B}[?7h"
                write("\r\u{1B}[2K" + noWrap + bar(after: work) + " " + text + wrap)
                barIsOnScreen = true
            } else {
                let record: JSONObject = [
                    "kind": "progress", "text": text, "done": done, "total": self.total,
                ]
                write((MessageRecord.line(record) ?? text) + "\n")
            }
        }
    }

    /// Includes the scoring of the counted videos in the time left.
    func include(_ time: ScoringTime) {
        lock.withLock { scoring = time }
    }

    /// Prints a line of its own, above the bar where there is one.
    func log(_ line: String) {
        lock.withLock {
            guard style != .silent else { return }
            clearBar()
            write(line.withoutControlCharacters.fitted(to: STDERR_FILENO) + "\n")
        }
    }

    func finish(_ summary: String) {
        lock.withLock {
            guard style != .silent else { return }
            clearBar()
            write("\(title): \(summary) in \(Self.duration(elapsedSeconds))\n")
        }
    }

    func stop() {
        lock.withLock { clearBar() }
    }

    /// Formats a duration, such as `1 min 15 s` for 75 seconds. Below ten seconds it has one decimal.
    static func duration(_ seconds: Double) -> String {
        if seconds < 10 { return String(format: "%.1f s", seconds) }
        let whole = Int(seconds.rounded())
        if whole < 60 { return "\(whole) s" }
        if whole < 3600 { return "\(whole / 60) min \(whole % 60) s" }
        if whole < 172_800 { return "\(whole / 3600) h \(whole % 3600 / 60) min" }
        return "\(whole / 86_400) days \(whole % 86_400 / 3600) h"
    }

    private var elapsedSeconds: Double { (ContinuousClock.now - started) / .seconds(1) }

    private func remainingSeconds(after work: Double) -> Double? {
        let ownWork = work - Double(doneAtStart)
        guard ownWork > 0 else { return nil }
        return scoring.totalSecondsLeft(
            elapsed: elapsedSeconds, generated: ownWork, remaining: Double(total) - work)
    }

    /// Seconds between two lines, for programs that show the progress themselves, such as the Python package.
    private static let lineSeconds = environment["I2VBENCH_PROGRESS_SECONDS"].flatMap(Double.init)

    /// The titles and times of the lines that all reporters of the process have written to a log.
    private struct Log {
        var titles: Set<String> = []
        var first = ContinuousClock.now
        var last = ContinuousClock.now
    }

    private static let log = Mutex(Log())

    /// Whether to show the progress now. A bar is redrawn at most ten times a second. A program that reads the lines, such as the
    /// Python package, gets the first and the last state, and one every few seconds between them. Logs follow `isLineDue`.
    private func isDue(done: Int) -> Bool {
        guard style == .bar || MessageRecord.isWanted || Self.lineSeconds != nil else { return isLineDue }
        guard let lastShown, done < total else { return done != lastDone }
        return ContinuousClock.now - lastShown
            >= (style == .bar ? .milliseconds(100) : .seconds(Self.lineSeconds ?? 10))
    }

    /// A log gets a line when a kind of work first begins. Further lines come every half minute, and in a long run up to ten
    /// minutes apart.
    private var isLineDue: Bool {
        Self.log.withLock { log in
            let now = ContinuousClock.now
            let pause = min(.seconds(600), max(.seconds(30), (now - log.first) / 5))
            guard log.titles.insert(title).inserted || now - log.last >= pause else { return false }
            log.last = now
            return true
        }
    }

    private func bar(after work: Double) -> String {
        let cells = 24
        let filled = total > 0 ? Int(work * Double(cells)) / total : cells
        let full = String(repeating: "█", count: filled)
        let empty = String(repeating: "░", count: cells - filled)
        let isPlain = Self.environment["NO_COLOR"]?.isEmpty == false
        return isPlain ? full + empty : "\u{1B}[36m\(full)\u{1B}[2m\(empty)\u{1B}[0m"
    }

    private func clearBar() {
        guard barIsOnScreen else { return }
        write("\r\u{1B}[2K")
        barIsOnScreen = false
    }

    private func write(_ text: String) {
        FileHandle.standardError.write(Data(text.utf8))
    }
}

extension PlanningProgress {
    convenience init(_ messages: OutputOptions) {
        let current = Mutex<ProgressReporter?>(nil)
        self.init { step in
            current.withLock { reporter in
                reporter = step.map {
                    reporter ?? messages.progress($0.title, total: $0.total, doneAtStart: $0.done)
                }
                if let step { reporter?.update(done: step.done) }
            }
        }
    }
}
