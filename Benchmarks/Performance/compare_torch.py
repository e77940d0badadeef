#!/usr/bin/env python3
"""Times i2vbench's networks against PyTorch on the same work, in turn, and prints a Markdown table.

    pip install -r Benchmarks/Performance/requirements.txt
    swift build -c release --product i2vbench-benchmark
    python3 Benchmarks/Performance/compare_torch.py [--cases clip_image,unet] [--rounds 3] [--precision int16]
    python3 Benchmarks/Performance/compare_torch.py --device cuda --precision fp16 --cases unet,vae_decode
    python3 Benchmarks/Performance/compare_torch.py --check Tests/Parity    # torch networks against golden outputs

Each candidate is one process that keeps its network; the driver walks them in turn (A B C A B C) and takes medians.
PyTorch runs twice: as installed, and with an allocator that keeps freed memory, which is the stronger peer. On a GPU it
runs as it is and compiled.
A worker prints `ready`, then answers every line `run` (or `run WAY`) with the seconds of one call, on the clock and of
the processors, and `sum` with the number of its outputs and the sum of their magnitudes; candidates that disagree are not
compared. Ours answer `floor` with the seconds that the work takes at the processor's peak. PyTorch's workers
answer `ways` with the ways in which they can do the work: as written in torch_reference, and by the libraries that
have the same network (transformers, timm, torchvision, diffusers), where these are installed; the peak of their memory
then covers both.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import time
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
THREADS = 2
TUNED = {"MALLOC_MMAP_MAX_": "0", "MALLOC_TRIM_THRESHOLD_": "100000000000"}
# A sample of a short call is the median of calls that fill this many seconds.
SAMPLE_SECONDS = 0.25


def torch_device(device: str) -> str:
    """PyTorch's peer of a device of ours: `onnx-cpu` is a processor too."""
    return device if device.startswith("cuda") else "cpu"


def worker(name: str, precision: str, device: str):
    """Serves one case on stdin and stdout."""
    import torch

    from torch_reference import synthetic
    from torch_reference.cases import CASES

    torch.set_num_threads(THREADS)
    synthetic.DEVICE = torch_device(device)
    synthetic.TYPE = torch.float16 if precision == "fp16" else torch.float32
    is_gpu = synthetic.DEVICE != "cpu"
    case = next(case for case in CASES if case.name == name)
    # bfloat16 is what PyTorch has of 16 bits on a CPU.
    with torch.inference_mode(), torch.autocast("cpu", torch.bfloat16, enabled=precision == "int16"):
        ways = case.prepare()
        if is_gpu:
            ways |= {f"{way} compiled".strip(): torch.compile(call) for way, call in ways.items()}
        totals = {way: (output.numel(), output.double().abs().sum().item())
                  for way, output in ((way, call()) for way, call in ways.items())}
        print("ready", flush=True)
        for line in sys.stdin:
            if line.strip() == "ways":
                print(json.dumps(list(ways)), flush=True)
                continue
            if line.startswith("sum"):
                print(*totals[line.strip().removeprefix("sum").strip()], flush=True)
                continue
            call = ways[line.strip().removeprefix("run").strip()]
            samples, used = [], time.process_time()
            while not samples or sum(samples) < SAMPLE_SECONDS:
                start = time.perf_counter()
                call()
                if is_gpu:
                    torch.cuda.synchronize()
                samples.append(time.perf_counter() - start)
            print(statistics.median(samples), (time.process_time() - used) / len(samples), flush=True)


@dataclass
class Candidate:
    """A way to run a case: a command and its environment."""

    label: str
    command: list
    environment: dict = field(default_factory=dict)
    is_ours: bool = False
    # Whether the processor's peak in fp32 is what limits it.
    has_floor: bool = False


