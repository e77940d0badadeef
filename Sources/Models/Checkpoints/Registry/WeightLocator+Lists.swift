import Files
import Foundation
import Hashing

/// Decides which source of a list such as `trained/,official,demo` supplies a network.
///
/// A *source* is one entry of that list. A generator consists of several networks, of which the *main* one is its U-Net. If
/// `trained/` has only a U-Net, the list above takes that from the folder, and the VAE and the text encoder from the official
/// weights.
extension WeightLocator {
    /// The source of each network in a group that runs together, such as the parts of a generator.
    ///
    /// Each network comes from the first source that has it. Demo networks are smaller than all others, so `demo`
    /// supplies a whole group or none of it, and never displaces a main network that the user gave by path.
    /// A network that no source has is assigned the source whose error explains best what is missing.
    ///
    /// - Parameter networks: the main network first.
    /// - Throws: `CheckpointError` for a list with a source that cannot supply anything.
    package func sources(of networks: [String], in choice: WeightChoice) throws -> [WeightChoice] {
        guard case .list = choice, let main = networks.first else {
            return networks.map { _ in choice.sources.first ?? choice }
        }
        try validate(choice)
        let listed = choice.sources
        var chosen: [String: WeightChoice] = [:]
        for source in listed {
            let missing = networks.filter { chosen[$0] == nil }
            if missing.isEmpty { break }
            guard source == .demo else {
                for network in missing where try has(network, in: source) { chosen[network] = source }
                continue
            }
            if case .path? = chosen[main] { continue }
            // As the last source, `demo` fills its gaps with small synthetic networks, as it does on its own.
            if try source == listed.last || has(main, in: .demo) { return networks.map { _ in .demo } }
        }
        let fallback = choice.includesOfficial ? .official : listed.last { $0 != .demo } ?? .demo
        return networks.map { chosen[$0] ?? fallback }
    }

    /// Checks that every path in a list of a generator's weights supplies something. It does not matter what is downloaded.
    ///
    /// - Parameters:
    ///   - networks: the main network first.
    ///   - ofMetrics: the weights of the metrics. Their sources need not have anything for the generator.
    /// - Returns: warnings about sources that may be meant as a fallback.
    /// - Throws: `CheckpointError.malformed` for the others.
    package func checkUse(of choice: WeightChoice, for networks: [String], ofMetrics: WeightChoice? = nil)
        throws
        -> [String]
    {
        guard case .list = choice, let main = networks.first else { return [] }
        try validate(choice)
        var suppliers: [String: WeightChoice] = [:]
        var warnings: [String] = []
        for source in choice.sources {
            let networksInSource = try networks.filter { network in
                try source == .official
                    ? (try? OfficialFile.file(for: network)) != nil : has(network, in: source)
            }
            let earlierSources = networksInSource.compactMap { suppliers[$0] }
            for network in networksInSource where suppliers[network] == nil { suppliers[network] = source }
            let suppliesNothingNew = earlierSources.count == networksInSource.count
            guard case .path(let path) = source, suppliesNothingNew else { continue }
            guard let first = earlierSources.first else {
                if ofMetrics?.sources.contains(source) == true { continue }
                throw CheckpointError.malformed(
                    file: "weights \(choice)", expected: "a network of the model in \(path)",
                    found: "none", advice: "Correct the path, or remove it from the list.")
            }
            // A complete model may be meant as a fallback. A partial one with the main network is in the wrong order.
            let isCompleteModel = networksInSource.count == networks.count
            guard !networksInSource.contains(main) || isCompleteModel else {
                throw CheckpointError.malformed(
                    file: "weights \(choice)", expected: "every source to supply a network",
                    found: "that \(path) supplies nothing, because \(first) comes first",
                    advice: "Put the checkpoint before the model that supplies the rest.")
            }
            warnings.append(
                "the weights \(path) supply nothing that \(first) has, which comes first in the list")
        }
        return warnings
    }

    /// The file of a network in a source that is a path; nil if it has none.
    package func file(of network: String, in source: WeightChoice) throws -> String? {
        guard case .path(let path) = source, try has(network, in: source) else { return nil }
        return try candidate(for: network, official: try? OfficialFile.file(for: network), at: path)
    }

    /// Whether `file` would be used if it were on this machine: the choice includes the official weights, and no
    /// source before them has the file's networks.
    package func wouldUse(_ file: OfficialFile, for choice: WeightChoice) -> Bool {
        guard choice.includesOfficial else { return false }
        let earlierSources = choice.sources.prefix { $0 != .official }
        // A configuration file is needed as long as any weights of its model are.
        let model = OfficialFile.all.filter { $0.collection != nil && $0.collection == file.collection }
        let networks = file.networks.isEmpty ? model.flatMap(\.networks) : file.networks
        return networks.isEmpty
            || networks.contains { network in
                !earlierSources.contains { (try? has(network, in: $0)) == true }
            }
    }

