import Foundation
import Hashing
import Records

/// The environment variables that a custom model or metric reads.
///
/// A variable such as `GUIDANCE=7` can change the results as much as an edit of the code. It is therefore recorded like a
/// file, with a hash of its value. Credentials, and variables that only describe the machine or the job, are ignored.
struct Variables: Sendable {
    private let declared: [String]
    private let ignored: [String]
    private let likely: [String]
    /// The folder that the program's files move with.
    private let folder: String

    /// Variables that differ between jobs, ranks, devices and machines without changing the model. `*` is a wildcard.
    private static let ofMachines = [
        "SLURM*", "SBATCH_*", "PBS_*", "LSB_*", "SGE_*", "JOB_ID", "JOB_NAME", "KUBERNETES_*",
        "RANK", "LOCAL_RANK", "GLOBAL_RANK", "NODE_RANK", "GROUP_RANK", "ROLE_RANK", "*WORLD_SIZE", "NNODES",
        "NPROC_PER_NODE", "MASTER_ADDR", "MASTER_PORT", "TORCHELASTIC_*", "OMPI_*", "PMI_*", "PMIX_*",
        "NCCL_*",
        "*_VISIBLE_DEVICES", "CUDA_DEVICE_ORDER", "CUDA_HOME", "DEVICE", "GPU", "GPU_ID", "*_NUM_THREADS",
        "PYTORCH_CUDA_ALLOC_CONF", "HOST", "HOSTNAME", "USER", "LOGNAME", "HOME", "PWD", "OLDPWD", "TMP",
        "TEMP", "TMPDIR",
        "PATH", "PYTHONPATH", "LD_LIBRARY_PATH", "TERM", "DISPLAY", "SSH_*", "XDG_*", "*_PROXY", "HF_HOME",
        "HF_HUB_*",
        "TORCH_HOME", "TRANSFORMERS_CACHE", "TRANSFORMERS_OFFLINE", "WANDB_*", "I2VBENCH_*",
    ]

    init(_ description: WorkerDescription, folder: String) {
        declared = description.variables ?? []
        ignored = description.ignoredVariables ?? []
        likely = description.likelyVariables ?? []
        self.folder = folder
    }

    /// Returns entries for the relevant variables among those that a process has read, and for the declared ones.
    func entries(read names: [String]) -> [SourceFile] {
        (names.filter(canAffectResults) + declared).uniqued().map(entry)
    }

    /// The variables that results are assumed to have read if they were stored before variables were recorded.
    var presumed: [SourceFile] { entries(read: likely) }

    /// Returns an entry with the hash of a variable's present value. An unset variable has a hash too, so that it is not taken
    /// for a deleted file.
    func entry(_ name: String) -> SourceFile {
        var value = ProcessInfo.processInfo.environment[name].map { "=" + $0 } ?? ""
        // A path into the project moves with it.
        if value.hasPrefix("=\(folder)/") { value = "=." + value.dropFirst(folder.count + 1) }
        let recorded = FileRole.variable.name(name)
        return SourceFile(
            name: recorded, path: "$" + name, fullPath: recorded, sha256: SHA256.hex(of: (name + value).utf8))
    }

    private func canAffectResults(_ name: String) -> Bool {
        let isOfMachine = Self.ofMachines.contains { Self.matches(name.uppercased(), $0) }
        return !isOfMachine && !Secrets.isCredential(variable: name)
            && !ignored.contains { Self.matches(name, $0) }
    }

    private static func matches(_ name: String, _ pattern: String) -> Bool { fnmatch(pattern, name, 0) == 0 }
}
