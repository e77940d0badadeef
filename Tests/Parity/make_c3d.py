#!/usr/bin/env python3
"""Recomputes c3d_ucf101 with TGANv2's Chainer network, which includes its preprocessing."""

import io
import sys
from collections.abc import Iterator
from unittest import mock

import golden
import numpy as np
import synthetic
import torch
from golden import TensorFile

#: What is kept of each layer's output, which is B×C×F×H×W up to the last pool.
SLICES = {
    "pre": np.s_[:, :, ::5, ::9, ::9],
    "conv1a": np.s_[:, ::16, ::5, ::14, ::14],
    "pool1": np.s_[:, ::16, ::5, ::7, ::7],
    "pool2": np.s_[:, ::16, ::3, ::7, ::7],
    "pool3": np.s_[:, ::32, :, ::4, ::4],
    "pool4": np.s_[:, ::32, :, ::3, ::3],
    "pool5": np.s_[:, ::16],
    "fc6": np.s_[:],
    "fc7": np.s_[:],
    "fc8": np.s_[:],
}
TOLERANCES = dict.fromkeys(SLICES, 3e-2) | {"pre": 1e-2, "fc6": 2e-2, "fc7": 1e-2, "fc8": 6e-3, "prob_scaled": 5e-6}


def mean_file() -> io.BytesIO:
    """Stands in for mean2.npz, the mean training clip."""
    file = io.BytesIO()
    np.savez(file, mean=96 + 24 * golden.unit("c3d_a/mean", 3, 16, 128, 171).numpy())
    file.seek(0)
    return file


def files() -> Iterator[TensorFile]:
    golden.skip_initialisers("tgan2")
    # Chainer's check of its installation imports numpy.distutils, which fails with the setuptools that PyTorch needs.
    sys.modules["chainer._environment_check"] = mock.Mock()
    # Its resizing uses an alias that NumPy 1.24 removed.
    np.float = float
    import chainer
    from tgan2.models.c3d.c3d_ucf101 import C3DVersion1UCF101

    model = C3DVersion1UCF101(pretrained_model=None, mean_path=mean_file())
    for layer in model.children():
        layer.W.array[:] = synthetic.weight(f"{layer.name}.weight", layer.W.shape)
        layer.b.array[:] = synthetic.weight(f"{layer.name}.bias", layer.b.shape)
    with chainer.using_config("train", False), chainer.no_backprop_mode():
        outputs = model.extract(golden.unit("c3d_a/x", 2, 3, 16, 96, 128).numpy(), layers=list(SLICES))
    tensors = {layer: torch.from_numpy(outputs[layer].array[kept]) for layer, kept in SLICES.items()}
    # With synthetic weights, the unscaled logits would give one class all the probability.
    tensors["prob_scaled"] = torch.from_numpy(chainer.functions.softmax(outputs["fc8"] / 64).array)
    yield TensorFile("c3d_ucf101/c3d_a.safetensors", tensors, TOLERANCES)


if __name__ == "__main__":
    options = golden.options_with_checkout(__doc__, "pfnet-research/tgan2", "tgan2/models/c3d/c3d_ucf101.py")
    golden.run(files(), ["c3d_ucf101/*.safetensors"], options.write)
