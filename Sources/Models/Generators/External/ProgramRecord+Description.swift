import Files
import Hashing
import Records

// A program may need its checkpoint even to describe itself. To keep the results of a deleted one, its description is cached.
extension ProgramRecord {
    func cacheDescription(of worker: Worker) throws {
        _ = try FileDigests.current.fact(stamp(for: worker.program)) { worker.description }
    }

    /// nil unless the program has the options of this record, and a file that it has read no longer exists.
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

    /// A description may depend on the options. They count as written, because it decides their types.
    private func stamp(for program: WorkerProgram) -> FileStamp {
        let withoutPaths = program.given.filter { values(ofOption: $0.key).isEmpty }
        let options = withoutPaths.map { name, value in "\(name)=\(program.spellings[name] ?? value.text)" }
        let variant = SHA256.hex(of: ([key] + options.sorted()).joined(separator: "\n").utf8)
        return FileStamp(path: "\(program.path)?description \(variant)", text: "of \(program.sha256)")
    }
}
