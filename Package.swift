// swift-tools-version:6.2
import Foundation
import PackageDescription

// Continuous integration sets this so that a warning fails the build; a newer compiler's new warnings
// must not break anyone else's.
let strict = Context.environment["I2VBENCH_STRICT"] == "1"

let settings: [SwiftSetting] =
    [.enableUpcomingFeature("ExistentialAny"), .enableUpcomingFeature("MemberImportVisibility")]
    + (strict ? [.treatAllWarnings(as: .error)] : [])

/// scripts/swift.sh sets `I2VBENCH_QUICK=1` and builds everything with `-Onone`, dependencies included. Some modules then get
/// further flags. Without the variable, as for a package that depends on this one, a release build optimises everything.
func quick(_ flags: String...) -> [SwiftSetting] {
    Context.environment["I2VBENCH_QUICK"] == "1" ? [.unsafeFlags(flags, .when(configuration: .release))] : []
}

/// Modules with loops over pixels and numbers are optimised in every build, by a flag that comes after `-Onone`.
let optimised =
    settings + quick("-Xfrontend", "-O") + [.unsafeFlags(["-Xfrontend", "-O"], .when(configuration: .debug))]
let modulesWithLoops: Set = [
    "DemoClips", "Files", "Hashing", "KernelCases", "Media", "Statistics", "Tensor", "Tokenizers",
]
/// With `I2VBENCH_INCREMENTAL=1`, the large modules that change most often are compiled file by file, so that an edit compiles only
/// the files that it affects. From scratch that is slower than a whole module, and more so with many small batches. Swift Build
/// fails with these flags, so scripts/swift.sh removes the variable for it.
let incrementalFlags = quick(
    "-no-whole-module-optimization", "-enable-batch-mode", "-incremental", "-driver-batch-size-limit", "100")
let incremental = Context.environment["I2VBENCH_INCREMENTAL"] == "1" ? incrementalFlags : []
let incrementalModules: Set = [
    "Analysis", "Planning", "Running", "Reports", "Results", "Workflows", "Samples", "i2vbench",
    "CommandLineTests",
]

func moduleSettings(_ name: String) -> [SwiftSetting] {
    if modulesWithLoops.contains(name) { return optimised }
    return incrementalModules.contains(name) ? settings + incremental : settings
}

/// Optimising a test takes far longer than running it, except for these, which have their own loops over numbers.
let testsWithLoops: Set = ["AcceleratorTests", "MediaTests", "StatisticsTests", "TensorTests", "TestSupport"]

func testSettings(_ name: String) -> [SwiftSetting] {
    let flags = testsWithLoops.contains(name) ? ["-Xfrontend", "-O"] : ["-Onone"]
    return moduleSettings(name) + [.unsafeFlags(flags)]
}

/// Documentation that lives beside the sources it describes.
func cards(in folder: String) -> [String] {
    let root = Context.packageDirectory + "/" + folder
    let files = FileManager.default.enumerator(atPath: root)?.compactMap { $0 as? String } ?? []
    return files.filter { $0.hasSuffix(".md") && !$0.contains(".docc/") }.sorted()
}

/// The layers, from the top. A module may use those of its own layer and of the layers below, which the end of this file
/// checks. It lives in `Sources/LAYER` unless it names another path.
let layers: KeyValuePairs<String, Set<String>> = [
    "Interface": ["i2vbench", "i2vbench-benchmark", "I2VBenchKit"],
    "Evaluation": [
        "Analysis", "Planning", "StoredWork", "Running", "Reports", "Results", "Harness", "Workflows",
        "Samples", "SampleMatching", "Store", "Studies", "Server", "Benchmarks", "DemoClips", "Metrics",
    ],
    "Models": ["Networks", "Generators", "Workers", "Tokenizers", "Checkpoints", "Downloads"],
    "Support": ["Records", "Media", "Files", "Hashing", "SourceCommit"],
    "Compute": ["Tensor", "CKernels", "KernelCases", "Accelerator", "Statistics"],
    "System": [
        "CArchive", "CCurl", "CFFTW3f", "CImageIO", "CJPEG", "CLibAV", "CLocale", "CONNXRuntime", "COpenBLAS",
        "COpenSSL", "CPNG", "CProcess", "CWebP", "CZlib",
    ],
]

