"""Lets i2vbench's workers start as forks of the test process, which has spent a quarter of a minute importing diffusers.

As a program, this file stands in for `python3 SCRIPT`: it hands its streams and environment to a fork and waits for it.
"""

import json
import os
import runpy
import select
import shlex
import socket
import subprocess
import sys
import tempfile
import traceback
from pathlib import Path
from typing import NoReturn

STREAMS = [0, 1, 2]
#: A `python3` that starts some models' workers as forks, and everything else as usual.
LAUNCHER = """#!/bin/sh
case $I2VBENCH_OPTIONS in {patterns}) exec {python} -S {client} {address} "$@" ;; esac
exec {python} "$@"
"""


def output_of(command: list[str], folder: Path, forked_models: list[str]) -> str:
    """Runs a command of i2vbench, which must succeed."""
    with tempfile.TemporaryDirectory() as scratch, socket.socket(socket.AF_UNIX) as server:
        address, launcher, output = (Path(scratch, name) for name in ("socket", "python3", "output"))
        server.bind(str(address))
        server.listen()
        paths = {"python": sys.executable, "client": __file__, "address": str(address)}
        patterns = "|".join(f"*{model}*" for model in forked_models)
        launcher.write_text(LAUNCHER.format(patterns=patterns, **{name: shlex.quote(path) for name, path in paths.items()}))
        launcher.chmod(0o755)
        environment = os.environ | {"PATH": f"{scratch}{os.pathsep}{os.environ['PATH']}"}

        forks = []
        with output.open("w") as file, subprocess.Popen(command, cwd=folder, env=environment, stdout=file) as process:
            while process.poll() is None:
                if select.select([server], [], [], 0.1)[0]:
                    with server.accept()[0] as connection:
                        forks.append(os.fork() or become_worker(connection))
        # A worker ends when its input is closed.
        for fork in forks:
            os.waitpid(fork, 0)
        if process.returncode != 0:
            raise subprocess.CalledProcessError(process.returncode, command)
        return output.read_text()


def become_worker(connection: socket.socket) -> NoReturn:
    try:
        _, streams, _, _ = socket.recv_fds(connection, 1, len(STREAMS))
        for stream, number in zip(streams, STREAMS, strict=True):
            os.dup2(stream, number)
            os.close(stream)
        start = json.loads(connection.makefile().readline())
        os.chdir(start["folder"])
        os.environ.clear()
        os.environ.update(start["environment"])
        sys.argv = start["arguments"]
        # The worker must use the adapter that the program brings along, not the one that the tests have imported.
        sys.path.insert(0, os.path.dirname(sys.argv[0]))
        for name in [name for name in sys.modules if name.startswith("i2vbench_")]:
            del sys.modules[name]
        runpy.run_path(sys.argv[0], run_name="__main__")
        connection.sendall(b"done")
    except Exception:  # noqa: BLE001 (a fork must not go on with the tests)
        traceback.print_exc()
    finally:
        os._exit(0)


def start_worker(address: str, *arguments: str) -> int:
    with socket.socket(socket.AF_UNIX) as connection:
        connection.connect(address)
        socket.send_fds(connection, [b"."], STREAMS)
        start = {"folder": os.getcwd(), "environment": dict(os.environ), "arguments": arguments}
        connection.sendall(json.dumps(start).encode() + b"\n")
        return 0 if connection.makefile("rb").read() == b"done" else 1


if __name__ == "__main__":
    sys.exit(start_worker(*sys.argv[1:]))
