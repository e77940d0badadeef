"""Turns what a caller has, paths or arrays, into what the program reads."""

from __future__ import annotations

import hashlib
import importlib
import json
import os
import shutil
import tempfile
import warnings
from pathlib import Path
from typing import Any, Dict, List, Mapping, Optional, Sequence, Tuple, Union, cast

PathLike = Union[str, "os.PathLike[str]"]
#: Paths, an array or tensor of videos, or several of either. A mapping compares systems by name.
Videos = Union[PathLike, Any, Sequence[Any], Mapping[str, PathLike]]
#: A file of prompts, prompts in the order of the videos, or prompts by video name.
Prompts = Union[PathLike, Sequence[str], Mapping[str, str]]
#: The values of black and white in arrays of floats, such as ``(-1, 1)``.
ValueRange = Tuple[float, float]


class Inputs:
    """Paths for the program. Arrays are written to memory where there is room, and removed on leaving."""

    def __init__(self, identifies: bool = True, value_range: Optional[ValueRange] = None) -> None:
        """``identifies``: whether arrays are told apart by their contents, which takes time."""
        if value_range is not None and not (len(value_range) == 2 and value_range[0] < value_range[1]):
            raise ValueError(f"value_range: expected black and white, such as (0, 1) or (-1, 1), found {value_range!r}")
        self._value_range = value_range
        self._folder: Optional[Path] = None
        self._names: List[str] = []
        self._hash = hashlib.sha256() if identifies else None

    def __enter__(self) -> Inputs:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Removes what was written."""
        if self._folder is not None:
            shutil.rmtree(self._folder, ignore_errors=True)

    @property
    def identity(self) -> Optional[str]:
        """Tells arrays apart by their contents; None where there are none."""
        return self._hash.hexdigest()[:8] if self._names and self._hash is not None else None

    def videos(self, videos: Videos) -> List[str]:
        """The words of a command line that name the videos."""
        if isinstance(videos, Mapping):
            return [f"{name}={os.fspath(path)}" for name, path in videos.items()]
        if _is_path(videos):
            return [_word(videos)]
        if _is_array(videos):
            return [self._write(videos, "videos")]
        items: List[Any] = list(cast(Any, videos))
        if not items:
            raise ValueError("no videos")
        return [
            _word(item) if _is_path(item) else self._write(item, f"video-{place:05d}")
            for place, item in enumerate(items)
        ]

    def prompts(self, prompts: Prompts) -> str:
        """The path of a file of prompts."""
        if isinstance(prompts, (str, os.PathLike)):
            return os.fspath(prompts)
        named: Dict[str, str]
        if isinstance(prompts, Mapping):
            named = dict(prompts)
        elif len(prompts) == len(self._names):
            named = dict(zip(self._names, prompts))
        else:
            raise ValueError(
                f"{len(prompts)} prompts for {len(self._names)} arrays of videos; for files, give a mapping of video "
                "names to prompts"
            )
        path = self.file("prompts.json")
        path.write_text(json.dumps(named, ensure_ascii=False), encoding="utf-8")
        return str(path)

    def image(self, image: Any) -> str:
        """The path of an image."""
        if _is_path(image):
            return str(os.fspath(image))
        path = self.file("image.png")
        image.save(path)
        return str(path)

    def file(self, name: str, size: int = 0) -> Path:
        """A path for a new file; its size decides where the first one, and with it all others, are put."""
        if self._folder is None:
            self._folder = _memory_folder(size)
        return self._folder / name

    def _write(self, video: Any, name: str) -> str:
        """Writes an array of B×T×C×H×W, T×C×H×W or the like with C last; the program tells which."""
        numpy: Any = importlib.import_module("numpy")
        # Tensors may be on a GPU, need gradients, or have a type that NumPy lacks.
        for step in ("detach", "cpu"):
            if hasattr(video, step):
                video = getattr(video, step)()
        if "bfloat16" in str(getattr(video, "dtype", "")):
            video = video.float()
        array = numpy.ascontiguousarray(video)
        if array.ndim not in (4, 5):
            raise ValueError(
                f"expected videos of shape B×T×C×H×W or T×C×H×W, or with the channels last, found {array.shape}"
            )
        if self._value_range is not None and array.dtype.kind == "f":
            array = _as_bytes(array, self._value_range, name)
        if array.ndim == 5 and array.shape[0] == 1:
            array = array[0]
        path = self.file(f"{name}.npy", array.nbytes)
        numpy.save(path, array)
        if self._hash is not None:
            self._hash.update(f"{array.dtype} {array.shape}".encode())
            self._hash.update(memoryview(array).cast("B"))
        self._names += [name] if array.ndim == 4 else [f"{name}#{place}" for place in range(array.shape[0])]
        return str(path)


def _as_bytes(array: Any, value_range: ValueRange, name: str) -> Any:
    """The pixels that floats stand for, rounded as the program does it."""
    numpy: Any = importlib.import_module("numpy")
    black, white = value_range
    videos = array if array.ndim == 5 else array[None]
    pixels = numpy.empty(videos.shape, numpy.uint8)
    broken = []
    for place, video in enumerate(videos):
        if not numpy.isfinite(video).all():
            broken.append(place)
            continue
        scaled = (video.astype(numpy.float64) - black) * (255 / (white - black))
        # A decoder without clamping overshoots a little, but not by a third of the range.
        if (abs(scaled - 127.5) > 127.5 + 85).mean() > 0.01:
            warnings.warn(
                f"{name}#{place} has values from {video.min():g} to {video.max():g}, far outside value_range="
                f"{tuple(value_range)}; they were clipped",
                stacklevel=5,
            )
        pixels[place] = numpy.rint(scaled.clip(0, 255))
    if broken:
        # The program fails these videos alone, and says why.
        pixels = pixels / numpy.float32(255)
        pixels[broken] = numpy.nan
    return pixels.reshape(array.shape)


def warn_of_guesses(notes: Sequence[str]) -> None:
    """Warns if the program had to guess the range of an array from few values."""
    for note in notes:
        if "value range is a guess" in note:
            warnings.warn(f"{note}. Give value_range=(0, 1) or value_range=(-1, 1).", stacklevel=3)


def _is_path(value: Any) -> bool:
    return isinstance(value, (str, os.PathLike))


def _is_array(value: Any) -> bool:
    return hasattr(value, "__array__") and hasattr(value, "shape")


def _word(path: Any) -> str:
    """A path that the program does not take for an option."""
    text = os.fspath(path)
    return f"./{text}" if text.startswith("-") else str(text)


def _memory_folder(size: int) -> Path:
    """A new folder in memory, or on disk where several times the size would not fit."""
    memory = "/dev/shm"
    has_room = os.access(memory, os.W_OK) and shutil.disk_usage(memory).free > 4 * size
    return Path(tempfile.mkdtemp(prefix="i2vbench-", dir=memory if has_room else None))
