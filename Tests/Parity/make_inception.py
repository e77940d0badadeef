#!/usr/bin/env python3
"""Recomputes inception_v3_fid with the packages pytorch-fid, torch-fidelity and clean-fid."""

from collections.abc import Iterator
from contextlib import AbstractContextManager
from unittest import mock

import golden
import torch
from golden import TensorFile, Tensors
from torch import Tensor, nn

#: The shape of the images, and the tolerance of the network's outputs.
CASES = {"inc_a": ((1, 3, 299, 299), 5e-5), "inc_b": ((2, 3, 180, 240), 5e-5), "inc_c": ((1, 3, 512, 331), 1e-4)}
RESIZE_TOLERANCES = {"pytorch_fid.resized": 5e-5, "torch_fidelity.resized": 1e-5, "clean_fid.resized": 1e-5}


def synthetic_checkpoint() -> Tensors:
    shapes = golden.read_json("keys/inception_v3_fid.json")
    return {name: golden.weight(name, torch.empty(shape)) for name, shape in shapes.items()}


def recording_resized(first_layer: nn.Module, tensors: Tensors) -> AbstractContextManager:
    """The packages resize or scale inside their networks, so the result shows only as the first layer's input."""
    return first_layer.register_forward_pre_hook(lambda _, arguments: tensors.update(resized=arguments[0][..., ::13, ::13]))


def pytorch_fid_network(checkpoint: Tensors, **options: object) -> nn.Module:
    from pytorch_fid import inception

    with mock.patch.object(inception, "load_state_dict_from_url", return_value=checkpoint):
        return inception.InceptionV3(**options).eval()


def pytorch_fid(checkpoint: Tensors, images: Tensor, keep_blocks: bool) -> Tensors:
    model = pytorch_fid_network(checkpoint, output_blocks=range(4))
    tensors: Tensors = {}
    with recording_resized(model.blocks[0], tensors):
        blocks = model(images / 255)
    tensors["pool3"] = blocks[3].flatten(1)
    # The package loads the classifier, but leaves it out of its network.
    tensors["logits"] = nn.functional.linear(tensors["pool3"], checkpoint["fc.weight"], checkpoint["fc.bias"])
    if keep_blocks:
        tensors["block0"] = blocks[0][:, ::8, ::6, ::6]
        tensors["block1"] = blocks[1][:, ::8, ::6, ::6]
        tensors["block2"] = blocks[2][:, ::32, ::3, ::3]
    return tensors


def torch_fidelity(checkpoint: Tensors, images: Tensor) -> Tensors:
    from torch_fidelity import feature_extractor_inceptionv3 as inception

    with mock.patch.object(inception, "load_state_dict_from_url", return_value=checkpoint):
        model = inception.FeatureExtractorInceptionV3("inception", ["2048", "logits_unbiased", "logits"])
    tensors: Tensors = {}
    with recording_resized(model.Conv2d_1a_3x3, tensors):
        tensors["pool3"], tensors["logits_unbiased"], tensors["logits"] = model(images)
    return tensors


def clean_fid(checkpoint: Tensors, images: Tensor) -> Tensors:
    from cleanfid.inception_torchscript import InceptionV3W
    from cleanfid.resize import build_resizer

    stand_in = nn.ModuleDict({"layers": nn.Sequential(*pytorch_fid_network(checkpoint).blocks)})
    with mock.patch("torch.jit.load", return_value=stand_in):
        model = InceptionV3W("", download=False)
    resize = build_resizer("clean")
    resized = [torch.from_numpy(resize(image)) for image in images.permute(0, 2, 3, 1).numpy()]
    tensors: Tensors = {}
    with recording_resized(model.layers[0], tensors):
        tensors["pool3"] = model(torch.stack(resized).permute(0, 3, 1, 2).contiguous())
    return tensors


def files() -> Iterator[TensorFile]:
    checkpoint = synthetic_checkpoint()
    for case, (shape, tolerance) in CASES.items():
        images = golden.pixels(f"{case}/image", *shape)
        packages = {
            "pytorch_fid": pytorch_fid(checkpoint, images, keep_blocks=case == "inc_a"),
            "torch_fidelity": torch_fidelity(checkpoint, images),
            "clean_fid": clean_fid(checkpoint, images),
        }
        tensors = {f"{package}.{name}": value for package, outputs in packages.items() for name, value in outputs.items()}
        yield TensorFile(f"inception_v3_fid/{case}.safetensors", tensors, dict.fromkeys(tensors, tolerance) | RESIZE_TOLERANCES)
    print("Not run: clean-fid's network, which exists only as a trained TorchScript file. clean_fid.pool3 uses pytorch-fid's layers.")


if __name__ == "__main__":
    golden.run(files(), ["inception_v3_fid/*.safetensors"], golden.option_parser(__doc__).parse_args().write)
