"""The worker protocol of i2vbench for Python: describe a model or metric once, then answer requests.

    from i2vbench_worker import serve

    def load(options):
        ...  # read the weights that options["checkpoint"] names

    def make(request):
        return frames  # PIL images, an array or tensor, a pipeline's output, or the path of a video

    serve(make, load=load, name="My model", fps=8, options={"checkpoint": "a.pt", "steps": 25}, restart=["checkpoint"])

Any Python that i2vbench starts finds this module. For a container, copy it with `i2vbench_reads` and `sitecustomize`.
"""

import contextlib
import glob
import hashlib
import importlib.util
import json
import math
import os
import re
import shutil
import sys
import tempfile
import traceback
import warnings
from collections.abc import Callable, Iterator
from importlib.machinery import PathFinder
from numbers import Real
from pathlib import Path
from types import ModuleType
from typing import Any, Dict, NoReturn  # noqa: UP035

import i2vbench_reads

Fields = Dict[str, Any]  # noqa: UP006 (like the quoted types, for research code on Python 3.6)

# Libraries print what they like; that goes to the log. Only answers go to i2vbench.
_answers = os.fdopen(os.dup(1), "w", buffering=1)
os.dup2(2, 1)


def tell(**message: Any) -> None:
    """Sends a line, such as tell(progress=0.5) or tell(log="loading"). It restarts the time limit."""
    _answers.write(json.dumps(message, allow_nan=False, default=lambda value: value.tolist()) + "\n")


def reject(reason: str) -> NoReturn:
    """Call it instead of `serve` to stop the command before the first video, for example if a package is missing."""
    tell(protocol=1, error=reason)
    sys.exit(1)


def serve(answer: "Callable[[Fields], Any]", load: "Callable[[Fields], Any] | None" = None, **description: Any) -> None:
    """Describes the worker and answers requests until i2vbench ends it.

    `answer` gets the fields of a request. A model returns a video, and a metric a number.
    `load` is called with the options of the first request, before `answer`. Its time does not count as generating.
    With `restart` in the description, variants share a process if they agree in the options that it lists or `load` reads.
    The files that the process reads identify the model. `files` adds to them, and `ignored_files` excludes files or folders.
    So do the environment variables that your code reads, with `variables` and `ignored_variables`.
    `options` maps each name to its default, which gives the option its type, or to a dictionary of fields.
    `components` maps the names of the parts that an ablation removes to their flags, such as {"Memory": "use_memory"}.
    """
    with i2vbench_reads.unwatched():
        _describe(description)
    # Old versions of Lightning only warn of a 64-bit seed, and go on with a random one.
    warnings.filterwarnings("error", message=r"\d{11,} is not in bounds, numpy accepts")
    floats = [name for name, option in description["options"].items() if isinstance(option.get("default"), float)]
    takes_batches = (description.get("batch") or 1) > 1
    for line in _take_input():
        requests = json.loads(line)
        for request in requests if isinstance(requests, list) else [requests]:
            try:
                _restore_floats(request["options"], floats)
                if load:
                    with _usage.reporting(request, is_loading=True):
                        load(_StartOptions(request["options"]))
                    load = None
                    tell(loaded=True)
                with _usage.reporting(request, is_loading=False):
                    result = answer(request)
                    # A generator of frames reads its files only now.
                    fields = _video_fields(result, request["output"]) if "output" in request else _score_fields(result)
                if takes_batches and "video" in fields:
                    with i2vbench_reads.unwatched():
                        fields.update(_private_copy(fields["video"], request["output"]))
                if isinstance(fields.get("error"), str):
                    fields = {**fields, "error": _cut(fields["error"], _LONGEST_REASON)}
                tell(**{**fields, "id": request["id"]})
            except Exception as error:  # noqa: BLE001 (this sample fails, the next one may work)
                with i2vbench_reads.unwatched():
                    for part in traceback.format_exception(type(error), error, error.__traceback__):
                        print(_cut(part.rstrip("\n"), _LONGEST_LOG_ENTRY), file=sys.stderr)
                    exception = None if isinstance(error, _Unusable) else type(error).__name__
                    tell(id=request["id"], error=_reason(error), exception=exception, location=_location(error))


def _restore_floats(options: Fields, names: "list[str]") -> None:
    """JSON does not tell 2.0 from 2."""
    for name in names:
        if type(options.get(name)) is int:
            options[name] = float(options[name])


