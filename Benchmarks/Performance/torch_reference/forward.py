"""A forward pass whose inputs are known, so that it can be exported as well as called."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import torch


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
        """Writes an ONNX model for the shapes of these inputs. Weights beyond 2 GB go into files in the same folder."""
        module = torch.nn.Module()
        module.network = self.network
        module.forward = lambda *inputs: self.function(*inputs)
        torch.onnx.export(module.eval(), tuple(self.inputs), str(path), dynamo=False, opset_version=20)
