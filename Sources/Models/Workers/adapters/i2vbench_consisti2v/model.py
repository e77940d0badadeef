"""What the adapter accepts, and what it needs before anything is loaded."""

from __future__ import annotations

import importlib.metadata
import json
import os
import re
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import i2vbench_reads
from i2vbench_worker import reject

_PIPELINE = "consisti2v/pipelines/pipeline_conditional_animation.py"

#: i2vbench sends the values that its own generator would use, so none has a default here.
_SETTINGS = {
    "integer": ["width", "height", "frames", "steps", "frame-stride", "tau", "filter-order"],
    "number": ["fps", "eta", "text-guidance", "image-guidance", "guidance-rescale", "alpha", "ds", "dt"],
    "text": ["noise", "frameinit-filter", "networks"],
    "flag": ["no-frameinit", "no-temporal-conditioning", "no-spatial-conditioning"],
}
#: The authors' U-Net is built for one length and one kind of conditioning.
_RESTART = ["checkout", "device", "dtype", "networks", "frames", "no-temporal-conditioning", "no-spatial-conditioning"]


class Model:
    def __init__(self, given: Mapping[str, Any]) -> None:
        if not given.get("checkout"):
            reject(
                "consisti2v_pytorch needs the option “checkout”: your clone of github.com/TIGER-AI-Lab/ConsistI2V. "
                "Add --generator-option checkout=FOLDER, or `options: { checkout: FOLDER }` in a plan."
            )
        self._checkout = Path(str(given["checkout"])).expanduser().absolute()
        if not (self._checkout / _PIPELINE).is_file():
            reject(f"checkout: {self._checkout} has no {_PIPELINE}. Name the top folder of a clone of ConsistI2V.")
        if not re.fullmatch(r"auto|cpu|cuda(:\d+)?", str(given.get("device", "auto"))):
            reject(f"device: expected auto, cpu, cuda or cuda:N, found “{given['device']}”.")
        _check_packages(self._checkout)
        sys.path.insert(0, str(self._checkout))

    def description(self) -> dict[str, Any]:
        """The arguments of `serve`."""
        options: dict[str, Any] = {name: {"type": kind} for kind, names in _SETTINGS.items() for name in names}
        options["camera"] = {"values": ["pan_left", "pan_right", "zoom_in"]}
        options["checkout"] = {"help": "A clone of TIGER-AI-Lab/ConsistI2V, or of a fork."}
        options["device"] = {"default": "auto", "help": "cpu, cuda or cuda:N; auto takes a GPU if PyTorch finds one."}
        options["dtype"] = {"default": "float32", "values": ["float32", "float16", "bfloat16"]}
        sources = self._checkout / "consisti2v"
        weights = json.loads(os.environ.get("I2VBENCH_NETWORKS", "{}")).get("weights", {})
        return {
            "name": "ConsistI2V (PyTorch)",
            "version": "1",
            "options": options,
            "restart": _RESTART,
            # Only training uses the data loaders.
            "files": sorted(str(path) for path in sources.rglob("*.py") if sources / "data" not in path.parents),
            # The option `networks` has their hashes.
            "ignored_files": [path for origin in weights.values() for path in origin.get("files", [])],
        }

    def load(self, options: Mapping[str, Any]) -> None:
        from .runner import Runner

        self._runner = Runner(options)

    def generate(self, request: Mapping[str, Any]) -> dict[str, Any]:
        return {"video": self._runner.generate(request), "fps": request["options"]["fps"]}


def _release(version: str) -> list[int]:
    """Major and minor version."""
    return [int(number) for number in re.findall(r"\d+", version)[:2]]


def _pins(checkout: Path) -> dict[str, str]:
    """The authors' code imports internals of these versions. A fork may have moved on to others."""
    pins = {"diffusers": "0.21.2", "transformers": "4.25.1"}
    environment = checkout / "environment.yaml"
    # The file only chooses which versions are checked, so its edits change no video.
    with i2vbench_reads.unwatched():
        if environment.is_file():
            pins.update(re.findall(r"- (diffusers|transformers)==([\d.]+)", environment.read_text(errors="replace")))
    # Old diffusers needs `cached_download`, which huggingface_hub 0.26 has removed.
    if _release(pins["diffusers"]) < [0, 29]:
        pins["huggingface_hub"] = "0.17.3"
    return pins


def _fits(package: str, found: str, pinned: str) -> bool:
    if package == "huggingface_hub":
        return _release(found) < [0, 26]
    return _release(found) == _release(pinned)


def _check_packages(checkout: Path) -> None:
    pins = _pins(checkout)
    packages = ["torch", "torchvision", *pins, "einops", "beartype"]
    problems = []
    for package in packages:
        try:
            found = importlib.metadata.version(package)
        except importlib.metadata.PackageNotFoundError:
            problems.append(f"{package} is missing")
            continue
        if package in pins and not _fits(package, found, pins[package]):
            problems.append(f"{package} is {found} instead of {pins[package]}")
    if problems:
        wanted = " ".join(f"{package}=={pins[package]}" if package in pins else package for package in packages)
        reject(
            f"consisti2v_pytorch cannot run with {sys.executable}: {', '.join(problems)}. "
            f"In a separate virtual environment with Python 3.10 or 3.11, run: pip install {wanted}"
        )
