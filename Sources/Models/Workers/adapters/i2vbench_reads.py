"""Finds the files that a model consists of, those that its Python processes read and did not write, and its variables.

Every process appends what it does with files to one journal (`watch`). The process that answers i2vbench draws the
conclusions (`Reads`). Like `i2vbench_worker`, this runs on Python 3.6, but it sees reads only from 3.8 on.
"""

import atexit
import contextlib
import functools
import hashlib
import json
import mmap
import os
import re
import stat
import sys
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from importlib.machinery import SourceFileLoader
from types import FunctionType, ModuleType
from typing import Any

# What a process can do with a path.
READ = "read"
RUN = "run"  # As Python code.
WRITE = "write"
UPDATE = "update"  # Opened for both, as numpy.memmap and SQLite do by default.
MAP = "map"
PASS = "pass"  # To a program whose reads cannot be seen.
ASK = "ask"  # The user's code has tested whether it exists, or goes on if it cannot be opened.
DATE = "date"  # The user's code has asked when it was changed.
LIST = "list"
FOLLOW = "follow"  # A symbolic link.
RESOLVE = "resolve"  # The same, in the user's code.
VARIABLE = "variable"  # The user's code has read the environment variable of this name.

ABSENT = ""
_FOLDER = "folder"
# Larger files are only stamped here. i2vbench hashes them, and remembers the result.
_LARGE = 1 << 20
_STAMP = "stamp "
_JOURNAL = "I2VBENCH_READS"
_HERE = os.path.dirname(os.path.abspath(__file__))

_INSTALLED = re.compile(
    r"/(site|dist)-packages(/|$)|/lib(64)?/python\d|/(__pycache__|\.git)(/|$)|\.(egg|dist)-info/|/pyvenv\.cfg$"
    r"|_\w+\.resources/|/i2vbench_\w+\.bundle/|/i2vbench_(worker|reads)\.py$|^/(proc|sys|dev(?!/shm))/"
)
_SYSTEM = re.compile(r"/(etc|run|var/cache)/|(/usr(/local)?)?/(lib\w*|s?bin|include|cuda[^/]*)/|/usr/share/")
_COMPILED = re.compile(r"/(\.triton|\.nv|torchinductor_[^/]*|torch_extensions|(transformers|diffusers)_modules)/")
_HUB_CACHE = re.compile(r"/models--[^/]+/")
_COMPILER_VARIABLES = (
    "TORCHINDUCTOR_CACHE_DIR", "TRITON_CACHE_DIR", "TORCH_EXTENSIONS_DIR", "CUDA_CACHE_PATH", "NUMBA_CACHE_DIR",
    "CUPY_CACHE_DIR", "JAX_COMPILATION_CACHE_DIR", "PYTORCH_KERNEL_CACHE_PATH", "PYTHONPYCACHEPREFIX",
)  # fmt: skip
_ENVIRONMENT = [os.path.join(prefix, name) for prefix in {sys.prefix, sys.base_prefix} for name in ("bin", "ssl")]


def _is_within(path: str, places: "Iterable[str]") -> bool:
    return any(path == place or path.startswith(place + os.sep) for place in places)


def _folders(*variables: str) -> "list[str]":
    return [os.path.abspath(os.environ[name]) for name in variables if os.environ.get(name)]


def _is_foreign(path: str) -> bool:
    """Whether it belongs to an installed package or to a compiler's cache."""
    if _INSTALLED.search(path) or _COMPILED.search(path):
        return True
    return _is_within(path, [os.path.dirname(os.__file__), *_ENVIRONMENT, *_folders(*_COMPILER_VARIABLES)])


# Watching one process.

_thread = threading.local()
_noted: "set[tuple[str, str, str]]" = set()
_journal = ""


@contextlib.contextmanager
def unwatched() -> "Iterator[None]":
    """For reads that are not the model's."""
    before = getattr(_thread, "is_unwatched", False)
    _thread.is_unwatched = True
    try:
        yield
    finally:
        _thread.is_unwatched = before


def _stamp(path: str) -> "tuple[str, float]":
    """The text of i2vbench's `FileStamp`, and the time of the last change."""
    try:
        status = os.stat(path)
    except OSError:
        return ABSENT, 0
    if not stat.S_ISREG(status.st_mode):
        return _FOLDER, 0
    times = ["{}.{}".format(*divmod(value, 10**9)) for value in (status.st_mtime_ns, status.st_ctime_ns)]
    return f"{_STAMP}{status.st_size} {status.st_ino} {times[0]} {times[1]}", status.st_ctime


