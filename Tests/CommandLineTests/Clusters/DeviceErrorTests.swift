import Foundation
import TestSupport
import Testing

/// What users are told when a GPU cannot be used, each made to happen with stand-ins for the libraries.
@Suite(.slow) struct DeviceErrorTests {
    /// A folder of libraries that do as little as can be noticed.
    private struct Libraries {
        let workspace = try! Workspace()

        /// What the provider of a build for CUDA 12 needs.
        static let toolkit = [
            "libcublasLt.so.12", "libcublas.so.12", "libcurand.so.10", "libcufft.so.11", "libcudart.so.12",
            "libcudnn.so.9",
        ]

        /// Puts files that do not open before the driver and the libraries that this machine may have.
        func hideInstalled() throws {
            for name in ["libcuda.so.1"] + Self.toolkit {
                try Data().write(to: URL(fileURLWithPath: "\(workspace.folder)/\(name)"))
            }
        }

        /// A provider that needs them.
        func addProvider() throws {
            for name in Self.toolkit { try add(name) }
            let names = Self.toolkit.map { "-l:\($0)" }
            try add(
                "libonnxruntime_providers_cuda.so",
                links: ["-L\(workspace.folder)", "-Wl,--no-as-needed"] + names)
        }

        /// - Parameter code: C source.
        func add(_ name: String, _ code: String = "int nothing;", links: [String] = []) throws {
            let source = workspace.folder + "/source.c"
            try code.write(toFile: source, atomically: true, encoding: .utf8)
            let compiled = try ChildProcess.run(
                [
                    "/usr/bin/env", "clang", "-shared", "-fPIC", "-w", "-o", "\(workspace.folder)/\(name)",
                    source,
                ] + links)
            try #require(compiled.status == 0, "\(compiled.errors)")
        }

        /// ONNX Runtime, which opens and names the providers that it was built with.
        /// - Parameter isOld: whether it lacks the version of the interface that is asked for.
        func addRuntime(providers: [String], isOld: Bool = false) throws {
            let names = providers.map { "\"\($0)\"" }.joined(separator: ", ")
            try add(
                "libonnxruntime.so.1",
                """
                static void *ok() { return 0; }
                static char *names[] = {\(names)};
                static void *providers(char ***list, int *count) {
                    *list = names, *count = \(providers.count);
                    return 0;
                }
                static void *table[400];
                static void *editor() { return table; }
                static void **get_api(unsigned version) {
                    for (int i = 0; i < 400; i++) table[i] = ok;
                    table[125] = providers, table[291] = editor;
                    return \(isOld ? "0" : "table");
                }
                static const char *get_version() { return "\(isOld ? "1.2.3" : "1.26.0")"; }
                static void *base[] = {get_api, get_version};
                void *OrtGetApiBase() { return base; }
                """)
        }

        /// The error of a command that asks for a GPU.
        func error(_ device: String = "cuda") throws -> String {
            let result = try Tool.run(
                [
                    "generate", "--device", device, "--weights", "demo", "--image", "missing.png", "--output",
                    workspace.folder + "/out.mp4",
                ],
                environment: [
                    "I2VBENCH_ONNXRUNTIME": workspace.folder, "LD_LIBRARY_PATH": workspace.folder,
                ])
            #expect(result.status == 69 && result.output.isEmpty, "\(result.status) \(result.errors)")
            return result.errors
        }
    }

    private static let installation =
        "pip install --target ~/.local/share/i2vbench/onnxruntime --only-binary :all: --python-version 3.12 "
        + "'onnxruntime-gpu[cuda,cudnn]'"

    @Test func everythingThatAGPUNeedsIsNamed() throws {
        let libraries = Libraries()
        try libraries.addProvider()
        try libraries.hideInstalled()
        #expect(try libraries.error().contains("I2VBENCH_ONNXRUNTIME: expected ONNX Runtime's library"))
        try libraries.addRuntime(providers: ["CPUExecutionProvider"], isOld: true)
        #expect(try libraries.error().contains("version 1.2.3 is too old"))
        try libraries.addRuntime(providers: ["CPUExecutionProvider"])
        var error = try libraries.error()
        #expect(error.contains("was built for processors only") && error.contains(Self.installation))
        try libraries.addRuntime(providers: ["CUDAExecutionProvider", "CPUExecutionProvider"])
        #expect(try libraries.error().contains("This machine has no NVIDIA driver"))
        try libraries.add(
            "libcuda.so.1",
            """
            int cuInit(unsigned flags) { return 0; }
            int cuDeviceGetCount(int *count) { return *count = 1, 0; }
            """)
        for name in Libraries.toolkit {
            error = try libraries.error()
            #expect(error.contains("The GPU needs \(name)") && error.contains(Self.installation), "\(error)")
            try libraries.add(name)
        }
        #expect(try libraries.error("cuda:3").contains("cuda:3: this machine has 1 NVIDIA GPU"))
    }

