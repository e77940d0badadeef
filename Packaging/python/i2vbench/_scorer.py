"""Scores videos inside a training loop."""

from __future__ import annotations

import json
import subprocess
import threading
from typing import Any, Dict, Optional, Sequence

from ._commands import Option, Options, command_options
from ._program import I2VBenchError, Messages, start
from ._progress import Progress
from ._results import Result
from ._videos import Inputs, PathLike, Prompts, ValueRange, Videos, warn_of_guesses


class Scorer:
    """Scores one batch of videos after another with networks that stay loaded.

        with i2vbench.Scorer(metrics=["subject_consistency"]) as scorer:
            for videos in batches:  # tensors or arrays of B×T×C×H×W, or paths
                scorer(videos)["subject_consistency"].value

    The arguments are those of :func:`i2vbench.score`, and so are the numbers. No report is written.
    """

    def __init__(
        self,
        metrics: Sequence[str],
        *,
        reference: Optional[Videos] = None,
        weights: Optional[str] = None,
        device: Optional[str] = None,
        value_range: Optional[ValueRange] = None,
        options: Optional[Options] = None,
        **more: Option,
    ) -> None:
        self._value_range = value_range
        self._inputs = Inputs(value_range=value_range)
        words = ["score", "-", "--json", "--quiet", "--store", str(self._inputs.file("store.sqlite"))]
        if reference is not None:
            words += ["--reference", *self._inputs.videos(reference)]
        words += command_options(options, metrics=metrics, weights=weights, device=device, **more)
        self._process = start(words, stdin=subprocess.PIPE)
        self._messages = Messages()
        self._reader = threading.Thread(target=self._read_messages, daemon=True)
        self._reader.start()

    def __call__(
        self,
        videos: Videos,
        *,
        prompts: Optional[Prompts] = None,
        images: Optional[PathLike] = None,
        value_range: Optional[ValueRange] = None,
    ) -> Result:
        """Scores a batch. Videos that fail are no error; see ``Result.failures``.

        Raises:
            I2VBenchError: with the program's own text.
        """
        with Inputs(identifies=False, value_range=value_range or self._value_range) as inputs:
            request: Dict[str, Any] = {"videos": inputs.videos(videos)}
            if prompts is not None:
                request["prompts"] = inputs.prompts(prompts)
            if images is not None:
                request["images"] = str(images)
            answer = json.loads(self._answer(json.dumps(request)))
        if "error" in answer:
            raise I2VBenchError(answer["error"], answer["exit_code"])
        result = Result(answer, answer["exit_code"] == 0)
        warn_of_guesses(result.notes)
        return result

    def close(self) -> None:
        """Ends the program, which frees the networks' memory."""
        assert self._process.stdin is not None and self._process.stdout is not None
        try:
            self._process.stdin.close()
        except BrokenPipeError:
            pass
        self._process.stdout.close()
        self._process.terminate()
        self._process.wait()
        self._reader.join()
        self._inputs.close()

    def __enter__(self) -> Scorer:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _answer(self, request: str) -> str:
        assert self._process.stdin is not None and self._process.stdout is not None
        try:
            self._process.stdin.write(request + "\n")
            self._process.stdin.flush()
            answer = self._process.stdout.readline()
        except BrokenPipeError:
            answer = ""
        if not answer:
            status = self._process.wait()
            self._reader.join()
            raise I2VBenchError(self._messages.error, status)
        return answer

    def _read_messages(self) -> None:
        assert self._process.stderr is not None
        with self._process.stderr as lines:
            self._messages.read(lines, Progress(False))
