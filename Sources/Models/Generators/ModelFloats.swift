import Media
import Records
import Synchronization
import Workers

/// The one range in which the floats of a custom model are read. For any thread.
///
/// A single video cannot tell it: a bright one in −1…1 looks like one in 0…1. Without a declaration, 0…1 is assumed until a
/// video proves −1…1. The videos before that were misread, and have to be generated again.
package final class ModelFloats: Sendable {
    struct Reading {
        var range: FloatRange
        var assumption: GeneratedVideo.Assumption?
    }

    private let model: String
    private let declared: FloatRange?
    /// Keeps the range for later commands.
    private let code: ProgramCode
    private let deciding = Mutex(())

    init(of model: String, declared: FloatRange?, code: ProgramCode) {
        self.model = model
        self.declared = declared
        self.code = code
    }

    /// - Throws: `WorkerError.unusable`.
    static func declaredRange(of worker: Worker) throws -> FloatRange? {
        guard let ends = worker.description.valueRange else { return nil }
        guard let range = FloatRange.allCases.first(where: { $0.ends == ends }) else {
            throw WorkerError.unusable(
                path: worker.program.path, expected: "a value_range of (0, 1), (-1, 1) or (0, 255)",
                found: "\(ends)",
                advice: "Scale the frames to one of these.")
        }
        return range
    }

    /// Whether a video with these traits was read in another range than the model is now known to have.
    package func hasMisread(_ traits: [FileTrait]) -> Bool {
        code.floatRange == .signed && traits.contains(FloatRange.unit.trait)
    }

    /// - Throws: `WorkerError.wrongVideo` if the values do not fit the model's range.
    func range(of values: FloatValues) throws -> Reading {
        guard values.isFinite else { throw wrong("finite values", "some that are infinite or not a number") }
        if let declared {
            guard values.fit(declared) else {
                throw wrong("floats within its value_range \(declared.text)", "values \(values.text)")
            }
            code.floatRange = declared
            return Reading(range: declared)
        }

        let range = try deciding.withLock { _ in
            let range = try assumedRange(for: values, known: code.floatRange)
            if !values.areZero { code.floatRange = range }
            return range
        }
        let warning =
            "\(model) returns floats without a value_range, so they are read as \(range.text); "
            + "state it in its description, as in value_range=(-1, 1)"
        return Reading(range: range, assumption: .init(trait: range.trait, warning: warning))
    }

    private func assumedRange(for values: FloatValues, known: FloatRange?) throws -> FloatRange {
        let needed = values.narrowestRange
        switch (known, needed) {
        case (.signed?, _) where values.fit(.signed): return .signed
        case (let known?, _) where values.areZero || known == needed: return known
        case (nil, let needed?): return needed
        case (.unit?, .signed?): return .signed
        default:
            let expected =
                known.map { "floats in \($0.text) like its other videos" } ?? "floats in 0…1, −1…1 or 0…255"
            throw wrong(expected, "values \(values.text). Return decoded frames, and state their value_range")
        }
    }

    private func wrong(_ expected: String, _ found: String) -> WorkerError {
        .wrongVideo(worker: model, expected: expected, found: found)
    }
}

extension FloatRange {
    fileprivate var text: String {
        switch self {
        case .unit: "0…1"
        case .signed: "−1…1"
        case .bytes: "0…255"
        }
    }
}
