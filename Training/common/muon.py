"""Muon for matrices and Adam for all other parameters, as one optimiser that a `Run` can save.

Muon replaces a matrix's momentum by the nearest orthogonal matrix, so that directions with small gradients are learnt as quickly
as the others. Source: Jordan et al. 2024, "Muon: An optimizer for hidden layers in neural networks".
"""

from collections.abc import Iterable
from typing import Any

import torch

MOMENTUM = 0.9
# Adam's learning rate as a share of Muon's.
ADAM_SHARE = 0.3


class Muon:
    def __init__(self, parameters: Iterable[torch.Tensor]) -> None:
        self.parameters = [value for value in parameters if value.requires_grad]
        self.matrices = [value for value in self.parameters if value.ndim > 1]
        self.momenta = [torch.zeros_like(value) for value in self.matrices]
        self.adam = torch.optim.Adam([value for value in self.parameters if value.ndim <= 1], betas=(0.9, 0.99), foreach=True)

    def minimise(self, loss: torch.Tensor, rate: float) -> None:
        """One step."""
        for value in self.parameters:
            value.grad = None
        loss.backward()
        torch.nn.utils.clip_grad_norm_(self.parameters, 1.0, foreach=True)
        self.adam.param_groups[0]["lr"] = ADAM_SHARE * rate
        self.adam.step()
        for value, momentum in zip(self.matrices, self.momenta, strict=True):
            if value.grad is None:
                continue
            momentum.lerp_(value.grad, 1 - MOMENTUM)
            direction = orthogonalised(value.grad.lerp(momentum, MOMENTUM).flatten(1))
            value.data.sub_(direction.reshape(value.shape), alpha=rate)

    def state_dict(self) -> dict[str, Any]:
        return {"momenta": self.momenta, "adam": self.adam.state_dict()}

    def load_state_dict(self, state: dict[str, Any]) -> None:
        self.momenta = state["momenta"]
        self.adam.load_state_dict(state["adam"])


def orthogonalised(matrix: torch.Tensor) -> torch.Tensor:
    """Newton-Schulz steps bring the singular values near 1. Rows and columns of zeros stay zero."""
    is_tall = matrix.shape[0] > matrix.shape[1]
    x = (matrix.T if is_tall else matrix) / (matrix.norm() + 1e-12)
    for _ in range(4):
        gram = x @ x.T
        x = torch.addmm(x, torch.addmm(gram, gram, gram, beta=-4.775, alpha=2.0315), x, beta=3.4445)
    return x.T if is_tall else x
