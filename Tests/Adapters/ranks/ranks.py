"""A custom model with several ranks, started by ranks.sh. Only rank 0 talks to i2vbench; the others repeat its calls.

PyTorch is imported inside the functions, because i2vbench also starts the script just to read its description.
"""

import os
import sys
import traceback
from datetime import timedelta
from functools import cache
from typing import Any

import numpy

# Import this in every rank: it sends what they print to the log.
from i2vbench_worker import serve
from PIL import Image

RANK, RANKS = int(os.environ["RANK"]), int(os.environ["WORLD_SIZE"])
model: dict[str, Any] = {}


def load(length: int) -> None:
    """Load this rank's part of your model here."""
    model["times"] = range(RANK, length, RANKS)


def generate(request: dict[str, Any]) -> list[Any]:
    """Call your model here. This one pans across the image, and each rank makes some of the frames."""
    import torch

    torch.manual_seed(request["seed31"])
    image = numpy.asarray(Image.open(request["image"]).convert("RGB"))
    own = {time: numpy.roll(image, time * request["options"]["speed"], axis=1) for time in model["times"]}
    parts: list[Any] = [None] * RANKS
    torch.distributed.all_gather_object(parts, own)
    frames = {time: frame for part in parts for time, frame in part.items()}
    return [frames[time] for time in sorted(frames)]


@cache
def group_for_calls() -> Any:
    import torch

    torch.distributed.init_process_group("cpu:gloo,cuda:nccl" if torch.cuda.is_available() else "gloo")
    # The other ranks wait for the next call while videos are scored, which may exceed the usual timeout.
    return torch.distributed.new_group(backend="gloo", timeout=timedelta(days=7))


def call_together(function: Any = None, argument: Any = None) -> Any:
    """Every rank calls the function that rank 0 names. Without one, they all exit."""
    import torch

    call = [function, argument]
    torch.distributed.broadcast_object_list(call, group=group_for_calls())
    function, argument = call
    if function is None:
        torch.distributed.destroy_process_group()
        sys.exit(0)
    try:
        return function(argument)
    except Exception:  # noqa: BLE001
        # The other ranks may be waiting in a collective. torchrun now ends them all, and i2vbench starts them again.
        traceback.print_exc()
        sys.exit(1)


if RANK == 0:
    serve(
        lambda request: call_together(generate, request),
        # Send only the options that `load` needs: each one that is read here needs a restart when it changes.
        load=lambda options: call_together(load, options["length"]),
        name="Ranks",
        fps=8,
        options={"length": {"type": "integer", "default": 8}, "speed": {"type": "integer", "default": 1}},
        restart=["length"],
    )
    call_together(None)
else:
    while True:
        call_together()
