"""Reads the tensors of a checkpoint in any of the official formats. Nothing in a checkpoint is executed."""

import pickle
import zipfile
from collections import OrderedDict
from pathlib import Path
from typing import Any

import numpy as np
import torch
from safetensors.torch import load_file

Tensors = dict[str, torch.Tensor]

SUFFIXES = {".bin", ".ckpt", ".npz", ".pt", ".pth", ".safetensors"}
STORAGE_TYPES = {
    "DoubleStorage": torch.float64,
    "FloatStorage": torch.float32,
    "HalfStorage": torch.float16,
    "IntStorage": torch.int32,
    "LongStorage": torch.int64,
}


class UnreadableCheckpoint(Exception):
    """The file is damaged, or has more in it than can be read without running its code."""


class Placeholder:
    """Replaces any class or function that a checkpoint names, and only keeps its attributes."""

    state: object = None

    def __init__(self, *arguments: object) -> None:
        pass

    def __setstate__(self, state: object) -> None:
        self.state = state


class TorchScriptUnpickler(pickle.Unpickler):
    """OpenAI publishes CLIP as TorchScript, which `weights_only` rejects, and whose code `torch.jit.load` would run."""

    def __init__(self, archive: zipfile.ZipFile) -> None:
        self.archive = archive
        self.folder = archive.namelist()[0].split("/")[0]
        super().__init__(archive.open(f"{self.folder}/data.pkl"))

    def find_class(self, module: str, name: str) -> Any:
        if name == "_rebuild_tensor_v2":
            return lambda storage, offset, shape, strides, *_: storage.as_strided(shape, strides, offset)
        return STORAGE_TYPES.get(name, Placeholder)

    def persistent_load(self, identifier: Any) -> torch.Tensor:
        _, element_type, key, *_ = identifier
        return torch.frombuffer(bytearray(self.archive.read(f"{self.folder}/data/{key}")), dtype=element_type)


def flattened(tree: object, prefix: str = "") -> Tensors:
    if isinstance(tree, torch.Tensor):
        return {prefix.removesuffix("."): tree}
    if isinstance(tree, Placeholder):
        return flattened(tree.state, prefix)
    tensors: Tensors = {}
    if isinstance(tree, dict):
        for name, child in tree.items():
            tensors |= flattened(child, f"{prefix}{name}.")
    return tensors


def read_torch(path: Path) -> Tensors:
    replacements: dict[str, type] = {}
    if zipfile.is_zipfile(path):
        with zipfile.ZipFile(path) as archive:
            if any(name.endswith("/constants.pkl") for name in archive.namelist()):
                return flattened(TorchScriptUnpickler(archive).load())
        # A training checkpoint, such as AMT's, has more in it than `weights_only` accepts.
        replacements = dict.fromkeys(torch.serialization.get_unsafe_globals_in_checkpoint(path), Placeholder)
    replacements["typing.OrderedDict"] = OrderedDict
    with torch.serialization.safe_globals([(replacement, name) for name, replacement in replacements.items()]):
        contents = torch.load(path, map_location="cpu", weights_only=True)
    return flattened(contents.get("state_dict", contents))


def read_chainer(path: Path) -> Tensors:
    with np.load(path, allow_pickle=False) as arrays:
        return {name.replace("/W", ".weight").replace("/b", ".bias"): torch.from_numpy(arrays[name]) for name in arrays}


def read(path: Path) -> Tensors:
    """Returns the tensors in Float32, under the names of the network's state dict."""
    reader = {".safetensors": load_file, ".npz": read_chainer}.get(path.suffix, read_torch)
    try:
        tensors = reader(path)
    # Each library has several exception types of its own for a damaged file.
    except Exception as error:
        raise UnreadableCheckpoint(f"{path} is damaged, or is no plain checkpoint ({type(error).__name__})") from error
    return {
        name.removeprefix("module."): tensor.float()
        for name, tensor in tensors.items()
        if not name.endswith("num_batches_tracked")
    }
