import Accelerator
import Foundation
import Synchronization
import Tensor
import Testing

/// Compiles the source of GPU kernels as C++, and runs it on the CPU.
///
/// It finds wrong indices, missing barriers, misaligned accesses and overruns of shared arrays. It says nothing about speed, or
/// about the conversions that `common.cuh` writes in a GPU's assembly language.
final class KernelEmulator: KernelCompiler {
    private struct Deadlock: Error {}

    /// All that were compiled so far.
    let launches = Mutex<[KernelLaunch]>([])

    var runner: any GraphRunner { Accelerator(emulating: self) }

    var entries: Set<String> { launches.withLock { Set($0.map(\.entry)) } }

    func use<Result>(_ precision: Precision, _ body: () throws -> Result) throws -> Result {
        let compute = Compute(
            threads: 2, precision: precision, device: Device(name: "emulator", runner: runner))
        return try Compute.$current.withValue(compute, operation: body)
    }

    func compile(_ given: [KernelLaunch]) throws -> [Start] {
        launches.withLock { $0 += given }
        guard !given.isEmpty else { return [] }
        let library = try Self.load(Self.program(given))
        // A library's threads and shared arrays are global variables.
        let turn = NSLock()
        return try given.indices.map { index in
            let run = unsafeBitCast(
                try #require(dlsym(library, "launch\(index)")),
                to: (@convention(c) @Sendable (UnsafeMutableRawPointer) -> Bool).self)
            return { operands, _ in
                guard turn.withLock({ run(operands) }) else { throw Deadlock() }
            }
        }
    }

    /// One file for all kernels of a graph, with a namespace for each source.
    private static func program(_ launches: [KernelLaunch]) -> String {
        var numbers: [String: Int] = [:]
        var parts: [String] = []
        for (index, launch) in launches.enumerated() {
            if numbers[launch.source] == nil {
                numbers[launch.source] = index
                parts.append(
                    "namespace source\(index) {\n\(launch.source.replacing("extern \"C\"", with: ""))\n}")
            }
            let space = "source\(numbers[launch.source]!)"
            parts.append(
                """
                extern "C" bool launch\(index)(void *operands) {
                    const auto kernel = [](void *o) { \(space)::\(launch.entry)(*(\(space)::Operands *)o); };
                    return emulator::launch(
                        kernel, operands, \(launch.blocks), \(launch.threads), \(launch.entry != "pointwise"));
                }
                """)
        }
        return parts.joined(separator: "\n")
    }

    private static func load(_ program: String) throws -> UnsafeMutableRawPointer {
        let source = FileManager.default.temporaryDirectory.appending(path: "kernels-\(UUID()).cpp")
        let library = source.appendingPathExtension("so")
        defer { for file in [source, library] { try? FileManager.default.removeItem(at: file) } }
        try program.write(to: source, atomically: false, encoding: .utf8)
        let threads = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "threads.h")
        let compiler = try Process.run(
            URL(filePath: "/usr/bin/env"),
            arguments: [
                "clang++", "-std=c++17", "-shared", "-fPIC", "-fsanitize=alignment,bounds",
                "-fsanitize-trap=all", "-include", threads.path, source.path, "-o", library.path,
            ])
        compiler.waitUntilExit()
        try #require(compiler.terminationStatus == 0)
        return try #require(dlopen(library.path, RTLD_NOW))
    }
}
