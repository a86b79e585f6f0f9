"""Starts and kills the brokers of the trials and of the upgrade tests."""

import contextlib
import os
import pathlib
import signal
import subprocess
from collections.abc import Mapping, Sequence
from typing import Any

HOME = pathlib.Path(os.environ.get("BARNABAS_HOME", pathlib.Path(__file__).resolve().parents[2]))

Process = subprocess.Popen[bytes]


def spawn(command: Sequence[object], log: pathlib.Path, **options: Any) -> Process:
    """Starts a process that appends its output to a file. The options are those of subprocess.Popen."""
    with log.open("ab") as output:
        return subprocess.Popen([str(word) for word in command], stdout=output, stderr=output, **options)


def start_command(*arguments: object, launcher: object = HOME / "barnabas",
                  overrides: Mapping[str, object] | None = None) -> list[object]:
    """`barnabas start`. A key of the overrides may have underscores for its dots."""
    command = [launcher, "start", *arguments]
    for key, value in (overrides or {}).items():
        command += ["--override", f"{key.replace('_', '.')}={value}"]
    return command


def kill(*processes: Process) -> None:
    """Ends nodes at once as the loss of their machines would: with their SQL servers and other child processes."""
    pids = [pid for process in processes if process.poll() is None for pid in with_descendants(process.pid)]
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
    for process in processes:
        if process.stdin:
            process.stdin.close()
        process.wait()


def with_descendants(pid: int) -> list[int]:
    found = [pid]
    for stat in pathlib.Path("/proc").glob("[0-9]*/stat"):
        # Another process may end while it is listed.
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            if int(stat.read_bytes().rsplit(b")", 1)[1].split()[1]) == pid:
                found += with_descendants(int(stat.parent.name))
    return found
