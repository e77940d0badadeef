#!/usr/bin/env python3
"""Counts the results in Swift Testing's stream of events, and lists the reasons for skipped tests.

Fails if a test failed or did not finish, if there was none, or if Tests/skip.sh rejects a reason.
Usage: scripts/test-summary.py FOLDER   (it has a file of events for each test program)
"""

from __future__ import annotations

import json
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

SKIP = Path(__file__).resolve().parent.parent / "Tests/skip.sh"


@dataclass
class Results:
    """The ids of test functions. One with several arguments counts once."""

    planned: set[str] = field(default_factory=set)
    ended: set[str] = field(default_factory=set)
    failed: set[str] = field(default_factory=set)
    skip_reasons: dict[str, str] = field(default_factory=dict)


def read(folder: Path) -> Results:
    results = Results()
    # A crash may leave half a line at the end.
    lines = [line for events in folder.iterdir() for line in events.read_bytes().split(b"\n")[:-1]]
    for line in lines:
        payload = json.loads(line)["payload"]
        kind = payload["kind"]
        test = payload.get("testID", "outside of tests")
        if kind == "function":
            results.planned.add(payload["id"])
        elif kind == "issueRecorded" and not payload["issue"]["isKnown"]:
            results.failed.add(test)
        elif kind == "testEnded" and test in results.planned:
            results.ended.add(test)
        elif kind == "testSkipped" and test in results.planned:
            quoted = payload["messages"][0]["text"].partition(" skipped: ")[2]
            results.skip_reasons[test] = quoted[1:-1] or "no reason given"
    return results


def main() -> None:
    results = read(Path(sys.argv[1]))
    unfinished = results.planned - results.ended - set(results.skip_reasons)
    failed = results.failed | unfinished
    is_success = bool(results.planned) and not failed

    for reason, count in sorted(Counter(results.skip_reasons.values()).items()):
        print(f"{count:4} ", end="", flush=True)
        if subprocess.call([SKIP, reason], stderr=subprocess.STDOUT) != 0:
            is_success = False
    if unfinished:
        print(f"The run ended early. Unfinished tests count as failed: {len(unfinished)}.")
    if not results.planned:
        print("error: no test ran; check the filter")
    print(f"{len(results.ended - failed)} passed, {len(failed)} failed, {len(results.skip_reasons)} skipped")
    sys.exit(0 if is_success else 1)


if __name__ == "__main__":
    main()
