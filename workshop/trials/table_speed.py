#!/usr/bin/env python3
"""The CPU, memory, delay and files of Iceberg tables, beside Iceberg's Connect sink.

    ./check trials table_speed [append|sink|upsert|many|delay|commits ...]

Records are Avro with eight fields and about 100 bytes. CPU time includes the process's start and all maintenance.
WRITER_OPTS has options for the writer's JVM. The sink comes from Maven Central.
"""

import json
import os
import pathlib
import random
import re
import sqlite3
import struct
import subprocess
import sys
import time
import urllib.request
from collections.abc import Callable, Iterable
from functools import cache
from typing import Any

from confluent_kafka import Producer

import rig
from kafka import varint

ROWS = 5_000_000
FIELDS = {"id": "long", "at": "long", "count": "int", "total": "double",
          "customer": "string", "city": "string", "state": "string", "note": "string"}


@cache
def values() -> list[bytes]:
    """More than a dictionary or a compression window holds."""
    chance = random.Random(1)
    made = []
    for number in range(200_000):
        texts = (f"customer-{chance.randrange(100_000)}", f"city-{chance.randrange(200)}",
                 chance.choice(["paid", "shipped", "returned"]), f"order note {chance.getrandbits(128):032x}")
        made.append(b"\0\0\0\0\1" + varint(number) + varint(1_800_000_000_000 + number) + varint(chance.randrange(9))
                    + struct.pack("<d", chance.randrange(10**5) / 100)
                    + b"".join(varint(len(text)) + text.encode() for text in texts))
    return made


def until(holds: Callable[[], object], pause_s: float = 0.5) -> None:
    deadline = time.monotonic() + 600
    while not holds():
        assert time.monotonic() < deadline, "no result in ten minutes"
        time.sleep(pause_s)


class Site:
    """A broker with the schema."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.broker = rig.Broker(folder / "data", iceberg_jvm_options=os.environ.get("WRITER_OPTS", ""))
        self.broker.overrides["schema_registry_listener"] = self.broker.port + 1
        self.broker.start()
        self.address = f"127.0.0.1:{self.broker.port}"
        self.producer = Producer({"bootstrap.servers": self.address, "enable.idempotence": True})
        schema = {"type": "record", "name": "Order", "fields": [{"name": n, "type": t} for n, t in FIELDS.items()]}
        self.call("subjects/t-value/versions", {"schema": json.dumps(schema)})

    def call(self, path: str, body: object = None) -> Any:
        request = urllib.request.Request(f"http://127.0.0.1:{self.broker.port + 1}/{path}",
                                         json.dumps(body).encode() if body else None,
                                         {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def create(self, topic: str, interval_ms: int = 5_000, mode: str = "append") -> None:
        self.broker.connect().create_topic(
            topic, 4, {"iceberg.enable": "true", "iceberg.commit.interval.ms": str(interval_ms), "iceberg.mode": mode})

    def send(self, topic: str, keys: Iterable[int]) -> None:
        pool = values()
        for count, key in enumerate(keys, 1):
            self.producer.produce(topic, pool[count % len(pool)], b"%d" % key)
            if count % 50_000 == 0:
                self.producer.flush()
        self.producer.flush()

    def total(self, field: str) -> int:
        return sum(table["status"]["contents"][field] for table in self.call("iceberg/status")["tables"])

    def cost(self, records: int, child: str = "table writer") -> str:
        (pid,) = re.findall(rf"started the {child} as process (\d+)", self.broker.log())
        fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
        cpu_s = (int(fields[11]) + int(fields[12])) / rig.TICKS
        peak_kib = int(re.findall(r"VmHWM:\s*(\d+)", pathlib.Path(f"/proc/{pid}/status").read_text())[0])
        return f"{records / cpu_s:,.0f} records per CPU s, at most {peak_kib * 1.024 / 1000:.0f} MB resident"

    def written(self, records: int, rows: int) -> str:
        until(lambda: self.total("offsetSum") == records)
        assert (self.total("rows"), self.total("errors")) == (rows, 0)
        return f"{self.cost(records)}, {self.total('files')} files"


def append(site: Site) -> str:
    site.create("t")
    site.send("t", range(2 * ROWS))
    return site.written(2 * ROWS, 2 * ROWS)


def sink(site: Site) -> str:
    """It stores neither keys nor offsets in the rows, and merges no files."""
    site.broker.connect().create_topic("t", 4)
    (site.folder / "sink").write_text(f"""topics=t
        key.converter=org.apache.kafka.connect.storage.StringConverter
        value.converter=barnabas.connect.converter.AvroRegistryConverter
        iceberg.tables=shop.t
        iceberg.tables.auto-create-enabled=true
        iceberg.control.commit.interval-ms=5000
        iceberg.kafka.bootstrap.servers={site.address}
        iceberg.catalog.type=jdbc
        iceberg.catalog.uri=jdbc:sqlite:{site.folder}/catalog.db
        iceberg.catalog.warehouse={site.folder}/lake""")
    subprocess.run([rig.HOME / "barnabas", "connect", "add", "iceberg", "--with", "org.xerial:sqlite-jdbc:3.55.0.0",
                    "--name", "lake", "--file", site.folder / "sink", "-b", site.address],
                   check=True, stdout=subprocess.DEVNULL)
    site.send("t", range(2 * ROWS))
    catalog = sqlite3.connect(site.folder / "catalog.db")
    until(lambda: any(f'"total-records":"{2 * ROWS}"' in pathlib.Path(file).read_text()
                      for (file,) in catalog.execute("SELECT metadata_location FROM iceberg_tables").fetchall()))
    return site.cost(2 * ROWS, "Connect worker")


def upsert(site: Site) -> str:
    """Inserts all keys, then updates as many at random."""
    site.create("t", mode="upsert")
    site.send("t", range(ROWS))
    site.send("t", random.Random(1).choices(range(ROWS), k=ROWS))
    return site.written(2 * ROWS, ROWS)


def many(site: Site) -> str:
    for number in range(100):
        site.create(f"t{number}")
    for turn in range(500):
        site.send(f"t{turn % 100}", range(2 * ROWS // 500))
    return site.written(2 * ROWS, 2 * ROWS)


def commit_one_by_one(site: Site, count: int) -> list[float]:
    """The seconds from each send to its commit."""
    delays: list[float] = []
    for _ in range(count):
        site.send("t", range(100))
        began = time.monotonic()
        until(lambda: site.total("rows") == 100 * (len(delays) + 1), 0.03)
        delays.append(time.monotonic() - began)
    return delays


def delay(site: Site) -> str:
    site.create("t")
    return f"readable after at most {max(commit_one_by_one(site, 5)):.1f} s, with an interval of 5 s"


def commits(site: Site) -> str:
    site.create("t", 100)
    commit_one_by_one(site, 1_000)
    files = site.total("files")
    site.broker.stop()
    size = sum(file.stat().st_size for file in site.folder.glob("barnabas-tables/*/*/metadata/*"))
    return f"{files} live files and {size / 1e6:.1f} MB of metadata after 1,000 commits"


def main() -> None:
    parts = {part.__name__: part for part in (append, sink, upsert, many, delay, commits)}
    for name in sys.argv[1:] or parts:
        site = Site(rig.folder("tables"))
        try:
            rig.say(f"{name}: {parts[name](site)}")
        finally:
            site.broker.stop()
            print(*re.findall(r".*WARN Tables.*\n", site.broker.log()), sep="", end="")
            rig.gone(site.folder)


if __name__ == "__main__":
    main()
