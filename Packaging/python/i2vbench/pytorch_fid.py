"""Stands in for ``pytorch-fid``: ``python -m i2vbench.pytorch_fid`` takes its arguments and prints its output."""

from __future__ import annotations

import argparse
import json
import os
import sys
import tempfile
from pathlib import Path
from typing import Any, List, Optional, Sequence

from . import _stand_in
from ._commands import command_options
from ._program import I2VBenchError, execute

IMAGE_EXTENSIONS = {"bmp", "jpg", "jpeg", "pgm", "png", "ppm", "tif", "tiff", "webp"}
_PROTOCOLS = ("pytorch-fid", "inception-2015")


def calculate_fid_given_paths(
    paths: Sequence[Any],
    batch_size: Optional[int] = None,
    device: Any = "cuda",
    dims: int = 2048,
    num_workers: Optional[int] = None,
    *,
    weights: Optional[str] = None,
    protocol: str = "pytorch-fid",
) -> float:
    """The FID of two folders of images; one of them may be an ``.npz`` file with ``mu`` and ``sigma``.

    ``batch_size`` and ``num_workers`` change nothing. ``weights`` is that of :func:`i2vbench.score`.

    Raises:
        I2VBenchError: a folder is missing or empty, an image cannot be read, or the arguments ask for another number.
    """
    _check(dims, protocol)
    # The distance is symmetric.
    ours, theirs = sorted(map(os.fspath, paths), key=_is_statistics)
    if _is_statistics(ours):
        _stand_in.refuse("two files of statistics are not compared: one of the paths must be a folder of images")
    reference = theirs if _is_statistics(theirs) else _images(theirs)
    metric = f"fid@{protocol}"
    result = _stand_in.images_scored(
        _images(ours), [metric], reference, weights=weights, device=_stand_in.device(device)
    )
    return _stand_in.number(result, metric)


def save_fid_stats(
    paths: Sequence[Any],
    batch_size: Optional[int] = None,
    device: Any = "cuda",
    dims: int = 2048,
    num_workers: Optional[int] = None,
    *,
    weights: Optional[str] = None,
    protocol: str = "pytorch-fid",
) -> None:
    """Writes mean and covariance of a folder of images to a new ``.npz`` file."""
    _check(dims, protocol)
    images, target = map(os.fspath, paths)
    target += "" if _is_statistics(target) else ".npz"
    if os.path.exists(target):
        raise I2VBenchError(f"{target} exists; remove it or choose another name", 1)
    files = _images(images)
    print(f"Saving statistics for {images}", flush=True)
    with _stand_in.links(files) as videos, tempfile.TemporaryDirectory(prefix="i2vbench-") as folder:
        words = ["stats", "build", str(videos), "--for", f"fid@{protocol}", "--output", target, "--json"]
        store = os.path.join(folder, "store.sqlite")
        chosen = _stand_in.device(device)
        options = command_options(_stand_in.precision(chosen), store=store, weights=weights, device=chosen)
        output, is_complete = execute([*words, *options])
        if not is_complete:
            os.remove(target)
            raise I2VBenchError("\n".join(json.loads(output)["failures"]), 1)


def _check(dims: int, protocol: str) -> None:
    if dims != 2048:
        _stand_in.refuse(f"dims {dims} is not measured; only the last pool of 2048 values is, the usual FID")
    if protocol not in _PROTOCOLS:
        _stand_in.refuse(f"unknown protocol {protocol!r}; expected {' or '.join(_PROTOCOLS)}")
    if protocol != _PROTOCOLS[0]:
        _stand_in.note("images are resized as in the original TensorFlow code, not as in pytorch-fid")


def _is_statistics(path: str) -> bool:
    return path.endswith(".npz")


def _images(folder: str) -> List[Path]:
    """The files that the tool takes, in its order."""
    if not os.path.isdir(folder):
        raise I2VBenchError(f"{folder} is no folder of images and no .npz file", 1)
    files = sorted(file for file in Path(folder).iterdir() if file.suffix[1:] in IMAGE_EXTENSIONS)
    if not files:
        raise I2VBenchError(f"{folder} has no images; expected {', '.join(sorted(IMAGE_EXTENSIONS))}", 1)
    return files


def _main() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m i2vbench.pytorch_fid",
        description="Computes FID as pytorch-fid does, with its arguments and output.",
    )
    parser.add_argument("path", nargs=2, help="folders of images or .npz files; with --save-stats, images and output")
    parser.add_argument("--batch-size", type=int, help="ignored")
    parser.add_argument("--num-workers", type=int, help="ignored")
    parser.add_argument("--device", default="cuda", help="cpu, cuda or cuda:N; by default the GPU if there is one")
    parser.add_argument("--dims", type=int, default=2048, help="2048")
    parser.add_argument("--save-stats", action="store_true", help="write the statistics of a folder")
    parser.add_argument("--weights", help="as in `i2vbench score`")
    parser.add_argument("--protocol", choices=_PROTOCOLS, default=_PROTOCOLS[0], help="how images are resized")
    given = parser.parse_args()
    _stand_in.ignore(
        option
        for option, value in (("--batch-size", given.batch_size), ("--num-workers", given.num_workers))
        if value is not None
    )
    choices = {name: getattr(given, name) for name in ("device", "dims", "weights", "protocol")}
    if given.save_stats:
        save_fid_stats(given.path, **choices)
    else:
        print("FID: ", calculate_fid_given_paths(given.path, **choices), flush=True)


# The tool keeps its functions in the module `pytorch_fid.fid_score`.
fid_score = sys.modules[__name__]
sys.modules[f"{__name__}.fid_score"] = fid_score

if __name__ == "__main__":
    _stand_in.run(_main)
