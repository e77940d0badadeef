"""Names missing packages before anything is loaded."""

from __future__ import annotations

import importlib.metadata
import importlib.util
import re
import sys
from collections.abc import Iterable

from . import Unusable
from .checkpoint import Checkpoint
from .source import SourceClass, find_class, source_files

#: What every pipeline needs.
BASIC = ("torch", "diffusers", "transformers", "accelerate")
_NAMES_FOR_PIP = {"PIL": "pillow", "bs4": "beautifulsoup4", "cv2": "opencv-python", "google.protobuf": "protobuf"}


def require(modules: Iterable[str], user: str) -> None:
    missing = sorted({_NAMES_FOR_PIP.get(module, module) for module in modules if not _is_installed(module)})
    if missing:
        raise Unusable(
            f"{user} needs {'packages that are' if len(missing) > 1 else 'a package that is'} not installed for "
            f"{sys.executable}. Run: pip install {' '.join(missing)}"
        )


def _is_installed(module: str) -> bool:
    try:
        return importlib.util.find_spec(module) is not None
    except ModuleNotFoundError:  # The parent of a dotted name.
        return False


def version(package: str) -> str:
    try:
        return f"{package} {importlib.metadata.version(package)}"
    except importlib.metadata.PackageNotFoundError:  # A checkout on PYTHONPATH.
        return package


def needed_by(pipeline: SourceClass, checkpoint: Checkpoint) -> set[str]:
    modules = pipeline.needed_modules()
    if "safety_checker" in checkpoint.components or checkpoint.index.get("enable_safety_checker") is False:
        modules.discard("cosmos_guardrail")  # Cosmos uses it only to make a checker that it was not given.
    for name, (library, class_name) in checkpoint.components.items():
        folder = checkpoint.folder / name
        # A component's library may also be a folder of diffusers' pipelines.
        if not source_files("diffusers", f"pipelines/{library}"):
            modules.add(library.partition(".")[0])
        if "tokenizer" in name and any(folder.glob("*.model")) and not (folder / "tokenizer.json").exists():
            modules |= {"sentencepiece", "google.protobuf"}
        if re.fullmatch(r"Qwen.*VLProcessor|.*VideoProcessor", class_name):
            modules.add("torchvision")
    return modules


def check_transformers(pipeline: SourceClass) -> None:
    """I2VGen-XL, which diffusers no longer maintains, reads an attribute that transformers 5 has removed."""
    if pipeline.name != "I2VGenXLPipeline" or not pipeline.mentions("text_model"):
        return
    encoder = find_class("CLIPTextModel", "transformers", "models/clip")
    if encoder and not encoder.mentions("text_model"):
        raise Unusable(
            f"I2VGen-XL does not run with {version('transformers')}. In a separate virtual environment, run: "
            "pip install torch accelerate diffusers==0.35.2 transformers==4.57.1"
        )
