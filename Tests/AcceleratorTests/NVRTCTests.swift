import Accelerator
import Foundation
import KernelCases
import Tensor
import Testing

private let library = ProcessInfo.processInfo.environment["I2VBENCH_TEST_NVRTC"]

/// NVIDIA's real compiler, which needs no GPU. `make gpu-placement` downloads it.
@Suite(
    .enabled(if: library != nil, "needs ONNX Runtime for GPUs and its NVRTC; run make gpu-placement"))
struct NVRTCTests {
    @Test(arguments: [false, true]) func everyKernelCompilesForOldAndNewGPUs(isHalf: Bool) throws {
        let compiler = try #require(library.flatMap(NVRTC.init))
        var sources: [String: String] = [:]
        for item in KernelTable.all where !item.isLarge && item.bytes < 1e6 {
            let work = item.prepare()
            guard let graph = try work.recorded(0..<work.batch, isFused: true)?.graph else { continue }
            for launch in FusedGraph(graph, isHalf: isHalf).launches { sources[launch.entry] = launch.source }
        }
        #expect(sources.count == 5)
        let supported = compiler.capabilities.filter { $0 >= 60 }
        for capability in [supported.min(), supported.max()].compactMap(\.self) {
            for source in sources.values {
                #expect(
                    try compiler.compile(source, capability: capability).starts(with: [0x7F] + "ELF".utf8))
            }
        }
    }

    @Test func aMistakeIsQuoted() throws {
        let compiler = try #require(library.flatMap(NVRTC.init))
        let error = try #require(throws: (any Error).self) {
            try compiler.compile("int x = unknown_name;", capability: 90)
        }
        #expect("\(error)".contains("unknown_name"))
    }
}