def _is_large(state: str) -> bool:
    return state.startswith(_STAMP) and int(state.split()[1]) >= _LARGE


@functools.lru_cache(maxsize=256)
def _tolerant_lines(source: str) -> "set[int]":
    """The lines of the `try` blocks that catch a missing file, and neither raise nor exit then."""
    import ast

    lines: set[int] = set()
    with contextlib.suppress(OSError, SyntaxError, ValueError), open(source, "rb") as file:
        blocks = [node for node in ast.walk(ast.parse(file.read())) if isinstance(node, ast.Try)]
        for block in blocks:
            for handler in block.handlers:
                catches = handler.type and re.search(r"'(FileNotFound|OS|IO)Error'", ast.dump(handler.type))
                if catches and not re.search(r"\bRaise\(|'(exit|reject)'", ast.dump(handler)):
                    lines.update(range(block.lineno, block.handlers[0].lineno))
    return lines


def _tolerates_absence() -> bool:
    """Whether the user's code that is opening a file would go on without it."""
    frame = sys._getframe().f_back
    while frame:
        source = frame.f_code.co_filename
        if not _is_foreign(source) and frame.f_lineno in _tolerant_lines(source):
            return True
        frame = frame.f_back
    return False


def note(action: str, given: Any) -> None:
    """Appends to the journal. A small file is hashed right away, before an edit can change it."""
    if not _journal or getattr(_thread, "is_unwatched", False) or not isinstance(given, (str, bytes, os.PathLike)):
        return
    # A path that cannot be used fails in the caller, with its usual error.
    with unwatched(), contextlib.suppress(OSError, ValueError):
        path = os.path.abspath(os.fsdecode(given))
        if _is_foreign(path):
            return
        stamp, changed = (ABSENT, 0.0) if action == WRITE else _stamp(path)
        if (action, path, stamp) in _noted:
            return
        _noted.add((action, path, stamp))
        state = stamp
        # Closing a file would release the locks that the process has on it, so databases and maps are only stamped.
        if action in (READ, RUN, PASS, DATE) and stamp.startswith(_STAMP) and not _is_large(stamp):
            with open(path, "rb") as file:
                state = hashlib.sha256(file.read()).hexdigest()
        is_optional = action == READ and stamp.startswith(_STAMP) and not path.endswith(".py") and _tolerates_absence()
        actions = [action, ASK] if is_optional else [action]
        lines = [json.dumps([noted, path, state, stamp, changed], ensure_ascii=False) + "\n" for noted in actions]
        _append("".join(lines))


def _append(lines: str) -> None:
    with open(_journal, "ab", buffering=0) as journal:
        journal.write(lines.encode())


# The functions of the standard library that read a variable for their caller. Others, such as `expanduser`, read their own.
_FORWARDING = {
    "os": ("getenv", "getenvb", "setdefault"),
    "collections.abc": ("get", "pop", "__contains__"),
    "posixpath": ("expandvars",),
}


def _note_variable(arguments: "tuple[Any, ...]", _: "dict[str, Any]") -> None:
    """Only the name is noted. A copy of the whole environment, as for a child process, is no use of its variables."""
    name = arguments[1]
    if getattr(_thread, "is_unwatched", False) or not isinstance(name, (str, bytes)):
        return
    uncopied = getattr(_thread, "uncopied", None)
    if uncopied and uncopied[-1] == os.fsencode(name):
        uncopied.pop()
        return
    _thread.uncopied = None
    frame = sys._getframe(2)
    while frame.f_back and frame.f_code.co_name in _FORWARDING.get(frame.f_globals.get("__name__", ""), ()):
        frame = frame.f_back
    source = frame.f_code.co_filename
    entry = (VARIABLE, os.fsdecode(name), source)
    if entry in _noted:
        return
    _noted.add(entry)
    with unwatched(), contextlib.suppress(OSError):
        if not source.startswith("<") and not _is_foreign(os.path.abspath(source)):
            _append(json.dumps([VARIABLE, os.fsdecode(name)]) + "\n")


