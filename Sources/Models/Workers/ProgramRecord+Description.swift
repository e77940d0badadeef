import Files
import Hashing
import Records

// Caches a program's description. A program may need its checkpoint even to describe itself, and its results should stay usable
// after the checkpoint is deleted.
extension ProgramRecord {
    func cacheDescription(of worker: Worker) throws {
        _ = try FileDigests.current.fact(stamp(for: worker.program)) { worker.description }
    }

    /// Returns the cached description, or nil unless the program has this record's options and a file that it read no longer
    /// exists.
    func cachedDescription(of program: WorkerProgram) -> WorkerDescription? {
        struct NotCached: Error {}
        let hasSamePaths = program.given.allSatisfy { name, value in
            values(ofOption: name).allSatisfy {
                $0.fullPath == OptionFiles.full(value.text) || $0.wasNamed(by: value.text)
            }
        }
        let data = inputs.filter { !$0.isAbsent && !$0.isCode && !$0.isRemote && !$0.isVariable }
        guard hasSamePaths, data.contains(where: { PathKind(at: $0.fullPath) == nil }) else { return nil }
        return try? FileDigests.current.fact(stamp(for: program)) { () -> WorkerDescription in
            throw NotCached()
        }
    }

    /// Returns the cache key. It includes the options, on which a description may depend, as written, since the description
    /// decides their types.
    private func stamp(for program: WorkerProgram) -> FileStamp {
        let withoutPaths = program.given.filter { values(ofOption: $0.key).isEmpty }
        let options = withoutPaths.map { name, value in "\(name)=\(program.spellings[name] ?? value.text)" }
        let variant = SHA256.hex(of: ([key] + options.sorted()).joined(separator: "\n").utf8)
        return FileStamp(path: "\(program.path)?description \(variant)", text: "of \(program.sha256)")
    }
}
