"""Nodes that start through a symbolic link, and the applications of Load.java."""

import contextlib
import http.client
import json
import os
import pathlib
import subprocess
import time
from collections.abc import Callable
from typing import Any

from lost_quorum import Cluster
from nodes import spawn
from releases import HERE, JAVA, PORTS, WAIT_S, run
from rig import HOME

SERVICES = ("schema.registry", "sql", "connect")


class LoadedCluster(Cluster):  # type: ignore[misc]
    def __init__(self, name: str, size: int) -> None:
        super().__init__(name)
        self.nodes = range(1, size + 1)
        self.port, self.controller_port = ({node: next(PORTS) for node in self.nodes} for _ in range(2))
        self.http_port = {(service, node): next(PORTS) for service in SERVICES for node in self.nodes}
        self.servers = ",".join(f"127.0.0.1:{port}" for port in self.port.values())
        self.installed = self.root / "installed"
        (self.root / "store").mkdir()
        self.common = {"remote.log.storage.url": self.root / "store", "iceberg.warehouse": self.root / "warehouse"}

    def install(self, home: pathlib.Path) -> None:
        self.installed.unlink(missing_ok=True)
        self.installed.symlink_to(home)

    def write_settings(self) -> None:
        for node in self.nodes:
            self.configure(node, True, {
                "controller.quorum.voters": self.voters(*self.nodes), "default.replication.factor": len(self.nodes),
                "transaction.state.log.num.partitions": 3, "group.initial.rebalance.delay.ms": 0,
                "log.retention.ms": -1, "log.retention.check.interval.ms": 1000, "sql.postgres.listener": "off",
                "connect.repositories": f"{pathlib.Path.home()}/.m2/repository,central",
                **{f"{name}.jvm.options": "-XX:TieredStopAtLevel=1" for name in ("connect", "sql", "sql.flink")},
                **{f"{name}.listener": f"127.0.0.1:{self.http_port[name, node]}" for name in SERVICES}})

    def begin(self, home: pathlib.Path) -> None:
        self.install(home)
        self.write_settings()
        self.launch(*self.nodes, launcher=self.installed / "barnabas")
        self.start_load("load")
        self.until("the nodes serve", lambda: all(map(self.serves, self.nodes)))
        self.tool("cluster wait")

    def start_load(self, folder: str) -> None:
        self.files_of_load = self.root / folder
        self.files_of_load.mkdir()
        jars = [jar for name in ("kafka-clients", "slf4j-api", "lz4-java", "zstd-jni")
                for jar in HOME.glob(f"tools/target/dist/connect/worker/*{name}-*.jar")]
        self.processes["load"] = spawn([*JAVA, "-cp", ":".join(map(str, jars)), HERE / "Load.java", self.servers],
                                       self.root / "load.log", cwd=self.files_of_load, stdin=subprocess.PIPE, bufsize=0)

    def load(self, *applications: str) -> None:
        self.processes["load"].stdin.write("".join(f"{each}\n" for each in applications).encode())

    def seen(self, name: str) -> list[Any]:
        """What the applications have got from a topic or a queue."""
        file = self.files_of_load / name
        return list(json.loads(f"[{','.join(file.read_text().split(os.linesep)[:-1])}]")) if file.exists() else []

    def tool(self, words: str, *more: Any, home: pathlib.Path | None = None, **options: Any) -> str:
        """Runs a command, by default of the installed release."""
        return run((home or self.installed) / "barnabas", *words.split(), *more, "-b", self.servers, cwd=self.root,
                   **options)

    def http(self, service: str, path: str, body: Any = None, node: int = 0) -> Any:
        """By default asks the last node, which is upgraded first. Waits while the service starts."""
        def ask() -> tuple[int, bytes] | None:
            port = self.http_port[service, node or self.nodes[-1]]
            with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=WAIT_S)) as connection:
                try:
                    connection.request("POST" if body else "GET", path, body and json.dumps(body),
                                       {"Content-Type": "application/json"})
                except ConnectionRefusedError:
                    return None
                answer = connection.getresponse()
                return None if answer.status == 503 else (answer.status, answer.read())
        status, text = self.until(f"{service} answers {path} {body}", ask)
        assert status // 100 == 2, f"{service} {path} {body}: {status} {text}"
        return json.loads(text)

    def sql(self, statements: str) -> Any:
        return self.http("sql", "/ksql", {"ksql": statements, "streamsProperties": {"auto.offset.reset": "earliest"}})

    def until(self, what: str, condition: Callable[[], Any]) -> Any:
        deadline = time.monotonic() + WAIT_S
        while True:
            for name, process in self.processes.items():
                assert process.poll() is None, f"process {name} has ended:\n{self.log(name)[-4000:]}"
            if result := condition():
                return result
            assert time.monotonic() < deadline, f"never: {what}"
            time.sleep(0.5)
