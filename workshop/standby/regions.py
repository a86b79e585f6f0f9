"""Two clusters, each in a network namespace of its own, with a long link between them."""

import contextlib
import ctypes
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from typing import Any

from kafka import Connection
from nodes import HOME, kill, spawn, start_command
from rig import folder, gone, say

ROOT = pathlib.Path(__file__).resolve().parents[2]
JARS = ROOT / "target/standby"
JAVA = pathlib.Path(os.environ["JAVA_HOME"]) / "bin/java"
EMULATOR = ROOT / "workshop/harness/src/main/resources/barnabas/harness"
GP3 = "125", "3000", "700"
PORT, CONTROLLER_PORT = 9092, 9192
CLONE_NEWNET = 0x40000000
Process = subprocess.Popen[bytes]


def until(what: str, condition: Callable[[], object], seconds: float = 90, pause: float = 0.1) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < deadline, f"waited {seconds} s for {what}"
        time.sleep(pause)


def enter(namespace: int) -> None:
    if ctypes.CDLL(None, use_errno=True).setns(namespace, CLONE_NEWNET):
        raise OSError(ctypes.get_errno(), "can't enter a network namespace")


class Region:
    """A cluster, and the other processes at its end of the link."""

    def __init__(self, name: str, link: str, side: str, host: str, size: int, scratch: pathlib.Path):
        self.name, self.side, self.host, self.size, self.scratch = name, side, host, size, scratch
        self.namespace = f"{link}-{side}"
        self.address = ",".join(f"{host}:{PORT + node}" for node in range(size))
        self.nodes: dict[int, Process] = {}
        self.processes: list[Process] = []
        self.data, self.cores = scratch, os.sched_getaffinity(0)

    @contextlib.contextmanager
    def inside(self) -> Iterator[None]:
        """The sockets, threads and processes that this thread creates meanwhile stay in the region."""
        with open("/proc/thread-self/ns/net") as before, open(f"/run/netns/{self.namespace}") as own:
            enter(own.fileno())
            try:
                yield
            finally:
                enter(before.fileno())

    def spawn(self, name: str, *command: object, **options: Any) -> Process:
        with self.inside():
            pinned = ("taskset", "--cpu-list", ",".join(map(str, self.cores)), *command)
            self.processes.append(spawn(pinned, self.scratch / f"{self.name}-{name}.log", **options))
        return self.processes[-1]

    def run(self, *command: object) -> str:
        with self.inside():
            ended = subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=120)
        assert ended.returncode == 0, f"{ended.args} ended with {ended.returncode}:\n{ended.stdout}{ended.stderr}"
        return ended.stdout

    def tool(self, *words: object) -> str:
        output = self.run(HOME / "barnabas", *words, "-b", self.address)
        with (self.scratch / "commands.log").open("a") as log:
            print(self.name, *words, f"\n{output}", file=log)
        return output

    def follow(self, primary: "Region") -> Process:
        words = ("standby", "follow", "--from", primary.address, "-b", self.address)
        return self.spawn("copier", HOME / "barnabas", *words)

    def start(self) -> None:
        """Starts the nodes that are new or were killed, and does not wait for them."""
        for node in range(self.size):
            if node in self.nodes and self.nodes[node].poll() != -signal.SIGKILL:
                assert self.nodes[node].poll() is None, f"node {node} of {self.name} has exited"
                continue
            # Only the other region can reach this address.
            settings = {"listeners": f"PLAINTEXT://0.0.0.0:{PORT + node}", "allow.insecure.public.listener": "true",
                        "advertised.listeners": f"PLAINTEXT://{self.host}:{PORT + node}",
                        "auto.create.topics.enable": "false", "group.initial.rebalance.delay.ms": "0",
                        "log.dirs": str(self.data / f"{self.name}-{node}")}
            if self.size > 1:
                voters = ",".join(f"{each}@127.0.0.1:{CONTROLLER_PORT + each}" for each in range(self.size))
                settings |= {"node.id": str(node), "process.roles": "broker,controller",
                             "controller.quorum.voters": voters, "controller.listener.names": "CONTROLLER",
                             "listeners": f"{settings['listeners']},CONTROLLER://127.0.0.1:{CONTROLLER_PORT + node}"}
            self.nodes[node] = self.spawn(f"node-{node}", *start_command(overrides=settings))

    def connect(self, node: int = 0) -> Any:
        with self.inside():
            return Connection(PORT + node)

    def serves(self) -> bool:
        try:
            for node in range(self.size):
                with contextlib.closing(self.connect(node)) as connection:
                    if len(connection.cluster([])[0]) < self.size:
                        return False
        except ConnectionError:
            return False
        return True

    def set_link(self, state: str) -> None:
        """While this end is down, the other region's packets get no answer."""
        subprocess.run(["ip", "-n", self.namespace, "link", "set", "dev", self.side, state], check=True)


@contextlib.contextmanager
def own_hardware(east: Region, west: Region) -> Iterator[None]:
    """Gives each region half of the cores, and west an emulated cloud volume. This process runs in the east.

    Otherwise east's latency would include the waits for a disk and cores that no real standby shares.
    """
    cores = sorted(east.cores)
    east.cores, west.cores = set(cores[:max(1, len(cores) // 2)]), set(cores[len(cores) // 2:])
    work, west.data = west.scratch / "emulator", west.scratch / "volume"
    shutil.copytree(EMULATOR, work, ignore=lambda _, names: [each for each in names if "cloud-volume" not in each])
    west.data.mkdir()
    os.sched_setaffinity(0, west.cores)
    with subprocess.Popen(["bash", work / "cloud-volume.sh", work, west.data, "xfs", *GP3], stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE, start_new_session=True) as script:
        assert script.stdout and script.stdout.readline() == b"mounted\n", "can't mount an emulated volume"
        os.sched_setaffinity(0, east.cores)
        yield


@contextlib.contextmanager
def two_regions(size: int, round_trip_ms: int, shares_hardware: bool = True) -> Iterator[tuple[Region, Region]]:
    """East and west, with empty clusters that serve."""
    link, scratch = f"barnabas{os.getpid()}", folder("standby")
    far_link = ROOT / "workshop/trials/far-link/far-link"
    regions = (Region("east", link, "a", "192.0.2.1", size, scratch),
               Region("west", link, "b", "192.0.2.2", size, scratch))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    subprocess.run([far_link, "up", link, str(round_trip_ms)], check=True)
    try:
        with contextlib.ExitStack() as cleanup:
            if not shares_hardware:
                cleanup.enter_context(own_hardware(*regions))
            cleanup.callback(lambda: kill(*regions[0].processes, *regions[1].processes))
            for region in regions:
                region.start()
            until("the clusters", lambda: all(region.serves() for region in regions))
            yield regions
    except BaseException:
        say(f"data and logs are in {scratch}")
        raise
    finally:
        subprocess.run([far_link, "down", link], check=True)
    gone(scratch)
