#!/usr/bin/env python3
"""Makes a wheel of the Python package and the files of an unpacked archive, and prints its path.

Usage: Packaging/wheel.py ARCHIVE-FOLDER TARGET

The program becomes a script of the environment, so that `i2vbench` starts without Python. Its libraries lie where it looks
for them, in the environment's lib/i2vbench.
"""

import base64
import hashlib
import os
import stat
import sys
import zipfile
from pathlib import Path

HERE = Path(__file__).resolve().parent


def metadata(version: str) -> str:
    return f"""Metadata-Version: 2.1
Name: i2vbench
Version: {version}
Summary: Measures image-to-video generation: FVD, FID, VBench's metrics, reports with significance
License: GPL-3.0-or-later
Requires-Python: >=3.8
Classifier: Operating System :: POSIX :: Linux
Classifier: Typing :: Typed
Description-Content-Type: text/markdown

{(HERE.parent / "docs/python.md").read_text()}"""


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit("usage: Packaging/wheel.py ARCHIVE-FOLDER TARGET")
    root, target = Path(sys.argv[1]), Path(sys.argv[2])
    version = root.name.split("-")[1]
    machine = root.name.rpartition("-")[2]
    # Two names for one platform: pip before 20.3, as in Ubuntu 20.04, knows only the first.
    platforms = [f"manylinux2014_{machine}", f"manylinux_2_17_{machine}"]
    tags = "".join(f"Tag: py3-none-{platform}\n" for platform in platforms)
    info, data = f"i2vbench-{version}.dist-info", f"i2vbench-{version}.data"
    files = {f"i2vbench/{file.name}": file for file in sorted((HERE / "python/i2vbench").iterdir()) if file.is_file()}
    files[f"{data}/scripts/i2vbench"] = root / "bin/i2vbench"
    for folder in ("lib", "share"):
        for file in sorted(path for path in (root / folder).rglob("*") if path.is_file()):
            files[f"{data}/data/{file.relative_to(root)}"] = file
    for notice in ("LICENSE", "NOTICE"):
        files[f"{info}/licenses/{notice}"] = root / notice

    target.mkdir(parents=True, exist_ok=True)
    wheel = target / f"i2vbench-{version}-py3-none-{'.'.join(platforms)}.whl"
    record = []
    with zipfile.ZipFile(wheel, "w", zipfile.ZIP_DEFLATED) as archive:

        def add(name: str, content: bytes, mode: int = 0o644) -> None:
            entry = zipfile.ZipInfo(name, (1980, 1, 1, 0, 0, 0))
            entry.external_attr = (stat.S_IFREG | mode) << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
            digest = base64.urlsafe_b64encode(hashlib.sha256(content).digest()).rstrip(b"=").decode()
            record.append(f"{name},sha256={digest},{len(content)}")

        for name, file in files.items():
            add(name, file.read_bytes(), 0o755 if os.access(file, os.X_OK) else 0o644)
        add(f"{info}/METADATA", metadata(version).encode())
        add(f"{info}/WHEEL", f"Wheel-Version: 1.0\nGenerator: i2vbench\nRoot-Is-Purelib: false\n{tags}".encode())
        archive.writestr(f"{info}/RECORD", "\n".join([*record, f"{info}/RECORD,,", ""]))
    print(wheel)


main()
