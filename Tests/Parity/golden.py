"""What the make_*.py scripts share: options, synthetic tensors, and the comparison with the committed files."""

import argparse
import importlib.util
import json
import math
import runpy
import sys
import types
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path

FOLDER = Path(__file__).resolve().parent
ADVICE = f"{FOLDER / 'README.md'} lists the checkouts and packages that each script needs."

try:
    import synthetic
    import torch
    from safetensors import safe_open
    from safetensors.torch import load_file, save_file
    from torch import Tensor, nn
except ImportError as error:
    sys.exit(f"{error}. {ADVICE}")

Tensors = dict[str, Tensor]


def unit(name: str, *shape: int) -> Tensor:
    """A synthetic input in [-1, 1)."""
    return torch.from_numpy(synthetic.unit(f"input:{name}", shape))


def noise(name: str, *shape: int) -> Tensor:
    """A synthetic input of variance 1."""
    return unit(name, *shape) * math.sqrt(3)


def pixels(name: str, *shape: int) -> Tensor:
    """A synthetic input of bytes."""
    return ((unit(name, *shape) + 1) * 128).floor().to(torch.uint8)


def weight(name: str, like: Tensor) -> Tensor:
    return torch.from_numpy(synthetic.weight(name, like.shape))


def fill(model: nn.Module, value: Callable[[str, Tensor], Tensor] = weight) -> nn.Module:
    """Where two names share a tensor, the later one decides."""
    for name, tensor in model.state_dict().items():
        if tensor.is_floating_point():
            tensor.copy_(value(name, tensor))
    return model.eval()


@contextmanager
def recording(model: nn.Module, layers: Iterable[str]) -> Iterator[Tensors]:
    """Collects the outputs of the named layers. Of a layer that returns a tuple, it keeps the first element."""
    outputs: Tensors = {}

    def record(name: str, _layer: nn.Module, _arguments: object, output: Tensor | tuple) -> None:
        # The next layer may work in place.
        outputs[name] = (output[0] if isinstance(output, tuple) else output).clone()

    with ExitStack() as hooks:
        for name in layers:
            hooks.enter_context(model.get_submodule(name).register_forward_hook(partial(record, name)))
        yield outputs


def skip_initialisers(*packages: str) -> None:
    """Makes submodules importable without their package's __init__.py, which imports every network that it has."""
    for name in packages:
        if name in sys.modules:
            continue
        specification = importlib.util.find_spec(name)
        if specification is None:
            raise ModuleNotFoundError(f"No module named '{name}'")
        module = types.ModuleType(name)
        module.__path__ = list(specification.submodule_search_locations)
        sys.modules[name] = module


def import_torchvision() -> None:
    """Imports torchvision with the accuracy check's workaround, which lets its CUDA build load beside PyTorch's CPU build."""
    runpy.run_path(str(FOLDER.parents[1] / "Benchmarks/Accuracy/cpu_torchvision.py"))
    importlib.import_module("torchvision")


def report(path: str, summary: str, problems: Sequence[str] = ()) -> bool:
    print(f"{'FAIL' if problems else 'ok  '} {path}: {summary}", *problems, sep="\n       ", flush=True)
    return not problems


@dataclass
class TensorFile:
    """The recomputed contents of a safetensors file, whose path is relative to this folder."""

    path: str
    tensors: Tensors
    tolerances: Mapping[str, float]
    """Bounds on the largest absolute difference. A tensor without one must be equal."""

    def committed(self) -> Tensors:
        return load_file(FOLDER / self.path)

    def check(self) -> bool:
        committed = self.committed()
        problems = []
        ratios = []
        for name, expected in committed.items():
            found = self.tensors.get(name)
            if found is None:
                problems.append(f"{name} was not recomputed")
            elif found.shape != expected.shape or found.dtype != expected.dtype:
                problems.append(f"{name} is {found.dtype} {list(found.shape)}, not {expected.dtype} {list(expected.shape)}")
            else:
                difference = (found.double() - expected.double()).abs().nan_to_num(nan=math.inf, posinf=math.inf).max()
                tolerance = self.tolerances.get(name, 0)
                ratios.append((difference / tolerance).item() if difference else 0.0)
                if difference > tolerance:
                    problems.append(f"{name} differs by {difference:.2e}; its tolerance is {tolerance:.0e}")
        summary = f"{len(committed) - len(problems)} of {len(committed)} tensors"
        summary += f", largest difference / tolerance {max(ratios, default=math.nan):.2g}"
        problems += [f"{name} is not in the committed file" for name in self.tensors if name not in committed]
        return report(self.path, summary, problems)

    def write(self) -> None:
        metadata = None
        if (FOLDER / self.path).exists():
            with safe_open(FOLDER / self.path, "pt") as previous:
                metadata = previous.metadata()
        save_file({name: value.contiguous().clone() for name, value in self.tensors.items()}, FOLDER / self.path, metadata)


@dataclass
class JSONFile:
    """The recomputed contents of a JSON object, which must equal the committed ones."""

    path: str
    entries: dict[str, object]

    def differing_keys(self) -> list[str]:
        committed = read_json(self.path)
        return [key for key in committed | self.entries if committed.get(key) != self.entries.get(key)]

    def check(self) -> bool:
        problems = [f"{key} differs" for key in self.differing_keys()]
        return report(self.path, "not equal" if problems else "equal", problems)

    def write(self) -> None:
        # A file with the same contents keeps its layout.
        if not (FOLDER / self.path).exists() or self.differing_keys():
            (FOLDER / self.path).write_text(json.dumps(self.entries, indent=1) + "\n")


def read_json(path: str) -> dict:
    return json.loads((FOLDER / path).read_text(encoding="utf-8"))


def option_parser(description: str) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("--write", action="store_true", help="replace the committed files instead of comparing with them")
    return parser


def options_with_checkout(description: str, repository: str, required_file: str) -> argparse.Namespace:
    """Parses the command line, and makes the checkout that it names importable."""
    parser = option_parser(description)
    address = f"https://github.com/{repository}"
    parser.add_argument("checkout", type=Path, help=f"your clone of {address}")
    options = parser.parse_args()
    if not (options.checkout / required_file).is_file():
        parser.error(f"{options.checkout / required_file} does not exist; name a clone of {address}")
    sys.path.insert(0, str(options.checkout.resolve()))
    return options


def run(files: Iterator[TensorFile | JSONFile], patterns: Sequence[str], write: bool) -> None:
    """Checks or writes the files, and exits. They must include every committed file that matches one of the patterns."""
    torch.set_num_threads(1)
    torch.set_grad_enabled(False)
    remaining = {path.relative_to(FOLDER).as_posix() for pattern in patterns for path in FOLDER.glob(pattern)}
    passed = True
    try:
        import_torchvision()
        for file in files:
            remaining.discard(file.path)
            if write:
                (FOLDER / file.path).parent.mkdir(exist_ok=True)
                file.write()
                print(f"wrote {file.path}", flush=True)
            elif (FOLDER / file.path).exists():
                passed &= file.check()
            else:
                passed &= report(file.path, "not compared", ["the file does not exist; --write creates it"])
    except ImportError as error:
        print(f"{error}. {ADVICE}", file=sys.stderr)
        passed = False
    for path in sorted(remaining):
        print(f"FAIL {path}: not recomputed")
    sys.exit(0 if passed and not remaining else 1)
