"""An exactly-once application counts flights through faults, a promotion, a rejoin and a switch: N SEED NODES.

Repetition i has the seed SEED + i. A seed repeats the choices, but not their exact times.
"""

import collections
import json
import random
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable

from nodes import kill
from regions import JARS, JAVA, ROOT, Region, two_regions, until
from rig import say

FILE = ROOT / "target/flights/node_modules/vega-datasets/data/flights-20k.json"
ORIGINS = [flight["origin"] for flight in json.loads(FILE.read_text())]
FLIGHTS = len(ORIGINS)
ROUND_TRIP_MS = 20
# The flights of a step flow for longer than a fault lasts.
STEP, SLOW, FAST = 3000, 1000, 20_000
FAULTS = ["kill the primary", "kill the copier", "pause the copier", "cut the link"]


def read(region: Region, topic: str, form: str) -> list[str]:
    """The committed records."""
    return region.run("kcat", "-C", "-q", "-e", "-b", region.address, "-t", topic, "-f", form + "\\n",
                      "-X", "isolation.level=read_committed", "-X", "fetch.wait.max.ms=10").splitlines()


def stored(region: Region) -> set[int]:
    numbers = [int(key) for key in read(region, "flights", "%k")]
    assert len(numbers) == len(set(numbers)), f"{region.name} has stored a flight twice"
    return set(numbers)


def counted(region: Region) -> set[int]:
    """The flights with a result. Fails unless each has only one, and the results of each origin count up from 1."""
    counts: collections.Counter[str] = collections.Counter()
    numbers: set[int] = set()
    for line in read(region, "counts", "%k %s"):
        origin, count, number = line.split()
        counts[origin] += 1
        assert int(number) not in numbers, f"{region.name} has counted flight {number} twice"
        assert (origin, int(count)) == (ORIGINS[int(number) % FLIGHTS], counts[origin]), \
            f"{region.name} has the result '{line}' in place of count {counts[origin]}"
        numbers.add(int(number))
    return numbers


class Application:
    """CountFlights.java, with no local state."""

    def __init__(self, region: Region, protocol: str):
        self.process = region.spawn(
            "application", JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx256m",
            "-Dorg.slf4j.simpleLogger.showDateTime=true", "-cp", f"{JARS}/classes:{JARS}/kafka/*", "CountFlights",
            region.address, tempfile.mkdtemp(dir=region.scratch), FILE, protocol,
            stdin=subprocess.PIPE, pipesize=1 << 20)

    def send(self, numbers: Iterable[int], rate: int) -> None:
        assert self.process.stdin
        self.process.stdin.write(" ".join(map(str, [rate, *numbers])).encode() + b"\n")
        self.process.stdin.flush()


