#!/usr/bin/python3
"""Imports from a running Apache Kafka: first for the rate, then under load with kills of both brokers and of the command.

    workshop/trials/import_from_kafka.py KAFKA_JARS [GB]     (default: 10)

KAFKA_JARS is a folder such as workshop/bench/target/kafka. Needs python3-confluent-kafka, and twice the GB on disk.
"""

import os
import pathlib
import subprocess
import sys
import threading
import time

from confluent_kafka import Consumer

import kafka
from copying import ACLS, QUIET, Application, check_ledger, command, committed, records, run
from rig import Broker, folder, gone, say

JARS, GB = os.path.abspath(sys.argv[1]), float(sys.argv[2]) if len(sys.argv) > 2 else 10
PARTITIONS, BATCH_RECORDS, RECORD_BYTES = 6, 64, 1_000


def fill(source):
    """The number of records written to `bulk`."""
    connection = source.connect()
    connection.create_topic("bulk", PARTITIONS)
    # Kafka reports a leader before that accepts records.
    records(f"127.0.0.1:{source.port}", "bulk", PARTITIONS)
    now = int(time.time() * 1000)
    parts = [(index, kafka.batch_of([os.urandom(RECORD_BYTES) for _ in range(BATCH_RECORDS)], now)) for index in range(PARTITIONS)]
    frame, requests = kafka.produce([("bulk", parts)]), int(GB * 1e9 / (PARTITIONS * BATCH_RECORDS * RECORD_BYTES))
    for _ in range(requests):
        connection.call(frame)
    os.sync()
    assert sum(connection.end_offset("bulk", index) for index in range(PARTITIONS)) == requests * PARTITIONS * BATCH_RECORDS
    return requests * PARTITIONS * BATCH_RECORDS


def rate(there, here, count):
    java = run(None, "jdk") + "/bin/java"
    read = subprocess.run([java, "-cp", f"{JARS}/*", pathlib.Path(__file__).with_name("ReadAll.java"), there, "bulk", str(count)],
                          capture_output=True, text=True, check=True)
    consumer_s, began = float(read.stdout.split()[-1]), time.monotonic()
    say(run(here, "import", "--from", there, "--topics", "bulk", "--once"))
    import_s = time.monotonic() - began
    say(f"Kafka's consumer reads {GB * 1e3 / consumer_s:.0f} MB/s; the import copies {GB * 1e3 / import_s:.0f} MB/s, "
        f"x{consumer_s / import_s:.2f} (must be at least x0.5)")
    run(here, "topics", "delete", "bulk")
    return consumer_s / import_s >= 0.5, import_s


def follow_ledger(address, seen, stop):
    """A member of the group `auditors`, until `stop` is true. It commits only what it has seen, also when it closes."""
    consumer = Consumer({"bootstrap.servers": address, "group.id": "auditors", "auto.offset.reset": "earliest",
                         "auto.commit.interval.ms": 200, "enable.auto.offset.store": False, "session.timeout.ms": 45_000, **QUIET})
    consumer.subscribe(["ledger"])
    while not stop():
        record = consumer.poll(0.2)
        if record is not None and record.error() is None:
            seen.append((record.partition(), int(record.value())))
            consumer.store_offsets(record)
    consumer.close()


def with_kills(source, target, there, here, pause_s, output):
    application, seen, moved = Application(there), [], threading.Event()
    auditor = threading.Thread(target=follow_ledger, args=(there, seen, moved.is_set), daemon=True)
    auditor.start()
    run(there, "acls", "add", "--user", "alice", "--role", "producer", "--topic", "ledger")
    run(there, "quotas", "set", "--client", "reports", "consumer_byte_rate=1048576")
    time.sleep(5)
    say(run(here, "import", "--from", there, "--dry-run"))
    follower = subprocess.Popen(command(here, "import", "--from", there), stdout=output, stderr=output)
    try:
        for victim in target, source, follower:
            time.sleep(pause_s)
            victim.kill()
            if victim is follower:
                follower = subprocess.Popen(command(here, "import", "--from", there), stdout=output, stderr=output)
            else:
                victim.start()
        say(run(here, "import", "finish", "--from", there, code=1))
        moved.set()
        auditor.join()
        time.sleep(2)
        application.end()
        say(run(here, "import", "finish", "--from", there, "--quiet-time", "2s", "--allow-repeats"))
        assert follower.wait(30) == 0
    finally:
        follower.kill()
    return seen


def check(there, here, seen):
    began = time.monotonic()
    say(run(here, "import", "--from", there, "--verify") + f" in {time.monotonic() - began:.0f} s")
    assert records(here, "ledger", 3) == records(there, "ledger", 3), "librdkafka reads other records"
    offsets = committed(there, "auditors", "ledger", 3)
    assert committed(here, "auditors", "ledger", 3) == offsets
    connection = kafka.Connection(int(here.split(":")[1]))
    assert connection.committed_epoch("auditors", "ledger", 0) >= 0, "the offset has no leader epoch"
    connection.close()
    count, later, before = check_ledger(here), [], set(seen)
    deadline = time.monotonic() + 30
    follow_ledger(here, later, lambda: len(before) + len(later) >= 3 * count or time.monotonic() > deadline)
    expected = {(index, number) for index in range(3) for number in range(count)}
    missing, again = sorted(expected - before - set(later)), sorted(before & set(later))
    assert later and not missing and not again and len(before) + len(later) == len(expected), (
        f"of {len(expected)} records, {len(before)} were read at Kafka and {len(later)} here, from {offsets}; "
        f"missing: {missing[:9]}; read again: {again[:9]}")
    say(f"{count} transactions; the group read {len(before)} records at Kafka, and the other {len(later)} here")


def main():
    scratch = folder("import")
    source = Broker(scratch / "kafka", apache_jars=JARS, log_cleaner_backoff_ms=1000, **ACLS)
    target = Broker(scratch / "barnabas", apache_jars=None, log_cleaner_backoff_ms=1000, **ACLS)
    there, here = f"127.0.0.1:{source.port}", f"127.0.0.1:{target.port}"
    os.environ.setdefault("KAFKA_HEAP_OPTS", "")
    try:
        source.start()
        target.start()
        is_fast, import_s = rate(there, here, fill(source))
        with open(scratch / "import.out", "w") as output:
            seen = with_kills(source, target, there, here, max(3, import_s / 5), output)
        say((scratch / "import.out").read_text())
        check(there, here, seen)
        assert " ERROR " not in target.log(), target.log()[-2000:]
    finally:
        source.end()
        target.end()
        gone(scratch)
    say("HOLDS" if is_fast else "DOES NOT HOLD")
    sys.exit(0 if is_fast else 1)


main()
