/// Computes paths relative to a folder.
package enum RelativePath {
    /// Returns `../videos/a.mp4` for `/run/videos/a.mp4` from `/run/report`, or the path itself if they have no folder in
    /// common.
    package static func text(to path: String, from folder: String) -> String {
        let target = components(path)
        let base = components(folder)
        let common = zip(target, base).prefix { $0 == $1 }.count
        guard common > 0 else { return path }
        return (Array(repeating: "..", count: base.count - common) + target[common...]).joined(separator: "/")
    }

    /// Returns where a file is if it has moved together with a folder. If `/old/project/runs` is now `/new/project/runs`,
    /// then `/old/project/data/a.mp4` gives `/new/project/data/a.mp4`. Returns nil if the two paths had no folder in common,
    /// or if `current` is not deep enough.
    package static func moved(_ path: String, with former: String, to current: String) -> String? {
        let target = components(path)
        let base = components(former)
        let now = components(current)
        let common = zip(target, base).prefix { $0 == $1 }.count
        guard common > 0, base.count - common < now.count else { return nil }
        return "/" + (now.dropLast(base.count - common) + target[common...]).joined(separator: "/")
    }

    private static func components(_ path: String) -> [String] { path.split(separator: "/").map(String.init) }
}