class Repetition:
    def __init__(self, seed: int, east: Region, west: Region):
        self.random, self.east, self.west = random.Random(seed), east, west
        self.began = time.monotonic()
        for topic in "flights", "counts":
            east.connect().create_topic(topic, 4, replicas=east.size)
        self.copier = west.follow(east)
        self.protocol = self.random.choice(["classic", "streams"])
        self.note(f"the group protocol is {self.protocol}")
        self.application = Application(east, self.protocol)

    def note(self, text: str) -> None:
        say(f"  {time.monotonic() - self.began:5.1f} s  {text}")

    def run(self) -> None:
        self.lose_the_primary(self.inject_faults())
        self.complete(self.west, FLIGHTS)
        self.switch_back()
        self.complete(self.east, 2 * FLIGHTS)
        # The former primary follows again, by the copier that has waited since the promotion.
        until("all results on the standby", lambda: len(counted(self.west)) == 2 * FLIGHTS, pause=0.3)
        self.note("the standby has all results too")

    def await_result(self, standby: Region, first: int) -> None:
        """Waits until a flight from this number on has passed the application and the copier."""
        until(f"a result from flight {first} on in {standby.name}",
              lambda: max(counted(standby), default=-1) >= first, pause=0.3)

    def inject_faults(self) -> int:
        """Each fault once, while flights flow. Returns the number of the next flight."""
        self.application.send(range(100), FAST)
        until("the copy of the topics", lambda: self.west.connect().metadata(["counts"]))
        self.await_result(self.west, 0)
        first = 100
        for fault in self.random.sample(FAULTS, len(FAULTS)):
            self.application.send(range(first, first + STEP), SLOW)
            time.sleep(self.random.uniform(0.2, 1))
            heal = self.inject(fault)
            time.sleep(self.random.uniform(0, 2))
            heal()
            # This flight is sent after the fault has begun.
            self.await_result(self.west, first + STEP // 2)
            first += STEP
        return first

    def inject(self, fault: str) -> Callable[[], None]:
        """Returns what ends the fault."""
        assert self.copier.poll() is None, "the copier has exited"
        self.note(fault)
        match fault:
            case "kill the primary":
                nodes = list(self.east.nodes.values())
                kill(*self.random.sample(nodes, self.random.choice([1, len(nodes)])))
                return self.east.start
            case "kill the copier":
                kill(self.copier)
                return self.restart_copier
            case "pause the copier":
                self.copier.send_signal(signal.SIGSTOP)
                return lambda: self.copier.send_signal(signal.SIGCONT)
            case _:
                self.east.set_link("down")
                return lambda: self.east.set_link("up")

    def restart_copier(self) -> None:
        self.copier = self.west.follow(self.east)

    def lose_the_primary(self, first: int) -> None:
        """In three of four cases, a fault of the copier or the link lasts until after the promotion."""
        safe = counted(self.west)
        self.application.send(range(first, FLIGHTS), SLOW)
        time.sleep(self.random.uniform(0.5, 2))
        fault = self.random.choice([None, *FAULTS[1:]])
        heal = self.inject(fault) if fault else None
        time.sleep(self.random.uniform(0, 0.5))
        kill(*self.east.nodes.values(), self.application.process)
        self.note("the primary is lost")
        self.west.tool("standby", "promote", "--execute")
        if heal:
            heal()
        assert safe <= counted(self.west), "the promotion has taken results back"

    def complete(self, primary: Region, total: int) -> None:
        """Restarts the application at the new primary, and sends the flights that it lacks."""
        have, results = stored(primary), counted(primary)
        assert results <= have, f"{primary.name} has results of flights that it lacks"
        self.note(f"{primary.name} is the primary, with {len(have)} flights and {len(results)} results")
        self.application = Application(primary, self.protocol)
        self.application.send((number for number in range(total) if number not in have), FAST)
        until(f"{total} results in {primary.name}", lambda: counted(primary) == set(range(total)), pause=0.5)
        self.note(f"each of {total} flights is counted once")

    def switch_back(self) -> None:
        """The flights are sent a second time, with new numbers, so that the switch meets open transactions."""
        east, west = self.east, self.west
        east.start()
        until("the old primary", east.serves)
        east.tool("standby", "rejoin", "--from", west.address, "--save", east.scratch / "unsent", "--execute")
        self.note("east has rejoined")
        east.follow(west)
        self.application.send(range(FLIGHTS, 2 * FLIGHTS), SLOW // 2)
        until("the copy of the topics", lambda: east.connect().metadata(["counts"]))
        self.await_result(east, FLIGHTS)
        time.sleep(self.random.uniform(0, 0.5))
        east.tool("standby", "switch", "--from", west.address, "--allow-repeats", "--execute")
        kill(self.application.process)
        assert (stored(east), counted(east)) == (stored(west), counted(west)), "the switch has lost records"


def main() -> None:
    repetitions, first_seed, size = map(int, sys.argv[1:])
    for seed in range(first_seed, first_seed + repetitions):
        say(f"seed {seed}")
        with two_regions(size, ROUND_TRIP_MS) as (east, west):
            Repetition(seed, east, west).run()
    say(f"HOLDS {repetitions} times")


if __name__ == "__main__":
    main()
