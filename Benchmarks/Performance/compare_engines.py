#!/usr/bin/env python3
"""Times i2vbench against PyTorch, ONNX Runtime and OpenVINO, and prints a Markdown table with the fastest of them.

    pip install -r Benchmarks/Performance/requirements-engines.txt
    swift build -c release --product i2vbench-benchmark
    python3 Benchmarks/Performance/compare_engines.py [--cases clip_image,dino] [--rounds 3] [--precision int16]

PyTorch and ONNX Runtime compute in float32 by default. OpenVINO's default is bfloat16 on CPUs that have it, so it runs
both ways. Brackets hold the relative RMS error: against PyTorch for the other engines, and against its own fp32 for
i2vbench in int16.

Every engine computes on one thread and is timed by CPU time, so the machine need not be idle. After one call
to warm up, the engines take turns; for networks that fill the memory, one engine after the other takes turns with
i2vbench. Each ratio is the median of the rounds' ratios, and above 1 if i2vbench is faster.
ONNX Runtime and OpenVINO run an ONNX export of the PyTorch network. Work that is no single graph, such as beam search
or statistics, is compared with PyTorch and the other libraries of torch_reference only.
"""

import argparse
import base64
import ctypes
import gc
import math
import os
import statistics
import sys
import tempfile
import time
import warnings
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

import numpy as np
import onnxruntime
import openvino
import torch
from compare_torch import ROOT, SAMPLE_SECONDS, Candidate, Worker
from torch_reference.cases import CASES, Case
from torch_reference.forward import Forward

# Does the work once and returns its output as an array or a tensor.
Call = Callable[[], Any]

OURS = "i2vbench"
PYTORCH = "PyTorch"
ONNX_RUNTIME = "ONNX Runtime"
OPENVINO = "OpenVINO fp32"
OPENVINO_DEFAULT = "OpenVINO default"
ENGINES = [PYTORCH, ONNX_RUNTIME, OPENVINO, OPENVINO_DEFAULT]
# The names that torch_reference gives to its own PyTorch code. Other names are those of libraries.
PYTORCH_WAYS = {"", "no repeats", "one upsampling"}
# This way repeats work, so it is never the fastest.
SLOW_WAY = "as released"
LIBRARY_NAMES = {"cv2": "OpenCV", "av": "PyAV", "scipy": "SciPy"}
# Largest relative difference between the sums of two outputs' magnitudes.
TOLERANCE = 1e-4
BFLOAT16_TOLERANCE = 2e-2


class DifferentOutputError(Exception):
    """An engine does not compute what i2vbench computes, so their times cannot be compared."""


@dataclass
class Timings:
    """CPU seconds of one call in every round, by engine."""

    seconds: dict[str, list[float]] = field(default_factory=dict)
    # An engine's time over that of i2vbench in the same round.
    ratios: dict[str, list[float]] = field(default_factory=dict)
    errors: dict[str, float] = field(default_factory=dict)

    def add_round(self, seconds: dict[str, float]) -> None:
        for engine, value in seconds.items():
            self.seconds.setdefault(engine, []).append(value)
            if engine != OURS:
                self.ratios.setdefault(engine, []).append(value / seconds[OURS])

    def milliseconds(self, engine: str) -> str:
        if engine not in self.seconds:
            return "–"
        value = 1000 * statistics.median(self.seconds[engine])
        error = f" ({self.errors[engine]:.0e})" if engine in self.errors else ""
        return (f"{value:.0f}" if value >= 10 else f"{value:.1f}") + error

    def cells(self) -> list[str]:
        fastest = min(self.ratios, key=lambda engine: statistics.median(self.ratios[engine]))
        ratios = self.ratios[fastest]
        spread = f"{min(ratios):.2f}–{max(ratios):.2f}" if len(ratios) > 1 else "one round"
        times = [self.milliseconds(engine) for engine in [OURS, *ENGINES]]
        return [*times, fastest, f"{statistics.median(ratios):.2f}", spread]


