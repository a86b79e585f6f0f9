"""Measures the copier and MirrorMaker 2 between the same clusters, under 20 MB/s: SECONDS of a phase.

It fails only if a copy is wrong or does not arrive. The figures of CPU and memory are those of the copying process.
"""

import contextlib
import os
import pathlib
import re
import struct
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import kafka
from confluent_kafka import Producer
from load import RECORD_BYTES
from nodes import kill
from regions import JARS, JAVA, Process, Region, two_regions, until
from rig import percentile, say

ROUND_TRIP_MS = 80
PARTITIONS, MANY_PARTITIONS = 12, 1000
# A promotion leaves the offsets up to this one unused.
GAP_END = 2_000_000_000
STAGING = "_barnabas_standby"
KINDS = "plain", "transactional"
# Besides the names and the single node: MirrorMaker's defaults would limit it to 64 KiB in a round trip, send small
# batches, copy aborted records, and look for new topics every ten minutes.
MIRROR_MAKER = """
east->west.enabled=true
emit.heartbeats.enabled=false
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
sync.topic.acls.enabled=false
east.consumer.receive.buffer.bytes=-1
east.consumer.isolation.level=read_committed
west.producer.batch.size=262144
refresh.topics.interval.seconds=5
replication.factor=1
checkpoints.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
offset-syncs.topic.location=target
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
"""
Figures = dict[str, float]


def newest_s(connection: Any, topic: str, partitions: int) -> float:
    """The largest timestamp of the partition that is furthest behind, by ListOffsets 7 with MAX_TIMESTAMP."""
    body = struct.pack(">hhihbibBB", kafka.LIST_OFFSETS, 7, 1, -1, 0, -1, 0, 2, len(topic) + 1) + topic.encode()
    body += bytes([partitions + 1]) + b"".join(struct.pack(">iiqb", each, -1, -3, 0) for each in range(partitions))
    fields = connection.call(struct.pack(">i", len(body) + 2) + body + b"\0\0")
    fields.skip(8 + len(topic))
    answers = [fields.take("ihqqib") for _ in range(partitions)]
    assert not any(answer[1] for answer in answers), f"no timestamps of {topic}: {answers}"
    return float(min(answer[2] for answer in answers) / 1000)


def p99(sample: Callable[[], float], seconds: float) -> float:
    end, values = time.monotonic() + seconds, []
    while time.monotonic() < end:
        values.append(sample())
        time.sleep(0.01)
    return float(percentile(sorted(values), 0.99))


def seconds_of(action: Callable[[], object]) -> float:
    began = time.monotonic()
    action()
    return time.monotonic() - began


def cpu_s(process: Process) -> float:
    fields = pathlib.Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def peak_mib(process: Process) -> float:
    return int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{process.pid}/status").read_text())[0]) / 1024


def end_offsets(connection: Any, topic: str, partitions: int) -> list[int]:
    answers = kafka.listed(connection.call(kafka.list_offsets([(topic, each) for each in range(partitions)])))
    return [answers[topic, each][1] for each in range(partitions)]


def write(connection: Any, topic: str, partitions: int = 1) -> None:
    """One record to each partition."""
    batch = kafka.batch(b"x", int(time.time() * 1000))
    answers = connection.produce(kafka.produce([(topic, [(each, batch) for each in range(partitions)])]))
    assert not any(error for error, _ in answers), f"{topic} refuses records: {set(answers)}"


