"""Sends 20 MB/s until SIGTERM, and prints the number of records: ADDRESS TOPIC plain|transactional.

A record's key is its number. A transaction lasts a tenth of a second.
"""

import os
import signal
import sys
import threading
import time

from confluent_kafka import Producer

RECORD_BYTES, RECORDS_PER_S = 1000, 20_000


def main() -> None:
    address, topic, kind = sys.argv[1:]
    stopped = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    in_transactions = kind == "transactional"
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True, "linger.ms": 20,
                         "queue.buffering.max.messages": 1_000_000,
                         **({"transactional.id": topic} if in_transactions else {})})
    producer.list_topics(topic)
    if in_transactions:
        producer.init_transactions()
    values = [os.urandom(RECORD_BYTES) for _ in range(1000)]
    began, sent = time.monotonic(), 0
    while not stopped.is_set():
        if in_transactions:
            producer.begin_transaction()
        for _ in range(10):
            for number in range(sent, sent := sent + RECORDS_PER_S // 100):
                producer.produce(topic, values[number % len(values)], str(number))
            producer.poll(0)
            time.sleep(max(0, began + sent / RECORDS_PER_S - time.monotonic()))
        if in_transactions:
            producer.commit_transaction()
    producer.flush()
    print(sent)


if __name__ == "__main__":
    main()
