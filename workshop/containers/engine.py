"""Podman and Docker Compose for the tests. It expects the environment that `run` creates."""

import functools
import json
import os
import re
import subprocess
import time
import unittest
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
HOME = ROOT / "target/containers"
JDK = Path(os.environ["JAVA_HOME"])
Ended = subprocess.CompletedProcess[str]


def run(*command: object, stdin: str = "", check: bool = True, timeout: int = 300, **variables: str) -> Ended:
    words = [str(word) for word in command]
    env = {**os.environ, **variables}
    ended = subprocess.run(words, input=stdin, capture_output=True, text=True, timeout=timeout, env=env)
    if check and ended.returncode:
        raise AssertionError(f"{words} ended with {ended.returncode}:\n{ended.stdout}{ended.stderr[-2000:]}")
    return ended


def until(what: str, condition: Callable[[], object], seconds: int = 120) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise AssertionError(f"waited {seconds} s for {what}; see {HOME}/logs")
        time.sleep(0.5)


def get(url: str) -> str:
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=60) as response:
        return str(response.read(), "utf-8")


def barnabas(*arguments: object, **options: Any) -> Ended:
    """Runs the command line outside of all containers."""
    return run(ROOT / "barnabas", *arguments, **options)


def resolve(file: Path, **variables: Any) -> Any:
    return json.loads(run("docker-compose", "-f", file, "config", "--format", "json", **variables).stdout)


def compose(*arguments: str) -> Ended:
    return run("docker-compose", "-f", HOME / "compose.json", *arguments)


@functools.cache
def load_images() -> None:
    for name in ("barnabas", "barnabas-broker"):
        run("podman", "load", "-i", ROOT / f"target/images/{name}.tar")
    run("podman", "image", "prune", "--force")


@functools.cache
def compile_clients() -> None:
    run(JDK / "bin/javac", "-cp", HOME / "java/*", "-d", HOME / "java", *HERE.glob("clients/*.java"))


class Container:
    def __init__(self, name: str):
        self.name = name

    def exec(self, *words: object, **options: Any) -> Ended:
        return run("podman", "exec", "-i", self.name, *words, **options)

    def shell(self, script: str, **options: Any) -> Ended:
        return self.exec("bash", "-ec", script, **options)

    def log(self) -> str:
        ended = run("podman", "logs", self.name)
        return ended.stdout + ended.stderr

    def await_health(self) -> None:
        check = ("podman", "healthcheck", "run", self.name)
        until(f"the health of {self.name}", lambda: run(*check, check=False).returncode == 0)

    def await_rows(self, table: str, count: int) -> None:
        until(f"{count} rows in {table}", lambda: re.search(
            rf'"rows": ?{count}\b', self.exec("barnabas", "tables", "describe", table, "--json", check=False).stdout))

    def exit_code(self) -> int:
        return int(run("podman", "wait", self.name).stdout)


class EngineCase(unittest.TestCase):
    """A test whose containers and volumes are removed at its end. Their logs are kept."""

    maxDiff = None

    def setUp(self) -> None:
        load_images()

    def tearDown(self) -> None:
        (HOME / "logs").mkdir(exist_ok=True)
        for name in run("podman", "ps", "--all", "--format", "{{.Names}}").stdout.split():
            (HOME / f"logs/{self.id()}-{name}.log").write_text(Container(name).log())
        run("podman", "rm", "--all", "--force", "--time", 0)
        run("podman", "volume", "rm", "--all", "--force")

    def start(self, *arguments: object) -> Container:
        """`podman run`, until the container is healthy."""
        container = Container(run("podman", "run", "--detach", "--pull=never", *arguments).stdout.strip())
        container.await_health()
        return container

    def up(self, file: Path, wait: bool = True, **variables: str) -> dict[str, Container]:
        """Starts a Compose file without the limits that `with-podman` can't apply."""
        project = resolve(file, **variables)
        for service in project["services"].values():
            service.pop("mem_limit", None)
            service.pop("ulimits", None)
        (HOME / "compose.json").write_text(json.dumps(project))
        compose("up", "--pull=never", "--wait" if wait else "--detach")
        return {name: Container(f"{project['name']}-{name}-1") for name in project["services"]}
