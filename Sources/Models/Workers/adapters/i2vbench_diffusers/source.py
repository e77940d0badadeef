"""Reads classes of installed packages from their source files.

Importing a pipeline takes five seconds or more, and a worker is started for its description by every command.
"""

from __future__ import annotations

import ast
import importlib.util
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path


@dataclass(frozen=True)
class Parameter:
    annotation: ast.expr | None
    is_required: bool
    #: None if there is no default, or if it is not a literal.
    default: object


@dataclass(frozen=True)
class SourceClass:
    package: str
    module: ast.Module
    definition: ast.ClassDef

    @property
    def name(self) -> str:
        return self.definition.name

    def lineage(self) -> Iterator[SourceClass]:
        """This class, then its base classes in the same package."""
        yield self
        for base in self.definition.bases:
            found = find_class(base.id, self.package) if isinstance(base, ast.Name) and base.id != self.name else None
            if found:
                yield from found.lineage()

    def method(self, name: str) -> ast.FunctionDef | None:
        members = (member for owner in self.lineage() for member in owner.definition.body)
        return next((member for member in members if isinstance(member, ast.FunctionDef) and member.name == name), None)

    def parameters(self, method: str) -> dict[str, Parameter]:
        """The named parameters of a method. `**kwargs` does not count, because it may swallow anything."""
        function = self.method(method)
        if function is None:
            return {}
        signature = function.args
        padding: list[ast.expr | None] = [None] * (len(signature.args) - len(signature.defaults))
        defaults = [*padding, *signature.defaults, *signature.kw_defaults]
        return {
            argument.arg: Parameter(argument.annotation, default is None, literal(default))
            for argument, default in zip(signature.args + signature.kwonlyargs, defaults)
            if argument.arg != "self"
        }

    def replaced_if_zero(self, method: str) -> set[str]:
        """The parameters that a method overwrites with `name = name or default`."""
        function = self.method(method)
        return {
            node.targets[0].id
            for node in (ast.walk(function) if function else [])
            if isinstance(node, ast.Assign)
            and isinstance(node.targets[0], ast.Name)
            and isinstance(node.value, ast.BoolOp)
            and isinstance(node.value.op, ast.Or)
            and ast.unparse(node.value.values[0]) == node.targets[0].id
        }

    def mentions(self, attribute: str) -> bool:
        """Whether the class itself reads or writes an attribute of this name."""
        return any(isinstance(node, ast.Attribute) and node.attr == attribute for node in ast.walk(self.definition))

    def needed_modules(self) -> set[str]:
        """The modules that the file of this class imports and cannot do without.

        diffusers imports some under `if is_ftfy_available():`, and later uses them without asking again. A module
        is optional only if the file asks more than once.
        """
        names = [
            node.func.id for node in ast.walk(self.module) if isinstance(node, ast.Call) and isinstance(node.func, ast.Name)
        ]
        statements = list(self.module.body)
        for node in self.module.body:
            if isinstance(node, ast.If) and isinstance(node.test, ast.Call):
                check = ast.unparse(node.test.func)
                if check.endswith("_available") and names.count(check) == 1:
                    statements += node.body
        modules = set()
        for node in statements:
            if isinstance(node, ast.Import):
                modules |= {alias.name for alias in node.names}
            elif isinstance(node, ast.ImportFrom) and node.module and node.level == 0:
                modules.add(node.module)
        return {module.partition(".")[0] for module in modules} - {"torch_xla"}  # Only for TPUs.


def literal(node: ast.expr | None) -> object:
    try:
        return ast.literal_eval(node) if node else None
    except ValueError:
        return None


@cache
def source_files(package: str, folder: str = "") -> list[Path]:
    """The Python files of a package or of one of its folders, without diffusers' placeholders for missing classes."""
    spec = importlib.util.find_spec(package)
    if spec is None or spec.origin is None:
        return []
    if spec.submodule_search_locations is None:
        return [Path(spec.origin)]
    return sorted(
        path for path in Path(spec.origin).parent.joinpath(folder).rglob("*.py") if not path.name.startswith("dummy_")
    )


@cache
def _text(path: Path) -> bytes:
    return b"\n" + path.read_bytes()


@cache
def find_class(name: str, package: str = "diffusers", folder: str = "") -> SourceClass | None:
    start = f"\nclass {name}".encode()
    for path in source_files(package, folder):
        if start in _text(path) and any(start + end in _text(path) for end in (b"(", b":")):
            module = ast.parse(_text(path))
            for node in module.body:
                if isinstance(node, ast.ClassDef) and node.name == name:
                    return SourceClass(package, module, node)
    return None


def class_names(folder: str) -> list[str]:
    """The names of the classes in a folder of diffusers."""
    modules = (ast.parse(_text(path)) for path in source_files("diffusers", folder))
    return sorted(node.name for module in modules for node in module.body if isinstance(node, ast.ClassDef))