def _note_listed_variables(arguments: "tuple[Any, ...]", _: "dict[str, Any]") -> None:
    """A copy lists the names, and then reads each of them in that order."""
    _thread.uncopied = list(arguments[0]._data)[::-1]


def _audit(event: str, arguments: "tuple[Any, ...]") -> None:
    if event == "open":
        flags = arguments[2]
        if flags & (os.O_WRONLY | os.O_TRUNC | os.O_APPEND | os.O_EXCL):
            note(WRITE, arguments[0])
        else:
            note(UPDATE if flags & os.O_RDWR else READ, arguments[0])
    elif event == "exec":
        note(RUN, getattr(arguments[0], "co_filename", None))
    elif event in ("os.rename", "os.link", "os.symlink"):
        note(WRITE, arguments[1])
    elif event == "sqlite3.connect":
        note(UPDATE, _database_path(arguments[0]))
    elif event in ("os.listdir", "os.scandir"):
        if "importlib" not in sys._getframe(1).f_code.co_filename:
            note(LIST, arguments[0] or ".")
    elif event == "subprocess.Popen":
        _note_command(arguments[1], arguments[2])
    elif event == "os.system":
        _note_command([arguments[0]], None)


def _database_path(given: Any) -> Any:
    if not isinstance(given, str) or not given.startswith("file:"):
        return given
    from urllib.parse import unquote, urlsplit

    return unquote(urlsplit(given).path)


def _note_command(command: "Iterable[Any]", folder: Any) -> None:
    """A Python child reports for itself. Any other program may read whatever its arguments name."""
    words = [os.fsdecode(word) for word in command]
    if not words or os.path.basename(words[0]).startswith(("python", "torchrun")) and not {"-I", "-E", "-S"} & {*words}:
        return
    for word in {*words, *re.split(r"""[\s=<>|;&'"]+""", " ".join(words))}:
        if word.strip("./"):
            note(PASS, os.path.join(os.fsdecode(folder or ""), word))


def _note_maps() -> None:
    """Maps that can change their files are left out."""
    with contextlib.suppress(OSError), open("/proc/self/maps", errors="replace") as maps:
        for path in {line[line.index("/"):-1] for line in maps if "/" in line and " rw-s " not in line}:
            note(MAP, path)


def _note_each(action: str, *given: Any) -> None:
    for value in given:
        for path in value if isinstance(value, (list, tuple)) else [value]:
            note(action, path)


_note_reads = functools.partial(_note_each, READ)
_note_writes = functools.partial(_note_each, WRITE)
_note_passed = functools.partial(_note_each, PASS)


def _note_hdf5(path: Any, mode: Any) -> None:
    note(READ if mode in (None, "r") else UPDATE, path)


def _note_parquet(source: Any) -> None:
    """A folder is read as one table, apart from names that begin with a dot or an underscore."""
    _note_reads(source)
    if isinstance(source, (str, os.PathLike)) and os.path.isdir(source):
        for name in os.listdir(source):
            if not name.startswith((".", "_")):
                _note_parquet(os.path.join(source, name))


def _note_onnx(path: Any) -> None:
    """A large network has its weights in other files. It names them in Protobuf entries: "location", a length and a path."""
    if not isinstance(path, (str, os.PathLike)):
        return
    note(READ, path)
    with contextlib.suppress(OSError, ValueError), open(path, "rb") as file:
        contents = mmap.mmap(file.fileno(), 0, access=mmap.ACCESS_READ)
        for entry in re.finditer(rb"\n\x08location\x12([\x80-\xff]?[\x01-\x7f])", contents):
            length = sum((byte & 0x7F) << (7 * index) for index, byte in enumerate(entry[1]))
            name = os.fsdecode(contents[entry.end():entry.end() + length])
            note(READ, os.path.join(os.path.dirname(path), name))


