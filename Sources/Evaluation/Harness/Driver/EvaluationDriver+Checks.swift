import Checkpoints
import Foundation
import Metrics
import Planning
import Reports
import Running
import Store
import StoredWork
import Tensor

/// A known-answer check (a test of a network against a recorded output), with the weights that a plan uses for that network.
private struct PlannedCheck {
    var answer: KnownAnswer
    var weights: [WeightIdentity]
    /// The choices of weights that may have supplied `weights`.
    var choices: [WeightChoice]

    var hashes: [String] { weights.map(\.sha256) }

    /// Whether all weights are official. Other weights, such as a user's checkpoint, have no known answers.
    var isOfOfficialWeights: Bool { weights.allSatisfy { [.official, .unverified].contains($0.provenance) } }

    static func all(in plan: RunPlan, _ configuration: RunConfiguration) -> [PlannedCheck] {
        let networks = plan.metrics.flatMap { $0.components ?? [] }
        let generators = plan.variants.compactMap(\.generator).filter { $0.id == "consisti2v" }
        let choice = WeightChoice(plan.weights)
        let choices = [.official, configuration.generatorWeights.map { WeightChoice($0) } ?? choice]
        return KnownAnswer.all.flatMap { answer -> [PlannedCheck] in
            // A generator lists its U-Net, VAE and text encoder, then those of the model that makes its first frames.
            let indices: Range<Int>
            switch answer.subject {
            case .metric(let key):
                return networks.filter { $0.extractor == key.extractor }.prefix(1).map {
                    PlannedCheck(answer: answer, weights: [$0.weights], choices: [choice])
                }
            case .consistI2V: indices = 0..<3
            case .autoencoder: indices = 1..<2
            case .textEncoder: indices = 2..<3
            case .stableDiffusion: indices = 3..<6
            }
            return generators.filter { $0.weights.count >= indices.upperBound }.map {
                Array($0.weights[indices])
            }.uniqued().map {
                PlannedCheck(answer: answer, weights: $0, choices: choices)
            }
        }
    }
}

/// The error that prevents a run because a network does not give its known answer.
private struct FailedChecks: UserFacingError {
    let checks: [WeightCheck]
    let exitCode: Int32 = 65
    let endsRun = true

    var description: String {
        checks.map { "the check \($0.id) failed on \($0.device): \($0.problem)\n" }.joined()
            + "Nothing was computed. `i2vbench weights verify` finds damaged files, and `i2vbench doctor` faults of the device. "
            + "To run anyway, set \(CheckChoice.variable)=never."
    }
}

/// Before a long run, the driver checks that the networks reproduce their known answers on this device.
extension EvaluationDriver {
    /// The plan index that tells a worker process to run the checks instead of a plan.
    static let planOfChecks = -1

    private static let longSeconds = 600.0
    /// A run whose time cannot be estimated counts as long if it has at least this many videos.
    private static let manyVideos = 100

    /// Runs the quick checks of the plans' networks before a long run.
    ///
    /// - Throws: `FailedChecks` if a check fails that has passed on our machines.
    func checkWeights(
        of plans: [RunPlan], _ estimates: [PlanEstimate], _ observer: any RunObserver,
        _ interruption: Interruption
    ) throws {
        let seconds = estimates.reduce(0) { $0 + ($1.generationSeconds ?? 0) + ($1.scoringSeconds ?? 0) }
        let untimed = estimates.filter { $0.scoringSeconds == nil || !$0.untimed.isEmpty }
        let untimedVideos = untimed.reduce(0) { $0 + max($1.missingVideos, $1.missingScores) }
        let isLong = seconds >= Self.longSeconds || untimedVideos >= Self.manyVideos
        switch try CheckChoice() {
        case .usual: guard isLong else { return }
        case .never: return
        case .always: break
        }
        guard leavesDeviceToWorkers, case .coordinator(let processes) = context.role else {
            return try runChecks(of: plans, observer, interruption)
        }
        let hasTrainedWeights = quickChecks(of: plans).contains {
            $0.isOfOfficialWeights || $0.weights[0].provenance == .custom
        }
        if hasTrainedWeights { try processes.run(plan: Self.planOfChecks, interruption: interruption) {} }
    }

