import Checkpoints
import Foundation
import Synchronization

/// Remembers which servers answer, so that a command waits for a silent one only once.
package final class ServerWatch: Sendable {
    private enum State {
        /// It has sent an answer, so a failure is probably an outage that passes.
        case answers
        /// It takes connections without answering, or has stayed away through all retries. It is asked again, but not waited for.
        case unreliable
        /// It could not be reached when it was first asked. It is skipped for the rest of the command.
        case silent(reason: TransferFailure)
    }

    private let states = Mutex<[String: State]>([:])

    package init() {}

    /// Returns the failure because of which a server is skipped, or nil if it answers or was not asked yet.
    func silence(of address: WebAddress) -> TransferFailure? {
        guard case .silent(let reason) = states.withLock({ $0[address.origin] }) else { return nil }
        return reason
    }

    func isAnswering(_ address: WebAddress) -> Bool {
        if case .answers = states.withLock({ $0[address.origin] }) { true } else { false }
    }

    func noteAnswer(from address: WebAddress) { states.withLock { $0[address.origin] = .answers } }

    /// Notes that a request has failed for good. A server that was reached before is still asked for further files.
    func noteFailure(_ failure: TransferFailure, of address: WebAddress) {
        states.withLock { states in
            switch states[address.origin] {
            case nil: states[address.origin] = failure.isSilence ? .silent(reason: failure) : .unreliable
            case .answers where failure.unansweredBy?.origin == address.origin:
                states[address.origin] = .unreliable
            default: break
            }
        }
    }

    /// Asks all servers at the same time, and waits no longer than the slowest may take.
    ///
    /// - Parameter onWait: told after a second which servers have not answered yet.
    /// - Throws: `CancellationError`.
    func survey(
        _ addresses: [WebAddress], client: HTTPClient, seconds: Int, onWait: ([String]) -> Void
    ) throws {
        let unknownServers = Dictionary(addresses.map { ($0.origin, $0) }) { first, _ in first }
            .filter { origin, _ in states.withLock { $0[origin] == nil } }
        guard !unknownServers.isEmpty else { return }
        let hasSurveyEnded = Mutex(false)
        defer { hasSurveyEnded.withLock { $0 = true } }
        var transport = client.transport
        transport.connectSeconds = seconds
        transport.answerSeconds = seconds
        for (origin, address) in unknownServers {
            // Each server gets a thread, so that a host name that does not resolve blocks no other.
            Thread.detachNewThread { [self, transport] in
                do {
                    _ = try transport.send(
                        to: origin + "/", headers: HTTPClient.commonFields, receiver: nil,
                        isCancelled: { hasSurveyEnded.withLock(\.self) })
                    noteAnswer(from: address)
                } catch let failure as TransferFailure {
                    noteFailure(failure, of: address)
                } catch {
                    // The survey has ended or was cancelled, which says nothing about the server.
                }
            }
        }
        let start = ContinuousClock.now
        var hasAnnouncedWait = false
        while case let awaitedServers = unknownServers.filter({ origin, _ in
            states.withLock { $0[origin] == nil }
        }),
            !awaitedServers.isEmpty
        {
            if client.isCancelled() { throw CancellationError() }
            let waited = ContinuousClock.now - start
            if waited > .seconds(seconds + 1) {
                for address in awaitedServers.values {
                    noteFailure(TransferFailure("no answer in \(seconds) seconds", .unreachable), of: address)
                }
            }
            if waited > .seconds(1), !hasAnnouncedWait {
                onWait(awaitedServers.values.compactMap(\.url.host).sorted())
                hasAnnouncedWait = true
            }
            usleep(20_000)
        }
    }
}

extension WeightFetcher {
    /// Checks all servers in parallel before any download, so that dead ones cost only a few seconds in total.
    ///
    /// - Parameter onWait: told which servers are waited for, if it takes more than a second.
    package func survey(
        _ files: [OfficialFile], seconds: Int = 8, onWait: ([String]) -> Void
    ) throws {
        let addresses = files.flatMap(sources).compactMap { try? WebAddress(address($0.origin)) }
        try servers.survey(addresses, client: client, seconds: seconds, onWait: onWait)
    }
}
