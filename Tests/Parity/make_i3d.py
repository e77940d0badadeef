#!/usr/bin/env python3
"""Recomputes i3d with the network and the preprocessing of TATS's FVD code."""

from collections.abc import Iterator

import golden
import numpy as np
from golden import TensorFile, Tensors
from torch import Tensor, nn

#: What is kept of each layer's output for the first clip, C×F×H×W.
SLICES = {
    "Conv3d_1a_7x7": np.s_[:4, :, ::16, ::16],
    "MaxPool3d_2a_3x3": np.s_[:4, :, ::8, ::8],
    "Conv3d_2c_3x3": np.s_[:4, :, ::8, ::8],
    "MaxPool3d_3a_3x3": np.s_[:8, :, ::4, ::4],
    "Mixed_3b": np.s_[::16, :2, ::4, ::4],
    "Mixed_3c": np.s_[::24, :2, ::4, ::4],
    "MaxPool3d_4a_3x3": np.s_[::24, :2, ::4, ::4],
    "Mixed_4b": np.s_[::32, :2, ::4, ::4],
    "Mixed_4f": np.s_[::26, :2, ::4, ::4],
    "MaxPool3d_5a_2x2": np.s_[::26, :2, ::2, ::2],
    "Mixed_5b": np.s_[::26, :2, ::2, ::2],
    "Mixed_5c": np.s_[::32, :2, ::2, ::2],
}
TENSORFLOW_EPSILON = 1e-3


def features(model: nn.Module, clips: Tensor) -> Tensors:
    with golden.recording(model, ["avg_pool"]) as outputs:
        logits = model(clips)
    return {"logits": logits, "avg_pool": outputs["avg_pool"][0, :, :, 0, 0]}


def sliced(outputs: Tensors) -> Tensors:
    return {f"mid.{layer}": outputs[layer][0][kept] for layer, kept in SLICES.items()}


def case_file(case: str, tensors: Tensors, tolerance: float = 1e-4) -> TensorFile:
    return TensorFile(f"i3d/{case}.safetensors", tensors, dict.fromkeys(tensors, tolerance))


def files() -> Iterator[TensorFile]:
    golden.skip_initialisers("tats")
    from tats.fvd import fvd

    model = golden.fill(fvd.InceptionI3d(num_classes=400))
    clip = golden.unit("i3d_a/x", 1, 3, 16, 224, 224)
    with golden.recording(model, SLICES) as outputs:
        tensors = features(model, clip)
    yield case_file("i3d_a", tensors | sliced(outputs))

    # This clip is too small for the last pool.
    with golden.recording(model, SLICES) as outputs:
        tensors = {"pre_pool": model.extract_pre_pool_features(golden.unit("i3d_b/x", 1, 3, 10, 128, 128))}
    yield case_file("i3d_b", tensors | sliced(outputs))

    yield case_file("i3d_c", features(model, golden.unit("i3d_c/x", 2, 3, 13, 224, 224)))

    for layer in model.modules():
        if isinstance(layer, nn.BatchNorm3d):
            layer.eps = TENSORFLOW_EPSILON
    yield case_file("i3d_a_tfeps", features(model, clip))

    resized = fvd.preprocess(golden.pixels("i3d_pre/video", 1, 2, 40, 56, 3).numpy(), fvd.TARGET_RESOLUTION)
    yield case_file("i3d_pre", {"tats_resized": resized[..., ::7, ::7], "tats_rows": resized[:, :, 0, :2]}, tolerance=5e-5)


if __name__ == "__main__":
    options = golden.options_with_checkout(__doc__, "songweige/TATS", "tats/fvd/pytorch_i3d.py")
    golden.run(files(), ["i3d/*.safetensors"], options.write)
