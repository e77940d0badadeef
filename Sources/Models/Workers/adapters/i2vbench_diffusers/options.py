"""Turns the parameters of a pipeline, scheduler or guider into options, and their values back into arguments."""

from __future__ import annotations

import ast
import json
from dataclasses import dataclass
from typing import Any

from .source import Parameter, SourceClass, literal

#: Kinds of options by Python type. A union gets the first kind that it contains.
_KINDS = {"float": "number", "int": "integer", "bool": "flag", "str": "text", "list": "list", "dict": "dict"}
_SEQUENCES = {"list", "tuple", "sequence", "iterable"}
_FIXED_KINDS = {
    # The keys of stored videos depend on these types, whatever a pipeline declares.
    "guidance_scale": "number",
    **dict.fromkeys(["width", "height", "num_frames", "num_inference_steps", "decode_chunk_size"], "integer"),
    # UniPCMultistepScheduler annotates these as bool.
    **dict.fromkeys(["sigma_min", "sigma_max", "shift_terminal"], "number"),
}
#: i2vbench's own settings.
_ALIASES = {"num_inference_steps": "steps", "num_frames": "frames", "guidance_scale": "text-guidance"}


@dataclass(frozen=True)
class Option:
    #: "pipeline" for an argument of the call, or the component that is constructed with it.
    target: str
    parameter: str
    #: A type of the worker protocol, or "list", "dict" or "any", which are given as JSON text.
    kind: str
    help: str
    values: tuple[object, ...] = ()

    def declaration(self) -> dict[str, Any]:
        fields: dict[str, Any] = {"type": "text" if self.kind in ("list", "dict", "any") else self.kind, "help": self.help}
        if self.values:
            fields["values"] = list(self.values)
        if self.parameter in _ALIASES and self.target != "scheduler":
            fields["aliases"] = [_ALIASES[self.parameter]]
        return fields

    def argument(self, value: Any) -> Any:
        if self.kind == "number":
            return float(value)
        if self.kind == "any":
            return _json_or_text(value)
        if self.kind == "list":
            parsed = _json_or_text(value if value.lstrip().startswith("[") else f"[{value}]")
            if not isinstance(parsed, list):
                raise ValueError(f"{self.parameter} must be a list in JSON, such as '[1, 0.5]', but is “{value}”.")
            return parsed
        if self.kind == "dict":
            parsed = _json_or_text(value)
            if not isinstance(parsed, dict):
                parsed = _flat_table(value)
            if parsed is None:
                raise ValueError(
                    f"""{self.parameter} must be an object in JSON, such as '{{"scale": 0.5}}', but is “{value}”."""
                )
            return parsed
        return value


def option_for(name: str, parameter: Parameter, owner: SourceClass, target: str) -> Option | None:
    """None for a parameter that cannot be written as text, such as a tensor or a function."""
    members = _members(parameter.annotation)
    values = tuple(value for member in members for value in _choices(member, owner))
    types = {_type_name(member) for member in members} | {type(value).__name__ for value in values}
    if parameter.default is not None:  # Annotations may be missing or wrong, as in `scale: int = 1.5`.
        types.add("list" if isinstance(parameter.default, tuple) else type(parameter.default).__name__)
    kind = _FIXED_KINDS.get(name) or next((kind for type_name, kind in _KINDS.items() if type_name in types), None)
    if kind is None and (not members or "any" in types):
        kind = "any"
    if kind is None:
        return None
    default = "" if parameter.default is None else f" Its default is {parameter.default!r}."
    help_text = f"Argument of {owner.name}." + (default if target == "pipeline" and len(default) < 60 else "")
    return Option(target, name, kind, help_text, values)


def _members(annotation: ast.expr | None) -> list[ast.expr]:
    """The alternatives of a union."""
    if annotation is None:
        return []
    if isinstance(annotation, ast.Constant) and isinstance(annotation.value, str):
        return _members(ast.parse(annotation.value, mode="eval").body)
    if isinstance(annotation, ast.BinOp):
        return _members(annotation.left) + _members(annotation.right)
    if _head(annotation) in ("optional", "union"):
        return [member for item in _items(annotation) for member in _members(item)]
    return [annotation]


def _head(annotation: ast.expr) -> str:
    """Returns "list" for `typing.List[int]`."""
    return ast.unparse(annotation).partition("[")[0].rpartition(".")[2].lower()


def _items(annotation: ast.expr) -> list[ast.expr]:
    """What is between the brackets."""
    if not isinstance(annotation, ast.Subscript):
        return []
    return annotation.slice.elts if isinstance(annotation.slice, ast.Tuple) else [annotation.slice]


def _type_name(annotation: ast.expr) -> str:
    head = _head(annotation)
    if head not in _SEQUENCES:
        return head
    elements = [_type_name(member) for item in _items(annotation) for member in _members(item)]
    return "list" if not elements or any(element in _KINDS for element in elements) else "objects"


def _choices(annotation: ast.expr, owner: SourceClass) -> list[object]:
    """The values of a `Literal`, or of an enumeration of strings in the owner's file."""
    if _head(annotation) == "literal":
        return [value for value in map(literal, _items(annotation)) if value is not None]
    for node in owner.module.body:
        if not isinstance(node, ast.ClassDef) or node.name != ast.unparse(annotation):
            continue
        if {"str", "enum"} <= {_head(base) for base in node.bases}:
            return [literal(member.value) for member in node.body if isinstance(member, ast.Assign)]
    return []


def _json_or_text(text: str) -> Any:
    try:
        return json.loads(text)
    except ValueError:
        return text


def _flat_table(text: str) -> dict[str, Any] | None:
    """Reads `a=1, b=2`, which is how a table in a plan reaches an option that takes text."""
    pairs = [pair.split("=") for pair in text.split(", ")]
    if not all(len(pair) == 2 and pair[0].isidentifier() for pair in pairs):
        return None
    return {name: _json_or_text(value) for name, value in pairs}
