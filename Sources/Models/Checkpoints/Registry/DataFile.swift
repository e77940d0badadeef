import Files
import Foundation
import Hashing
import Tensor

/// A published text file that a metric reads, such as a table or a list of classes. It is downloaded, found, verified and
/// recorded like the weights of a network.
package struct DataFile: WeightSource {
    package let identity: WeightIdentity
    /// The file's contents. They are nil with demo and random weights, for which the metric uses a stand-in.
    package let text: String?
    /// The path that error messages name.
    package let path: String

    /// The largest file that is read. The published ones have a few kilobytes.
    private static let largestSize = 16 << 20

    init(_ official: OfficialFile, at path: String) throws {
        guard let size = FileStamp(path: path)?.size, size <= Self.largestSize,
            let bytes = FileManager.default.contents(atPath: path)
        else { throw CheckpointError.unreadable(file: path, reason: "expected a small text file") }
        let digest = SHA256.hex(of: bytes)
        identity = WeightIdentity(
            provenance: official.sha256 == digest ? .official : .custom, name: official.location,
            sha256: digest)
        text = String(decoding: bytes, as: UTF8.self)
        self.path = path
    }

    init(standingInFor official: OfficialFile, _ provenance: Provenance) {
        path = "stand-in for \(official.location)"
        identity = WeightIdentity(provenance: provenance, name: path, sha256: SHA256.hex(of: path.utf8))
        text = nil
    }

    /// The error for a line that its reader cannot use.
    package func malformed(expected: String, found line: some StringProtocol) -> CheckpointError {
        .malformed(
            file: path, expected: expected, found: "“\(line.prefix(60))”",
            advice: "Delete the file; the official one is then downloaded.")
    }

    package var names: Set<String>? { [] }

    package func shape(of name: String) -> [Int]? { nil }

    package func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        throw CheckpointError.missingTensor(file: path, name: name, present: [])
    }
}

extension WeightLocator {
    /// - Parameter choice: one source, not a list.
    func dataFile(_ official: OfficialFile, _ choice: WeightChoice) throws -> DataFile {
        switch choice {
        case .demo: return DataFile(standingInFor: official, .demo)
        case .synthetic: return DataFile(standingInFor: official, .synthetic)
        case .path(let path):
            // A folder of trained weights need not hold the tables, which do not depend on them.
            if let own = Self.dataFile(official, at: path) { return try DataFile(official, at: own) }
        case .official, .small, .list: break
        }
        return try DataFile(official, at: try requiredFile(official).path)
    }

    /// The path of a data file that the user gave, itself or in a folder; nil if it is not there.
    static func dataFile(_ official: OfficialFile, at path: String) -> String? {
        let file =
            (path as NSString).lastPathComponent == official.location ? path : "\(path)/\(official.location)"
        FileDigests.current.see(file)
        return PathKind(at: file) == .file ? file : nil
    }
}

extension OfficialFile {
    /// Whether this is a text file that is read by itself; see ``DataFile``.
    package var isData: Bool { Self.vbenchFiles.contains { $0.id == id } }

    /// VBench's 946 prompts with their dimensions and labels.
    package static let vbenchPrompts = vbenchFile(
        "vbench_prompts", "vbench/VBench_full_info.json", isReadByMetrics: false, size: 228_118,
        sha256: "5dd2de80ee43cda750b2b72ea7023657c0b90d3702041c7e4608c65dbe50dccd")

    static let vbenchFiles = [
        vbenchPrompts,
        vbenchFile(
            "vbench_subject_table", "vbench2_beta_long/configs/subject_mapping_table.yaml", size: 2373,
            sha256: "ad6c730b772577d573594ce1ace40e7a70c29ed6b026325589697061cdb86269"),
        vbenchFile(
            "vbench_background_table", "vbench2_beta_long/configs/background_mapping_table.yaml", size: 2380,
            sha256: "47cc19bd7f22907e7c6515f0181d2c032187842d5d1686a238d0341ac2e5a440"),
        vbenchFile(
            "umt_classes", "vbench/third_party/umt/kinetics_400_categories.txt", size: 7446,
            sha256: "903552632974b59d4d1beda96f7bb2829602bfeca1b3fdd5eb4bec3c5a12c1df"),
    ]

    private static func vbenchFile(
        _ id: String, _ path: String, isReadByMetrics: Bool = true, size: Int, sha256: String
    ) -> OfficialFile {
        let commit = "45e79ec14e69a2187202c675d2dbce1a71843d53"
        return OfficialFile(
            id: id, networks: isReadByMetrics ? [id] : [], location: (path as NSString).lastPathComponent,
            origin: .web("https://raw.githubusercontent.com/Vchitect/VBench/\(commit)/\(path)"),
            release: commit, licence: "Apache-2.0", size: size, sha256: sha256,
            citation: "Huang et al. 2024, VBench: Comprehensive Benchmark Suite for Video Generative Models")
    }
}
