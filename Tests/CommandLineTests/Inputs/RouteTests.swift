import Benchmarks
import Foundation
import I2VBenchKit
import Media
import Statistics
import Tensor
import TestSupport
import Testing

/// `I2VBENCH_TEST_DRAWS=100-399` tries other draws.
@Suite("The same videos get the same numbers, verdicts and caveats on every route", .slow)
struct RouteTests {
    private static let seeds: ClosedRange<Int> = {
        let ends = (ProcessInfo.processInfo.environment["I2VBENCH_TEST_DRAWS"] ?? "1-6").split(separator: "-")
        return Int(ends[0])!...Int(ends[1])!
    }()

    @Test(arguments: seeds) func everyRouteAgreesWithTheTruth(seed: Int) throws {
        let routes = try Routes(RouteDraw(seed: seed))
        let draw = routes.draw
        let truth = try routes.truth()
        let scored = try routes.report(of: .score)
        #expect(try abs(mean(Routes.fvd, "perfect", scored)) < 1e-4)
        #expect(try abs(mean(Routes.fvd, "bright", scored) - mean(Routes.fvd, "bright", truth)) < 1e-4)
        #expect(try mean("psnr", "perfect", scored) == 100)
        #expect(try abs(mean("psnr", "bright", scored) - draw.psnrOfBright) < 0.01)
        if draw.readsImages, draw.offset == 0 { #expect(try mean("isim_first", "perfect", scored) > 0.99999) }
        let isSubset = draw.selected.count < draw.scenes.count
        let facts = scored.content.facts.map(\.kind).filter { !isAboutOptions($0) }
        #expect(facts.map(isAboutSubset) == (isSubset ? [true] : []))

        for route in Routes.Route.allCases where route != .score {
            let report = try routes.report(of: route)
            for metric in routes.metrics {
                for model in RouteDraw.models {
                    let difference = try mean(metric, model, report) - mean(metric, model, scored)
                    #expect(abs(difference) < 1e-9, "\(route): \(metric) of \(model)")
                }
            }
            #expect(
                Set(report.content.scores.map { $0.conditions.values[.rate] }) == ["\(draw.rate)"], "\(route)"
            )
            #expect(verdicts(report) == verdicts(scored), "\(route)")
            #expect(caveats(report, on: route) == caveats(scored, on: route), "\(route)")
        }
    }

    private func mean(_ metric: String, _ model: String, _ report: Report) throws -> Double {
        try #require(report.aggregates.group(variantID: model, metric: metric), "\(metric) of \(model)")
            .summary
            .mean
    }

    private func verdicts(_ report: Report) -> [String] {
        report.comparisons.all.map {
            "\($0.metric) \($0.variantID) \($0.baseline) \($0.pValue) \(String(describing: $0.verdict))"
        }
    }

    private func isAboutSubset(_ fact: ScoreFact.Kind) -> Bool {
        if case .subset = fact { true } else { false }
    }

    /// The routes select the same frames with different options.
    private func isAboutOptions(_ fact: ScoreFact.Kind) -> Bool {
        if case .frameOptions = fact { true } else { false }
    }

    /// Without those that are true of one route alone.
    private func caveats(_ report: Report, on route: Routes.Route) -> Set<Caveat> {
        // A doubt lists samples, whose names depend on the route.
        let named = report.grid.caveats().map { caveat in
            var named = caveat
            if let doubt = caveat.doubt {
                named.kind = .found(.condition("\(doubt.kind.rawValue) \(doubt.outcome)"))
            }
            return named
        }
        return Set(named).filter { caveat in
            guard case .found(let fact) = caveat.kind else { return true }
            if isAboutOptions(fact) { return false }
            return
                !(route == .dataset && fact == .alteredDataset
                || route == .scoreOfSome && isAboutSubset(fact))
        }
    }
}

/// Evaluates a draw as the commands do, but in this process.
private struct Routes {
    enum Route: CaseIterable {
        case score, scoreOfSome, planOfFolders, planOfVideos, planOfImages, planOfMoments, dataset,
            scriptBesideImport
    }

    static let fvd = "fvd@i3d-tats"

    let draw: RouteDraw
    private let project: Project

    init(_ draw: RouteDraw) throws {
        self.draw = draw
        project = try Project()
        try draw.write(into: project)
    }

    var metrics: [String] {
        [Self.fvd, "psnr", "temporal_flickering"] + (draw.readsImages ? ["isim_first"] : [])
    }

