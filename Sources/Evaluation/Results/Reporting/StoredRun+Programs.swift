import Planning
import Store
import StoredWork

// The notes that a report has about custom models and metrics.
extension StoredRun {
    /// Names the models that have given different samples the very same video, as a script does that returns a stale file.
    var repeatedVideos: [Note] {
        let custom = runVideos.filter {
            $0.file != nil && plan.variants[$0.variantIndex].generator?.id == GeneratorIdentity.customID
        }
        let repeats = custom.grouped(by: \.variantIndex).compactMap {
            videos -> (variant: String, samples: [String])? in
            let groups = videos.grouped(by: \.file?.sha256).map { $0.map(\.sample).uniqued() }
            let samples = groups.filter { $0.count > 1 }.flatMap(\.self).uniqued()
            return samples.isEmpty ? nil : (plan.variants[videos[0].variantIndex].id, samples)
        }
        guard !repeats.isEmpty else { return [] }
        let variants = RunWarnings.listed(repeats.map(\.variant))
        let samples = RunWarnings.listed(repeats.flatMap(\.samples).uniqued())
        let text =
            "different samples have identical videos in \(variants) (\(samples)); check that the script uses each "
            + "request's image, and writes a new file for it"
        return [
            .changing(nil, of: repeats.map(\.variant), text, brief: "different samples have identical videos")
        ]
    }

    /// The packages that most often change videos. The view `package_versions` has all.
    private static let mainPackages: Set = [
        "python", "torch", "diffusers", "transformers", "accelerate", "peft", "xformers", "flash_attn", "jax",
        "numpy",
    ]

    /// The versions of the main packages, such as `; custom code: diffusers 0.35.2, torch 2.8.0`. It is empty if none are
    /// recorded.
    var packageText: String {
        get throws {
            guard plan.inputs.programs != nil else { return "" }
            let main = try store.packages(run: record.id).filter { Self.mainPackages.contains($0.name) }
            let versions = main.map { "\($0.name) \($0.version)" }.uniqued()
            return versions.isEmpty ? "" : "; custom code: \(versions.joined(separator: ", "))"
        }
    }

    /// Says so if the results of one variant or metric were not all made with the same packages.
    var packageNotes: [Note] {
        get throws {
            guard plan.inputs.programs != nil else { return [] }
            let mixed = try store.packages(run: record.id).grouped { [$0.user, $0.name] }.filter {
                $0.count > 1
            }
            guard !mixed.isEmpty else { return [] }
            let users = RunWarnings.listed(mixed.map { $0[0].user }.uniqued())
            let versions = mixed.map { "\($0[0].name) \($0.map(\.version).joined(separator: " and "))" }
                .uniqued()
            let text =
                "\(users) has run with different versions of packages: \(RunWarnings.listed(versions))"
            return [note(text, aboutPrograms: mixed.map { $0[0].user }.uniqued())]
        }
    }
}