def keep_freed_memory() -> None:
    """Stops glibc from returning large blocks to the system. PyTorch would pay for page faults in every call."""
    trim_threshold = -1
    mmap_max = -4
    libc = ctypes.CDLL(None)
    libc.mallopt(trim_threshold, -1)
    libc.mallopt(mmap_max, 0)


def load_onnx_runtime(model: Path, inputs: list[Any]) -> Call:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    session = onnxruntime.InferenceSession(str(model), options, providers=["CPUExecutionProvider"])
    feed = {entry.name: value for entry, value in zip(session.get_inputs(), inputs, strict=True)}
    return lambda: session.run(None, feed)[0]


def load_openvino(model: Path, inputs: list[Any], *, in_float32: bool) -> Call:
    settings: dict[str, Any] = {"INFERENCE_NUM_THREADS": 1, "ENABLE_CPU_PINNING": False}
    if in_float32:
        settings["INFERENCE_PRECISION_HINT"] = "f32"
    compiled = openvino.Core().compile_model(str(model), "CPU", settings)
    return lambda: compiled(inputs)[0]


LOADERS: dict[str, Callable[[Path, list[Any]], Call]] = {
    ONNX_RUNTIME: load_onnx_runtime,
    OPENVINO: partial(load_openvino, in_float32=True),
    OPENVINO_DEFAULT: partial(load_openvino, in_float32=False),
}


def relative_error(found: Any, expected: Any) -> float:
    exact = np.asarray(expected, np.float64).ravel()
    return float(np.linalg.norm(np.asarray(found, np.float64).ravel() - exact) / np.linalg.norm(exact))


def baselines(case: Case, engines: list[str], folder: Path, timings: Timings) -> Iterator[dict[str, Call]]:
    """The calls of each chosen engine, which is loaded when its turn comes. Other libraries count as part of PyTorch."""
    ways = {way: call for way, call in case.prepare().items() if way != SLOW_WAY}
    if PYTORCH in engines:
        yield {PYTORCH if way in PYTORCH_WAYS else LIBRARY_NAMES.get(way, way): call for way, call in ways.items()}
    forwards = [call for way, call in ways.items() if way in PYTORCH_WAYS and isinstance(call, Forward)]
    loaders = {engine: load for engine, load in LOADERS.items() if engine in engines}
    if not forwards or not loaders:
        return
    model = folder / "model.onnx"
    with warnings.catch_warnings():
        # The tracer warns that shapes become constants, which is what the comparison wants.
        warnings.simplefilter("ignore")
        forwards[-1].export(model)
    inputs = [tensor.numpy() for tensor in forwards[-1].inputs]
    expected = forwards[-1]().numpy()
    del ways, forwards
    for engine, load in loaders.items():
        gc.collect()
        calls = {engine: load(model, inputs)}
        timings.errors[engine] = relative_error(calls[engine](), expected)
        yield calls


def require_same_output(engine: str, output: Any, exact: Any) -> None:
    """Compares sums, because i2vbench keeps the channels last."""
    count, total = exact.size, float(np.abs(exact).sum())
    tolerance = BFLOAT16_TOLERANCE if engine == OPENVINO_DEFAULT else TOLERANCE
    values = np.asarray(output, np.float64)
    found = float(np.abs(values).sum())
    if values.size != count or not math.isclose(found, total, rel_tol=tolerance):
        raise DifferentOutputError(
            f"{engine} gives {values.size} outputs of total {found:.6g}, but {OURS} gives {count} of total {total:.6g}"
        )


def cpu_seconds(call: Call) -> float:
    """The mean of as many calls as fill a sample, which is how the worker of i2vbench times itself."""
    calls = 0
    clock_start = time.perf_counter()
    cpu_start = time.process_time()
    while calls == 0 or time.perf_counter() - clock_start < SAMPLE_SECONDS:
        call()
        calls += 1
    return (time.process_time() - cpu_start) / calls


