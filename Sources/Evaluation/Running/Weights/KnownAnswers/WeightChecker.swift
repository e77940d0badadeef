import Analysis
import Checkpoints
import Downloads
import Files
import Foundation
import Hashing
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Runs networks against their known answers on the device of `Compute.current`, and keeps the results in the cache.
package struct WeightChecker {
    private let locator: WeightLocator
    private let observer: any RunObserver
    private let interruption: Interruption
    private let servers = ServerWatch()
    /// Whether to go without missing inputs instead of downloading them.
    package var isOffline = false
    /// The download settings, or nil for the servers that the environment names.
    package var downloads: DownloadSettings?

    package init(locator: WeightLocator, observer: any RunObserver, interruption: Interruption) {
        self.locator = locator
        self.observer = observer
        self.interruption = interruption
    }

    /// Whether the weights that a check needs are on this machine, intact or not.
    package func hasWeights(for answer: KnownAnswer, _ choice: WeightChoice) -> Bool {
        guard choice == .official else {
            return (try? KnownAnswer.Bench(choice, locator: locator).identities(of: answer)) != nil
        }
        return answer.networks.allSatisfy {
            (try? OfficialFile.file(for: $0)).flatMap(locator.officialFile) != nil
        }
    }

    /// The result from the cache, or else a new one. Whatever keeps a check from running is part of its result.
    ///
    /// - Throws: `CancellationError`.
    package func check(_ answer: KnownAnswer, weights choice: WeightChoice, again: Bool = false) throws
        -> WeightCheck
    {
        try interruption.check()
        let bench = KnownAnswer.Bench(choice, locator: locator)
        defer { bench.extractors.unload() }
        var result = blank(answer, weights: [])
        do {
            result.weights = try bench.identities(of: answer).map(\.sha256)
            if !again, let known = cached(answer, weights: result.weights) { return known }
            if let missing = try missingInput(of: answer) {
                result.reason = missing
                return result
            }
            observer.note("checking \(answer.id) on \(Compute.current.device.name)")
            let found = try Compute.$current.withValue(compute(for: answer)) { try answer.measure(bench) }
            result.values = answer.expected.enumerated().map {
                $1.judge(found.indices.contains($0) ? found[$0] : .nan)
            }
            result.verdict = result.values.allSatisfy(\.isAsExpected) ? .passed : verdictOfDifference(answer)
            keep(result, of: answer)
        } catch let error as CancellationError {
            throw error
        } catch {
            // This may have other reasons next time, such as a GPU that is busy, so it is not kept.
            result.verdict = verdictOfDifference(answer)
            result.reason = "\(error)"
        }
        return result
    }

    private func verdictOfDifference(_ answer: KnownAnswer) -> WeightCheck.Verdict {
        answer.hasPassed ? .failed : .warning
    }

    /// Returns the settings that a check runs with. That is fp32 except for a generator's networks on a GPU, because the
    /// tolerances are too narrow for int16 and TF32.
    private func compute(for answer: KnownAnswer) -> Compute {
        var compute = Compute.current
        compute.metricPrecision = .float32
        if case .metric = answer.subject { return compute.scoring }
        return compute.device == .cpu ? compute.scoring : compute
    }

    /// The result of a check that has not run.
    package func blank(_ answer: KnownAnswer, weights: [String]) -> WeightCheck {
        let compute = compute(for: answer)
        return WeightCheck(
            id: answer.id, network: answer.network, source: answer.source, hasPassedBefore: answer.hasPassed,
            weights: weights,
            device: compute.device.runner.map { $0.details ?? compute.device.name }
                ?? "CPU with \(compute.kernels) kernels",
            precision: compute.arithmeticLabel)
    }

    package func cached(_ answer: KnownAnswer, weights: [String]) -> WeightCheck? {
        let result = blank(answer, weights: weights)
        let text = [true, false].lazy.compactMap {
            try? String(contentsOfFile: path(answer, result, hasPassed: $0), encoding: .utf8)
        }.first
        return text.flatMap { try? CanonicalJSON.value(WeightCheck.self, $0) }
    }

    /// Returns the cache file of a result. Each has its own, so that the nodes of a cluster can share the cache. A difference
    /// is remembered only for this version of i2vbench, because the next may fix it.
    private func path(_ answer: KnownAnswer, _ result: WeightCheck, hasPassed: Bool) -> String {
        var key =
            [result.id, result.device, result.precision, "\(answer.hasPassed)"] + result.weights
            + answer.expected.map(\.text)
        if !hasPassed { key.append(I2VBenchVersion.text) }
        return locator.cache.appendingPathComponent(
            ".checks/\(SHA256.hex(of: key.joined(separator: "\n").utf8)).json"
        ).path
    }

    private func keep(_ result: WeightCheck, of answer: KnownAnswer) {
        let hasPassed = result.verdict == .passed
        try? FileManager.default.removeItem(atPath: path(answer, result, hasPassed: !hasPassed))
        let path = path(answer, result, hasPassed: hasPassed)
        do {
            try RunnerError.makeFolder(path.parentFolder)
            try PartialFile.write(Data(try CanonicalJSON.text(result).utf8), to: path)
        } catch {
            observer.report(
                .routine(
                    "\(path.parentFolder) cannot be written, so \(answer.id) is not remembered for reports"))
        }
    }

    /// Downloads the inputs of a check that are missing or damaged. Returns why one of them cannot be had.
    package func missingInput(of answer: KnownAnswer) throws -> String? {
        for input in answer.inputs {
            let present = locator.officialFile(for: input)
            if let present, (try? SHA256.hex(ofFile: present.path)) == input.sha256 { continue }
            let settings =
                try downloads
                ?? DownloadSettings(environment: ProcessInfo.processInfo.environment, hub: locator.hub)
            guard !isOffline, settings.offlineVariable == nil else {
                return
                    "its input \(input.id) is \(present == nil ? "missing" : "damaged"), and downloads are off"
            }
            let fetcher = WeightFetcher(
                locator: locator, settings: settings, servers: servers,
                isCancelled: { [interruption] in interruption.isRequested },
                report: { [observer] in observer.download(input, $0) })
            do {
                _ = try fetcher.fetch(input, again: present != nil)
            } catch let error as DownloadError {
                // Callers end the sentence.
                return "its input cannot be downloaded: \(error)".replacing(#/\.$/#, with: "")
            }
        }
        return nil
    }
}
