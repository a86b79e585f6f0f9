"""The earlier releases, and what the tests share."""

import itertools
import os
import pathlib
import subprocess
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
HERE = ROOT / "workshop/upgrade"
COMMITS = {"0.1": "f18e3c6", "0.2": "4c8392b", "0.3": "f3cb6aa3", "0.4": "7b3516f45", "0.5": "e28843334"}
PORTS = itertools.count(int(os.environ.get("UPGRADE_PORT", 16000)))
WAIT_S = 240


def run(*command: Any, code: int = 0, timeout: int = 2 * WAIT_S, **options: Any) -> str:
    """Returns the output, or the errors if the command is expected to fail."""
    done = subprocess.run(command, capture_output=True, text=True, timeout=timeout, **options)
    assert done.returncode == code, f"{command}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    return str(done.stderr if code else done.stdout)


def built(version: str) -> pathlib.Path:
    return pathlib.Path(run(ROOT / "workshop/releases/build", COMMITS[version], timeout=1200).strip()).parent


JDK = pathlib.Path(run(ROOT / "barnabas", "jdk").strip())
JAVA = [JDK / "bin/java", "-ea", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"]
