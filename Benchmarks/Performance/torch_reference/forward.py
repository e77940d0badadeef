"""A forward pass whose inputs are known, so that it can be exported as well as called."""

import mmap
import os
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import torch

# Bytes that one ONNX file can hold.
LARGEST_MODEL = 2**31


@dataclass(frozen=True)
class Forward:
    """`function(*inputs)`, which computes with the weights of `network`.

    A closure would not do for an export: its inputs would become constants, and an engine would compute the whole result
    while it loads the model.
    """

    network: torch.nn.Module
    function: Callable[..., torch.Tensor]
    inputs: list[torch.Tensor]

    def __call__(self) -> torch.Tensor:
        return self.function(*self.inputs)

    def export(self, path: Path) -> None:
        """Writes an ONNX model for the shapes of these inputs. Weights beyond 2 GB go into a file in the same folder."""
        module = torch.nn.Module()
        module.network = self.network
        module.forward = lambda *inputs: self.function(*inputs)
        weights = module.state_dict()
        is_small = sum(tensor.nbytes for tensor in weights.values()) < LARGEST_MODEL
        # The exporter holds several copies of the weights that it writes. Those that it leaves out become inputs.
        torch.onnx.export(
            module.eval(),
            tuple(self.inputs),
            str(path),
            dynamo=False,
            opset_version=20,
            export_params=is_small,
            do_constant_folding=is_small,
        )
        if not is_small:
            attach_weights(path, weights)


def attach_weights(path: Path, weights: dict[str, torch.Tensor]) -> None:
    """Turns the inputs that are named like weights into constants with external data."""
    import onnx

    model = onnx.load(path)
    data = path.with_suffix(".data")
    with data.open("wb") as file:
        for entry in [entry for entry in model.graph.input if entry.name in weights]:
            values = weights[entry.name].numpy()
            # Aligned data can be mapped into memory.
            file.seek(-file.tell() % mmap.PAGESIZE, os.SEEK_CUR)
            tensor = model.graph.initializer.add(name=entry.name, data_type=onnx.TensorProto.FLOAT, dims=values.shape)
            tensor.data_location = onnx.TensorProto.EXTERNAL
            for key, value in {"location": data.name, "offset": file.tell(), "length": values.nbytes}.items():
                tensor.external_data.add(key=key, value=str(value))
            file.write(values.tobytes())
            model.graph.input.remove(entry)
    path.write_bytes(model.SerializeToString())
