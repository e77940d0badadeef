import Benchmarks
import Foundation
import I2VBenchKit

/// A folder with a plan file and what it names; removed with the value.
final class PlanFolder {
    let folder: String

    init() throws {
        folder = NSTemporaryDirectory() + "i2vbench plan " + UUID().uuidString
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    var file: String { folder + "/plan.yaml" }

    /// Reads `text` as a plan.
    func read(_ text: String) throws -> Plan {
        try text.write(toFile: file, atomically: true, encoding: .utf8)
        return try PlanSource(file).read(testSetRegistry: TestSetRegistry())
    }

    /// What is wrong with `text`, as `line: what`.
    func problems(_ text: String) throws -> [String] {
        do {
            _ = try read(text)
            return []
        } catch RunnerError.plan(let found, let problems) {
            precondition(found == file, "problems name the plan's file, found \(found)")
            return problems.map { "\($0.line): \($0.text)" }
        }
    }

    /// A variant as `i2vbench import` describes one, without videos.
    func variant(_ name: String, testSet: String, protocol comparison: String? = nil) throws {
        let rule = comparison.map { #","protocol":"\#($0)""# } ?? ""
        let text =
            #"{"format":"i2vbench-system/1","name":"\#(name)","suite":"\#(testSet)","suite_hash":"ab"\#(rule),"videos":[]}"#
        try text.write(toFile: "\(folder)/\(name).json", atomically: true, encoding: .utf8)
    }
}