    /// Whether any source of a choice other than the official weights has a network.
    package func hasAlternative(for network: String, in choice: WeightChoice) -> Bool {
        choice.sources.contains { $0 != .official && (try? has(network, in: $0)) == true }
    }

    /// Rejects sources that would otherwise be passed over without a word, such as a misspelt folder.
    private func validate(_ choice: WeightChoice) throws {
        func error(_ expected: String, found: String, advice: String) -> CheckpointError {
            .malformed(file: "weights \(choice)", expected: expected, found: found, advice: advice)
        }
        let listed = choice.sources
        guard !listed.isEmpty, !listed.contains(.path("")) else {
            throw error(
                "official, small, demo, synthetic or a path between commas", found: "an empty entry",
                advice: "Remove the extra comma.")
        }
        for (index, source) in listed.enumerated() {
            switch source {
            case .synthetic where index < listed.count - 1:
                throw error(
                    "synthetic as the last source", found: "\(listed[index + 1]) after it",
                    advice: "Synthetic weights exist for every network, so later sources would never be used."
                )
            case .path(let path):
                guard let kind = PathKind(at: path) else { throw CheckpointError.absent(path: path) }
                let files = kind == .file ? [path] : WeightFolder(path).files
                guard !files.contains(where: Self.isRecognised) else { continue }
                throw error(
                    "the weights of a known network in \(path)", found: "none",
                    advice:
                        "`i2vbench inspect FILE` shows what a file contains. TorchScript and C3D files "
                        + "are recognised only under their official names; see `i2vbench weights list "
                        + "--verbose`.")
            default: continue
            }
        }
    }

    static func isRecognised(_ file: String) -> Bool {
        let name = (file as NSString).lastPathComponent
        if Checkpoint.componentFileNames.contains(name) || !OfficialFile.named(name).isEmpty { return true }
        return FileDigests.current.answer("holds a known network", about: file) {
            !NetworkOutline.found(inFile: file).isEmpty
        } || (try? Checkpoint.open(file)).flatMap(diffusionComponent) != nil
    }

    /// The diffusers folder that a checkpoint belongs in, by tensors that models of every size have.
    private static func diffusionComponent(_ checkpoint: Checkpoint) -> String? {
        let identifyingTensors: KeyValuePairs = [
            "unet": "time_embedding.linear_1.weight", "vae": "decoder.conv_in.weight",
            "text_encoder": "text_model.embeddings.token_embedding.weight",
        ]
        return identifyingTensors.first { checkpoint.description(of: $0.value) != nil }?.key
    }

    private func has(_ network: String, in source: WeightChoice) throws -> Bool {
        let official = try? OfficialFile.file(for: network)
        switch source {
        case .synthetic: return true
        case .official: return official.flatMap(officialFile) != nil
        // Every generator has a demo size; its parts are model components or have no official file.
        case .demo, .small:
            return demoFile(for: network) != nil || official?.isComponent != false || official?.isData == true
        case .path(let path): return try has(network, official: official, at: path)
        case .list(let sources): return try sources.contains { try has(network, in: $0) }
        }
    }

    /// Whether a path supplies a network. Tensors decide where they identify one; otherwise the file's name or its place in a
    /// model folder does.
    private func has(_ network: String, official: OfficialFile?, at path: String) throws -> Bool {
        if let official, official.isData { return Self.dataFile(official, at: path) != nil }
        if OfficialFile.named((path as NSString).lastPathComponent).contains(where: \.isData) { return false }
        guard let file = try candidate(for: network, official: official, at: path) else { return false }
        // The answer is cached, because a plan asks repeatedly for each checkpoint of a training run.
        return try FileDigests.current.answer("supplies \(network)", about: file) {
            try has(network, official: official, inFile: file)
        }
    }

    private func has(_ network: String, official: OfficialFile?, inFile file: String) throws -> Bool {
        let checkpoint = try open(file)
        let contents = NetworkOutline.found(in: checkpoint)
        if !contents.isEmpty { return contents.contains { $0.networks.contains(network) } }
        guard let official else { return true }
        guard official.isComponent else {
            return official.fileNames.contains((file as NSString).lastPathComponent)
        }
        let component = (official.location.parentFolder as NSString).lastPathComponent
        let isVideoUNet = checkpoint.description(of: "frame_stride_embedding.linear_1.weight") != nil
        if isVideoUNet { return network == "consisti2v_unet" }
        let componentOfFile =
            Self.diffusionComponent(checkpoint) ?? (file.parentFolder as NSString).lastPathComponent
        return componentOfFile == component
    }

    /// Returns the file at or below `path` that would be opened for a network, or nil if there is none.
    private func candidate(for network: String, official: OfficialFile?, at path: String) throws -> String? {
        guard official != nil else {
            // The only networks without an official file are U-Nets of generators.
            let files = Checkpoint.componentFileNames.map { "\(path)/unet/\($0)" }
            return files.first { PathKind(at: $0) == .file }
        }
        do {
            return try resolve(path, for: network)
        } catch CheckpointError.otherWeights {
            return nil
        }
    }
}