def take_turns(case: Case, calls: dict[str, Call], ours: Worker, rounds: int, timings: Timings) -> None:
    for number in range(1, rounds + 1):
        seconds = {OURS: ours.run("")[1]} | {engine: cpu_seconds(call) for engine, call in calls.items()}
        timings.add_round(seconds)
        times = ", ".join(f"{engine} {1000 * value:.1f} ms" for engine, value in seconds.items())
        print(f"{case.name} round {number}/{rounds}: {times}", file=sys.stderr)


def start(program: Path, case: Case, precision: str) -> Worker:
    return Worker(Candidate(OURS, [str(program), "--threads", "1", "--precision", precision], is_ours=True), case.name)


def output_of(ours: Worker) -> Any:
    return np.frombuffer(base64.b64decode(ours.ask("values")), np.float32).astype(np.float64)


def measure(case: Case, engines: list[str], program: Path, precision: str, rounds: int) -> Timings | None:
    """Returns None if none of the engines can run the case."""
    timings = Timings()
    ours = start(program, case, "fp32")
    exact = output_of(ours)
    if precision != "fp32":
        ours.close()  # type: ignore[no-untyped-call]
        ours = start(program, case, precision)
        timings.errors[OURS] = relative_error(output_of(ours), exact)
    try:
        with tempfile.TemporaryDirectory() as folder:
            groups = baselines(case, engines, Path(folder), timings)
            if not case.large:
                groups = iter([{engine: call for calls in groups for engine, call in calls.items()}])
            for calls in filter(None, groups):
                for engine in calls:
                    require_same_output(engine, calls[engine](), exact)
                take_turns(case, calls, ours, rounds, timings)
                # Frees the engine's memory before the next one is loaded.
                calls.clear()
    finally:
        ours.close()  # type: ignore[no-untyped-call]
    return timings if timings.ratios else None


def parse_options() -> argparse.Namespace:
    # Decoding needs a video, which the environment variable CLIP names.
    usual = [case.name for case in CASES if case.name != "decode" or "CLIP" in os.environ]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--cases", default=",".join(usual), help="names, separated by commas (default: all)")
    parser.add_argument("--engines", default=",".join(ENGINES), help="separated by commas (default: %(default)s)")
    parser.add_argument("--precision", choices=["fp32", "int16"], default="fp32", help="of i2vbench")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--ours", type=Path, default=ROOT / ".build/release/i2vbench-benchmark")
    options = parser.parse_args()
    options.cases = options.cases.split(",")
    options.engines = options.engines.split(",")
    for kind, names, known in [("case", options.cases, usual), ("engine", options.engines, ENGINES)]:
        for name in names:
            if name not in known:
                parser.error(f"unknown {kind} “{name}”; choose from {', '.join(known)}")
    if options.rounds < 1:
        parser.error(f"--rounds must be at least 1, found {options.rounds}")
    if not options.ours.is_file():
        parser.error(f"{options.ours} is missing; run `swift build -c release --product i2vbench-benchmark`")
    return options


def print_row(cells: list[str]) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)


def main() -> int:
    options = parse_options()
    keep_freed_memory()
    torch.set_num_threads(1)
    torch.set_grad_enabled(False)
    print(f"PyTorch {torch.__version__}, ONNX Runtime {onnxruntime.__version__}, OpenVINO {openvino.__version__}\n")
    print_row(["case", *(f"{engine}, ms" for engine in [OURS, *ENGINES]), "fastest baseline", "ratio", "range"])
    print_row(["---", *["---:"] * (1 + len(ENGINES)), "---", "---:", "---:"])
    cases = {case.name: case for case in CASES}
    failed = False
    for name in options.cases:
        try:
            timings = measure(cases[name], options.engines, options.ours, options.precision, options.rounds)
        except (DifferentOutputError, RuntimeError) as error:
            print(f"{name} failed: {error}", file=sys.stderr)
            failed = True
            continue
        if timings:
            print_row([cases[name].title, *timings.cells()])
        else:
            print(f"{name} is skipped: only PyTorch can run it", file=sys.stderr)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