class Worker:
    def __init__(self, candidate: Candidate, case: str):
        self.candidate = candidate
        environment = {**os.environ, **candidate.environment, "OMP_NUM_THREADS": str(THREADS)}
        self.process = subprocess.Popen(
            [*candidate.command, "--worker", case], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            text=True, env=environment)
        self.peak = 0
        if self.answer() != "ready":
            raise SystemExit(f"{candidate.label}: expected “ready” for {case}; see its message above")
        self.ways = [""] if candidate.is_ours else json.loads(self.ask("ways"))

    def ask(self, question: str) -> str:
        self.process.stdin.write(question.strip() + "\n")
        self.process.stdin.flush()
        return self.answer()

    def answer(self) -> str:
        line = self.process.stdout.readline().strip()
        if not line:
            self.process.wait()
            raise SystemExit(f"{self.candidate.label} ended with exit code {self.process.returncode}")
        return line

    def run(self, way: str) -> tuple:
        """Seconds of one call, and of the processors; the largest resident memory since the call began is kept."""
        folder = Path(f"/proc/{self.process.pid}")
        (folder / "clear_refs").write_text("5")
        seconds, busy = map(float, self.ask(f"run {way}").split())
        status = (folder / "status").read_text()
        kilobytes = next(line.split()[1] for line in status.splitlines() if line.startswith("VmHWM"))
        self.peak = max(self.peak, int(kilobytes) * 1024)
        return seconds, busy

    def total(self, way: str) -> tuple:
        """Number of outputs and the sum of their magnitudes: the same where the same work is done."""
        count, total = self.ask(f"sum {way}").split()
        return int(count), float(total)

    def close(self):
        self.process.stdin.close()
        self.process.wait()


@dataclass
class Result:
    # On the clock, and of the processors, for every round.
    seconds: list = field(default_factory=list)
    # The same of i2vbench in these rounds.
    ours: list = field(default_factory=list)
    peak: int = 0
    # Seconds at the processor's peak, for every round; 0 for work that counts no operations.
    floors: list = field(default_factory=list)

    @property
    def share(self):
        """Of the best peak that was seen: other load only lowers it."""
        return f"{100 * min(self.floors) / self.median:.0f}" if any(self.floors) else "–"

    @property
    def median(self):
        return statistics.median(clock for clock, _ in self.seconds)

    @property
    def ratios(self):
        """Medians of the rounds' ratios: on the clock, and of processor time."""
        rounds = [(clock / own[0], busy / own[1]) for (clock, busy), own in zip(self.seconds, self.ours)]
        return "{:.2f} ({:.2f})".format(*map(statistics.median, zip(*rounds)))


def require_same_work(case, workers, precision: str):
    """Two forwards whose outputs differ are not a comparison."""
    count, total = workers[0].total(workers[0].ways[0])
    tolerance = 1e-4 if precision == "fp32" else 2e-2
    for one, way in ((one, way) for one in workers for way in one.ways):
        number, value = one.total(way)
        if number != count or abs(value - total) > tolerance * abs(total):
            raise SystemExit(
                f"{case.name}: {workers[0].candidate.label} gives {count} outputs of total {total:.6g}, "
                f"{one.candidate.label} {way} gives {number} of {value:.6g}; they do not do the same work")


def measure(case, candidates, rounds: int, precision: str):
    """{(label, way): Result}. Large cases hold two processes at a time: ours beside each of the others."""
    ours = [c for c in candidates if c.is_ours]
    others = [c for c in candidates if not c.is_ours]
    groups = [ours + [other] for other in others] if case.large else [ours + others]
    results = {}
    for group in groups:
        workers = [Worker(candidate, case.name) for candidate in group]
        require_same_work(case, workers, precision)
        for number in range(rounds):
            for one in workers:
                for way in one.ways:
                    result = results.setdefault((one.candidate.label, way), Result())
                    result.seconds.append(one.run(way))
                    result.ours += [results[c.label, ""].seconds[-1] for c in ours]
                    result.peak = max(result.peak, one.peak)
                    if one.candidate.has_floor:
                        result.floors.append(float(one.ask("floor")))
                    print(
                        f"{case.name} round {number + 1}/{rounds} {one.candidate.label} {way}: "
                        f"{result.seconds[-1][0] * 1000:.1f} ms", file=sys.stderr)
        for one in workers:
            one.close()
    return results


