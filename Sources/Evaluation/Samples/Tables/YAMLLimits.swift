private import CYaml

/// Rejects YAML that is nested too deeply, or whose aliases let a small file stand for a huge document.
///
/// Reads one event at a time, so that memory does not grow with what the file would become.
struct YAMLLimits {
    /// The size and depth of a node after all aliases in it are expanded.
    private struct Extent {
        /// Bytes of text, and `nodeBytes` for each node.
        var size = YAMLLimits.nodeBytes
        var depth = 0
    }

    private struct Collection {
        var anchor: String?
        var extent = Extent(depth: 1)
    }

    private static let depthLimit = 64
    private static let nodeBytes = 64
    /// The most bytes that all aliases of a file may add, which is about 250,000 short values.
    private static let expansionLimit = 16 << 20

    private let file: String
    private var openCollections: [Collection] = []
    private var anchored: [String: Extent] = [:]
    /// The lines of texts with an anchor that no alias has used yet.
    private var unusedAnchors: [String: Int] = [:]
    private var expansion = 0

    /// Errors of syntax are left for the parser that composes the document.
    ///
    /// - Throws: `TestSetError.syntax`.
    static func check(_ text: String, file: String) throws {
        var limits = YAMLLimits(file: file)
        var parser = yaml_parser_t()
        yaml_parser_initialize(&parser)
        defer { yaml_parser_delete(&parser) }
        var text = text
        try text.withUTF8 { bytes in
            yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING)
            yaml_parser_set_input_string(&parser, bytes.baseAddress, bytes.count)
            var event = yaml_event_t()
            while yaml_parser_parse(&parser, &event) == 1, event.type != YAML_STREAM_END_EVENT {
                defer { yaml_event_delete(&event) }
                try limits.read(event)
            }
            // The scanner reads ahead, and may reach its own limit before the first event.
            if parser.problem.map({ String(cString: $0).contains("nesting level") }) == true {
                throw limits.tooDeep(at: Int(parser.mark.line) + 1)
            }
        }
    }

    private mutating func read(_ event: yaml_event_t) throws {
        let line = Int(event.start_mark.line) + 1
        func name(_ anchor: UnsafeMutablePointer<yaml_char_t>?) -> String? {
            anchor.map { String(cString: $0) }
        }
        switch event.type {
        case YAML_SCALAR_EVENT:
            let anchor = name(event.data.scalar.anchor)
            if let anchor { unusedAnchors[anchor] = line }
            add(Extent(size: Self.nodeBytes + event.data.scalar.length), as: anchor)
        case YAML_SEQUENCE_START_EVENT:
            openCollections.append(Collection(anchor: name(event.data.sequence_start.anchor)))
        case YAML_MAPPING_START_EVENT:
            openCollections.append(Collection(anchor: name(event.data.mapping_start.anchor)))
        case YAML_SEQUENCE_END_EVENT, YAML_MAPPING_END_EVENT:
            let closed = openCollections.removeLast()
            add(closed.extent, as: closed.anchor)
        case YAML_ALIAS_EVENT: try expand(name(event.data.alias.anchor) ?? "", at: line)
        case YAML_DOCUMENT_END_EVENT:
            // The first word of a prompt such as `&more waves` would vanish.
            guard let (anchor, line) = unusedAnchors.min(by: { $0.value < $1.value }) else { break }
            throw error("no alias uses the anchor &\(anchor); quote a text that begins with &", at: line)
        default: break
        }
        guard openCollections.count + (openCollections.last?.extent.depth ?? 1) - 1 <= Self.depthLimit else {
            throw tooDeep(at: line)
        }
    }

    private mutating func expand(_ anchor: String, at line: Int) throws {
        guard let extent = anchored[anchor] else {
            throw error(
                "the alias *\(anchor) has no anchor before it; quote a text that begins with *", at: line)
        }
        unusedAnchors[anchor] = nil
        expansion += extent.size
        guard expansion <= Self.expansionLimit else {
            throw error(
                "the YAML aliases (*name) expand to more than \(Self.expansionLimit >> 20) MB; write the values out",
                at: line)
        }
        add(extent, as: nil)
    }

    private mutating func add(_ extent: Extent, as anchor: String?) {
        if let anchor { anchored[anchor] = extent }
        guard let last = openCollections.indices.last else { return }
        openCollections[last].extent.size += extent.size
        openCollections[last].extent.depth = max(openCollections[last].extent.depth, extent.depth + 1)
    }

    private func tooDeep(at line: Int) -> TestSetError {
        error("nested deeper than \(Self.depthLimit) levels", at: line)
    }

    private func error(_ reason: String, at line: Int) -> TestSetError {
        .syntax(file: file, line: line, reason: reason)
    }
}
