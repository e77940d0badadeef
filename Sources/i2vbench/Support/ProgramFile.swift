import Foundation

/// Finds the file of the running `i2vbench`.
enum ProgramFile {
    /// Returns the path with which to start this program again.
    ///
    /// A packed program runs through the loader that was packed with it (`Packaging/launcher.c`). The loader is then the
    /// running executable, and the launcher gives its own path in place of the program's name.
    static func path() throws -> String {
        let running = try executable()
        let isLoader = running.split(separator: "/").last?.hasPrefix("ld-linux") == true
        return isLoader ? CommandLine.arguments[0] : running
    }

    static func folder() throws -> URL { URL(fileURLWithPath: try executable()).deletingLastPathComponent() }

    private static func executable() throws -> String {
        try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
    }
}