def _take_input() -> "Iterator[str]":
    """Keeps the requests from the script and its children: input() and ffmpeg would wait for them, or swallow them."""
    requests = os.fdopen(os.dup(0), encoding="utf-8")
    with open(os.devnull) as nothing:
        os.dup2(nothing.fileno(), 0)
    return requests


def _describe(description: Fields) -> None:
    _reads.ignored = [os.path.abspath(path) for path in description.pop("ignored_files", [])]
    _reads.begin({"options": _given}, is_loading=True)
    _reads.update()
    description["options"] = {name: _option(name, value) for name, value in (description.get("options") or {}).items()}
    description["sees_reads"] = hasattr(sys, "addaudithook")
    modules = _own_modules()
    later = _later_modules(modules)
    for path in [*modules.values(), *later.values()]:
        _discard_stale_bytecode(path)
    description["likely_variables"] = sorted(_reads.variables.union(*map(_named_variables, {**modules, **later}.values())))
    if description.get("restart") is not None:
        declared = set(description["options"])
        read = declared if _ALL_OPTIONS in _usage.options else declared & _usage.options
        description["restart"] = sorted(read.union(description["restart"]))
    if isinstance(description.get("components"), dict):
        # As a list, because their order matters.
        description["components"] = [{"name": name, "option": flag} for name, flag in description["components"].items()]
    description["files"] = [os.path.abspath(path) for path in description.get("files") or []]
    _usage.start_path = list(sys.path)
    # Earlier processes have imported these while they worked. By now, they may come from another checkout.
    located = {name: _locate(name) for name in os.environ.get("I2VBENCH_PACKAGES", "").split()}
    tell(protocol=1, modules=modules, later_modules=later, locations=located, **description)


def _option(name: str, declared: Any) -> Fields:
    """The fields of an option, also of one that is declared by its default alone."""
    option = dict(declared) if isinstance(declared, dict) else {"default": declared}
    default = option.get("default")
    if isinstance(default, os.PathLike):
        option["default"] = os.fspath(default)
    elif isinstance(default, float):
        option.setdefault("type", "number")
    elif isinstance(default, (list, tuple, set)):
        reject(f"the default of the option “{name}” is a list. Use a number, True or False, or a text that the script splits.")
    return option


def _location(error: BaseException) -> "str | None":
    """The last line of the user's code that an exception has passed."""
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if _reads.is_own_code(os.path.abspath(frame.filename))]
    return f"{os.path.basename(own[-1].filename)}, line {own[-1].lineno}" if own else None


# In characters. A message may hold a whole tensor, and is kept for every sample.
_LONGEST_REASON = 2000
_LONGEST_LOG_ENTRY = 20_000


def _cut(text: str, limit: int) -> str:
    return text if len(text) <= limit else text[:limit - 1] + "…"


def _reason(error: Exception) -> str:
    reason = _cut(str(error) if isinstance(error, _Unusable) else f"{type(error).__name__}: {error}", _LONGEST_REASON)
    is_too_large = re.search(r"2\*\*32|4294967295|overflow|too large|out of bounds", reason, re.IGNORECASE)
    if is_too_large and "seed" in traceback.format_exc().lower():
        reason += '. request["seed"] has 64 bits; use request["seed31"], which NumPy and Lightning accept.'
    return reason


