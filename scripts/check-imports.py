#!/usr/bin/env python3
"""Fails if a Swift file imports a module of this package that its target does not depend on.

Package.swift checks that dependencies follow the layers. The compiler, however, finds any module that happens to be built
already, so an import alone could still point upwards.

It also rejects the one dependency that incremental builds miss: a file that only asks for the `MemoryLayout` of a type is not
compiled again when a type inside that one grows.
"""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
IMPORT = re.compile(
    r"^\s*(?:@\w+ |public |package |internal |private )*import (?:(?:struct|class|enum|protocol|func|typealias) )?(\w+)",
    re.MULTILINE,
)
UNTRACKED_LAYOUT = re.compile(r"MemoryLayout<(?!(?:U?Int|Float)\d*>|Double>)[A-Z][\w.]*")


@dataclass(frozen=True)
class Target:
    name: str
    folder: Path
    excluded: list[Path]
    dependencies: set[str]
    is_incremental: bool

    def files(self) -> Iterator[Path]:
        for file in sorted(self.folder.rglob("*.swift")):
            is_documentation = any(parent.suffix == ".docc" for parent in file.parents)
            if not is_documentation and not any(file.is_relative_to(path) for path in self.excluded):
                yield file


def targets() -> Iterator[Target]:
    # With a folder of its own, SwiftPM does not wait for a build that is running.
    command = ["swift", "package", "--scratch-path", ".build/manifest", "dump-package"]
    environment = {**os.environ, "I2VBENCH_QUICK": "1", "I2VBENCH_INCREMENTAL": "1"}
    manifest = json.loads(subprocess.check_output(command, cwd=ROOT, env=environment))
    for target in manifest["targets"]:
        folder = ROOT / (target.get("path") or f"Tests/{target['name']}")
        yield Target(
            name=target["name"],
            folder=folder,
            excluded=[folder / path for path in target["exclude"]],
            dependencies={entry["byName"][0] for entry in target["dependencies"] if "byName" in entry},
            is_incremental="-incremental" in json.dumps(target["settings"]),
        )


def main() -> None:
    modules = {target.name: target for target in targets()}
    problems = [
        f"{file.relative_to(ROOT)}: imports {name}, which is not a dependency of {target.name} in Package.swift"
        for target in modules.values()
        for file in target.files()
        for name in IMPORT.findall(file.read_text(encoding="utf-8"))
        if name in modules and name not in target.dependencies
    ]
    problems += [
        f"{file.relative_to(ROOT)}: {use}> can go stale in an incremental build; use the size of a value"
        for target in modules.values()
        if target.is_incremental
        for file in target.files()
        for use in UNTRACKED_LAYOUT.findall(file.read_text(encoding="utf-8"))
    ]
    if problems:
        sys.exit("\n".join(problems))
    print(f"the imports of {len(modules)} targets follow their dependencies")


if __name__ == "__main__":
    main()