    func runChecks(of plans: [RunPlan], _ observer: any RunObserver, _ interruption: Interruption) throws {
        let checker = checker(observer, interruption)
        var results: [WeightCheck] = []
        for planned in quickChecks(of: plans) {
            guard let choice = weightChoice(for: planned) else { continue }
            results.append(try checker.check(planned.answer, weights: choice))
        }
        let failed = results.filter { $0.verdict == .failed }
        guard failed.isEmpty else { throw FailedChecks(checks: failed) }
        for result in results where result.verdict == .warning {
            observer.report(
                .warning(
                    "the check \(result.id) differs (\(result.problem)); it has not been validated in this form, "
                        + "so the command continues"))
        }
        let skipped = results.filter { $0.verdict == .notChecked }
        if let first = skipped.first {
            observer.report(
                .warning(
                    "could not check \(skipped.map(\.network).uniqued().joined(separator: ", ")). For \(first.network), \(first.problem). "
                        + "`i2vbench weights check --quick` downloads the inputs on a machine with internet access."
                ))
        }
        let passed = results.filter { $0.verdict == .passed }
        if !passed.isEmpty {
            observer.note("checks passed: \(passed.map(\.network).uniqued().joined(separator: ", "))")
        }
    }

    /// Downloads the inputs of the checks for jobs on nodes without internet access. The jobs themselves report any missing
    /// input.
    package func downloadCheckInputs(of plans: [RunPlan], observer: any RunObserver) throws {
        let checker = checker(observer, Interruption())
        for planned in quickChecks(of: plans) where planned.isOfOfficialWeights {
            _ = try checker.missingInput(of: planned.answer)
        }
    }

    /// Returns the check results that a run records: the cached ones for its weights, device and precision, and a blank entry
    /// for each quick check that has not been run. Returns nil if there are none.
    func weightChecks(of plan: RunPlan, in store: Store) throws -> [WeightCheck]? {
        let checker = checker(SilentObserver(), Interruption())
        let planned = PlannedCheck.all(in: plan, requests[0]).filter { check in
            !check.weights.contains { [.demo, .synthetic].contains($0.provenance) }
        }
        guard !planned.isEmpty else { return nil }
        // A merge has no device of its own, but its store has what the shards recorded.
        let hash = try plan.hash
        let recorded = try store.runs().filter { $0.planHash == hash && part == .joined }.flatMap {
            (try? CanonicalJSON.value(MachineDescription.self, $0.machine))?.weightChecks ?? []
        }
        let results = planned.compactMap { check -> WeightCheck? in
            let ofShards = recorded.first {
                $0.id == check.answer.id && $0.weights == check.hashes && $0.verdict != .notChecked
            }
            if let known = ofShards ?? checker.cached(check.answer, weights: check.hashes) { return known }
            guard check.answer.isQuick else { return nil }
            guard check.isOfOfficialWeights || weightChoice(for: check) != nil else { return nil }
            var result = checker.blank(check.answer, weights: check.hashes)
            result.reason = "i2vbench weights check had not run it on this device"
            return result
        }
        return results.isEmpty ? nil : results
    }

    /// Returns the choice of weights that makes a check load the plan's weights, or nil if no answer is known for them.
    private func weightChoice(for planned: PlannedCheck) -> WeightChoice? {
        // A damaged download has an unknown hash, so it is labelled custom. It is still checked if the user asked for official
        // weights.
        let isCustom = planned.weights.contains { $0.provenance == .custom }
        guard planned.isOfOfficialWeights || isCustom else { return nil }

        let choices = planned.choices.filter { planned.isOfOfficialWeights || $0 == .official }
        return choices.first { choice in
            let bench = KnownAnswer.Bench(choice, locator: context.locator)
            return (try? bench.identities(of: planned.answer))?.map(\.sha256) == planned.hashes
        }
    }

    private func quickChecks(of plans: [RunPlan]) -> [PlannedCheck] {
        plans.flatMap { PlannedCheck.all(in: $0, requests[0]) }.filter(\.answer.isQuick)
            .uniqued { [$0.answer.id] + $0.hashes }
    }

    private func checker(_ observer: any RunObserver, _ interruption: Interruption) -> WeightChecker {
        var checker = WeightChecker(locator: context.locator, observer: observer, interruption: interruption)
        checker.isOffline = context.isOffline
        checker.downloads = context.downloads
        return checker
    }
}
