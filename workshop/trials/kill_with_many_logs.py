#!/usr/bin/env python3
"""Recovery after SIGKILL with many loaded logs: the time until each has its acknowledged records again.

Each partition has a folder and stays loaded, so the start must recover all of them. The page cache is dropped before
the start, if the user may do that.

  usage: kill_with_many_logs.py [partitions, 10000] [bytes of each of three batches, 100]
         (TRIALS_DIR: a folder on the disk to measure)
"""

import sys
import time

import kafka
from kill_with_a_long_log import drop_page_cache
from rig import Broker, folder, say

TOPIC = "many"
BATCHES = 3
PARTITIONS_PER_REQUEST = 200


def fill(connection: kafka.Connection, partitions: int, batch_bytes: int) -> None:
    """A partition refuses a batch until its log is created."""
    batch = kafka.batch(b"x" * batch_bytes, int(time.time() * 1000))
    for _ in range(BATCHES):
        left = list(range(partitions))
        while left:
            some, left = left[:PARTITIONS_PER_REQUEST], left[PARTITIONS_PER_REQUEST:]
            answers = connection.produce_by_partition(kafka.produce([(TOPIC, [(each, batch) for each in some])]))
            left += [index for (_, index), (error, _) in answers.items() if error]


def end_offsets(connection: kafka.Connection, partitions: int) -> list[int]:
    request = kafka.list_offsets([(TOPIC, index) for index in range(partitions)])
    while True:
        answers = kafka.listed(connection.call(request)).values()
        if not any(error for error, _ in answers):
            return [offset for _, offset in answers]
        time.sleep(0.1)


def main() -> int:
    partitions = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
    broker = Broker(folder("many"), log_unload_replicas_threshold=partitions + 1, log_unload_idle_ms=3_600_000)
    broker.environment = {"KAFKA_HEAP_OPTS": "-Xmx1g"}
    try:
        broker.start()
        connection = broker.connect(600)
        connection.create_topic(TOPIC, partitions)
        fill(connection, partitions, int(sys.argv[2]) if len(sys.argv) > 2 else 100)
        broker.kill()
        drop_page_cache()

        began = time.monotonic()
        answered_s = broker.start(600, topics=[])
        ends = end_offsets(broker.connect(600), partitions)
        say(f"{partitions} logs: the first answer after {answered_s:.1f} s, all end offsets after "
            f"{time.monotonic() - began:.1f} s (CPU {broker.cpu_s():.1f} s), {broker.sizes()}")
        good = ends == [BATCHES] * partitions
        say("HOLDS" if good else "DOES NOT HOLD")
        return 0 if good else 1
    finally:
        broker.discard()


if __name__ == "__main__":
    sys.exit(main())
