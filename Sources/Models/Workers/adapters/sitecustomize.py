"""Python imports this before any script, so that the reads of a worker and its children are seen from their start."""

import os
import sys


def _import_hidden_module() -> None:
    """The user's environment may have a module of this name too."""
    import importlib.machinery
    import importlib.util

    here = os.path.dirname(os.path.abspath(__file__))
    spec = importlib.machinery.PathFinder.find_spec(__name__, [path for path in sys.path if os.path.abspath(path) != here])
    if spec and spec.loader:
        sys.modules[__name__] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(sys.modules[__name__])


__import__("i2vbench_reads").watch()
_import_hidden_module()