def rows(case, results, candidates):
    """One row for each way PyTorch does the work."""
    ours = next((results[c.label, ""] for c in candidates if c.is_ours), None)
    others = [c.label for c in candidates if not c.is_ours]
    ways = dict.fromkeys(way for label, way in results if label in others)
    for way in ways:
        found = [results[label, way] for label in others]
        times = [ours] + found if ours else found
        ratios = [r.ratios for r in found] if ours else []
        peaks = [f"{r.peak / 2**30:.2f}" for r in times]
        title = case.title + (f" ({way})" if way else "")
        shares = [ours.share for c in candidates if c.has_floor]
        yield [title, *(f"{r.median * 1000:.1f}" for r in times), *ratios, *shares, " / ".join(peaks)]


def header(candidates):
    labels = [c.label for c in candidates]
    others = [c.label for c in candidates if not c.is_ours]
    ratios = [f"ratio to {label} (of processor time)" for label in others] if len(others) < len(candidates) else []
    shares = [f"{c.label}, % of the processor's peak" for c in candidates if c.has_floor]
    return ["case", *(f"{label}, ms" for label in labels), *ratios, *shares, "peak of main memory, GiB"]


def candidates(options):
    is_cpu = options.device == "cpu"
    place = [] if is_cpu else ["--device", options.device, "--precision", options.precision]
    python = [sys.executable, str(Path(__file__).resolve()), *place]
    peers = [Candidate("torch", python)] + ([Candidate("torch tuned", python, TUNED)] if is_cpu else [])
    ours = [options.ours, *place]
    label = "i2vbench"
    if options.precision == "int16":
        peers.append(Candidate("torch tuned bf16", [*python, "--precision", "int16"], TUNED))
        ours += ["--precision", "int16"]
        label = "i2vbench int16"
    if options.peers:
        peers = [peer for peer in peers if peer.label in options.peers.split(",")]
    if options.torch_only:
        return peers
    if not Path(options.ours).is_file():
        raise SystemExit(
            f"{options.ours}: not found; run `swift build -c release --product i2vbench-benchmark`, "
            "or time PyTorch alone with --torch-only")
    return [Candidate(label, ours, is_ours=True, has_floor=is_cpu and options.precision == "fp32"), *peers]


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--cases", help="names, separated by commas (all)")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--precision", choices=["fp32", "int16", "fp16"], default="fp32")
    parser.add_argument("--device", default="cpu", help="cpu, cuda or cuda:N")
    parser.add_argument("--ours", default=str(ROOT / ".build/release/i2vbench-benchmark"))
    parser.add_argument("--torch-only", action="store_true")
    parser.add_argument("--peers", help="only these labels of PyTorch, such as “torch tuned”")
    parser.add_argument("--check", metavar="FOLDER", type=Path, help="compare torch with golden outputs")
    parser.add_argument("--worker", metavar="CASE", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.precision == ("fp16" if options.device == "cpu" else "int16"):
        parser.error("fp16 needs a GPU (--device cuda), int16 the processor")
    if options.worker:
        return worker(options.worker, options.precision, options.device)

    from torch_reference.cases import CASES

    if options.check:
        from torch_reference.checks import check

        try:
            return sys.exit(1 if check(options.check) else 0)
        except FileNotFoundError as error:
            parser.error(f"{error}; --check needs the golden values in {ROOT / 'Tests/Parity'}")
    names = options.cases.split(",") if options.cases else [case.name for case in CASES]
    unknown = set(names) - {case.name for case in CASES}
    if unknown:
        parser.error(f"unknown case {', '.join(sorted(unknown))}; known: {', '.join(c.name for c in CASES)}")
    chosen = candidates(options)
    head = header(chosen)
    print("| " + " | ".join(head) + " |")
    print("| :--- |" + " ---: |" * (len(head) - 1), flush=True)
    for case in CASES:
        if case.name in names:
            for row in rows(case, measure(case, chosen, options.rounds, options.precision), chosen):
                print("| " + " | ".join(row) + " |", flush=True)


if __name__ == "__main__":
    main()
