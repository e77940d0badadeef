/// Features of one video, image or prompt.
package struct FeatureRecord: Sendable, Hashable {
    /// What the features describe.
    package enum Kind: String, Sendable, Codable { case frames, firstFrame = "first_frame", prompt }

    /// Identifies a feature. The same address always has the same values.
    package struct Address: Sendable, Hashable {
        /// Hash of the extractor, including its weights.
        package var extractor: String
        /// Id of the preprocessing.
        package var preprocessing: String
        package var kind: Kind
        /// SHA-256 of the video file, the image or the prompt's UTF-8 bytes.
        package var content: String

        package init(extractor: String, preprocessing: String, kind: Kind, content: String) {
            self.extractor = extractor
            self.preprocessing = preprocessing
            self.kind = kind
            self.content = content
        }
    }

    package var address: Address
    /// `rows * columns` elements in row-major order.
    package var elements: [Float]
    package var rows: Int
    package var columns: Int
    /// The program version and kernels that computed it; nil if unknown.
    package var engine: EngineRecord?

    package init(
        address: Address, elements: [Float], rows: Int, columns: Int, engine: EngineRecord? = nil
    ) {
        self.engine = engine
        precondition(elements.count == rows * columns, "\(elements.count) elements for \(rows)x\(columns)")
        self.address = address
        self.elements = elements
        self.rows = rows
        self.columns = columns
    }
}

/// A network, with its weights and all settings that affect its features.
package struct ExtractorRecord: Sendable, Hashable, Codable {
    /// SHA-256 over name, version, weights and arithmetic.
    package var hash: String
    package var name: String
    package var version: Int
    package var weightsName: String
    /// SHA-256 of the weights.
    package var weightsHash: String
    /// Origin of the weights.
    package var provenance: String
    /// Precision of the matrix products, and other settings that change the last digits.
    package var arithmetic: String

    package init(
        hash: String, name: String, version: Int, weightsName: String, weightsHash: String,
        provenance: String, arithmetic: String
    ) {
        self.hash = hash
        self.name = name
        self.version = version
        self.weightsName = weightsName
        self.weightsHash = weightsHash
        self.provenance = provenance
        self.arithmetic = arithmetic
    }
}