# Functions that open files in native code, which Python's audit events do not show. Each has its first parameters, and a
# function that gets those not named `_`.
_NATIVE: "dict[str, dict[str, Callable[..., None]]]" = {
    "av": {"open(file)": _note_passed},
    "cv2": {
        "imread(filename)": _note_reads,
        "imwrite(filename)": _note_writes,
        "VideoCapture.__init__(_, filename)": _note_reads,
        "VideoCapture.open(_, filename)": _note_reads,
        "VideoWriter.__init__(_, filename)": _note_writes,
        "dnn.readNet(model, config)": _note_reads,
        "dnn.readNetFromONNX(onnxFile)": _note_onnx,
    },
    "decord": {"VideoReader.__init__(_, uri)": _note_reads},
    "h5py": {"File.__init__(_, name, mode)": _note_hdf5},
    "onnxruntime": {"InferenceSession.__init__(_, path_or_bytes)": _note_onnx},
    "pyarrow.dataset": {"dataset(source)": _note_passed},
    "pyarrow.parquet": {
        "read_table(source)": _note_parquet,
        "ParquetFile.__init__(_, source)": _note_reads,
        "ParquetWriter.__init__(_, where)": _note_writes,
    },
    "safetensors": {"safe_open(filename)": _note_reads, "serialize_file(_, filename)": _note_writes},
    "sentencepiece": {"SentencePieceProcessor.LoadFromFile(_, filename)": _note_reads},
    "tokenizers": {
        "Tokenizer.from_file(path)": _note_reads,
        "Tokenizer.save(_, path)": _note_writes,
        "models.BPE.from_file(vocab, merges)": _note_reads,
        "models.BPE.read_file(vocab, merges)": _note_reads,
        "ByteLevelBPETokenizer.__init__(_, vocab, merges)": _note_reads,
        "BertWordPieceTokenizer.__init__(_, vocab)": _note_reads,
    },
    "torch.jit._script": {"ScriptModule.save(_, f)": _note_writes, "RecursiveScriptModule.save(_, f)": _note_writes},
    "torch.jit._serialization": {"load(f)": _note_reads},
    "torch.serialization": {"save(_, f)": _note_writes},
    "torchvision.io.image": {"read_file(path)": _note_reads, "write_file(filename)": _note_writes},
}


def _note_call(
    take: "Callable[..., None]", parameters: "list[str]", arguments: "tuple[Any, ...]", keywords: "dict[str, Any]"
) -> None:
    given = dict(zip(parameters, arguments), **keywords)
    take(*(given.get(name) for name in parameters if name != "_"))


class _Unbound(functools.partial):  # type: ignore[type-arg]
    """Like a built-in function, it does not become a method in a class, and is pickled by its name."""

    def __get__(self, *_: Any) -> "_Unbound":
        return self

    def __reduce__(self) -> Any:
        return vars(self)["__qualname__"]


def _wrap(owner: Any, name: str, before: "Callable[[tuple[Any, ...], dict[str, Any]], None]") -> None:
    """Shows `before` the arguments of each call."""
    original = getattr(owner, name)

    def call(*arguments: Any, **keywords: Any) -> Any:
        before(arguments, keywords)
        return original(*arguments, **keywords)

    if isinstance(original, FunctionType):
        # TorchScript looks up the names of the original's source in the globals of the function that it was given.
        call = FunctionType(call.__code__, original.__globals__, closure=call.__closure__)
    replacement: Any
    if isinstance(original, type):
        # A native class may allow no subclass, and its name must still work in annotations and with isinstance.
        methods = {
            "__call__": staticmethod(call),
            "__instancecheck__": lambda _, value: isinstance(value, original),
            "__getattr__": lambda _, attribute: getattr(original, attribute),
        }
        replacement = type(name, (type,), methods)(name, (), {"__module__": owner.__name__})
    else:
        replacement = functools.wraps(original)(call if hasattr(original, "__get__") else _Unbound(call))
        replacement.__prepare_scriptable__ = lambda: original  # What TorchScript compiles in its place.
    setattr(owner, name, replacement)

    # Other names of the function must lead to the same object, or their calls are missed and pickle fails.
    places = [owner]
    if isinstance(owner, ModuleType):
        places += [module for key, module in list(sys.modules.items()) if module and key.startswith(f"{owner.__name__}.")]
    for place in places:
        for alias in [alias for alias, value in vars(place).items() if value is original]:
            setattr(place, alias, replacement)


def _is_called_by_user() -> bool:
    """For a function that `_wrap` calls."""
    caller = sys._getframe(3).f_code.co_filename
    return not caller.startswith("<") and not _is_foreign(caller)


def _note_date(arguments: "tuple[Any, ...]", _: "dict[str, Any]") -> None:
    if arguments and _is_called_by_user():
        note(DATE, arguments[0])


