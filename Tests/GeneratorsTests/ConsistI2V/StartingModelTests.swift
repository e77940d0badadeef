import Checkpoints
import Foundation
import Generators
import Tensor
import Testing

/// A training without a final model, whose U-Net fits the official VAE and text encoder.
@Suite("The starting model of a training")
struct StartingModelTests {
    private func sources(startingFrom start: String, named: [WeightChoice] = []) throws -> [WeightChoice] {
        let home = FileManager.default.temporaryDirectory.appendingPathComponent("start \(UUID())")
        defer { try? FileManager.default.removeItem(at: home) }
        let unet = home.path + "/ft/checkpoints/checkpoint-500/unet"
        try FileManager.default.createDirectory(atPath: unet, withIntermediateDirectories: true)
        try SafetensorsWriter.write(
            [SafetensorsEntry("time_embedding.linear_1.weight", Tensor([1], [0]))],
            to: unet + "/diffusion_pytorch_model.safetensors")
        try "pretrained_model_path: \(start)".write(
            toFile: home.path + "/ft/config.yaml", atomically: true, encoding: .utf8)
        let completed = try ConsistI2VModel.completing(
            .path(unet), with: OtherWeights(named: named, common: .official, trainings: ResumedTrainings([])),
            locator: WeightLocator(environment: [:], home: home))
        return Array(completed.sources.entries.dropFirst())
    }

    @Test(arguments: [
        "stabilityai/stable-diffusion-2-1-base", "/models/ConsistI2V/",
        "hub/models--TIGER-Lab--ConsistI2V/snapshots/1f2e",
    ])
    func aKnownOneHasTheOfficialParts(start: String) throws {
        #expect(try sources(startingFrom: start) == [.official])
    }

    @Test(arguments: ["stabilityai/stable-diffusion-2-1", "/models/consisti2v-anime"])
    func anUnknownOneStopsUntilWeightsAreNamed(start: String) throws {
        let error = #expect(throws: GeneratorError.self) { try sources(startingFrom: start) }
        #expect(error?.description.contains("--generator-weights") == true)
        #expect(try sources(startingFrom: start, named: [.official]) == [.official])
    }
}
