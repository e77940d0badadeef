"""A custom model with several ranks, started by ranks.sh. Only rank 0 talks to i2vbench; the others repeat its calls."""

import sys
import traceback
from datetime import timedelta
from typing import Any

import numpy
import torch
import torch.distributed as dist

# Import this in every rank: it sends what they print to the log.
from i2vbench_worker import serve
from PIL import Image

model: dict[str, Any] = {}


def load(frames: int) -> None:
    """Load this rank's part of your model here."""
    model["times"] = range(dist.get_rank(), frames, dist.get_world_size())


def generate(request: dict[str, Any]) -> list[Any]:
    """Call your model here. This one pans across the image, and each rank makes some of the frames."""
    torch.manual_seed(request["seed31"])
    image = numpy.asarray(Image.open(request["image"]).convert("RGB"))
    own = {time: numpy.roll(image, time * request["options"]["speed"], axis=1) for time in model["times"]}
    parts: list[Any] = [None] * dist.get_world_size()
    dist.all_gather_object(parts, own)
    frames = {time: frame for part in parts for time, frame in part.items()}
    return [frames[time] for time in sorted(frames)]


def in_all_ranks(function: Any, argument: Any) -> Any:
    dist.broadcast_object_list([function, argument], group=calls)
    try:
        return function(argument)
    except Exception:  # noqa: BLE001
        # The other ranks may be waiting in a collective. End them all; i2vbench starts them again.
        traceback.print_exc()
        sys.exit(1)


# Uses NCCL for tensors on GPUs.
dist.init_process_group("cpu:gloo,cuda:nccl" if torch.cuda.is_available() else "gloo")
# The other ranks wait for the next call while videos are scored, which may exceed the usual timeout.
calls = dist.new_group(backend="gloo", timeout=timedelta(days=7))
if dist.get_rank() == 0:
    serve(
        lambda request: in_all_ranks(generate, request),
        # Send only the options that `load` needs: each one that is read here needs a restart when it changes.
        load=lambda options: in_all_ranks(load, options["length"]),
        name="Ranks",
        fps=8,
        options={"length": {"type": "integer", "default": 8}, "speed": {"type": "integer", "default": 1}},
        restart=["length"],
    )
    dist.broadcast_object_list([None, None], group=calls)
else:
    while True:
        call: list[Any] = [None, None]
        dist.broadcast_object_list(call, group=calls)
        if call[0] is None:
            break
        call[0](call[1])
dist.destroy_process_group()
