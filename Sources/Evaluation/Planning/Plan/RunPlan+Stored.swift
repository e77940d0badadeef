import Analysis
import Foundation
import Metrics
import Store

extension RunPlan {
    public init(from decoder: any Decoder) throws {
        hashed = try Hashed(from: decoder)
        inputs = try Inputs(from: decoder)
        findings = try Findings(from: decoder)
        invocation = try Invocation(from: decoder)
    }

    public func encode(to encoder: any Encoder) throws {
        try hashed.encode(to: encoder)
        try inputs.encode(to: encoder)
        try findings.encode(to: encoder)
        try invocation.encode(to: encoder)
    }

    /// Reads a plan as a store keeps it, of this version or an earlier one.
    ///
    /// - Throws: `DecodingError`, or Foundation's error for what is no JSON.
    package init(stored text: String) throws {
        self = try JSONDecoder().decode(RunPlan.self, from: Self.renewed(Data(text.utf8)))
        hashed.metricArithmetic = hashed.metricArithmetic ?? Self.implied[arithmetic]
        metrics = metrics.map(\.withRegisteredTraits)
        hashed.complete()
    }

    /// Version 0.2.0 left out what metrics computed in where the generator used half precision.
    private static let implied = ["fp16-cuda": "fp32-cuda", "fp16-exact-cuda": "fp32-exact-cuda"]

    /// Up to version 0.2.0, plans called the parts of systems and metrics otherwise.
    private static func renewed(_ data: Data) throws -> Data {
        guard var plan = try JSONSerialization.jsonObject(with: data) as? [String: Any],
            let systems = plan["variants"] as? [[String: Any]], systems.contains(where: { $0["id"] == nil })
        else { return data }
        plan["variants"] = systems.map { system in
            var system = system
            (system["id"], system["title"]) = (system["label"], system["label"])
            system["seeds"] = system["indices"] ?? [Int]()
            if system["kind"] as? String == System.Kind.reference.rawValue { system["isReal"] = true }
            return system
        }
        plan["metrics"] = (plan["metrics"] as? [[String: Any]])?.map { metric in
            var info = metric
            info["scale"] = metric["displayScale"]
            let ends = metric["range"] as? [Double] ?? []
            let range = ends.count == 2 && ends[0] <= ends[1] ? ValueRange(ends[0]...ends[1]) : nil
            info["range"] = range.map { ["lower": $0.lower, "upper": $0.upper].compactMapValues(\.self) }
            return info
        }
        return try JSONSerialization.data(withJSONObject: plan)
    }
}

extension RunRecord {
    /// - Throws: `RunnerError.damagedPlan`.
    package func decodedPlan() throws -> RunPlan {
        do {
            return try RunPlan(stored: plan)
        } catch {
            throw RunnerError.damagedPlan(run: id, found: error.readableDescription)
        }
    }
}

extension MetricInfo {
    /// Traits are not stored, so that earlier runs are judged like new ones.
    package var withRegisteredTraits: MetricInfo {
        var metric = self
        metric.declaredTraits = (try? MetricRegistry.metric(id))?.descriptor.traits
        return metric
    }
}