def fingerprint(folder: "str | Path") -> str:
    """Tells the files of a model from others by their names, sizes and samples of their bytes."""
    digest = hashlib.sha256()
    for path in sorted(path for path in Path(folder).rglob("*") if path.is_file()):
        size = path.stat().st_size
        digest.update(f"{path.relative_to(folder)} {size}\n".encode())
        with i2vbench_reads.unwatched(), open(path, "rb") as file:
            for part in range(16):
                file.seek(size * part // 16)
                digest.update(file.read(65536))
    return digest.hexdigest()


# What the function has returned.


class _Unusable(ValueError):
    """A result that is neither a video nor a score."""


_VIDEO_FORMS = (
    "a list of PIL images, arrays or paths of frames, an array or tensor of one video such as T×H×W×3, "
    "a pipeline's output with `frames` or `videos`, or the path of a video or of a folder of frames"
)
# Where pipelines put their frames.
_FRAME_FIELDS = ("frames", "videos", "video", "images")


def _no_video(found: str) -> _Unusable:
    return _Unusable(f"The function returned {found}, which is not a video. Return {_VIDEO_FORMS}.")


def _kind(value: Any) -> str:
    return "None" if value is None else f"a value of the type {type(value).__name__}"


def _score_fields(result: Any) -> Fields:
    if isinstance(result, dict):
        return result
    if hasattr(result, "item") and all(side == 1 for side in getattr(result, "shape", ())):
        result = result.item()
    if not isinstance(result, Real):
        raise _Unusable(f"The function returned {_kind(result)}. Return a number, or a dictionary with `value`.")
    if not math.isfinite(result):
        raise ValueError(f"the value is {float(result)}, not a number")
    return {"value": float(result)}


def _video_fields(result: Any, output: str) -> Fields:
    if not isinstance(result, dict):
        return {"video": _saved(result, output)}
    fields = {name: result[name] for name in ("fps", "error") if result.get(name) is not None}
    if "error" in fields:
        return fields
    # A script that has written its file may return facts about it, such as {"frames": 16}.
    is_written = os.path.lexists(output) or glob.glob(glob.escape(output) + ".*")
    video = result.get("video") if is_written else _frames_field(result)
    if video is not None:
        return {**fields, "video": _saved(video, output)}
    if not is_written:
        raise _no_video(f"a dictionary with the keys {list(result)}")
    return fields


def _frames_field(result: Any) -> Any:
    """The frames in a pipeline's output; None for anything else."""
    for name in _FRAME_FIELDS:
        value = result.get(name) if isinstance(result, dict) else getattr(result, name, None)
        if value is not None and not isinstance(value, Real):
            return value
    return None


def _saved(video: Any, output: str) -> str:
    """The path of the video, after writing it if it is in memory."""
    if isinstance(video, (str, os.PathLike)):
        return os.path.abspath(video)
    if hasattr(video, "shape"):
        return _saved_array(_array(video), output)
    frames = _frames_field(video)
    if frames is not None:
        return _saved(frames, output)
    if isinstance(video, (bytes, dict)) or not (hasattr(video, "__iter__") or hasattr(video, "__getitem__")):
        raise _no_video(_kind(video))

    items = list(video)
    if not items:
        raise _no_video(f"an empty {type(video).__name__}")
    if len(items) == 1 and not _is_frame(items[0]):
        return _saved(items[0], output)
    if all(isinstance(item, (str, os.PathLike)) for item in items):
        return _saved_files(items, output)
    if not all(_is_frame(item) for item in items):
        kinds = ", ".join(sorted({type(item).__name__ for item in items}))
        raise _no_video(f"a {type(video).__name__} of {len(items)} items that are not single frames ({kinds})")
    arrays = [_array(item) for item in items]
    shapes = sorted({array.shape for array in arrays})
    if len(shapes) > 1:
        raise _no_video(f"frames of different shapes, such as {shapes[0]} and {shapes[1]}")
    return _saved_array(importlib.import_module("numpy").stack(arrays), output)


def _is_frame(item: Any) -> bool:
    if isinstance(item, (list, tuple)):
        # Rows of pixels as plain lists.
        return bool(item) and isinstance(item[0], (list, tuple))
    return hasattr(item, "convert") or len(getattr(item, "shape", ())) in (2, 3)


def _array(value: Any) -> Any:
    if hasattr(value, "convert"):
        value = value.convert("RGB")
    if hasattr(value, "detach"):
        value = value.detach().cpu()
        # NumPy has neither bfloat16 nor the 8-bit floats.
        if value.is_floating_point() and value.element_size() < 4:
            value = value.float()
        value = value.numpy()
    array = importlib.import_module("numpy").asarray(value)
    # JAX gives its narrow floats such a type.
    return array.astype("float32") if array.dtype.kind == "V" else array


def _saved_array(frames: Any, output: str) -> str:
    numpy = importlib.import_module("numpy")
    if frames.dtype.kind not in "fiu":
        raise _no_video(f"an array of the type {frames.dtype}")
    if frames.ndim not in (3, 4, 5):
        raise _no_video(f"an array of the shape {frames.shape}")
    if frames.ndim == 5 and len(frames) != 1:
        raise _no_video(f"a batch of {len(frames)} videos")
    if not numpy.isfinite(frames).all():
        raise ValueError("some pixels are not a number (NaN)")
    numpy.savez(output + ".npz", frames=numpy.ascontiguousarray(frames))
    return output + ".npz"


def _saved_files(paths: "list[Any]", output: str) -> str:
    # The frames themselves may lie in `output`.
    folder = output + "-frames"
    os.mkdir(folder)
    for number, path in enumerate(paths):
        shutil.copyfile(path, os.path.join(folder, f"{number:06}{os.path.splitext(path)[1]}"))
    return folder


def _private_copy(video: str, output: str) -> Fields:
    """Copies a video out of the way of the batch's next request, which may write to the same path."""
    original = os.path.realpath(video)
    own = os.path.realpath(output)
    if not os.path.exists(original) or original == own or original.startswith((own + ".", own + "-", own + os.sep)):
        return {}
    copy = output + "-copy" + os.path.splitext(video)[1]
    if os.path.isdir(original):
        shutil.copytree(original, copy)
    else:
        shutil.copyfile(original, copy)
    return {"video": copy, "copied_from": original}


# What the process has used: source files, packages and options.


_STANDARD_LIBRARY = os.path.dirname(os.__file__) + os.sep


def _module_files() -> "Iterator[tuple[str, str]]":
    for name, module in list(sys.modules.items()):
        # vars() avoids the imports that lazy modules start when an attribute is read.
        path = vars(module).get("__file__") if issubclass(type(module), ModuleType) else None
        if isinstance(path, str):
            yield name, os.path.abspath(path)


def _own_modules() -> "dict[str, str]":
    """The paths of the user's modules that are imported now, by their names."""
    return {name: path for name, path in _module_files() if name != "__mp_main__" and _reads.is_own_code(path)}


_IMPORT = re.compile(r"(?:^|[;:])[ \t]*(?:from[ \t]+([.\w]+)[ \t]+)?import[ \t]+(\([^)]*\)|[\w \t.,*]+)", re.MULTILINE)


def _later_modules(modules: "dict[str, str]") -> "dict[str, str]":
    """The user's modules that further import statements name, such as those in `load`. None of them is run.

    They give shards on different machines the same name for the same code before any has loaded the model.
    """
    found = dict(modules)
    pending = list(modules)
    tried = set(sys.modules)
    while pending:
        importer = pending.pop()
        for name in _imported_names(importer, found[importer]):
            if name in tried:
                continue
            tried.add(name)
            path = _find(name)
            if path and _reads.is_own_code(path):
                found[name] = path
                pending.append(name)
    return {name: path for name, path in found.items() if name not in modules}


def _imported_names(importer: str, path: str) -> "Iterator[str]":
    """Everything that the import statements of a file may mean, with parent packages."""
    if not path.endswith(".py"):
        return
    package = importer if os.path.basename(path) == "__init__.py" else importer.rpartition(".")[0]
    for source, targets in _IMPORT.findall(Path(path).read_text(errors="replace")):
        for target in targets.strip("()").split(","):
            words = target.split()
            if not words:
                continue
            separator = "" if not source or source.endswith(".") else "."
            try:
                parts = importlib.util.resolve_name(source + separator + words[0], package).split(".")
            except (ImportError, ValueError):  # A relative import outside a package.
                continue
            for count in range(1, len(parts) + 1):
                yield ".".join(parts[:count])


_VARIABLE = re.compile(r"""(?:\benviron\s*(?:\[|\.get\()|\bgetenv\()\s*["'](\w+)["']""")


def _named_variables(path: str) -> "list[str]":
    """The environment variables that a file seems to read, for results that were stored before such reads were recorded."""
    return _VARIABLE.findall(Path(path).read_text(errors="replace")) if path.endswith(".py") else []


def _find(name: str) -> "str | None":
    """The file of a module. importlib's own function would import the parent packages."""
    top, *rest = name.split(".")
    try:
        spec = importlib.util.find_spec(top)
        for part in rest:
            folders = spec.submodule_search_locations if spec else None
            spec = PathFinder.find_spec(part, list(folders)) if folders else None
    except Exception:  # noqa: BLE001
        # Any library may have installed a finder. A module that is not found here is noticed when it is loaded.
        return None
    return os.path.abspath(spec.origin) if spec and spec.origin and spec.has_location else None


def _locate(package: str) -> str:
    """The file of a top-level module, by the search path that the script had before `serve`; empty if there is none."""
    for finder in sys.meta_path:
        try:
            spec = finder.find_spec(package, _usage.start_path if finder is PathFinder else None)
        except Exception:  # noqa: BLE001, S112 (as in `_find`)
            continue
        if spec and spec.origin and spec.has_location:
            return os.path.abspath(spec.origin)
        if spec and spec.submodule_search_locations:
            return os.path.abspath(os.path.join(next(iter(spec.submodule_search_locations)), "__init__.py"))
    return ""


def _discard_stale_bytecode(path: str) -> None:
    """Python misses an edit that keeps a file's size and falls into the same second, and runs the old code."""
    with contextlib.suppress(OSError):
        bytecode = importlib.util.cache_from_source(path)
        if os.stat(bytecode).st_mtime_ns < os.stat(path).st_mtime_ns:
            os.remove(bytecode)


def _packages() -> "dict[str, str]":
    """The versions of Python and of the imported packages, as they state them."""
    versions = {"python": ".".join(map(str, sys.version_info[:3]))}
    for name, module in list(sys.modules.items()):
        if "." in name or name.startswith("_") or not issubclass(type(module), ModuleType):
            continue
        fields = vars(module)
        # transformers and diffusers replace themselves by lazy modules, which keep their constants apart.
        constants = fields.get("_objects")
        version = fields.get("__version__") or (constants.get("__version__") if isinstance(constants, dict) else None)
        path = fields.get("__file__") or _STANDARD_LIBRARY
        is_standard = path.startswith(_STANDARD_LIBRARY) and "-packages" not in path
        if isinstance(version, str) and not is_standard:
            versions[name] = str(version)
    return versions


class _Usage:
    """Collects what this process has used, and tells i2vbench what is new."""

    def __init__(self) -> None:
        self.options: set[str] = set()
        self.start_path: list[str] = []
        self._module_count = 0
        self._imports: Fields = {}
        self._reported: Fields = {}

    def _look_at_modules(self) -> None:
        self._module_count = len(sys.modules)
        modules: dict[str, str] = {}
        for name, path in _own_modules().items():
            modules.setdefault(path, name)
        # Extension modules, and all modules before Python 3.8, are loaded without an event.
        for path in modules.keys() - _reads.code:
            i2vbench_reads.note(i2vbench_reads.RUN, path)
        packages = {name.partition(".")[0] for name in modules.values()}
        locations = {name: _locate(name) for name in packages}
        self._imports = {"modules": modules, "locations": locations, "packages": _packages()}

    @contextlib.contextmanager
    def reporting(self, request: Fields, is_loading: bool) -> "Iterator[None]":
        _reads.begin(request, is_loading)
        has_failed = True
        try:
            yield
            has_failed = False
        finally:
            _reads.update(has_failed)
            if len(sys.modules) != self._module_count:
                self._look_at_modules()
                _reads.update(has_failed)
            usage = {**_reads.report(), "options": sorted(self.options), **self._imports}
            if usage != self._reported:
                self._reported = usage
                tell(used=usage)


_ALL_OPTIONS = "*"


class _StartOptions(Fields):
    """Options that hold for the whole process. Each one that is read needs a restart when its value changes."""

    def __getitem__(self, name: str) -> Any:
        _usage.options.add(name)
        return super().__getitem__(name)

    def __contains__(self, name: Any) -> bool:
        _usage.options.add(name)
        return super().__contains__(name)

    def get(self, name: str, default: Any = None) -> Any:
        _usage.options.add(name)
        return super().get(name, default)

    def pop(self, name: str, *default: Any) -> Any:
        _usage.options.add(name)
        return super().pop(name, *default)

    def setdefault(self, name: str, default: Any = None) -> Any:
        _usage.options.add(name)
        return super().setdefault(name, default)

    def _all(self) -> Fields:
        # An option that has no value now may have one in another variant.
        _usage.options.add(_ALL_OPTIONS)
        return dict(super().items())

    def __iter__(self) -> "Iterator[str]":
        return iter(self._all())

    def keys(self) -> Any:
        return self._all().keys()

    def values(self) -> Any:
        return self._all().values()

    def items(self) -> Any:
        return self._all().items()

    def copy(self) -> Fields:
        return self._all()

    def __reduce__(self) -> Any:
        return dict, (self._all(),)


i2vbench_reads.watch()
with i2vbench_reads.unwatched():
    _reads = i2vbench_reads.Reads(tempfile.gettempdir())
_usage = _Usage()

_given = json.loads(os.environ.get("I2VBENCH_OPTIONS", "{}"))

given: Fields = _StartOptions(_given)
"""Options as the user wrote them, for descriptions that depend on them."""
