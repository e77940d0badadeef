import Dispatch
import Foundation
import StoredWork

/// Turns SIGINT, SIGTERM and SIGHUP (a closed terminal) into an ``Interruption``. Ctrl-C after any of them ends the process
/// immediately. A further SIGTERM or SIGHUP does not, because Slurm and job scripts each send their own, and the database has
/// yet to be backed up.
package final class SignalWatch {
    private let sources: [any DispatchSourceSignal]
    private let numbers: [Int32]

    /// - Parameter announce: called, on some thread, at the first signal.
    package init(_ interruption: Interruption, announce: @escaping @Sendable () -> Void) {
        // `signal` returns the previous handler, which is nil by default. Under `nohup`, SIGHUP is ignored and stays so.
        let hasTerminal = signal(SIGHUP, SIG_IGN) == nil
        numbers = [SIGINT, SIGTERM] + (hasTerminal ? [SIGHUP] : [])
        sources = numbers.map { number in
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(
                signal: number, queue: .global(qos: .userInteractive))
            source.setEventHandler {
                // Every finished unit is committed, so leaving without clean-up loses only the one in hand.
                let isFirst = interruption.request() == 0
                if !isFirst, number == SIGINT { _exit(130) }
                if isFirst { announce() }
            }
            source.resume()
            return source
        }
    }

    deinit {
        for source in sources { source.cancel() }
        for number in numbers { signal(number, SIG_DFL) }
    }
}