    func truth() throws -> Report {
        var run = RunConfiguration(
            .score(videos: ["bright=" + project.path("some/bright")], prompts: nil, images: nil))
        run.reference = [project.path("truth")]
        run.metrics = [Self.fvd]
        run.weights = "demo"
        return try evaluate(run, as: "truth")
    }

    func report(of route: Route) throws -> Report {
        switch route {
        case .score:
            return try evaluate(
                scoring(RouteDraw.models, statesRate: draw.rateSource == .option), as: "\(route)")
        case .scoreOfSome:
            var run = try scoring(RouteDraw.models.map { "some/\($0)" }, statesRate: true)
            run.limit = nil
            run.skip = nil
            return try evaluate(run, as: "\(route)")
        case .planOfFolders: return try sweep("reference: references\nimages: images", as: "\(route)")
        case .planOfVideos: return try sweep("test_sets: [real]", as: "\(route)")
        case .planOfImages:
            return try sweep("test_sets: [{test_set: images, reference: references}]", as: "\(route)")
        case .planOfMoments: return try sweep("test_sets: [moments.csv]", as: "\(route)")
        case .dataset: return try sweep("test_sets: [{test_set: i2v-bench, data: dataset}]", as: "\(route)")
        case .scriptBesideImport: return try evaluate(running(), as: "\(route)")
        }
    }

    private func configuration(_ task: RunConfiguration.Task, stride: String) throws -> RunConfiguration {
        var run = RunConfiguration(task)
        run.metrics = metrics
        run.weights = "demo"
        run.limit = draw.limit
        run.skip = draw.skip
        if draw.hasDrafts { run.input.exclude = ["*_seed1"] }
        try run.frames.add(.referenceStride, stride)
        if draw.offset != 0 { try run.frames.add(.referenceOffset, "\(draw.offset)") }
        return run
    }

    private func scoring(_ folders: [String], statesRate: Bool) throws -> RunConfiguration {
        let images = draw.readsImages ? project.path("images") : nil
        var run = try configuration(
            .score(videos: folders.map(project.path), prompts: nil, images: images), stride: "\(draw.stride)")
        run.reference = [project.path("references")]
        if statesRate { try run.frames.add(.fps, "\(draw.rate)") }
        return run
    }

    private func running() throws -> RunConfiguration {
        let isOnImages = draw.seed.isMultiple(of: 2)
        let testSet = project.path(isOnImages ? "images" : "real")
        let imported = try ModelImport(testSet: TestSetRegistry().testSet("folder", files: testSet))
            .run(name: "bright", videos: project.path("bright"), folder: project.path("imports"))
        var run = try configuration(
            .generate(testSet: "folder", files: testSet),
            stride: (draw.declaresStride ? "bright=" : "") + "\(draw.stride)")
        run.generators = [ChosenGenerator(project.path("model.py"))]
        run.importedModels = [imported.file]
        run.encoding = .ffv1
        if isOnImages { run.reference = [project.path("references")] }
        try run.frames.add(.fps, (draw.rateSource == .option ? "" : "perfect=") + "\(draw.rate)")
        return run
    }

    /// Most draws share one database among their routes, which also shows that earlier commands change no number.
    private func folder(of route: String) -> String {
        let isFresh = draw.seed.isMultiple(of: 5) || route == "truth"
        return project.path("runs/\(isFresh ? route : "shared")/out")
    }

    private func evaluate(_ run: RunConfiguration, as name: String) throws -> Report {
        var evaluation = try Evaluation(run, folder: ResultFolder(folder(of: name)))
        evaluation.configuration.compute.threads = 1
        evaluation.context.writesReports = false
        evaluation.isOffline = true
        return try evaluation.run().report
    }

    private func sweep(_ inputs: String, as name: String) throws -> Report {
        var lines = [
            inputs, "models: [perfect/, bright/]", "metrics: \(metrics)", "weights: demo",
            "reference_stride: \(draw.stride)",
        ]
        if draw.offset != 0 { lines.append("reference_offset: \(draw.offset)") }
        if let limit = draw.limit { lines.append("limit: \(limit)") }
        if let skip = draw.skip { lines.append("skip: \(skip)") }
        if draw.hasDrafts { lines.append("exclude: '*_seed1'") }
        if draw.rateSource == .option { lines.append("fps: \(draw.rate)") }
        try project.write(lines.joined(separator: "\n"), to: "\(name).yaml")

        var sweep = try SweepEvaluation(
            plan: project.path("\(name).yaml"), folder: folder(of: name))
        sweep.threads = 1
        sweep.context.writesReports = false
        sweep.isOffline = true
        return try sweep.run().runs[0].report
    }
}
