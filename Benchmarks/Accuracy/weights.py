"""Chooses the file of each network, so that the program and Python read the same one."""

import json
import sys
from dataclasses import dataclass
from pathlib import Path

import checkpoints
from program import Program


@dataclass(frozen=True)
class Network:
    id: str
    official_name: str
    # A tensor and its shape, which identify the network in a file of any name.
    tensor: str
    shape: tuple[int, ...]

    def is_in(self, tensors: checkpoints.Tensors) -> bool:
        # The program also accepts the mean clip with a leading axis of one.
        return self.tensor in tensors and tuple(tensors[self.tensor].shape) in (self.shape, (1, *self.shape))


DINO = Network("dino_vitb16", "dino_vitbase16_pretrain.pth", "pos_embed", (1, 197, 768))
CLIP = Network("clip_vit_b32", "ViT-B-32.pt", "visual.conv1.weight", (768, 3, 32, 32))
AMT = Network("amt_s", "amt-s.pth", "feat_encoder.conv1.weight", (32, 3, 7, 7))
RAFT = Network("raft_things", "raft-things.pth", "fnet.conv1.weight", (64, 3, 7, 7))
I3D = Network("i3d_k400", "i3d_pretrained_400.pt", "logits.conv3d.weight", (400, 1024, 1, 1, 1))
INCEPTION = Network("inception_v3_fid", "pt_inception-2015-12-05-6726825d.pth", "fc.weight", (1008, 2048))
C3D = Network("c3d_ucf101", "conv3d_deepnetA_ucf.npz", "fc8.weight", (101, 4096))
C3D_MEAN = Network("c3d_mean", "mean2.npz", "mean", (3, 16, 128, 171))

Files = dict[Network, Path]


def choose(network: Network, candidates: list[Path]) -> Path:
    """RAFT is published as an archive of several checkpoints, so the official name decides between files."""
    chosen = next((path for path in candidates if path.name == network.official_name), candidates[0])
    if len(candidates) > 1:
        print(f"note: {len(candidates)} files have {network.id}; using {chosen}", file=sys.stderr)
    return chosen


def in_folder(folder: Path, networks: list[Network]) -> Files:
    candidates: dict[Network, list[Path]] = {}
    unused = []
    for path in sorted(folder.rglob("*")):
        if path.suffix not in checkpoints.SUFFIXES:
            continue
        tensors = checkpoints.read(path)
        held = [network for network in networks if network.is_in(tensors)]
        for network in held:
            candidates.setdefault(network, []).append(path.absolute())
        if not held:
            unused.append(path.name)
    if unused:
        print(f"note: not used, because no needed network was recognised in them: {', '.join(unused)}", file=sys.stderr)
    if not candidates:
        names = ", ".join(network.official_name for network in networks)
        sys.exit(f"{folder} has none of the weights that the metrics need. Expected some of: {names}")
    return {network: choose(network, paths) for network, paths in candidates.items()}


def downloaded(program: Program, networks: list[Network]) -> Files:
    """Returns the official files that are in the program's cache, or that it can download."""
    if not networks:
        return {}
    by_id = {network.id: network for network in networks}
    # These exit codes mean that some or all files are unavailable.
    listing = program.run("Fetching the official weights", ["weights", "fetch", *by_id, "--json"], tolerated=(2, 69))
    return {by_id[row["name"]]: Path(row["path"]) for row in json.loads(listing) if row["outcome"] != "failed"}