def _note_question(arguments: "tuple[Any, ...]", _: "dict[str, Any]") -> None:
    """A file that is looked for in vain would be read if it were there. Names without an ending are mostly folders."""
    if not arguments or not isinstance(arguments[0], (str, os.PathLike)) or "\0" in str(arguments[0]):
        return
    if os.access(arguments[0], os.F_OK):
        if _is_called_by_user():
            note(ASK, arguments[0])
    elif os.path.splitext(arguments[0])[1]:
        note(READ, arguments[0])


def _note_links(arguments: "tuple[Any, ...]", _: "dict[str, Any]") -> None:
    if arguments and isinstance(arguments[0], (str, os.PathLike)):
        action = RESOLVE if _is_called_by_user() else FOLLOW
        path = os.path.abspath(arguments[0])
        if action == RESOLVE and _HUB_CACHE.search(path):  # Only the link has the file's name there.
            note(READ, path)
        while path != os.path.dirname(path):
            if os.path.islink(path):
                note(action, path)
            path = os.path.dirname(path)


def _keep_watching(_: "tuple[Any, ...]", keywords: "dict[str, Any]") -> None:
    """Scripts often give a child a PYTHONPATH of its own."""
    given = keywords.get("env")
    environment = os.environ if given is None else given
    folders = [folder for folder in os.fsdecode(environment.get("PYTHONPATH", "")).split(os.pathsep) if folder]
    if _HERE not in folders or _JOURNAL not in environment:
        keywords["env"] = {**environment, "PYTHONPATH": os.pathsep.join([_HERE, *folders]), _JOURNAL: _journal}


class _Wrappers:
    """An import hook that wraps a library's functions as soon as it is imported."""

    def __init__(self) -> None:
        self.wanted: dict[str, dict[str, Any]] = {module: {} for module in _NATIVE}
        for module, functions in _NATIVE.items():
            for signature, take in functions.items():
                name, *parameters = re.findall(r"[\w.]+", signature)
                self.wanted[module][name] = functools.partial(_note_call, take, parameters)
        self.wanted["genericpath"] = {"exists": _note_question, "isfile": _note_question, "getmtime": _note_date}
        self.wanted["posixpath"] = {"realpath": _note_links}
        self.wanted["os"] = {"readlink": _note_links}
        self.wanted["os"].update({"_Environ.__getitem__": _note_variable, "_Environ.__iter__": _note_listed_variables})
        self.wanted["pathlib"] = {"Path.exists": _note_question, "Path.is_file": _note_question}
        self.wanted["pathlib"].update({"Path.resolve": _note_links, "Path.readlink": _note_links})
        self.wanted["subprocess"] = {"Popen.__init__": _keep_watching}
        for name in self.wanted.keys() & sys.modules.keys():
            self.wrap(name, sys.modules[name])
        # pickle finds a function only if it is the same under both of its names.
        for name in self.wanted["genericpath"]:
            setattr(os.path, name, getattr(sys.modules["genericpath"], name))
        vars(sys.modules["posix"])["readlink"] = os.readlink

    def wrap(self, name: str, module: Any) -> None:
        for function, before in self.wanted[name].items():
            *owners, last = function.split(".")
            with contextlib.suppress(AttributeError, TypeError):  # Not every version of a library has or allows it.
                _wrap(functools.reduce(getattr, owners, module), last, before)

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        if name not in self.wanted:
            return None
        later: list[Any] = sys.meta_path[sys.meta_path.index(self) + 1:]
        specs = (finder.find_spec(name, path, target) for finder in later if hasattr(finder, "find_spec"))
        spec = next(filter(None, specs), None)
        if spec and isinstance(spec.loader, SourceFileLoader):
            execute = spec.loader.exec_module

            def execute_and_wrap(module: Any) -> None:
                execute(module)
                self.wrap(name, module)

            vars(spec.loader)["exec_module"] = execute_and_wrap
        return spec


def watch() -> None:
    global _journal
    if _journal:
        return
    if not os.access(os.environ.get(_JOURNAL, ""), os.W_OK):  # A container does not see i2vbench's journal.
        import tempfile

        descriptor, path = tempfile.mkstemp()
        os.remove(path)
        os.environ[_JOURNAL] = f"/proc/{os.getpid()}/fd/{descriptor}"
    _journal = os.environ[_JOURNAL]
    sys.meta_path.insert(0, _Wrappers())
    atexit.register(_note_maps)
    if hasattr(sys, "addaudithook"):
        sys.addaudithook(_audit)