    @Test func theNewestLibraryOfAFolderIsOpened() throws {
        let libraries = Libraries()
        for version in ["1.9.0", "1.26.0"] { try libraries.add("libonnxruntime.so.\(version)") }
        #expect(try libraries.error().contains("libonnxruntime.so.1.26.0"))
    }

    @Test(arguments: [
        (89, 13000, "'onnxruntime-gpu[cuda,cudnn]', or"), (89, 12040, "==1.26.0', or"),
        (100, 13000, "==1.26.0', or"),
        (70, 13000, "==1.26.0' 'nvidia-cudnn-cu12<9.11', or"),
    ])
    func theInstallationFitsTheGPU(capability: Int, driver: Int, advice: String) throws {
        let libraries = Libraries()
        try libraries.add(
            "libcuda.so.1",
            """
            int cuInit(unsigned flags) { return 0; }
            int cuDeviceGetCount(int *count) { return *count = 1, 0; }
            int cuDeviceGet(int *device, int index) { return *device = index, 0; }
            int cuDriverGetVersion(int *version) { return *version = \(driver), 0; }
            int cuDeviceGetAttribute(int *value, int name) { return *value = name == 75 ? \(capability / 10) : \(capability % 10), 0; }
            """)
        let folder = libraries.workspace.folder
        let result = try Tool.run(
            ["sweep", "demo", "--device", "cuda", "--out", folder + "/out"],
            environment: ["I2VBENCH_ONNXRUNTIME": "", "HOME": folder, "LD_LIBRARY_PATH": folder])
        #expect(result.errors.contains(advice), "\(result.errors)")
    }

    @Test(.enabled(if: dlopen("libonnxruntime.so.1", RTLD_LAZY) == nil, "ONNX Runtime is installed here"))
    func withoutALibraryTheDoctorSaysHowToGetIt() throws {
        let workspace = try Workspace()
        let result = try Tool.run(
            ["doctor"], environment: ["I2VBENCH_ONNXRUNTIME": "", "HOME": workspace.folder])
        let line = result.output.split(separator: "\n").first { $0.hasPrefix("GPU") } ?? ""
        #expect(
            result.status == 0 && line.contains("none (GPUs need ONNX Runtime")
                && line.contains("pip install"))
    }

    /// A login node plans for the GPUs of others.
    @Test(.enabled(if: dlopen("libcuda.so.1", RTLD_LAZY) == nil, "this machine has a GPU"))
    func plansForAnotherMachineHaveNoTimes() throws {
        let workspace = try Workspace()
        try workspace.write("test_sets: demo\nmodels: consisti2v\n", to: "plan.yaml")
        for command in [
            ["sweep", "demo", "--device", "cuda"],
            ["sweep", workspace.path("plan.yaml"), "--device", "cuda"],
        ] {
            let plan = try Tool.run(command + ["--dry-run"])
            #expect(plan.status == 0 && plan.output.contains("time       unknown"), "\(plan.errors)")
        }
    }

    @Test func precisionsAndNamesAreChecked() throws {
        let half = try Tool.run(["sweep", "demo", "--limit", "1", "--precision", "fp16", "--dry-run"])
        #expect(half.status == 1 && half.errors.contains("precision fp16 is not available on cpu"))
        let unknown = try Tool.run(["score", "x.mp4", "--device", "gpu"])
        #expect(unknown.status == 64 && unknown.errors.contains("cuda"))
        let workspace = try Workspace()
        let plan = workspace.folder + "/plan.yaml"
        try "test_sets: demo\nmodels: consisti2v\ndevice: gpu\n".write(
            toFile: plan, atomically: true, encoding: .utf8)
        let result = try Tool.run(["sweep", plan, "--dry-run"])
        #expect(result.status == 65)
        #expect(
            result.errors.contains("\(plan):3: device: unknown device “gpu”; expected cpu, cuda or cuda:N."))
    }
}
