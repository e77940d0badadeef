import Foundation
import Hashing
import Testing

/// Stores keep the paths of stamps, so a short way to them must lead where the long one does.
@Test(arguments: [
    "a.mp4", "a/é b.mp4", "./a", "a/../b", "a//b", "a/", "a/.hidden", ".", "/", "/no/such", "/no/./such",
])
func stampsHaveStandardPaths(path: String) {
    #expect(FileStamp.current(path).path == URL(fileURLWithPath: path).standardizedFileURL.path)
}
