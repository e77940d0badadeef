"""Synthetic weights and inputs, which `SyntheticWeights` computes identically in Swift.

Both sides of a comparison derive every tensor from its name, so no weights have to be stored:

    key(name) = FNV-1a 64 of the UTF-8 bytes of salt + name
    bits(i)   = SplitMix64's mix of key + (i + 1) * 0x9E3779B97F4A7C15, modulo 2^64
    v(i)      = (bits(i) >> 40) / 2^23 - 1, which is exact in float32 and lies in [-1, 1)

i counts the elements in row-major order. Inputs use v under the name "input:CASE/TENSOR".
"""

import math
from collections.abc import Sequence

import numpy as np
from numpy.typing import NDArray


def key(name: str, salt: str = "") -> int:
    value = 0xCBF29CE484222325
    for byte in (salt + name).encode():
        value = ((value ^ byte) * 0x100000001B3) % 2**64
    return value


def unit(name: str, shape: Sequence[int], salt: str = "") -> NDArray[np.float32]:
    """The values v(i)."""
    bits = np.arange(1, math.prod(shape) + 1, dtype=np.uint64) * np.uint64(0x9E3779B97F4A7C15) + np.uint64(key(name, salt))
    bits = (bits ^ (bits >> np.uint64(30))) * np.uint64(0xBF58476D1CE4E5B9)
    bits = (bits ^ (bits >> np.uint64(27))) * np.uint64(0x94D049BB133111EB)
    bits ^= bits >> np.uint64(31)
    return ((bits >> np.uint64(40)).astype(np.float32) / np.float32(2**23) - np.float32(1)).reshape(shape)


def weight(name: str, shape: Sequence[int], salt: str = "") -> NDArray[np.float32]:
    """The state-dict entry `name`, scaled so that activations keep their size from layer to layer."""
    if name.endswith("running_var"):
        scale, bias = 0.25, 1.0
    elif len(shape) <= 1:
        scale, bias = 0.1, 1.0 if name.endswith(".weight") else 0.0
    elif len(shape) == 2:
        scale, bias = math.sqrt(3 / shape[1]), 0.0
    else:
        scale, bias = math.sqrt(6 / math.prod(shape[1:])), 0.0
    return np.asarray(np.float32(bias) + np.float32(scale) * unit(name, shape, salt))
