"""Evaluate image-to-video models: FVD, FID, VBench's metrics and more.

    import i2vbench

    result = i2vbench.score("videos/", metrics=["fvd", "subject_consistency"], reference="real/")
    result["fvd"].value, result["fvd"].error
    result.to_pandas()

The work is done by the program ``i2vbench``, which the wheel installs. Results stay in a folder with a report, and
the same call again does only what is missing. ``sweep`` runs a plan, and ``load`` reads earlier results.
"""

from typing import TYPE_CHECKING

from . import weights
from ._commands import ablate, compare, generate, report, run, score, table
from ._comparison import Comparison, Finding
from ._frames import Event, FrameValue
from ._program import I2VBenchError, program, version
from ._results import Failure, LeftOut, Result, Scores, Value, VideoScore
from ._scorer import Scorer
from ._sweeps import SweepResult, load, load_sweep, sweep

__version__: str

# Type checkers would accept every misspelt name if they saw this function.
if not TYPE_CHECKING:

    def __getattr__(name: str) -> str:
        # A checkout asks the executable for its version, and importing must work before that is built.
        if name == "__version__":
            return version()
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")


__all__ = [
    "Comparison",
    "Event",
    "Failure",
    "Finding",
    "FrameValue",
    "I2VBenchError",
    "LeftOut",
    "Result",
    "Scorer",
    "Scores",
    "SweepResult",
    "Value",
    "VideoScore",
    "ablate",
    "compare",
    "generate",
    "load",
    "load_sweep",
    "program",
    "report",
    "run",
    "score",
    "sweep",
    "table",
    "weights",
]