func module(
    _ name: String, path: String? = nil, _ dependencies: [Target.Dependency],
    exclude: [String] = [], resources: [Resource] = []
) -> Target {
    let layer = layers.first { $0.value.contains(name) }.map { $0.key + "/" } ?? ""
    let folder = path ?? "Sources/\(layer)\(name)"
    return .target(
        name: name, dependencies: dependencies, path: folder,
        exclude: exclude
            + cards(in: folder).filter { card in !exclude.contains { card.hasPrefix($0 + "/") } },
        resources: resources, swiftSettings: moduleSettings(name))
}

func tests(
    _ name: String, _ dependencies: [Target.Dependency], exclude: [String] = [], resources: [Resource] = []
) -> Target {
    .testTarget(
        name: name, dependencies: dependencies + ["TestSupport"], exclude: exclude, resources: resources,
        swiftSettings: testSettings(name))
}

func testSupport(_ name: String, _ dependencies: [Target.Dependency]) -> Target {
    .target(name: name, dependencies: dependencies, path: "Tests/\(name)", swiftSettings: testSettings(name))
}

let package = Package(
    name: "i2vbench",
    products: [
        .executable(name: "i2vbench", targets: ["i2vbench"]),
        .library(
            name: "I2VBenchKit",
            targets: ["I2VBenchKit", "DemoClips", "Generators", "Media", "Server", "Store"]),
    ],
    dependencies: [
        // DeclaredOptions relies on how this package reflects, which a minor version may change.
        .package(url: "https://github.com/apple/swift-argument-parser", .upToNextMinor(from: "1.8.2")),
        .package(url: "https://github.com/groue/GRDB.swift", from: "7.10.0"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
        .package(url: "https://github.com/swhitty/FlyingFox", from: "0.27.1"),
    ],
    targets: [
        .systemLibrary(
            name: "CFFTW3f", path: "Sources/System/CFFTW3f", pkgConfig: "fftw3f",
            providers: [.apt(["libfftw3-dev"])]
        ),
        .systemLibrary(
            name: "CJPEG", path: "Sources/System/CJPEG", pkgConfig: "libjpeg",
            providers: [.apt(["libjpeg-dev"])]),
        .systemLibrary(
            name: "CPNG", path: "Sources/System/CPNG", pkgConfig: "libpng16",
            providers: [.apt(["libpng-dev"])]),
        .systemLibrary(
            name: "CArchive", path: "Sources/System/CArchive", pkgConfig: "libarchive",
            providers: [.apt(["libarchive-dev"])]),
        .systemLibrary(
            name: "CWebP", path: "Sources/System/CWebP", pkgConfig: "libwebpdemux",
            providers: [.apt(["libwebp-dev"])]),
        .systemLibrary(
            name: "CZlib", path: "Sources/System/CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(
            name: "CCurl", path: "Sources/System/CCurl", pkgConfig: "libcurl",
            providers: [.apt(["libcurl4-openssl-dev"])]),
        .target(
            name: "CKernels", path: "Sources/Compute/CKernels",
            cSettings: [.unsafeFlags(["-O2"], .when(configuration: .debug))]),
        .target(
            name: "CONNXRuntime", path: "Sources/System/CONNXRuntime", exclude: ["upstream/LICENSE"],
            linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "COpenBLAS", path: "Sources/System/COpenBLAS"),
        .target(name: "CProcess", path: "Sources/System/CProcess"),
        .target(name: "CLocale", path: "Sources/System/CLocale"),
        .target(name: "CLibAV", path: "Sources/System/CLibAV", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CImageIO", dependencies: ["CJPEG", "CPNG"], path: "Sources/System/CImageIO"),

        .systemLibrary(
            name: "COpenSSL", path: "Sources/System/COpenSSL", pkgConfig: "libcrypto",
            providers: [.apt(["libssl-dev"])]),

        .plugin(name: "CommitNote", capability: .buildTool(), path: "Plugins/CommitNote"),
        .target(
            name: "SourceCommit", path: "Sources/Support/SourceCommit", swiftSettings: settings,
            plugins: ["CommitNote"]),

        module("Tensor", ["CKernels"]),
        module("KernelCases", ["Tensor"]),
        module(
            "Accelerator", ["Tensor", "CONNXRuntime"],
            resources: [
                "common.cuh", "group_norm.cu", "layer_norm.cu", "pointwise.cu", "temporal_attention.cu",
            ]
            .map { .embedInCode("Kernels/CUDA/" + $0) }),
        module("Hashing", ["COpenSSL"]),
        module(
            "Workers", ["Records", "Files", "Hashing", "Tensor", "CProcess"], resources: [.copy("adapters")]),
        module("Files", ["CArchive", "CLocale"]),
        module("Records", ["Hashing"]),
        module(
            "Samples",
            [
                "Records", "Files", "Hashing", "Media", "Statistics", "Tensor",
                .product(name: "Yams", package: "Yams"),
            ]),
        module(
            "Media",
            ["CKernels", "Records", "Tensor", "Files", "Hashing", "CImageIO", "CLibAV", "CWebP", "CZlib"]),
        module("Checkpoints", ["Records", "Tensor", "Files", "Hashing"]),
        module("Downloads", ["Checkpoints", "Files", "Hashing", "Tensor", "CCurl"]),
        module("Statistics", ["CKernels", "COpenBLAS", "Tensor"]),
        module("Tokenizers", ["Tensor", "CZlib"], resources: [.copy("Resources")]),
        module(
            "Networks", ["Records", "Tensor", "Tokenizers", "Media", "Checkpoints"],
            resources: [.copy("Resources")]),
        module(
            "Generators",
            [
                "Records", "Networks", "Tensor", "Media", "Checkpoints", "Hashing", "Files", "CFFTW3f",
                "Workers", .product(name: "Yams", package: "Yams"),
            ],
            resources: [.copy("Resources")]),
        module(
            "Metrics", path: "Metrics",
            [
                "Records", "Networks", "Statistics", "Tensor", "Media", "Checkpoints", "Hashing", "Files",
                "Workers",
            ], resources: [.copy("Features/Resources")]),
        module("DemoClips", path: "Benchmarks/Demo", ["Media"]),
        module(
            "Benchmarks", path: "Benchmarks",
            [
                "DemoClips", "Records", "Samples", "Checkpoints", "Files", "Media", "Tensor", "Hashing",
                .product(name: "Yams", package: "Yams"),
            ],
            exclude: ["Accuracy", "Demo", "Performance"], resources: [.copy("Suites")]),
        module("SampleMatching", ["Benchmarks"]),
        module(
            "Store",
            [
                "Records", "Files", "Hashing", "CProcess", .product(name: "GRDB", package: "GRDB.swift"),
                .product(name: "GRDBSQLite", package: "GRDB.swift"), .product(name: "Yams", package: "Yams"),
            ]),

        // The stages, each of which may use only those before it. A module also gets the dependencies of its dependencies.
        module(
            "Analysis", ["Records", "Statistics", "Files"],
            resources: [.copy("Content/Published/published-results.json")]),
        module(
            "Planning",
            [
                "Analysis", "Accelerator", "Benchmarks", "Downloads", "Generators", "Metrics",
                "SampleMatching", "SourceCommit", .product(name: "Yams", package: "Yams"),
            ]),
        module("StoredWork", ["Planning", "Store"]),
        module("Running", ["StoredWork", "KernelCases", "CZlib"]),
        module(
            "Reports", path: "Reports", ["Analysis", "Hashing"],
            resources: [
                .copy("Pages/Gallery/gallery.js"), .copy("Pages/Gallery/page.css"),
                .copy("Pages/Gallery/explain.js"), .copy("Pages/Gallery/timeline.js"),
            ]),
        module("Studies", ["Analysis", "Store"]),
        module("Results", ["StoredWork", "Reports", "Studies"]),
        module("Harness", ["Results", "Running"]),

        module(
            "Workflows",
            [
                "Harness", "KernelCases", "CArchive", "CKernels", "CLibAV", "COpenSSL", "CPNG", "CZlib",
                .product(name: "Yams", package: "Yams"),
            ],
            resources: [.copy("Study/Questions"), .copy("Sweep/Plans")]),
        module("I2VBenchKit", path: "Sources/I2VBenchKit", ["Harness", "Workflows"]),
        module(
            "Server",
            [
                "Workflows", "Harness", "Reports", "Store", "Studies", "Files", "Tensor",
                .product(name: "FlyingFox", package: "FlyingFox"),
                .product(name: "FlyingSocks", package: "FlyingFox"),
            ], resources: [.copy("Pages")]),
        .executableTarget(
            name: "i2vbench",
            dependencies: [
                "I2VBenchKit", "Server", "Reports", "Store", "Accelerator", "Benchmarks", "DemoClips",
                "Metrics",
                "Generators", "Networks", "Checkpoints", "Downloads", "Statistics", "Files", "Hashing",
                "Workers", "Studies", "CProcess",
                "Media", "Tensor", .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ], path: "Sources/i2vbench", resources: [.copy("../../NOTICE")],
            swiftSettings: moduleSettings("i2vbench")),
        .executableTarget(
            name: "i2vbench-benchmark",
            dependencies: [
                "Accelerator", "KernelCases", "I2VBenchKit", "Generators", "Networks", "Checkpoints", "Media",
                "Metrics", "Reports", "Records", "Statistics", "Tensor", "CKernels",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ], path: "Benchmarks/Performance",
            exclude: [
                "broken_models.py", "compare_builds.py", "compare_engines.py", "compare_estimates.py",
                "compare_loop.py", "compare_main_metrics.py", "python_scoring.py",
                "compare_torch.py", "defect_effects.py", "detect_events.py", "host_work", "requirements.txt",
                "requirements-engines.txt",
                "requirements-libraries.txt", "sleeping_model.py", "torch_reference", "equal_motion.py",
                "README.md", "Calibration/README.md",
            ],
            swiftSettings: settings),

        .target(name: "PrivateHome", path: "Tests/PrivateHome"),
        testSupport("TestSupport", ["Tensor", "Checkpoints", "Statistics", "Store", "PrivateHome"]),
        // Inputs and helpers that `make test` has in common with the other tests.
        testSupport("SharedCases", ["KernelCases", "Metrics", "TestSupport"]),
        // `make test` builds only this target, and `make test-all` all of them.
        tests(
            "InstallationTests",
            ["Generators", "SharedCases", "CKernels", .product(name: "GRDB", package: "GRDB.swift")]),
        tests("SamplesTests", ["Samples", "Files", "Media"]),
        tests("TensorTests", ["KernelCases", "Tensor", "CKernels", "Hashing", "SharedCases"]),
        tests(
            "AcceleratorTests",
            ["Accelerator", "KernelCases", "Networks", "Checkpoints", "Tensor", "SharedCases"],
            exclude: ["Emulator/threads.h", "StandIn"]),
        tests("MediaTests", ["Media", "CLibAV", "Tensor", "Hashing"], resources: [.copy("Fixtures")]),
        tests("CheckpointsTests", ["Checkpoints", "Hashing", "Tensor"], resources: [.copy("Fixtures")]),
        tests("DownloadsTests", ["Downloads", "Checkpoints", "Hashing", "Tensor"]),
        tests(
            "StatisticsTests", ["Statistics", "Checkpoints", "Tensor"], resources: [.copy("Fixtures")]),
        tests(
            "NetworksTests", ["Networks", "Tensor", "Media", "Checkpoints", "SharedCases"],
            resources: [.copy("Fixtures")]),
        tests(
            "GeneratorsTests",
            ["Generators", "Networks", "Tensor", "Media", "Checkpoints", "Benchmarks", "DemoClips"],
            resources: [.copy("Fixtures")]),
        tests(
            "MetricsTests",
            ["Metrics", "Networks", "Records", "Statistics", "Tensor", "Media", "Checkpoints", "SharedCases"]),
        tests(
            "BenchmarksTests",
            ["Benchmarks", "SampleMatching", "DemoClips", "Media", "Files", "Hashing", "Tensor"]),
        tests(
            "StoreTests",
            [
                "Records", "Store", .product(name: "GRDB", package: "GRDB.swift"),
                .product(name: "GRDBSQLite", package: "GRDB.swift"),
            ]),
        testSupport("AnalysisTestSupport", ["Analysis", "Metrics"]),
        tests("AnalysisTests", ["AnalysisTestSupport"]),
        tests("ReportsTests", ["Reports", "AnalysisTestSupport"], resources: [.copy("Fixtures")]),
        // The tests of the other stages share a small sweep, which needs all of them.
        testSupport("HarnessTestSupport", ["I2VBenchKit", "TestSupport"]),
        tests(
            "PlanningTests", ["HarnessTestSupport", .product(name: "GRDB", package: "GRDB.swift")],
            resources: [.copy("Fixtures")]),
        tests("RunningTests", ["HarnessTestSupport"]),
        tests("ResultsTests", ["HarnessTestSupport"]),
        tests("HarnessTests", ["HarnessTestSupport"]),
        tests("WorkflowsTests", ["Workflows", "HarnessTestSupport"]),
        tests("CodingTests", ["I2VBenchKit", "Server"], exclude: ["Fixtures"]),
        // These start the program, but do not depend on it: every new link would compile them again.
        tests(
            "CommandLineTests",
            [
                "I2VBenchKit", "Benchmarks", "Store", "Media", "Networks", "Checkpoints",
                "Downloads", "Hashing", "Tensor", "SharedCases",
                .product(name: "GRDB", package: "GRDB.swift"),
            ], resources: [.copy("Fixtures")]),
    ],
    swiftLanguageModes: [.v6]
)

// SwiftPM compiles a module again only when one that it names has changed. Types also reach it through these, and a program
// that keeps their old layout crashes. So every target names all Swift modules of this package that lie below it.
func modules(namedBy target: Target) -> [String] {
    target.dependencies.compactMap { if case .byNameItem(let name, _) = $0 { name } else { nil } }
}

let uses = Dictionary(
    uniqueKeysWithValues: package.targets.filter { $0.swiftSettings != nil }.map {
        ($0.name, modules(namedBy: $0))
    })
for target in package.targets {
    var pending = modules(namedBy: target)
    var named = Set(pending)
    while let module = pending.popLast() {
        for below in uses[module] ?? [] where uses[below] != nil && named.insert(below).inserted {
            target.dependencies.append(.byName(name: below))
            pending.append(below)
        }
    }
}

func reject(_ problem: String) -> Never {
    FileHandle.standardError.write(Data("error: \(problem)\n".utf8))
    exit(1)
}

func layerIndex(of module: String) -> Int {
    guard let index = layers.firstIndex(where: { $0.value.contains(module) }) else {
        reject("\(module) belongs to no layer; add it to `layers` in Package.swift")
    }
    return index
}

for target in package.targets where !target.isTest && target.type != .plugin {
    if target.path?.hasPrefix("Tests/") == true { continue }
    let own = layerIndex(of: target.name)
    for used in modules(namedBy: target) where layerIndex(of: used) < own {
        reject(
            "\(target.name) is in the layer \(layers[own].key) and must not depend on \(used), which is above it"
        )
    }
}

// SwiftPM builds all test targets even for `--filter`. scripts/test.sh sets this variable to leave the others out.
if let only = Context.environment["I2VBENCH_TEST_TARGET"] {
    package.targets.removeAll { $0.isTest && $0.name != only }
}
