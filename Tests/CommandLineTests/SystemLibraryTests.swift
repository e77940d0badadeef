import Foundation
import Store
import TestSupport
import Testing

/// A preloaded library makes those of this machine look like other versions and builds.
@Suite("System libraries", .serialized, .slow)
struct SystemLibraryTests {
    private let fixture: SweepFixture

    init() throws {
        fixture = try SweepFixture(
            """
            test_sets: [\(TinyInputs.testSet(limit: 2))]
            weights: demo
            models: still
            metrics: [temporal_flickering]
            options: { frames: 4 }
            """)
    }

    /// The environment in which the definitions of some C code replace those of the libraries.
    private func preloading(_ code: String) throws -> [String: String] {
        try fixture.workspace.write(code, to: "other.c")
        let compiled = try ChildProcess.run([
            "/usr/bin/env", "clang", "-shared", "-fPIC", "-w", "-o", fixture.path("libother.so"),
            fixture.path("other.c"),
        ])
        try #require(compiled.status == 0, "\(compiled.errors)")
        // LD_PRELOAD cannot hold a path with a space.
        let folders = [fixture.workspace.folder, ProcessInfo.processInfo.environment["LD_LIBRARY_PATH"]]
        return [
            "LD_PRELOAD": "libother.so", "LD_LIBRARY_PATH": folders.compactMap(\.self).joined(separator: ":"),
        ]
    }

    private var sweep: [String] { ["sweep", fixture.plan, "--out", fixture.path("out")] }

    @Test func anOldSQLiteIsNamed() throws {
        #expect(try Tool.run(sweep).status == 0)
        let old = try preloading(#"const char *sqlite3_libversion(void) { return "3.34.1"; }"#)
        for command in [["doctor"], ["show", fixture.path("out")], sweep, sweep + ["--dry-run"]] {
            let result = try Tool.run(command, environment: old)
            #expect(result.status == 1)
            #expect((result.output + result.errors).contains("Use SQLite 3.37 or newer"), "\(command)")
        }
    }

    @Test(.withReports) func aMissingEncoderIsNamedBeforeTheFirstVideo() throws {
        // FFmpeg finds its encoders by comparing names.
        let free = try preloading(
            """
            int strncmp(const char *, const char *, unsigned long);
            int strcmp(const char *a, const char *b) { return strncmp(a, "libx264", 8) ? strncmp(a, b, 1L << 40) : 1; }
            """)
        for command in [["doctor"], sweep, sweep + ["--dry-run"]] {
            let result = try Tool.run(command, environment: free)
            #expect(result.status == 1)
            #expect((result.output + result.errors).contains("no libx264 encoder. Generate with --lossless"))
        }
        #expect(!FileManager.default.fileExists(atPath: fixture.path("out")))
        #expect(try Tool.run(sweep).status == 0)
        #expect(try Tool.run(sweep, environment: free).status == 0)
        let plan = try String(contentsOfFile: fixture.plan, encoding: .utf8)
        try fixture.workspace.write(plan + "\nlossless: true\n", to: "plan.yaml")
        let lossless = try Tool.run(sweep, environment: free)
        #expect(lossless.status == 0, "\(lossless.errors)")
    }

    @Test func mergeAndReproduceNameTheLibrariesThatDiffer() throws {
        let other = try preloading(#"const char fftwf_version[] = "fftw-0.1";"#)
        let shards = [fixture.path("first"), fixture.path("second")]
        #expect(try fixture.shard(1, of: 2, "first").status == 0)
        let second = try Tool.run(
            ["sweep", fixture.plan, "--shard", "2/2", "--out", shards[1]], environment: other)
        #expect(second.status == 0)
        let merged = try Tool.run(["merge", fixture.plan] + shards + ["--out", fixture.path("out")])
        #expect(merged.status == 0)
        #expect(merged.errors.contains("scores: FFTW 0.1 (shard 2) and 3."), "\(merged.errors)")
        #expect(!merged.errors.contains("OpenBLAS"))
        #expect(
            try Tool.run(["reproduce", fixture.path("out")]).errors.contains("FFTW 0.1 (the experiment)"))
    }

    @Test func versionsAreRecordedOutsideTheKeys() throws {
        #expect(try Tool.run(sweep).status == 0)
        let other = try preloading(#"const char fftwf_version[] = "fftw-0.1";"#)
        #expect(try Tool.run(sweep, environment: other).status == 0)
        let runs = try Store(path: fixture.path("out/store.sqlite"), access: .readOnly).runs()
        try #require(runs.count == 1)
        for library in ["ffmpeg", "x264", "fftw", "openblas"] {
            #expect(try runs[0].machine.contains(Regex(#""\#(library)":\["n?\d"#)), "\(runs[0].machine)")
        }
        #expect(try !Tool.run(["reproduce", fixture.path("out")]).errors.contains("libraries differ"))
    }
}
