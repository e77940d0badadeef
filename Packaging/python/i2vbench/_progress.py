"""Shows how far the program is: one line in a terminal, a bar in a notebook."""

from __future__ import annotations

import html
import importlib
import re
import sys
from typing import Any


class Progress:
    """Takes the program's lines; those about progress replace each other, all others stay."""

    def __init__(self, is_wanted: bool) -> None:
        self._is_wanted = is_wanted
        self._width = 0
        #: A place in the running notebook cell that can be replaced; None elsewhere.
        self._bar: Any = None
        shell = importlib.import_module("IPython").get_ipython() if is_wanted and "IPython" in sys.modules else None
        if type(shell).__name__ == "ZMQInteractiveShell":
            self._bar = importlib.import_module("IPython.display").display(_Markup(""), display_id=True)

    def note(self, line: str) -> None:
        if self._is_wanted and line:
            self._clear()
            print(line, file=sys.stderr if self._bar is None else sys.stdout, flush=True)

    def advance(self, line: str, done: int, total: int) -> None:
        if self._bar is not None:
            bar = f'<progress value="{done}" max="{total}" style="width: 16em"></progress>'
            self._bar.update(_Markup(f"{bar} {html.escape(line)}"))
        elif self._is_wanted and sys.stderr.isatty():
            sys.stderr.write("\r" + line.ljust(self._width))
            sys.stderr.flush()
            self._width = len(line)

    def close(self) -> None:
        """Removes the line or bar."""
        self._clear()
        if self._bar is not None:
            self._bar.update(_Markup(""))

    def _clear(self) -> None:
        if self._width:
            sys.stderr.write("\r" + " " * self._width + "\r")
            self._width = 0


class _Markup(str):
    """HTML for notebooks; text elsewhere."""

    def _repr_html_(self) -> str:
        return str(self)

    def __repr__(self) -> str:
        return re.sub("<[^>]*>", "", self)