class Bench:
    def __init__(self, east: Region, west: Region, seconds: float):
        self.east, self.west, self.seconds = east, west, seconds
        self.source, self.target = east.connect(), west.connect()
        self.process: Process | None = None
        self.has_points = False
        self.source.create_topic("probe", 1)
        self.prober = self.transactional("probe")

    def transactional(self, name: str) -> Any:
        with self.east.inside():
            producer = Producer({"bootstrap.servers": self.east.address, "transactional.id": name, "linger.ms": 0,
                                 "transaction.timeout.ms": 900_000, "log_level": 2})
        producer.init_transactions()
        return producer

    def commit_ms(self) -> float:
        self.prober.begin_transaction()
        self.prober.produce("probe", b"x")
        self.prober.flush()
        return 1000 * seconds_of(self.prober.commit_transaction)

    def age_s(self, topic: str) -> float:
        newest = newest_s(self.target, STAGING, 1) if self.has_points else newest_s(self.target, topic, PARTITIONS)
        return time.time() - newest

    def await_protection(self, topic: str, partitions: int) -> None:
        """Until the other cluster has the topic's records, and a standby also a point after them."""
        since, ends = time.time(), end_offsets(self.source, topic, partitions)
        until(f"the copy of {topic}", lambda: end_offsets(self.target, topic, partitions) == ends, pause=0.02)
        if self.has_points:
            until("a point", lambda: newest_s(self.target, STAGING, 1) > since, pause=0.02)

    def new_topic(self, topic: str, partitions: int = 1) -> None:
        self.source.create_topic(topic, partitions)
        until(f"the leaders of {topic}", lambda: min(end_offsets(self.source, topic, partitions)) == 0, pause=0.02)
        write(self.source, topic, partitions)
        self.await_protection(topic, partitions)

    @contextlib.contextmanager
    def load(self, topic: str, kind: str, warm_up_s: float) -> Iterator[None]:
        """Afterwards, the copy must have each record once."""
        self.source.create_topic(topic, PARTITIONS)
        if self.process:
            self.await_protection(topic, PARTITIONS)
        script = pathlib.Path(__file__).with_name("load.py")
        sender = self.east.spawn(topic, sys.executable, "-B", script, self.east.address, topic, kind)
        if self.process:
            until(f"the copy of {topic} to begin", lambda: min(end_offsets(self.target, topic, PARTITIONS)) > 0)
        time.sleep(warm_up_s)
        yield
        sender.terminate()
        assert sender.wait(60) == 0, "the load has failed"
        sent = int((self.east.scratch / f"east-{topic}.log").read_text().split()[-1])
        if self.process:
            until(f"each record of {topic} once", lambda: self.copied_keys(topic) == list(range(sent)), pause=1)
        self.source.delete_topic(topic)

    def copied_keys(self, topic: str) -> list[int]:
        keys = self.west.run("kcat", "-C", "-q", "-e", "-b", self.west.address, "-t", topic, "-f", "%k\\n",
                             "-X", "queued.min.messages=10000000", "-X", "queued.max.messages.kbytes=1000000")
        return sorted(map(int, keys.split()))

    def measure(self, topic: str, seconds: float) -> Figures:
        connection = self.target if self.process else self.source
        began, records = time.monotonic(), sum(end_offsets(connection, topic, PARTITIONS))
        cpu = cpu_s(self.process) if self.process else 0
        samples = {"produce p99, ms": lambda: 1000 * seconds_of(lambda: write(self.source, "probe")),
                   "commit p99, ms": self.commit_ms}
        if self.process:
            samples["age p99, s"] = lambda: self.age_s(topic)
        with ThreadPoolExecutor(len(samples)) as threads:
            figures = dict(zip(samples, threads.map(lambda each: p99(each, seconds), samples.values()), strict=True))
        megabytes = (sum(end_offsets(connection, topic, PARTITIONS)) - records) * RECORD_BYTES / 1e6
        figures["MB/s"] = megabytes / (time.monotonic() - began)
        if self.process:
            figures["CPU s per GB"] = (cpu_s(self.process) - cpu) / megabytes * 1000
        return figures

    def loads(self, name: str) -> Figures:
        say(f"measuring: {name}")
        figures: Figures = {}
        for kind in KINDS:
            topic = f"{name}-{kind}"
            # The first phase of a new process waits for its compiler.
            with self.load(topic, kind, self.seconds * 0.75 if self.process and kind == "plain" else 2):
                figures |= {f"{kind}: {key}": value for key, value in self.measure(topic, self.seconds).items()}
                if self.process and kind == KINDS[-1]:
                    figures["peak resident MiB"] = peak_mib(self.process)
                    figures["new topic protected, s"] = seconds_of(lambda: self.new_topic(f"{name}-new"))
        return figures

    def mirror_maker(self) -> Figures:
        file = self.west.scratch / "mirror.properties"
        file.write_text(f"clusters=east,west\neast.bootstrap.servers={self.east.address}\n"
                        f"west.bootstrap.servers={self.west.address}{MIRROR_MAKER}")
        # With the heap and the collector of connect-mirror-maker.sh.
        self.process = self.west.spawn(
            "mirror-maker", JAVA, "-Xms256M", "-Xmx2G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20",
            "-cp", f"{JARS}/connect/*:{next(JARS.glob('kafka/slf4j-simple-*'))}",
            "org.apache.kafka.connect.mirror.MirrorMaker", file, "--clusters", "west")
        figures = self.loads("mirror")
        kill(self.process)
        self.process = None
        # A new standby must have no topics.
        for topic in {topic for topic, _ in self.target.cluster(None)[1] if not topic.startswith("__")}:
            self.target.delete_topic(topic)
        return figures

    def copier(self) -> Figures:
        self.process, self.has_points = self.west.follow(self.east), True
        until("the copier", lambda: self.target.metadata([STAGING]))
        figures = self.loads("copier")
        say("measuring: a long transaction")
        with self.load("long", "plain", 2):
            producer = self.transactional("long")
            producer.begin_transaction()
            producer.produce("long", b"x", "-1")
            producer.flush()
            figures["long transaction: age p99, s"] = self.measure("long", 3 * self.seconds)["age p99, s"]
            producer.abort_transaction()
        figures["peak resident MiB"] = peak_mib(self.process)
        return figures

    def change_roles(self) -> Figures:
        """A switch to west, and after its loss a promotion of east. Each time includes the command's start."""
        say(f"measuring: {MANY_PARTITIONS} partitions")
        east, west = self.east, self.west
        self.new_topic("many", MANY_PARTITIONS)
        figures = {"switch, s": seconds_of(lambda: west.tool("standby", "switch", "--from", east.address, "--execute"))}
        self.source, self.target = self.target, self.source
        east.follow(west)
        write(self.source, "many", MANY_PARTITIONS)
        self.await_protection("many", MANY_PARTITIONS)
        kill(*west.processes)
        figures["promotion, s"] = seconds_of(lambda: east.tool("standby", "promote", "--execute"))
        write(self.target, "many", MANY_PARTITIONS)
        assert set(end_offsets(self.target, "many", MANY_PARTITIONS)) == {GAP_END + 1}, "a partition lacks its record"
        stored = east.run("kcat", "-C", "-q", "-e", "-b", east.address, "-t", "many", "-f", "%o\\n").split()
        assert len(stored) == 3 * MANY_PARTITIONS, "the new primary lacks records"
        return figures


def report(alone: Figures, copier: Figures, mirror: Figures) -> None:
    version = next(JARS.glob("connect/connect-mirror-[0-9]*")).stem.rsplit("-", 1)[1]
    say(f"\n{'':34}{'no copy':>11}{'copier':>11}{'MM2 ' + version:>11}    copier's ratio")
    for name, value in copier.items():
        cells = "".join(f"{each[name]:11.2f}" if name in each else " " * 11 for each in (alone, copier, mirror))
        ratio = (f"{value / alone[name]:.2f} of no copy" if name.endswith(", ms")
                 else f"{value / mirror[name]:.2f} of MM2" if "CPU" in name else "")
        say(f"{name:34}{cells}    {ratio}".rstrip())
    say("MM2 has no points: its age is that of the newest record in the partition that is furthest behind.")


def main() -> None:
    with two_regions(1, ROUND_TRIP_MS, shares_hardware=False) as (east, west):
        bench = Bench(east, west, float(sys.argv[1]))
        # MirrorMaker goes first, since a standby would refuse its records. That also warms the brokers up.
        mirror = bench.mirror_maker()
        report(bench.loads("alone"), bench.copier() | bench.change_roles(), mirror)


if __name__ == "__main__":
    main()
