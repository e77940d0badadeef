import Analysis
import Foundation
import Generators
import Hashing
import Media
import Planning
import Statistics
import Store
import Tensor

/// The versions of the system libraries that can change videos or scores.
///
/// They are part of no key, so that updating the system does not discard finished work.
package struct LibraryVersions: Sendable, Hashable, Codable {
    /// Each library has several versions if a run was resumed or merged with different ones.
    private var ffmpeg: [String]
    private var x264: [String]
    private var fftw: [String]
    private var openblas: [String]

    private static var libraries: KeyValuePairs<String, WritableKeyPath<Self, [String]>> {
        ["FFmpeg": \.ffmpeg, "x264": \.x264, "FFTW": \.fftw, "OpenBLAS": \.openblas]
    }

    /// The versions on this machine. Reading them loads the libraries, so commands that compute nothing avoid it.
    package static let current = LibraryVersions(
        ffmpeg: [FFmpegLibrary.version], x264: [FFmpegLibrary.x264Version ?? "none"],
        fftw: [FourierLibrary.version], openblas: [LinearAlgebraLibrary.release ?? "none"])

    package func adding(_ other: LibraryVersions?) -> LibraryVersions {
        guard let other else { return self }
        var both = self
        for (_, library) in Self.libraries {
            both[keyPath: library] = Set(self[keyPath: library] + other[keyPath: library]).sorted()
        }
        return both
    }

    /// A text such as `FFmpeg 6.1.1, x264 164 r3108, FFTW 3.3.10, OpenBLAS 0.3.26`.
    package var text: String {
        Self.libraries.map { "\($0.key) \(self[keyPath: $0.value].joined(separator: " and "))" }
            .joined(separator: ", ")
    }

    /// Names each library that is not the same in all results and on this machine; nil if there is none.
    ///
    /// - Parameter recorded: the versions of some results, by what the user calls these.
    package static func differences(among recorded: [String: LibraryVersions]) -> String? {
        guard !recorded.isEmpty else { return nil }
        let all = recorded.values.reduce(current) { $0.adding($1) }
        let differences = libraries.filter { all[keyPath: $0.value].count > 1 }.map { name, library in
            let uses = all[keyPath: library].map { version in
                let results = recorded.filter { $0.value[keyPath: library].contains(version) }.keys.sorted()
                let here = current[keyPath: library] == [version] ? ["this machine"] : []
                return "\(version) (\(RunWarnings.listed(here + results)))"
            }
            return "\(name) \(uses.joined(separator: " and "))"
        }
        guard !differences.isEmpty else { return nil }
        return "libraries differ, which can change videos and scores: " + differences.joined(separator: "; ")
    }
}

extension RunRecord {
    /// The libraries of the run, or nil if its version did not record them.
    package var libraries: LibraryVersions? {
        (try? CanonicalJSON.value(MachineDescription.self, machine))?.libraries
    }
}

extension ResolvedPlan {
    /// Records the plan with this machine's libraries. A run that is resumed also keeps those of its earlier results.
    ///
    /// - Parameter borrowedChecks: the device checks of other stores that the run takes scores or features from.
    package func register(
        in store: Store, _ environment: RunEnvironment, as role: ExperimentRole,
        borrowedChecks: [DeviceComparison] = []
    ) throws -> Int64 {
        var request = try request(environment)
        request.role = role
        let earlier = try store.run(of: request).map(store.run)
        if earlier?.state != .finished {
            var machine = try CanonicalJSON.value(MachineDescription.self, request.machine)
            let hasResults = try earlier.map { try !store.engines(run: $0.id).isEmpty } ?? false
            machine.libraries = LibraryVersions.current.adding(hasResults ? earlier?.libraries : nil)
            machine.add(try (earlier?.deviceChecks ?? []) + deviceChecks(in: store) + borrowedChecks)
            request.machine = try CanonicalJSON.text(machine)
        }
        return try store.register(request)
    }

    /// The checks of earlier runs with the same weights and device, whose results may be reused without running a network.
    package func deviceChecks(in store: Store) throws -> [DeviceComparison] {
        let device = Compute.current.device
        guard device != .cpu || plan.arithmetic.hasPrefix(Precision.int16.rawValue) else { return [] }
        func networks(of plan: RunPlan) -> [NetworkWeights] { plan.metrics.flatMap { $0.components ?? [] } }
        let ofMetrics = networks(of: plan)
        let ofModels = sources.filter(\.isBundledModel).flatMap { $0.variant.generator?.weights ?? [] }
        return try store.runs().filter { !$0.deviceChecks.isEmpty }.flatMap { run in
            // A plan's hash for a metric's network may cover more than its weights, so plans are compared.
            let shared = networks(of: try run.decodedPlan()).filter(ofMetrics.contains).map(\.extractor)
            return run.deviceChecks.filter { check in
                let isOfModel = ofModels.contains { $0.sha256 == check.weights }
                return check.device == device.kind && (isOfModel || shared.contains(check.network))
            }
        }
    }
}
