// What the pages of the documentation show, as programs. Only `weights: "demo"` was added, so that nothing is downloaded.
// Readers have written the same: it must go on compiling and running.

import Checkpoints
import DemoClips
import Foundation
import Generators
import I2VBenchKit
import Media
import Server
import Store

guard CommandLine.arguments.count == 3 else {
    print("usage: Pages VIDEOS REAL-VIDEOS")
    exit(64)
}
let (folder, realVideos) = (CommandLine.arguments[1], CommandLine.arguments[2])

// I2VBenchKit: score a folder.
let report = try Evaluation(
    videos: folder, metrics: [.fvd, .subjectConsistency], reference: [realVideos], weights: "demo"
).run()
print(report.value(of: .subjectConsistency) ?? .nan, report.page.path)
precondition(report.value(of: .fvd) != nil && report.outcome.isComplete)

// "Add a metric": `run.sh` has added it.
let added = try Evaluation(
    videos: folder, metrics: ["first_last_consistency", "mean_brightness"], weights: "demo"
).run()
precondition(added.value(of: "first_last_consistency") != nil)
precondition(added.value(of: "mean_brightness") != nil)

// I2VBenchKit: trust a number.
let explainer = try CellExplainer(
    store: Store(path: report.folder.path + "/store.sqlite", access: .readOnly), run: report.outcome.run)
let system = report.report.content.systems[0].title
if case .measured(let explanation) = try explainer.explain(
    CellAddress("summary:\(system)/subject_consistency")!)
{
    precondition(explanation.agreement != .differs)
    print(explanation.videos.count, "videos behind the number")
}
precondition(SelfTest().run().allSatisfy { $0.problem == nil })

// DemoClips: draw a clip with its motion.
let clip = DemoClip(category: "balls", split: .test, number: 0, width: 64, height: 64)!
let frames = clip.frames(16)
let flow = clip.flow(from: 0)
try PNGWriter.write(frames[0], to: "ball.png")
print(clip.caption, flow.width, flow.height)

// VideoGeneration: make a video of it, and read it frame by frame as the page of Media does.
var generation = try VideoGeneration(setup: GeneratorSetup(weights: .demo, locator: .standard))
generation.image = try MediaDecoder().image(at: "ball.png")
generation.prompt = "a rolling ball"
try generation.run(to: "ball.mp4")

let reader = try VideoReader(path: "ball.mp4")
var count = 0
while let frame = try reader.nextFrame() {
    precondition((frame.image.width, frame.image.height) == (64, 64))
    count += 1
}
print(count, "frames")

// RunConfiguration: the options of the command line, here an ablation of one sample.
var ablation = RunConfiguration(.generate(suite: "demo", files: nil))
ablation.ablations = AblationRows("paper")
ablation.metrics = ["temporal_flickering"]
ablation.limit = 1
let rows = try Evaluation(ablation, folder: ResultFolder("ablation")).plan().plan.plan.systems.map(\.title)
print(rows)
precondition(rows.contains("ConsistI2V w/o FrameInit"))

// Server: show the runs in a browser; the page closes by itself.
let view = try LiveView(folder: "runs")
var server = WebServer()
(server.port, server.lifetime) = (0, 0.5)
try await view.run(server) { address in print(address) }