# Drawing conclusions.


def _process_start() -> float:
    """In seconds since 1970."""
    with open("/proc/self/stat") as status, open("/proc/uptime") as uptime:
        ticks = int(status.read().rpartition(")")[2].split()[19])
        return time.time() - float(uptime.read().split()[0]) + ticks / os.sysconf("SC_CLK_TCK")


class Reads:
    """What the journal says about the model. `WorkerUsage` in i2vbench describes the fields of `report`."""

    def __init__(self, temporary: str) -> None:
        self.ignored: list[str] = []
        self.variables: set[str] = set()
        self._temporary = [temporary, "/dev/shm"]
        self._project = [os.path.dirname(os.path.realpath(sys.argv[0])), os.getcwd()]
        self._started = _process_start()
        self._request_started = float("inf")
        self._position = 0
        self._inputs: list[str] = []
        self._former_inputs: set[str] = set()
        self._options: list[str] = []
        self._files: dict[str, str] = {}
        self._fresh: dict[str, str] = {}
        self._branches: set[str] = set()
        self._real_paths: dict[str, str] = {}
        #: Read while no option named them. The others belong only to the variants whose options do.
        self._shared: set[str] = set()
        self._paths: dict[str, set[str]] = {action: set() for action in (RUN, WRITE, ASK, DATE, LIST, FOLLOW, RESOLVE, PASS)}
        #: The stamps of files that may be written without a further event.
        self._doubts: dict[str, dict[str, str]] = {UPDATE: {}, PASS: {}}

    def begin(self, request: "dict[str, Any]", is_loading: bool) -> None:
        options = request.get("options") or {}
        named = [value for value in options.values() if isinstance(value, str) and value and "\0" not in value]
        with unwatched():
            self._options = [form(path) for path in named for form in (os.path.abspath, os.path.realpath)]
            inputs = [request.get("image"), request.get("video"), os.path.dirname(request.get("output", ""))]
            inputs += request.get("pictures") or []
            self._inputs = [form(path) for path in inputs if path for form in (os.path.abspath, os.path.realpath)]
        self._former_inputs.update(self._inputs)
        # The clock of file systems is a little behind.
        self._request_started = float("inf") if is_loading else time.time() - 0.02
        self._fresh = {}
        _noted.clear()

    @property
    def code(self) -> "set[str]":
        return self._paths[RUN]

    def is_own_code(self, path: str) -> bool:
        """Editable installations are, and modules that the model has generated are not."""
        if _is_foreign(path) or path in self._paths[WRITE]:
            return False
        stamp, changed = _stamp(path)
        return stamp.startswith(_STAMP) and self._counts(RUN, path, stamp, changed)

    def _counts(self, action: str, path: str, state: str, changed: float) -> bool:
        if _is_within(path, self._inputs + self.ignored):
            return False
        if _is_within(path, self._options):
            return True
        if _HUB_CACHE.search(path):  # The rest is its bookkeeping.
            return "/snapshots/" in path and state != ABSENT
        project = next((folder for folder in self._project if _is_within(path, [folder])), "")
        is_library = action == MAP and re.search(r"\.so(\.|$)", path) is not None
        if is_library and _is_within(path, [os.path.join(sys.prefix, "lib")]):
            return False
        if not project:
            # PyTorch and others write temporary modules and import them.
            is_temporary = _is_within(path, self._temporary) and changed >= self._started
            if is_temporary or is_library or _SYSTEM.match(path) or action == PASS and os.access(path, os.X_OK):
                return False
        # Libraries keep tokens, settings and indexes in these places. Only weights count there.
        hidden = os.path.expanduser("~/.")
        is_hidden = action != RUN and path.startswith(hidden) and not project.startswith(hidden)
        caches = [folder for folder in _folders("HF_HOME", "XDG_CACHE_HOME") if not _is_within(project, [folder])]
        if is_hidden or "/.cache/" in path[len(project):] or _is_within(path, caches):
            return action == WRITE or action != RUN and _is_large(state)
        return True

    def _take(self, action: str, path: str, state: str, stamp: str, changed: float) -> None:
        if "/refs/" in path and _HUB_CACHE.search(path):
            self._branches.add(path)
        if action == MAP:
            if path in self._former_inputs:
                return
            path = self._real_paths.get(path, path)
        if not self._counts(action, path, state, changed) or path in self._paths[WRITE]:
            return
        # Python goes on with the code that it has run, whatever happens to the file.
        if path in self._paths[RUN] and action != RUN:
            return
        if action in (WRITE, ASK, LIST, FOLLOW, RESOLVE) or action == PASS and state == _FOLDER:
            self._paths[action].add(path)
            return
        if action == UPDATE or action == PASS and path not in self._files:
            self._doubts[action].setdefault(path, stamp)
        if state == _FOLDER or state == ABSENT and action != READ:
            return
        # A download from the Hub is new as well, but the model has not made it.
        is_new = changed >= self._request_started and not _HUB_CACHE.search(path)
        if is_new and not self._files.get(path) and action != RUN:
            self._fresh[path] = state
            return
        if action == RUN:
            self._paths[RUN].add(path)
        is_still_mapped = action == MAP and path in self._files
        if not is_still_mapped and not _is_within(path, self._options):
            self._shared.add(path)
        self._files[path] = state
        self._real_paths[os.path.realpath(path)] = path

    def _has_new_log(self, path: str) -> bool:
        """SQLite may write to a log, and change the database itself only when it closes."""
        try:
            log = os.stat(path + "-wal")
        except OSError:
            return False
        return log.st_size > 0 and log.st_mtime >= self._started

    def update(self, has_failed: bool = False) -> None:
        """Takes the journal's new lines."""
        _note_maps()
        known = set(self._files)
        dated: list[list[Any]] = []
        with unwatched(), open(_journal, "rb") as journal:
            journal.seek(self._position)
            for line in journal:
                if not line.endswith(b"\n"):
                    continue
                self._position += len(line)
                action, *details = json.loads(line)
                if action == VARIABLE:
                    self.variables.add(details[0])
                elif action == DATE:
                    dated.append(details)
                    self._paths[DATE].add(details[0])
                else:
                    self._take(action, *details)
            # A date chooses between files, or says that a cache is stale. Of numbered files, i2vbench follows the newest.
            series = {re.sub(r"\d+", "#", path) for path in self._files} if dated else set()
            for details in dated:
                if re.sub(r"\d+", "#", details[0]) not in series:
                    self._take(READ, *details)
        for stamps in self._doubts.values():
            self._paths[WRITE].update(path for path, stamp in stamps.items() if _stamp(path)[0] != stamp)
        self._paths[WRITE].update(filter(self._has_new_log, self._doubts[UPDATE]))
        self._doubts[PASS] = {}
        for path in self._files.keys() - known:
            # Supplying the file that a sample has failed for must not discard the other samples' videos.
            if self._files[path] == ABSENT and (has_failed or os.path.lexists(path)):
                del self._files[path]
        for path in self._paths[WRITE]:
            self._files.pop(path, None)
            self._fresh.pop(path, None)
        self._paths[WRITE] = set(filter(os.path.lexists, self._paths[WRITE]))

    def report(self) -> "dict[str, Any]":
        files = {path: state for path, state in self._files.items() if path in self._shared or _is_within(path, self._options)}
        places = {os.path.dirname(path) for path, state in files.items() if state != ABSENT}
        files = {
            path: state
            for path, state in files.items()
            if state != ABSENT or os.path.dirname(path) in places or _is_within(path, self._project + self._options)
        }
        # A script that resolves a link such as `latest` reads another file when the link is changed.
        for link in self._paths[FOLLOW] | self._paths[RESOLVE]:
            with unwatched():
                target = os.path.realpath(link)
            # Outside the project, libraries resolve links to their caches, and scripts those to their own folder.
            is_choice = link in self._paths[RESOLVE] and not _is_within(self._project[0], [target])
            if is_choice or _is_within(link, self._project):
                files.update({link + path[len(target):]: state for path, state in files.items() if _is_within(path, [target])})
        reads = {
            "fresh": self._fresh,
            "written": sorted(self._paths[WRITE]),
            "optional": sorted(self._paths[ASK] & files.keys()),
            "listed": sorted(self._paths[LIST]),
            "dated": sorted(path for path in self._paths[DATE] if os.path.dirname(path) in self._paths[LIST]),
            "branches": sorted(self._branches),
            "passed": sorted(self._paths[PASS]),
            "variables": sorted(self.variables),
        }
        return {"files": files, "reads": reads}
