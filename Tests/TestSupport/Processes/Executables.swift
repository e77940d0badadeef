import Foundation

/// Makes a file that a test has written executable.
///
/// While a test writes a file, a child that another test starts can inherit its descriptor, and Linux does not execute a file
/// that is open for writing. So a separate process replaces it with a copy.
package func makeExecutable(_ path: String) throws {
    let script = #"install -m 755 "$0" "$0.new" && mv "$0.new" "$0""#
    let result = try ChildProcess.run(["/bin/sh", "-c", script, path])
    guard result.status == 0 else {
        throw CocoaError(.fileWriteUnknown, userInfo: [NSLocalizedDescriptionKey: result.errors])
    }
}
