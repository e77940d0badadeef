import Files
import Hashing
import Records

// A program may need its checkpoint even to describe itself. To keep the results of a deleted one, its description is cached.
extension ProgramRecord {
    func cacheDescription(of worker: Worker) throws {
        guard !worker.optionFiles.paths.isEmpty else { return }
        _ = try FileDigests.current.fact(stamp(for: worker.program)) { worker.description }
    }

    /// nil unless an option of the program names a path of this record that no longer exists.
    func cachedDescription(of program: WorkerProgram) -> WorkerDescription? {
        struct NotCached: Error {}
        let deleted = files.filter { $0.isValueOfOption && PathKind(at: $0.fullPath) == nil }.map(\.fullPath)
        guard program.given.values.contains(where: { deleted.contains(OptionFiles.full($0.text)) }) else {
            return nil
        }
        return try? FileDigests.current.fact(stamp(for: program)) { () -> WorkerDescription in
            throw NotCached()
        }
    }

    /// A description may depend on the options. They count as written, because it decides their types.
    private func stamp(for program: WorkerProgram) -> FileStamp {
        let options = program.given.map { name, value in "\(name)=\(program.spellings[name] ?? value.text)" }
        let variant = SHA256.hex(of: ([key] + options.sorted()).joined(separator: "\n").utf8)
        return FileStamp(path: "\(program.path)?description \(variant)", text: "of \(program.sha256)")
    }
}
